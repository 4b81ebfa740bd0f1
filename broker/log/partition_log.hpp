// partition_log: the log of one partition: segments in a directory `<topic>-<partition>`, in
// Kafka's own files (FORMAT.md). Owned by one shard; every call runs there. A batch is written
// once, from the buffer it came in; it is read as a slice of a file.
//
// When a write or a sync fails the log goes offline: every later call answers KAFKA_STORAGE_ERROR,
// and nothing is tried again on the same file, since the kernel may have dropped the dirty pages.
// It never comes back; its owner may open another one on the directory (reopening()).
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/io/disk.hpp"
#include "broker/io/file_slice.hpp"
#include "broker/log/aborted_list.hpp"
#include "broker/log/cleaning/cleaning_plan.hpp"
#include "broker/log/flush_ledger.hpp"
#include "broker/log/leader_epochs.hpp"
#include "broker/log/log_config.hpp"
#include "broker/log/producer_state.hpp"
#include "broker/log/segment.hpp"
#include "broker/log/validator.hpp"
#include "broker/protocol/error_codes.hpp"
#include "broker/protocol/ids.hpp"

namespace weir::broker::log {

namespace cleaning {
struct cleaned_group;
}

struct journaled_batches;

struct append_context {
    leader_epoch epoch;
    std::int64_t wall_ms = 0;
    append_origin origin = append_origin::client;
    std::int16_t produce_version = 13;
    bool transactional = false;  // the request has a transactional id
    bool may_wait = false;       // in memory: nobody is told before it is synced
};

// A marker to append: the end of a transaction on this partition.
struct marker_wish {
    broker::producer_id producer;
    broker::producer_epoch epoch;
    control_marker marker;
    // The epoch is above that of all records of the transaction (KIP-890).
    bool above_epoch = false;
};

struct appended {
    offset base_offset;
    offset last_offset;
    std::int64_t log_append_time = -1;
    bool duplicate = false;  // the batch was there already (idempotent producer)
};

struct ended_transaction {
    offset first;  // record
    offset end;    // after the marker
};

// What an append as a follower has done.
struct replicated {
    enum class stop : std::uint8_t {
        at_end,        // of the complete batches
        damaged,       // a wrong checksum, or offsets or epochs that go backwards
        newer_epoch,   // a batch has a higher leader epoch than the Fetch had
        begins_below,  // the first batch starts below the end of the log
    };
    stop why = stop::at_end;
    std::uint64_t bytes = 0;
    std::vector<ended_transaction> transactions;
};

struct time_answer {
    offset at = no_offset;  // none found
    std::int64_t timestamp = -1;
    leader_epoch epoch = no_leader_epoch;
};

// What must be synced so that everything below `up_to` survives a crash.
struct flush_work {
    std::vector<std::shared_ptr<io::file>> files;
    std::vector<std::string> directories;
    offset up_to;
    // What was appended since the last work was taken, if that is all that is not safe yet: then a
    // journal may take it instead. Else nothing.
    io::file_slice appended;
    bool empty() const { return files.empty(); }
    // What the files have kept in memory; the last failure, when one fails.
    io::disk_result<void> write_out() const;
    // Syncs them one by one.
    io::disk_result<void> carry_out(io::disk& disk) const;
};

// What a start compares with the last clean stop, to notice missing files.
struct log_size {
    std::int64_t bytes = 0;    // of all segments; 0 in a log without other replicas
    std::int64_t aborted = 0;  // transactions that end at or after the log start
};

struct open_options {
    std::string directory;  // relative to the disk's root: "orders-0"
    log_config config;
    offset recovery_point{0};           // below it everything was synced
    offset start_offset{0};             // from the log-start-offset checkpoint
    std::optional<offset> first_dirty;  // from the cleaner-offset-checkpoint
    bool clean = false;                 // the last shutdown wrote everything
    log_size size_at_stop = {};         // at that shutdown, if known
    // What was synced must be there: damage below the recovery point fails the opening (metadata).
    bool refuse_damage = false;
    bool is_replicated = false;  // other nodes have copies
    // The epoch in which a new log's first records come, when this node leads: all files that they
    // need are made with the log, and not by whoever appends first.
    leader_epoch first_epoch = no_leader_epoch;
};

// Whether compaction has removed records of this batch, or has marked some for removal.
inline bool is_compacted(const protocol::batch_view& batch) {
    return batch.count() != batch.last_offset_delta() + 1 || batch.has_delete_horizon();
}

// In the directory of a log that has copied a gap from its leader (FORMAT.md).
inline constexpr const char* gaps_file = "weir-gaps";
// In the directory of a log that has lost segments, until it is copied again.
inline constexpr const char* incomplete_file = "weir-incomplete";
// Names the topic id of a log's directory (topic_directory.hpp).
inline constexpr const char* topic_id_file = "partition.metadata";

class partition_log {
  public:
    // Opens or makes the log. Cuts a torn tail, and puts bytes aside that cannot be served.
    // `memory` is shared by the logs of a shard.
    static io::disk_result<std::unique_ptr<partition_log>> open(io::disk& disk,
                                                                batch_memory& memory,
                                                                const open_options& options);
    // A log that could not be opened: offline from the start, it keeps its place and what the
    // checkpoints say of it.
    static std::unique_ptr<partition_log> offline(io::disk& disk, batch_memory& memory,
                                                  open_options options, io::disk_error reason);

    // Validates, assigns offsets, writes. `batch` is changed in place.
    std::expected<appended, append_error> append_as_leader(base::mutable_bytes batch,
                                                           const append_context& context);
    // Ends a producer's transaction here. TRANSACTION_COORDINATOR_FENCED, INVALID_PRODUCER_EPOCH as
    // producer_state::check_marker.
    std::expected<appended, append_error> append_marker(const marker_wish& wish,
                                                        const append_context& context);
    // Stores batches as the leader sent them. `context.epoch` is the epoch of the Fetch request.
    io::disk_result<replicated> append_as_follower(base::bytes_view batches,
                                                   const append_context& context);
    // Removes the batch that contains `end` and all later ones. Blocks until that is durable. No
    // sync of this log may be running, and no journal may restore it from older content.
    io::disk_result<void> truncate_to(offset end);
    // The same for all batches; the log continues at `start`.
    io::disk_result<void> restart_at(offset start);
    // Repair (repair.cpp). Checks up to a megabyte of batches from this offset on.
    struct check_result {
        offset end;  // after the last good batch
        bool is_damaged = false;
    };
    check_result check_batches(offset from);
    // The end of that check if a damaged batch follows.
    std::optional<offset> find_damage(offset from);
    // Checks a result of read(from). Returns the bytes before the first damaged batch.
    std::uint32_t whole_length(const io::file_slice& slice, offset from, std::int64_t wall_ms);
    // Overwrites the damaged batches from `at` on with the same ones of another replica. Returns
    // the offset after the last one written; `at` if `batches` do not fit.
    io::disk_result<offset> repair(offset at, base::bytes_view batches);
    // How often one of these two has changed the log.
    std::uint64_t cuts() const { return cuts_; }
    // A follower reports the epoch of its last record, so it drops a later epoch without records.
    void forget_empty_epoch() { epochs_.truncate_from_end(end_); }
    // A slice of whole batches from the one that holds `from`, below `bound` (exclusive), of at
    // most `max_bytes`; one batch even if it is larger when `at_least_one`. Length 0: nothing
    // there.
    std::expected<io::file_slice, error_code> read(offset from, std::uint32_t max_bytes,
                                                   offset bound, bool at_least_one);
    // The first record with a time of at least `timestamp`, below `bound`.
    std::expected<time_answer, error_code> offset_for_time(std::int64_t timestamp, offset bound);
    // The record with the largest time (ListOffsets -3), below `bound`.
    std::expected<time_answer, error_code> offset_of_max_time(offset bound);

    // The last stable offset: below it, and below `high_watermark`, every transaction is decided.
    // One is from the moment that its marker is in the log: the coordinator has the decision, and
    // writes a marker again that a crash has taken.
    offset last_stable_offset(offset high_watermark) const;
    // Aborted transactions with records in a slice that read() gave for `from` (perhaps some more
    // that lie behind it), below `bound`.
    std::expected<std::vector<aborted_transaction>, error_code> aborted_in(
        const io::file_slice& slice, offset from, offset bound);
    const producer_state& producers() const { return producers_; }

    offset start_offset() const { return start_; }
    offset end_offset() const { return end_; }
    // From here on there are no records, only markers of transactions, as far as is known.
    offset records_end() const { return records_end_; }
    // Below it a crash takes nothing; and below this one not even without the journal.
    offset flushed_offset() const { return ledger_.flushed(); }
    offset synced_offset() const { return ledger_.synced(); }
    const leader_epochs& epochs() const { return epochs_; }
    std::uint64_t size_bytes() const;
    std::size_t segment_count() const { return segments_.size(); }
    const std::string& directory() const { return directory_; }

    // Moves the start (DeleteRecords); OFFSET_OUT_OF_RANGE above `high_watermark`.
    error_code delete_records(offset before, offset high_watermark);
    // Retention by time and size, expiry of producers, rolling of an old active segment, removal of
    // files whose delay is over. Call it now and then. True when the start moved.
    bool housekeep(std::int64_t wall_ms, offset high_watermark);

    // Compaction (cleaning/README.md). What a cleaner could do now.
    cleaning::cleaning_need cleaning_need(std::int64_t wall_ms, offset high_watermark);
    // For a need that is not nothing.
    cleaning::cleaning_plan plan_cleaning(std::int64_t wall_ms, offset high_watermark);
    // Puts a group where the segments are that it was made of; false, and its file is removed, when
    // they are not there any more.
    io::disk_result<bool> take_cleaned(cleaning::cleaned_group group, std::int64_t wall_ms);
    // Everything below `up_to` was cleaned.
    void cleaned(offset up_to) { first_dirty_ = up_to; }
    // Nothing: it never was.
    const std::optional<offset>& first_dirty() const { return first_dirty_; }

    // Blocks until all that may have changed since this offset was the end is synced.
    io::disk_result<void> sync_from(offset point);
    void set_config(const log_config& config) { config_ = config; }
    const log_config& config() const { return config_; }

    // Empty when all is safe, or will be with the work that was taken before.
    flush_work take_flush_work();
    // The same for what is safe in a journal only.
    flush_work take_sync_work();
    // What the log's own files lack of everything below `up_to`; takes nothing.
    flush_work unsynced_work(offset up_to);
    // Work that has the directory is carried out, or went into a journal and left it as it was.
    void take_directory() { ledger_.set_directory_synced(true); }
    void leave_directory() { ledger_.set_directory_synced(false); }
    bool needs_flush() const { return end_ > ledger_.taken(); }
    // All that was appended since the last work was taken can be safe in a journal alone, and so
    // can small appends of the next moments. Its size then.
    std::optional<std::uint64_t> size_for_journal(std::int64_t wall_ms);
    // flush.messages: so many records wait for a sync that one is due.
    bool flush_is_due() const { return end_ - ledger_.taken() >= config_.flush_messages; }
    // The files were synced, or (in_journal) the journal has what was appended.
    void flushed(offset up_to, bool in_journal = false);
    // Appends what a journal has of this log and a crash has taken from its end. It counts as
    // synced: the caller syncs all logs at once, before anybody sees them.
    io::disk_result<void> restore(std::span<const journaled_batches> journaled,
                                  std::int64_t wall_ms);
    // Offline from now on, or for another reason than so far.
    void failed(const io::disk_error& error);
    // How to open the directory of this log, which is offline, again.
    open_options reopening() const;
    bool is_offline() const { return offline_.has_value(); }
    // Whether the log is offline, and is opened again without a restart of the node.
    bool may_come_back() const;
    void set_replicated(bool is_replicated) { is_replicated_ = is_replicated; }
    // Recovery has met evidence that synced records are missing.
    bool has_lost_records() const {
        return is_incomplete_ || has_journal_gap_ || size_bytes() < size_before_cut_;
    }
    log_size checked_size() const;
    // Segments are missing at an unknown place. restart_at() ends this state.
    bool is_incomplete() const { return is_incomplete_; }
    // No other replica is better: this log counts as complete from now on.
    io::disk_result<void> accept_as_complete();
    const std::optional<io::disk_error>& offline_reason() const { return offline_; }

    // Writes indexes and snapshot so that the next start needs no scan. The owner has synced.
    io::disk_result<void> close();

  private:
    partition_log(io::disk& disk, batch_memory& memory, open_options options);

    std::expected<appended, append_error> append_checked(base::mutable_bytes batch,
                                                         const append_context& context);

    // Reads the files of the log (recovery.hpp).
    class recovery;

    // Bytes of one segment that were whole a moment ago, so that consumers share one check.
    struct checked_range {
        const io::file* in = nullptr;
        std::uint64_t begin = 0;
        std::uint64_t end = 0;
        offset next = no_offset;  // of the batch at `end`
        std::int64_t since_ms = 0;
    };

    bool may_have_gaps() const { return config_.compacted || first_dirty_; }
    std::size_t index_of_segment(offset at);
    // replicated.cpp
    io::disk_result<bool> restore_from(base::bytes_view batches, std::int64_t wall_ms);
    io::disk_result<void> remove_last_segment();
    io::disk_result<void> allow_gaps();
    io::disk_result<void> cut_segments(offset end);
    io::disk_result<void> remove_segments(offset start);
    io::disk_result<void> finish_cut(io::disk_result<void> outcome);
    // compaction.cpp
    std::size_t cleanable_segments(std::int64_t wall_ms, offset high_watermark);
    offset dirty_from() const;
    io::disk_result<void> swap_in(std::size_t first, cleaning::cleaned_group group,
                                  std::int64_t wall_ms);

    // The files of a segment that leaves the log (retention.cpp).
    io::disk_result<void> doom(const segment& of, std::int64_t wall_ms);
    offset end_of_segment(std::size_t index) const;

    error_code unreadable(const io::disk_error& error);
    error_code unreadable(const batch_walker& stopped);
    segment& active() { return *segments_.back(); }
    segment* segment_of(offset at);
    struct batch_extent {
        std::uint64_t size;
        offset last_offset;
        std::int64_t max_timestamp;
    };
    bool must_roll(const batch_extent& next, std::int64_t wall_ms);
    bool is_journal_enough() const;
    io::disk_result<void> roll(std::int64_t wall_ms);
    io::disk_result<void> write(const protocol::batch_view& batch, const append_context& context);
    void note(const protocol::batch_view& batch, const std::optional<control_marker>& marker);
    // The `.txnindex` of a segment, made from the list; null when it has none.
    io::disk_result<std::shared_ptr<io::file>> save_aborted(std::size_t segment);
    validation_rules rules_for(const append_context& context) const;
    std::expected<time_answer, error_code> search_time(segment& in, std::int64_t timestamp,
                                                       offset bound);
    io::disk_result<void> remove_oldest_segment(std::int64_t wall_ms);
    bool expired(std::size_t index, std::int64_t wall_ms, std::uint64_t excess);
    std::expected<void, error_code> check_online() const;

    struct doomed_file {
        std::string path;
        std::int64_t remove_at_ms = 0;
    };

    io::disk& disk_;
    batch_memory& memory_;
    std::string directory_;
    log_config config_;
    std::vector<std::unique_ptr<segment>> segments_;
    leader_epochs epochs_;
    producer_state producers_;
    aborted_list aborted_;
    std::optional<offset> first_dirty_;
    offset checkpointed_start_;  // when it was opened; may be among the records of the journal
    offset start_;
    offset end_;
    offset records_end_;
    flush_ledger ledger_;
    std::vector<std::shared_ptr<io::file>> unsynced_;  // of sealed segments, indexes too
    std::uint64_t cuts_ = 0;
    std::int64_t active_since_ms_ = -1;
    std::vector<doomed_file> doomed_;
    std::optional<io::disk_error> offline_;
    bool is_replicated_ = false;
    bool has_gaps_file_ = false;
    bool is_incomplete_ = false;
    checked_range checked_;
    bool has_journal_gap_ = false;
    std::uint64_t size_before_cut_ = 0;  // if recovery has set whole batches aside
    std::string last_read_error_;
};

}  // namespace weir::broker::log
