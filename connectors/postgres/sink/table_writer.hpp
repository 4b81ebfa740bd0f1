// table_writer: applies the writes of a batch to one table, within the sink's transaction, and
// finds those that the table rejects. Blocks; belongs to the task's thread.
#pragma once

#include <functional>
#include <map>

#include "connectors/postgres/sink/row_statement.hpp"

namespace weir::connectors::postgres {

// Consecutive writes that identify rows in the same way.
struct write_run {
    std::vector<row_write> writes;
    std::vector<std::size_t> key;
    bool appends = false;  // all writes are inserts, even those with the same key
    bool updates_only = false;
    bool has_events = false;
    bool is_of_view = false;
    bool rewrites = false;  // also rows in which no column can differ
};

struct write_report {
    std::vector<std::pair<std::size_t, std::string>> rejected;  // record, reason
    std::vector<std::size_t> orphans;  // records with unchanged cells whose row is missing
    std::size_t unmatched = 0;         // old rows without a key that the table lacks
    std::map<std::string, std::int64_t> sequences;  // the largest value written for each
};

// Limits the subtransactions of a task (README.md).
struct savepoint_budget {
    std::size_t used = 0;  // in this transaction
    bool has_committed = false;
    bool has_failed = false;

    bool take() { return ++used <= 60 || !has_committed || has_failed; }
};

struct writer_options {
    savepoint_budget& savepoints;
    bool skips_triggers = false;
    bool tolerates = false;  // otherwise the first rejected write ends the run
    // Gets the violation of a constraint. Returns true if it has removed that constraint.
    std::function<database_result<bool>(const database_error&)> make_way = {};
};

class table_writer {
  public:
    table_writer(sql_session& session, target_table table, writer_options options)
        : session_(session), table_(std::move(table)), options_(std::move(options)) {}

    const target_table& table() const { return table_; }
    database_result<void> write(const write_run& run, write_report& report);
    database_result<void> delete_all();

  private:
    using row_list = std::vector<statement_row>;
    // Each method is slower than the previous one, and avoids more unique violations.
    enum class method : std::uint8_t { insert_fresh, update_first, replace_all };

    database_result<void> write_part(std::span<const row_write> writes, write_report& report);
    database_result<void> note_success(std::span<const row_write> writes, write_report& report);
    void attempt(std::span<const row_write> writes, method how);
    void write_keyed(method how);
    void write_keyless();
    void hold(const row_list& rows);
    void replace(const row_list& rows);
    void insert_missing(const row_list& rows);
    void send(row_action action, const row_list& rows);
    void send_group(row_action action, const row_list& rows);
    void update_existing(const row_list& rows);
    void execute(const std::string& sql);
    bool may_count_updates(const row_list& rows) const;
    bool may_replace() const;
    bool has_immediate_key() const;

    sql_session& session_;
    target_table table_;
    writer_options options_;
    bool expects_new_rows_ = true;  // no supposedly new row has existed yet
    bool expects_old_rows_ = true;  // no update has missed its row yet

    // Of the current attempt. After its first error, nothing more is sent.
    const write_run* run_ = nullptr;
    connect::data::arena memory_;
    reduced_batch batch_;
    std::vector<bool> found_;  // by change
    bool has_savepoint_ = false;
    std::size_t unmatched_ = 0;
    std::optional<database_error> error_;
};

}  // namespace weir::connectors::postgres
