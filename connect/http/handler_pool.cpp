#include "connect/http/handler_pool.hpp"

#include <algorithm>
#include <utility>

#include "connect/limits/threads.hpp"

namespace weir::connect::http {

handler_pool::handler_pool(limits most) noexcept : limits_(most) {
    // Storing a thread that has started must not fail.
    threads_.reserve(lanes_.size() * limits_.threads_per_lane);
    // After a failure, submit() tries again and reports it.
    for (const auto each : {lane::read, lane::write})
        (void)add_thread(lanes_[std::to_underlying(each)]);
}

handler_pool::~handler_pool() {
    {
        const std::lock_guard lock(mutex_);
        is_stopping_ = true;
    }
    for (auto& each : lanes_)
        each.has_work.notify_all();
    for (auto& each : threads_)
        each.join();
}

std::expected<void, std::string> handler_pool::add_thread(lane_state& target) {
    auto started = connect::limits::try_start_thread([this, &target] { serve(target); });
    if (!started) return std::unexpected(std::move(started.error()));
    threads_.push_back(std::move(*started));
    ++target.threads;
    return {};
}

std::expected<void, std::string> handler_pool::submit(lane chosen, std::function<void()> job) {
    const std::lock_guard lock(mutex_);
    auto& target = lanes_[std::to_underlying(chosen)];
    if (target.unfinished >= limits_.threads_per_lane) {
        if (chosen != lane::read && queued() >= limits_.queued)
            return std::unexpected("Too many requests are waiting; try again later.");
    } else if (target.unfinished >= target.threads) {
        if (auto added = add_thread(target); !added && target.threads == 0) return added;
    }
    target.queue.push_back(std::move(job));
    ++target.unfinished;
    target.has_work.notify_one();
    return {};
}

bool handler_pool::is_busy() {
    const std::lock_guard lock(mutex_);
    return std::ranges::any_of(lanes_, [](const auto& each) { return each.unfinished > 0; });
}

std::size_t handler_pool::queued() const {
    std::size_t count = 0;
    for (const auto& each : lanes_) {
        if (&each == &lanes_[std::to_underlying(lane::read)]) continue;
        count += each.unfinished - std::min(each.unfinished, each.threads);
    }
    return count;
}

void handler_pool::serve(lane_state& own) {
    std::unique_lock lock(mutex_);
    while (true) {
        own.has_work.wait(lock, [&] { return is_stopping_ || !own.queue.empty(); });
        if (is_stopping_) return;
        const auto job = std::move(own.queue.front());
        own.queue.erase(own.queue.begin());
        lock.unlock();
        job();
        lock.lock();
        --own.unfinished;
    }
}

}  // namespace weir::connect::http
