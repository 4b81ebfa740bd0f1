// run_control: passes requests and status between the worker and one run of a task. Thread safe.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "connect/limits/threads.hpp"
#include "connect/worker/core/supervision.hpp"
#include "connect/worker/task/snapshot_calls.hpp"
#include "connect/worker/task/worker_options.hpp"

namespace weir::connect::worker {

// How long a task without input waits before it looks at requests again.
inline constexpr std::chrono::milliseconds idle_poll{100};

// Why a run ended.
struct run_end {
    core::end_kind how = core::end_kind::asked;
    std::string reason;
    std::optional<core::time_ms> backoff_ms = {};  // see core::event::ended
    bool is_denied = false;                        // by the cluster's access rules or policies
};
inline run_end asked() {
    return {};
}
inline run_end may_heal(std::string reason) {
    return {core::end_kind::may_heal, std::move(reason)};
}
inline run_end cannot_heal(std::string reason) {
    return {core::end_kind::cannot_heal, std::move(reason)};
}

class run_control : public std::enable_shared_from_this<run_control> {
  public:
    // The worker's side. The connector is told from a thread of its own: one that does not return
    // from that holds up nobody but itself.
    void ask_end() {
        {
            const std::lock_guard lock(mutex_);
            if (!ending_) ending_since_ = std::chrono::steady_clock::now();
            ending_ = true;
            if (interrupt_) interrupt_();
        }
        changed_.notify_all();
        is_connector_untold_ = has_connector_.load();
        retry_ask_end();
    }
    // Tells the connector if ask_end() could not start a thread for that.
    void retry_ask_end() {
        if (!is_connector_untold_) return;
        auto thread =
            limits::try_start_thread([self = shared_from_this()] { self->tell_connector(); });
        if (thread) thread->detach();
        is_connector_untold_ = !thread;
    }
    void pause(bool paused) {
        {
            const std::lock_guard lock(mutex_);
            paused_ = paused;
            if (interrupt_) interrupt_();
        }
        changed_.notify_all();
    }
    void give_up() { given_up_ = true; }

    // The run's side.
    bool is_ending() const { return ending_ || given_up_; }
    bool is_paused() const { return paused_; }
    // Nobody waits for this run any more: it lets go of everything as it is.
    bool is_given_up() const { return given_up_; }
    // The run must stop waiting for the cluster, so that it has closed its connector before it
    // would be abandoned.
    bool is_out_of_time(milliseconds stop_timeout) const {
        const std::lock_guard lock(mutex_);
        const auto spent = std::chrono::steady_clock::now() - ending_since_;
        return given_up_ || (ending_ && spent > stop_timeout / 3);
    }
    // Waits for `at_most`, or until it is asked to end, to pause or to go on.
    void wait(std::chrono::microseconds at_most) {
        std::unique_lock lock(mutex_);
        const bool paused = paused_;
        changed_.wait_for(lock, at_most, [&] { return ending_ || paused_ != paused; });
    }
    // Ends a wait for records when the run is asked to end, pause or resume. It must not block.
    void set_interrupt(std::function<void()> interrupt) {
        const std::lock_guard lock(mutex_);
        interrupt_ = std::move(interrupt);
    }
    // What tells the connector that it is to end; called at once if it is. Null: from now on there
    // is nobody to tell, and no call is under way.
    void on_ask_end(std::function<void()> request_stop) {
        const std::lock_guard lock(connector_mutex_);
        request_stop_ = std::move(request_stop);
        has_connector_ = request_stop_ != nullptr;
        if (ending_ && request_stop_) request_stop_();
    }

    // Why the connector is retrying, for the task's status; empty when it is not.
    void set_trouble(std::string what) {
        const std::lock_guard lock(mutex_);
        trouble_ = std::move(what);
    }
    // The same for writes to the cluster.
    void set_write_trouble(std::string what) {
        const std::lock_guard lock(mutex_);
        write_trouble_ = std::move(what);
    }
    // The same for an input that the task may not read.
    void set_read_trouble(std::string what) {
        const std::lock_guard lock(mutex_);
        read_trouble_ = std::move(what);
    }
    // The same for a part of the connector's work. A successful call does not clear it.
    void set_partial_trouble(std::string what) {
        const std::lock_guard lock(mutex_);
        partial_trouble_ = std::move(what);
    }
    std::string trouble() const {
        const std::lock_guard lock(mutex_);
        if (!write_trouble_.empty()) return write_trouble_;
        if (!read_trouble_.empty()) return read_trouble_;
        return trouble_.empty() ? partial_trouble_ : trouble_;
    }

    // The source cannot reach its input, so the task is shown as RESTARTING while it tries again.
    std::atomic<bool> is_blocked{false};
    // When the run called its connector, by base::steady_ms(); 0 outside such a call.
    std::atomic<std::int64_t> call_began_ms{0};
    // Set before the run begins: it is at work.
    std::function<void()> on_began;
    snapshot_calls snapshots;

  private:
    void tell_connector() {
        const std::lock_guard lock(connector_mutex_);
        if (request_stop_) request_stop_();
    }

    mutable std::mutex mutex_;
    std::string trouble_;
    std::string write_trouble_;
    std::string read_trouble_;
    std::string partial_trouble_;
    std::chrono::steady_clock::time_point ending_since_;
    std::mutex connector_mutex_;
    std::condition_variable changed_;
    std::function<void()> interrupt_;
    std::function<void()> request_stop_;
    std::atomic<bool> has_connector_{false};
    std::atomic<bool> is_connector_untold_{false};
    std::atomic<bool> ending_{false};
    std::atomic<bool> paused_{false};
    std::atomic<bool> given_up_{false};
};

inline std::uint64_t microseconds_since(std::chrono::steady_clock::time_point begin) {
    return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(
                                          std::chrono::steady_clock::now() - begin)
                                          .count());
}

}  // namespace weir::connect::worker
