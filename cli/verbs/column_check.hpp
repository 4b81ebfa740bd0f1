// column_check: checks the columns and types in the SQL of transforms against the latest records of
// their topics.
#pragma once

#include "connect/pipeline/reader.hpp"

namespace weir::cli {

// Adds errors and warnings to `of`, and returns a note for each topic that could not be sampled.
// The pipeline's own broker is asked if it runs; an external cluster only with `connect`.
std::vector<std::string> check_columns(connect::pipeline::reading& of, bool connect);

}  // namespace weir::cli
