// side_thread: runs one job at a time beside its owner's thread. The thread is kept between jobs,
// because each new thread would leave freed memory in another arena of the allocator.
#pragma once

#include <condition_variable>
#include <exception>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

#include "connect/limits/threads.hpp"

namespace weir::connect::worker {

class side_thread {
  public:
    side_thread() = default;
    side_thread(const side_thread&) = delete;
    side_thread& operator=(const side_thread&) = delete;
    ~side_thread() {
        const std::scoped_lock lock(mutex_);
        is_ending_ = true;
        changed_.notify_all();
    }

    void start(std::function<void()> job) {
        wait();
        if (!thread_.joinable()) thread_ = limits::start_thread([this] { serve(); });
        const std::scoped_lock lock(mutex_);
        job_ = std::move(job);
        changed_.notify_all();
    }
    // Until the last job has ended. Throws what the job has thrown.
    void wait() {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [this] { return !job_; });
        if (thrown_) std::rethrow_exception(std::exchange(thrown_, nullptr));
    }

  private:
    void serve() {
        std::unique_lock lock(mutex_);
        for (;;) {
            changed_.wait(lock, [this] { return job_ != nullptr || is_ending_; });
            if (!job_) return;
            try {
                job_();
            } catch (...) {
                thrown_ = std::current_exception();
            }
            job_ = nullptr;
            changed_.notify_all();
        }
    }

    std::mutex mutex_;  // held while a job runs
    std::condition_variable changed_;
    std::function<void()> job_;
    std::exception_ptr thrown_;
    bool is_ending_ = false;
    std::jthread thread_;
};

}  // namespace weir::connect::worker
