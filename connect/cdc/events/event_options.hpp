// event_options: what events look like and where they go. Pure data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/text/avro_name.hpp"
#include "connect/cdc/rules/column_rules.hpp"
#include "connect/cdc/types/value_options.hpp"

namespace weir::connect::cdc {

enum class event_format : std::uint8_t { debezium, flat, exact };

// The keys and the topics' names of records: those of Weir's first release, which a source that
// began with it keeps, or Debezium's. The numbers are stored (slot/FORMAT.md).
enum class record_form : std::uint32_t { first_release = 1, debezium = 2 };

// What stands for a character that a topic's name may not have: _, or _u and its number.
enum class topic_letters : std::uint8_t { underscore, unicode };

// What a value that has no form in an event does: its row is a bad record, or it is null there.
enum class lost_value : std::uint8_t { refuse, warn, skip };

using base::adjusted_name;
using base::name_adjustment;

struct event_options {
    std::string prefix;    // topic.prefix: source.name, the beginning of schemas' names
    std::string database;  // source.db; known once there is a connection
    std::string topic = "{prefix}.{schema}.{table}";  // {prefix}, {database}, {schema}, {table}
    std::string delimiter = ".";                      // topic.delimiter
    record_form form = record_form::debezium;
    topic_letters letters = topic_letters::underscore;  // topic.naming.strategy
    event_format format = event_format::debezium;
    value_options values;
    toast_policy toast = toast_policy::placeholder;
    lost_value lost = lost_value::refuse;
    // With Avro, a version of a table has one key schema and one value schema (table_schema.hpp).
    // Whether the defaults of key and NOT NULL columns, and hashes beyond U+FFFF, are Debezium's.
    // They are part of the keys.
    bool has_debezium_defaults = true;
    bool fills_deletes = false;
    bool has_plain_keys = false;    // column rules do not apply to keys
    bool keeps_short_keys = false;  // no key_hash for a column that is too short to be truncated
    bool avro_keys = false;
    bool avro_values = false;
    bool tombstones = true;
    std::string skipped = "t";          // skipped.operations: letters of c u d t m
    bool skips_in_key_changes = false;  // `skipped` also applies to their delete and insert
    bool skip_unchanged = false;
    bool transaction_metadata = false;
    std::string transaction_topic;  // full names
    std::string heartbeat_topic;
    name_adjustment schema_names = name_adjustment::none;
    name_adjustment field_names = name_adjustment::none;
    std::vector<key_rule> keys;  // message.key.columns
    column_rules columns;
    // Replaces rules that would merge record keys or reveal a value in them; none: as in the row.
    std::optional<column_change> key_hash;
    bool checks_encoding = false;                        // the server does not guarantee UTF-8
    std::vector<std::string> message_prefixes_included;  // regular expressions
    std::vector<std::string> message_prefixes_excluded;

    bool hides_like_debezium() const { return has_plain_keys && format != event_format::exact; }
};

}  // namespace weir::connect::cdc
