// check: what `weir check` finds: settings that cannot be right, and with reach what the server
// says of version, wal_level, slots, grants, publication and tables. Each problem says what to do.
#pragma once

#include <string>

#include "connect/sdk/settings.hpp"
#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/database/failure.hpp"
#include "connectors/postgres/source/options.hpp"
#include "connectors/postgres/source/publication/findings.hpp"

namespace weir::connectors::postgres {

// The whole of it, as weir_source.check; opens a session of its own if `reach`.
void check_source(const sdk::settings& given, bool reach, sdk::problems& into);

}  // namespace weir::connectors::postgres
