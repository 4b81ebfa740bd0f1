// source_tables: the captured tables of a source that a sink reads. Blocks.
#pragma once

#include <expected>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/source/options.hpp"

namespace weir::connectors::postgres {

struct typed_column {
    std::string name;
    std::string type;  // format_type with its modifier; `text` for a hidden column
    // The typname and typcategory of a value or array element, with domains resolved.
    std::string element = {};
    char category = 'S';
    bool is_array = false;
    bool is_hidden = false;  // records have it masked, hashed or truncated, or only in their key
    // For a hidden column: SQL for its value in the records, with @ for the column; empty if
    // unknown.
    std::string shown = {};
    std::string field = {};       // its name in the records; empty: what the source makes of `name`
    std::string attributes = {};  // see attributes_of_type
    std::string base_type = {};   // `type` with domains resolved
    bool is_foreign = false;      // of a database other than Postgres
};

struct sourced_table {
    std::string topic;
    std::string schema;
    std::string name;
    std::vector<typed_column> columns;  // that rows or keys carry
    std::vector<std::string> key;       // of the records; empty: none
    bool is_partitioned = false;
    bool is_published = false;
    std::string filter;                        // the publication's row filter; empty: none
    std::vector<typed_column> generated = {};  // that no record has, and no rule hides
    std::vector<std::string> excluded = {};    // the other columns that no record has
    std::vector<std::string> unlisted = {};    // that only the publication's column list leaves out
    std::vector<table_facts::ancestor> parents = {};
    std::string routed_topic = {};  // after the sink's steps
    bool is_unwrapped = false;      // the records are rows, not change events
    bool marks_deletes = false;     // a deleted row stays, with __deleted
    std::string obstacle = {};      // why it cannot be compared
    std::string query = {};         // for a view: computes its rows
    bool lacks_schema = false;      // its events name only the table
};

struct sourced_tables {
    source_settings settings;
    std::unique_ptr<sql_session>
        session;  // null if it has another type, or the sink cannot read it
    std::vector<sourced_table> tables;
    bool has_large_objects = false;
    std::vector<sourced_table> view_inputs = {};
    std::vector<sourced_table> childless = {};     // partitioned tables without partitions
    std::vector<std::string> ignored_topics = {};  // of views that a cutover does not compare
};

struct source_and_sink {
    const sdk::settings& source;  // one of sink.sources()
    const sdk::settings& sink;
    // The source's, if known. With them, column rules follow renamed columns.
    std::span<const weir_position> positions = {};
};

// Connects to the source's server and changes nothing there. The error is a sentence.
std::expected<sourced_tables, std::string> read_source_tables(const source_and_sink& pair);

// Judges by the options alone.
bool may_read_source(const source_and_sink& pair);

// All columns of a table of any server.
database_result<std::vector<typed_column>> read_typed_columns(sql_session& on, oid table);
database_result<std::vector<typed_column>> read_typed_columns(sql_session& on,
                                                              const std::string& query);

}  // namespace weir::connectors::postgres
