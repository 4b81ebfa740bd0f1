// sink_reader: the consumer of a sink. It opens and closes the connector's partitions and commits
// what the connector has acknowledged. Belongs to the thread of its run.
//
// Invariant: an offset is committed only when the sink said that everything below it is done, and
// when the dead letters below it are durable.
#pragma once

#include "connect/worker/task/plugin_task.hpp"
#include "connect/worker/topics/dead_letter_writer.hpp"
#include "connect/worker/topics/delivery_marks.hpp"
#include "connect/worker/topics/group_reader.hpp"

namespace weir::connect::worker {

inline constexpr std::int64_t idle_put_ms = 1000;

// Sets the topic ids and calls the connector's open(), repeating it while it returns WEIR_RETRY.
read_result open_sink_partitions(const task_setup& setup, sink_plugin& plugin,
                                 std::span<weir_partition> given);

class sink_reader final : public group_reader {
  public:
    // `plugin` and `letters` outlive it.
    sink_reader(const task_setup& setup, sink_plugin& plugin, dead_letter_writer& letters);

    // Commits the offsets that the sink reports as done, and updates the lag.
    read_result commit();

  private:
    read_result open_partitions(const partitions& what);
    read_result close_partitions(const partitions& what, bool lost);
    read_result commit_offsets();

    sink_plugin& plugin_;
    dead_letter_writer& letters_;
    delivery_marks marks_{setup_};
    bool last_commit_failed_ = false;
};

}  // namespace weir::connect::worker
