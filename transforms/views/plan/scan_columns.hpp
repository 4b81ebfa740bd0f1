// scan_columns: the columns of one topic in FROM. Pure.
#pragma once

#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

// Makes `scan` read the topic, and returns the names that it provides.
result<sql::from_table> bind_scan(plan& into, plan_node& scan, const std::string& topic);
// A key column or a system column, which every topic has.
slot scan_slot(plan_node& scan, const std::string& name);

// A name such as _before.amount is one column with two parts.
std::vector<std::string> name_parts(const std::string& name);
// Whether it is a part of the record or of its envelope, rather than a member of the row.
bool is_system_name(std::string_view name);

}  // namespace weir::transforms::views
