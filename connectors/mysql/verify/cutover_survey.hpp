// cutover_survey: what `weir cutover` needs to know about the server. Blocks.
#pragma once

#include "base/json/value.hpp"
#include "connectors/mysql/server/session.hpp"
#include "connectors/mysql/source/findings.hpp"

namespace weir::connectors::mysql::verify {

// Fails on a replica, whose rows and counters may be behind those of its primary. `was_replica`
// is that of the source's position.
result<> check_primary(session& server, bool was_replica);

// These return the `definition` and the `cutover` of connect/cdc/verify/README.md.
result<base::json::value> survey_table(session& server, const table_name& name,
                                       const table_definition& table);
// `copied` is sorted.
result<base::json::value> survey_server(session& server, const connection_settings& login,
                                        const std::vector<table_name>& copied,
                                        const std::vector<std::string>& views,
                                        std::span<const finding> patterns);

}  // namespace weir::connectors::mysql::verify
