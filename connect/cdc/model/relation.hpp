// relation: a table as the rows at hand have it: of a snapshot from the catalogue, of the stream
// from pgoutput's Relation message, so that a row that is older than a DDL has the older columns.
// Pure data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace weir::connect::cdc {

using oid = std::uint32_t;
inline constexpr oid first_type_of_users = 16384;

struct column_name {
    std::string schema;
    std::string table;
    std::string column;

    std::string text() const { return schema + "." + table + "." + column; }
    auto operator<=>(const column_name&) const = default;
};

struct column {
    std::string name;
    oid type = 0;
    std::int32_t modifier = -1;  // pg_attribute.atttypmod: length of varchar, scale of numeric
    bool in_key = false;         // of the primary key, or of the replica identity without one
    bool in_identity = false;    // of the replica identity: known of a row that is deleted
    bool generated = false;      // by an expression; from the catalogue, not from pgoutput
    // What pgoutput does not say; from the catalogue, if the column is still there.
    bool not_null = false;
    std::optional<std::string> initial = {};  // pg_get_expr of the default
    char collation = 'b';                     // b: by bytes, l: by a language, n: nondeterministic
    std::int16_t number = 0;                  // attnum, which survives renames; 0: not known
    // Further names by which column rules match it: former ones, and those in parent tables.
    std::vector<column_name> aliases = {};
    std::size_t hiding_aliases = 0;  // so many of the last aliases count only for rules that hide
    // Set if `type` only describes the text of the values, and the dialect chooses the codec.
    std::string native_type = {};
    std::string native_labels = {};  // of such an enumeration, with commas between
};

enum class replica_identity : char {
    by_default = 'd',  // the primary key
    nothing = 'n',
    full = 'f',
    index = 'i',
};

struct relation {
    oid id = 0;
    std::string schema;
    std::string table;
    replica_identity identity = replica_identity::by_default;
    std::vector<column> columns;
    // What tells its rows apart, as places in `columns`, in the order of the index: the primary
    // key; without one an index that is the replica identity, else the first unique index.
    std::vector<std::uint16_t> key = {};
    std::uint64_t version = 0;  // another number whenever something of it changed
};

// A row of pg_type, as far as values need it.
struct type {
    oid id = 0;
    std::string schema;
    std::string name;     // "int4", "numeric", "mood"
    char kind = 'b';      // typtype: b base, c composite, d domain, e enum, r range, m multirange
    char category = 'X';  // typcategory
    oid base = 0;         // of a domain
    std::int32_t modifier = -1;       // of a domain: typtypmod
    oid element = 0;                  // of an array
    std::vector<std::string> labels;  // of an enum, in order
};

// All types of a database by OID; those that are built in are always there.
using type_map = std::unordered_map<oid, type>;

}  // namespace weir::connect::cdc
