// metadata_log: this node's copy of `__cluster_metadata-0`: the log, its newest snapshot and the
// election state. Every append is synced in the background. Owned by one shard.
//
// After a failed write the log is offline and the node takes no part in the quorum. It can be
// reopened after a full disk, and in a cluster after an I/O error; other errors need a restart.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "broker/io/blocking.hpp"
#include "broker/io/condition.hpp"
#include "broker/log/partition_log.hpp"
#include "broker/raft/metadata_files.hpp"

namespace weir::broker::raft {

// Its row in the checkpoint files.
inline constexpr const char* metadata_topic = "__cluster_metadata";
inline constexpr topic_id metadata_topic_id{.high = 0, .low = 1};

class metadata_log {
  public:
    // Opens the log and cuts a torn tail. Damage below the recovery point is an error, because
    // topics would disappear with their data.
    static std::expected<std::unique_ptr<metadata_log>, std::string> open(io::disk& disk,
                                                                          io::shard& home,
                                                                          offset recovery_point);
    // Called when a sync has ended or the log has gone offline.
    void on_change(std::function<void()> call) { on_change_ = std::move(call); }

    log_tip tip() const;
    const log::partition_log& records() const { return *log_; }
    // Known to be committed when the log was opened.
    offset committed_at_open() const { return committed_at_open_; }
    const quorum_state& state() const { return state_; }

    // These take the log offline when they fail.
    void store(quorum_state state);
    void append(base::bytes batch, leader_epoch epoch);
    void append_from_leader(base::bytes_view batches, leader_epoch epoch);
    // No sync may be running during these two.
    void truncate_to(offset end);
    void install_snapshot(const snapshot_id& id, base::bytes_view content);

    std::expected<io::file_slice, error_code> read(offset from, std::uint32_t bytes_max);
    struct batch_identity {
        offset base;
        leader_epoch epoch;
        leader_epoch epoch_before;  // of the record before it
        std::uint32_t crc = 0;
    };
    // Nothing if the log is empty or cannot be read.
    std::optional<batch_identity> last_batch();
    // Passes on the values of about a megabyte of batches in [from, until), and returns where they
    // end. The range must not be empty.
    std::expected<offset, std::string> replay(offset from, offset until, const value_sink& each);

    const std::optional<snapshot_id>& snapshot() const { return snapshot_; }
    std::expected<offset, std::string> replay_snapshot(const value_sink& each) {
        return read_snapshot(disk_, each);
    }
    io::disk_result<std::shared_ptr<io::file>> open_snapshot() const;
    // Stores a snapshot of committed records and deletes the segments below the previous one.
    // `make_values` runs on another thread.
    io::task<void> save_snapshot(snapshot_id id,
                                 std::function<std::vector<base::bytes>()> make_values);

    bool is_syncing() const { return is_syncing_; }
    // How long the running sync has taken so far.
    io::duration sync_time() const {
        return is_syncing_ ? home_.now() - sync_began_ : io::duration();
    }
    // Other nodes have copies, so the log is also reopened after an I/O error.
    void set_replicated(bool is_replicated) { is_replicated_ = is_replicated; }
    bool is_offline() const { return !failure_.empty(); }
    // Why the log is offline.
    const std::string& failure() const { return failure_; }
    void fail(const io::disk_error& error);
    // Reopens a log that was offline for a reason that has passed. Blocks.
    bool come_back(offset committed);
    // Waits for the running sync and closes the log.
    io::task<void> stop();

  private:
    metadata_log(io::disk& disk, io::shard& home);

    io::disk_result<void> open_records(offset recovery_point);
    void take_snapshot(const snapshot_id& id);
    void start_sync();
    void finish_sync(offset up_to, const io::disk_result<void>& outcome);

    io::disk& disk_;
    io::shard& home_;
    log::batch_memory memory_;
    std::unique_ptr<log::partition_log> log_;
    std::optional<snapshot_id> snapshot_;
    quorum_state state_;
    offset committed_at_open_;
    std::string failure_;
    bool may_come_back_ = false;
    bool is_syncing_ = false;
    bool is_replicated_ = false;
    io::time_point sync_began_;
    std::function<void()> on_change_ = [] {};
    io::condition synced_;
    io::blocking_thread sync_thread_;
};

}  // namespace weir::broker::raft
