// replica_fetcher: copies the partitions of one shard that one other broker leads. It appends a
// response, waits until all of it is durable, and only then fetches again: the next Fetch is the
// acknowledgement. Owned by the shard.
#pragma once

#include <map>

#include "broker/protocol/declarations.hpp"
#include "broker/replication/core/follower_core.hpp"
#include "broker/replication/core/follower_session.hpp"
#include "broker/replication/replica_manager.hpp"
#include "broker/replication/throttle.hpp"
#include "broker/rpc/link.hpp"

namespace weir::broker::replication {

struct fetcher_options {
    std::string listener;  // inter.broker.listener.name
    std::int32_t wait_ms_max = 500;
    std::int32_t partition_bytes_max = 1024 * 1024;
    std::int32_t response_bytes_max = 10 * 1024 * 1024;
    std::int64_t backoff_ms_max = 1000;
    io::duration timeout = std::chrono::seconds(30);
    // Writes the checkpoint files; false if that failed.
    std::function<io::task<bool>()> save_checkpoints;
};

class replica_fetcher {
  public:
    replica_fetcher(const rpc::dialer& dialer, replica_manager& replicas, node_id leader,
                    const fetcher_options& options, throttle& limit);

    // Follows the partition for as long as it has this leader in its current epoch.
    void add(const partition_ref& what);
    io::task<void> stop();

    std::uint64_t bytes_in() const { return bytes_in_; }
    // The largest number of offsets that a partition is behind its leader's high watermark.
    std::int64_t lag_max() const;

  private:
    struct followed {
        partition_ref replica;
        leader_epoch epoch;
        follower_core core;
        offset asked_from = no_offset;  // in the running Fetch
        std::int64_t lag = 0;
        std::optional<io::time_point> stalled_since = {};
    };
    // A change of a log that needs a pause of the shard's syncs.
    struct repair {
        partition_key key;
        follower_step step;
        log::epoch_end diverging;
        offset restart_at = no_offset;
        base::bytes_view batches = {};  // of the response, to append after the restart
        bool starts_anew = false;
    };

    io::task<void> run();
    void take_added();
    bool is_throttled(const partition& replica) const;
    io::time_point fill(protocol::fetch_request& request);
    io::task<void> fetch(protocol::fetch_request request);
    std::vector<repair> take(const protocol::fetch_response& response);
    std::optional<repair> append(followed& to, base::bytes_view batches);
    void note_stall(followed& of, std::string_view reason);
    void report_stalls();
    io::task<void> carry_out(repair what);
    io::task<void> copy_again(followed& of);
    io::task<bool> reposition(followed& of);
    io::task<offset> ask_offset(const followed& of, std::int64_t which);
    io::task<bool> cut(const followed& of, offset at, bool restarts);
    std::optional<io::endpoint> address() const;
    void report(const std::string& problem);
    std::int64_t now_ms() const { return io::to_ms(home_.now()); }

    io::shard& home_;
    replica_manager& replicas_;
    node_id leader_;
    const fetcher_options& options_;
    throttle& throttle_;
    rpc::link link_;
    follower_session session_;
    std::map<partition_key, followed> partitions_;
    std::vector<followed> added_;  // since the running round began
    std::size_t rounds_ = 0;
    std::uint64_t bytes_in_ = 0;
    std::optional<io::time_point> failing_since_;
    bool has_reported_ = false;
    std::vector<std::string> stalls_;  // of the last response, if they have lasted
    io::time_point next_stall_report_;
    bool has_moved_start_ = false;  // since the checkpoint files were written
    bool is_fetching_ = false;
    bool is_stopping_ = false;
    io::condition changed_;
    io::task_group tasks_;
};

}  // namespace weir::broker::replication
