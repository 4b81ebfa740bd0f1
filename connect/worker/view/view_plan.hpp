// view_plan: what a definition of a stateful transform would do with the stored state, and
// discarding that state. Both work on any node, and block while they wait for the cluster.
//
// `setup` needs its options, component, control and metrics. The component must be linked to the
// others of its pipeline.
#pragma once

#include "connect/data/stateful_transform.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

struct view_forecast {
    // Why the run would fail, in its words. If it is set, `change` means nothing.
    std::string refusal = {};
    data::change_forecast change = {};
    std::string missing_inputs = {};  // the run would wait for these topics; separated by commas
    bool misfits_columns = false;     // the refusal is an error at a place in the SQL
};

// Changes nothing, so the former definition may be running. For SQL without state, it reports only
// a loss for the rows of a stored view. An error says why the cluster gives no answer.
std::expected<view_forecast, std::string> forecast_view(const task_setup& setup);

// The next run starts anew from the records that its inputs still have, and deletes the rows of its
// outputs that it does not compute again. Fences a run that is still active. It may be repeated.
// For SQL without state, it only deletes the rows that former SQL has left in the outputs.
// That comparison fails at `until`.
std::expected<void, std::string> reset_view(const task_setup& setup,
                                            std::chrono::steady_clock::time_point until);

}  // namespace weir::connect::worker
