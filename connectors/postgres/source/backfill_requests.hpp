// backfill_requests: serves `weir snapshot`. It checks a request, queues its tables for the
// back-fill, and reports the progress. The queue is part of the position, so a request is durable
// once that is committed.
#pragma once

#include "connectors/postgres/source/snapshot/backfill_queue.hpp"
#include "connectors/postgres/source/snapshot/request.hpp"
#include "connectors/postgres/source/topic_flaws.hpp"

namespace weir::connectors::postgres {

class backfill_requests {
  public:
    backfill_requests(source_state& task, loading_topics& loading, topic_flaws& flaws)
        : task_(task), loading_(loading), flaws_(flaws) {}

    // Fails unless the source is in a phase that can serve requests.
    sdk::outcome check_phase() const;
    // Lists the tables of the back-fill once their queue is durable.
    sdk::outcome list_progress(std::vector<backfill_entry>& tables) const;
    // For a request that is no signal.
    sdk::outcome perform(const snapshot_request& request, std::vector<backfill_entry>& changed);

    sdk::outcome check_requested(const table_facts& table, const std::string& condition,
                                 bool accepts_duplicates) const;
    // `prefix` begins the log lines. Null `tables` means all.
    sdk::outcome add_to_backfill(const backfill_state& added, const std::string& prefix);
    std::vector<backfill_entry> control_backfill(queue_action action,
                                                 const std::vector<const table_facts*>* tables,
                                                 const std::string& prefix);

    // Whether no position includes the last request or signal yet.
    bool needs_position() const { return needs_position_; }
    void request_position() { needs_position_ = true; }
    void note_position();
    void note_open_batch();

  private:
    sdk::outcome queue_request(const snapshot_request& request,
                               std::vector<backfill_entry>& queued);
    void set_queue(backfill_state queue);
    bool take_ended_backfills();

    source_state& task_;
    loading_topics& loading_;
    topic_flaws& flaws_;
    bool needs_position_ = false;
    std::uint64_t queue_stored_in_ = 0;  // the batch with the last change of the queue
    std::vector<backfill_entry> ended_backfills_;
};

}  // namespace weir::connectors::postgres
