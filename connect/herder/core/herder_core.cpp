#include "connect/herder/core/herder_core.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/ensure.hpp"
#include "base/json/escape.hpp"
#include "connect/herder/core/calls.hpp"
#include "connect/herder/core/hazards.hpp"
#include "connect/herder/core/membership.hpp"
#include "connect/herder/core/precedence.hpp"
#include "connect/herder/core/reconciler.hpp"
#include "connect/herder/core/reporter.hpp"

namespace weir::connect::herder::core {
namespace {

constexpr time_ms unreadable_warning_interval_ms = 10'000;
constexpr std::size_t shown_key_bytes_max = 200;

std::string_view value_of(const record& stored) {
    if (!stored.value) return {};
    // An empty value is unreadable, not a tombstone.
    return stored.value->empty() ? std::string_view(" ") : *stored.value;
}

}  // namespace

struct herder_core::state {
    void apply_config(const record& stored, position at);
    bool apply_status(const record_key& key, std::string_view value);
    void note_unreadable(std::string_view topic, std::string_view key);
    void warn_of_unreadable(time_ms now);
    void reconcile();
    void time_rebalance(time_ms now);

    group_image image;
    effects pending;
    liveness alive{image};
    membership group{image, alive};
    reconciler tasks{image};
    reporter statuses{image};
    calls requests{image, pending};

    rebalance_figures rebalances;
    time_ms rebalancing_since = 0;

    // Since the last warning:
    std::int64_t unreadable_count = 0;
    std::string first_unreadable;
    time_ms warning_due = 0;
};

void herder_core::state::apply_config(const record& stored, position at) {
    const auto key = read_key(stored.key);
    const auto value = value_of(stored);
    bool is_readable = false;
    if (key && key->type == record_type::logger) {
        const auto level = read_level(value);
        // As in Connect, a level applies to the workers that run when it is set.
        if (level && image.is_loaded)
            pending.log_levels.emplace_back(key->name, std::string_view(*level));
        is_readable = level.has_value();
    } else if (key) {
        is_readable = image.apply_config(*key, value, at);
        group.invalidate();
    }
    if (!is_readable && stored.value) note_unreadable("config", stored.key);
}

bool herder_core::state::apply_status(const record_key& key, std::string_view value) {
    if (!statuses.apply(key, value)) return false;
    if (key.type == record_type::call) return requests.apply(key, value);
    if (key.type == record_type::heartbeat) {
        const auto sent_at = read_heartbeat(value);
        if (sent_at) alive.apply_heartbeat(key.scope, *sent_at);
        return sent_at.has_value();
    }
    if (image.component(std::string(key.name)).is_moving()) group.invalidate();
    return true;
}

// The value is not shown, because it may contain secrets.
void herder_core::state::note_unreadable(std::string_view topic, std::string_view key) {
    if (unreadable_count++ > 0) return;
    first_unreadable = fmt::format("{} in the {} topic",
                                   base::json::quoted(key.substr(0, shown_key_bytes_max)), topic);
}

void herder_core::state::warn_of_unreadable(time_ms now) {
    if (unreadable_count == 0 || now < warning_due) return;
    pending.warnings.push_back(
        fmt::format("cannot read the record {}: it is damaged or from a later release of Weir "
                    "(unreadable records: {})",
                    first_unreadable, unreadable_count));
    unreadable_count = 0;
    warning_due = now + unreadable_warning_interval_ms;
}

void herder_core::state::reconcile() {
    // An incomplete image is no reason to start or stop a task.
    if (!image.is_loaded && alive.has_lease() && !group.is_leaving()) return;
    tasks.step(group.may_run_tasks(), pending);
    if (!image.is_loaded) return;
    for (const auto& name : image.changed) {
        if (image.component(name).is_moving()) group.invalidate();
        statuses.publish(name);
        image.erase_if_empty(name);
    }
    image.changed.clear();
    for (const auto& name : image.redefined)
        pending.redefined.push_back(name);
    image.redefined.clear();
}

void herder_core::state::time_rebalance(time_ms now) {
    if (group.is_rebalancing() == rebalances.is_rebalancing) return;
    rebalances.is_rebalancing = group.is_rebalancing();
    if (rebalances.is_rebalancing) {
        rebalancing_since = now;
        return;
    }
    ++rebalances.rebalances;
    rebalances.rebalance_ms_total += now - rebalancing_since;
    rebalances.rebalance_ms_max = std::max(rebalances.rebalance_ms_max, now - rebalancing_since);
}

herder_core::herder_core(member_options options) : state_(std::make_unique<state>()) {
    ensure(options.mode == group_mode::alone ||
           (is_valid_scope(options.id) && is_valid_scope(options.incarnation)));
    if (!is_valid_name(options.address)) options.address = options.id;
    state_->image.self = std::move(options);
}

herder_core::~herder_core() = default;

void herder_core::set_file(std::vector<definition> components, std::int64_t modified_ms) {
    state_->image.file_modified_ms = modified_ms;
    state_->image.set_file(std::move(components));
    state_->group.invalidate();
}

void herder_core::apply_config(const record& stored, std::int64_t offset) {
    if (offset < state_->image.end) return;
    state_->image.end = offset + 1;
    state_->apply_config(stored, offset + 1);
}

void herder_core::apply_unstored(const record& unstored) noexcept {
    state_->apply_config(unstored, 0);
}

void herder_core::config_loaded() {
    if (!std::exchange(state_->image.is_loaded, true)) state_->group.invalidate();
}

void herder_core::reset_config() {
    state_->image.clear_config();
}

void herder_core::apply_status(const record& stored) {
    const auto key = read_key(stored.key);
    const bool is_readable = key && state_->apply_status(*key, value_of(stored));
    if (!is_readable && stored.value) state_->note_unreadable("status", stored.key);
}

void herder_core::reset_status() {
    state_->statuses.reset();
}

void herder_core::set_brokers(broker_view brokers) {
    if (state_->alive.set_brokers(std::move(brokers))) state_->group.invalidate();
}

void herder_core::observe(const std::string& name, std::int64_t sequence,
                          std::vector<task_report> tasks) noexcept {
    if (tasks != state_->image.component(name).local.report.tasks)
        state_->statuses.publish_later(name);
    state_->tasks.observe(name, sequence, std::move(tasks));
}

void herder_core::set_refused(const std::string& name, bool is_refused) {
    if (state_->image.component(name).is_refused == is_refused) return;
    state_->image.edit(name).is_refused = is_refused;
    state_->group.invalidate();
}

std::vector<std::string> herder_core::hazards() const {
    return find_hazards(state_->image);
}

void herder_core::leave() {
    state_->group.leave();
}

void herder_core::use_topic(const std::string& name, std::string_view topic) noexcept {
    state_->statuses.use_topic(name, topic);
}

void herder_core::reset_topics(const std::string& name) noexcept {
    state_->statuses.reset_topics(name);
}

std::optional<std::string> herder_core::start_call(const std::string& name,
                                                   std::string_view body) noexcept {
    return state_->requests.start(name, body);
}

void herder_core::answer_call(const call& answer) {
    state_->requests.answer(answer);
}

void herder_core::end_call(const std::string& id) noexcept {
    state_->requests.end(id);
}

effects herder_core::step(time_ms now) {
    auto& parts = *state_;
    parts.alive.step(now, parts.pending.status);
    parts.reconcile();
    if (parts.alive.has_lease())
        parts.statuses.step(now, parts.group.is_leader(), parts.pending.status);
    parts.group.step(now, parts.pending);
    parts.time_rebalance(now);
    parts.warn_of_unreadable(now);
    return std::exchange(parts.pending, {});
}

decision herder_core::decide(const change& request) const {
    return decide_change(state_->image, request);
}

records herder_core::plan() const {
    return state_->group.plan();
}

bool herder_core::owns(const std::string& name, std::int32_t task) const {
    const auto& component = state_->image.component(name);
    if (component.target == target_state::stopped) return false;
    // The run may have the previous definition until the worker has the order with this one.
    const auto& local = component.local;
    if (local.is_from_file != component.in_file.has_value()) return false;
    if (component.in_file && local.revision != component.in_file->revision) return false;
    if (local.observed_sequence < local.load_sequence) return false;
    return state_->group.may_run_tasks() && is_assigned_here(state_->image, component, task);
}

bool herder_core::has_left() const {
    return state_->group.has_left();
}

std::string herder_core::successor_of(const std::string& name) const {
    return core::successor_of(state_->image, name);
}

std::string herder_core::other_holder(const std::string& name,
                                      const std::string& stored_under) const {
    return core::other_holder(state_->image, name, stored_under);
}

bool herder_core::is_outdated(const definition& defined) const {
    return core::is_outdated(state_->image, defined);
}

const definition* herder_core::find_stored(const std::string& name) const {
    const auto& stored = state_->image.component(name).connector;
    return stored ? &*stored : nullptr;
}

bool herder_core::is_unused(const std::string& name) const {
    const auto& component = state_->image.component(name);
    return !component.is_defined() && component.pinned_to.empty() && is_settled(name);
}

std::vector<std::string> herder_core::names() const {
    std::vector<std::string> out;
    for (const auto& [name, component] : state_->image.components) {
        if (state_->image.definition_of(component) != nullptr) out.push_back(name);
    }
    return out;
}

const definition* herder_core::find(const std::string& name) const {
    return state_->image.definition_of(state_->image.component(name));
}

std::optional<connector_view> herder_core::status_of(const std::string& name) const {
    return describe_component(state_->image, name);
}

target_state herder_core::target_of(const std::string& name) const {
    return state_->image.component(name).target;
}

std::string herder_core::masks_of(const std::string& state_name) const {
    return state_->image.component(state_name).masks;
}

bool herder_core::is_settled(const std::string& name) const {
    return is_component_settled(state_->image, name);
}

std::vector<std::string> herder_core::topics_of(const std::string& name) const {
    const auto& topics = state_->image.component(name).topics;
    return {topics.begin(), topics.end()};
}

group_status herder_core::status() const {
    group_status out;
    static_cast<rebalance_figures&>(out) = state_->rebalances;
    out.cluster.problem = state_->group.problem();
    if (!out.cluster.problem.empty()) out.problems.push_back(out.cluster.problem);
    describe_group(state_->image, out);
    return out;
}

}  // namespace weir::connect::herder::core
