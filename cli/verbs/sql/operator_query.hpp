// operator_query: the part of `weir sql` that runs joins, unions, ranks and windows once, on the
// operators of stateful transforms.
#pragma once

#include "cli/client/command.hpp"
#include "cli/verbs/sql/query_printer.hpp"
#include "cli/verbs/sql/time_travel.hpp"

namespace weir::cli::verbs {

struct operator_options {
    bool explains = false;  // runs the SQL as a view, and prints its operators instead of its rows
    std::optional<wanted_time> as_of = {};  // without it, the topics are read to their current ends
};

// Returns the exit code.
int run_operator_query(connect::data::stream_definition definition, const broker_choice& broker,
                       query_printer& printer, const operator_options& options);

}  // namespace weir::cli::verbs
