// runtime_table: the coordinators of one shard: a runtime for each partition of a coordinator's
// topic that this shard owns and this node leads. Owned by the shard.
#pragma once

#include <chrono>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "base/log.hpp"
#include "broker/io/shard.hpp"
#include "broker/replication/replica_manager.hpp"

namespace weir::broker::coordinator {

enum class access : std::uint8_t { write, read };

template <class Runtime>
class runtime_table {
  public:
    using runtime_ref = std::shared_ptr<Runtime>;
    using maker = std::function<runtime_ref(replication::partition_ref)>;

    runtime_table(io::shard& home, replication::replica_manager& replicas, const char* topic,
                  maker make)
        : home_(home), replicas_(replicas), topic_(topic), make_(std::move(make)) {}

    // The coordinator of one partition, loaded when it is first used. A long log is read in steps,
    // with COORDINATOR_LOAD_IN_PROGRESS meanwhile. NOT_COORDINATOR when this node does not lead it
    // or its log is offline, or after stop(); COORDINATOR_NOT_AVAILABLE when it cannot be loaded or
    // has too few replicas in sync for a write.
    std::expected<runtime_ref, error_code> at(partition_index index, access how = access::write) {
        if (stopped_) return std::unexpected(error_code::not_coordinator);
        const auto* topic = replicas_.image().topic(topic_);
        if (!topic) return std::unexpected(error_code::coordinator_not_available);
        auto partition = replicas_.find(topic->id, index);
        const bool led = partition && partition->check_leader(no_leader_epoch) == error_code::none;
        if (!led) return std::unexpected(error_code::not_coordinator);
        // Until the high watermark has reached this epoch, an earlier leader may have committed
        // more.
        const bool may_read = how == access::read &&
                              partition->high_watermark() >= partition->leadership()->epoch_start();
        if (!partition->has_enough_replicas() && !may_read) {
            return std::unexpected(error_code::coordinator_not_available);
        }
        const auto found = runtimes_.find(index);
        if (found != runtimes_.end() && !found->second->is_failed()) return found->second;
        if (loading_.contains(index))
            return std::unexpected(error_code::coordinator_load_in_progress);
        loading_[index] = {.runtime = make_(std::move(partition)), .begun = home_.now()};
        return load(index);
    }
    bool is_loading() const { return !loading_.empty(); }
    // Calls for the coordinator of each partition that this node leads, now or when it is loaded.
    void for_each_led(const std::function<void(Runtime&)>& call) {
        for (const auto& each : all())
            call(*each);
        for (auto& [index, each] : loading_)
            each.postponed.push_back(call);
    }
    // Those of all partitions of this shard that are loaded; begins to load the others.
    std::vector<runtime_ref> all() {
        std::erase_if(runtimes_, [](const auto& each) { return each.second->is_failed(); });
        std::vector<runtime_ref> every;
        const auto* topic = replicas_.image().topic(topic_);
        if (!topic) return every;
        for (std::size_t number = 0; number < topic->partitions.size(); ++number) {
            const partition_index index(static_cast<std::int32_t>(number));
            if (!replicas_.find(topic->id, index)) continue;
            if (auto runtime = at(index)) every.push_back(std::move(*runtime));
        }
        return every;
    }
    // The one of a partition if it is loaded; else null.
    runtime_ref loaded(partition_index index) const {
        const auto found = runtimes_.find(index);
        return found == runtimes_.end() ? nullptr : found->second;
    }
    // Calls for each that is loaded and has not failed.
    template <class Call>
    void for_each_loaded(Call call) {
        for (auto& [index, each] : runtimes_) {
            if (!each->is_failed()) call(*each);
        }
    }
    // Ends every wait; from then on this node coordinates nothing.
    void stop() {
        stopped_ = true;
        loading_.clear();
        for (auto& [index, each] : runtimes_)
            each->fail(error_code::not_coordinator);
    }

  private:
    struct pending_load {
        runtime_ref runtime;
        io::time_point begun;
        std::vector<std::function<void(Runtime&)>> postponed;
        std::unique_ptr<io::timer> next_step;
    };

    std::expected<runtime_ref, error_code> load(partition_index index) {
        auto& pending = loading_.at(index);
        const auto is_done = pending.runtime->load_some();
        if (is_done && !*is_done) {
            pending.next_step = home_.call_at(home_.now(), [this, index] { (void)load(index); });
            return std::unexpected(error_code::coordinator_load_in_progress);
        }
        const auto ended = std::move(loading_.extract(index).mapped());
        if (!is_done) {
            if (!ended.runtime->is_failed()) {
                base::log_error("coordinator {}-{} cannot be loaded: {}", topic_, index,
                                is_done.error());
            }
            return std::unexpected(error_code::coordinator_not_available);
        }
        const auto spent = io::to_ms(home_.now()) - io::to_ms(ended.begun);
        if (spent > 100) base::log_info("coordinator {}-{} loaded in {} ms", topic_, index, spent);
        runtimes_.insert_or_assign(index, ended.runtime);
        for (const auto& call : ended.postponed)
            call(*ended.runtime);
        return ended.runtime;
    }

    io::shard& home_;
    replication::replica_manager& replicas_;
    const char* topic_;
    maker make_;
    std::map<partition_index, runtime_ref> runtimes_;
    std::map<partition_index, pending_load> loading_;
    bool stopped_ = false;
};

}  // namespace weir::broker::coordinator
