// output_survey: shows a stateful transform the records that others have written to its outputs.
// Belongs to the thread of its run.
#pragma once

#include "connect/data/stateful_transform.hpp"
#include "connect/worker/cuts/cut_input.hpp"

namespace weir::connect::worker {

class output_survey {
  public:
    // It reads at most `records_max` records of a partition.
    output_survey(const task_setup& setup, data::stateful_transform& transform, cut_input& cluster,
                  std::int64_t records_max = INT64_MAX);

    // At first, when another component has begun or ceased to write an output, and now and then
    // while one does.
    bool is_due(std::int64_t now_ms);
    read_result run();

  private:
    read_result survey(const kafka::topic_info& topic);

    const task_setup& setup_;
    data::stateful_transform& transform_;
    cut_input& cluster_;
    std::int64_t records_max_;
    std::vector<std::string> shared_;
    std::vector<std::string> last_answer_;
    std::map<std::string, std::vector<std::int64_t>> shared_ends_;  // at the last run
    std::int64_t ask_at_ms_ = 0;
    std::int64_t run_at_ms_ = 0;
    std::int64_t interval_ms_ = 0;
};

}  // namespace weir::connect::worker
