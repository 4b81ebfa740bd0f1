// moved_times: finds out whether an edit has changed the times of a stream's events. Closed windows
// stay closed, so such events would be counted twice or not at all. Pure.
//
// Another expression may give the same times, so the replay decides: it must arrive at the digest
// that each partition had before. After retention that is impossible, so the expression must be
// the same. If it is not known, the columns of the time and the largest time must be.
#pragma once

#include "transforms/views/dataflow.hpp"
#include "transforms/views/view_state.hpp"

namespace weir::transforms::views {

// After the first step of a plan.
void note_time_expressions(view_state& state);
// Before a rebuild: the loss if the time no longer reads one of those columns.
std::optional<data::change_loss> moved_times_loss(const view_state& state, std::size_t input);

// Before the input is read again.
void keep_former_times(view_state& state, std::size_t input);
void note_replayed_event(view_state& state, const dataflow& flow, std::size_t input);
// After the replay.
void compare_times(view_state& state);

// Empty if there is none.
std::string moved_times_problem(const view_state& state, std::size_t input);

}  // namespace weir::transforms::views
