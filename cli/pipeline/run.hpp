// run: the verb `weir run`.
#pragma once

#include "cli/verb.hpp"

namespace weir::cli {

// weir run [FILE|DIR]: runs a pipeline until a signal stops it.
int run_pipeline(const arguments& given);

}  // namespace weir::cli
