// step_schedule: what the run of a stateful transform does next. Pure.
//
// Invariant: it publishes and takes events only while the tables are loaded and stand at a cut.
// Tables go first, so that lookups are current; events then get as much time as they have waited.
#pragma once

#include <cstdint>
#include <optional>

namespace weir::connect::worker::core {

struct input_state {
    bool is_within_step = false;  // the tables are between two cuts
    bool is_loaded = false;       // as of the last cut
    bool has_table_step = false;
    bool is_stop_next = false;  // that step begins a load, or follows a stop
    bool awaits_cut = false;    // records of tables have arrived before their step
    bool has_events = false;    // that may be taken now
    bool has_unfetched_events = false;
    std::int64_t backlog = 0;  // offsets of all inputs
    bool is_full = false;      // many results wait in memory
};

class step_schedule {
  public:
    enum class action : std::uint8_t {
        read,
        read_briefly,
        begin_step,
        take_rows,
        take_events,
        save,
        publish
    };

    step_schedule(std::int64_t commit_interval_ms, std::int64_t now_ms)
        : interval_ms_(commit_interval_ms), saved_at_ms_(now_ms), published_at_ms_(now_ms) {}

    action next(const input_state& input, std::int64_t now_ms);
    void on_input(std::int64_t now_ms);
    // Both at the end of the commit.
    void on_saved(std::int64_t now_ms);
    void on_published(std::int64_t now_ms);
    // Whether a long step should commit its progress.
    bool is_save_due(std::int64_t now_ms) const;

  private:
    bool is_publish_due(const input_state& input, std::int64_t now_ms) const;
    action choose_input(const input_state& input, std::int64_t now_ms);

    std::int64_t interval_ms_;
    std::int64_t saved_at_ms_;
    std::int64_t published_at_ms_;
    bool has_unsaved_input_ = false;
    std::optional<std::int64_t> unpublished_since_ms_;
    std::optional<std::int64_t> events_wait_since_ms_;
    std::int64_t events_until_ms_ = 0;
};

}  // namespace weir::connect::worker::core
