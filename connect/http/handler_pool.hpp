// handler_pool: the threads for handlers that may wait. Each lane has its own threads and queue, so
// a full lane delays no other. Thread safe.
//
// Threads start when they are first needed, except one each for reads and writes: a user must be
// able to find and delete a connector when no thread can be started.
#pragma once

#include <array>
#include <condition_variable>
#include <expected>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "connect/http/router.hpp"

namespace weir::connect::http {

class handler_pool {
  public:
    struct limits {
        std::size_t threads_per_lane;
        // In all queues but that of lane::read, which empties soon even while the cluster is down.
        std::size_t queued;
    };

    explicit handler_pool(limits most) noexcept;
    // Waits for the running jobs and drops the queued ones.
    ~handler_pool();

    // Drops the job, and says why, if the queues are full or its lane can get no thread.
    std::expected<void, std::string> submit(lane chosen, std::function<void()> job);
    bool is_busy();

  private:
    struct lane_state {
        std::vector<std::function<void()>> queue;
        std::condition_variable has_work;
        std::size_t threads = 0;
        std::size_t unfinished = 0;  // queued or running
    };

    std::size_t queued() const;
    std::expected<void, std::string> add_thread(lane_state& target);
    void serve(lane_state& own);

    const limits limits_;
    std::mutex mutex_;
    std::array<lane_state, static_cast<std::size_t>(lane::server)> lanes_;
    std::vector<std::jthread> threads_;
    bool is_stopping_ = false;
};

}  // namespace weir::connect::http
