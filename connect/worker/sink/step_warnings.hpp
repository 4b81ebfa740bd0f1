// step_warnings: warns once if the steps of a sink that writes Parquet or Iceberg do not give its
// columns what their user may expect. Belongs to the thread of its run.
#pragma once

#include "connect/data/row_form.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

// Unlike the sinks of earlier releases, these choose the types of their columns by the rows' hints.
bool writes_lake_columns(const pipeline::component& sink);

class step_warnings {
  public:
    explicit step_warnings(const task_setup& setup);

    // For a record whose types are only in its header.
    void take_untyped_json(std::string_view topic);
    // For a change event, and what the steps have made of it.
    void take_event(std::string_view topic, const data::row_form& result);

  private:
    const task_setup& setup_;
    bool warns_of_casts_ = false;
    bool warns_of_events_ = false;
};

}  // namespace weir::connect::worker
