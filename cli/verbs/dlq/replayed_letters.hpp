// replayed_letters: looks up which dead letters `weir dlq replay` has handled.
#pragma once

#include "cli/client/topic_reader.hpp"
#include "cli/verbs/dlq/replay_progress.hpp"

namespace weir::cli::verbs {

// The group that stores the progress.
std::string replay_group(std::string_view topic);

// The progress by partition number. `reader` has one topic, and that topic's replay_group().
text_result<std::vector<replay_progress>> read_replay_progress(topic_reader& reader,
                                                               std::chrono::milliseconds timeout);

class replayed_letters {
  public:
    explicit replayed_letters(cluster_access cluster) : cluster_(std::move(cluster)) {}

    // Reads each topic's progress once. A failure is printed, and ends all further look-ups.
    bool has(const connect::kafka::message& letter);
    bool has_failed() const { return has_failed_; }

  private:
    cluster_access cluster_;
    std::map<std::string, std::vector<replay_progress>> topics_;
    bool has_failed_ = false;
};

}  // namespace weir::cli::verbs
