// kept_rows: copies keep deleted rows if skipped.operations or smt drops deletes. No read brings
// such rows back, so a change that damages them is reported. Pure, apart from the log.
#pragma once

#include "connect/cdc/options/key_steps.hpp"
#include "connectors/mysql/binlog/statement.hpp"
#include "connectors/mysql/source/task_state.hpp"

namespace weir::connectors::mysql {

class kept_rows {
  public:
    kept_rows(task_state& task, const cdc::key_steps& steps) : task_(task), steps_(steps) {}

    cdc::key_steps::effects steps_of(const table_state& table) const;
    bool may_exist(const table_state& table) const;

    // Each is called before the table's state reflects the change.
    void check_definition(const table_state& table, std::span<const std::uint16_t> key,
                          const table_definition& next) const;
    void check_column_renames(const table_state& table, const statement& parsed) const;
    void check_table_rename(const table_state& table) const;
    void check_truncate(const table_state& table) const;

  private:
    void note_rename(const table_state& table, const std::string& former,
                     const std::string& name) const;

    task_state& task_;
    const cdc::key_steps& steps_;
};

}  // namespace weir::connectors::mysql
