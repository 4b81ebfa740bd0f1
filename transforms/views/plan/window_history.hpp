// window_history: which windows a plan has, so that an edit can tell which ones are new. Pure.
#pragma once

#include <map>

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

// One text for each kind of window over a stream, and for the bounds of each interval join.
struct window_list {
    std::vector<std::string> fixed;   // tumble and hop
    std::vector<std::string> moving;  // their ends depend on the events

    bool is_empty() const { return fixed.empty() && moving.empty(); }
    std::ptrdiff_t session_count() const;
    bool operator==(const window_list&) const = default;
};

window_list windows_of(const plan& of);
// The definitions of the plan's windows that have published no results yet.
std::vector<std::string> added_windows(const plan& of, const window_list& before);
// The watermark up to which all `added` windows were published before an earlier edit removed them;
// no_time if one is new. It is no_time for a table too, whose rows that edit may have replaced.
std::int64_t published_until(const plan& of, const std::vector<std::string>& added,
                             const std::map<std::string, std::int64_t>& former);
// Gives each session and interval join the bounds under which its results were published, up to the
// watermark `closed_us`. A result that is a table needs none, because a rebuild replaces its rows.
void set_former_bounds(plan& of, const window_list& before, std::int64_t closed_us);
bool is_interval_join(const plan_node& node);
// The start of the earliest fixed window that is open at the watermark; INT64_MAX if there is none.
std::int64_t earliest_open_time(const plan& of, std::int64_t watermark_us);

}  // namespace weir::transforms::views
