// quorum: drives quorum_core on a metadata_log. It stores the election state, opens each epoch
// that this node leads, and runs the core's timer. quorum_client sends its requests, and
// quorum_requests answers those of other nodes. Owned by one shard; every call runs there.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <string>

#include "broker/io/network.hpp"
#include "broker/raft/metadata_log.hpp"

namespace weir::broker::raft {

struct quorum_settings {
    node_id self;
    std::string cluster_id;
    base::uuid directory_id;
    std::string listener_name;  // of the voters' addresses
    std::map<node_id, io::endpoint> voters;
    time_ms election_timeout_ms = 1000;
    time_ms fetch_timeout_ms = 2000;
    time_ms request_timeout_ms = 2000;
    time_ms retry_backoff_ms = 20;
};

enum class append_errc : std::uint8_t { not_leader, offline };

class quorum {
  public:
    quorum(io::shard& home, metadata_log& log, quorum_settings settings, std::uint64_t seed);

    // Appends the values as one batch, as the leader of `epoch`. Returns the offset after them.
    std::expected<offset, append_errc> append(leader_epoch epoch,
                                              const std::vector<base::bytes>& values);
    // Calls `change(core, now)` and carries out what follows. Does nothing while the log is
    // offline. If it returns true, the election state is durable and may be revealed.
    template <class Change>
    bool step(Change change) {
        if (log_.is_offline()) return false;
        change(*core_, io::to_ms(home_.now()));
        settle();
        return !log_.is_offline();
    }
    // Hands the leadership to another voter, if this node has it.
    io::task<void> retire();
    void stop();

    // Counts the Vote requests that carry this node's own id; see
    // quorum_client::check_own_address().
    void count_own_vote() { ++own_votes_; }
    std::uint64_t own_votes() const { return own_votes_; }

    // Notified whenever any of the following may have changed.
    io::condition& changed() { return changed_; }
    const quorum_core& core() const { return *core_; }
    leader_epoch epoch() const { return log_.state().election.epoch; }
    node_id leader() const { return log_.is_offline() ? no_node : core_->leader(); }
    bool is_leader() const { return leader() == settings_.self; }
    offset high_watermark() const { return high_watermark_; }
    bool is_only_voter() const { return voters() == std::vector{settings_.self}; }
    io::duration commit_time_average() const {
        return commits_ > 0 ? commit_time_ / commits_ : io::duration{};
    }

    io::shard& home() const { return home_; }
    metadata_log& log() const { return log_; }
    const quorum_settings& settings() const { return settings_; }

  private:
    struct timed_append {
        offset end;
        io::time_point at;
    };

    std::vector<node_id> voters() const;
    void make_core();
    void settle();
    void set_timer();
    void report_leader();

    io::shard& home_;
    metadata_log& log_;
    quorum_settings settings_;
    base::prng random_;
    std::optional<quorum_core> core_;
    leader_epoch opened_ = no_leader_epoch;  // the last epoch that got its first record here
    leader_epoch reported_ = no_leader_epoch;
    offset high_watermark_;
    std::optional<timed_append> timed_;
    std::int64_t commits_ = 0;
    io::duration commit_time_{};
    std::uint64_t own_votes_ = 0;
    bool is_stopped_ = false;
    std::unique_ptr<io::timer> timer_;
    io::condition changed_;
};

// Why this node must not start with these voters; nothing if it may.
std::optional<std::string> check_voters(const metadata_log& log, const quorum_settings& settings);

}  // namespace weir::broker::raft
