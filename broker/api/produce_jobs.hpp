// What Produce has to append on each shard; making it part of a transaction first (KIP-890), and
// committing that with it.
#pragma once

#include <cstdint>
#include <vector>

#include "broker/api/transaction_access.hpp"
#include "broker/protocol/messages/produce_request.hpp"
#include "broker/protocol/messages/produce_response.hpp"

namespace weir::broker::api {

inline constexpr std::int16_t acks_all = -1;
// From this version on partitions join a transaction by being written to.
inline constexpr std::int16_t first_version_that_adds = 12;

struct append_job {
    topic_id topic;
    partition_index index;
    base::mutable_bytes batch;
    std::size_t answer_topic = 0;
    std::size_t answer_partition = 0;
    // Of a batch whose partition had to join the transaction: how many transactions the producer
    // had ended there before. One more meanwhile, and the batch comes too late.
    std::optional<std::uint32_t> ended_before;
    // The same for a partition that was in the transaction, while others of the request joined.
    std::optional<std::uint32_t> ended_while_open;
    // The outcome.
    replication::partition_ref appended_to;
    replication::commit_point committed_at;

    protocol::produce_response::partition_produce_response& answer_in(
        protocol::produce_response& response) const {
        return response.responses[answer_topic].partition_responses[answer_partition];
    }
};

using shard_jobs = std::vector<append_job>;

// Of any partition.
bool any_error(const protocol::produce_response& response);

// The partitions of transactional batches that are not in their producer's transaction yet: added
// to it (Produce v12+), or asked for whether they are (before). Those that cannot be are answered
// and their jobs dropped.
io::task<void> join_transaction(request_context& context, const protocol::produce_request& request,
                                std::vector<shard_jobs>& work,
                                protocol::produce_response& response);

// The commit that a request asks for besides, while its records are in memory; nothing: none.
std::optional<coordinator::transaction::end_wish> commit_wish_of(
    std::int16_t version, const protocol::produce_request& request);
// Once the records are durable: commits if it has not `ended` with them. The response says so, or
// not, when something has failed: then the client has to end its transaction.
io::task<void> finish_commit(request_context& context,
                             const coordinator::transaction::end_wish& wish,
                             std::optional<coordinator::transaction::answer> ended,
                             protocol::produce_response& response);

}  // namespace weir::broker::api
