// statements: what is said to a server about slots and publications; also to a DBA who must say it.
// Pure.
#pragma once

#include <chrono>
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
std::string drop_slot(std::string_view name);  // SQL
// SQL that ends a WAL sender of this user and application if its client has been silent for so
// long. It then returns a row.
std::string end_silent_sender(std::int64_t pid, std::chrono::milliseconds silence);
// START_REPLICATION of a publication from `from`, with all that the server offers.
std::string start_replication(const source_settings& settings, std::int32_t server_version,
                              std::string_view publication, lsn from);

// pg_logical_emit_message(): a transaction that changes nothing, which the stream brings back.
std::string heartbeat_statement();
inline constexpr std::string_view heartbeat_prefix = "weir";

}  // namespace weir::connectors::postgres
