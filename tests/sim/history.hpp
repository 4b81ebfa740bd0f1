// history: the committed batches of one log, and what consumers must be able to read of them.
#pragma once

#include <map>
#include <set>

#include "broker/replication/partition.hpp"

namespace weir::sim {

struct committed_batch {
    broker::offset next;
    broker::leader_epoch epoch;
    std::uint32_t crc = 0;
    broker::producer_id producer;
    bool is_transactional = false;
    std::optional<bool> commits;  // of a transaction marker
    // Of its first record.
    std::string key;
    std::optional<std::string> value;
};

struct history {
    std::string name;
    broker::offset end{0};
    std::map<broker::offset, committed_batch> batches;
    // A log can commit batches and go offline in one event, before the referee has read them. The
    // referee stores the CRCs that clients report, and compares them once it can read the batches.
    broker::offset unread_end;
    std::map<broker::offset, std::uint32_t> unconfirmed;  // CRC by offset
    bool has_holes = false;  // such batches were deleted before the referee could read them
    bool was_compacted = false;
    bool was_trimmed = false;
    broker::offset deleted_below;  // as DeleteRecords has confirmed
    std::set<int> damaged_on;      // nodes
    std::map<broker::leader_epoch, int> leaders;
    std::map<int, broker::offset> durable;              // by node
    std::map<int, broker::offset> durable_before_loss;  // by node, if it has lost files
    // By node, if a reassignment has removed its replica and another has added it again: the epoch
    // of the empty replica, and the durable end of the removed one.
    std::map<int, std::pair<broker::leader_epoch, broker::offset>> durable_before_move;
    std::map<std::pair<broker::producer_id, broker::producer_epoch>, std::int32_t> sequences;

    // The offsets of the batches that are neither markers nor in an aborted or open transaction.
    std::vector<broker::offset> visible() const;
    broker::leader_epoch newest_epoch() const {
        return leaders.empty() ? broker::no_leader_epoch : leaders.rbegin()->first;
    }
};

// Appends the offsets of the batches that Kafka's read_committed consumer would show. Returns the
// offset after the last whole batch.
std::optional<broker::offset> filter_aborted(base::bytes_view batches,
                                             std::vector<broker::log::aborted_transaction> aborted,
                                             std::vector<broker::offset>& shown);

// How a replica that has caught up differs from the history, for a read_committed consumer or in
// the state of its producers; empty if it does not.
std::string difference(broker::replication::partition& replica, const history& expected);

}  // namespace weir::sim
