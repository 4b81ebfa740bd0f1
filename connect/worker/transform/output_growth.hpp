// output_growth: notices that an output of stateless SQL has gained partitions. Unlike those of a
// capture or a view, its records have no order across partitions. Only outputs that reach a view or
// a Postgres sink count. Belongs to the thread of its run.
#pragma once

#include "connect/worker/topics/topic_ids.hpp"
#include "connect/worker/topics/topic_watch.hpp"

namespace weir::connect::worker {

class output_growth {
  public:
    // `setup` outlives it.
    explicit output_growth(const task_setup& setup) : setup_(setup) {}

    // Since the last find_problem(). It does not wait.
    bool has_more_partitions(const topic_ids& outputs) const;
    // Empty if there is none. Waits for the cluster.
    std::expected<std::string, run_end> find_problem(const topic_ids& outputs);

  private:
    std::vector<kafka::topic_info> partitioned(const topic_ids& outputs) const;

    const task_setup& setup_;
    std::size_t partition_count_ = 0;
};

}  // namespace weir::connect::worker
