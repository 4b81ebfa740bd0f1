// rebuild_rules: whether a rebuild may replace the operators' state, and what it loses. These
// functions change nothing, so a refused edit can be undone. Pure.
#pragma once

#include "transforms/views/view_state.hpp"

namespace weir::transforms::views {

using loss_list = std::vector<data::change_loss>;

struct rebuild_cause {
    std::string text = "an earlier rebuild has not finished";
    bool is_asked = true;  // by an edit or by on_gap, and not by a record
};

// For a flow of the running plan.
result<loss_list> judge_rebuild(const view_state& state, const dataflow& flow,
                                const rebuild_cause& cause);
// The result needs the records of the partition from `offset` on, which retention has removed.
result<data::change_loss> judge_gap(const view_state& state, const partition_state& partition,
                                    std::int64_t offset);
// The inputs whose records the state includes now, but will not after a rebuild.
name_list discarded_inputs(const view_state& state);
// What has happened to an input since a plan was made.
std::string describe_change(const input_use& before, const input_shape& now);

}  // namespace weir::transforms::views
