#include "broker/client/member.hpp"

#include <algorithm>
#include <exception>

#include "base/time/clock.hpp"
#include "broker/client/connections.hpp"
#include "broker/client/core/group_core.hpp"

namespace weir::broker::client {
namespace {

// The owner waits on the reader's sockets, so it looks for the member's responses at intervals.
// These grow with the time since the last request or response.
struct look_intervals {
    time_us min;
    time_us max;
};
constexpr look_intervals while_joining{1 * us_per_ms, 20 * us_per_ms};
constexpr look_intervals while_stable{10 * us_per_ms, 100 * us_per_ms};

constexpr time_us owner_absence_min = 50 * us_per_ms;
constexpr time_us give_up_interval = 200 * us_per_ms;
constexpr time_us leave_timeout = 2000 * us_per_ms;

}  // namespace

struct member::state {
    group_core core;
    connections network;
    time_us active_at = 0;  // the last request or response
    time_us served_at = 0;
    bool has_input = true;  // of the owner, since the last pump
    std::exception_ptr thrown;

    state(client_settings settings, group_settings group)
        : core(std::move(settings), std::move(group), base::steady_us()),
          network(core, [this](effects& step, const auto& frame) {
              if (frame || !step.actions.empty()) active_at = network.now();
          }) {}

    time_us due_at() const {
        if (has_input) return 0;
        if (!core.is_under_way()) return core.wake_at();
        const auto intervals = core.is_stable() ? while_stable : while_joining;
        const auto pause =
            std::clamp((network.now() - active_at) / 2, intervals.min, intervals.max);
        return std::min(core.wake_at(), network.now() + pause);
    }

    bool is_overdue() const {
        return !thrown && base::steady_us() - owner_absence_min >= std::max(due_at(), served_at);
    }

    // Responses come first: they may have arrived long before their deadlines.
    void work() {
        has_input = false;
        network.wait(0);
        network.settle();
    }

    outcome<offset_entries> await_call(time_us timeout, const std::function<bool()>& gives_up) {
        const auto is_done = [this] { return core.result().has_value(); };
        network.wait(0);
        for (auto left = timeout; left > 0; left -= give_up_interval) {
            if (network.drive(std::min(left, give_up_interval), is_done)) return *core.result();
            if (gives_up && gives_up()) break;
        }
        core.abandon_call();
        auto error = core.timeout_failure();
        error.kind = failure_kind::timed_out;
        return std::unexpected(std::move(error));
    }
};

member::member(client_settings settings, group_settings group)
    : state_(std::make_unique<state>(std::move(settings), std::move(group))) {}
member::~member() = default;

void member::subscribe(const std::vector<std::string>& topics) {
    state_->core.subscribe(topics);
    state_->has_input = true;
}

member::news member::serve() {
    auto& self = *state_;
    if (self.thrown) std::rethrow_exception(self.thrown);
    self.served_at = base::steady_us();
    self.core.note_poll(self.served_at);
    if (self.served_at >= self.due_at()) self.work();
    news out{.problems = self.core.take_problems(), .change = self.core.take_change()};
    if (auto refusal = self.network.take_refusal()) out.problems.push_back({std::move(*refusal)});
    return out;
}

void member::release() {
    state_->core.release();
    state_->has_input = true;
}

time_us member::patience() const {
    return std::max<time_us>(state_->due_at() - base::steady_us(), 0);
}

bool member::is_overdue() const {
    return state_->is_overdue();
}

void member::keep_alive() noexcept {
    auto& self = *state_;
    if (!self.is_overdue()) return;
    try {
        self.work();
    } catch (...) {
        self.thrown = std::current_exception();
    }
}

outcome<void> member::commit(offset_entries offsets, time_us timeout,
                             const std::function<bool()>& gives_up) {
    state_->core.commit(std::move(offsets));
    const auto done = state_->await_call(timeout, gives_up);
    if (!done) return std::unexpected(done.error());
    return {};
}

outcome<offset_entries> member::fetch_offsets(offset_entries partitions, time_us timeout) {
    state_->core.fetch_offsets(std::move(partitions));
    return state_->await_call(timeout, {});
}

void member::leave() {
    auto& self = *state_;
    if (self.thrown) return;
    // A response may have the member's id.
    self.network.wait(0);
    self.core.leave();
    (void)self.network.drive(leave_timeout, [&] { return self.core.has_left(); });
}

bool member::is_lost() const {
    return state_->core.is_lost();
}

std::string member::id() const {
    return state_->core.member_id();
}

std::int32_t member::generation() const {
    return state_->core.generation();
}

}  // namespace weir::broker::client
