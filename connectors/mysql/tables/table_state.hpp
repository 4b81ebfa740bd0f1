// table_state: what the source remembers of a captured table (FORMAT.md). Pure data.
#pragma once

#include <map>
#include <memory>
#include <utility>

#include "connectors/mysql/binlog/constraints.hpp"
#include "connectors/mysql/binlog/statement.hpp"
#include "connectors/mysql/model/binlog_point.hpp"
#include "connectors/mysql/tables/name_history.hpp"

namespace weir::connectors::mysql {

// The letters are stored.
enum class read_kind : char {
    definition = 'd',  // no rows
    initial = 's',     // of the first snapshot
    repair = 'r',
    requested = 'i',
    paused = 'p',  // a requested one
};

struct pending_read {
    read_kind kind = read_kind::definition;
    std::string condition = {};           // of a request, as it was written
    std::vector<std::string> after = {};  // the last delivered key, as SQL
    bool truncates = false;               // a truncate event is due before it
    // The table was added at this point, so the read replaces its earlier changes.
    std::optional<binlog_point> added_at = {};
    bool was_paused = false;      // after some rows, which its readers may have lost meanwhile
    bool has_hidden_key = false;  // `after` must not be stored, even if the table gets another key
    int restarts = 0;             // by gaps; not stored

    // Whether `weir snapshot` and the console show it.
    bool is_listed() const { return kind != read_kind::definition && kind != read_kind::initial; }
    bool is_required() const { return kind == read_kind::initial || kind == read_kind::repair; }
};

// What DDL has done to a table since its stored definition.
struct ddl_marks {
    bool is_altered = false;       // any statement has named it
    bool is_created = false;       // it has begun empty, by a statement in the stream
    bool is_unannounced = false;   // it has appeared without a CREATE
    bool is_key_modified = false;  // a statement has modified a key column
    bool may_be_renamed = false;   // a RENAME has named it or a temporary table of its name
    bool may_be_unlogged = false;  // after a gap, or a move to another server
    // In lower case; also by a rename. Without a definition, modified columns count too.
    std::vector<std::string> added_columns = {};
    bool has_unknown_columns = false;  // it may have gained columns besides those
    // A table from outside the capture has replaced it, and should have no other columns.
    std::vector<std::string> expected_columns = {};
    declared_types types = {};  // the catalog may have lost these columns by now
};

// The values in a table's record keys that may later be replaced or confused.
struct key_marks {
    bool has_zero = false;
    bool has_zero_date = false;
    bool has_epoch = false;  // 1970-01-01
};

// The names by which column rules match a table, and the columns that they have hidden.
struct rule_marks {
    // Earlier names, also those of former tables and columns of the same name.
    former_column_names column_aliases = {};
    std::vector<table_name> table_aliases = {};
    name_history own_names = {};  // the aliases that count for columns.include
    std::map<std::string, std::uint32_t> hidden_columns = {};  // with their shown_characters()
    // In lower case; empty if none is hidden. A truncate rule for all tables does not count here.
    std::vector<std::string> clear_columns = {};
    std::vector<std::string> derived_columns = {};  // the digests of those that were reported
    std::vector<std::string> omitted_columns = {};  // excluded, or not included
};

// What earlier records have of a column.
struct shown_column {
    std::string origin;            // database.table.column
    std::uint32_t characters = 0;  // see shown_characters()

    bool operator==(const shown_column&) const = default;
};
using shown_columns = std::map<std::string, shown_column>;  // by the present names in lower case

// Where copies may keep clear values if an edit or a rename hides a column.
struct mask_marks {
    std::vector<std::string> steps = {};            // those of `smt` that hide or omit fields
    std::vector<std::string> renamed_columns = {};  // earlier records have them under other names
    bool has_former_name = false;                   // the same for the table
    bool is_unread = false;                         // the read after such an edit has not ended
    std::string header = {};                        // the value of the next data::masked_header
    shown_columns renamed_values = {};              // only while there are column rules

    bool operator==(const mask_marks&) const = default;
};

// What a table's topic has, and under which options it was written.
struct topic_state {
    bool has_records = false;            // since its last truncate event
    bool has_changes = false;            // streamed ones are among them
    bool was_truncated = false;          // it has rows before a truncate event
    std::uint32_t definition_count = 0;  // of definition events
    key_marks key_values = {};
    std::string row_digest = {};  // of the options that shape the records
    std::string key_digest = {};
    std::vector<std::string> destinations = {};  // of the records; the present one is last
    std::vector<std::string> filter_steps = {};  // the steps of `smt` that may have dropped some
    std::uint32_t skipped = 0;                   // the cdc::operation_bit of each that it lacks
    bool lacks_key_changes = false;  // among the skipped updates, so copies keep the former keys
    std::string filter_digest = {};  // of the snapshot.filter of the last read
    bool has_skipped_rows = false;   // a repair may have left out rows that belong in it
    // The source has seen a primary or unique key on this table, or on an earlier one of its name.
    bool had_key = false;
    // After a takeover, a statement seemed to keep the key because the catalog had a primary one.
    bool has_assumed_key = false;
    bool has_unfit_key = false;   // the table has a key_problem()
    std::string difference = {};  // why it differs from the table; continues "table NAME "
    bool has_extra_rows = false;  // only a truncate event removes the difference
    bool is_unfinished = false;   // its last read of all rows was stopped or paused

    // `destinations` is not empty.
    std::string last_topic() const {
        return destinations.back().substr(0, destinations.back().find(' '));
    }
    // Also counts the records before a truncate event.
    bool has_any_records() const { return has_records || was_truncated; }
    void note_truncate() {
        was_truncated |= has_records;
        has_records = has_changes = false;
    }
};

// The table that an online schema change prepares as a replacement.
struct shadow_state {
    std::string safe_name = {};             // empty unless it is known to keep all rows
    std::vector<std::string> columns = {};  // expected of it after its ALTER
    std::string typed_name = {};  // several such tables may exist, and `types` are of this one
    declared_types types = {};

    declared_types take_types(const std::string& name) {
        auto out = std::exchange(types, {});
        return name == typed_name ? out : declared_types();
    }
    void set_types(const std::string& name, declared_types next) {
        typed_name = name;
        types = std::move(next);
    }
};

struct table_state {
    table_name name;
    bool is_present = true;        // otherwise it is gone, or no longer captured
    bool is_dropped = false;       // or renamed, by a statement in the stream
    bool may_repeat_drop = false;  // the offset has moved since, perhaps to before that statement
    std::uint32_t id = 0;          // another one when the table is replaced
    std::optional<table_definition> definition = {};
    // From the last read. Nothing after DDL, until the next read.
    std::optional<constrained_columns> constraints = {};
    ddl_marks ddl = {};
    std::map<std::string, std::int16_t> numbers = {};  // by the columns' names in lower case
    std::int16_t last_number = 0;
    std::vector<std::string> former_columns = {};  // in lower case
    rule_marks rules = {};
    mask_marks masks = {};
    std::vector<cascading_key> foreign_keys = {};
    // The end of the binlog when the catalog gave foreign keys that the stream had not followed.
    binlog_place keys_read_at = {};
    // This table and its ancestors, as far as the user may not read their foreign keys.
    std::vector<table_name> unread_keys = {};
    std::vector<std::string> invalid_dates = {};    // NOT NULL columns that had one
    std::vector<std::string> virtual_columns = {};  // those that were reported on a replica
    shadow_state shadow = {};
    topic_state topic = {};
    std::vector<pending_read> reads = {};  // in order
    // The end of the binlog when a REPAIR TABLE was ignored, because the catalog showed InnoDB.
    binlog_place ignored_repair_end = {};
    std::string engine = {};  // in lower case; empty if it is unknown

    // The others are not stored.
    std::shared_ptr<const cdc::relation> relation = {};  // of `definition`; null after DDL
    std::vector<std::uint16_t> record_key = {};          // of that relation
    std::uint64_t epoch = 0;  // grows when a running read must begin again
    // Describes a cascade that may have outdated the chunks which are read but not delivered.
    std::string unread_cascade = {};
    bool has_unread_difference = false;  // the running read may not correct it
    std::string written_definition = {};
    std::vector<std::size_t> required_dates = {};   // columns whose NOT NULL the definition has
    std::vector<std::size_t> hidden_defaults = {};  // columns whose default must not be stored
    std::string field_collision = {};               // see cdc::find_field_collision()
    std::string uncut_problem = {};                 // see hidden_columns.hpp
    std::string lost_key_problem = {};
    std::string key_rule_problem = {};
    std::uint64_t lossy_count = 0;  // grows when records lack characters or values
    int unexplained_changes = 0;
    std::int64_t rows_estimate = 0;

    // The table may have had DDL that the source has not seen.
    void note_unknown_change() {
        ddl.is_altered = ddl.has_unknown_columns = true;
        ddl.types = shadow.types = {};
        constraints.reset();
        shadow.safe_name.clear();
    }
    // The source has skipped a part of the binlog.
    void note_unlogged_change() {
        note_unknown_change();
        ddl.may_be_unlogged = true;
        relation.reset();
    }
    bool awaits_required_read() const { return !reads.empty() && reads.front().is_required(); }
    bool awaits_first_load() const {
        return !reads.empty() && reads.front().after.empty() &&
               (reads.front().kind == read_kind::initial || reads.front().added_at);
    }
    // An absent table is stored while it has records, column rules or cascading keys.
    bool is_needed() const {
        return is_present || topic.has_any_records() || topic.definition_count > 0 ||
               !rules.hidden_columns.empty() || !rules.table_aliases.empty() ||
               !rules.column_aliases.empty() || !masks.renamed_values.empty() ||
               masks.has_former_name || !foreign_keys.empty();
    }
};

}  // namespace weir::connectors::mysql
