// substitutes: replaces settings that the REST API refuses with their nearest counterpart. An
// import can do so, because the user reads its notes before anything runs. Pure.
#pragma once

#include "connect/configs/migration/section.hpp"

namespace weir::connect::migration {

// Changes the given keys, and adds a note for each difference. `version` is Debezium's, or empty.
void substitute_settings(section& connector, std::string_view version,
                         const pipeline::reading_options& options);

}  // namespace weir::connect::migration
