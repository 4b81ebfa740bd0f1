#include <fmt/format.h>

#include "base/text/lists.hpp"
#include "connect/herder/changes/shared_outputs.hpp"
#include "connect/herder/requests.hpp"
#include "connect/limits/timed_call.hpp"
#include "connect/pipeline/difference.hpp"
#include "connect/pipeline/mask_reach.hpp"
#include "connect/pipeline/reader_masks.hpp"

namespace weir::connect::herder {
namespace {

using changes::action;
using changes::component_plan;
using changes::effect_kind;

// The HTTP server gives a request 90 s.
constexpr milliseconds plan_time_max{60'000};
constexpr milliseconds warning_time_max{5000};

void hide_secrets(const changes::component_edit& edit, component_plan& plan) {
    for (const auto* side : {&edit.before, &edit.now}) {
        if (!*side) continue;
        const auto& hide = (*side)->options->without_secrets;
        for (auto& each : plan.changes)
            each = hide(std::move(each));
        for (auto& each : plan.effects) {
            each.text = hide(std::move(each.text));
            each.remedy = hide(std::move(each.remedy));
        }
    }
}

// Suggests `was` if `added` differs from a removed component only in its name, group or `was`.
void suggest_was(const std::vector<local_ptr>& removed, const pipeline::component& added,
                 component_plan& into) {
    for (const auto& each : removed) {
        const auto& former = *each->component;
        if (former.kind != added.kind || former.type != added.type) continue;
        const auto is_name = [](const std::string& key) {
            return key.starts_with("name:") || key.starts_with("group:") || key.starts_with("was:");
        };
        if (!std::ranges::all_of(pipeline::changed_keys(former, added), is_name)) continue;
        into.add({effect_kind::loss,
                  fmt::format("it has the options of {}, but not its state, so it may write the "
                              "same records again",
                              each->key()),
                  fmt::format("if it is renamed, set was = \"{}\"", former.state_name())});
    }
}

// A worker that runs alone drops the slot of a removed source before it starts an added one.
void foresee_dropped_slot(const std::vector<local_ptr>& removed, const pipeline::component& added,
                          component_plan& into) {
    const auto slot = configs::slot_name(added);
    const auto finds_the_slot = [](const changes::effect& each) {
        return each.kind == effect_kind::refusal && each.text.contains("already exists");
    };
    for (const auto& each : removed) {
        const auto& former = *each->component;
        const auto* drops = former.settings.find("slot.drop_on_delete");
        if (drops == nullptr || drops->integer == 0 || configs::slot_name(former) != slot) continue;
        if (former.settings.text("dsn") != added.settings.text("dsn")) continue;
        if (std::erase_if(into.effects, finds_the_slot) == 0) continue;
        into.outcome = action::added;
        into.add({effect_kind::load,
                  fmt::format("it takes a snapshot, after {} has dropped the slot", each->key())});
    }
}

// The new file has no two sources with one slot, so its present reader gives it up.
void foresee_released_slot(component_table& table, const pipeline::component& edited,
                           component_plan& into) {
    const auto waits_for_slot = [](const changes::effect& each) {
        return each.kind == effect_kind::refusal && each.text.contains("is in use by process");
    };
    for (const auto& each : table.loaded()) {
        const auto& other = *each->component;
        if (other.state_name() == edited.state_name()) continue;
        if (configs::slot_name(other) != configs::slot_name(edited)) continue;
        if (other.settings.text("dsn") != edited.settings.text("dsn")) continue;
        if (each->is_stored() || std::erase_if(into.effects, waits_for_slot) == 0) continue;
        into.outcome = action::restarted;
        into.add({effect_kind::unknown,
                  fmt::format("it takes the slot that {} still reads, so it may be refused or "
                              "load tables again",
                              each->key())});
    }
}

changes::effect replacement_of(const local_component& namesake) {
    return {effect_kind::leftover,
            fmt::format("the present {} ends without a cleanup, so its slot, offsets or state stay",
                        namesake.key()),
            "first remove that component and reload, then rename this one"};
}

changes::effect skipped_edit() {
    return {effect_kind::loss,
            "another worker has a newer definition than this one, and the reload would take back "
            "its edits, or wait for a promotion",
            "edit the file of that worker instead"};
}

definition_ptr stored_copy(shared_core& core, const std::string& name) {
    const auto locked = core.lock();
    const auto* stored = locked->find_stored(name);
    return stored != nullptr ? std::make_shared<const core::definition>(*stored) : nullptr;
}

// The results of SQL keep the values of a newly hidden column, and may need the column.
void name_derived_topics(const pipeline::component_list& all, const pipeline::component& source,
                         std::map<std::string, component_plan*>& plans) {
    std::vector<std::string> topics;
    std::vector<std::string> names;
    for (const auto* each : pipeline::transforms_after(all, source)) {
        names.push_back(each->name);
        for (const auto& route : each->routes) {
            if (!route.to.empty() && std::ranges::count(topics, route.to) == 0)
                topics.push_back(route.to);
        }
        if (auto* plan = plans[each->name]) {
            plan->add({effect_kind::unknown,
                       fmt::format("source.{} hides more of its input, so it fails if a column "
                                   "that it reads is then missing",
                                   source.name)});
        }
    }
    if (names.empty()) return;
    plans[source.name]->add(
        {effect_kind::leftover,
         fmt::format("if SQL reads a newly hidden column, its clear values stay in {} and, until "
                     "compaction, in state topics; a view "
                     "can write them into new results",
                     base::join(topics, ", ")),
         fmt::format("after the source's topics, delete those that have such a column; then reset "
                     "their writers among {}, and last the sinks",
                     base::join(names, ", "))});
}

// Adds what the changes mean for the readers of the changed components. `now` replaces the
// components that have a plan.
void add_reader_effects(component_table& table, pipeline::component_list now,
                        std::vector<component_plan>& plans) {
    const auto before = table.loaded();
    std::map<std::string, component_plan*> by_name;
    for (auto& each : plans)
        by_name[each.name] = &each;
    std::map<std::string, const pipeline::component*> by_state;
    for (const auto* each : now)
        by_state[each->state_name()] = each;
    for (const auto& each : before) {
        const auto& former = *each->component;
        if (!by_name.contains(former.name) && !by_state.contains(former.state_name()))
            now.push_back(&former);
    }
    for (const auto* each : now) {
        auto* plan = by_name[each->name];
        if (plan == nullptr || plan->outcome == action::kept) continue;
        if (plan->outcome == action::added) changes::add_shared_outputs(now, {.now = each}, *plan);
        auto why = table.check_masks(now, *each);
        if (why.empty()) why = pipeline::check_reader_masks(now, *each, plan->former);
        if (why.empty() || plan->outcome == action::refused) continue;
        plan->effects.clear();
        plan->add({effect_kind::refusal, std::move(why)});
    }
    for (const auto& each : pipeline::find_exposed_columns(now)) {
        for (auto* plan : {by_name[each.writer->name], by_name[each.sink->name]}) {
            if (plan == nullptr || plan->outcome == action::kept) continue;
            if (plan->outcome != action::refused) plan->add({effect_kind::leftover, each.text});
            break;
        }
    }
    for (const auto& each : before) {
        const auto& former = *each->component;
        const auto* successor = by_state[former.state_name()];
        auto* plan = by_name[successor != nullptr ? successor->name : former.name];
        if (plan == nullptr || plan->outcome == action::kept) continue;
        changes::add_shared_outputs(now, {&former, successor}, *plan);
        for (const auto& reader : pipeline::stale_readers(now, former)) {
            plan->add({effect_kind::leftover,
                       reader + ", which no component will write, so those rows are not updated",
                       "change or remove the reader too"});
        }
        if (successor != nullptr && successor->kind == pipeline::component_kind::source &&
            hides_more(*successor, former))
            name_derived_topics(now, *successor, by_name);
    }
}

}  // namespace

// A server that does not answer must not keep the request.
component_plan requests::forecast_in_time(changes::component_edit edit, deadline until) {
    auto out = changes::outline(edit);
    if (out.outcome == action::kept) return out;
    const auto left = std::chrono::ceil<milliseconds>(until - std::chrono::steady_clock::now());
    const auto time_max = std::min(left, forecast_time_max);
    (edit.now ? edit.now : edit.before)->deadline = deadline_after(time_max * 2 / 3);
    std::expected<component_plan, std::string> whole =
        std::unexpected("was skipped for lack of time");
    if (left > milliseconds(0)) {
        whole = limits::timed_call("plan " + out.name, time_max,
                                   [edit] { return changes::forecast(edit); });
    }
    if (whole) out = std::move(*whole);
    if (!whole) out.add({effect_kind::unknown, "the check of its stored state " + whole.error()});
    hide_secrets(edit, out);
    return out;
}

// Two plans if the component gets another kind or type.
std::vector<component_plan> requests::plan_edit(const local_ptr& before,
                                                std::optional<offsets::target> now,
                                                deadline until) {
    std::vector<component_plan> out;
    changes::component_edit edit{.now = std::move(now)};
    if (before && (before->failure.empty() || !edit.now))
        edit.before =
            target_for(before->component, before->failure.empty() ? before->connector : nullptr,
                       before->hidden);
    if (edit.before && edit.now) {
        const auto& former = *before->component;
        if (former.kind != edit.now->component->kind || former.type != edit.now->component->type)
            out.push_back(forecast_in_time({.before = std::exchange(edit.before, {})}, until));
    }
    std::string refusal;
    if (edit.before && edit.now) {
        const auto was = self_.runner->last_was(*before->component);
        refusal = pipeline::check_former_name(was, *edit.now->component);
    }
    // add_reader_effects() checks the masks of an edited component.
    if (edit.now && !edit.before) refusal = pipeline::check_masks({}, *edit.now->component);
    if (refusal.empty()) {
        const bool is_removal = !edit.now;
        out.push_back(forecast_in_time(std::move(edit), until));
        const auto was = is_removal && before ? self_.runner->last_was(*before->component) : "";
        if (!was.empty() && was != before->component->state_name()) {
            out.back().add({effect_kind::leftover,
                            "what it has under its first name stays, such as a replication slot or "
                            "a consumer group",
                            fmt::format("to see it in the plan, first set was = \"{}\"", was)});
        }
        return out;
    }
    auto& refused = out.emplace_back(changes::outline(edit));
    refused.effects.clear();
    refused.add({effect_kind::refusal, refusal});
    hide_secrets(edit, refused);
    return out;
}

// `stored` as it would run after a reload of `file`.
std::vector<component_plan> requests::plan_stored(const local_ptr& before,
                                                  const definition_ptr& stored,
                                                  const file_content& file, deadline until) {
    const auto loaded =
        limits::timed_call("plan load " + stored->name, limits::call_time_max,
                           [stored, loader = file.loader] { return load_stored(stored, *loader); });
    if (loaded && (*loaded)->failure.empty()) {
        const auto& now = **loaded;
        return plan_edit(before, target_for(now.component, now.connector, now.hidden, file.loader),
                         until);
    }
    component_plan out{.kind = stored->kind, .name = stored->name};
    if (!loaded) out.add({effect_kind::unknown, "checking its files " + loaded.error()});
    if (loaded && before->failure.empty()) out.add({effect_kind::refusal, (*loaded)->failure});
    return {out};
}

// Whether `now` is an edit of an outdated definition, and not the newest one.
bool requests::skips_an_edit(const local_component& before, const pipeline::component& now,
                             const file_content& file) {
    if (!self_.core.lock()->is_outdated(*before.definition)) return false;
    const file_content hidden{.secrets = config::hidden_texts(file.secrets), .loader = file.loader};
    const auto edited = load_from_file(now, hidden, 0);
    return self_.core.lock()->is_outdated(*edited->definition);
}

std::vector<component_plan> requests::plan_file(const file_content& file, bool has_other_limits) {
    (void)catch_up();
    await_loads();
    const auto until = deadline_after(plan_time_max);
    std::vector<component_plan> out;
    const auto add = [&](std::vector<component_plan> plans) {
        std::ranges::move(plans, std::back_inserter(out));
    };
    std::set<std::string_view> names;
    pipeline::component_list remaining;
    for (const auto& each : file.components) {
        names.insert(each.name);
        remaining.push_back(&each);
    }
    std::map<std::string, local_ptr> predecessors;
    std::vector<local_ptr> removed;
    for (const auto& each : self_.components.of_file()) {
        const auto& former = *each->component;
        if (names.contains(former.name)) continue;
        const auto* successor = pipeline::find_successor(
            {former.kind, former.name, self_.runner->last_was(former)}, file.components);
        if (successor != nullptr && predecessors.emplace(successor->name, each).second) continue;
        if (const auto stored = stored_copy(self_.core, former.name)) {
            add(plan_stored(each, stored, file, until));
            remaining.push_back(&former);
            out.back().add({effect_kind::leftover,
                            "the connector that was made by REST returns, with its own options",
                            fmt::format("first send DELETE /connectors/{}", former.name)});
            continue;
        }
        removed.push_back(each);
        add(plan_edit(each, std::nullopt, until));
    }
    const auto hidden = config::hidden_texts(file.secrets);
    const auto linked = self_.components.linked(file.components);
    for (std::size_t index = 0; index < linked.size(); ++index) {
        const auto& now = file.components[index];
        const auto namesake = self_.components.find(now.name);
        const auto before = predecessors[now.name] ? predecessors[now.name] : namesake;
        // A change of its links alone restarts nothing.
        const bool is_same = before && before->component->same_as(now);
        auto target = target_for(
            std::make_shared<const pipeline::component>(is_same ? now : linked[index]),
            pipeline::connector_of(now, file.loader->options().connectors), hidden, file.loader);
        add(plan_edit(before, std::move(target), until));
        if (!before && self_.core.is_alone()) foresee_dropped_slot(removed, now, out.back());
        if (before) foresee_released_slot(self_.components, now, out.back());
        if (!before) suggest_was(removed, now, out.back());
        if (namesake && namesake != before) out.back().add(replacement_of(*namesake));
        if (before && !is_same && skips_an_edit(*before, now, file)) out.back().add(skipped_edit());
    }
    changes::doubt_readers(file.components, out);
    add_reader_effects(self_.components, std::move(remaining), out);
    if (!has_other_limits) return out;
    const auto all_names = self_.core.lock()->names();
    for (const auto& name : all_names) {
        const auto local = self_.components.find(name);
        if (local && local->is_stored() && !names.contains(name))
            add(plan_stored(local, local->definition, file, until));
    }
    return out;
}

// Plans a PUT, or a DELETE if `loaded` is null.
std::vector<component_plan> requests::plan_request(const local_ptr& before,
                                                   const configs::loaded_connector* loaded,
                                                   deadline until) {
    std::optional<offsets::target> target;
    pipeline::component_list now;
    if (loaded != nullptr) {
        const auto& given = loaded->component;
        const bool is_same = before && before->component->same_as(given);
        target = target_for(std::make_shared<const pipeline::component>(
                                is_same ? given : self_.components.graph()->linked(given)),
                            loaded->connector, loaded->hidden);
        now.push_back(&given);
    }
    auto out = plan_edit(before, std::move(target), until);
    add_reader_effects(self_.components, std::move(now), out);
    return out;
}

// A refused edit is stored all the same, because its remedy may be a reset with the new definition.
void requests::warn_of_effects(const local_ptr& before, const configs::loaded_connector& loaded,
                               std::vector<std::string>& warnings) {
    const auto until = deadline_after(warning_time_max);
    for (const auto& plan : plan_request(before, &loaded, until)) {
        for (const auto& each : plan.effects) {
            if (each.kind == effect_kind::unknown) continue;
            const auto* prefix = each.kind == effect_kind::refusal ? "it will not start: " : "";
            warnings.push_back(prefix + each.with_remedy());
        }
    }
}

result<changes::plan> requests::plan(const std::string& name,
                                     const std::optional<text_pairs>& config) {
    const auto stored = find(name);
    if (!stored && (!config || stored.error().code != errc::not_found))
        return std::unexpected(stored.error());
    const auto refused = [](const error& cause) {
        return changes::plan{.errors = {cause.message}};
    };
    const core::change change{.kind = config ? core::change_kind::put : core::change_kind::remove,
                              .name = name};
    if (const auto early = self_.core.lock()->decide(change);
        !early && early.error().code == errc::read_only)
        return refused(early.error());
    await_loads();
    const auto before = self_.components.find(name);
    const auto until = deadline_after(plan_time_max);
    if (!config && !before)
        return rejection(errc::unavailable, "this worker has not loaded the connector");
    if (!config) return changes::plan{.components = plan_request(before, nullptr, until)};

    auto given = *config;
    const auto masks =
        self_.components.loader()->unmask(given, stored ? (*stored)->config : text_pairs());
    if (!masks.empty()) return changes::plan{.errors = problem_lines(masks)};
    auto loaded = load_request(name, given);
    if (!loaded) return refused(loaded.error());
    const bool is_same = before && before->component->same_as(loaded->component);
    auto warnings = problem_lines(loaded->warnings);
    if (!is_same) {
        if (const auto tried = try_server({.name = name}, *loaded, warnings); !tried)
            return refused(tried.error());
    }
    return changes::plan{.components = plan_request(before, &*loaded, until),
                         .warnings = std::move(warnings)};
}

}  // namespace weir::connect::herder
