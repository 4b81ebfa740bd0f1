#include "connectors/http/dispatch.hpp"

#include <algorithm>
#include <utility>

namespace weir::connectors::http {

std::span<const dispatch_effect> dispatch::step(const dispatch_event& event, std::int64_t now_ms) {
    effects_.clear();
    std::visit([&](const auto& each) { on(each, now_ms); }, event);
    if (sends_) send_ready(now_ms);
    return effects_;
}

void dispatch::on(const begun& event, std::int64_t) {
    lanes_.assign(event.lanes, lane_state{});
    pasts_.assign(event.pasts.begin(), event.pasts.end());
    pasts_.resize(event.requests.size());
    lane_of_.resize(event.requests.size());
    left_ = static_cast<std::uint32_t>(event.requests.size());
    in_flight_ = 0;
    sends_ = true;
    for (std::uint32_t request = 0; request < left_; ++request) {
        lane_of_[request] = event.requests[request].lane;
        lanes_[lane_of_[request]].requests.push_back(request);
    }
    for (auto& lane : lanes_) {
        if (lane.requests.empty()) lane.now = progress::finished;
    }
}

void dispatch::on(const judged& event, std::int64_t now_ms) {
    auto& lane = lanes_[lane_of_[event.request]];
    // An answer to what was given up already says nothing any more.
    if (lane.now != progress::in_flight || lane.requests[lane.next] != event.request) return;
    --in_flight_;
    const bool is_taken = event.how.what == fate::done && event.how.answered;
    if (is_taken || event.how.took_others) {
        if (std::exchange(is_away_, false)) back_at_ms_ = now_ms;
        took_at_ms_ = now_ms;
    }
    if (event.how.retry_after_ms > 0)
        held_until_ms_ = std::max(held_until_ms_, now_ms + event.how.retry_after_ms);
    if (event.how.what == fate::done) return settle(lane, fate::done, {});
    if (event.how.what == fate::refused) return refuse(lane, event.how);
    failed(event.request, lane, event.how, now_ms);
}

void dispatch::failed(std::uint32_t request, lane_state& lane, const verdict& how,
                      std::int64_t now_ms) {
    auto& past = pasts_[request];
    const bool singled_out = !how.is_blocked && is_singled_out(request, how);
    // The time spent on a block does not count against the records afterwards.
    const bool is_unblocked = std::exchange(past.was_blocked, how.is_blocked) && !how.is_blocked;
    if (past.since_ms < 0 || is_unblocked) past.since_ms = now_ms;
    past.last_ms = now_ms;
    ++past.failures;
    past.may_have_worked = past.may_have_worked || how.may_have_worked;
    lane.reason = how.reason;
    // A server that comes back may be busy at first: the time that it was away does not count.
    const auto tried_ms = now_ms - std::max(past.since_ms, back_at_ms_);
    if (tried_ms >= policy_.for_ms && !how.at_once) {
        if (singled_out) return refuse(lane, how);
        is_away_ = true;
        // Or it fails on one of the records: smaller requests will show it.
        const bool may_be_a_record =
            how.answered && !how.unavailable && how.divisible && !how.is_blocked;
        if (may_be_a_record && sends_) return refuse(lane, how);
        leave(lane, how.reason);
        return on(stopping{}, now_ms);
    }
    if (!sends_) return leave(lane, how.reason);
    lane.now = progress::waiting;
    lane.ready_at_ms =
        how.at_once ? now_ms : now_ms + policy_.backoff_ms(past.failures, next_random());
}

// Whether it is this request that the server does not take: it took others since this one first
// failed, and does not fail the rest. A server on its way down takes some and fails some, and then
// fails those that had no trouble before; if it says itself that it serves nobody, one other that
// fails is enough to believe it.
bool dispatch::is_singled_out(std::uint32_t request, const verdict& how) const {
    if (!how.has_reached || is_away_ || took_at_ms_ < pasts_[request].since_ms) return false;
    return std::ranges::none_of(lanes_, [&](const lane_state& lane) {
        if (lane.now == progress::finished || lane.requests[lane.next] == request) return false;
        const auto& other = pasts_[lane.requests[lane.next]];
        return (how.unavailable ? other.last_ms : other.since_ms) > took_at_ms_;
    });
}

void dispatch::on(const divided& event, std::int64_t) {
    auto& lane = lanes_[lane_of_[event.request]];
    pasts_.resize(std::max<std::size_t>(pasts_.size(), event.rest + 1));
    pasts_[event.rest] = pasts_[event.request];
    lane_of_.resize(pasts_.size());
    lane_of_[event.rest] = lane_of_[event.request];
    const auto behind = lane.requests.begin() + static_cast<std::ptrdiff_t>(lane.next) + 1;
    lane.requests.insert(behind, event.rest);
    ++left_;
}

void dispatch::on(const woken&, std::int64_t) {}

void dispatch::on(const held_back& event, std::int64_t) {
    held_until_ms_ = std::max(held_until_ms_, event.until_ms);
}

void dispatch::on(const stopping&, std::int64_t) {
    sends_ = false;
    for (auto& lane : lanes_) {
        if (lane.now == progress::ready || lane.now == progress::waiting) leave(lane, lane.reason);
    }
}

void dispatch::on(const abandoned&, std::int64_t) {
    sends_ = false;
    in_flight_ = 0;
    for (auto& lane : lanes_) {
        if (lane.now != progress::finished) leave(lane, lane.reason);
    }
}

void dispatch::refuse(lane_state& lane, const verdict& how) {
    if (!how.divisible) return settle(lane, fate::refused, how.reason);
    if (!sends_) return leave(lane, how.reason);
    effects_.emplace_back(halve_request{lane.requests[lane.next]});
    lane.now = progress::ready;
}

// The lane's request is over; the lane goes on with its next one.
void dispatch::settle(lane_state& lane, fate what, std::string reason) {
    const auto request = lane.requests[lane.next];
    effects_.emplace_back(settle_request{request, what, std::move(reason), {}});
    --left_;
    ++lane.next;
    lane.now = lane.next == lane.requests.size() ? progress::finished : progress::ready;
    lane.reason.clear();
    if (!sends_ && lane.now == progress::ready) leave(lane, {});
}

// What the lane still has comes again in another put().
void dispatch::leave(lane_state& lane, const std::string& reason) {
    const auto& why = reason.empty() ? std::string("not sent yet") : reason;
    for (; lane.next < lane.requests.size(); ++lane.next, --left_) {
        const auto request = lane.requests[lane.next];
        effects_.emplace_back(settle_request{request, fate::again, why, pasts_[request]});
    }
    lane.now = progress::finished;
}

void dispatch::send_ready(std::int64_t now_ms) {
    if (now_ms < held_until_ms_) return;
    for (auto& lane : lanes_) {
        const bool is_due = lane.now == progress::waiting && lane.ready_at_ms <= now_ms;
        if (lane.now != progress::ready && !is_due) continue;
        lane.now = progress::in_flight;
        ++in_flight_;
        effects_.emplace_back(send_request{lane.requests[lane.next]});
    }
}

std::int64_t dispatch::wake_at_ms() const {
    auto earliest = INT64_MAX;
    for (const auto& lane : lanes_) {
        if (lane.now == progress::ready) earliest = std::min(earliest, held_until_ms_);
        if (lane.now == progress::waiting)
            earliest = std::min(earliest, std::max(held_until_ms_, lane.ready_at_ms));
    }
    return earliest;
}

std::uint64_t dispatch::next_random() {
    random_ ^= random_ << 13;
    random_ ^= random_ >> 7;
    random_ ^= random_ << 17;
    return random_;
}

}  // namespace weir::connectors::http
