// The part of group_core that commits and fetches the group's offsets.
#include "broker/client/core/group_core.hpp"
#include "broker/client/core/request_topics.hpp"
#include "broker/protocol/messages/offset_commit_request.hpp"
#include "broker/protocol/messages/offset_commit_response.hpp"
#include "broker/protocol/messages/offset_fetch_request.hpp"
#include "broker/protocol/messages/offset_fetch_response.hpp"

namespace weir::broker::client {
namespace {

using protocol::api_key;

constexpr link::version_range commit_versions{.min = 2, .max = 8};
// Version 7 is the first that can wait for open transactions (KIP-447).
constexpr link::version_range fetch_offsets_versions{.min = 2, .max = 7};
constexpr time_us call_retry_pause = 20 * us_per_ms;

protocol::offset_fetch_request fetch_request_of(const offset_entries& entries) {
    protocol::offset_fetch_request request;
    auto& topics = request.topics.emplace();
    using topic = std::remove_cvref_t<decltype(topics)>::value_type;
    for (const auto& each : entries)
        topic_in(topics, &topic::name, each.topic).partition_indexes.emplace_back(each.partition);
    return request;
}

}  // namespace

void group_core::commit(offset_entries offsets) {
    start_call({.commits = true, .entries = std::move(offsets)});
}

void group_core::fetch_offsets(offset_entries partitions) {
    start_call({.commits = false, .entries = std::move(partitions)});
}

void group_core::start_call(offsets_call call) {
    // A request must name each topic once.
    std::ranges::sort(call.entries, {}, &group_offsets::entry::topic);
    call_ = std::move(call);
    result_.reset();
}

void group_core::finish_call(outcome<offset_entries> result) {
    call_.reset();
    result_ = std::move(result);
}

void group_core::pump_call(time_us now, effects& out) {
    if (!call_) return;
    if (!has_partitions())
        return finish_call(std::unexpected(failure{.text = "the partitions were lost"}));
    if (call_->correlation) return;
    if (now < call_->retry_at) return wake(call_->retry_at);
    auto* to = coordinator_link(now, out);
    if (to == nullptr) return;
    call_->correlation = next_correlation_;
    bool is_sent = false;
    if (call_->commits) {
        protocol::offset_commit_request request;
        add_committed(call_->entries, request.topics);
        request.group_id = group_.group;
        request.member_id = member_id_;
        request.generation_id_or_member_epoch = generation_id(generation_);
        const auto version = to->choose(api_key::offset_commit, commit_versions);
        is_sent = ask(*to, request, version, asked_for::offsets, now, out);
    } else {
        auto request = fetch_request_of(call_->entries);
        request.group_id = group_.group;
        request.require_stable = group_.requires_stable_offsets;
        const auto version = to->choose(api_key::offset_fetch, fetch_offsets_versions);
        is_sent = ask(*to, request, version, asked_for::offsets, now, out);
    }
    if (!is_sent) finish_call(std::unexpected(broker_failure(error_code::unsupported_version)));
}

void group_core::fail_call(error_code error, time_us now) {
    const bool has_moved =
        error == error_code::not_coordinator || error == error_code::coordinator_not_available;
    const bool is_fenced =
        error == error_code::unknown_member_id || error == error_code::illegal_generation;
    if (has_moved || is_fenced) on_error(error, now);
    // The topic was read, so it has been deleted: a retry would never end.
    if (!is_retriable(error) || error == error_code::unknown_topic_or_partition)
        return finish_call(std::unexpected(broker_failure(error)));
    last_trouble_ = error_name(error);
    call_->retry_at = now + call_retry_pause;
}

void group_core::on_committed(protocol::reader& in, std::int16_t version, time_us now) {
    const auto response = protocol::offset_commit_response::decode(in, version);
    if (!response) return fail_call(error_code::network_exception, now);
    std::size_t accepted = 0;
    for (const auto& topic : response->topics) {
        for (const auto& each : topic.partitions) {
            if (each.error_code != error_code::none) return fail_call(each.error_code, now);
            ++accepted;
        }
    }
    if (accepted < call_->entries.size()) return fail_call(error_code::network_exception, now);
    finish_call(offset_entries());
}

void group_core::on_fetched(protocol::reader& in, std::int16_t version, time_us now) {
    const auto response = protocol::offset_fetch_response::decode(in, version);
    const auto error = response ? response->error_code : error_code::network_exception;
    if (error != error_code::none) return fail_call(error, now);
    offset_entries found;
    for (const auto& topic : response->topics) {
        for (const auto& each : topic.partitions) {
            if (each.error_code == error_code::unstable_offset_commit)
                return fail_call(each.error_code, now);
            if (each.error_code != error_code::none) continue;
            found.push_back({topic.name, each.partition_index.value(),
                             std::max<std::int64_t>(each.committed_offset.value(), -1),
                             each.metadata.value_or("")});
        }
    }
    finish_call(std::move(found));
}

}  // namespace weir::broker::client
