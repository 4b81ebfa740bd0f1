#include "connect/limits/timed_call.hpp"

#include <algorithm>
#include <condition_variable>
#include <map>
#include <mutex>

#include "connect/limits/threads.hpp"

namespace weir::connect::limits {
namespace {

using call_clock = std::chrono::steady_clock;

// Many connectors may share one file. If it is slow, only a few keep their threads waiting for it.
constexpr std::chrono::seconds slow_call{1};
constexpr int slow_waiters_max = 8;

struct running_call {
    call_clock::time_point began = call_clock::now();
    call_clock::time_point deadline;
    int slow_waiter_count = 0;
    bool has_ended = false;
    std::exception_ptr thrown;
    std::condition_variable ended;
};

struct call_table {
    std::mutex mutex;
    std::map<std::string, std::shared_ptr<running_call>> running;
};

// The bound is for the whole process. Each thread shares the table, since it may outlive main().
const std::shared_ptr<call_table>& process_calls() {
    static const auto table = std::make_shared<call_table>();
    return table;
}

bool await_end(running_call& call, std::unique_lock<std::mutex>& lock) {
    return call.ended.wait_until(lock, call.deadline, [&] { return call.has_ended; });
}

// False if the call is slow and enough others wait for it.
bool join_waiters(running_call& call, std::unique_lock<std::mutex>& lock) {
    const auto slow_at = std::min(call.began + slow_call, call.deadline);
    if (call.ended.wait_until(lock, slow_at, [&] { return call.has_ended; })) return true;
    return call_clock::now() >= call.deadline || ++call.slow_waiter_count <= slow_waiters_max;
}

std::size_t count_hung(const call_table& table) {
    const auto now = call_clock::now();
    return static_cast<std::size_t>(std::ranges::count_if(
        table.running, [&](const auto& each) { return each.second->deadline <= now; }));
}

}  // namespace

std::expected<void, std::string> run_timed(const std::string& key,
                                           std::chrono::milliseconds timeout,
                                           const std::function<void()>& call) {
    const auto late = [&] {
        const auto seconds = std::chrono::ceil<std::chrono::seconds>(timeout).count();
        return std::unexpected("has not finished in " + std::to_string(seconds) + " s");
    };
    const auto& table = process_calls();
    std::unique_lock lock(table->mutex);
    while (table->running.contains(key)) {
        const auto earlier = table->running.at(key);
        if (!join_waiters(*earlier, lock)) return std::unexpected("is taking too long");
        if (!await_end(*earlier, lock)) return late();
    }
    if (count_hung(*table) >= hung_calls_max) {
        return std::unexpected("was not started, because " + std::to_string(hung_calls_max) +
                               " reads of files and checks hang; repair them or restart the node");
    }
    const auto own = std::make_shared<running_call>();
    own->deadline = own->began + timeout;
    auto thread = try_start_thread([table, key, own, call] {
        try {
            call();
        } catch (...) {
            own->thrown = std::current_exception();
        }
        const std::lock_guard guard(table->mutex);
        table->running.erase(key);
        own->has_ended = true;
        own->ended.notify_all();
    });
    if (!thread) {
        lock.unlock();
        call();
        return {};
    }
    thread->detach();
    table->running.emplace(key, own);
    if (!await_end(*own, lock)) return late();
    if (own->thrown) std::rethrow_exception(own->thrown);
    return {};
}

bool has_running_calls() {
    const auto& table = process_calls();
    const std::lock_guard lock(table->mutex);
    return !table->running.empty();
}

}  // namespace weir::connect::limits
