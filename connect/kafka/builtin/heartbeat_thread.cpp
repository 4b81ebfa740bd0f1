#include "connect/kafka/builtin/heartbeat_thread.hpp"

#include "connect/limits/threads.hpp"

namespace weir::connect::kafka::builtin {

std::shared_ptr<heartbeat_thread> heartbeat_thread::shared() {
    static std::mutex mutex;
    static std::weak_ptr<heartbeat_thread> running;
    const std::scoped_lock lock(mutex);
    auto out = running.lock();
    if (!out) running = out = std::make_shared<heartbeat_thread>();
    return out;
}

heartbeat_thread::heartbeat_thread() : thread_(limits::start_thread([this] { run(); })) {}

heartbeat_thread::~heartbeat_thread() {
    const std::scoped_lock lock(mutex_);
    is_ending_ = true;
    ended_.notify_all();
}

void heartbeat_thread::add(const std::shared_ptr<shared_member>& member) {
    const std::scoped_lock lock(mutex_);
    members_.push_back(member);
}

void heartbeat_thread::run() {
    constexpr std::chrono::milliseconds interval{100};
    std::unique_lock lock(mutex_);
    while (!ended_.wait_for(lock, interval, [this] { return is_ending_; })) {
        std::erase_if(members_, [](const auto& each) { return each.expired(); });
        std::erase_if(helpers_, [](const helper& each) { return each.is_done.load(); });
        try {
            member_list overdue;
            for (const auto& each : members_) {
                const auto member = each.lock();
                if (!member) continue;
                const auto access = member->try_lock();
                if (access && access->is_overdue()) overdue.push_back(each);
            }
            if (!overdue.empty()) start_helper(overdue);
        } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): the next turn retries
        }
    }
}

// A member that blocks holds up only its helper. The next turn finds the others still overdue.
void heartbeat_thread::start_helper(const member_list& overdue) {
    const auto serve = [overdue] {
        for (const auto& each : overdue) {
            const auto member = each.lock();
            if (!member) continue;
            if (const auto access = member->try_lock()) access->keep_alive();
        }
    };
    std::list<helper> added(1);
    auto thread = limits::try_start_thread([serve, &is_done = added.front().is_done] {
        serve();
        is_done = true;
    });
    if (!thread) return serve();
    added.front().thread = std::move(*thread);
    helpers_.splice(helpers_.end(), added);
}

}  // namespace weir::connect::kafka::builtin
