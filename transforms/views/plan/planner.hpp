// planner: the plan of a transform's statements, for what is known of their inputs. Pure.
#pragma once

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

// `shapes` has all topics that the statements read.
result<std::unique_ptr<plan>> make_plan(std::span<const sql::select_statement> statements,
                                        plan_options options, std::span<const input_shape> shapes);

// Two plans of the same statements can share their state if this text is equal.
std::string layout_text(const plan& of);

}  // namespace weir::transforms::views
