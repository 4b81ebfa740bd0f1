// partition: a replica of a topic's partition on this node: its log, its role, its high watermark,
// and the requests that wait for it. Drives leader_core while it leads. Owned by one shard.
//
// The high watermark is the offset below which every in-sync replica has the records durably: with
// flush = "commit" (default) it follows fdatasync, with flush = "os" the page cache as in Kafka.
// Nothing at or above it is ever shown to a consumer. The last stable offset is the one below which
// every transaction is decided besides: a read_committed consumer sees nothing at or above it.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "broker/controller/core/metadata_image.hpp"
#include "broker/controller/publisher.hpp"
#include "broker/io/condition.hpp"
#include "broker/log/partition_log.hpp"
#include "broker/protocol/error_codes.hpp"
#include "broker/protocol/ids.hpp"
#include "broker/replication/core/leader_core.hpp"

namespace weir::broker::replication {

// Somebody who wants to know when a partition's end has moved. Called on the partition's shard,
// possibly several times; must not add or remove watchers.
class watcher {
  public:
    virtual void partition_advanced() = 0;
    // Nothing is new to it as long as the last stable offset is where it was.
    virtual bool reads_committed() const { return false; }
    // A follower: it is also called after each append.
    virtual bool reads_uncommitted() const { return false; }

  protected:
    ~watcher() = default;
};

// What a fetcher gets of one partition.
struct fetched {
    io::file_slice slice;      // length 0: nothing to read now
    bool has_records = false;  // false: there may be markers of transactions, which nobody awaits
    offset high_watermark;
    offset last_stable;
    offset log_start;
    // Of a read_committed fetch: those whose records in the slice are to be left out.
    std::vector<log::aborted_transaction> aborted;
    bool has_news = false;  // for a follower: the high watermark or the log start has moved
};

struct fetch_wish {
    offset from;
    std::uint32_t max_bytes = 0;
    bool at_least_one_batch = false;
    bool committed_only = false;  // isolation level read_committed
};

// Who appends, and how it came.
struct append_manner {
    log::append_origin origin = log::append_origin::client;
    std::int16_t produce_version = 13;
    bool transactional = false;    // the request has a transactional id
    bool is_told_at_once = false;  // acks=0 and 1: it must outlive the process, synced or not
};

// The end of an append. It is committed only if the leadership that made it has not ended before.
struct commit_point {
    std::uint64_t term = 0;
    offset until;
};

struct partition_key {
    topic_id topic;
    partition_index index;

    auto operator<=>(const partition_key&) const = default;
};

// What the partitions of a shard share with its replicator.
struct shard_context {
    explicit shard_context(io::shard& home) : went_offline(home), has_work(home) {}

    controller::metadata_snapshot image = std::make_shared<controller::metadata_image>();
    time_ms lag_ms_max = 30'000;
    io::condition went_offline;
    io::condition has_work;                 // one of the lists has grown
    std::vector<partition_key> to_follow;   // these have a new leader on another node
    std::vector<partition_key> to_propose;  // these have an ISR change for the controller
    std::vector<partition_key> to_repair;   // these have a damaged batch
    // The controller has fenced this broker, and its metadata does not show the new leaders.
    bool is_deposed = false;
    std::uint64_t isr_shrinks = 0;
    std::uint64_t isr_expands = 0;
};

struct replica_policy {
    std::int32_t min_insync_replicas = 1;
    bool is_throttled_as_leader = false;
    bool is_throttled_as_follower = false;
};

struct partition_options {
    std::string topic;
    topic_id id;
    partition_index index;
    bool durable_commit = true;  // the high watermark follows the disk
    replica_policy policy;
    // Of a partition with other replicas. Without them, the whole recovered log is committed.
    std::optional<offset> high_watermark;
    bool is_reopened = false;  // its log was offline while this node ran
    // Followers may have records of this epoch that the reopened log has lost.
    broker::leader_epoch barred_epoch = no_leader_epoch;
};

class partition {
  public:
    partition(partition_options options, std::unique_ptr<log::partition_log> log, io::shard& home,
              shard_context& context);

    // Takes the role that the metadata gives `self`. With no_node it neither leads nor follows.
    void become(node_id self, const controller::partition_image& image);
    // KAFKA_STORAGE_ERROR when the log is offline; NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH or
    // UNKNOWN_LEADER_EPOCH when a client that believes in `claimed` (-1: says nothing) should not
    // talk to this replica now (KIP-320).
    error_code check_leader(broker::leader_epoch claimed) const;
    // The same for a consumer that may also read from a follower (KIP-392).
    error_code check_reader(broker::leader_epoch claimed) const;

    // Appends one batch as the leader; the bytes are patched in place.
    using append_outcome = std::expected<log::appended, log::append_error>;
    append_outcome append(base::mutable_bytes batch, const append_manner& manner);
    // Ends a producer's transaction on this partition, as the leader. Its records are stable at
    // once when the decision is durable and this is the only replica, else when the marker is.
    append_outcome append_marker(const log::marker_wish& wish, bool is_decided = true);
    commit_point point_at(offset until) const { return {.term = term_, .until = until}; }
    // Waits until the point is committed. Returns the error for a producer if it is not.
    io::task<error_code> wait_committed(commit_point point, io::time_point deadline);
    // Waits until the replicas on live brokers have deleted the records below `start`.
    io::task<error_code> wait_deleted(offset start, io::time_point deadline);
    // Tells the followers that the log start has moved.
    void start_moved() { wake(); }
    std::expected<fetched, error_code> fetch(const fetch_wish& wish);
    // The end of the largest epoch up to `asked`; the current one ends where the log does.
    log::epoch_end end_of_epoch(broker::leader_epoch asked) const;

    // As the leader. A follower's position counts when its Fetch arrives.
    error_code note_fetch(const follower_fetch& fetch);
    std::expected<fetched, error_code> fetch_for(node_id follower, const fetch_wish& wish);
    // Checks the ISR and the high watermark after time has passed or brokers have changed.
    void review();
    void on_isr_answer(error_code error, isr_state state, bool was_repeated);
    // Null unless this replica leads.
    const leader_core* leadership() const { return leader_ ? &*leader_ : nullptr; }

    // As a follower.
    bool follows(node_id leader, broker::leader_epoch epoch) const;
    // The leader that this replica follows, or no_node.
    node_id followed() const { return followed_; }
    io::disk_result<log::replicated> append_from_leader(base::bytes_view batches);
    void follow_offsets(offset high_watermark, offset log_start);
    // Waits until the whole log is durable, or cannot become so as a follower.
    io::task<void> wait_durable();
    bool is_durable() const { return durable_end() >= log_->end_offset(); }
    void log_was_cut();
    // Whether all records were copied without a pause since the log was empty. Older ones may have
    // been deleted by tombstones that the leader has removed meanwhile.
    bool is_fresh_copy() const { return is_fresh_copy_; }

    // The offset of a damaged batch that has to be copied from another replica.
    const std::optional<offset>& damage() const { return damage_; }
    // Looks for one from this offset on.
    void check_for_damage(offset from);
    // The batches below `end` are whole again, or gone.
    void repaired(offset end);

    offset high_watermark() const { return high_watermark_; }
    offset last_stable_offset() const;
    broker::leader_epoch leader_epoch() const { return leader_epoch_; }
    bool is_leader() const { return leader_.has_value(); }
    // Changes whenever this replica stops leading.
    std::uint64_t term() const { return term_; }
    bool is_sole_replica() const { return is_sole_replica_; }
    // The same, or it leads and a reassignment is adding all other replicas.
    bool was_sole_replica() const {
        return is_sole_replica_ || (leader_ && settled_replicas_ == 1);
    }
    bool is_under_replicated() const { return is_under_replicated_; }
    bool is_reopened() const { return options_.is_reopened; }
    // The metadata expects work of this replica that it cannot do, and others could.
    bool is_unfit() const { return !is_sole_replica_ && (is_barred_ || log_->is_offline()); }
    // acks=all is refused below min.insync.replicas.
    bool has_enough_replicas() const;
    std::size_t min_insync_replicas() const;
    const replica_policy& policy() const { return options_.policy; }
    void set_policy(const replica_policy& policy);

    const std::string& topic() const { return options_.topic; }
    topic_id id() const { return options_.id; }
    partition_index index() const { return options_.index; }
    partition_key key() const { return {.topic = id(), .index = index()}; }
    log::partition_log& log() { return *log_; }
    const log::partition_log& log() const { return *log_; }

    // The log is durable up to `until`, perhaps only with the journal, or a sync has failed.
    void flushed(offset until, bool in_journal = false);
    void flush_failed(const io::disk_error& error);
    // Tells everyone who waits, once, that the log has gone offline.
    void wake_if_failed();
    void watch(watcher& who) { watchers_.push_back(&who); }
    void unwatch(watcher& who) { std::erase(watchers_, &who); }
    // Closes the replica and wakes all waiting requests.
    void close();
    bool is_closed() const { return closed_; }

  private:
    class view;

    append_outcome announce(append_outcome outcome);
    log::append_context context_of(const append_manner& manner) const;
    std::expected<fetched, error_code> read(const fetch_wish& wish, offset bound, bool checks);
    error_code check_epoch(broker::leader_epoch claimed) const;
    error_code check_term(std::uint64_t term) const;
    offset durable_end() const;
    void end_term();
    void count_isr_change(std::size_t size_before);
    void propose();
    void advance();
    void wake();
    void wake_for(offset stable_before);

    partition_options options_;
    std::unique_ptr<log::partition_log> log_;
    io::shard& home_;
    shard_context& context_;
    std::optional<leader_core> leader_;
    node_id followed_ = no_node;
    broker::leader_epoch leader_epoch_ = no_leader_epoch;
    std::uint64_t term_ = 0;
    offset last_terms_high_watermark_;
    std::size_t settled_replicas_ = 1;  // without those that a reassignment is adding
    std::size_t replicas_ = 1;
    std::size_t isr_beside_elr_ = 0;  // its size while the metadata has eligible leader replicas
    bool is_sole_replica_ = true;
    bool is_under_replicated_ = false;
    bool is_fresh_copy_ = false;
    std::optional<offset> damage_;
    io::time_point damage_found_at_;
    bool is_barred_ = false;
    bool closed_ = false;
    bool failure_told_ = false;
    offset high_watermark_;
    offset leaders_high_watermark_;                  // as a follower, limited to this log
    std::vector<log::ended_transaction> undecided_;  // their markers are above the high watermark
    io::condition committed_;
    std::vector<watcher*> watchers_;
};

using partition_ref = std::shared_ptr<partition>;

// Hashes by name instead of by address, so that a simulation repeats.
struct partition_hash {
    std::size_t operator()(const partition_ref& of) const {
        return std::hash<topic_id>()(of->id()) + static_cast<std::size_t>(of->index().value());
    }
};
using partition_set = std::unordered_set<partition_ref, partition_hash>;

}  // namespace weir::broker::replication
