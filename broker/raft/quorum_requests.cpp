// INVALID_REQUEST is reported only for a whole request: in a partition it would halt a Kafka peer.
#include "broker/raft/quorum_requests.hpp"

#include <algorithm>

#include "broker/protocol/messages/begin_quorum_epoch_request.hpp"
#include "broker/protocol/messages/begin_quorum_epoch_response.hpp"
#include "broker/protocol/messages/describe_quorum_request.hpp"
#include "broker/protocol/messages/describe_quorum_response.hpp"
#include "broker/protocol/messages/end_quorum_epoch_request.hpp"
#include "broker/protocol/messages/end_quorum_epoch_response.hpp"
#include "broker/protocol/messages/fetch_request.hpp"
#include "broker/protocol/messages/fetch_response.hpp"
#include "broker/protocol/messages/fetch_snapshot_request.hpp"
#include "broker/protocol/messages/fetch_snapshot_response.hpp"
#include "broker/protocol/messages/update_raft_voter_request.hpp"
#include "broker/protocol/messages/update_raft_voter_response.hpp"
#include "broker/protocol/messages/vote_request.hpp"
#include "broker/protocol/messages/vote_response.hpp"

namespace weir::broker::raft {
namespace {

constexpr std::int32_t response_bytes_max = 1024 * 1024;
constexpr std::int32_t hold_ms_max = 500;

template <class Topic>
bool is_metadata(const Topic& topic) {
    if constexpr (requires { topic.topic_id; }) {
        return topic.topic_id == metadata_topic_id;
    } else if constexpr (requires { topic.name; }) {
        return topic.name == metadata_topic;
    } else {
        return topic.topic_name == metadata_topic;
    }
}

template <class Partition>
partition_index index_in(const Partition& partition) {
    if constexpr (requires { partition.partition; }) {
        return partition.partition;
    } else {
        return partition.partition_index;
    }
}

template <class Request>
error_code check_address(const quorum& of, const Request& request) {
    if (request.cluster_id && *request.cluster_id != of.settings().cluster_id) {
        return error_code::inconsistent_cluster_id;
    }
    const auto& topics = request.topics;
    const bool fits = topics.size() == 1 && is_metadata(topics[0]) &&
                      topics[0].partitions.size() == 1 &&
                      index_in(topics[0].partitions[0]) == partition_index(0);
    return fits ? error_code::none : error_code::invalid_request;
}

verdict refusal(const quorum& of, error_code error) {
    return {.error = error, .epoch = of.epoch(), .leader = of.log().state().election.leader};
}

// Answers a Vote, BeginQuorumEpoch or EndQuorumEpoch with `decide(core, partition, now)`.
template <class Response, class Request, class Decide>
Response answer_election(quorum& of, const Request& request, Decide decide) {
    Response response;
    response.error_code = check_address(of, request);
    if (response.error_code != error_code::none) return response;
    bool is_for_this_node = true;
    if constexpr (requires { request.voter_id; }) {
        is_for_this_node = request.voter_id == no_node || request.voter_id == of.settings().self;
    }
    auto outcome = refusal(of, error_code::invalid_voter_key);
    const auto change = [&](quorum_core& core, time_ms now) {
        outcome = decide(core, request.topics[0].partitions[0], now);
    };
    if (is_for_this_node && !of.step(change))
        outcome = refusal(of, error_code::broker_not_available);
    response.topics.emplace_back().topic_name = metadata_topic;
    auto& partition = response.topics[0].partitions.emplace_back();
    partition.error_code = outcome.error;
    partition.leader_id = outcome.leader;
    partition.leader_epoch = outcome.epoch;
    if constexpr (requires { partition.vote_granted; }) partition.vote_granted = outcome.is_granted;
    return response;
}

// Fills in the error and the leader of a Fetch or FetchSnapshot; true if it can be served.
template <class Partition>
bool admit(const quorum& of, leader_epoch epoch, Partition& into) {
    const auto outcome = of.log().is_offline() ? refusal(of, error_code::broker_not_available)
                                               : of.core().admit_fetch(epoch);
    into.error_code = outcome.error;
    into.current_leader.leader_id = outcome.leader;
    into.current_leader.leader_epoch = outcome.epoch;
    return outcome.error == error_code::none;
}

protocol::records add_slice(io::file_slice slice, std::vector<io::file_slice>& slices) {
    if (slice.length == 0) return {.present = true};
    slices.push_back(std::move(slice));
    return {.present = true,
            .external_size = slices.back().length,
            .external_index = static_cast<std::uint32_t>(slices.size() - 1)};
}

using asked_fetch = protocol::fetch_request::fetch_partition;
using fetched_part = protocol::fetch_response::partition_data;

// Sends a replica to the snapshot, or back to the end of the common records. True if its log is a
// prefix of this one.
bool compare_logs(const metadata_log& log, const asked_fetch& asked, fetched_part& into) {
    const auto& records = log.records();
    if (const auto& snapshot = log.snapshot()) {
        const snapshot_id position{.end = asked.fetch_offset, .epoch = asked.last_fetched_epoch};
        if (position == *snapshot) return true;
        if (position.end <= records.start_offset() ||
            position.epoch < records.epochs().earliest()) {
            into.snapshot_id = {.end_offset = snapshot->end, .epoch = snapshot->epoch};
            return false;
        }
    }
    if (asked.fetch_offset == offset(0)) return true;
    const auto own = records.epochs().end_of(asked.last_fetched_epoch, records.end_offset());
    if (own.epoch == asked.last_fetched_epoch && own.end >= asked.fetch_offset) return true;
    into.diverging_epoch = {.epoch = own.epoch, .end_offset = own.end};
    return false;
}

protocol::describe_quorum_response::replica_state describe_replica(const quorum& of, node_id id,
                                                                   const replica_progress& known) {
    const auto on_wall = [&of](time_ms at) {
        return at < 0 ? -1 : of.home().wall_ms() - (io::to_ms(of.home().now()) - at);
    };
    return {.replica_id = id,
            .log_end_offset = known.end,
            .last_fetch_timestamp = on_wall(known.fetched_at),
            .last_caught_up_timestamp = on_wall(known.caught_up_at)};
}

void describe_leadership(const quorum& of,
                         protocol::describe_quorum_response::partition_data& into) {
    const auto self = of.settings().self;
    into.leader_id = self;
    into.leader_epoch = of.epoch();
    into.high_watermark = of.high_watermark();
    auto& own = into.current_voters.emplace_back();
    own.replica_id = self;
    own.log_end_offset = of.log().tip().durable;
    own.last_fetch_timestamp = own.last_caught_up_timestamp = of.home().wall_ms();
    for (const auto& [id, known] : of.core().replicas()) {
        auto& list = of.core().is_voter(id) ? into.current_voters : into.observers;
        list.push_back(describe_replica(of, id, known));
    }
    std::ranges::sort(into.current_voters, {}, [](const auto& each) { return each.replica_id; });
}

}  // namespace

protocol::vote_response answer(quorum& of, const protocol::vote_request& request) {
    const bool is_valid = check_address(of, request) == error_code::none;
    if (is_valid && request.topics[0].partitions[0].replica_id == of.settings().self)
        of.count_own_vote();
    return answer_election<protocol::vote_response>(
        of, request, [](quorum_core& core, const auto& asked, time_ms now) {
            return core.on_vote(
                {.candidate = asked.replica_id,
                 .epoch = asked.replica_epoch,
                 .log = {.end = asked.last_offset, .last_epoch = asked.last_offset_epoch},
                 .is_pre_vote = asked.pre_vote},
                now);
        });
}

protocol::begin_quorum_epoch_response answer(quorum& of,
                                             const protocol::begin_quorum_epoch_request& request) {
    return answer_election<protocol::begin_quorum_epoch_response>(
        of, request, [](quorum_core& core, const auto& asked, time_ms now) {
            return core.on_begin_epoch(asked.leader_id, asked.leader_epoch, now);
        });
}

protocol::end_quorum_epoch_response answer(quorum& of,
                                           const protocol::end_quorum_epoch_request& request) {
    return answer_election<protocol::end_quorum_epoch_response>(
        of, request, [](quorum_core& core, const auto& asked, time_ms now) {
            auto successors = asked.preferred_successors;
            for (const auto& each : asked.preferred_candidates)
                successors.push_back(each.candidate_id);
            return core.on_end_epoch(asked.leader_id, asked.leader_epoch, successors, now);
        });
}

// Static voters have their addresses in the configuration, so there is nothing to store.
protocol::update_raft_voter_response answer(quorum& of,
                                            const protocol::update_raft_voter_request& request) {
    protocol::update_raft_voter_response response;
    (void)admit(of, request.current_leader_epoch, response);
    if (request.cluster_id && *request.cluster_id != of.settings().cluster_id) {
        response.error_code = error_code::inconsistent_cluster_id;
    }
    const auto leader = of.settings().voters.find(response.current_leader.leader_id);
    if (leader != of.settings().voters.end()) {
        response.current_leader.host = leader->second.host;
        response.current_leader.port = leader->second.port;
    }
    return response;
}

protocol::describe_quorum_response answer(quorum& of,
                                          const protocol::describe_quorum_request& request) {
    protocol::describe_quorum_response response;
    response.error_message.emplace();
    for (const auto& asked : request.topics) {
        auto& topic = response.topics.emplace_back();
        topic.topic_name = asked.topic_name;
        for (const auto& each : asked.partitions) {
            auto& partition = topic.partitions.emplace_back();
            partition.partition_index = each.partition_index;
            partition.error_message.reset();
            if (!is_metadata(asked) || each.partition_index != partition_index(0)) {
                partition.error_code = error_code::unknown_topic_or_partition;
                partition.error_message = "This server does not host this topic-partition.";
            } else if (of.is_leader() || of.is_only_voter()) {
                describe_leadership(of, partition);
            } else {
                partition.error_code = error_code::not_leader_or_follower;
            }
        }
    }
    for (const auto& [id, address] : of.settings().voters) {
        auto& node = response.nodes.emplace_back();
        node.node_id = id;
        if (address.host.empty()) continue;
        node.listeners.push_back(
            {.name = of.settings().listener_name, .host = address.host, .port = address.port});
    }
    return response;
}

protocol::fetch_snapshot_response answer(quorum& of,
                                         const protocol::fetch_snapshot_request& request,
                                         std::vector<io::file_slice>& slices) {
    protocol::fetch_snapshot_response response;
    response.error_code = check_address(of, request);
    if (response.error_code != error_code::none) return response;
    const auto& asked = request.topics[0].partitions[0];
    response.topics.emplace_back().name = metadata_topic;
    auto& part = response.topics[0].partitions.emplace_back();
    part.unaligned_records.present = true;
    if (!admit(of, asked.current_leader_epoch, part)) return response;
    of.step([&](quorum_core& core, time_ms now) { core.on_fetch(request.replica_id, {}, now); });
    const snapshot_id id{.end = asked.snapshot_id.end_offset, .epoch = asked.snapshot_id.epoch};
    part.snapshot_id = {.end_offset = id.end, .epoch = id.epoch};
    part.error_code = error_code::snapshot_not_found;
    if (of.log().snapshot() != id) return response;
    const auto file = of.log().open_snapshot();
    const auto size = file ? (*file)->size() : std::unexpected(file.error());
    if (!size) return response;
    part.size = static_cast<std::int64_t>(*size);
    part.error_code = error_code::position_out_of_range;
    if (asked.position < 0 || asked.position >= part.size) return response;
    part.error_code = error_code::none;
    part.position = asked.position;
    const auto length = std::min<std::int64_t>(
        part.size - asked.position, std::clamp(request.max_bytes, 1, response_bytes_max));
    part.unaligned_records = add_slice({.from = *file,
                                        .position = static_cast<std::uint64_t>(asked.position),
                                        .length = static_cast<std::uint32_t>(length)},
                                       slices);
    return response;
}

io::task<protocol::fetch_response> answer(quorum& of, protocol::fetch_request request,
                                          std::vector<io::file_slice>& slices,
                                          const bool& is_ending) {
    protocol::fetch_response response;
    response.error_code = check_address(of, request);
    if (response.error_code != error_code::none) co_return response;
    const auto& asked = request.topics[0].partitions[0];
    if (asked.fetch_offset < offset(0) || asked.last_fetched_epoch < leader_epoch(0) ||
        asked.last_fetched_epoch > asked.current_leader_epoch) {
        response.error_code = error_code::invalid_request;
        co_return response;
    }
    response.responses.emplace_back().topic_id = metadata_topic_id;
    auto& part = response.responses[0].partitions.emplace_back();
    part.high_watermark = no_offset;
    part.records.present = true;
    if (!admit(of, asked.current_leader_epoch, part)) co_return response;
    auto& log = of.log();
    const bool matches = compare_logs(log, asked, part);
    const auto leaders = [&of] { return of.core().leaders_high_watermark().value_or(no_offset); };
    const auto known = std::min(asked.high_watermark, leaders());
    of.step([&](quorum_core& core, time_ms now) {
        core.on_fetch(std::max(request.replica_id, request.replica_state.replica_id),
                      matches ? std::optional(asked.fetch_offset) : std::nullopt, now);
    });
    const auto deadline = of.home().now() + std::chrono::milliseconds(
                                                std::clamp(request.max_wait_ms, 0, hold_ms_max));
    for (bool in_time = matches; in_time && !is_ending;) {
        if (log.tip().end > asked.fetch_offset || leaders() > known) break;
        in_time = co_await of.changed().wait_until(deadline);
        if (!admit(of, asked.current_leader_epoch, part)) co_return response;
    }
    part.high_watermark = leaders();
    part.log_start_offset = log.records().start_offset();
    if (!matches) co_return response;
    auto slice = log.read(asked.fetch_offset, response_bytes_max);
    if (slice) part.records = add_slice(std::move(*slice), slices);
    co_return response;
}

}  // namespace weir::broker::raft
