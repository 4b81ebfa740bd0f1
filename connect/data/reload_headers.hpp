// reload_headers: the record headers with which a source marks a new snapshot of a table. Their
// value is the topic, as the connector names it, unless stated otherwise.
#pragma once

#include <string_view>

#include "connect/data/value.hpp"

namespace weir::connect::data {

// On the truncate event, if the table's rows have keys. The event itself has none.
inline constexpr std::string_view keyed_rows_header = "__weir.keyed";
// On the first row after that event unless it is a change, for readers whose transforms drop
// truncates. A sink of rows gets it on an empty record in place of the dropped event instead, with
// the topic after its routers.
inline constexpr std::string_view first_row_header = "__weir.reloaded";
// That header's value on the empty record, if the sink's routers choose a topic for each row.
inline constexpr std::string_view any_topic = "*";
// On each row of a back-fill with a condition.
inline constexpr std::string_view partial_load_header = "__weir.partial";
// On the first row of a back-fill of a table without a key, if no truncate event precedes it.
inline constexpr std::string_view keyless_load_header = "__weir.keyless";
// On the first row of a snapshot that starts over without a truncate event, if the table has a key.
inline constexpr std::string_view repeated_load_header = "__weir.repeated";
// On a change that precedes the first load of its table, or begins a table that needs none. Only in
// formats without definitions.
inline constexpr std::string_view early_change_header = "__weir.early";
// On the first row of each chunk of a back-fill that the source has begun itself. Its value lists
// the table's columns that records lack, one per line.
inline constexpr std::string_view excluded_header = "__weir.excluded";
// On the first row after an edit has hidden columns. Its value lists those that rules now mask,
// hash or truncate, one per line, and has `any_column` for a new step.
inline constexpr std::string_view masked_header = "__weir.masked";
inline constexpr std::string_view any_column = "*";
// For readers whose transforms drop definitions. On the first row after a definition that changes
// the older rows, its value lists those columns, one per line. In the first chunk of a back-fill
// of the whole table, it is `all_rows`.
inline constexpr std::string_view redefined_header = "__weir.redefined";
inline constexpr std::string_view all_rows = "\n";
// On a definition that may overtake the records of other topics, because no cut covers it.
inline constexpr std::string_view unordered_header = "__weir.unordered";
// As the last header of a record that Connect may have written before a takeover. The worker
// removes the header, and skips the record if the topic has it.
inline constexpr std::string_view maybe_written_header = "__weir.maybe_written";

// Whether a truncate event begins a snapshot. The event of a TRUNCATE statement has a transaction:
// a txId in Postgres, and the id of the server that ran it in MySQL.
inline bool begins_snapshot(const value& truncate) {
    const auto* source = find_field(truncate, "source");
    if (source == nullptr) return false;
    if (const auto* transaction = find_field(*source, "txId")) return is_null(*transaction);
    const auto* server = find_field(*source, "server_id");
    if (server == nullptr) return false;
    if (server->kind == WEIR_JSON) return text(*server) == "0";
    return server->kind == WEIR_INT64 && server->of.integer == 0;
}

}  // namespace weir::connect::data
