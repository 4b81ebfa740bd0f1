// table_comparison: finds and reports the rows in which a table and its copy differ. Blocks.
#pragma once

#include "base/json/value.hpp"
#include "connectors/postgres/verify/catch_up.hpp"
#include "connectors/postgres/verify/table_plan.hpp"

namespace weir::connectors::postgres::verify {

// The JSON object of a line of `weir verify`.
base::json::value finding_about(const sourced_table& table, std::string_view kind,
                                std::string_view message = {});

// Ends with a summary, unless it fails.
database_result<void> compare_rows(const compared_servers& servers, catch_up& sink,
                                   const sourced_table& table, const table_plan& plan);

}  // namespace weir::connectors::postgres::verify
