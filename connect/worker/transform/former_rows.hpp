// former_rows: finds out at the start of a stateless transform whether its outputs have rows that
// its SQL does not compute, or lack some. It ends a run when one of its topics is deleted, so that
// the next one looks again. Belongs to the thread of its run.
//
// Invariant: an offset has the stamp of the present SQL only if no such row was found. Until then,
// each start compares the rows again.
#pragma once

#include "connect/worker/core/sql_stamp.hpp"
#include "connect/worker/topics/group_reader.hpp"
#include "connect/worker/topics/topic_ids.hpp"
#include "connect/worker/transform/output_growth.hpp"

namespace weir::connect::worker {

class former_rows {
  public:
    explicit former_rows(const task_setup& setup) : setup_(setup), growth_(setup) {}

    // Before the task joins its group. After an edit it reads the tables and the outputs.
    read_result check();
    // As of check().
    bool has_offsets() const;
    // After the task has created its missing outputs.
    read_result note_outputs();
    // After each assignment, because input topics may have appeared.
    read_result note_inputs();
    // Call it often. It waits only if an output has been deleted.
    read_result watch_outputs();
    // Before the records of a partition are taken.
    read_result check_offset(const core::partition_name& from, std::int64_t offset) const;
    void note_committed(const std::vector<kafka::group_offset>& offsets);
    // Records may be taken out of order from now on, so the next start has to compare the rows.
    void request_comparison() { needs_comparison_ = true; }
    // Empty if there is none.
    const std::string& problem() const { return problem_; }
    // Whether the SQL was edited, and the outputs agree with it.
    bool has_passed_edit() const { return history_ == core::sql_history::edited && !is_mixed_; }
    // Ends the run if the former SQL has consumed more of these partitions since check(), or if
    // their topic was created again.
    read_result confirm(const std::vector<kafka::group_offset>& assigned);
    // Appends to the metadata of offsets that are about to be committed.
    void stamp(std::vector<kafka::group_offset>& offsets) const;

  private:
    read_result watch_other_writers();
    read_result find_view_rows();
    read_result find_grown_output();
    read_result check_unwrapped_input();
    read_result compare_rows(const std::vector<kafka::group_offset>& offsets);
    std::string find_deleted_output(const topic_ids& now);

    const task_setup& setup_;
    output_growth growth_;
    topic_ids output_ids_;
    topic_ids input_ids_;         // as this run first saw them
    std::string former_offsets_;  // of the topics that earlier SQL has read
    std::string inputs_word_;
    side_question<topic_ids> question_;
    std::int64_t ask_at_ms_ = 0;
    std::int64_t writers_due_at_ms_ = 0;
    std::string missing_output_;  // in the last answer
    std::string own_stamp_;
    std::map<core::partition_name, kafka::group_offset> checked_;
    core::partition_offsets committed_;
    core::sql_history history_ = core::sql_history::same;
    bool is_mixed_ = false;
    bool is_shared_ = false;  // another component writes an output too
    bool needs_comparison_ = false;
    bool only_surplus_counts_ = false;  // other values are no sign of another writer
    bool awaits_input_ = false;         // check() has found no topic to compare the output with
    std::string problem_;
};

// After the removal of a transform. If it returns, it compares the rows, because another one may
// have written its output meanwhile.
void mark_removed(const task_setup& setup);

// For a reset, while the offsets still exist: deletes the rows that the SQL does not compute. It
// may be repeated.
read_result delete_former_rows(const task_setup& setup,
                               std::chrono::steady_clock::time_point until);

}  // namespace weir::connect::worker
