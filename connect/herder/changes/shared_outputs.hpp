// shared_outputs: what it means that a component begins or ceases to write a topic or a table that
// another one writes too. Pure.
#pragma once

#include "connect/herder/changes/plan.hpp"
#include "connect/pipeline/stale_readers.hpp"

namespace weir::connect::changes {

struct writer_edit {
    const pipeline::component* before = nullptr;  // null if it is added
    const pipeline::component* now = nullptr;     // null if it is removed
};

// `all` are the components after the edit.
void add_shared_outputs(const pipeline::component_list& all, const writer_edit& edit,
                        component_plan& into);

}  // namespace weir::connect::changes
