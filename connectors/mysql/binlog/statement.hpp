// statement: the verb and the names of a statement in the binlog. It keeps no other text, which
// may hold a password. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "connectors/mysql/binlog/computed_columns.hpp"
#include "connectors/mysql/binlog/tokens.hpp"

namespace weir::connectors::mysql {

enum class verb : std::uint8_t {
    other,
    begin,
    commit,
    rollback,
    savepoint,
    rollback_to,
    xa_commit,
    xa_rollback,
    write,  // a statement in place of rows
    call,   // likewise, but it does not name the tables that it writes
    truncate,
    create,
    alter,
    drop,
    rename,
    drop_database,
    rebuild,  // OPTIMIZE or REPAIR
};

// What a statement does to a table's rows without row events. Each includes the earlier ones.
enum class row_effect : std::uint8_t {
    none,
    changes_values,
    replaces_rows,  // some may be gone, or have other keys
};

// The `parent_columns` of a key whose statement does not name them. It matches any column.
inline constexpr std::string_view unnamed_columns;

// A foreign key that changes the child's rows.
struct cascading_key {
    std::string name = {};  // empty if the server has chosen it
    std::vector<std::string> columns = {};
    table_name parent = {};
    std::vector<std::string> parent_columns = {};
    bool deletes = false;  // ON DELETE CASCADE
    bool sets_on_delete = false;
    bool sets_on_update = false;

    bool operator==(const cascading_key&) const = default;
};

// The types that MariaDB's table maps show as BINARY, by the names of their columns in lower case.
using declared_types = std::map<std::string, column_kind>;

struct statement {
    verb is = verb::other;
    std::vector<table_name> tables = {};
    // In order. An ALTER renames its table after its other changes.
    std::vector<std::pair<table_name, table_name>> renames = {};
    std::string name = {};  // of a savepoint, an XA transaction or a database
    row_effect effect = row_effect::none;
    bool may_exist = false;     // IF NOT EXISTS, of a table or an added column
    bool may_replace = false;   // CREATE OR REPLACE TABLE
    std::string engine = {};    // in lower case; empty if none is set
    bool sets_charset = false;  // or the collation, as the table's default
    bool repartitions = false;  // PARTITION BY, or REMOVE PARTITIONING
    std::vector<cascading_key> foreign_keys = {};
    bool may_be_temporary = false;  // a temporary table may hide the named one
    bool is_strict = true;          // by its sql_mode, so it fails if a value does not fit
    // A modified column becomes a TEXT or BLOB, whose limit definitions do not show.
    bool sets_text_type = false;
    bool converts_text = false;  // to another character set, in all columns
    bool may_drop_rows = false;  // existing rows may not fit a new key or constraint
    bool adds_unique_index = false;
    bool drops_index = false;
    bool may_change_key = false;  // it may change the index that gives records their key
    // Of CREATE TABLE ... LIKE. A trigger of pt-online-schema-change counts as an ALTER of the
    // table that it fills, with its own table as the model.
    std::optional<table_name> model = {};
    std::vector<std::string> dropped_constraints = {};
    std::vector<std::string> added_columns = {};
    std::vector<std::string> dropped_columns = {};
    std::vector<std::string> modified_columns = {};
    std::vector<column_definition> integer_columns = {};  // the new types, if they are integers
    declared_types types = {};
    std::vector<std::string> defaulted_columns = {};   // named by ALTER COLUMN
    std::vector<std::string> renumbered_columns = {};  // with AUTO_INCREMENT, which replaces a 0
    std::vector<std::pair<std::string, std::string>> renamed_columns = {};
    std::vector<computed_column> computed_columns = {};
    bool has_hash_name = false;      // see is_hash_name()
    bool precedes_takeover = false;  // see position::taken_at
    bool has_query = false;          // CREATE TABLE ... SELECT, logged without its rows
    std::vector<std::string> catalog_columns = {};  // of that table; see ddl_follower::resolve()
    std::vector<std::string> query_columns = {};    // of one that is logged with its rows, if any
    std::set<std::string> calls = {};  // of a logged write or query: each name before a parenthesis
};

statement read_statement(token_reader tokens);

// Takes the text of SHOW CREATE TABLE.
std::vector<std::string> read_column_names(token_reader tokens);
// Takes the text of CREATE TABLE or ALTER TABLE.
std::vector<cascading_key> read_cascading_keys(token_reader tokens);

}  // namespace weir::connectors::mysql
