// tool: the verb `weir tool`.
#pragma once

#include "cli/verb.hpp"

namespace weir::cli {

// weir tool NAME ...: one of Kafka's command line tools; weir tool --install DIR: links to all.
int run_tool_verb(const arguments& given);

}  // namespace weir::cli
