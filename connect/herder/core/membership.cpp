#include "connect/herder/core/membership.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connect/herder/core/assignment.hpp"
#include "connect/herder/core/precedence.hpp"

namespace weir::connect::herder::core {
namespace {

// Members that start together have joined after this time, so nothing is moved twice.
constexpr time_ms join_grace_ms = 300;
constexpr time_ms wait_per_rank_ms = 2000;
// Workers that get another id at each start must not fill the topic.
constexpr std::size_t absent_members_max = 64;

}  // namespace

void membership::leave() {
    is_leaving_ = true;
    invalidate();
}

void membership::step(time_ms now, effects& out) {
    if (image_.is_alone() || !image_.is_loaded) return;
    if (auto current = verdicts(); is_plan_outdated_ || current != verdicts_) {
        is_plan_outdated_ = false;
        verdicts_ = std::move(current);
        has_own_work_ = !plan_own().empty();
        const bool has_group_work = !plan_group().empty();
        // A further assignment shows that the leader is at work.
        if (!has_group_work || assigned_at_ != image_.assigned_at) group_work_since_.reset();
        if (has_group_work && !group_work_since_) group_work_since_ = now;
        assigned_at_ = image_.assigned_at;
        const auto is_moving = [](const auto& each) { return each.second.is_moving(); };
        is_rebalancing_ = has_group_work || std::ranges::any_of(image_.components, is_moving);
        report_changes(out);
    }
    out.needs_write = has_own_work_;
    if (has_own_work_ || !group_work_since_) return;
    const bool is_turn = now - *group_work_since_ >= alive_.rank() * wait_per_rank_ms;
    const bool has_waited = alive_.age_of(*image_.present(image_.self.id)) >= join_grace_ms;
    out.needs_write = is_drained() || (is_turn && has_waited);
}

records membership::plan() const {
    if (image_.is_alone() || !image_.is_loaded) return {};
    auto own = plan_own();
    if (own.empty()) return plan_group();
    return own;
}

bool membership::may_run_tasks() const {
    if (is_leaving_ || !image_.is_loaded) return false;
    return image_.is_alone() || (image_.is_member() && alive_.has_lease());
}

bool membership::is_leader() const {
    return !image_.is_alone() && may_run_tasks() && alive_.rank() == 0;
}

bool membership::has_left() const {
    return is_drained() && !image_.is_member();
}

std::string membership::problem() const {
    if (is_leaving_ || may_run_tasks()) return {};
    if (!image_.is_loaded) return "this worker has not read the config topic yet";
    if (is_displaced()) {
        return fmt::format(
            "this worker runs no tasks: the worker at {} has joined with the same id, {}; give "
            "each worker its own data directory, not a copy",
            image_.present(image_.self.id)->address, image_.self.id);
    }
    if (alive_.has_lease() || alive_.is_starting())
        return "this worker runs no tasks until it has joined the group";
    return image_.self.mode == group_mode::brokers
               ? "this worker runs no tasks: its broker has no session with the controller"
               : "this worker runs no tasks: its heartbeats do not return from the status topic";
}

// A process takes over its id once, as after a restart. If it did so again, two processes with the
// same id would replace each other forever.
bool membership::is_displaced() const {
    const auto* holder = image_.present(image_.self.id);
    if (holder == nullptr || image_.is_member()) return false;
    return image_.has_joined && !alive_.is_dead(*holder);
}

bool membership::is_drained() const {
    const auto is_idle = [](const auto& each) { return each.second.local.is_idle(); };
    return is_leaving_ && std::ranges::all_of(image_.components, is_idle);
}

records membership::plan_own() const {
    records out;
    if (is_leaving_ || !alive_.has_lease() || is_displaced()) return out;
    const auto& self = image_.self;
    for (const auto& [name, component] : image_.components) {
        if (component.is_refused != component.refusals.contains(self.id)) {
            add_record(out, {.type = record_type::refusal, .scope = self.id, .name = name},
                       component.is_refused ? write_marker() : "");
        }
        plan_history(image_, name, out);
        if (component.own_offer == component.wanted_offer) continue;
        add_record(out, {.type = record_type::offer, .scope = self.id, .name = name},
                   component.wanted_offer);
    }
    if (!image_.is_member()) {
        const bool has_heartbeats = self.mode == group_mode::heartbeats;
        add_record(out, {.type = record_type::member, .scope = self.id},
                   write_member({.incarnation = self.incarnation,
                                 .address = self.address,
                                 .session_timeout_ms = has_heartbeats ? self.session_timeout_ms : 0,
                                 .converters = self.converters,
                                 .keeps_history = true}));
    }
    return out;
}

records membership::plan_group() const {
    records out;
    const bool is_leaving_now = is_drained();
    if (!image_.is_member() || !(alive_.has_lease() || is_leaving_now)) return out;
    std::set<std::string> leaving;
    for (const auto& [id, member] : image_.members) {
        if (id == image_.self.id ? !is_leaving_now : !alive_.is_dead(member)) continue;
        leaving.insert(id);
        member_record absent = member;
        absent.is_present = false;
        absent.is_drained = id == image_.self.id;
        add_record(out, {.type = record_type::member, .scope = id}, write_member(absent));
    }
    assign_all(image_, leaving, out);
    forget_absent(out);
    return out;
}

// A worker that starts with an empty data directory has another id, but the same address.
bool membership::is_replaced(const std::string& id) const {
    const auto& member = image_.members.at(id);
    return !member.is_present && std::ranges::any_of(image_.members, [&](const auto& each) {
        return each.second.is_present && each.second.address == member.address;
    });
}

// An absent member's offers stay for a while, so that its components are still listed and nobody
// cleans up after them.
void membership::forget_absent(records& out) const {
    std::size_t absent = 0;
    const member_image* earliest = nullptr;
    for (const auto& [id, member] : image_.members) {
        if (member.is_present) continue;
        ++absent;
        if (earliest == nullptr || member.written_at < earliest->written_at) earliest = &member;
    }
    std::set<std::string> kept;
    for (const auto& [id, member] : image_.members) {
        if (alive_.is_expired(member) || (absent > absent_members_max && &member == earliest)) {
            add_record(out, {.type = record_type::member, .scope = id});
        } else {
            kept.insert(id);
        }
    }
    for (const auto& [name, component] : image_.components) {
        for (const auto& id : component.refusals) {
            if (kept.contains(id)) continue;
            add_record(out, {.type = record_type::refusal, .scope = id, .name = name});
        }
        for (const auto& [id, offered] : component.offers) {
            if (kept.contains(id) && !(offered.component.is_disposable && is_replaced(id)))
                continue;
            add_record(out, {.type = record_type::offer, .scope = id, .name = name});
        }
    }
}

// The inputs of plan() that change without a record, in a form that is cheap to compare.
std::string membership::verdicts() const {
    std::string out;
    const auto add = [&out](bool verdict) { out += verdict ? '1' : '0'; };
    add(alive_.has_lease());
    add(is_drained());
    for (const auto& [id, member] : image_.members)
        add(alive_.is_dead(member) || alive_.is_expired(member));
    return out;
}

void membership::report_changes(effects& out) {
    if (!image_.has_joined || is_leaving_) return;
    if (auto current = problem(); current != logged_problem_) {
        logged_problem_ = std::move(current);
        logged_members_.clear();
        if (!logged_problem_.empty()) out.warnings.push_back(logged_problem_);
    }
    if (!logged_problem_.empty()) return;
    std::string members;
    for (const auto& [id, member] : image_.members) {
        if (!member.is_present) continue;
        members += members.empty() ? "workers in the group: " : ", ";
        members += member.address;
    }
    if (members != logged_members_) out.notices.push_back(members);
    logged_members_ = std::move(members);
}

}  // namespace weir::connect::herder::core
