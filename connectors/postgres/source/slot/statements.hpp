// statements: what is said to a server about slots and publications; also to a DBA who must say it.
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/source/options.hpp"

namespace weir::connectors::postgres {

// On a replication session; with `exported` its result names a snapshot.
std::string create_slot(const slot_settings& slot, std::int32_t server_version, bool exported);
// One that the session has for its exported snapshot alone, and that goes with it.
std::string create_slot_for_reading(std::string_view name, std::int32_t server_version);
// For messages: SQL that a DBA can run.
std::string drop_slot_statement(std::string_view name);
// START_REPLICATION of a publication from `from`, with all that the server offers.
std::string start_replication(const source_settings& settings, std::int32_t server_version,
                              std::string_view publication, lsn from);

// Of the logical messages that the heartbeat writes.
inline constexpr std::string_view heartbeat_prefix = "weir";

}  // namespace weir::connectors::postgres
