#include "connect/herder/changes/connector_hooks.hpp"

#include <algorithm>

#include "connect/data/value.hpp"
#include "connect/herder/offsets/source_offsets.hpp"
#include "connect/sdk/host_settings.hpp"

namespace weir::connect::changes {
namespace {

struct change_hooks {
    weir_plan_function plan = nullptr;
    weir_reset_function reset = nullptr;
};

change_hooks hooks_of(const offsets::target& of) {
    if (of.connector == nullptr) return {};
    if (of.component->kind == pipeline::component_kind::source) {
        const auto table = worker::source_table(*of.connector);
        return {table.plan, table.reset};
    }
    const auto table = worker::sink_table(*of.connector);
    return {table.plan, table.reset};
}

// An effect of a later ABI is shown as unknown.
void add_effect(void* context, std::uint32_t kind, weir_text text, weir_text remedy) {
    const auto known = std::min(kind, static_cast<std::uint32_t>(effect_kind::unknown));
    static_cast<std::vector<effect>*>(context)->push_back({static_cast<effect_kind>(known),
                                                           std::string(data::view(text)),
                                                           std::string(data::view(remedy))});
}

void with_settings(const std::optional<offsets::target>& side,
                   const std::function<void(const weir_settings*)>& use) {
    if (!side) return use(nullptr);
    const auto& component = *side->component;
    auto own = component.settings;
    if (!component.from_beginning) own.set_list(sdk::starts_at_end_setting, {});
    own.with_abi({.task_count = component.tasks, .inputs = component.from},
                 [&](const weir_settings& given) {
                     auto settings = given;
                     settings.cluster_id = data::text_of(side->options->cluster_id);
                     use(&settings);
                 });
}

offsets::result<std::vector<effect>> call(weir_plan_function hook, const component_edit& edit) {
    std::vector<effect> effects;
    if (hook == nullptr) return effects;
    const offsets::access to(edit.latest());
    const bool is_source = to.component().kind == pipeline::component_kind::source;
    const auto stored = is_source ? offsets::stored_positions(to) : offsets::position_map();
    if (!stored) return std::unexpected(stored.error());
    const auto positions = worker::abi_positions(*stored);
    worker::call_end end;
    with_settings(edit.before, [&](const weir_settings* before) {
        with_settings(edit.now, [&](const weir_settings* now) {
            end = worker::call_change_hook(to.setup(), hook,
                                           {.size = sizeof(weir_change),
                                            .is_reset = edit.is_reset ? 1U : 0U,
                                            .before = before,
                                            .now = now,
                                            .positions = positions.data(),
                                            .position_count = positions.size(),
                                            .context = &effects,
                                            .report = add_effect});
        });
    });
    if (!end.is_ok()) return offsets::connector_failure(to, end);
    for (auto& each : effects) {
        for (auto* text : {&each.text, &each.remedy})
            *text = worker::with_current_name(std::move(*text), to.component());
    }
    return effects;
}

}  // namespace

bool has_plan_hook(const offsets::target& of) {
    return hooks_of(of).plan != nullptr;
}

offsets::result<std::vector<effect>> call_plan(const component_edit& edit) {
    return call(hooks_of(edit.latest()).plan, edit);
}

offsets::result<void> call_reset(const offsets::target& of) {
    const auto done = call(hooks_of(of).reset, {.before = of, .now = of, .is_reset = true});
    if (!done) return std::unexpected(done.error());
    return {};
}

}  // namespace weir::connect::changes
