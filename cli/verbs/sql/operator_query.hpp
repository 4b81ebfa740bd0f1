// operator_query: the part of `weir sql` that runs joins, unions, ranks and windows once, on the
// operators of stateful transforms.
#pragma once

#include "cli/client/command.hpp"
#include "cli/verbs/sql/query_printer.hpp"

namespace weir::cli::verbs {

// Reads the topics up to their current ends. Returns the exit code.
// `explains`: runs the SQL as a view, and prints its operators instead of its rows.
int run_operator_query(connect::data::stream_definition definition, const broker_choice& broker,
                       query_printer& printer, bool explains);

}  // namespace weir::cli::verbs
