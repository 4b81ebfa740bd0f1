// supervision: decides when a task is started, stopped, restarted or abandoned, using the states of
// Kafka Connect. Pure: step(event) -> effects, with the time in the event.
//
// After a temporary error the task restarts in 1 s, 2 s, 4 s ... 60 s, without limit. After a
// permanent error it is FAILED until a user restarts it. A task has at most one run at a time. A
// run that does not stop in time is abandoned; the task is then FAILED, as the run may be active.
// A task that lacks room or an input column is FAILED too, but is tried again without a user.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace weir::connect::worker::core {

using time_ms = std::int64_t;

enum class task_state : std::uint8_t { unassigned, running, paused, stopped, failed, restarting };
// "RUNNING": as Connect's REST writes it.
std::string_view state_name(task_state state);

// How a run of a task ended.
enum class end_kind : std::uint8_t {
    asked,               // because it was asked to
    may_heal,            // trouble that may go away
    cannot_heal,         // until somebody changes something
    lacks_prerequisite,  // a thread, descriptors, memory or a column; FAILED, but retried
    postponed,           // it was not started yet; that is no problem
};

namespace event {
struct run_asked {
    time_ms now = 0;
};
struct pause_asked {
    time_ms now = 0;
};
struct stop_asked {
    time_ms now = 0;
};
// From whatever state, FAILED too; a paused or stopped task stays that.
struct restart_asked {
    time_ms now = 0;
};
// The run that was launched last is at work.
struct began {
    time_ms now = 0;
};
struct ended {
    time_ms now = 0;
    end_kind how = end_kind::asked;
    std::string reason;
    // Set by a task that retries by restarting, and so knows better when to try again.
    std::optional<time_ms> backoff_ms = {};
};
struct tick {
    time_ms now = 0;
};
}  // namespace event
using event_type = std::variant<event::run_asked, event::pause_asked, event::stop_asked,
                                event::restart_asked, event::began, event::ended, event::tick>;

enum class effect : std::uint8_t {
    launch,   // a run begins
    ask_end,  // the run is asked to end
    pause,    // the run is told to wait
    resume,   // the run is told to go on
    give_up,  // the run is left to itself: nothing that it says counts any more
};

struct supervision_options {
    time_ms backoff_min_ms = 1000;
    time_ms backoff_max_ms = 60000;
    time_ms end_timeout_ms = 10000;
};

class supervision {
  public:
    explicit supervision(supervision_options options) : options_(options) {}

    std::vector<effect> step(const event_type& what);

    task_state state() const { return state_; }
    // Why it is FAILED or RESTARTING; empty otherwise.
    const std::string& reason() const { return reason_; }
    // Whether a run is there.
    bool is_present() const { return present_; }
    // When a tick is due.
    std::optional<time_ms> deadline() const;

  private:
    enum class goal : std::uint8_t { run, pause, stop };
    using effects = std::vector<effect>;

    effects on(const event::run_asked& what);
    effects on(const event::pause_asked& what);
    effects on(const event::stop_asked& what);
    effects on(const event::restart_asked& what);
    effects on(const event::began& what);
    effects on(const event::ended& what);
    effects on(const event::tick& what);

    bool awaits_user() const { return state_ == task_state::failed && !lacks_prerequisite_; }
    effects launch();
    effects ask_end(time_ms now);
    void rest(time_ms now, const event::ended& what);

    supervision_options options_;
    goal goal_ = goal::stop;
    task_state state_ = task_state::unassigned;
    std::string reason_;
    bool present_ = false;
    bool lacks_prerequisite_ = false;   // why the last run ended
    bool again_ = false;                // when the run has ended
    std::optional<time_ms> end_by_;     // asked to end
    std::optional<time_ms> launch_at_;  // after a backoff
    std::optional<time_ms> began_at_;   // of this run
    time_ms backoff_ms_ = 0;            // the last one
};

}  // namespace weir::connect::worker::core
