// task_memory: one run's share of the memory budget. It also decides when the run frees the buffers
// that a backlog has grown. Belongs to the thread of its run, except for batch_bytes().
#pragma once

#include <atomic>

#include "base/time/burst_timer.hpp"
#include "connect/kafka/group_consumer.hpp"
#include "connect/worker/task/memory_budget.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

class task_memory {
  public:
    explicit task_memory(std::shared_ptr<memory_budget> budget);
    ~task_memory();
    task_memory(const task_memory&) = delete;
    task_memory& operator=(const task_memory&) = delete;

    // Large batches show that the task has a backlog.
    void count_batch(std::size_t records, std::size_t bytes);
    // Renews the share. Call it before each batch; a task that does not keeps the share it has.
    void update();
    const core::buffer_limits& limits() const { return limits_; }
    // limits().batch_bytes, for any thread.
    std::size_t batch_bytes() const { return batch_bytes_; }
    // Call it between batches. If it returns true, the caller frees its buffers.
    bool is_release_due();

    // Polls within limits(), and counts the batch.
    std::size_t poll(kafka::group_consumer& consumer, kafka::group_consumer::poll_times times,
                     std::size_t count_max, kafka::message_batch& into);
    kafka::borrow_function lender() const;

  private:
    std::shared_ptr<memory_budget> budget_;
    core::memory_ledger::account account_;
    core::buffer_limits limits_;
    std::atomic<std::size_t> batch_bytes_ = SIZE_MAX;
    std::size_t share_bytes_ = 0;
    std::size_t filled_share_bytes_ = 0;  // the largest with a large batch, since the last release
    std::int64_t update_at_ms_ = 0;
    std::int64_t backlog_until_ms_ = 0;
    base::burst_timer burst_;
    std::int64_t trim_at_ms_ = INT64_MAX;
};

// The setup with a task_memory, for the length of one run.
task_setup with_memory(task_setup setup);

}  // namespace weir::connect::worker
