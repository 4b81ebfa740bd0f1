// signal_topic: reads Debezium's signal topic on a thread, and passes each signal to the source's
// snapshot() call. The topic's offset is committed with the position that includes the signal's
// effect (FORMAT.md). All calls are for the thread of the run.
#pragma once

#include "connect/worker/source/source_writer.hpp"
#include "connect/worker/task/plugin_task.hpp"

namespace weir::connect::worker {

class signal_topic {
  public:
    signal_topic();
    ~signal_topic();

    // Does nothing unless the source's signal.enabled.channels has kafka.
    void start(const task_setup& setup, const stores::positions& stored);
    // Passes on the next signal, if there is one.
    void serve(source_plugin& source);
    // Adds the topic's offset to the positions of a batch, unless there are none.
    void add_position(std::vector<core::position>& positions);

  private:
    class reader;
    std::unique_ptr<reader> reader_;
    std::string due_offset_;
};

}  // namespace weir::connect::worker
