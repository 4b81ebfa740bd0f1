// task_metrics: the counters of one task over all of its runs, and the samples of its connector.
// Written by the task's thread, read by anyone.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/json/value.hpp"
#include "base/metrics.hpp"
#include "connect/abi/plugin.h"
#include "connect/worker/errors/error_counts.hpp"
#include "connect/worker/task/used_topics.hpp"

namespace weir::connect::worker {

using counter = std::atomic<std::uint64_t>;

// One writer: no need for an atomic addition.
inline void add(counter& to, std::uint64_t count = 1) {
    to.store(to.load(std::memory_order_relaxed) + count, std::memory_order_relaxed);
}

struct partition_lag {
    std::string topic;
    std::int32_t partition = 0;
    std::int64_t lag = 0;
};

// The gauges of a stateful transform.
struct view_gauges {
    struct operator_state {
        std::string name;
        std::int64_t keys = 0;
        std::int64_t bytes = 0;
    };
    std::vector<operator_state> operators = {};
    std::optional<std::int64_t> watermark_us = {};
    std::string holder_topic = {};  // empty: no partition holds the watermark
    std::int32_t holder_partition = 0;
};

class task_metrics {
  public:
    // A source: polled, written; a sink: read, sent.
    counter records_in{0};
    counter records_out{0};
    counter records_active{0};  // of a source: not yet committed
    counter batches{0};
    counter batch_us{0};  // time in poll() or put()
    counter batch_us_max{0};
    counter batch_size_max{0};
    counter commits{0};
    counter commit_failures{0};
    counter commit_us{0};
    counter partitions{0};
    counter startups{0};  // of its connector's task
    counter startup_failures{0};
    std::atomic<bool> was_too_large{false};         // a broker has refused a batch for its size
    std::atomic<std::int64_t> failing_since_ms{0};  // of a transform; 0 after a commit
    std::atomic<std::int64_t> put_began_ms{0};      // steady clock; 0 outside put()
    std::atomic<bool> had_client_error{false};      // since the lag watch last looked
    counter offsets_lost{0};                        // deleted from the input before they were read
    counter late_records{0};
    counter rebuilds{0};
    counter running_us{0};
    counter paused_us{0};
    errors::error_counts errors;
    used_topics inputs;
    used_topics outputs;
    std::atomic<std::int64_t> started_ms{0};  // of the latest run; wall clock
    std::atomic<std::int64_t> state_since_ms{0};

    void count_batch(std::size_t records, std::uint64_t took_us);
    // Counts a failed attempt that will be retried.
    void count_retry(std::int64_t now_ms);
    void count_lost_input(std::uint64_t offsets, std::string text);
    // The text of the latest loss, for an hour after it.
    std::string recent_loss() const;

    // A sample of the connector; beyond 10,000 of them, those that are not known yet are ignored.
    void set_sample(const weir_metric& sample);
    void clear_samples();
    // With these labels added.
    void add_samples(const base::metric_labels& labels,
                     std::map<std::string, base::metric_family>& into) const;

    void set_view(view_gauges gauges);
    // Null unless the task is a stateful transform.
    std::shared_ptr<const view_gauges> view() const;

    // The lag as of the task's latest fetches.
    void set_lags(std::vector<partition_lag> lags);
    std::vector<partition_lag> fetched_lags() const;
    // Results of the lag watch. Setting the lags clears the error.
    void set_measured_lags(std::optional<std::vector<partition_lag>> lags);
    void set_measuring_error(std::string reason);
    std::string measuring_error() const;
    // The measured lags if there are any, otherwise the fetched ones.
    std::vector<partition_lag> lags() const;

    // A JSON object for `weir top`. Its rates cover the time since the previous call.
    // It includes details(), unless the limit is 0.
    std::string figures(std::size_t detail_bytes_max);
    // The figures by topic and by table, with the rates that figures() has measured.
    base::json::value details(std::size_t bytes_max) const;

  private:
    struct sample {
        bool is_counter = false;
        std::string help;
        double value = 0;
    };
    using sample_key = std::pair<std::string, base::metric_labels>;

    mutable std::mutex mutex_;
    std::map<sample_key, sample> samples_;
    std::vector<partition_lag> lags_;
    std::optional<std::vector<partition_lag>> measured_lags_;
    std::string measuring_error_;
    std::shared_ptr<const view_gauges> view_;
    std::string loss_;
    std::int64_t lost_at_ms_ = 0;
    counter_rate rate_in_;
    counter_rate rate_out_;
    counter_rate rate_dead_letters_;
};

}  // namespace weir::connect::worker
