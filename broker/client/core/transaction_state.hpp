// transaction_state: a producer's id, epoch, transaction and pending call, and its reaction to each
// broker error. Pure.
#pragma once

#include <set>

#include "broker/client/core/record_queue.hpp"

namespace weir::broker::client {

// What the owner waits for.
enum class wish : std::uint8_t { none, init, commit, abort };
std::string_view to_text(wish of);

// What to do after a coordinator's error.
enum class verdict : std::uint8_t { again, find_coordinator, abort, fenced, fatal };
verdict judge(error_code error, wish during);

struct transaction_state {
    producer_id id = no_producer_id;
    producer_epoch epoch = no_producer_epoch;
    bool is_open = false;
    // KIP-890: partitions join by being written to, each transaction has an epoch of its own.
    bool implicit = false;
    wish waiting = wish::none;
    std::optional<outcome<void>> done;  // of the last wish
    bool must_begin_anew = false;       // sequences are not certain: an epoch of its own is needed
    bool commit_was_sent = false;       // with records
    bool is_in_doubt = false;           // whether that has arrived, and only its answer was lost
    std::vector<partition_queue*> to_join;
    std::vector<partition_queue*> joined;
    std::optional<failure> abortable;
    std::optional<failure> fatal;

    std::optional<group_offsets> offsets;  // until the group's coordinator has accepted them
    bool group_joined = false;             // the group is known to be part of the transaction
    bool group_was_named = false;          // it may be: the transaction is not empty
    std::optional<std::int32_t> group_coordinator;

    std::optional<std::int32_t> coordinator;
    bool seeks_group = false;  // the last FindCoordinator asked for the group's coordinator
    bool asks = false;         // a request to or for the coordinator is under way
    time_us retry_at = 0;
    std::uint32_t failures = 0;

    bool has_producer() const { return id != no_producer_id; }
    void settle(outcome<void> how) {
        waiting = wish::none;
        done = std::move(how);
    }
    void leave_partitions();
    // It is over.
    void end();
};

}  // namespace weir::broker::client
