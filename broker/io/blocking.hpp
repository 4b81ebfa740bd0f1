// blocking_thread: a named thread for calls that block (fdatasync, removal of large files).
// Work is done in order of posting. Its destructor finishes what was posted, then joins.
#pragma once

#include <coroutine>
#include <functional>
#include <memory>
#include <string>

#include "broker/io/shard.hpp"

namespace weir::broker::io {

class blocking_thread {
  public:
    explicit blocking_thread(const std::string& name);
    // A thread that `home` provides.
    blocking_thread(shard& home, const std::string& name) : queue_(home.start_thread(name)) {}
    // For rare work of a running node. If the process has no thread left, calls run in post().
    static blocking_thread or_shard(shard& home, const std::string& name);

    // Thread safe. `call` posts its outcome back to the shard that wants it.
    void post(std::move_only_function<void()> call) { queue_->post(std::move(call)); }
    // Thread safe.
    time_point now() const { return queue_->now(); }

  private:
    explicit blocking_thread(std::unique_ptr<call_queue> queue) : queue_(std::move(queue)) {}

    std::unique_ptr<call_queue> queue_;
};

// co_await run_blocking(home, thread, call): runs `call()` on the thread and resumes on `home`.
template <class Call>
class run_blocking {
  public:
    run_blocking(shard& home, blocking_thread& on, Call call)
        : home_(home), on_(on), call_(std::move(call)) {}

    bool await_ready() const { return false; }
    void await_suspend(std::coroutine_handle<> waiting) {
        on_.post([this, waiting] {
            call_();
            home_.post([waiting] { waiting.resume(); });
        });
    }
    void await_resume() const {}

  private:
    shard& home_;
    blocking_thread& on_;
    Call call_;
};

}  // namespace weir::broker::io
