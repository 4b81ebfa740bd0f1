// operator_query: the part of `weir sql` that runs joins, unions, ranks and windows once, on the
// operators of stateful transforms.
#pragma once

#include "cli/pipeline_tools/command.hpp"
#include "cli/pipeline_tools/query_printer.hpp"

namespace weir::cli::pipeline_tools {

// Reads the topics up to their current ends. Returns the exit code.
int run_operator_query(connect::data::stream_definition definition, const broker_choice& broker,
                       query_printer& printer);

}  // namespace weir::cli::pipeline_tools
