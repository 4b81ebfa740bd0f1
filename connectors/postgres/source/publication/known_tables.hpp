// known_tables: the tables whose rows a source has given or is giving, and which rows are owed of
// those that are there now (README.md, "Which rows are owed"). Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/model/known_table.hpp"
#include "connectors/postgres/source/snapshot/backfill.hpp"

namespace weir::connectors::postgres {

// The tables of `all` that hold rows and are captured, by the names of their records.
known_tables list_tables(const std::vector<table_facts>& all, bool via_root);

// Of partitions whose records have another name, with via_root.
partition_roots roots_of(const std::vector<table_facts>& all);

// Marks a known table that the stream describes under another name, so that it is repaired if it
// gets its name back before a survey. Returns the known name, or an empty string.
std::string mark_other_name(const relation& streamed, const std::vector<table_facts>& all,
                            bool via_root, const std::function<bool(oid)>& is_read_later,
                            known_tables& known);

// Adds a partition whose rows the stream has under its root's name, so that a survey notices if it
// is gone again. Returns false if it is known.
bool add_streamed_partition(const relation& root, oid partition, known_tables& known);

struct capture_history {
    std::optional<known_tables> known;  // none: this is the first stream
    backfill_state left;                // what a run before was reading
    bool wants_rows = false;            // that were there before; else changes alone
    bool can_read = true;               // beside a stream: from Postgres 14 on
    table_choice only;                  // whose rows are wanted; empty: all
    table_choice by_statement;          // read by a SELECT of the user's; empty: none
    table_choice is_filtered = {};      // by snapshot.filter or such a SELECT; empty: none
    bool repairs = true;                // rows that changed without events are read again
    bool repairs_rules = false;         // so are those of a table whose column rules have changed
    std::function<bool(const relation&, const column&)> keep = {};  // empty: all columns
    std::function<bool(const relation&)> uses_table_key = {};       // empty: all tables do
    std::function<bool(const relation&)> hides_more = {};           // a new step does; empty: none
    // If the first stream continues that of another program: the oldest transaction whose DDL
    // nobody may have seen. Otherwise 0.
    std::uint32_t unseen_since = 0;
    // The rest is set with format = "exact", where a truncate event removes stale rows.
    bool truncates = false;
    std::set<std::string> owed = {};  // tables that must be read in any case
    std::function<bool(const relation&, const column&)> defines_default = {};
};

struct owed_tables {
    backfill_state to_read;
    known_tables known;  // for the position
    // They stay unknown, and are read once the server can.
    std::vector<std::string> unread;
    // These are read once the role may read them.
    std::vector<std::string> forbidden;
    // Topics that differ from their tables, and what is done about it.
    std::vector<std::string> warnings;
    // These are returned again at each call, until the server can read the table.
    std::vector<std::string> lasting_warnings;
    // The tables that this call has queued from their first row, and those among them whose topics
    // may have rows that the table lacks.
    std::set<std::string> whole;
    std::set<std::string> stale;
    // The new ones among them whose keys a rewrite may have changed since the last list.
    std::set<std::string> rewritten;
    // The tables that need a back-fill which `repairs` withholds; true: it would not be enough.
    std::map<std::string, bool> unrepaired;
    // A table whose column rules have changed, and whose rows a back-fill would not replace.
    std::string keeps_clear_rows;
    // A table whose repair is filtered, although its topic may have rows outside the filter.
    std::string filtered_repair;
};
// `now` says when and by which filter `all` was listed; its tables are not used.
owed_tables find_owed(const std::vector<table_facts>& all, bool via_root, known_tables now,
                      capture_history history);

}  // namespace weir::connectors::postgres
