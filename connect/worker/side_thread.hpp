// side_thread: runs one job at a time beside its owner's thread. The thread is kept between jobs,
// because each new thread would leave freed memory in another arena of the allocator.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

namespace weir::connect::worker {

class side_thread {
  public:
    side_thread() = default;
    side_thread(const side_thread&) = delete;
    side_thread& operator=(const side_thread&) = delete;
    ~side_thread() {
        if (thread_.joinable()) start([this] { is_ending_ = true; });
    }

    void start(std::function<void()> job) {
        wait();
        if (!thread_.joinable()) thread_ = std::jthread([this] { serve(); });
        const std::scoped_lock lock(mutex_);
        job_ = std::move(job);
        changed_.notify_all();
    }
    // Until the last job has ended.
    void wait() {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [this] { return !job_; });
    }

  private:
    void serve() {
        std::unique_lock lock(mutex_);
        while (!is_ending_) {
            changed_.wait(lock, [this] { return job_ != nullptr; });
            job_();
            job_ = nullptr;
            changed_.notify_all();
        }
    }

    std::mutex mutex_;  // held while a job runs
    std::condition_variable changed_;
    std::function<void()> job_;
    bool is_ending_ = false;
    std::jthread thread_;
};

}  // namespace weir::connect::worker
