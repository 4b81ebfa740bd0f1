// heartbeat_thread: keeps members in their groups while their tasks are busy elsewhere. One thread
// watches all members of the process, and ends with the last of them. Thread safe.
#pragma once

#include <atomic>
#include <condition_variable>
#include <list>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "connect/kafka/builtin/shared_member.hpp"

namespace weir::connect::kafka::builtin {

class heartbeat_thread {
  public:
    // Throws if the thread cannot start.
    static std::shared_ptr<heartbeat_thread> shared();
    heartbeat_thread();
    ~heartbeat_thread();

    // The member is served for as long as it exists.
    void add(const std::shared_ptr<shared_member>& member);

  private:
    using member_list = std::vector<std::weak_ptr<shared_member>>;
    struct helper {
        std::atomic<bool> is_done = false;
        std::jthread thread;
    };
    void run();
    void start_helper(const member_list& overdue);

    std::mutex mutex_;
    std::condition_variable ended_;
    member_list members_;
    bool is_ending_ = false;
    std::list<helper> helpers_;  // belongs to `thread_`
    std::jthread thread_;
};

}  // namespace weir::connect::kafka::builtin
