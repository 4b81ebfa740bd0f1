// evolution_plan: the statements that make a target table fit an outline. Pure.
#pragma once

#include <functional>

#include "connectors/postgres/sink/later_columns.hpp"

namespace weir::connectors::postgres {

// A column that a step renames or drops in several tables.
struct shared_column_change {
    std::string owner;  // quoted: the topmost of them
    std::string from;
    std::string to;  // empty: it is dropped
    bool may_lose_values = false;
};

struct evolution_step {
    // Alternatives: each is tried if the one before cannot convert the stored values.
    std::vector<std::string> statements;
    std::optional<std::string> missing = {};  // what current_setting('weir.missing') must return
    // A warning for an alternative that ends in NULL, or with `missing` for the last one.
    std::string loss = {};
    // A dropped column that the inheriting tables must lose even if they have declared it too.
    std::optional<shared_column_change> of_children = {};
    // A dropped column that the table and its parents must lose even if they have declared it too.
    std::string of_parents = {};
};

// The copy of a renamed Avro field into a column that the table already has.
struct alias_copy {
    std::string alias;
    std::string update;
    std::string check;  // returns a row if the update has left one out
};

struct evolution_plan {
    std::vector<evolution_step> steps;
    std::vector<std::string> warnings;
    std::string obstacle;  // with schema.evolution = "none": what is missing, and its SQL
    std::vector<shared_column_change> shared_changes;
    std::vector<std::string> dropped_columns;
    // Renamed by the user, while another column took the values under the former name.
    std::vector<std::string> displaced_columns;
    // The columns whose values an alias gives to another one, each with the name of that one.
    std::map<std::string, std::string> copied_aliases;
    std::vector<alias_copy> updates;  // they follow the steps, and every mode allows them
    later_columns later;              // after the steps
};

// What happens if events without a definition have a key that the table has no constraint on.
enum class key_change : std::uint8_t {
    waits,            // for the user
    keeps_rows,       // the constraint on the former key is replaced
    may_delete_rows,  // likewise, and rows that violate the new one make the table empty
};

using evolution_attempt = std::function<database_result<void>()>;

struct evolution_input {
    const target_name& name;
    const target_table* table;    // null: it does not exist
    const table_outline* before;  // what the table was last fitted to, if known
    const table_outline& now;
    evolution_mode mode;
    std::function<std::string(const outline_column&)> type_of;  // in the target
    const target_table* parent = nullptr;  // the partitioned table that a new one belongs to
    bool is_empty = false;                 // the table is known to have no rows
    key_change keys = key_change::waits;
    bool are_rows_uncommitted = false;  // so the user cannot see or delete them
    bool has_events = false;
    bool keeps_history = false;         // see sink_options
    bool keeps_columns = false;         // that the source has dropped
    bool has_only_source_rows = false;  // so the source's next read of the table replaces them all
    bool has_other_writers = false;     // so its columns have the values of other source tables too
    bool is_only_feed = true;           // no other task or topic of the sink writes the table
    std::map<std::string, std::int64_t> former_numbers = {};  // of the table's columns, at `before`
    later_columns later = {};
    // With `later`: the attached partitions whose definitions are out of step with their siblings'.
    std::vector<table_outline> waiting_partitions = {};
    // Is called with a step that the server has refused, and may attempt it again.
    std::function<database_result<void>(const database_error&, const evolution_attempt&)> force =
        {};
    // Whether the target has the collation. A new column of a mirror then gets it.
    std::function<bool(const std::string&)> has_collation = {};
};

// Otherwise even `full` keeps a dropped column, and copies the values of a renamed one.
bool may_rename_columns(const target_table& table, const table_outline& now);

evolution_plan plan_evolution(const evolution_input& input);

}  // namespace weir::connectors::postgres
