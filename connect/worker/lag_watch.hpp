// lag_watch: asks the cluster for the lag of sinks and transforms that have stopped reading.
//
// A task learns the end of a partition from its fetches, so its own figure freezes while it is
// blocked, paused or failed. The watch has one thread, and clients only while there is such a task.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

class lag_watch {
  public:
    struct watched {
        std::vector<task_setup> tasks;  // of one component; at least one
        bool is_stalled = false;
    };

    // The watch's thread calls `list` once a second. Results go to the metrics of the tasks.
    explicit lag_watch(std::function<std::vector<watched>()> list);
    ~lag_watch();
    lag_watch(const lag_watch&) = delete;
    lag_watch& operator=(const lag_watch&) = delete;

  private:
    void run();
    // Returns false when the watch is ending.
    bool wait(milliseconds time);

    std::function<std::vector<watched>()> list_;
    std::mutex mutex_;
    std::condition_variable ended_;
    bool is_ending_ = false;
    std::thread thread_;
};

}  // namespace weir::connect::worker
