// table_reader: passes the tables of a stateful transform to it, from cut to cut. It also reads
// inputs whose role is not known yet. Belongs to the thread of its run.
#pragma once

#include "connect/worker/core/step_schedule.hpp"
#include "connect/worker/cuts/cut_input.hpp"
#include "connect/worker/view/record_feed.hpp"

namespace weir::connect::worker {

class table_reader {
  public:
    table_reader(const task_setup& setup, cut_input& input, record_feed& feed)
        : setup_(setup), input_(input), feed_(feed) {}

    // Discards what was fetched, and catches up from the next offsets. The partitions are sorted.
    read_result start(std::vector<data::input_partition*> partitions);
    // See cut_input::resume_function.
    read_result resume(std::span<weir_partition> partitions);
    // Shows the transform the first records of its inputs. Call it after each read.
    read_result find_roles();
    // A partition was added, or an input has turned out to be a stream or a known table.
    bool needs_start() const { return needs_start_; }

    // Also passes transaction markers.
    void describe(core::input_state& state);
    read_result begin_steps();
    // False: the step needs records that are not fetched yet.
    std::expected<bool, run_end> take();
    // What the tables show at the current cut.
    core::cut_moment moment() const { return input_.moment_of(step_); }
    std::string problem(std::int64_t now_ms);

  private:
    data::input_partition* find(std::string_view topic, std::int32_t partition) const;
    const std::string* awaited_source();

    const task_setup& setup_;
    cut_input& input_;
    record_feed& feed_;
    std::vector<data::input_partition*> partitions_;
    core::input_step step_;          // the latest; its lists are null before the first
    core::topic_list known_tables_;  // as of start()
    core::record_batch batch_;
    data::arena memory_;
    bool needs_start_ = false;
    bool has_begun_ = false;
    std::int64_t advanced_at_ms_ = 0;
};

}  // namespace weir::connect::worker
