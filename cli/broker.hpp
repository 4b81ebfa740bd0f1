// broker: the verb `weir broker`.
#pragma once

#include "cli/verb.hpp"

namespace weir::cli {

// weir broker [server.properties|FILE.toml]: runs a broker until it is told to stop.
int run_broker(const arguments& given);

}  // namespace weir::cli
