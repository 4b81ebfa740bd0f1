// numeric_check: lets a sink with typed columns name the captured decimals that it cannot type.
#pragma once

#include "connect/pipeline/reader.hpp"
#include "connect/plugin/catalogue.hpp"

namespace weir::cli {

// Adds warnings to `of`. Connects to the database of each source that such a sink reads.
void check_numerics(connect::pipeline::reading& of, const connect::plugin::catalogue& connectors);

}  // namespace weir::cli
