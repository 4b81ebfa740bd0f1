#include "broker/replication/replica_manager.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>

#include "base/log.hpp"
#include "broker/protocol/own_topics.hpp"
#include "broker/replication/throttle.hpp"

namespace weir::broker::replication {
namespace {

// Opening so many new partitions takes a few milliseconds.
constexpr std::size_t opened_in_a_turn = 16;

// Until a broker is fenced, a request to add it to the ISR may still be on its way.
bool may_be_elected(const controller::metadata_image& image,
                    const controller::partition_image& partition, node_id replica) {
    const auto* broker = image.broker(replica);
    return !broker || !broker->fenced || partition.is_eligible(replica);
}

}  // namespace

std::optional<io::endpoint> address_of(const controller::metadata_image& image, node_id broker,
                                       std::string_view listener) {
    const auto* known = image.broker(broker);
    const auto* endpoint = known ? known->endpoint(listener) : nullptr;
    if (!endpoint) return std::nullopt;
    return io::endpoint{.host = endpoint->host, .port = endpoint->port};
}

std::string directory_of(const std::string& topic, partition_index index) {
    return fmt::format("{}-{}", topic, index);
}

replica_manager::replica_manager(io::shard& home, io::disk& disk, replica_options options,
                                 policy_source policy,
                                 std::shared_ptr<const recovered_checkpoints> checkpoints)
    : home_(home),
      disk_(disk),
      options_(options),
      policy_(std::move(policy)),
      checkpoints_(std::move(checkpoints)),
      context_(home),
      commits_(home, disk, options.shard_index),
      removal_thread_(home, fmt::format("remove-{}", options.shard_index)) {
    context_.lag_ms_max = options.lag_ms_max;
}

std::uint32_t replica_manager::shard_of(const topic_id& topic, partition_index index) const {
    if (options_.shard_count == 1) return 0;
    const auto hash = std::hash<base::uuid>()(topic) >> 32;
    return static_cast<std::uint32_t>((hash + static_cast<std::uint64_t>(index.value())) %
                                      options_.shard_count);
}

partition_ref replica_manager::find(const topic_id& topic, partition_index index) const {
    const auto found = topics_.find(topic);
    if (found == topics_.end()) return nullptr;
    const auto at = static_cast<std::size_t>(index.value());
    return at < found->second.size() ? found->second[at] : nullptr;
}

io::task<void> replica_manager::prepare(controller::metadata_snapshot image,
                                        const controller::metadata_delta& delta) {
    // A new topic may have the name, and so the directories, of one that goes first.
    if (!delta.removed_topics.empty()) co_return;
    std::size_t opened = 0;
    for (const auto& id : delta.changed_topics) {
        const auto* topic = image->topic(id);
        const auto count = topic ? topic->partitions.size() : 0;
        for (std::size_t at = 0; at < count; ++at) {
            const partition_index index(static_cast<std::int32_t>(at));
            if (!is_ours(*topic, index) || find(id, index)) continue;
            open_partition(*image, *topic, index);
            if (++opened % opened_in_a_turn == 0) co_await io::next_turn(home_);
        }
    }
}

void replica_manager::restore_from(std::shared_ptr<const log::journal_content> journaled) {
    to_restore_ = std::move(journaled);
}

void replica_manager::use_journal(std::uint64_t bytes) {
    has_opened_first_logs_ = true;
    to_restore_.reset();
    commits_.use_journal(options_.durable_commit ? bytes : 0);
}

void replica_manager::apply(controller::metadata_snapshot next,
                            const controller::metadata_delta& delta) {
    const auto acted_as = acting_as();
    context_.image = std::move(next);
    remove_topics(delta);
    // A smaller ISR must not take effect before the higher minimum that came with it.
    for (const auto& name : delta.reconfigured_topics) {
        if (const auto* topic = image().topic(name)) reconfigure(*topic);
    }
    if (delta.brokers_reconfigured) {
        image().for_each_topic([this](const auto& topic) { reconfigure(*topic); });
    }
    for (const auto& id : delta.changed_topics) {
        if (const auto* topic = image().topic(id)) apply_topic(*topic);
    }
    if (acting_as() != acted_as) {
        image().for_each_topic([this](const auto& topic) { apply_topic(*topic); });
    } else if (delta.brokers_changed) {
        for_each([](const partition_ref& each) { each->review(); });
    }
}

void replica_manager::set_deposed(bool is_deposed) {
    if (std::exchange(context_.is_deposed, is_deposed) == is_deposed) return;
    for_each([](const partition_ref& each) { each->review(); });
}

bool replica_manager::is_ours(const controller::topic_image& topic, partition_index index) const {
    if (shard_of(topic.id, index) != options_.shard_index) return false;
    if (is_metadata_log(topic.name, index)) return false;
    const auto& replicas = topic.partitions[static_cast<std::size_t>(index.value())].replicas;
    return std::ranges::find(replicas, options_.self) != replicas.end();
}

node_id replica_manager::acting_as() const {
    if (!options_.incarnation) return options_.self;
    const auto* self = image().broker(options_.self);
    return self && self->registration.incarnation_id == options_.incarnation ? self->id : no_node;
}

void replica_manager::apply_topic(const controller::topic_image& topic) {
    const auto self = acting_as();
    for (std::size_t at = 0; at < topic.partitions.size(); ++at) {
        const partition_index index(static_cast<std::int32_t>(at));
        const auto& state = topic.partitions[at];
        if (is_ours(topic, index)) {
            if (!find(topic.id, index)) open_partition(image(), topic, index);
            find(topic.id, index)
                ->become(is_retired_ && !state.is_only_on(self) ? no_node : self, state);
        } else if (find(topic.id, index)) {
            moved_away_.insert({.topic = topic.id, .index = index});
            remove_replica(topics_[topic.id][at]);
        }
    }
}

void replica_manager::retire() {
    is_retired_ = true;
    if (image().brokers().size() < 2) return;
    image().for_each_topic([this](const auto& topic) { apply_topic(*topic); });
}

replica_policy replica_manager::policy_for(const topic_policy& policy,
                                           partition_index index) const {
    return {.min_insync_replicas = policy.min_insync_replicas,
            .is_throttled_as_leader = lists_replica(policy.throttled_leaders, index, options_.self),
            .is_throttled_as_follower =
                lists_replica(policy.throttled_followers, index, options_.self)};
}

partition_ref replica_manager::make_partition(const controller::topic_image& topic,
                                              const topic_policy& policy, partition_options options,
                                              std::unique_ptr<log::partition_log> log) {
    const auto at = static_cast<std::size_t>(options.index.value());
    options.topic = topic.name;
    options.id = topic.id;
    options.durable_commit = options_.durable_commit;
    options.policy = policy_for(policy, options.index);
    if (topic.partitions[at].is_only_on(options_.self)) {
        options.high_watermark.reset();
        options.barred_epoch = no_leader_epoch;
    }
    auto& list = topics_[topic.id];
    if (list.size() <= at) list.resize(at + 1);
    list[at] = std::make_shared<partition>(std::move(options), std::move(log), home_, context_);
    return list[at];
}

log::open_options replica_manager::options_at_start(const std::string& directory,
                                                    const log::log_config& config) {
    log::open_options options{.directory = directory, .config = config};
    const auto recovery = checkpoints_->recovery_points.find(directory);
    // A clean stop vouches only for the logs that were open, and those have a recovery point.
    if (recovery != checkpoints_->recovery_points.end()) {
        options.recovery_point = recovery->second;
        options.clean = checkpoints_->clean;
        const auto size = checkpoints_->sizes.find(directory);
        if (size != checkpoints_->sizes.end() && !has_opened_first_logs_)
            options.size_at_stop = size->second;
    }
    const auto start = checkpoints_->log_starts.find(directory);
    if (start != checkpoints_->log_starts.end()) options.start_offset = start->second;
    const auto dirty = checkpoints_->first_dirty.find(directory);
    if (dirty != checkpoints_->first_dirty.end()) options.first_dirty = dirty->second;
    return options;
}

// The log of a partition with what the journals have of it.
replica_manager::opened_log replica_manager::open_log(log::open_options options,
                                                      const controller::topic_image& topic,
                                                      partition_index index,
                                                      const log::journal_content* journaled) {
    const auto& state = topic.partitions[static_cast<std::size_t>(index.value())];
    // Records from the journal bring their own epochs, which a later first epoch would hide.
    const bool is_journaled = journaled != nullptr && journaled->contains({topic.id, index});
    if (state.leader == options_.self && !is_journaled) options.first_epoch = state.leader_epoch;
    options.is_replicated = state.replicas.size() > 1;
    const auto removed = [this](const topic_id& id) {
        return checkpoints_->removed_topics.contains(id) ||
               std::ranges::find(unmoved_, id) != unmoved_.end();
    };
    const auto directory = options.directory;
    auto opened = log::open_for_topic(disk_, batch_memory_, std::move(options), topic.id, removed);
    for (const auto& id : unmoved_)
        remove_directory(log::deleted_directory(directory, id));
    if (!opened || !is_journaled) return opened;
    if (auto done = (*opened)->restore(journaled->at({topic.id, index}), home_.wall_ms()); !done) {
        return std::unexpected(std::move(done.error()));
    }
    return opened;
}

void replica_manager::open_partition(const controller::metadata_image& image,
                                     const controller::topic_image& topic, partition_index index) {
    const auto policy = policy_(image, topic.name);
    const auto directory = directory_of(topic.name, index);
    // The checkpoints describe the replica that was here at the start.
    const bool is_first = !was_here_before({.topic = topic.id, .index = index});
    auto options = is_first ? options_at_start(directory, policy.log)
                            : log::open_options{.directory = directory, .config = policy.log};
    options.is_replicated = image.partition(topic.id, index)->replicas.size() > 1;
    const auto stored = checkpoints_->high_watermarks.find(directory);
    const bool is_stored = is_first && stored != checkpoints_->high_watermarks.end();
    const auto high_watermark = is_stored ? stored->second : offset(0);
    auto opened = open_log(options, topic, index, to_restore_.get());
    if (!opened) {
        // log_reopener tries it again when the reason may have passed.
        base::log_error("partition {}-{} is offline: {}", topic.name, index,
                        opened.error().message);
        restored_all_ = restored_all_ && !to_restore_;
        opened =
            log::partition_log::offline(disk_, batch_memory_, options, std::move(opened.error()));
        went_offline().notify_all();
    }
    const auto& log = **opened;
    const auto stored_end = std::max(options.recovery_point, high_watermark);
    // A log that is opened later may belong to a topic that was created again meanwhile.
    const bool is_short =
        !has_opened_first_logs_ && !log.is_offline() && log.end_offset() < stored_end;
    if (is_short && options.is_replicated) {
        base::log_warn("{}: this replica has lost the offsets {} to {}", directory,
                       log.end_offset(), stored_end - 1);
    }
    // A log that can be reopened is judged then, and may be whole.
    if (log.may_come_back() && !has_opened_first_logs_)
        unchecked_.insert({.topic = topic.id, .index = index});
    const bool may_lack_records =
        log.is_offline() ? !log.may_come_back() : log.has_lost_records() || is_short;
    if (may_lack_records && may_be_elected(image, *image.partition(topic.id, index), options_.self))
        with_lost_records_.push_back({.topic = topic.id, .index = index});
    make_partition(topic, policy, {.index = index, .high_watermark = high_watermark},
                   std::move(*opened));
}

std::vector<offline_partition> replica_manager::offline_partitions() const {
    std::vector<offline_partition> found;
    for_each([&found](const partition_ref& each) {
        const auto& reason = each->log().offline_reason();
        if (!reason) return;
        found.push_back({.directory = each->log().directory(),
                         .reason = *reason,
                         .is_replicated = !each->is_sole_replica()});
    });
    return found;
}

io::disk_result<void> replica_manager::remove_journal() {
    // Those of earlier runs, too: nobody else can have a part in them.
    if (options_.shard_count == 1) return log::remove_journals(disk_);
    return log::remove_journal(disk_, options_.shard_index);
}

// Whether a log that could not be opened at the start has lost records, and could still be elected.
bool replica_manager::awaits_dismissal(const partition& old, const log::partition_log& opened) {
    const auto key = old.key();
    if (!unchecked_.contains(key) || old.is_sole_replica()) return false;
    const bool is_known = std::ranges::find(with_lost_records_, key) != with_lost_records_.end();
    const bool is_short = opened.end_offset() < old.log().synced_offset();
    if (!is_known && !is_short && !opened.has_lost_records()) return false;
    if (!is_known) with_lost_records_.push_back(key);
    return image().partition(key.topic, key.index)->is_eligible(options_.self);
}

io::disk_result<void> replica_manager::reopen(const partition_ref& old,
                                              const log::journal_content& journaled) {
    const auto* topic = image().topic(old->id());
    const auto index = old->index();
    if (!topic || find(old->id(), index) != old) return {};  // removed meanwhile
    auto opened = open_log(old->log().reopening(), *topic, index, &journaled);
    if (!opened) return std::unexpected(std::move(opened.error()));
    auto& log = **opened;
    if (awaits_dismissal(*old, log)) {
        return std::unexpected(io::disk_error{
            .code = EBADMSG,
            .message =
                fmt::format("{}: records are missing, and the controller still counts on them",
                            log.directory())});
    }
    if (log.end_offset() < old->high_watermark()) {
        return std::unexpected(io::disk_error{
            .code = EBADMSG,
            .message = fmt::format("{}: the log ends at offset {}, but everything below {} was "
                                   "acknowledged",
                                   log.directory(), log.end_offset(), old->high_watermark())});
    }
    // Nobody is shown what a crash could still take.
    const auto synced = log.sync_from(old->log().synced_offset());
    if (!synced) return synced;
    const auto made = make_partition(*topic, policy_(image(), topic->name),
                                     {.index = index,
                                      .high_watermark = old->high_watermark(),
                                      .is_reopened = true,
                                      .barred_epoch = old->leader_epoch()},
                                     std::move(*opened));
    made->become(acting_as(), *image().partition(topic->id, index));
    unchecked_.erase(old->key());
    commits_.forget(old);
    to_flush_.erase(old);
    old->close();
    return {};
}

void replica_manager::remove_topics(const controller::metadata_delta& delta) {
    for (const auto& id : delta.removed_topics)
        remove_topic(id);
}

void replica_manager::remove_topic(const topic_id& topic) {
    const auto found = topics_.find(topic);
    if (found == topics_.end()) return;
    for (auto& each : found->second) {
        if (each) remove_replica(each);
    }
    topics_.erase(found);
    std::erase_if(moved_away_, [&topic](const auto& each) { return each.topic == topic; });
}

void replica_manager::remove_replica(partition_ref& replica) {
    const auto gone = std::exchange(replica, nullptr);
    has_removed_ = true;
    commits_.forget(gone);
    to_flush_.erase(gone);
    gone->close();
    const auto from = gone->log().directory();
    // The name may be that of a commit journal, which is a file and must stay.
    if (gone->log().is_offline()) {
        if (const auto files = disk_.list(from); !files && files.error().code == ENOTDIR) return;
    }
    const auto to = log::deleted_directory(from, gone->id());
    if (auto renamed = disk_.rename(from, to)) {
        remove_directory(to);
    } else {
        // It goes when its name is wanted again, or at the next start.
        base::log_warn("{}", renamed.error().message);
        unmoved_.push_back(gone->id());
    }
}

io::task<bool> replica_manager::cut(partition_ref what, leader_epoch epoch, log_change change) {
    bool is_cut = false;
    auto if_following = [&] {
        if (!what->follows(what->followed(), epoch) || what->followed() == no_node) return;
        is_cut = change(what->log()).has_value();
        what->log_was_cut();
        if (is_cut) moved_away_.erase(what->key());
    };
    auto cutting = commits_.cut(what, std::move(if_following));
    co_await std::move(cutting);
    co_return is_cut;
}

void replica_manager::remove_directory(const std::string& path) {
    removal_thread_.post([&disk = disk_, path] {
        if (auto removed = disk.remove_tree(path); !removed) {
            base::log_warn("{}", removed.error().message);
        }
    });
}

void replica_manager::reconfigure(const controller::topic_image& topic) {
    const auto found = topics_.find(topic.id);
    if (found == topics_.end()) return;
    const auto policy = policy_(image(), topic.name);
    for (auto& each : found->second) {
        if (!each) continue;
        each->log().set_config(policy.log);
        each->set_policy(policy_for(policy, each->index()));
        if (!options_.durable_commit && each->log().needs_flush()) schedule_flush(each);
    }
}

void replica_manager::schedule_flush(const partition_ref& what) {
    // A longer interval, such as the default, counts as unlimited. It could overflow the clock.
    constexpr std::int64_t year_ms = 365LL * 86'400'000;
    const auto interval = std::max<std::int64_t>(0, what->log().config().flush_ms);
    if (interval > year_ms) return;
    to_flush_.insert(what);
    const auto due = home_.now() + std::chrono::milliseconds(interval);
    if (due >= flush_at_) return;
    flush_at_ = due;
    flush_timer_ = home_.call_at(due, [this] {
        flush_at_ = io::time_point::max();
        for (const auto& each : to_flush_)
            commits_.add(each);
        to_flush_.clear();
        commits_.hurry();
    });
}

void replica_manager::appended(partition_ref what, urgency how) {
    appended_unhurried(std::move(what));
    commits_.hurry(how);
}

void replica_manager::appended_unhurried(partition_ref what) {
    if (!options_.durable_commit && !what->log().flush_is_due()) return schedule_flush(what);
    commits_.add(std::move(what));
}

void replica_manager::housekeep() {
    const auto now = home_.wall_ms();
    for_each([&](const partition_ref& each) {
        each->log().housekeep(now, each->high_watermark());
        each->wake_if_failed();
        if (!options_.durable_commit && each->log().needs_flush()) commits_.add(each);
    });
    commits_.hurry();
}

io::task<void> replica_manager::stop() {
    flush_timer_.reset();
    flush_at_ = io::time_point::min();  // no further timer is started
    for_each([this](const partition_ref& each) {
        if (each->log().needs_flush()) commits_.add(each);
    });
    auto syncing = commits_.finish();
    co_await std::move(syncing);
    closed_cleanly_ = true;
    for_each([this](const partition_ref& each) {
        if (auto closed = each->log().close(); !closed) {
            base::log_warn("{}", closed.error().message);
            closed_cleanly_ = false;
        }
        each->close();
    });
}

std::vector<replica_manager::checkpoint_row> replica_manager::checkpoint_rows() const {
    std::vector<checkpoint_row> rows;
    for_each([&rows](const partition_ref& each) {
        // Records above the high watermark may be truncated and replaced by unsynced ones.
        const auto synced = each->log().synced_offset();
        const bool may_be_cut = !each->is_sole_replica() && !each->log().is_offline();
        rows.push_back(
            {.topic = each->topic(),
             .index = each->index(),
             .recovery_point = may_be_cut ? std::min(synced, each->high_watermark()) : synced,
             .log_start = each->log().start_offset(),
             .high_watermark = each->high_watermark(),
             .first_dirty = each->log().first_dirty(),
             .size = each->log().checked_size()});
    });
    return rows;
}

}  // namespace weir::broker::replication
