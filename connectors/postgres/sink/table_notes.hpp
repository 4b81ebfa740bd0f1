// table_notes: what the sink remembers about the tables that it writes: whether their rows are all
// its own, and whether a copy is known to lack rows (README.md, "Notes"). Blocks; belongs to the
// task's thread.
#pragma once

#include <functional>
#include <set>
#include <utility>

#include "connectors/postgres/sink/cautions.hpp"
#include "connectors/postgres/sink/table_note.hpp"

namespace weir::connectors::postgres {

struct sink_topics {
    std::set<std::string> read;     // the topics for which the sink has stored an offset
    std::set<std::string> dropped;  // the read topics that `inputs` no longer matches
};
// With empty `inputs`, no topic counts as dropped.
database_result<sink_topics> read_sink_topics(sql_session& on, const sink_options& options,
                                              const std::vector<std::string>& inputs);

struct noted_table {
    stored_table stored;  // its definition is the note as it was last stored
    table_note note;
    bool is_copy = false;
    bool has_left = false;      // the sink no longer reads its topic
    bool began_empty = false;   // in this task, so the table has only rows of the topic
    bool began_filled = false;  // it had rows before the feed was known to be a copy
    bool has_new_flaw = false;  // since the last cut
    bool has_checked_writers = false;
    std::int64_t scan_at_ms = 0;         // for former rows
    bool has_looked_for_stream = false;  // see table_notes::note_appended_view()
    bool may_begin_load = false;         // the feed has written nothing since its topic's beginning
    // Of the last row of each input topic; see hidden_columns::note_row().
    std::map<std::string, const weir_schema*, std::less<>> row_schemas = {};
};

// The topics that a cut lists.
struct topic_loads {
    std::vector<std::string> loading;
    std::vector<std::string> unfinished;
};

class table_notes {
  public:
    table_notes(target_database& database, const sink_options& options, sdk::host host)
        : database_(database), options_(options), host_(host) {}

    database_result<void> load(const std::function<void(noted_table&)>& on_loaded);
    // See target_database::began_earlier().
    bool began_earlier() const { return began_earlier_; }
    // The sink has no offset for the topic, and reads it from `first_offset`.
    void begin_topic(const std::string& topic, std::int64_t first_offset);
    // Adds a note if the feed has none. The result lives as long as this object.
    database_result<noted_table*> find(const stored_table& feed);

    // The feed has a new definition.
    database_result<void> redefine(noted_table& table, const stored_table& feed);
    // The feed has its first row of a captured table that is not in an event.
    database_result<void> note_unwrapped(noted_table& table);
    // The feed appends a view's row, because neither the options nor the table give it a key.
    void note_appended_view(noted_table& table);
    // Before the sink changes the table in a transaction: notices that somebody has emptied it.
    database_result<void> check(noted_table& table);
    // The same for a few tables at a time, between transactions.
    database_result<void> check_some();
    // After the sink has changed the table.
    database_result<void> update(noted_table& table, bool has_deleted);
    // The table has begun to get all its rows again.
    void mend(noted_table& table);
    // Sets one of the note's flags.
    void note_change(const noted_table& table);
    void set(noted_table& table, bool table_note::* flag) {
        if (!std::exchange(table.note.*flag, true)) note_change(table);
    }
    void note_written(noted_table& table, std::int64_t record_ms);
    void note_writer(noted_table& table, std::string writer, std::string origin,
                     column_numbers numbers);
    // Only notices whether that writer is a further one.
    void check_writer(noted_table& table, const std::string& writer, const std::string& origin);
    // Before the sink writes a row of a load that has no condition.
    database_result<void> note_loaded_row(noted_table& table, std::int64_t record_ms);
    // For an event without `exact`, where no truncate precedes a load.
    void note_keyless_row(noted_table& table, keyless_row row, std::int64_t record_ms);
    // The sink's transforms have dropped a truncate of this time that begins a snapshot. `topic`
    // may be data::any_topic.
    void note_dropped_truncate(std::string_view topic, std::int64_t truncate_ms);
    // The sink has deleted the rows, because they did not fit the new key.
    void note_key_loss(noted_table& table);
    void note_column_loss(noted_table& table, const std::string& column);
    // The user has renamed the column before the sink could, and used its name again.
    void note_displaced_column(noted_table& table, const std::string& column);
    // Whether the sink no longer reads the feed's topic, and the table has none of its rows.
    bool is_replaced(const stored_table& feed) const;
    // The feed has a record with typed columns.
    void note_types(noted_table& table);
    // A load does not end this problem. `text` says what differs, and what to do before a reset.
    void note_difference(noted_table& table, const std::string& text);
    void forget_difference(noted_table& table, const std::string& text);
    // Whether the last rows of another feed of its table had the column.
    bool shares_column(const noted_table& table, const std::string& name) const;
    hiding_facts facts_of(const noted_table& table) const;
    // A row without its event has data::redefined_header.
    void note_redefined(noted_table& table, const table_outline& outline, std::string_view names,
                        std::int64_t record_ms);
    // The first load begins in a table that has rows, and no other writer.
    database_result<void> note_filled(noted_table& table);
    // The topics whose tables may have such rows.
    std::vector<std::string> filled_topics() const;
    // The table is gone, and its note is no longer stored.
    void forget(noted_table& table);
    // A problem that is not stored. An empty text ends it.
    void set_obstacle(const std::string& text);
    // A truncate has emptied the table.
    void start_anew(noted_table& table);
    // Stores the notes that have changed, in the transaction of this cut.
    database_result<void> store(const topic_loads& loads);

  private:
    using key = std::tuple<std::string, std::string, std::string>;
    using hidden_place = std::map<std::string, hidden_column>::iterator;

    database_result<void> move_to(noted_table& table, const target_name& target, bool is_filled);
    bool has_new_topic(const noted_table& table) const;
    bool begins_late(const stored_table& feed, const table_note& note) const;
    void note_late_begin(noted_table& table);
    bool must_have_rows(const noted_table& table) const;
    database_result<void> compare_tables(noted_table& table, const target_name& target);
    void outdate_left_tables(noted_table& table);
    database_result<void> watch_former_rows(noted_table& table);
    database_result<void> note_return(noted_table& table);
    void check_writers(noted_table& table);
    void check_twin(noted_table& table);
    database_result<std::uint32_t> current_xid();
    void find_former_rows(noted_table& table);
    void forget_former_rows(noted_table& table);
    void set_flaw(noted_table& table, std::string flaw);
    hidden_place forget_hidden(noted_table& table, hidden_place column) const;
    void find_clear_values(noted_table& table);
    void note_emptied(noted_table& table);
    database_result<void> store_changed();
    void show();

    target_database& database_;
    const sink_options& options_;
    sdk::host host_;
    std::map<key, noted_table> tables_;
    std::set<key> changed_;
    std::set<key> flawed_;
    std::set<std::string> late_topics_;   // whose first records were gone when the sink began
    sink_topics topics_;                  // when the notes were loaded
    std::set<std::string> begun_topics_;  // at their first record
    std::string obstacle_;
    std::set<std::string> unshown_problems_;  // they are in the log
    topic_loads loads_;
    bool began_earlier_ = true;
    bool has_begun_topic_ = false;  // in this task
    bool knows_loads_ = false;      // from the first cut on
    key checked_;                   // last, by check_some()
    std::int64_t check_at_ms_ = 0;
    std::int64_t loaded_at_ms_ = 0;
    std::uint32_t first_xid_ = 0;  // no later than this task's writes of a new topic
};

}  // namespace weir::connectors::postgres
