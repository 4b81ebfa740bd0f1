// target_database: the sink's sessions, its transaction, and its own tables (README.md). Blocks;
// belongs to the task's thread, except for interrupt().
#pragma once

#include <map>
#include <mutex>

#include "connectors/postgres/sink/target_table.hpp"

namespace weir::connectors::postgres {

using input_partition = std::pair<std::string, std::int32_t>;
struct stored_offset {
    std::uint32_t topic_id = 0;
    std::int64_t next = -1;  // -1: none

    bool operator==(const stored_offset&) const = default;
};
using stored_offsets = std::map<input_partition, stored_offset>;

// A source table in one topic.
struct stored_table {
    std::string topic;
    target_name source;
    target_name target;
    std::string definition;
};

// The quoted name of one of the sink's own tables.
std::string state_table(const sink_options& options, std::string_view name);
// `from` is "tables" or "notes", which have the same columns.
database_result<std::vector<stored_table>> read_stored_tables(sql_session& on,
                                                              const sink_options& options,
                                                              std::string_view from);
// Earlier releases had no table `notes`, so the role may lack the rights to create or use it.
database_result<bool> can_use_notes(sql_session& on, const std::string& schema);

struct sink_name {
    std::string state_schema;
    std::string name;
};
database_result<bool> is_sink_connected(sql_session& on, const sink_name& sink,
                                        const sink_options& asking);

// Whether the server has refused a statement for what it says, or for the rows that it found.
bool is_refusal(const database_error& error);

// Opens a session with the settings that the sink's statements rely on.
database_result<std::unique_ptr<sql_session>> open_target(const sink_options& options);
// Reads the role's search_path into the options, if they use it. The session is from open_target().
database_result<void> find_default_schema(sql_session& on, sink_options& options);
// Fails with the GRANT that the role needs for the sink's own tables. True if they exist.
database_result<bool> check_state_rights(sql_session& on, const std::string& schema);

class target_database {
  public:
    explicit target_database(const sink_options& options);
    ~target_database();

    // Creates the sink's tables if they are missing.
    database_result<void> open();
    void interrupt();
    sql_session& session() { return *main_; }
    // Commits each statement by itself, for schemas and enums.
    database_result<sql_session*> side_session();
    // Runs the DDL there, under a lock that all sinks of the database share.
    database_result<void> define(const std::string& sql);
    // Runs DDL in the transaction, which stays usable if that fails. It waits for locks in short
    // turns, so that readers do not queue behind it.
    database_result<void> alter(const std::string& sql);
    // Before a change of its child. Otherwise a reader that holds the parent and waits for the
    // child would block a later change of the parent at every attempt. `table` is quoted, or empty.
    database_result<void> lock_parent(const std::string& table);
    database_result<void> create_schema(const std::string& schema);

    // Returns the stored offsets of the partitions, and expects them from now on.
    database_result<stored_offsets> claim(std::span<const weir_partition> partitions);
    void release(std::span<const weir_partition> partitions);
    // Fails if another writer or a restore has changed the offsets.
    database_result<void> verify_offsets();
    // Of a stopped sink; -1 deletes an offset. A task that still runs fails in verify_offsets().
    database_result<void> set_offsets(std::span<const weir_partition> partitions);

    bool is_in_transaction() const { return is_in_transaction_; }
    database_result<void> begin();
    // Change events obey their constraints only at the end of a source transaction.
    database_result<void> defer_constraints();
    // Runs the deferred checks now. False if one fails; they then stay deferred.
    database_result<bool> check_constraints();
    database_result<void> advance_sequence(const std::string& sequence, std::int64_t largest);
    database_result<void> commit(const stored_offsets& offsets,
                                 const std::vector<std::string>& loading);

    database_result<void> store_table(const stored_table& table, std::string_view into);
    database_result<void> forget_table(const stored_table& table);
    // Whether a release without notes has written for this sink. The first call stores the answer.
    database_result<bool> began_earlier();
    bool has_notes() const { return has_notes_; }

    // After a lock timeout: who holds locks on the sink's own tables or on these. Empty if unknown.
    std::string lock_holders(std::vector<std::string> tables);

  private:
    database_result<void> open_into(std::unique_ptr<sql_session>& session);
    database_result<void> create_tables();
    void end_frozen_sessions();
    database_result<void> open_notes();
    database_result<stored_offsets> read_offsets(const stored_offsets& of);

    const sink_options& options_;
    std::string state_;         // the quoted schema and a dot
    std::string lock_timeout_;  // the session's
    std::stop_source stop_;
    std::mutex mutex_;  // for interrupt(), while a session is set
    std::unique_ptr<sql_session> main_;
    std::unique_ptr<sql_session> side_;
    stored_offsets expected_;
    std::int32_t process_to_cancel_ = 0;  // libpq forgets it when the connection breaks
    bool is_in_transaction_ = false;
    bool defers_ = false;
    bool has_notes_ = false;
};

}  // namespace weir::connectors::postgres
