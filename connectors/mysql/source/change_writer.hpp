// change_writer: writes a committed transaction as events, over as many batches as it needs.
#pragma once

#include "connect/data/toast_placeholder.hpp"
#include "connectors/mysql/snapshot/backfill.hpp"
#include "connectors/mysql/source/lock_watch.hpp"
#include "connectors/mysql/source/read_requests.hpp"
#include "connectors/mysql/source/table_binder.hpp"
#include "connectors/mysql/tables/cascade_watch.hpp"
#include "connectors/mysql/tables/cascaded_rows.hpp"
#include "connectors/mysql/tables/ddl_follower.hpp"

namespace weir::connectors::mysql {

class change_writer {
  public:
    // All outlive it.
    struct tools {
        task_state& task;
        table_events& events;
        cascade_watch& cascades;
        table_binder& binder;
        backfill& reads;
        read_requests& requests;
        assembler& stream;
    };
    explicit change_writer(const tools& with);

    // Continues the stream's committed transaction until it ends or the batch is full. If it fails
    // while is_open() is false, it has written nothing of the transaction.
    result<> write();
    bool is_open() const { return is_open_; }

  private:
    void follow_unknown_change(const table_name& parent);
    result<> note_side_effects(const table_name& name, const missing_rows& missing,
                               const std::string& label);
    result<> follow_missing(const transaction& committed);
    void repair_missing();
    result<> begin(const transaction& committed);
    void repair_all();
    void repair_damaged();
    bool precedes_takeover() const;
    result<> add_unlisted(const statement& parsed);
    void follow_truncate(const statement& parsed);
    result<> follow_ddl(statement parsed);
    result<> check_keys(const statement& parsed);
    void write_truncate(table_state& table);
    result<> take_event(const cdc::logged_message& logged);
    result<> adopt(bound_table& table);
    result<> check_virtual_columns(bound_table& table, std::uint32_t server_id);
    void write_row();
    void follow_update();
    // For a table whose rows the statement's logged cascades may have changed.
    void write_child_row(table_state& table, cdc::earlier_delivery delivered);
    void write_captured_row(table_state& table, std::span<const cdc::cell> before,
                            cdc::earlier_delivery delivered);
    void check_skipped_key(table_state& table);
    void check_placeholders(table_state& table);
    // Returns whether it has become a record.
    bool write_change(const cdc::row_change& change, cdc::earlier_delivery delivered);

    tools with_;
    ddl_follower ddl_;
    lock_watch locks_;
    bool is_open_ = false;
    bool has_records_ = false;
    cdc::transaction_context context_;
    cdc::change_place place_;
    logged_commit author_;
    std::uint64_t event_count_ = 0;
    std::map<std::uint64_t, std::shared_ptr<bound_table>> tables_;  // by their ids
    std::shared_ptr<bound_table> table_;                            // of the rows
    rows_event event_;
    row_cursor rows_;
    cascaded_rows cascaded_;  // of the statement
    connect::data::toast_placeholder placeholder_;
    std::set<table_name> warned_;
    std::set<table_name> changed_parents_;  // whose missing changes may have cascaded
    std::set<table_name> incomplete_;       // to be read again after the transaction
};

}  // namespace weir::connectors::mysql
