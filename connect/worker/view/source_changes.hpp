// source_changes: the topics to which sources have written unwrapped updates and deletes, according
// to their positions. A source without cuts lists them nowhere else. Belongs to the thread of its
// run.
#pragma once

#include "connect/worker/core/table_topics.hpp"
#include "connect/worker/cuts/cut_input.hpp"

namespace weir::connect::worker {

class source_changes {
  public:
    // Reads the positions that were stored since the last call. After a failure the lists stay.
    void update(const task_setup& setup, cut_input& cluster,
                const std::vector<kafka::topic_info>& topics);
    // By the transactional id that the source would have with cuts.
    const core::change_lists& lists() const { return lists_; }

  private:
    struct source {
        core::table_topics::position_map stored;
        core::table_topics tables;
        core::topic_list topics;
        bool is_parsed = false;
        // Of its first and its last position.
        std::int64_t first_ms = INT64_MAX;
        std::int64_t last_ms = 0;
    };

    void take(const kafka::message& position);
    bool is_replaced(const source& writer, const std::string& topic) const;
    void make_lists();

    core::partition_offsets next_offsets_;
    std::map<std::string, source> sources_;
    core::change_lists lists_;
};

}  // namespace weir::connect::worker
