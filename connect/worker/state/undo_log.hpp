// undo_log: the previous values of cells that were written to the file before their Kafka
// transaction committed. It stays in memory while it is small and the file does not commit.
#pragma once

#include <vector>

#include "connect/worker/state/state_file.hpp"

namespace weir::connect::state {

class undo_log {
  public:
    explicit undo_log(state_file& file) : file_(file) {}

    // Each key at most once between two calls of save().
    void add(std::string_view key, optional_bytes previous);
    // Must precede each commit of the file.
    void save();
    // The Kafka transaction has committed, and the file has all of its changes.
    void discard();

  private:
    state_file& file_;
    std::vector<std::string> blocks_;
    std::uint64_t saved_count_ = 0;
};

// Applies and removes the undo log that an earlier run left in the file.
void roll_back(state_file& file);

}  // namespace weir::connect::state
