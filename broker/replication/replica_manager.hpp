// replica_manager: the partitions of one shard. Opens and closes them according to the metadata,
// schedules their syncs (group_commit.hpp) and applies retention. Owned by its shard.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "broker/controller/publisher.hpp"
#include "broker/io/blocking.hpp"
#include "broker/io/disk.hpp"
#include "broker/io/network.hpp"
#include "broker/io/task_group.hpp"
#include "broker/log/commit_journal.hpp"
#include "broker/log/topic_directory.hpp"
#include "broker/replication/group_commit.hpp"
#include "broker/replication/partition.hpp"

namespace weir::broker::replication {

// What a topic's settings come to; made by the node from metadata and configuration.
struct topic_policy {
    log::log_config log;
    std::int32_t min_insync_replicas = 1;
    std::string throttled_leaders;  // as lists_replica() reads them
    std::string throttled_followers;
};
using policy_source =
    std::function<topic_policy(const controller::metadata_image&, const std::string& topic)>;

// The checkpoints of the last run, by directory name; filled before the shards start.
struct recovered_checkpoints {
    std::map<std::string, offset> recovery_points;
    std::map<std::string, offset> log_starts;
    std::map<std::string, offset> high_watermarks;
    std::map<std::string, offset> first_dirty;    // of logs that were ever compacted
    std::map<std::string, log::log_size> sizes;   // at a clean stop
    std::unordered_set<topic_id> removed_topics;  // by the metadata log
    bool clean = false;
    bool has_lost_starts = false;  // the file of log starts is missing or damaged
};

// A partition whose log cannot be used now.
struct offline_partition {
    std::string directory;
    io::disk_error reason;
    bool is_replicated = false;
};

struct replica_options {
    node_id self;
    std::uint32_t shard_index = 0;
    std::uint32_t shard_count = 1;
    bool durable_commit = true;
    // The replicas take roles only while the metadata has this registration of the broker.
    std::optional<base::uuid> incarnation;
    time_ms lag_ms_max = 30'000;
};

class replica_manager {
  public:
    replica_manager(io::shard& home, io::disk& disk, replica_options options, policy_source policy,
                    std::shared_ptr<const recovered_checkpoints> checkpoints);

    // Opens the partitions that an image will bring, a few at a time: thousands take seconds, and
    // others have their turn in between. apply() is to follow.
    io::task<void> prepare(controller::metadata_snapshot image,
                           const controller::metadata_delta& delta);
    // What the journals of a run that crashed hold: partitions that are opened take from it what
    // their logs lack. Before the first partition.
    void restore_from(std::shared_ptr<const log::journal_content> journaled);
    // Every partition that was opened has taken it: the journals may go.
    bool has_restored_all() const { return restored_all_; }
    // The logs that may lack acknowledged records while the controller counts on them.
    const std::vector<partition_key>& with_lost_records() const { return with_lost_records_; }
    void keep_earlier_journals() { commits_.keep_earlier_journals(); }
    // Forgets them, and may make a journal of this size from now on.
    void use_journal(std::uint64_t bytes);

    // Partitions that went offline (log_reopener.hpp has the whole of it). Notified with each.
    io::condition& went_offline() { return context_.went_offline; }
    std::vector<offline_partition> offline_partitions() const;
    // As group_commit has them: before the journals are read.
    io::task<void> leave_journal() { return commits_.leave_journal(); }
    bool may_remake_journal() const { return commits_.may_remake_journal(); }
    // Once no log needs it.
    io::disk_result<void> remove_journal();
    // Opens the log of an offline partition again, with what the journals have of it, and puts a
    // partition with it in the place of `old`, which is closed. After a failure `old` stays.
    io::disk_result<void> reopen(const partition_ref& old, const log::journal_content& journaled);
    // Removes the replicas of deleted topics ahead of apply(), which frees their directory names.
    void remove_topics(const controller::metadata_delta& delta);
    // Whether a replica has been removed since the last call.
    bool take_has_removed() { return std::exchange(has_removed_, false); }
    // Applies a committed image: the partitions that are this shard's come and go.
    void apply(controller::metadata_snapshot next, const controller::metadata_delta& delta);
    const controller::metadata_image& image() const { return *context_.image; }
    controller::metadata_snapshot snapshot() const { return context_.image; }
    shard_context& context() { return context_; }
    // As shard_context::is_deposed: no replica serves requests meanwhile.
    void set_deposed(bool is_deposed);
    node_id self() const { return options_.self; }
    // The same, or no_node while the metadata lacks the registration of this process.
    node_id acting_as() const;

    // The shard that owns a partition.
    std::uint32_t shard_of(const topic_id& topic, partition_index index) const;
    // Null when this shard has no such partition.
    partition_ref find(const topic_id& topic, partition_index index) const;
    template <class Visit>
    void for_each(Visit visit) const {
        for (const auto& [id, list] : topics_) {
            for (const auto& each : list) {
                if (each) visit(each);
            }
        }
    }

    // After an append: the partition will be synced with the next round.
    void appended(partition_ref what, urgency how = urgency::at_once);
    // The same, when nobody waits for it: it goes with whatever round comes, or hurry(), or
    // housekeep().
    void appended_unhurried(partition_ref what);
    void hurry() { commits_.hurry(); }
    // As group_commit has them.
    bool can_commit_now(std::span<const partition_ref> more) const {
        return commits_.can_commit_now(more);
    }
    void commit_now() { commits_.commit_now(); }
    // Truncates a follower's log by `change`, unless it has stopped following in `epoch`. False if
    // nothing was changed.
    using log_change = std::function<io::disk_result<void>(log::partition_log&)>;
    io::task<bool> cut(partition_ref what, leader_epoch epoch, log_change change);
    // Whether the journal may have records of an earlier replica of this partition.
    bool was_here_before(const partition_key& key) const { return moved_away_.contains(key); }
    // Retention and the like; called now and then.
    void housekeep();
    // Removes directories in the background.
    void remove_directory(const std::string& path);
    // Before a stop: replicated partitions give up their roles, which ends all waits for followers.
    void retire();
    // Syncs everything, closes the logs. Nothing is appended any more.
    io::task<void> stop();

    // After stop: every log was synced and closed.
    bool all_closed_cleanly() const { return closed_cleanly_; }

    // "topic partition offset" rows of this shard, for the checkpoint files.
    struct checkpoint_row {
        std::string topic;
        partition_index index;
        offset recovery_point;
        offset log_start;
        offset high_watermark;
        std::optional<offset> first_dirty;
        log::log_size size = {};
    };
    std::vector<checkpoint_row> checkpoint_rows() const;
    const flush_counters& flush_stats() const { return commits_.counters(); }
    io::duration sync_time() const { return commits_.sync_time(); }

  private:
    bool is_ours(const controller::topic_image& topic, partition_index index) const;
    void apply_topic(const controller::topic_image& topic);
    void remove_topic(const topic_id& topic);
    void remove_replica(partition_ref& replica);
    partition_ref make_partition(const controller::topic_image& topic, const topic_policy& policy,
                                 partition_options options,
                                 std::unique_ptr<log::partition_log> log);
    replica_policy policy_for(const topic_policy& policy, partition_index index) const;
    bool awaits_dismissal(const partition& old, const log::partition_log& opened);
    void open_partition(const controller::metadata_image& image,
                        const controller::topic_image& topic, partition_index index);
    log::open_options options_at_start(const std::string& directory, const log::log_config& config);
    using opened_log = io::disk_result<std::unique_ptr<log::partition_log>>;
    opened_log open_log(log::open_options options, const controller::topic_image& topic,
                        partition_index index, const log::journal_content* journaled);
    void reconfigure(const controller::topic_image& topic);
    void schedule_flush(const partition_ref& what);

    io::shard& home_;
    io::disk& disk_;
    replica_options options_;
    policy_source policy_;
    std::shared_ptr<const recovered_checkpoints> checkpoints_;
    shard_context context_;
    log::batch_memory batch_memory_;
    // By partition index; null where a partition is not of this shard.
    std::unordered_map<topic_id, std::vector<partition_ref>> topics_;
    std::vector<topic_id> unmoved_;  // removed topics whose directories could not be renamed
    bool closed_cleanly_ = false;
    std::shared_ptr<const log::journal_content> to_restore_;
    bool restored_all_ = true;
    std::set<partition_key> unchecked_;  // offline since the start: they may have lost records
    bool has_opened_first_logs_ = false;
    std::vector<partition_key> with_lost_records_;
    bool has_removed_ = false;
    bool is_retired_ = false;
    std::set<partition_key> moved_away_;
    group_commit commits_;
    // Partitions with flush.ms and unsynced records. All are synced at the earliest deadline.
    partition_set to_flush_;
    io::time_point flush_at_ = io::time_point::max();
    std::unique_ptr<io::timer> flush_timer_;
    io::blocking_thread removal_thread_;
};

// Where another broker is reached on a listener.
std::optional<io::endpoint> address_of(const controller::metadata_image& image, node_id broker,
                                       std::string_view listener);
// The directory of a partition's log: "orders-0".
std::string directory_of(const std::string& topic, partition_index index);

}  // namespace weir::broker::replication
