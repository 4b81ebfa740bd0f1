// table_events: follows a table's definition, writes the definition and truncate events of
// format = "exact", and queues the reads that repair a topic. Pure, apart from the log.
#pragma once

#include "connect/cdc/options/key_steps.hpp"
#include "connectors/mysql/binlog/statement.hpp"
#include "connectors/mysql/model/row_flaws.hpp"
#include "connectors/mysql/source/task_state.hpp"
#include "connectors/mysql/tables/later_masks.hpp"
#include "connectors/mysql/tables/read_history.hpp"

namespace weir::connectors::mysql {

class table_events {
  public:
    table_events(task_state& task, read_history& history)
        : task_(task),
          history_(history),
          steps_(task.settings.row_form, task.settings.events),
          kept_rows_(task, steps_),
          later_masks_(task, kept_rows_) {}

    // Makes it the table's definition. It may queue a read, which ends a running one.
    void adopt(table_state& table, const table_definition& definition,
               bool begins_snapshot = false);
    // Before each row of the adopted definition.
    void before_row(table_state& table, std::span<const cdc::cell> after) {
        if (!table.topic.has_records) note_first_record(table);
        if (after.empty()) return;
        if (!table.required_dates.empty()) check_dates(table, after);
        for (const auto index : table.record_key) {
            // Only one integer value matters: AUTO_INCREMENT may replace a 0.
            if (table.definition->columns[index].kind != column_kind::integer ||
                after[index].data == "0")
                check_key(table, index, after[index].data);
        }
    }
    void note_first_record(table_state& table);
    // The relation of the stored definition, with the table's aliases.
    cdc::relation describe(const table_state& table);
    // The columns of its record key. The table has a definition.
    std::vector<std::uint16_t> key_of(const table_state& table);
    const cdc::key_steps& steps() const { return steps_; }
    const kept_rows& kept() const { return kept_rows_; }
    const later_masks& masks() const { return later_masks_; }

    // Reports a table that a query may have filled with hidden values. `cause` continues its name.
    void note_unknown_origin(const table_state& table, std::string_view cause);
    // Another table has the name now, or the table is captured again. `read` is queued.
    void renew(table_state& table, read_kind read);
    // The stream has returned to a place before the table's removal.
    void resume(table_state& table);
    // The table is captured again, but may not be read. Its topic keeps its rows.
    void resume_unread(table_state& table);
    // `cause` is for the last definition event: dropped or renamed. Empty: it is only not captured.
    void remove(table_state& table, std::string_view cause);
    // The rows have changed without events. `reason` continues "table NAME ".
    void repair(table_state& table, row_effect effect, const std::string& reason);
    // The same if the table may have had inserts, updates or deletes that the source has not seen.
    void repair_lost_changes(table_state& table, const std::string& reason);
    // Reads the table again after a gap, whatever snapshot.mode says.
    void reload(table_state& table, const std::string& reason);
    // Repairs the table if its records were written under other options.
    void follow_options(table_state& table);
    // For a table that is read again anyway: only notes what its records may show in clear.
    void follow_rules(table_state& table);
    // Repairs the table if its key problem has ended.
    void follow_key_problem(table_state& table);
    // Reports the tables whose topics have the rows of a table that is no longer captured.
    void follow_left_topics();
    // Since the last such call.
    bool has_removed_tables() const { return has_removed_tables_; }
    void note_activity(table_state& table, const cdc::table_activity& activity);
    // Before a repair: notes if snapshot.filter may keep it from reading rows that the topic has.
    void note_skipped_rows(table_state& table);
    // A read without a condition delivers its first chunk.
    void note_whole_read(table_state& table);
    // For rows of the adopted definition.
    void note_flaws(table_state& table, const row_flaws& flaws);
    void truncate(table_state& table);
    // After a truncate event: whether it is certain to pass the steps. If not, that is a problem.
    bool check_truncate(table_state& table);
    // After a truncate event: reports it if readers may apply it before or after the wrong rows.
    void check_truncate_order(const table_state& table);
    void note_difference(table_state& table, std::string reason, bool has_extra_rows);
    // Applies on_cascade to a table whose delivered rows may be outdated.
    void follow_cascade(table_state& table, std::string difference);
    // A truncate event has emptied the topic.
    void end_difference(table_state& table);

  private:
    void note_filtered_repair(table_state& table);
    void read_again(table_state& table, row_effect effect, const std::string& reason);
    // Stores where its records go, and through which steps. Returns whether the destination may
    // lack deletes: it is a former one, or a step that may have dropped them is gone.
    bool note_route(table_state& table, const cdc::relation& relation) const;
    void keep_rule_problems(const table_state& table);
    void check_fields(table_state& table, const cdc::relation& relation);
    void note_left_topic(const table_state& table);
    void follow_left_topic(table_state& table);
    void follow_filter(table_state& table);
    void check_dates(table_state& table, std::span<const cdc::cell> after);
    void check_key(table_state& table, std::size_t column, std::string_view value);
    bool has_chosen_key(const cdc::relation& table) const;
    void follow_change(table_state& table, const table_definition& next);
    void follow_earlier_ddl(table_state& table, const ddl_marks& ddl);
    void write_definition(table_state& table, const std::string& json, bool begins_snapshot);

    task_state& task_;
    read_history& history_;
    cdc::key_steps steps_;
    kept_rows kept_rows_;
    later_masks later_masks_;
    std::multimap<std::string, table_name> left_topics_;  // with rows of absent tables
    bool has_removed_tables_ = false;
    std::uint64_t last_version_ = 0;
};

}  // namespace weir::connectors::mysql
