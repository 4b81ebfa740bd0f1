// step_queues: holds fetched records until a step covers them, and merges the partitions of each
// topic by their order headers. A topic waits at a barrier for the others. Pure.
//
// Invariant: it holds at most four times `bytes_max`, plus two records per partition. A partition
// without records always has room, so a step never waits for memory.
#pragma once

#include <deque>
#include <memory>

#include "connect/worker/core/cut_format.hpp"

namespace weir::connect::worker::core {

struct queued_record {
    std::int64_t offset = 0;
    record_order order = {};
    std::size_t size = 0;
    std::shared_ptr<const void> content = {};  // the driver's
    bool is_loading = false;                   // set by take()
    record_order barrier = {};
};

struct record_batch {
    std::vector<queued_record> records = {};
    std::size_t bytes = 0;
    std::size_t count_max = SIZE_MAX;
    std::size_t bytes_max = SIZE_MAX;

    bool is_full() const { return records.size() >= count_max || bytes >= bytes_max; }
};

class step_queues {
  public:
    struct queue {
        std::string_view topic;
        std::deque<queued_record> records;
        std::size_t bytes = 0;
        std::int64_t fetched = 0;  // the next offset to fetch
        std::int64_t limit = 0;    // the end of the current step
        std::int64_t loaded_from = 0;
        bool is_suspended = false;  // it has refused a record, and must not be fetched

        // All records below it were taken.
        std::int64_t position() const { return records.empty() ? fetched : records.front().offset; }
    };

    explicit step_queues(std::size_t bytes_max) : bytes_max_(bytes_max) {}

    // Records that are queued stay.
    void set_bytes_max(std::size_t bytes_max) { bytes_max_ = bytes_max; }
    void add(const partition_name& partition, std::int64_t offset);
    // Null if it was not added.
    queue* find(const partition_name& partition);
    const std::map<partition_name, queue>& all() const { return queues_; }
    std::size_t bytes() const { return bytes_; }

    // Suspends the partition if there is no room.
    void push(queue& into, queued_record record);
    // The partition has no further record below `end`.
    void reach(const partition_name& partition, std::int64_t end);
    // Ends the suspension of partitions that have room again, and returns where to fetch them.
    partition_offsets resume();

    // Extends the current step. Returns the number of offsets that this adds.
    std::int64_t extend(queue& of, std::int64_t end);
    // Moves records of the step into the batch, until it is full or others must be fetched first.
    void take(record_batch& into);
    // Takes the first record, regardless of steps.
    queued_record pop(queue& from);
    // As of the last take().
    bool is_step_done() const { return unfinished_.empty(); }
    std::size_t unfinished_count() const { return unfinished_.size(); }

  private:
    bool take_until_barriers(record_batch& into);
    std::size_t merge_width(const queue& of) const;
    std::size_t share_of(const queue& of, std::int64_t offset) const;

    std::size_t bytes_max_;
    std::size_t bytes_ = 0;
    std::map<partition_name, queue> queues_;
    std::vector<queue*> unfinished_;  // sorted by topic
    // After take(): the first topic that has records left in the step and waits at no barrier.
    std::string_view leading_topic_;
    record_order open_barrier_;
};

}  // namespace weir::connect::worker::core
