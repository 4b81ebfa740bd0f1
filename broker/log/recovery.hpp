// partition_log::recovery: builds the state of a log from its files. Runs on the log's shard.
//
// After a clean shutdown the files are trusted. After a crash, all checksums above the recovery
// point are verified, a torn tail is truncated, and indexes and producer state are rebuilt. Data
// after a damaged batch may include acknowledged records, so it is reported and moved to
// `<base>.log.<position>-cut`, which is never served or deleted.
//
// Data above the recovery point is read from the disk, not from the page cache: after a failed
// sync, the kernel may mark pages as clean that were never written.
#pragma once

#include "broker/log/partition_log.hpp"

namespace weir::broker::log {

class partition_log::recovery {
  public:
    explicit recovery(partition_log& of)
        : log_(of),
          disk_(of.disk_),
          directory_(of.directory_),
          segments_(of.segments_),
          epochs_(of.epochs_),
          start_(of.start_),
          end_(of.end_) {}

    io::disk_result<void> recover(const open_options& options);
    // Fills the empty producer state and list of aborted transactions. Snapshots up to `synced`
    // are trusted.
    io::disk_result<void> restore_producers(offset synced);

  private:
    struct cut {
        std::size_t segment = 0;
        std::uint64_t from = 0;
        std::string reason;
    };
    struct scan_outcome {
        std::size_t first = 0;  // segment that was scanned
        std::optional<cut> damage;
        bool epochs_fit = true;                     // the file matches the segments below `first`
        leader_epoch last_epoch = no_leader_epoch;  // of the last good batch
    };

    io::disk_result<void> find_segments();
    io::disk_result<void> make_files(leader_epoch epoch);
    io::disk_result<bool> trust_files(offset recovery_point);
    io::disk_result<void> restore_transactions(const open_options& options, offset synced);
    // losses.cpp
    std::optional<std::size_t> find_gap(const open_options& options) const;
    std::optional<offset> find_missing_segment(const open_options& options);
    std::string hidden_loss(const open_options& options, bool is_trusted) const;
    io::disk_result<void> note_hidden_loss(const open_options& options, bool is_trusted);
    io::disk_result<void> scan(const open_options& options, offset from);
    io::disk_result<scan_outcome> scan_above(offset recovery_point);
    io::disk_result<void> scan_segment(std::size_t index, offset recovery_point,
                                       scan_outcome& into);
    io::disk_result<void> read_epochs();
    io::disk_result<void> carry_out(const cut& where, const open_options& options);
    io::disk_result<void> drop_later_segments(std::size_t index, bool torn);
    bool has_records_after(std::size_t index) const;
    io::disk_result<offset> load_snapshot(const std::vector<io::directory_entry>& entries,
                                          offset synced);
    io::disk_result<bool> load_aborted(const std::vector<io::directory_entry>& entries);
    io::disk_result<void> replay_producers(segment& in, offset from);

    partition_log& log_;
    io::disk& disk_;
    const std::string& directory_;
    std::vector<std::unique_ptr<segment>>& segments_;
    leader_epochs& epochs_;
    offset& start_;
    offset& end_;
    bool has_deleted_segments_ = false;  // files show that the log's start was moved lately
    // The first segment whose transaction index may have been removed.
    offset unindexed_from_ = offset(std::numeric_limits<std::int64_t>::max());
};

}  // namespace weir::broker::log
