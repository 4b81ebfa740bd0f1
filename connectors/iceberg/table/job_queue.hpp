// job_queue: runs jobs in order on one background thread, which the first add() starts. The
// destructor cancels the running job and drops the waiting jobs.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>

#include "connect/limits/threads.hpp"

namespace weir::connectors::iceberg {

class job_queue {
  public:
    using runner = std::function<void(std::function<void()>)>;
    // `instead`, if given, takes the jobs in place of the thread.
    explicit job_queue(runner instead) : instead_(std::move(instead)) {}
    ~job_queue() {
        const std::scoped_lock lock(mutex_);
        is_cancelled_ = true;
        changed_.notify_all();
    }

    const std::atomic<bool>& is_cancelled() const { return is_cancelled_; }
    // The job must not throw.
    void add(std::function<void()> job) {
        if (instead_) return instead_(std::move(job));
        if (!thread_.joinable()) thread_ = connect::limits::start_thread([this] { serve(); });
        const std::scoped_lock lock(mutex_);
        jobs_.push_back(std::move(job));
        changed_.notify_all();
    }

  private:
    void serve() {
        for (;;) {
            std::unique_lock lock(mutex_);
            changed_.wait(lock, [this] { return !jobs_.empty() || is_cancelled_; });
            if (is_cancelled_) return;
            const auto job = std::move(jobs_.front());
            jobs_.pop_front();
            lock.unlock();
            job();
        }
    }

    runner instead_;
    std::atomic<bool> is_cancelled_ = false;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<std::function<void()>> jobs_;
    std::jthread thread_;
};

}  // namespace weir::connectors::iceberg
