// used_topics: counts the records that a task has read from each topic, or written to it. The
// task's thread adds them, and any thread reads them.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::worker {

// The growth of a counter between two calls.
struct counter_rate {
    double measure(std::uint64_t total, std::int64_t now_ms);

    std::uint64_t count = 0;
    std::int64_t measured_at_ms = 0;
    double per_second = 0;
};

struct topic_flow {
    std::uint64_t records = 0;
    double per_second = 0;
    std::int64_t lag = -1;  // unknown
};
using topic_flows = std::map<std::string, topic_flow>;

class used_topics {
  public:
    // Takes a lock only for a topic's first record. Topics beyond 100,000 are ignored.
    void add(std::string_view topic, std::uint64_t records = 1) {
        if (topic != last_name_) select(topic);
        auto& count = last_->records;
        count.store(count.load(std::memory_order_relaxed) + records, std::memory_order_relaxed);
    }
    // Appends the topics that were used since the last call.
    void take(std::vector<std::string>& into);
    void measure_rates(std::int64_t now_ms);
    topic_flows flows() const;

  private:
    struct usage {
        std::atomic<std::uint64_t> records{0};
        std::uint64_t taken = 0;
        counter_rate rate;
    };

    void select(std::string_view topic);

    usage ignored_;
    std::string last_name_;
    usage* last_ = &ignored_;
    mutable std::mutex mutex_;  // the task's thread searches topics_ without it
    std::map<std::string, usage> topics_;
    std::int64_t measured_at_ms_ = 0;
};

}  // namespace weir::connect::worker
