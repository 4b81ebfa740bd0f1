// broker: the verb `weir broker`.
#pragma once

#include "cli/verb.hpp"

namespace weir::cli {

// weir broker [server.properties|FILE.toml]: runs a broker until a signal stops it.
int run_broker(const arguments& given);

}  // namespace weir::cli
