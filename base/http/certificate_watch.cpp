#include "base/http/certificate_watch.hpp"

#include <condition_variable>
#include <mutex>

#include "base/log.hpp"
#include "base/time/clock.hpp"

namespace weir::base::http {

tls::expiry_notices certificate_notices(const tls::context& context, std::int64_t now_ms) {
    constexpr std::int64_t hour_ms = 3'600'000;
    constexpr std::int64_t own_notice_ms = hour_ms * 24 * 14;
    const auto found = context.validity_at(now_ms);
    auto out = tls::notices_of(found, "the HTTP port", now_ms, own_notice_ms);
    const auto left_ms = found.certificates.front().info.expires_ms - now_ms;
    if (left_ms > own_notice_ms) return out;
    // Operators may match this wording in their logs.
    out.lines.front() = fmt::format(
        "the certificate of the HTTP port {}; replacing its file needs no restart",
        left_ms <= 0 ? "has expired" : fmt::format("expires in {} h", left_ms / hour_ms));
    return out;
}

struct certificate_watch::state {
    void run();
    void warn_of_expiry();

    std::shared_ptr<tls::context> context;
    std::int64_t next_warning_ms = 0;
    std::mutex mutex;
    std::condition_variable changed;
    bool is_closed = false;
    bool is_reading = false;
    std::int64_t read_began_ms = 0;
};

void certificate_watch::state::warn_of_expiry() {
    const auto now_ms = wall_ms();
    if (now_ms < next_warning_ms) return;
    const auto found = certificate_notices(*context, now_ms);
    next_warning_ms = found.next_ms;
    for (const auto& line : found.lines)
        log_warn("{}", line);
}

void certificate_watch::state::run() {
    std::unique_lock lock(mutex);
    while (!changed.wait_for(lock, std::chrono::seconds(1), [this] { return is_closed; })) {
        is_reading = true;
        read_began_ms = steady_ms();
        lock.unlock();
        const auto reloaded = context->reload_if_changed();
        lock.lock();
        is_reading = false;
        changed.notify_all();
        if (is_closed) return;
        if (!reloaded) {
            log_warn("the HTTP port keeps its previous certificate: {}", reloaded.error());
        } else if (*reloaded) {
            log_info("the HTTP port has loaded a new certificate");
            next_warning_ms = 0;
        }
        warn_of_expiry();
    }
}

certificate_watch::certificate_watch(std::shared_ptr<tls::context> context)
    : state_(std::make_shared<state>()) {
    state_->context = std::move(context);
}

void certificate_watch::start() {
    state_->warn_of_expiry();
    thread_ = std::thread(&state::run, state_);
}

bool certificate_watch::is_hung() const {
    constexpr std::int64_t read_ms_max = 3000;
    const std::lock_guard lock(state_->mutex);
    return state_->is_reading && steady_ms() - state_->read_began_ms > read_ms_max;
}

certificate_watch::~certificate_watch() {
    if (!thread_.joinable()) return;
    std::unique_lock lock(state_->mutex);
    state_->is_closed = true;
    state_->changed.notify_all();
    const bool is_idle = state_->changed.wait_for(lock, std::chrono::seconds(1),
                                                  [this] { return !state_->is_reading; });
    lock.unlock();
    if (is_idle) {
        thread_.join();
    } else {
        thread_.detach();
    }
}

}  // namespace weir::base::http
