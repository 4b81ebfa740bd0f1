// table_note: what the sink remembers about one table, its stored form, and the problem that
// follows from it (README.md, "Notes"). Pure.
#pragma once

#include <set>

#include "connectors/postgres/sink/column_history.hpp"
#include "connectors/postgres/sink/keyless_loads.hpp"
#include "connectors/postgres/sink/other_writers.hpp"
#include "connectors/postgres/sink/source_columns.hpp"
#include "connectors/postgres/sink/written_columns.hpp"

namespace weir::connectors::postgres {

struct hidden_column {
    bool is_of_source = false;  // a definition hides it
    bool has_values = false;    // a scan has found one
    // From table_note::written. Without this and a definition, a field list hides the column.
    clear_value_remedy remedy = clear_value_remedy::none;
};

// What the source's definition has said about one of its constraints or indexes.
struct known_part {
    std::uint32_t id = 0;
    std::uint32_t checksum = 0;  // of its SQL
};

struct table_note {
    bool is_owned = false;  // the table had no rows when the sink began to write it
    bool has_rows = false;  // when the sink last looked
    std::string flaw;       // why the table lacks rows, with the remedy; empty: it does not
    // A load that begins after this time clears the problem. 0 while an earlier load is running.
    std::int64_t flawed_ms = 0;
    bool is_written = false;         // the feed has written a row since the table was last emptied
    std::int64_t oldest_row_ms = 0;  // the earliest time of those records; 0: not known
    // The source table of the last definition. Another one replaces it if it directly follows the
    // truncate before a snapshot, and otherwise shares the topic.
    std::string writer = {};
    bool follows_truncate = false;
    bool has_several_writers = false;
    // What the sink has not applied. Only emptying the table makes up for it.
    bool has_skipped_delete = false;
    bool has_skipped_reload = false;    // a truncate before a new snapshot
    bool has_skipped_truncate = false;  // any other one
    bool has_former_rows = false;       // from a topic that has left `from`
    bool has_missed_changes = false;    // while the option `table` named another one
    std::set<std::string> skipped_columns = {};
    std::set<std::string> zoned_columns = {};  // timestamptz columns that got local times
    std::set<std::string> kept_columns = {};   // see keep_columns()
    // The tables that the feed wrote earlier; true: the table has missed a change.
    std::map<std::string, bool> left_tables = {};
    // The rows of that topic are older than this transaction. 0: no scan is due.
    std::uint32_t former_before_xid = 0;
    bool is_reset = false;         // a reset has kept only `left_tables`
    std::string database = {};     // of the first event, if events name no schema
    std::string origin = {};       // identifies the writer without its names; empty: not known
    bool is_reloading = false;     // the flaw ends if the running load finishes
    bool has_types = false;        // the feed has had a record with typed columns
    bool is_unwrapped = false;     // the feed has had rows of a captured table without their events
    bool had_other_rows = false;   // than the table that the option `table` named before
    bool was_left = false;         // `from` has lacked the topic since the feed last ran
    std::string difference = {};   // see table_notes::note_difference()
    std::string former_sink = {};  // the former rows are of this sink, not of a topic in `from`
    std::optional<writer_times> other_writers = {};
    std::int64_t twin_us = 0;        // the last commit of find_twin() when the feed began the table
    bool has_keyless_rows = false;   // the feed has written one since the table was last emptied
    bool has_stream_rows = false;    // the sink has made this keyless table for a stream
    bool has_appended_view = false;  // the feed has added a view's rows to such a table
    bool has_repeated_rows = false;  // see keyless_loads
    bool awaits_load = false;        // the table has rows, but the feed has written none
    bool was_filled = false;         // the former rows are older than the sink's first load
    bool is_of_mysql = false;        // a definition has come from MySQL
    bool has_nul = false;            // a value of a MySQL table has had NUL
    bool has_nul_key = false;        // a key has had NUL, which the sink has written as U+FFFD
    bool has_fffd_key = false;       // a key has had U+FFFD itself
    // Since this time, the events have another format and go to another table. 0: they do not.
    std::int64_t superseded_ms = 0;
    std::map<std::string, hidden_column> hidden_columns = {};  // that the sink wrote before
    written_columns written = {};
    keyless_loads keyless = {};
    std::map<std::string, std::string> former_names = {};  // of columns, with their present ones
    column_history history = {};
    source_columns source_numbers = {};
    // The target table's OID and attnums at the last definition.
    std::uint32_t target_id = 0;
    std::map<std::string, std::int64_t> target_numbers = {};
    // The attnums of the columns that it has lost through the definition of a relative.
    std::set<std::int16_t> lost_columns = {};
    std::set<std::string> doubtful_columns = {};  // see shared_columns.hpp
    std::set<std::string> dropped_columns = {};  // by its source, while the table had other writers
    std::set<std::int16_t> collated_columns = {};  // attnums: a definition has named a collation
    std::string removed = {};                      // from the source: "dropped" or "renamed"
    std::map<std::string, known_part> parts = {};
    // The constraints that the sink has dropped for a while, with the SQL that restores each, or
    // "ON " and the table to which the SQL of the source's definition is applied.
    std::map<std::string, std::string> suspended = {};

    static table_note from_json(const std::string& text);
    std::string json() const;
};

// Whether the table should have exactly the rows of a captured table or of a view. Users may empty
// other tables.
bool is_copy(const stored_table& feed, const table_note& note, const sink_options& options);

// For table_notes::note_difference(). `other` writes the feed's table too.
std::string shared_table_text(const stored_table& feed, const std::string& other);

// Why the table differs from its topic although `options` skip less than before, with the remedy.
// Empty if it does not.
std::string skipped_data(const stored_table& feed, const table_note& note,
                         const sink_options& options);

}  // namespace weir::connectors::postgres
