#include <fmt/format.h>

#include "base/log.hpp"
#include "base/text/lists.hpp"
#include "connect/herder/changes/reset.hpp"
#include "connect/herder/changes/shared_topics.hpp"
#include "connect/herder/requests.hpp"
#include "connect/limits/timed_call.hpp"

namespace weir::connect::herder {
namespace {

using changes::component_plan;
using changes::effect_kind;

// The HTTP server gives a request 90 s.
constexpr milliseconds survey_time_max{15'000};
constexpr milliseconds reset_time_max{45'000};

// Adds what the reset of `source` does to the other sources that write its topics. Returns those of
// this pipeline.
std::vector<changes::topic_sharer> plan_shared_topics(member& self, offsets::target source,
                                                      component_plan& into) {
    const auto names = self.core.lock()->names();
    source.deadline = deadline_after(survey_time_max);
    changes::source_map sources;
    for (const auto& name : names) {
        const auto other = self.components.find(name);
        if (other && other->component->kind == pipeline::component_kind::source)
            sources[other->component->state_name()] = other->component;
    }
    const auto is_in_the_group = [&](const std::string& state_name) {
        const auto core = self.core.lock();
        return core->find(state_name) != nullptr || !core->other_holder({}, state_name).empty();
    };
    auto found = changes::find_topic_sharers(source, sources);
    if (!found) {
        into.add({effect_kind::refusal, found.error().text, "try again"});
        return {};
    }
    for (const auto& each : *found) {
        const auto text =
            fmt::format("its truncate events erase the rows that source.{} wrote to the topic {}",
                        each.name, base::join(each.topics, ", "));
        const auto read_again = fmt::format("run `weir snapshot {} TABLE`", each.name);
        if (each.is_unlisted) {
            into.add({effect_kind::refusal,
                      fmt::format("source.{} may write the same topics, and has not run since the "
                                  "upgrade",
                                  each.name),
                      "let it run once, or remove it"});
        } else if (!each.is_here && is_in_the_group(each.name)) {
            into.add({effect_kind::refusal, text, "ask a worker whose file has both sources"});
        } else if (!each.is_here) {
            into.add({effect_kind::loss, text, "if it still exists, afterwards " + read_again});
        } else if (self.core.lock()->target_of(each.name) == target_state::stopped) {
            into.add({effect_kind::loss, text, "afterwards resume it, and " + read_again});
        } else {
            into.add({effect_kind::refusal, text,
                      fmt::format("first stop that source with PUT /connectors/{}/stop; after the "
                                  "reset resume it, and {}",
                                  each.name, read_again)});
        }
    }
    std::erase_if(*found, [](const auto& each) { return !each.is_here; });
    return std::move(*found);
}

}  // namespace

result<changes::plan> requests::reset(const std::string& name, bool is_dry_run) {
    const auto target = offsets_target(name);
    if (!target) return std::unexpected(target.error());
    if (const auto own = check_owns_state(name); !own) return std::unexpected(own.error());
    changes::plan out{
        .components = {forecast_in_time({.before = *target, .now = *target, .is_reset = true},
                                        deadline_after(forecast_time_max))}};
    if (const auto other = self_.components.graph()->slot_sharer(*target->component);
        !other.empty()) {
        out.components.front().add({effect_kind::refusal,
                                    fmt::format("source.{} uses the same replication slot", other),
                                    "give one of them another slot.name"});
    }
    // The component would stay refused, without its data.
    if (auto why = self_.components.check_masks(*target->component); !why.empty())
        out.components.front().add({effect_kind::refusal, std::move(why)});
    const auto sharers = plan_shared_topics(self_, *target, out.components.front());
    if (is_dry_run) return out;
    for (const auto& each : out.components.front().effects) {
        if (each.kind == effect_kind::refusal) return rejection(errc::conflict, each.with_remedy());
    }
    // The forecast also continues if the cluster does not name the owner.
    if (const auto owned = offsets::check_owner(*target); !owned) {
        const bool is_foreign = owned.error().code == offsets::errc::foreign;
        return rejection(is_foreign ? errc::conflict : errc::unavailable, owned.error().text);
    }
    for (const auto& each : sharers) {
        const auto note = [&](const offsets::target& other) -> offsets::result<std::string> {
            const auto noted = changes::note_erased_rows(other, each.topics, name);
            if (!noted) return std::unexpected(noted.error());
            return std::string();
        };
        if (const auto noted = change_stopped(each.name, note); !noted)
            return std::unexpected(noted.error());
    }
    if (const auto stopped = set_target(name, target_state::stopped); !stopped)
        return std::unexpected(stopped.error());
    auto done =
        change_stopped(name, [](const offsets::target& stopped) -> offsets::result<std::string> {
            const auto ended =
                limits::timed_call("reset " + stopped.component->name, reset_time_max,
                                   [stopped] { return changes::reset(stopped); });
            if (!ended)
                return std::unexpected(
                    offsets::failure{offsets::errc::unavailable, "The reset " + ended.error()});
            if (!*ended) return std::unexpected(ended->error());
            return std::string();
        });
    if (!done) {
        return rejection(done.error().code, fmt::format("{}. {} stays stopped; repeat the reset",
                                                        done.error().message, name));
    }
    base::log_info("{}.{}: reset by REST", out.components.front().kind, name);
    if (const auto resumed = set_target(name, target_state::running); !resumed)
        return std::unexpected(resumed.error());
    return out;
}

}  // namespace weir::connect::herder
