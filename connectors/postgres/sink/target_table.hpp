// target_table: what the catalog says about a table that the sink writes, and what is in the way.
#pragma once

#include <utility>

#include "connectors/postgres/database/session.hpp"
#include "connectors/postgres/sink/options.hpp"

namespace weir::connectors::postgres {

// The types whose text depends on more than the JSON value.
enum class type_family : std::uint8_t {
    other,
    number,
    decimal,
    json,
    jsonb,
    bytea,
    bit,
    varbit,
    date,
    time,
    timestamp,
    interval,
    hstore,
    shape
};

struct target_column {
    std::string name;
    std::string quoted;
    std::string declared_type;
    // Without domain and modifier: a cast to varchar(3) would truncate, an assignment fails.
    std::string cast_type;
    std::string equals = "=";                 // the operator, with its schema
    type_family family = type_family::other;  // of the element, for an array
    std::int32_t modifier = -1;
    bool is_array = false;
    bool is_required = false;
    bool has_default = false;
    bool is_generated = false;
    bool is_always_identity = false;
    std::string sequence;  // quoted; empty: none
    bool can_move_sequence = true;
    std::string owner;        // quoted: the topmost table that has the column, if it is inherited
    std::int64_t number = 0;  // attnum
    std::string base_type = {};        // `declared_type`, or a domain's base type with its modifier
    std::string collation = {};        // as SQL; empty: none, or the database's default
    bool is_nondeterministic = false;  // that collation

    // For a column of a relative, which must have the same type and collation.
    std::string declaration() const {
        return quoted + " " + declared_type + (collation.empty() ? "" : " COLLATE " + collation);
    }
};

struct unique_index {
    std::vector<std::string> columns;
    std::string constraint;  // its name, if it is one
    bool is_deferrable = false;
    // Of a partition's index that belongs to a constraint of a table above it: that table, quoted.
    std::string owner = {};
    bool is_primary = false;
};

// How the sink will write to a table.
struct table_use {
    std::vector<std::string> key;
    bool has_events = false;
};

struct target_table {
    target_name name;
    std::uint32_t id = 0;
    std::string version;    // see read_table_version()
    std::string reference;  // for UPDATE, DELETE and SELECT: ONLY keeps inheriting tables apart
    std::string role;       // the sink's, quoted
    std::string database;   // quoted
    std::vector<target_column> columns;
    std::vector<unique_index> unique_indexes;
    std::vector<std::string> missing_grants;
    // Foreign keys from or to the table that cannot wait for the commit, and those of them that
    // change other tables when a row is deleted.
    std::vector<std::string> strict_foreign_keys;
    std::vector<std::string> cascading_foreign_keys;
    std::vector<std::string> triggers;          // of the user, enabled
    std::vector<std::string> always_triggers;   // ENABLE ALWAYS
    std::vector<std::string> replica_triggers;  // ENABLE REPLICA
    std::string root;                           // quoted, if the table is a partition
    bool has_children = false;                  // by inheritance
    bool is_partitioned = false;
    bool is_unlogged = false;
    bool is_table = true;  // not a view or a foreign table
    bool is_owned = true;
    bool uses_schema = true;
    bool has_rules = false;
    bool hides_rows = false;

    std::optional<std::size_t> index_of(std::string_view column) const;
    // An index that makes the key unique.
    const unique_index* index_for(const std::vector<std::string>& key) const;
    const unique_index* primary_key() const;
    bool has_index_for(const std::vector<std::string>& key) const;
    // The quoted table in which the column must be altered.
    std::string owner_of(const target_column& column) const {
        return column.owner.empty() ? name.quoted() : column.owner;
    }

    // Quoted: the root of a partition, or a table that it inherits from. Empty if there is none.
    std::string top() const;

    // Each text ends with its remedy.
    std::vector<std::string> obstacles(const table_use& use, const sink_options& options) const;
    std::string foreign_key_obstacle(const std::vector<std::string>& names) const;
    std::string sequence_obstacle(const target_column& column) const;
    // The remedy to append to a "permission denied" from a write; may be empty.
    std::string grant_for(std::string_view error) const;
};

std::string quoted_list(const std::vector<std::string>& names);

// Nothing if there is no such table.
database_result<std::optional<target_table>> read_target_table(sql_session& on,
                                                               const target_name& name);
// A text that changes when the table is replaced, or its columns, owner or grants change.
database_result<std::string> read_table_version(sql_session& on, const target_name& name);
// Fails with the GRANT that the role needs to use the schema, or to create it and tables in it.
enum class schema_right : std::uint8_t { use, create };
database_result<void> check_schema_right(sql_session& on, const std::string& schema,
                                         schema_right right);

// An error that the sink found itself, and that lasts until somebody changes the target.
inline std::unexpected<database_error> obstacle(std::string text) {
    return std::unexpected(database_error{.sqlstate = "55000", .text = std::move(text)});
}

}  // namespace weir::connectors::postgres
