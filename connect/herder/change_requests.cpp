#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "base/text/lists.hpp"
#include "connect/herder/login_trial.hpp"
#include "connect/herder/requests.hpp"
#include "connect/limits/timed_call.hpp"

namespace weir::connect::herder {
namespace {

// A patch is applied again if another request has changed the connector meanwhile. One of the
// competing requests wins each round.
constexpr int put_attempts_max = 256;
constexpr milliseconds put_retry_max{60'000};
constexpr milliseconds put_read_max{10'000};

// Clients recognise an invalid configuration by the first line.
std::unexpected<error> invalid_config(const std::vector<config::problem>& errors) {
    return rejection(
        errc::invalid,
        fmt::format(
            "Connector configuration is invalid and contains the following {} error(s):\n{}",
            errors.size(), base::join(problem_lines(errors), "\n")));
}

void add_by_key(const std::vector<config::problem>& problems, text_pairs& into) {
    for (const auto& each : problems)
        into.emplace_back(each.key, each.reason);
}

// Keys keep their places, and added ones follow.
text_pairs patched(const text_pairs& stored, const text_pairs& patch,
                   const std::vector<std::string>& removed_keys) {
    std::map<std::string, std::string> values;
    for (const auto* pairs : {&stored, &patch}) {
        for (const auto& [key, value] : *pairs)
            values[key] = value;
    }
    for (const auto& key : removed_keys)
        values.erase(key);
    text_pairs out;
    for (const auto* pairs : {&stored, &patch}) {
        for (const auto& each : *pairs) {
            const auto found = values.find(each.first);
            if (found == values.end()) continue;
            out.emplace_back(each.first, found->second);
            values.erase(found);
        }
    }
    return out;
}

result<void> without_value(const core::decision& decided) {
    if (!decided) return std::unexpected(decided.error());
    return {};
}

// A path on a dead mount must not keep the request's thread, which other connectors need.
configs::loaded_connector load_in_time(const component_table& table, const std::string& name,
                                       const text_pairs& given) {
    constexpr auto time_max = limits::call_time_max + std::chrono::seconds(5);
    auto key = "load " + name;
    for (const auto& [option, value] : given)
        key.append(1, '\0').append(option).append("=").append(value);
    auto loaded = limits::timed_call(
        key, time_max, [loader = table.loader(), others = table.graph(), name, given] {
            return loader->load(name, given, {.others = others.get()});
        });
    if (loaded) return std::move(*loaded);
    configs::loaded_connector failed;
    failed.errors.push_back({.reason = "checking the connector's files " + loaded.error()});
    return failed;
}

void warn_of_kept_slot(const local_component& before, const pipeline::component& now,
                       std::vector<std::string>& warnings) {
    const auto slot = configs::slot_name(*before.component);
    const auto& held = before.component->traits.resource;
    if (held.log.empty() || !before.failure.empty() || slot == configs::slot_name(now)) return;
    warnings.push_back(
        fmt::format("{0}: the unread changes are in the {1} {2}, and {3} retains its log for it; "
                    "return to that {1}, or drop it with {4}",
                    held.option, held.short_kind(), config::without_secrets(slot, before.hidden),
                    held.server, held.drop));
}

void warn_of_ignored_drop(const pipeline::component& now, std::vector<std::string>& warnings) {
    const auto* drops = now.settings.find("slot.drop_on_delete");
    if (drops == nullptr || drops->integer == 0) return;
    warnings.emplace_back("slot.drop_on_delete: has no effect, because DELETE keeps the slot");
}

// Of a component that only the files of stopped workers have.
std::string offered_slot(const core::definition& offered, const plugin::held_resource& held) {
    pipeline::component component;
    component.name = offered.name;
    component.traits.resource = held;
    const auto by_default = configs::slot_name(component);
    const std::string named(kafka::value_of(offered.config, held.option));
    return by_default.empty() || named.empty() ? by_default : named;
}

}  // namespace

// Returns when this member has acted on the change.
core::decision requests::commit(const core::change& change,
                                const std::function<result<void>()>& check) {
    auto decided = self_.configs.commit(change, check);
    if (decided) {
        self_.core.await([&] { return self_.tasks->has_performed(change.name); }, local_wait_max);
    } else {
        decided.error().message = self_.secrets.remove_from(decided.error().message);
    }
    return decided;
}

validation requests::validate(const text_pairs& config) {
    const std::string name(kafka::value_of(config, "name"));
    const auto stored = find(name).value_or(nullptr);
    await_loads();
    const auto loader = self_.components.loader();
    validation out;
    out.config = loader->masked(config);
    auto given = config;
    const bool is_stored = stored && stored->file.empty();
    add_by_key(loader->unmask(given, is_stored ? stored->config : text_pairs()), out.errors);
    const auto loaded = loader->load(
        name, given, {.others = self_.components.graph().get(), .reach = out.errors.empty()});
    add_by_key(loaded.errors, out.errors);
    add_by_key(loaded.warnings, out.warnings);
    return out;
}

// Only a login that the server has rejected refuses the request: a server may be down, and a
// connector that does not run yet may be created before its user.
result<void> requests::try_server(const put_request& request,
                                  const configs::loaded_connector& loaded,
                                  std::vector<std::string>& warnings) {
    const auto trial = try_login(loaded);
    auto target = request.initial_state;
    if (const auto core = self_.core.lock(); core->find(request.name) != nullptr)
        target = core->target_of(request.name);
    if (trial.is_rejected && target == target_state::running) return invalid_config(trial.problems);
    for (auto& each : problem_lines(trial.problems))
        warnings.push_back(std::move(each));
    return {};
}

// Another request may have added a connector since this one was loaded.
result<void> requests::check_against_others(const pipeline::component& component) {
    await_loads();
    pipeline::reading found;
    self_.components.graph()->check(component, found);
    if (found.errors.empty()) return {};
    return rejection(errc::conflict, "another request has just made a conflicting change");
}

result<configs::loaded_connector> requests::load_request(const std::string& name,
                                                         const text_pairs& given) {
    await_loads();
    auto loaded = load_in_time(self_.components, name, given);
    if (!loaded.errors.empty()) return invalid_config(loaded.errors);
    return loaded;
}

result<put_response> requests::try_put(const put_request& request) {
    const auto& name = request.name;
    const auto stored = self_.core.lock().copy(name);
    const bool is_patch = request.mode == put_mode::patch;
    if (is_patch && !stored)
        return rejection(errc::not_found, fmt::format("Connector {} not found", name));
    core::change change{.name = name, .target = request.initial_state};
    if (request.mode != put_mode::create) change.kind = core::change_kind::put;
    // The file's components are refused whatever the configuration is.
    if (const auto early = self_.core.lock()->decide(change);
        !early && early.error().code == errc::read_only)
        return std::unexpected(early.error());

    const auto loader = self_.components.loader();
    const auto before = stored ? stored->config : text_pairs();
    auto given = is_patch ? patched(before, request.config, request.removed_keys) : request.config;
    if (const auto masks = loader->unmask(given, before); !masks.empty())
        return invalid_config(masks);
    if (stored && given != request.config) change.expected_revision = stored->revision;
    if (kafka::value_of(given, "name").empty()) given = patched(given, {{"name", name}}, {});
    const auto checked = load_request(name, given);
    if (!checked) return std::unexpected(checked.error());
    const auto& loaded = *checked;
    auto warnings = problem_lines(loaded.warnings);
    const bool is_taken = stored && request.mode == put_mode::create;
    if (!is_taken && given != before) {
        if (const auto tried = try_server(request, loaded, warnings); !tried)
            return std::unexpected(tried.error());
    }
    change.connector = definition_of(loaded.component);
    change.connector.config = std::move(given);
    const auto replaced = self_.components.find(name);
    if (replaced && !is_taken) warn_of_effects(replaced, loaded, warnings);
    const auto decided = commit(change, [&] { return check_against_others(loaded.component); });
    if (!decided) return std::unexpected(decided.error());

    const auto& kind = change.connector.kind;
    // Another request may already have deleted or replaced it.
    put_response out{
        .connector = view_of(name).value_or(connector_view{.name = name, .type = kind}),
        .was_created = decided->is_created,
        .warnings = std::move(warnings)};
    out.connector.config = loader->masked(change.connector.config);
    if (decided->writes.empty()) return out;
    warn_of_ignored_drop(loaded.component, out.warnings);
    if (replaced) warn_of_kept_slot(*replaced, loaded.component, out.warnings);
    base::log_info("{}.{}: {} by REST", kind, name, out.was_created ? "created" : "changed");
    for (const auto& each : out.warnings)
        base::log_warn("{}.{}: {}", kind, name, each);
    return out;
}

result<put_response> requests::put(const put_request& request) {
    if (const auto read = self_.configs.catch_up(put_read_max); !read)
        return std::unexpected(read.error());
    const auto until = deadline_after(put_retry_max);
    for (int attempt = 1;; ++attempt) {
        auto done = try_put(request);
        if (done || done.error().code != errc::conflict || attempt == put_attempts_max) return done;
        if (std::chrono::steady_clock::now() >= until) return done;
    }
}

result<std::string> requests::remove(const std::string& name) {
    // A lone worker can refuse this without its cluster.
    const core::change change{.kind = core::change_kind::remove, .name = name};
    if (self_.core.is_alone()) {
        if (const auto early = self_.core.lock()->decide(change); !early)
            return std::unexpected(early.error());
    }
    local_ptr local;
    definition_ptr defined;
    const auto decided = commit(change, [&] {
        await_loads();
        local = self_.components.find(name);
        if (auto found = self_.core.lock().copy(name)) defined = std::move(found);
        return result<void>();
    });
    if (!decided) return std::unexpected(decided.error());
    base::log_info("{}: deleted by REST; its offsets are kept", local ? local->key() : name);
    // A file's component of this name may continue.
    if (self_.core.lock()->find(name) != nullptr) return {};
    self_.core.lock()->reset_topics(name);
    if (local) release_state(*local);
    std::string slot;
    if (local) slot = config::without_secrets(configs::slot_name(*local->component), local->hidden);
    auto held = local ? local->component->traits.resource : plugin::held_resource();
    if (defined && !defined->file.empty()) {
        held = traits_of(*self_.components.loader(), *defined).resource;
        slot = offered_slot(*defined, held);
    }
    if (held.log.empty()) return {};
    auto warning = fmt::format(
        "source.{}: the {} {} is kept, and {} retains its log for it; unless you create the "
        "connector again, drop the {} with {}",
        name, held.kind, slot, held.server, held.short_kind(), held.drop);
    base::log_warn("{}", warning);
    return warning;
}

result<void> requests::set_target(const std::string& name, target_state target) {
    if (const std::lock_guard lock(mutex_);
        target != target_state::stopped && altering_.contains(name))
        return rejection(errc::conflict, "its offsets are being changed; try again");
    const auto decided =
        commit({.kind = core::change_kind::set_target, .name = name, .target = target});
    constexpr const char* verbs[] = {"resumed", "paused", "stopped"};
    if (decided && !decided->writes.empty())
        base::log_info("connector {} is {} by REST", name, verbs[static_cast<int>(target)]);
    return without_value(decided);
}

result<void> requests::promote(const std::string& name) {
    const auto decided = commit({.kind = core::change_kind::promote, .name = name});
    if (decided && !decided->writes.empty())
        base::log_info("{}: this worker's definition is promoted to the newest by REST", name);
    return without_value(decided);
}

result<connector_view> requests::restart(const std::string& name, restart_request request) {
    if (self_.statuses && request.only_failed) self_.statuses->catch_up(read_wait_max);
    self_.tasks->refresh(name);
    const auto decided = commit({.kind = core::change_kind::restart,
                                 .name = name,
                                 .task = request.task,
                                 .only_failed = request.only_failed});
    if (!decided) return std::unexpected(decided.error());
    auto view = view_of(name).value_or(connector_view{.name = name});
    for (auto& task : view.tasks) {
        const bool is_stopped = task.state == state_name(core::task_state::stopped);
        if (is_stopped || !std::ranges::binary_search(decided->restarted, task.id)) continue;
        task.state = state_name(core::task_state::restarting);
        task.trace.clear();
    }
    return view;
}

result<void> requests::reset_topics(const std::string& name) {
    if (const auto used = topics(name); !used) return std::unexpected(used.error());
    self_.core.lock()->reset_topics(name);
    if (!self_.statuses) return {};
    if (self_.core.await([this] { return self_.statuses->is_flushed(); }, local_wait_max))
        return {};
    return rejection(errc::unavailable, "the status topic cannot be written; see /health");
}

result<std::string> requests::snapshot(const std::string& name, const std::string& body) {
    const auto found = find(name);
    if (!found) return std::unexpected(found.error());
    if (const auto& kind = (*found)->kind; kind != table_of(pipeline::component_kind::source))
        return rejection(errc::invalid, fmt::format("{} is a {}, not a source", name, kind));
    return self_.snapshots->ask(name, body);
}

result<void> requests::set_log_level(const std::string& logger, const std::string& level) {
    return without_value(
        commit({.kind = core::change_kind::set_log_level, .name = logger, .level = level}));
}

}  // namespace weir::connect::herder
