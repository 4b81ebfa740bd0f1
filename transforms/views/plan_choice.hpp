// plan_choice: chooses the plan for the SQL and the shapes of its inputs, and compares it with the
// stored state. Pure.
#pragma once

#include "transforms/views/rebuild_rules.hpp"

namespace weir::transforms::views {

// `running` is the present plan, or null.
result<std::unique_ptr<plan>> choose_plan(const view_definition& definition,
                                          const view_state& state, const plan* running);
// For the first record of an input, which is an unwrapped row that was taken for an event.
void prefer_table(const view_definition& definition, view_state& state, std::size_t input,
                  const input_record& first);

// The operators' state fits each plan that has the same layout.
std::string layout_of(const view_state& state, const plan& of);
// Each column of its inputs that has a default, followed by that value.
name_list defaults_of(const view_state& state, const plan& of);

// State of an earlier release that needs a rebuild although its layout fits.
bool is_blocked_by_early_errors(view_state& state);
bool lacks_spellings(const view_state& state);

}  // namespace weir::transforms::views
