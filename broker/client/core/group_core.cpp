#include "broker/client/core/group_core.hpp"

#include <fmt/format.h>

#include "broker/protocol/consumer_protocol.hpp"
#include "broker/protocol/messages/find_coordinator_request.hpp"
#include "broker/protocol/messages/heartbeat_request.hpp"
#include "broker/protocol/messages/heartbeat_response.hpp"
#include "broker/protocol/messages/join_group_request.hpp"
#include "broker/protocol/messages/join_group_response.hpp"
#include "broker/protocol/messages/leave_group_request.hpp"
#include "broker/protocol/messages/sync_group_request.hpp"
#include "broker/protocol/messages/sync_group_response.hpp"

namespace weir::broker::client {
namespace {

using protocol::api_key;

constexpr link::version_range lookup_versions{.min = 0, .max = 4};
constexpr link::version_range join_versions{.min = 1, .max = 9};
constexpr link::version_range sync_versions{.min = 0, .max = 5};
constexpr link::version_range heartbeat_versions{.min = 0, .max = 4};
constexpr link::version_range leave_versions{.min = 0, .max = 5};
constexpr std::string_view consumer_protocol_type = "consumer";
constexpr std::int16_t consumer_protocol_version = 0;

constexpr time_us passing_error_pause = 50 * us_per_ms;
constexpr time_us lasting_error_pause = 1000 * us_per_ms;

std::int32_t milliseconds_in(time_us duration) {
    return static_cast<std::int32_t>(duration / us_per_ms);
}

base::bytes encode_assignment(const topic_partitions& partitions) {
    protocol::consumer_protocol_assignment message;
    for (const auto& [topic, indexes] : partitions) {
        auto& entry = message.assigned_partitions.emplace_back();
        entry.topic = topic;
        for (const auto index : indexes)
            entry.partitions.emplace_back(index);
    }
    return protocol::write_versioned(message, consumer_protocol_version);
}

// The coordinator sends no bytes to a member that the leader has left out.
std::optional<topic_partitions> decode_assignment(base::bytes_view bytes) {
    topic_partitions out;
    if (bytes.empty()) return out;
    const auto message = protocol::read_versioned<protocol::consumer_protocol_assignment>(bytes);
    if (!message) return std::nullopt;
    for (const auto& entry : message->assigned_partitions) {
        for (const auto index : entry.partitions)
            out[entry.topic].push_back(index.value());
    }
    return out;
}

// A member whose subscription is damaged gets no partitions.
member_subscriptions subscriptions_in(const protocol::join_group_response& response) {
    member_subscriptions out;
    for (const auto& member : response.members) {
        auto& topics = out[member.member_id];
        const auto message =
            protocol::read_versioned<protocol::consumer_protocol_subscription>(member.metadata);
        if (message) topics.insert(message->topics.begin(), message->topics.end());
    }
    return out;
}

}  // namespace

group_core::group_core(client_settings settings, group_settings group, time_us now)
    : cluster_core(std::move(settings)),
      group_(std::move(group)),
      created_at_(now),
      polled_at_(now) {}

void group_core::subscribe(const std::vector<std::string>& topics) {
    topics_.subscribe(topics);
    want_metadata();
}

std::optional<group_change> group_core::take_change() {
    using enum group_change::kind;
    if (phase_ == phase::revoking) return group_change{revoked, partitions_};
    if (phase_ == phase::lost) return group_change{lost, partitions_};
    if (phase_ != phase::stable || std::exchange(is_announced_, true)) return std::nullopt;
    return group_change{assigned, partitions_};
}

void group_core::release() {
    if (phase_ == phase::revoking || phase_ == phase::lost) phase_ = phase::waiting;
}

void group_core::leave() {
    phase_ = phase::closed;
    must_leave_ = is_member_;
    retry_at_ = 0;
    call_.reset();
}

// `next` is `revoking` or `lost`.
void group_core::give_up_partitions(phase next) {
    if (phase_ == phase::closed || phase_ == phase::lost) return;
    phase_ = has_partitions() && is_announced_ ? next : phase::waiting;
}

// An owner that is away for long must not find a problem for each attempt.
void group_core::report(group_problem problem) {
    if (problem.topic.empty()) {
        std::erase_if(problems_, [&](const group_problem& each) {
            return each.topic.empty() && each.error.text == problem.error.text;
        });
    }
    problems_.push_back(std::move(problem));
}

void group_core::name_topics(protocol::metadata_request& into) const {
    auto& topics = into.topics.emplace();
    for (const auto& name : topics_.names())
        topics.emplace_back().name = name;
    into.allow_auto_topic_creation = false;
}

void group_core::take_topic(const topic_metadata& from, time_us) {
    const auto name = from.name.value_or("");
    const auto count = static_cast<std::int32_t>(from.partitions.size());
    if (!topics_.update(name, from.error_code, count)) return;
    auto error = broker_failure(from.error_code);
    error.text = fmt::format("cannot subscribe to {}: {}", name, error.text);
    report({.error = std::move(error), .topic = name});
}

// Heartbeats and refreshes fall on common ticks, so that an idle member wakes once for both.
time_us group_core::next_tick(time_us interval, time_us now) const {
    return now + interval - (now - created_at_) % interval;
}

void group_core::pump(time_us now, effects& out) {
    start_pump();
    check_deadlines(now, out);
    check_timeouts(now, out);
    if (phase_ != phase::closed) {
        if (now >= refresh_at_) {
            refresh_at_ = next_tick(settings_.metadata_max_age, now);
            want_metadata();
        }
        wake(refresh_at_);
        pump_metadata(now, out);
    }
    if (phase_ == phase::stable && topics_.has_changed()) give_up_partitions(phase::revoking);
    pump_call(now, out);
    pump_membership(now, out);
}

void group_core::check_timeouts(time_us now, effects& out) {
    if (!has_partitions()) return;
    const auto poll_deadline = polled_at_ + group_.poll_interval_max;
    if (now >= poll_deadline) {
        report({{.text = fmt::format("left the group {}, because no records were requested within "
                                     "max.poll.interval.ms ({})",
                                     group_.group, milliseconds_in(group_.poll_interval_max))}});
    } else if (now >= session_ends_at_) {
        report({{.text = fmt::format("the coordinator of the group {} has not answered within "
                                     "session.timeout.ms ({}); joining again",
                                     group_.group, milliseconds_in(group_.session_timeout))}});
        auto* silent = coordinator_ ? known_link(*coordinator_) : nullptr;
        if (silent != nullptr && correlation_) drop(*silent, "the heartbeat timed out", now, out);
    } else {
        return wake(std::min(poll_deadline, session_ends_at_));
    }
    // The others should not wait for a member that the coordinator still knows.
    must_leave_ = true;
    give_up_partitions(phase::lost);
}

// Null until the link is ready.
link* group_core::coordinator_link(time_us now, effects& out) {
    if (coordinator_) return link_to(*coordinator_, now, out);
    if (is_finding_coordinator_) return nullptr;
    if (now < retry_at_) {
        wake(retry_at_);
        return nullptr;
    }
    auto* any = any_link(now, out);
    if (any == nullptr) return nullptr;
    const protocol::find_coordinator_request request{.key = group_.group,
                                                     .coordinator_keys = {group_.group}};
    const auto version = any->choose(api_key::find_coordinator, lookup_versions);
    is_finding_coordinator_ = ask(*any, request, version, asked_for::coordinator, now, out);
    if (!is_finding_coordinator_) on_error(error_code::unsupported_version, now);
    return nullptr;
}

void group_core::pump_membership(time_us now, effects& out) {
    // LeaveGroup would wait behind a request that the coordinator holds.
    if (auto* held = coordinator_ ? known_link(*coordinator_) : nullptr;
        held != nullptr && phase_ == phase::closed && must_leave_ &&
        std::ranges::any_of(held->requests, &request_under_way::hold_time))
        drop(*held, "", now, out);
    if (correlation_) return;
    const bool is_polled = now < polled_at_ + group_.poll_interval_max;
    const bool may_join = phase_ == phase::waiting && topics_.is_known();
    const bool joins = may_join && is_polled && !topics_.existing().empty();
    if (may_join && !joins) must_leave_ = true;
    must_leave_ = must_leave_ && is_member_;
    const bool syncs = phase_ == phase::syncing && topics_.is_known();
    if (!must_leave_ && !joins && !syncs && !has_partitions()) return;
    const auto due_at = has_partitions() ? std::max(heartbeat_at_, retry_at_) : retry_at_;
    if (now < due_at) return wake(due_at);
    auto* to = coordinator_link(now, out);
    if (to == nullptr) return;
    if (must_leave_) return send_leave(*to, now, out);
    if (joins) return send_join(*to, now, out);
    syncs ? send_sync(*to, now, out) : send_heartbeat(*to, now, out);
}

template <class Request>
void group_core::send(link& to, const Request& request, link::version_range versions, time_us now,
                      effects& out) {
    constexpr auto key = static_cast<api_key>(Request::message_key);
    if (!ask(to, request, to.choose(key, versions), asked_for::admin, now, out))
        return on_error(error_code::unsupported_version, now);
    correlation_ = to.requests.back().correlation;
    sent_at_ = now;
    if (key == api_key::join_group) to.requests.back().hold_time = group_.poll_interval_max;
    if (key == api_key::sync_group) to.requests.back().hold_time = group_.session_timeout;
}

void group_core::send_join(link& to, time_us now, effects& out) {
    if (!is_member_) member_id_.clear();
    protocol::join_group_request request;
    request.group_id = group_.group;
    request.session_timeout_ms = milliseconds_in(group_.session_timeout);
    request.rebalance_timeout_ms = milliseconds_in(group_.poll_interval_max);
    request.member_id = member_id_;
    request.protocol_type = consumer_protocol_type;
    protocol::consumer_protocol_subscription subscription;
    subscription.topics = topics_.join();
    auto& offered = request.protocols.emplace_back();
    offered.name = name_of(group_.strategy);
    offered.metadata = protocol::write_versioned(subscription, consumer_protocol_version);
    phase_ = phase::joining;
    send(to, request, join_versions, now, out);
}

void group_core::send_sync(link& to, time_us now, effects& out) {
    protocol::sync_group_request request;
    request.group_id = group_.group;
    request.generation_id = generation_id(generation_);
    request.member_id = member_id_;
    request.protocol_type = consumer_protocol_type;
    request.protocol_name = name_of(group_.strategy);
    for (const auto& [member, partitions] :
         assign_partitions(group_.strategy, members_, topics_.fix_counts()))
        request.assignments.push_back({member, encode_assignment(partitions)});
    send(to, request, sync_versions, now, out);
}

void group_core::send_heartbeat(link& to, time_us now, effects& out) {
    protocol::heartbeat_request request;
    request.group_id = group_.group;
    request.generation_id = generation_id(generation_);
    request.member_id = member_id_;
    send(to, request, heartbeat_versions, now, out);
}

void group_core::send_leave(link& to, time_us now, effects& out) {
    protocol::leave_group_request request;
    request.group_id = group_.group;
    request.member_id = member_id_;  // up to version 2
    request.members.push_back({.member_id = member_id_});
    send(to, request, leave_versions, now, out);
}

void group_core::on_answer(link&, request_under_way& of, protocol::reader& in, time_us now,
                           effects&) {
    if (of.key == api_key::find_coordinator) return on_coordinator(in, of.version, now);
    if (call_ && call_->correlation == of.correlation) {
        call_->correlation.reset();
        return call_->commits ? on_committed(in, of.version, now) : on_fetched(in, of.version, now);
    }
    if (correlation_ != of.correlation) return;
    correlation_.reset();
    if (of.key == api_key::leave_group) is_member_ = must_leave_ = false;
    if (of.key == api_key::join_group) on_joined(in, of.version, now);
    if (of.key == api_key::sync_group) on_synced(in, of.version, now);
    if (of.key == api_key::heartbeat) on_heartbeat(in, of.version, now);
}

void group_core::on_coordinator(protocol::reader& in, std::int16_t version, time_us now) {
    is_finding_coordinator_ = false;
    const auto node = take_coordinator(in, version);
    if (node) {
        coordinator_ = *node;
        return;
    }
    on_error(node.error(), now);
    if (call_ && !is_retriable(node.error()))
        finish_call(std::unexpected(broker_failure(node.error())));
}

void group_core::on_joined(protocol::reader& in, std::int16_t version, time_us now) {
    const auto response = protocol::join_group_response::decode(in, version);
    const auto error = response ? response->error_code : error_code::network_exception;
    if (error != error_code::none && error != error_code::member_id_required)
        return on_error(error, now);
    member_id_ = response->member_id;
    is_member_ = true;
    if (phase_ != phase::joining) return;
    // KIP-394: a new member repeats its request with the id that it was given.
    phase_ = error == error_code::none ? phase::syncing : phase::waiting;
    if (phase_ == phase::waiting) return;
    generation_ = response->generation_id.value();
    members_ = subscriptions_in(*response);
    topics_.lead(members_);
    if (!topics_.is_known()) want_metadata();
}

void group_core::on_synced(protocol::reader& in, std::int16_t version, time_us now) {
    const auto response = protocol::sync_group_response::decode(in, version);
    const auto error = response ? response->error_code : error_code::network_exception;
    if (error != error_code::none) return on_error(error, now);
    if (phase_ != phase::syncing) return;
    auto partitions = decode_assignment(response->assignment);
    if (!partitions) return on_error(error_code::inconsistent_group_protocol, now);
    partitions_ = std::move(*partitions);
    members_.clear();
    phase_ = phase::stable;
    is_announced_ = false;
    heartbeat_at_ = next_tick(group_.heartbeat_interval, now);
    session_ends_at_ = now + group_.session_timeout;
}

void group_core::on_heartbeat(protocol::reader& in, std::int16_t version, time_us now) {
    const auto response = protocol::heartbeat_response::decode(in, version);
    const auto error = response ? response->error_code : error_code::network_exception;
    if (error == error_code::none || error == error_code::rebalance_in_progress) {
        // The response may have waited in the socket while the process was paused.
        session_ends_at_ = sent_at_ + group_.session_timeout;
        heartbeat_at_ = next_tick(group_.heartbeat_interval, sent_at_);
        last_trouble_.clear();
    }
    if (error != error_code::none) on_error(error, now);
}

void group_core::on_error(error_code error, time_us now) {
    if (phase_ == phase::joining || phase_ == phase::syncing) phase_ = phase::waiting;
    switch (error) {
        case error_code::rebalance_in_progress:
            return give_up_partitions(phase::revoking);
        case error_code::unknown_member_id:
            is_member_ = false;
            return give_up_partitions(phase::lost);
        case error_code::illegal_generation:
            return give_up_partitions(phase::lost);
        case error_code::not_coordinator:
        case error_code::coordinator_not_available:
            coordinator_.reset();
            break;
        default:
            break;
    }
    last_trouble_ = error_name(error);
    retry_at_ = now + (is_retriable(error) ? passing_error_pause : lasting_error_pause);
    wake(retry_at_);
    if (is_retriable(error)) return;
    if (phase_ == phase::closed) must_leave_ = false;
    auto problem = broker_failure(error);
    problem.text = fmt::format("cannot join the group {}: {}", group_.group, problem.text);
    report({std::move(problem)});
}

void group_core::on_closed(link_id id, const std::deque<request_under_way>& lost, time_us,
                           effects&) {
    const bool was_coordinator = coordinator_ == id;
    if (was_coordinator) coordinator_.reset();
    // A connection can fail before the pump that opened it has ended.
    wake(links_.at(id).retry_at);
    for (const auto& each : lost) {
        if (each.purpose == asked_for::coordinator) is_finding_coordinator_ = false;
        if (call_ && call_->correlation == each.correlation) call_->correlation.reset();
        if (correlation_ != each.correlation) continue;
        correlation_.reset();
        if (phase_ == phase::joining || phase_ == phase::syncing) phase_ = phase::waiting;
    }
    const bool is_repeated = links_.at(id).failures > 1;
    if (phase_ == phase::closed && is_repeated && (was_coordinator || !has_ready_link()))
        must_leave_ = false;
    if (last_trouble_.empty()) return;
    report({.error = {.kind = failure_kind::unreachable, .text = last_trouble_, .retriable = true},
            .is_repeated = is_repeated});
}

}  // namespace weir::broker::client
