// transform_warnings: logs a transform's warnings, and once the columns that its input lacks.
// Belongs to the thread of its run.
#pragma once

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

class transform_warnings {
  public:
    transform_warnings(const task_setup& setup, data::stream_transform& transform)
        : setup_(setup), transform_(transform) {}

    void count(std::size_t records);
    void log();

  private:
    void warn(const std::vector<data::stream_problem>& problems) const;

    const task_setup& setup_;
    data::stream_transform& transform_;
    std::uint64_t records_seen_ = 0;
    std::int64_t first_record_ms_ = 0;
    bool has_reported_ = false;
};

}  // namespace weir::connect::worker
