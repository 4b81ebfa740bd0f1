// check: what `weir check` finds: settings that cannot be right, and with reach what the server
// says of version, wal_level, slots, grants, publication and tables. Each problem says what to do.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "connect/sdk/settings.hpp"
#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/source/options.hpp"
#include "connectors/postgres/source/publication/findings.hpp"

namespace weir::connectors::postgres {

inline constexpr std::int32_t oldest_version = 130000;

// The whole of it, as weir_source.check; opens a session of its own if `reach`.
void check_source(const sdk::settings& given, bool reach, sdk::problems& into);

// What was read from a server, to be judged without one. Pure.
struct server_survey {
    server_facts server;
    user_rights rights;
    std::vector<slot_facts> slots;
    std::optional<publication_facts> publication;
    std::vector<table_facts> tables;  // that are captured
    std::vector<std::string> globs_without_table;
};
std::vector<finding> judge(const source_settings& settings, const server_survey& found);

// Why a session could not be opened, with what to do.
std::string explain(const database_error& error);

}  // namespace weir::connectors::postgres
