// catalog: what the server says about its tables now, which may be ahead of the stream. Blocks.
#pragma once

#include <map>
#include <set>

#include "connectors/mysql/binlog/constraints.hpp"
#include "connectors/mysql/binlog/statement.hpp"
#include "connectors/mysql/server/session.hpp"

namespace weir::connectors::mysql {

struct catalog_table {
    table_name name;
    std::string engine = {};
    std::int64_t rows_estimate = 0;
};
bool is_system_database(std::string_view name);
// The tables that the user can see, outside the system databases, in the order of their names.
result<std::vector<catalog_table>> list_tables(session& server);

struct described_table {
    table_definition definition;
    std::string engine = {};                 // in lower case
    bool is_view = false;                    // or a sequence; it has no columns then
    std::vector<bool> is_descending = {};    // for each column of the key
    std::vector<std::string> prefixes = {};  // likewise: the indexed length; empty if it is all
    std::string ordered_index = {};  // the key's index, unless its order cannot be used for chunks
    std::map<std::string, std::vector<std::string>> unique_indexes = {};  // empty without a key
};
// The code of describe_table()'s error for a kind of table that Weir cannot capture. Servers use no
// codes below 1000.
constexpr unsigned unsupported_table_code = 1;
// Has no columns if the table does not exist. A permanent error names what Weir cannot decode.
result<described_table> describe_table(session& server, const table_name& name);

struct generated_column {
    std::string name;
    std::string expression;
    bool is_stored = false;
};
result<std::vector<generated_column>> list_generated_columns(session& server,
                                                             const table_name& name);

// Empty if the user has grants only on columns, or if the table does not exist.
result<std::vector<computed_column>> list_computed_columns(session& server, const table_name& name);

// Nothing if the user has grants only on columns. Empty if the table does not exist.
result<std::optional<constrained_columns>> read_constraints(session& server,
                                                            const table_name& name);

result<bool> has_primary_key(session& server, const table_name& name);

// Whether any statement or LOCK TABLES uses the table at this moment.
result<bool> is_in_use(session& server, const table_name& name);

// Whether it is a view, or has a trigger that the user can see.
result<bool> writes_other_tables(session& server, const table_name& name);

// Returns a stored function with one of these names, from any database but `sys`. Empty if the user
// can see none.
result<std::string> find_stored_function(session& server, const std::set<std::string>& names);

// No table or database has this name, so a query shows only whether a grant would cover it.
inline constexpr auto probe_name = "weir probe";
// Whether a grant covers the table, which need not exist.
result<bool> may_read(session& server, const table_name& name);

// The user's lines of SHOW GRANTS; none if the query fails.
std::vector<std::string> read_grants(session& server);
// Fails with a temporary error if the grants have changed, so that the source connects again.
result<> check_same_grants(session& server, const std::vector<std::string>& earlier);

// The tables that have a foreign key.
result<std::vector<table_name>> list_child_tables(session& server);
// Empty if the table does not exist.
result<std::vector<cascading_key>> read_cascades(session& server, const table_name& child);
// Fails unless the user may read all columns, because the catalog omits the others. It also tries
// the condition, if there is one.
result<> check_readable(session& server, const table_name& name, const std::string& condition);

}  // namespace weir::connectors::mysql
