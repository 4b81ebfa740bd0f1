#include "tests/sim/world.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <tuple>

#include "base/crc32c.hpp"
#include "base/log.hpp"

namespace weir::sim {
namespace {

constexpr std::int64_t first_wall_ms = 1'700'000'000'000;
// Every event takes this long, so that a loop that only yields still sees time pass.
constexpr io::duration event_time = 1us;

constexpr auto is_later = [](const auto& one, const auto& other) {
    return std::tie(one.when, one.order) > std::tie(other.when, other.order);
};

class timer final : public io::timer {
  public:
    explicit timer(action what) : call(std::make_shared<action>(std::move(what))) {}
    ~timer() override { *call = nullptr; }

    std::shared_ptr<action> call;
};

class thread final : public io::call_queue {
  public:
    thread(world& in, process& of) : world_(in), process_(of) {}
    ~thread() override {
        while (!calls_->empty())
            run_next(*calls_);
    }

    void post(action call) override {
        calls_->push_back(std::move(call));
        last_ = std::max({last_, now(), process_.host.hangs_until}) +
                world_.between(10us, process_.host.disk_time / 2);
        world_.at(last_, &process_, nullptr, [calls = calls_] {
            if (!calls->empty()) run_next(*calls);
        });
    }
    io::time_point now() const override { return world_.now(); }

  private:
    static void run_next(std::deque<action>& calls) {
        auto call = std::move(calls.front());
        calls.pop_front();
        call();
    }

    world& world_;
    process& process_;
    std::shared_ptr<std::deque<action>> calls_ = std::make_shared<std::deque<action>>();
    io::time_point last_;
};

}  // namespace

io::duration world::between(io::duration low, io::duration high) {
    const auto span = static_cast<std::uint64_t>((high - low).count());
    return low + io::duration(static_cast<std::int64_t>(random_.below(span + 1)));
}

void world::at(io::time_point when, process* owner, io::shard* on, action call) {
    events_.push_back(
        {.when = when, .order = order_++, .owner = owner, .on = on, .call = std::move(call)});
    std::ranges::push_heap(events_, is_later);
}

void world::pause(process& whom, io::duration time) {
    if (std::exchange(whom.is_paused, true)) return;
    after(time, [this, &whom] {
        whom.is_paused = false;
        for (auto& [on, call] : std::exchange(whom.held, {}))
            dispatch(whom, on, std::move(call));
    });
}

bool world::run(io::time_point limit, const std::function<bool()>& is_done) {
    while (!is_done() && !events_.empty() && events_.front().when <= limit && now_ <= limit) {
        std::ranges::pop_heap(events_, is_later);
        auto next = std::move(events_.back());
        events_.pop_back();
        now_ = std::max(now_ + event_time, next.when);
        if (next.owner != nullptr) {
            dispatch(*next.owner, next.on, std::move(next.call));
        } else {
            next.call();
        }
    }
    if (is_done()) return true;
    now_ = std::max(now_, limit);
    return false;
}

void world::dispatch(process& owner, io::shard* on, action call) {
    if (owner.is_dead || owner.is_paused) {
        owner.held.emplace_back(on, std::move(call));
        return;
    }
    running_ = &owner;
    current_ = on;
    call();
    call = nullptr;
    if (log_file_ >= 0) relay_log(owner);
    after_event(owner);
    running_ = nullptr;
    current_ = nullptr;
}

void world::record(base::bytes_view sent) {
    const auto time = static_cast<std::uint64_t>(now_.time_since_epoch().count());
    trace_ = base::prng(trace_ ^ time ^ base::crc32c(sent)).next();
}

void world::say(const std::string& text) const {
    if (log_file_ < 0) return;
    fmt::print("{:9.4f} {}\n", seconds(), text);
    (void)std::fflush(stdout);
}

void world::tell_story() {
    base::configure_log({});
    log_file_ = ::memfd_create("log", 0);
    ::dup2(log_file_, STDERR_FILENO);
}

void world::relay_log(const process& of) {
    std::string text(static_cast<std::size_t>(::lseek(log_file_, 0, SEEK_CUR) - log_read_), '\0');
    if (text.empty()) return;
    log_read_ += ::pread(log_file_, text.data(), text.size(), log_read_);
    for (std::size_t at = 0, end = 0; (end = text.find('\n', at)) != text.npos; at = end + 1) {
        const auto behind_time = std::min(text.find(' ', at), end);
        say(fmt::format("  n{}{}", of.host.number, text.substr(behind_time, end - behind_time)));
    }
}

void world::fail(const std::string& text) const {
    fmt::print("after {:.4f} s: {}\n", seconds(), text);
    (void)std::fflush(stdout);
    ::_exit(1);
}

void shard::post(work call) {
    auto when = now();
    // A blocking call has its effect before its caller hears of it.
    if (world_.is_in_blocking_call()) {
        when += world_.between(10us, process_.host.disk_time / 2);
        when = last_from_threads_ = std::max(when, last_from_threads_);
    } else if (!is_current()) {
        when = last_from_shards_ = std::max(when + world_.between(1us, 200us), last_from_shards_);
    }
    world_.at(when, &process_, this, std::move(call));
}

std::int64_t shard::wall_ms() const {
    return first_wall_ms + io::to_ms(now()) + process_.host.clock_error_ms;
}

std::unique_ptr<io::timer> shard::call_at(io::time_point when, work call) {
    auto made = std::make_unique<timer>(std::move(call));
    world_.at(std::max(when, now()), &process_, this, [pending = made->call] {
        if (auto due = std::exchange(*pending, nullptr)) due();
    });
    return made;
}

std::unique_ptr<io::call_queue> shard::start_thread(const std::string& /*name*/) {
    return std::make_unique<thread>(world_, process_);
}

}  // namespace weir::sim
