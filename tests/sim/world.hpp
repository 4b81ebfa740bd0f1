// world: simulated time, and the processes, shards and threads that run in it on one real thread.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/prng.hpp"
#include "broker/io/shard.hpp"

namespace weir::sim {

namespace io = broker::io;
using namespace std::chrono_literals;
using action = std::move_only_function<void()>;

// What outlives the processes of a host. Host 0 has the clients.
struct host_state {
    int number = 0;
    std::int64_t clock_error_ms = 0;
    io::duration disk_time = 1ms;  // the longest that a blocking call takes
    io::time_point hangs_until;    // no blocking call begins before
};

struct process {
    host_state& host;
    bool is_dead = false;
    bool is_paused = false;
    // Not run yet. A dead process keeps them forever, because it must not run destructors either.
    std::deque<std::pair<io::shard*, action>> held = {};
};

class world {
  public:
    explicit world(std::uint64_t seed) : random_(seed) {}

    io::time_point now() const { return now_; }
    double seconds() const { return std::chrono::duration<double>(now_ - epoch).count(); }
    base::prng& random() { return random_; }
    bool chance(std::uint64_t percent) { return random_.below(100) < percent; }
    io::duration between(io::duration low, io::duration high);

    // `owner` and `on` are null for events of the scenario, and `on` is for blocking calls.
    void at(io::time_point when, process* owner, io::shard* on, action call);
    void after(io::duration delay, action call) {
        at(now_ + delay, nullptr, nullptr, std::move(call));
    }
    void pause(process& whom, io::duration time);
    // Runs events until `is_done`, or until `limit`. Returns `is_done()`.
    bool run(io::time_point limit, const std::function<bool()>& is_done);
    const io::shard* current() const { return current_; }
    bool is_in_blocking_call() const { return running_ != nullptr && current_ == nullptr; }

    // Called after each event of a process.
    std::function<void(process&)> after_event = [](process&) {};

    // The trace is a hash of all that was sent, and when.
    void record(base::bytes_view sent);
    std::uint64_t trace() const { return trace_; }
    // Prints a line of the story, if it is wanted.
    void say(const std::string& text) const;
    // Also prints what the nodes log, with the simulated time and the host.
    void tell_story();
    // Ends this run.
    [[noreturn]] void fail(const std::string& text) const;

  private:
    static constexpr io::time_point epoch = io::time_point(1000h);
    struct event {
        io::time_point when;
        std::uint64_t order = 0;
        process* owner = nullptr;
        io::shard* on = nullptr;
        action call;
    };

    void dispatch(process& owner, io::shard* on, action call);
    void relay_log(const process& of);

    base::prng random_;
    io::time_point now_ = epoch;
    std::vector<event> events_;  // a heap
    std::uint64_t order_ = 0;
    process* running_ = nullptr;
    io::shard* current_ = nullptr;
    std::uint64_t trace_ = 0;
    int log_file_ = -1;
    std::int64_t log_read_ = 0;
};

class shard final : public io::shard {
  public:
    shard(world& in, process& of) : world_(in), process_(of) {}

    void post(work call) override;
    bool is_current() const override { return world_.current() == this; }
    io::time_point now() const override { return world_.now(); }
    std::int64_t wall_ms() const override;
    std::unique_ptr<io::timer> call_at(io::time_point when, work call) override;
    std::unique_ptr<io::call_queue> start_thread(const std::string& name) override;

    process& owner() const { return process_; }

  private:
    world& world_;
    process& process_;
    io::time_point last_from_shards_;
    io::time_point last_from_threads_;
};

}  // namespace weir::sim
