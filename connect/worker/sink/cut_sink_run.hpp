// cut_sink_run: one run of a sink that stores its offsets with its data (weir_sink_wish.cuts).
// Belongs to the thread of the run.
//
// Invariant: the connector commits only at the end of a step, or within records that have no cuts,
// and only when the dead letters before that point are durable.
#pragma once

#include "connect/worker/sink/record_decoder.hpp"
#include "connect/worker/task/plugin_task.hpp"

namespace weir::connect::worker {

// The plugin's task has been created, with this wish.
run_end run_cut_sink(const task_setup& setup, sink_plugin& plugin, record_decoder& decoder,
                     weir_sink_wish wish);

}  // namespace weir::connect::worker
