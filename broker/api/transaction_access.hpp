// From a transactional id to its coordinator: which partition, which shard; asking it; and writing
// markers for it.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <vector>

#include "broker/api/request_context.hpp"
#include "broker/api/services.hpp"

namespace weir::broker::api {

// The partition of __transaction_state that a transactional id belongs to; nothing while that topic
// is missing.
std::expected<partition_index, error_code> partition_of_transaction(
    const services& node, const std::string& transactional_id);

// Runs a step of the id's coordinator on its shard, and gives the answer.
io::task<std::expected<coordinator::transaction::answer, error_code>> ask_transaction(
    services& node, std::string transactional_id, coordinator::transaction_runtime::step call,
    coordinator::transaction_runtime::answers when =
        coordinator::transaction_runtime::answers::when_durable);

// The version of the protocol that a client speaks that adds partitions by writing to them.
inline std::int16_t client_version(bool adds) {
    return adds ? coordinator::transaction::version_with_epochs : std::int16_t{0};
}

// How partitions come to a transaction: by a request of their own; by what is written to them next,
// whose answer waits until it is durable; or they are there, and it is asked whether they are: then
// the answer's `refused` are those that are not.
enum class joining : std::uint8_t { added, written_behind, asked_for };
io::task<std::expected<coordinator::transaction::answer, error_code>> ask_to_add(
    services& node, coordinator::transaction::add_wish wish, joining how);

// The same for a partition's leader or a group's coordinator, when the transaction's coordinator
// may be on another broker.
io::task<std::expected<coordinator::transaction::answer, error_code>> ask_anywhere_to_add(
    services& node, coordinator::transaction::add_wish wish, joining how);

// EndTxn.
io::task<std::expected<coordinator::transaction::answer, error_code>> ask_to_end(
    services& node, coordinator::transaction::end_wish wish);
// The same for a transaction whose last records have just been appended, all on shards that are
// `beside`: with them in one round of group commit. Nothing was done, and nothing is given, when
// that cannot be now.
io::task<std::optional<coordinator::transaction::answer>> ask_to_end_now(
    services& node, coordinator::transaction::end_wish wish);

// Waits while the id's transaction is ending: its markers are being written. False at once when it
// is not.
io::task<bool> wait_for_end(services& node, std::string transactional_id, io::time_point deadline);

// A question to the coordinator of an id. It is asked again while the answer is
// CONCURRENT_TRANSACTIONS, for add.partitions.to.txn.retry.backoff.max.ms at most: each time when
// the producer's transaction before has ended. Clients that were told so at once would wait for
// long (KAFKA-18575).
using transaction_question =
    std::function<io::task<std::expected<coordinator::transaction::answer, error_code>>()>;
io::task<std::expected<coordinator::transaction::answer, error_code>> ask_patiently(
    request_context& context, std::string transactional_id, transaction_question question);

// What a client is told: PRODUCER_FENCED came with a version of each API; before it is
// INVALID_PRODUCER_EPOCH.
error_code told_of(const std::expected<coordinator::transaction::answer, error_code>& answer,
                   std::int16_t version, std::int16_t first_version_with_fenced);

// Reads from the id's coordinator on its shard.
io::task<error_code> read_transaction(
    services& node, std::string transactional_id,
    std::function<void(const coordinator::transaction::transaction_core&)> call);

// Appends a marker to each partition, then waits until all are committed, and tells the group
// coordinators among them. The error of each: UNKNOWN_TOPIC_OR_PARTITION when it is no more,
// REQUEST_TIMED_OUT, KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER, and those of
// partition_log::append_marker. `is_decided` as in marker_work.
io::task<std::vector<error_code>> mark_partitions(
    services& node, const std::vector<coordinator::transaction::topic_partition>& partitions,
    log::marker_wish wish, bool is_decided = true);

// The same on another broker. Its errors are per partition; a failed call counts as
// NETWORK_EXCEPTION.
io::task<std::vector<error_code>> mark_remotely(
    services& node, node_id leader,
    const std::vector<coordinator::transaction::topic_partition>& partitions,
    log::marker_wish wish);

// The coordinator's marker_writer.
io::task<std::vector<coordinator::transaction::topic_partition>> write_markers(
    services& node, coordinator::transaction::marker_work work, std::int32_t coordinator_epoch);

// A fresh producer id out of blocks that the controller allocates.
io::task<std::expected<producer_id, error_code>> fresh_producer_id(services& node);
// The same when the id's next step needs one, else none. An id that is not known needs one only
// `for_unknown`.
io::task<std::expected<producer_id, error_code>> spare_producer_id(services& node,
                                                                   std::string transactional_id,
                                                                   bool for_unknown);

}  // namespace weir::broker::api
