#include "broker/io/blocking.hpp"

#include <pthread.h>

#include <condition_variable>
#include <deque>
#include <mutex>
#include <system_error>
#include <thread>

namespace weir::broker::io {
namespace {

class thread_queue final : public call_queue {
  public:
    explicit thread_queue(const std::string& name) : thread_([this] { run(); }) {
        // The kernel keeps 15 characters of a thread's name.
        ::pthread_setname_np(thread_.native_handle(), name.substr(0, 15).c_str());
    }

    ~thread_queue() override {
        {
            const std::lock_guard lock(mutex_);
            stopping_ = true;
        }
        changed_.notify_one();
        thread_.join();
    }

    void post(std::move_only_function<void()> call) override {
        {
            const std::lock_guard lock(mutex_);
            calls_.push_back(std::move(call));
        }
        changed_.notify_one();
    }

    time_point now() const override { return std::chrono::steady_clock::now(); }

  private:
    void run() {
        std::unique_lock lock(mutex_);
        for (;;) {
            changed_.wait(lock, [this] { return stopping_ || !calls_.empty(); });
            if (calls_.empty()) return;
            auto call = std::move(calls_.front());
            calls_.pop_front();
            lock.unlock();
            call();
            call = nullptr;
            lock.lock();
        }
    }

    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<std::move_only_function<void()>> calls_;
    bool stopping_ = false;
    std::thread thread_;
};

class direct_queue final : public call_queue {
  public:
    void post(std::move_only_function<void()> call) override { call(); }
    time_point now() const override { return std::chrono::steady_clock::now(); }
};

}  // namespace

std::unique_ptr<call_queue> shard::start_thread(const std::string& name) {
    return std::make_unique<thread_queue>(name);
}

blocking_thread::blocking_thread(const std::string& name)
    : queue_(std::make_unique<thread_queue>(name)) {}

blocking_thread blocking_thread::or_shard(shard& home, const std::string& name) {
    try {
        return {home, name};
    } catch (const std::system_error&) {
        return blocking_thread(std::make_unique<direct_queue>());
    }
}

}  // namespace weir::broker::io
