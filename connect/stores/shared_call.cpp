#include "connect/stores/shared_call.hpp"

#include <chrono>

#include "base/scope_exit.hpp"

namespace weir::connect::stores {

bool shared_call::run(const std::function<bool()>& work, const std::function<bool()>& gives_up) {
    constexpr std::chrono::milliseconds give_up_interval{100};
    std::unique_lock lock(mutex_);
    const auto needed = last_begun_ + 1;
    while (is_running_) {
        if (gives_up && gives_up()) return false;
        ended_.wait_for(lock, give_up_interval);
        if (last_completed_ >= needed) return true;
    }
    is_running_ = true;
    ++last_begun_;
    lock.unlock();
    bool is_complete = false;
    const base::scope_exit end_call([&] {
        lock.lock();
        is_running_ = false;
        if (is_complete) last_completed_ = last_begun_;
        ended_.notify_all();
    });
    is_complete = work();
    return is_complete;
}

}  // namespace weir::connect::stores
