// options: the sink's option table and its parsed settings. Pure.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "connect/sdk/plugin.hpp"
#include "connectors/postgres/database/connection.hpp"

namespace weir::connectors::postgres {

struct target_name {
    std::string schema;
    std::string table;

    std::string text() const { return schema + "." + table; }
    std::string quoted() const;
    bool operator==(const target_name&) const = default;
};

// `schema` and `table` are those of a change event, and empty for other records.
struct record_origin {
    std::string_view topic;
    std::string_view schema = {};
    std::string_view table = {};
};

enum class key_mode : std::uint8_t { automatic, none, record_key, record_value, kafka };
enum class insert_mode : std::uint8_t { automatic, insert, upsert, update };
enum class evolution_mode : std::uint8_t { none, basic, full, tables, columns, mirror };
enum class topic_naming : std::uint8_t { flat, normalized, qualified };

struct sink_options {
    std::string name;
    std::vector<std::string> inputs = {};  // the option `from`; empty if the host does not pass it
    bool is_only_task = true;
    connection_options connection;
    target_name table;  // templates
    bool has_default_table = true;
    std::string state_schema;
    key_mode keys = key_mode::automatic;
    std::vector<std::string> key_fields;
    insert_mode inserts = insert_mode::automatic;
    evolution_mode evolution = evolution_mode::basic;
    topic_naming topic_names = topic_naming::flat;
    bool folds_names = false;
    bool deletes = true;
    bool truncates = true;
    bool skips_triggers = false;
    bool types_from_table = false;
    std::uint32_t batch_size = 0;
    std::vector<std::string> included;  // "column" or "topic:column"
    std::vector<std::string> excluded;
    std::vector<std::pair<std::string, std::string>> errors;  // option, reason
    bool keeps_marked_rows = false;
    bool uses_field_defaults = false;
    bool accepts_nul = false;
    bool is_datetime_utc = false;
    bool fills_record_columns = true;
    std::optional<std::string> placeholder = {};  // unavailable.value.placeholder
    // For a `table` without a schema; find_default_schema() sets the other two.
    bool uses_search_path = false;
    std::string default_schema = {};
    std::map<std::string, std::string> visible_tables = {};  // their schemas, if it is another one

    target_name target_of(const record_origin& origin) const;
    // The name that a table or column has in the target.
    std::string stored_name(std::string_view written) const;
    // The columns for a record's topic, partition and offset.
    std::vector<std::string> position_columns() const;
    bool writes(std::string_view topic, std::string_view column) const;
    // Whether records other than events replace the rows with their keys.
    bool replaces_rows() const;
    bool alters_tables() const {
        return evolution != evolution_mode::none && evolution != evolution_mode::tables;
    }
    bool creates_tables() const {
        return evolution != evolution_mode::none && evolution != evolution_mode::columns;
    }
    // Whether the option `table` can name a parent table. A parent has no topic to fill in.
    bool names_parents() const {
        return table.text().contains("{table}") && !table.text().contains("{topic}");
    }
    bool mirrors() const { return evolution == evolution_mode::mirror; }
    // Whether it renames, retypes and drops columns.
    bool follows_columns() const { return mirrors() || evolution == evolution_mode::full; }
    // Whether a key may have several rows, so that a created table gets no constraint on it.
    bool keeps_history() const {
        return inserts == insert_mode::insert && keys == key_mode::automatic;
    }
    bool guesses_keys() const {
        return inserts == insert_mode::automatic && keys == key_mode::automatic;
    }
    // Why the sink must not write to this table; empty if it may.
    std::string refusal_of(const target_name& target) const;
};

std::span<const sdk::option> sink_option_table();
sink_options read_sink_options(const sdk::settings& given);

// Postgres would silently truncate a longer name.
bool is_legal_name(std::string_view name);

}  // namespace weir::connectors::postgres
