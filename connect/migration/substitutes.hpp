// substitutes: replaces settings that the REST API refuses with their nearest counterpart. An
// import can do so, because the user reads its notes before anything runs. Pure.
#pragma once

#include "connect/migration/section.hpp"

namespace weir::connect::migration {

// Changes the given keys, and adds a note for each difference.
void substitute_settings(section& connector, const pipeline::reading_options& options);

}  // namespace weir::connect::migration
