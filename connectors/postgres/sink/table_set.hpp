// table_set: the target tables of a task, the inputs that feed them, and the writes that wait.
// Blocks; belongs to the task's thread.
#pragma once

#include <list>

#include "base/time/clock.hpp"
#include "connectors/postgres/sink/cautions.hpp"
#include "connectors/postgres/sink/evolution_plan.hpp"
#include "connectors/postgres/sink/hidden_columns.hpp"
#include "connectors/postgres/sink/row_mapping.hpp"
#include "connectors/postgres/sink/table_writer.hpp"

namespace weir::connectors::postgres {

struct table_feed;

struct sink_table {
    target_name name;
    std::optional<table_writer> writer;  // nothing: the table does not exist
    write_run waiting;
    std::vector<table_feed*> feeds;
    bool is_current = false;   // the catalog was checked in this transaction
    bool has_deleted = false;  // in this transaction
    bool is_outdated = false;  // DDL has changed the table since its writer was made
};

// The events of one source table in a topic, or all other records of the topic.
struct table_feed {
    stored_table stored;
    sink_table* table = nullptr;
    noted_table* noted = nullptr;                 // null until the task uses the feed
    std::optional<table_outline> outline;         // what the table was last fitted to
    std::list<row_mapping> mappings;              // the most recently used one first
    const weir_schema* last_schema = nullptr;     // for tombstones, which have no types
    std::map<std::string, std::string> defaults;  // the first one of each field in this task
    later_columns later;
    std::int64_t last_event_ms = 0;  // the latest time of its events in this task
    bool has_definition = false;     // from a record of this task
    bool has_events = false;
    bool has_warned = false;
    bool awaits_truncate = false;  // until its definition or its next row, at most for 10 s
    // For schema_follower: what is left to do at a cut.
    bool is_placed = false;     // under its parents
    bool is_detached = false;   // for a row that its bound rejects
    bool has_parts = false;     // its constraints and indexes
    bool awaits_table = false;  // a foreign key refers to a table that the target lacks
    bool is_replaying = false;  // the target may be newer than the definition, until the commit

    bool is_removed() const { return noted != nullptr && !noted->note.removed.empty(); }
};

// An error that concerns only the current record.
inline constexpr std::string_view bad_record_state = "record";
inline std::unexpected<database_error> bad_record(std::string reason) {
    return std::unexpected(database_error{std::string(bad_record_state), std::move(reason)});
}

class table_set {
  public:
    table_set(target_database& database, const sink_options& options, sdk::host host,
              bool tolerates)
        : database_(database),
          options_(options),
          host_(host),
          tolerates_(tolerates),
          notes_(database, options, host),
          hidden_(notes_, options, host) {}

    database_result<void> load();
    // Makes the notes watch the tables of these topics, before their next record.
    database_result<void> find_notes(const std::set<std::string>& topics);
    const sink_options& options() const { return options_; }
    table_notes& notes() { return notes_; }
    hidden_columns& hidden() { return hidden_; }
    std::vector<std::string> quoted_names() const;
    std::list<table_feed>& feeds_of(std::string_view topic);
    // Also reads the feed's table if it may have changed.
    database_result<table_feed*> feed_for(const record_origin& origin, bool has_events);
    database_result<void> refresh(sink_table& table);
    // After DDL. The table has no writes that wait.
    database_result<void> reload(sink_table& table);
    std::vector<table_feed*> all_feeds();
    database_result<void> find_note(table_feed& feed);
    // Whether other source tables also write to the feed's table.
    bool is_shared(const table_feed& feed) const;
    // Another sink whose rows the table has too; empty if there is none.
    database_result<std::string> shard_of(const table_feed& feed) const;
    database_result<bool> has_no_rows(const sink_table& table);
    // Whether a stored definition has a parent of this name.
    bool is_parent(const target_name& name);
    // Is called with a violated constraint; see writer_options::make_way.
    using violation_handler =
        std::function<database_result<bool>(sink_table&, const database_error&)>;
    void on_violation(violation_handler handler) { on_violation_ = std::move(handler); }
    // Is called if the server refuses to alter the feed's table; see evolution_input::force.
    using refusal_handler = std::function<database_result<void>(table_feed&, const database_error&,
                                                                const evolution_attempt&)>;
    void on_refusal(refusal_handler handler) { on_refusal_ = std::move(handler); }
    // Whether this task is loading a table that was empty from records that it found in the topic.
    bool is_replayed(const table_feed& feed, const weir_record& record) const {
        return feed.noted->began_empty && record.timestamp_ms < started_ms_;
    }

    // Creates or alters the table for a new shape of records.
    database_result<row_mapping*> add_mapping(table_feed& feed, record_shape shape,
                                              const weir_record& record);
    // Returns the columns that it has renamed or dropped in other tables too.
    using shared_changes = database_result<std::vector<shared_column_change>>;
    shared_changes define(table_feed& feed, table_outline outline, std::string definition,
                          const weir_record& record);
    // Replaces the stored definition of a table that the definition of a relative has changed.
    database_result<void> redefine(table_feed& feed, std::string definition);
    // Before the commit; see later_columns.
    database_result<void> drop_unused_columns(table_feed& feed);
    // Deletes the table's rows if the feed awaits a truncate.
    database_result<void> finish_truncate(table_feed& feed);
    // Returns an error if the sink would write to the table that the source captures.
    database_result<void> refuse_loop(const table_feed& feed, const weir_record& record);

    database_result<void> flush(sink_table& table);
    database_result<void> flush_all();
    bool tolerates() const { return tolerates_; }
    // Reports entries of the field lists that match no column of any record so far.
    void check_field_lists();
    void warn_once(const std::string& text);
    write_report& report() { return report_; }
    // Advances the sequences; call it before the commit.
    database_result<void> end_transaction();

  private:
    table_feed& add_feed(stored_table stored, bool has_events);
    bool may_have_other_parent(const table_outline& partition);
    database_result<std::optional<target_table>> parent_for(const table_outline& outline);
    database_result<bool> has_only_own_rows(const sink_table& table);
    key_change key_change_for(const table_feed& feed, const weir_record& record,
                              bool is_empty) const;
    void forget_unsure_defaults(table_feed& feed, table_outline& outline);
    void use_field_defaults(const table_feed& feed, const connect::data::row_types& types,
                            table_outline& outline);
    struct key_plan {
        key_change change = key_change::waits;
        bool is_empty = false;  // see evolution_input
        bool are_rows_uncommitted = false;
    };
    database_result<key_plan> plan_key(table_feed& feed, const outline_change& change,
                                       const weir_record& record);
    std::optional<table_outline> outline_before(const table_feed& feed,
                                                const table_outline& now) const;
    std::vector<table_outline> waiting_partitions(const table_feed& feed);
    database_result<void> check_key_loss(table_feed& feed);
    void note_columns(table_feed& feed, evolution_plan& plan);
    void find_later_columns(table_feed& feed, const table_outline& outline,
                            const weir_record& record);
    std::string find_exposure(const table_feed& feed, const table_outline& outline) const;
    void warn_of_table(const table_feed& feed, const record_shape& shape);
    database_result<void> fit(table_feed& feed, const table_outline& outline,
                              const weir_record& record);
    database_result<void> fit_untyped(table_feed& feed, table_outline keys,
                                      const weir_record& record);
    database_result<void> remember(table_feed& feed, table_outline outline, std::string definition);

    target_database& database_;
    const sink_options& options_;
    sdk::host host_;
    bool tolerates_;
    table_notes notes_;
    hidden_columns hidden_;
    std::map<std::string, sink_table> tables_;                         // by quoted name
    std::map<std::string, std::list<table_feed>, std::less<>> feeds_;  // by topic
    std::vector<sink_table*> current_;  // in the order of their first use in this transaction
    later_column_finder later_finder_;
    write_report report_;
    savepoint_budget savepoints_;
    violation_handler on_violation_;
    refusal_handler on_refusal_;
    std::vector<shared_column_change> shared_changes_;  // of the last fit()
    std::vector<std::string> warnings_;                 // that were logged
    bool has_new_outline_ = true;
    std::int64_t started_ms_ = base::wall_ms();
};

}  // namespace weir::connectors::postgres
