// delivery_marks: keeps the core::commit_mark of each partition of a sink from commit to commit.
// Belongs to the thread of its run.
#pragma once

#include "connect/worker/core/commit_mark.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

class delivery_marks {
  public:
    explicit delivery_marks(const task_setup& setup);

    // Sets the metadata of offsets that are about to be committed. `read_ends` has, for each of the
    // task's partitions, the offset after the last record that the task has read. The first call
    // for a partition reads its mark from the cluster.
    void stamp(std::vector<kafka::group_offset>& offsets, const core::partition_offsets& read_ends);
    // Another task may commit for these partitions now.
    void forget() { marks_.clear(); }

  private:
    void load(const core::partition_offsets& read_ends);
    void update(const core::partition_offsets& read_ends);

    const task_setup& setup_;
    std::map<core::partition_name, core::commit_mark> marks_;
    // The task's counts at the previous call.
    std::uint64_t skipped_;
    std::uint64_t dead_letters_;
};

}  // namespace weir::connect::worker
