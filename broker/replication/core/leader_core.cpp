#include "broker/replication/core/leader_core.hpp"

#include <algorithm>

namespace weir::broker::replication {
namespace {

bool lists(const std::vector<node_id>& nodes, node_id node) {
    return std::ranges::find(nodes, node) != nodes.end();
}

bool is_caught_up(const follower_state& follower, const leader_view& view) {
    if (follower.end == view.end) return true;
    return follower.caught_up_at && view.now - *follower.caught_up_at <= view.lag_ms_max;
}

}  // namespace

bool leader_core::is_in_sync(node_id replica) const {
    return lists(state_.isr, replica);
}

follower_state* leader_core::follower(node_id id) {
    const auto found = std::ranges::find(followers_, id, &follower_state::id);
    return found == followers_.end() ? nullptr : &*found;
}

void leader_core::assign(const std::vector<node_id>& replicas, isr_state state, time_ms now) {
    std::erase_if(followers_, [&](const auto& each) { return !lists(replicas, each.id); });
    for (const auto id : replicas) {
        if (id != self_ && !follower(id)) followers_.push_back({.id = id});
    }
    if (state_.isr.empty() || state.partition_epoch > state_.partition_epoch)
        commit(std::move(state), now);
}

void leader_core::commit(isr_state state, time_ms now) {
    for (auto& each : followers_) {
        const bool is_member = lists(state.isr, each.id);
        if (is_member == is_in_sync(each.id)) continue;
        // A removed replica must not hold up the high watermark while it catches up again.
        if (!is_member) each = {.id = each.id};
        if (is_member) each.caught_up_at = now;
    }
    state_ = std::move(state);
    pending_.reset();
}

// "If the fetch offset has reached the leader's end, the follower is caught up now. If it has
// reached the leader's end at the previous fetch, it was caught up then."
bool leader_core::on_fetch(const follower_fetch& fetch, const leader_view& view) {
    auto* known = follower(fetch.follower);
    if (!known) return false;
    if (fetch.from >= view.end) {
        known->caught_up_at = view.now;
    } else if (known->leader_end_at_fetch != no_offset &&
               fetch.from >= known->leader_end_at_fetch) {
        known->caught_up_at = std::max(known->caught_up_at.value_or(0), known->fetched_at);
    }
    known->broker_epoch = fetch.broker_epoch;
    known->end = fetch.from;
    known->log_start = fetch.log_start;
    known->fetched_at = view.now;
    known->told = known->read;
    known->leader_end_at_fetch = view.end;
    return true;
}

offset leader_core::committable(offset durable, std::size_t min_isr,
                                const leader_view& view) const {
    if (state_.isr.size() < min_isr) return no_offset;
    auto reached = durable;
    for (const auto& each : followers_) {
        // A follower that is about to join could never reach a high watermark that runs away.
        const bool counts =
            is_in_sync(each.id) || (pending_ && lists(pending_->awaited, each.id)) ||
            (is_caught_up(each, view) && view.is_active(each.id, each.broker_epoch));
        if (counts) reached = std::min(reached, each.end);
    }
    return reached;
}

// With an earlier log start, the follower would serve deleted records if it became the leader.
bool leader_core::has_leaders_records(const follower_state& follower,
                                      const leader_view& view) const {
    return follower.end >= std::max(view.high_watermark, epoch_start_) &&
           std::max(follower.log_start, offset(0)) >= view.log_start;
}

bool leader_core::review(const leader_view& view) {
    if (pending_) return false;
    isr_change change{.wanted = {.isr = state_.isr, .partition_epoch = state_.partition_epoch}};
    for (const auto& each : followers_) {
        if (is_in_sync(each.id)) {
            if (!is_caught_up(each, view)) std::erase(change.wanted.isr, each.id);
        } else if (!state_.is_recovering && has_leaders_records(each, view) &&
                   view.now - each.fetched_at <= view.lag_ms_max / 2 &&
                   view.is_active(each.id, each.broker_epoch)) {
            change.wanted.isr.push_back(each.id);
            change.awaited.push_back(each.id);
        }
    }
    if (change.wanted.isr == state_.isr && !state_.is_recovering) return false;
    pending_ = std::move(change);
    return true;
}

void leader_core::on_answer(error_code error, isr_state state, bool was_repeated, time_ms now) {
    if (!pending_) return;
    pending_->is_in_doubt = pending_->is_in_doubt || was_repeated;
    switch (error) {
        case error_code::none:
            if (state.partition_epoch >= state_.partition_epoch) commit(std::move(state), now);
            return;
        case error_code::ineligible_replica:
        case error_code::operation_not_attempted:
            if (!pending_->is_in_doubt || pending_->awaited.empty()) return pending_.reset();
            pending_->wanted.isr = state_.isr;
            return;
        case error_code::fenced_leader_epoch:
        case error_code::invalid_update_version:
        case error_code::invalid_request:
        case error_code::unknown_topic_id:
        case error_code::unknown_topic_or_partition:
        case error_code::new_leader_elected:
            pending_->is_answered = true;
            return;
        default:
            pending_->is_in_doubt = true;
    }
}

}  // namespace weir::broker::replication
