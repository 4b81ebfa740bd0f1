// later_masks: after an edit that hides a column, the source reads the table again. That overwrites
// neither the deleted rows that copies keep nor the values under a former name, so these are
// reported. Pure, apart from the log.
#pragma once

#include "connectors/mysql/tables/kept_rows.hpp"

namespace weir::connectors::mysql {

class later_masks {
  public:
    later_masks(task_state& task, const kept_rows& kept) : task_(task), kept_(kept) {}

    // Stores the steps under which the table's records are written.
    void note_steps(table_state& table) const;
    // The options differ from those of the table's records.
    void follow_options(table_state& table) const;
    // Follows the edits that were made while the table was dropped or not captured.
    void note_return(table_state& table) const;
    void note_alter(table_state& table, const statement& parsed) const;
    // The table or a column is renamed or dropped.
    void note_lost_name(const table_state& table) const;
    // The options have left out a TRUNCATE, or a change of a key.
    void note_skipped_removal(const table_state& table) const;
    // A row has had data::masked_header.
    void forget_header(table_state& table) const;

  private:
    void report_kept_rows(const table_state& table) const;

    task_state& task_;
    const kept_rows& kept_;
};

}  // namespace weir::connectors::mysql
