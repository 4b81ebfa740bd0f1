// outline: the columns and key that a topic's records need, from a definition event or from the
// types of a row. Pure.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/json/value.hpp"
#include "connect/data/column_types.hpp"
#include "connectors/postgres/model/table_part.hpp"
#include "connectors/postgres/sink/options.hpp"

namespace weir::connectors::postgres {

// Whether a column's collation takes different texts for equal.
enum class nondeterminism : std::uint8_t {
    none,
    later,  // the source's catalog says so, but the rows that follow may be older
    now
};

// How a column differs from the last definition of the same source table.
enum class column_ddl : std::uint8_t {
    unknown,
    none,
    added,
    renamed,
    replaced  // another column has had its name
};

struct outline_column {
    std::string name;
    std::string type;
    std::int64_t number = 0;     // attnum in the source; 0: unknown
    std::string base = {};       // of a domain
    std::string collation = {};  // as SQL; empty: the default
    std::string enum_name = {};
    std::vector<std::string> labels = {};
    std::optional<std::string> missing = {};  // the value in rows that are older than the column
    bool is_required = false;
    bool is_hidden = false;                 // the source masks, hashes or truncates it
    std::vector<std::string> aliases = {};  // of an Avro field: its names in older records
    bool is_absent = false;                 // earlier records had it, but the last ones did not
    std::string successor = {};             // if it is absent: see column_history::successors
    bool is_required_in_root = false;
    nondeterminism nondeterministic = nondeterminism::none;
    // Without `exact`, `type` has no modifier. The encoding may show the digits after the point.
    std::optional<std::int16_t> digits = {};
    column_ddl change = column_ddl::unknown;  // only while its definition is being applied

    const std::string& base_type() const { return base.empty() ? type : base; }
    // A domain may be replaced by another of the same name.
    bool has_type_of(const outline_column& other) const {
        return type == other.type && base == other.base;
    }
};

// A parent of the outline's table, by partitioning or by inheritance.
struct outline_parent {
    std::int64_t id = 0;
    target_name name;               // in the source
    std::string partitioning = {};  // RANGE (day); empty for inheritance
    std::string bound = {};         // of the table directly below
    std::vector<std::string> key = {};
    std::string primary_key_name = {};
    std::optional<target_name> wanted_name = {};  // while it is displaced, and has another `name`

    bool operator==(const outline_parent&) const = default;
    target_name target(const sink_options& options) const {
        return options.target_of({"", name.schema, name.table});
    }
};

struct table_outline {
    std::int64_t id = 0;    // the source table's OID
    bool is_exact = false;  // from a definition; otherwise types are coarse
    bool has_nullable_key = false;
    bool is_view = false;  // of the rows of a transform
    std::vector<std::string> key;
    std::vector<outline_column> columns;
    // Set if the source's primary key differs from `key`. The list is empty if the source has no
    // primary key, or if one of its columns is hidden.
    std::optional<std::vector<std::string>> primary_key = {};
    std::string primary_key_name = {};
    target_name parent = {};  // of a partition
    std::string bound = {};   // FOR VALUES ...; empty: not a partition
    // No record of another topic can overtake the definition (connect/worker/FORMAT.md,
    // "Barriers").
    bool is_ordered = false;
    std::optional<std::vector<outline_parent>> parents = {};  // from the direct one up, if known
    std::vector<outline_parent> last_parents = {};  // otherwise those of an earlier definition
    std::optional<std::vector<table_part>> parts = {};
    std::vector<std::int64_t> omitted = {};  // attnums of columns that the source leaves out
    // The OIDs of former siblings, each with the number of parents that it has kept.
    std::map<std::int64_t, std::size_t> former_siblings = {};
    std::vector<std::int64_t> dropped_parents = {};  // of other tables
    std::string server = {};        // of a partition: the header __weir.origin, which the sink adds
    bool repairs_siblings = false;  // a back-fill of all partitions follows
    bool awaits_siblings = false;   // it must not be attached before their next definitions
    bool is_first_partition = false;  // so no definition has shown the root's changes
    bool replaces_rows = false;       // a key column is new, so a truncate and a back-fill follow

    std::span<const outline_parent> known_parents() const {
        return parents ? *parents : last_parents;
    }
    const outline_column* find(std::string_view name) const;
    bool has_primary_key() const {
        return primary_key ? !primary_key->empty() : !key.empty() && !has_nullable_key;
    }
};

// Whether a column that both have differs in its type.
bool has_other_types(const table_outline& one, const table_outline& other);

// Reads the member `definition` of an event, or what outline_json() wrote.
std::expected<table_outline, std::string> read_outline(const base::json::value& definition);
// For an outline that is not exact.
std::string outline_json(const table_outline& outline);
// A new name for each column; an empty one removes the column.
using column_renames = std::map<std::string, std::string>;
std::string with_renamed_columns(const std::string& definition, const column_renames& names);
// With only the nearest `count` parents.
std::string with_fewer_parents(const std::string& definition, std::size_t count);
std::string with_last_parents(const std::string& definition, const std::string& earlier);
std::string with_renamed_parent(const std::string& definition, std::size_t level,
                                const outline_parent& parent);

std::string coarse_type(const connect::data::column_type& type, bool is_exact);

// The columns that describe a record itself, with the types that a created table gives them.
enum class record_column : std::uint8_t { topic, partition, offset, timestamp, key, value };
inline constexpr std::pair<std::string_view, std::string_view> record_columns[] = {
    {"_topic", "text"},    {"_partition", "integer"},
    {"_offset", "bigint"}, {"_timestamp", "timestamp with time zone"},
    {"_key", "text"},      {"_value", "jsonb"}};

table_outline with_record_columns(table_outline outline);
// With the key and the columns that the options select.
table_outline as_configured(table_outline outline, const sink_options& options,
                            std::string_view topic);

// Whether the text has only names, dots, a modifier and array brackets. A type that also passes
// to_regtype() is safe in SQL.
bool is_type_name(std::string_view text);
// Whether the text has only the key words and literals of a partition's bound.
bool is_partition_bound(std::string_view text);
// Whether the text cannot end the clause of a statement that it is part of.
bool is_sql_clause(std::string_view text);

}  // namespace weir::connectors::postgres
