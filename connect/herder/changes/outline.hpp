// outline: what the former and the new definition of a component alone show of a change. Pure.
#pragma once

#include "connect/herder/changes/plan.hpp"
#include "connect/herder/offsets/offsets.hpp"

namespace weir::connect::changes {

// At least one side exists. Both have the same kind and type.
struct component_edit {
    std::optional<offsets::target> before = {};
    std::optional<offsets::target> now = {};
    bool is_reset = false;  // of `now`

    const offsets::target& latest() const { return now ? *now : *before; }
};

// "run `weir reset NAME`"
std::string reset_command(const pipeline::component& of);
bool writes_topic(const pipeline::component& transform, const std::string& topic);

// Of an edit of SQL that leaves its output mixed.
std::optional<effect> previous_results(const pipeline::component& before,
                                       const pipeline::component& now);
component_plan outline(const component_edit& edit);
// A transform is planned with the columns that its inputs have now. This corrects the plans of
// those whose input gets other SQL. `components` are those of the new file.
void doubt_readers(const std::vector<pipeline::component>& components,
                   std::vector<component_plan>& plans);

}  // namespace weir::connect::changes
