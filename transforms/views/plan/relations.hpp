// relations: derives what each node yields (a table or a stream, its window, its key) and refuses
// what has no meaning for it. docs/VIEWS.md has the rules. Pure.
#pragma once

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

// May add nodes above `place`.
result<void> derive_relation(plan& in, plan_node*& place);

// Before derive_relation(): `time` is used as an event time.
void assume_streams(plan& in, const plan_node& node, const expression& time);
// Whether it is an expansion that may yield several rows for one.
bool multiplies_rows(const plan_node& node);
// Makes `time` move the watermark.
plan_node& add_event_time(plan& in, plan_node*& place, slot time, int at);
// Orders the rows by the key that it prefers.
void break_ties_by_key(relation& of);
std::unexpected<sql::problem> refuse_missing_window(const plan_node& node);

}  // namespace weir::transforms::views
