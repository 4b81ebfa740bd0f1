// checkpointer: writes the checkpoint files periodically and on request. Requests that arrive
// during a write share the next one. Owned by one shard.
//
// Rows identify a log only by topic name and partition. The rows of a removed log must therefore
// leave the files before another log with that name receives records.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "broker/io/blocking.hpp"
#include "broker/io/condition.hpp"
#include "broker/io/disk.hpp"
#include "broker/io/task_group.hpp"
#include "broker/server/data_directory.hpp"

namespace weir::broker::server {

class checkpointer {
  public:
    // Reads the rows of all shards.
    using row_source = std::function<io::task<std::vector<checkpoint_row>>()>;

    checkpointer(io::shard& home, io::disk& disk, row_source rows);

    // Writes from now on, each time after the pause that `pause` returns.
    void start(std::function<io::duration()> pause);
    // Done when rows that were read after the call are in the files; false when that failed.
    io::task<bool> write();
    // The files may have rows of a removed log. Starts a write in the background.
    void invalidate();
    // Waits until such rows are gone, or until a write has failed.
    io::task<void> await_valid();
    // Ends the periodic writes and waits for the current one.
    io::task<void> stop();

  private:
    void schedule();
    std::uint64_t request();
    io::task<void> run_rounds();

    io::shard& home_;
    io::disk& disk_;
    row_source rows_;
    std::function<io::duration()> pause_;
    std::unique_ptr<io::timer> timer_;
    std::uint64_t asked_ = 0;      // requests so far
    std::uint64_t done_ = 0;       // those whose round is over
    std::uint64_t succeeded_ = 0;  // those that a round that went well has served
    std::uint64_t needed_ = 0;     // the request of the last invalidate()
    bool running_ = false;
    io::condition round_over_;
    io::task_group tasks_;
    io::blocking_thread thread_;
};

}  // namespace weir::broker::server
