// leader_core: the state of a partition's leader in one leader epoch (README.md). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "broker/protocol/error_codes.hpp"
#include "broker/protocol/ids.hpp"

namespace weir::broker::replication {

using time_ms = std::int64_t;

// What the controller has committed.
struct isr_state {
    std::vector<node_id> isr;
    std::int32_t partition_epoch = 0;
    bool is_recovering = false;
};

struct follower_fetch {
    node_id follower;
    std::int64_t broker_epoch = -1;
    offset from;
    offset log_start = no_offset;
};

struct follower_state {
    node_id id;
    std::int64_t broker_epoch = -1;  // of its last Fetch
    offset end = no_offset;
    offset log_start = no_offset;
    time_ms fetched_at = 0;
    offset leader_end_at_fetch = no_offset;
    std::optional<time_ms> caught_up_at;
    // The high watermark and the log start at the last read for it, and in the last response.
    std::pair<offset, offset> read;
    std::pair<offset, offset> told;
    bool has_got_records = false;  // in the last response
};

// The leader's log and the other brokers, at the time of an event.
class leader_view {
  public:
    time_ms now = 0;
    time_ms lag_ms_max = 30'000;
    offset end;
    offset high_watermark;
    offset log_start;

    // The broker is neither fenced nor stopping, and has this epoch (KIP-903). -1 matches any.
    virtual bool is_active(node_id broker, std::int64_t epoch) const = 0;

  protected:
    ~leader_view() = default;
};

// An AlterPartition that has not been settled.
struct isr_change {
    isr_state wanted;
    std::vector<node_id> awaited;  // the high watermark waits for these besides the ISR
    bool is_in_doubt = false;      // an attempt may still reach the controller
    bool is_answered = false;      // only new metadata can settle it
};

class leader_core {
  public:
    leader_core(node_id self, offset epoch_start) : self_(self), epoch_start_(epoch_start) {}

    void assign(const std::vector<node_id>& replicas, isr_state state, time_ms now);
    // False if the sender is not a follower.
    bool on_fetch(const follower_fetch& fetch, const leader_view& view);
    // How far the high watermark may move when the leader's own log is durable up to `durable`.
    offset committable(offset durable, std::size_t min_isr, const leader_view& view) const;
    // Proposes a change of the ISR if one is due. True if it has.
    bool review(const leader_view& view);
    // The controller's answer to pending(). `state` counts if there is no error.
    void on_answer(error_code error, isr_state state, bool was_repeated, time_ms now);

    const std::optional<isr_change>& pending() const { return pending_; }
    const isr_state& committed() const { return state_; }
    offset epoch_start() const { return epoch_start_; }
    bool is_in_sync(node_id replica) const;
    const std::vector<follower_state>& followers() const { return followers_; }
    follower_state* follower(node_id id);

  private:
    bool has_leaders_records(const follower_state& follower, const leader_view& view) const;
    void commit(isr_state state, time_ms now);

    node_id self_;
    offset epoch_start_;
    isr_state state_{.partition_epoch = -1};
    std::vector<follower_state> followers_;
    std::optional<isr_change> pending_;
};

}  // namespace weir::broker::replication
