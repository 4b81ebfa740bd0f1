// view_input: all input of a stateful transform. It divides the partitions between the readers of
// tables and of streams, and measures their silence. Belongs to the thread of its run.
#pragma once

#include "connect/worker/core/silence.hpp"
#include "connect/worker/view/stream_reader.hpp"
#include "connect/worker/view/table_reader.hpp"
#include "connect/worker/view/view_topics.hpp"

namespace weir::connect::worker {

class view_input {
  public:
    view_input(const task_setup& setup, record_feed& feed, view_output& output);

    cut_input& client() { return client_; }
    table_reader& tables() { return tables_; }
    stream_reader& streams() { return streams_; }

    // While this is true, nothing may be read, taken or published.
    bool needs_start();
    void request_start() { needs_start_ = true; }
    // Reads all partitions from their next offsets. Waits briefly instead if a topic is missing.
    read_result start();

    core::input_state describe(std::int64_t now_ms);
    read_result read(milliseconds wait_max);
    // Asks the brokers when that is due. Before a publish, idleness must be confirmed anew.
    void measure_silence(bool precedes_publish);
    // The state with the current offsets has been committed.
    void on_committed();
    // Once a second: looks for changed topics and for a stall.
    read_result watch();
    void publish_offsets();

  private:
    void wait_for(const std::string& awaited);
    bool is_source_halted(const data::input_partition& of) const;
    void warn_of_foreign_offsets();
    read_result open_consumer();
    read_result resume(std::span<weir_partition> partitions);

    const task_setup& setup_;
    data::stateful_transform& transform_;
    view_output& output_;
    cut_input client_;
    view_topics topics_;
    table_reader tables_;
    stream_reader streams_;
    std::vector<core::silence> silences_;  // of each partition
    std::vector<weir_partition> committed_;
    bool needs_start_ = true;
    std::int64_t probe_at_ms_ = 0;
    std::int64_t partitions_at_ms_ = 0;
    std::optional<std::int64_t> waiting_since_ms_;
};

}  // namespace weir::connect::worker
