// former_rows: finds out at the start of a stateless transform whether its outputs have rows of
// former SQL, or lack rows of the present one. Belongs to the thread of its run.
//
// Invariant: an offset has the stamp of the present SQL only if no such row was found. Until then,
// each start compares the rows again.
#pragma once

#include "connect/worker/core/sql_stamp.hpp"
#include "connect/worker/group_reader.hpp"

namespace weir::connect::worker {

class former_rows {
  public:
    explicit former_rows(const task_setup& setup);

    // Before the task joins its group. After an edit it reads the tables and the outputs.
    read_result check();
    // Empty if there is none.
    const std::string& problem() const { return problem_; }
    // Whether the SQL was edited, and the outputs agree with it.
    bool has_passed_edit() const { return history_ == core::sql_history::edited && !is_mixed_; }
    // Ends the run if the former SQL has consumed more of these partitions since check().
    read_result confirm(const std::vector<kafka::group_offset>& assigned) const;
    // Appends to the metadata of offsets that are about to be committed.
    void stamp(std::vector<kafka::group_offset>& offsets) const;

  private:
    read_result find_view_rows();
    read_result compare_rows();

    const task_setup& setup_;
    std::string own_stamp_;
    std::map<core::partition_name, kafka::group_offset> checked_;
    core::sql_history history_ = core::sql_history::same;
    bool is_mixed_ = false;
    std::string problem_;
};

// For a reset, while the offsets still exist: deletes the rows that the SQL does not compute. It
// may be repeated.
read_result delete_former_rows(const task_setup& setup,
                               std::chrono::steady_clock::time_point until);

}  // namespace weir::connect::worker
