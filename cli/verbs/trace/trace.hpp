// weir trace TOPIC KEY: follows one row through a pipeline.
#pragma once

#include "cli/verb.hpp"

namespace weir::cli::trace {

int run_trace(const arguments& given);

}  // namespace weir::cli::trace
