// snapshot_phase: turns the rows of a snapshot into records, and decides where its units end.
#pragma once

#include "connectors/postgres/source/snapshot/snapshot.hpp"
#include "connectors/postgres/source/topic_flaws.hpp"

namespace weir::connectors::postgres {

class snapshot_phase {
  public:
    enum class batch_end : std::uint8_t { within_unit, unit, snapshot, failure };

    snapshot_phase(source_state& task, topic_flaws& flaws) : task_(task), flaws_(flaws) {}

    void begin();
    // Adds rows to the writer's batch.
    batch_end fill(std::chrono::milliseconds timeout);
    const database_error& error() const { return snapshot_->error(); }
    // Notes the tables after the last row. Returns whether the snapshot has left some out.
    bool finish();
    // The next snapshot reads only the tables that this one has left out.
    void keep_left_out();
    // Any thread may call it, between begin() and close().
    void request_stop() { snapshot_->request_stop(); }
    void close() { snapshot_.reset(); }

  private:
    using clock = std::chrono::steady_clock;

    snapshot_step next_row(std::chrono::milliseconds timeout);
    bool unit_ends(bool range_ends);
    bool forget_left_out(bool at_end);
    std::size_t records_max() const;

    source_state& task_;
    topic_flaws& flaws_;
    std::unique_ptr<snapshot> snapshot_;
    snapshot_row row_;
    bool has_row_ = false;  // row_ belongs to the next batch
    snapshot_place resumed_at_;
    std::vector<oid> undefined_;  // tables whose definitions are due
    std::vector<oid> left_;       // empty: all tables are read
    clock::time_point snapshot_began_;
    clock::time_point unit_began_;
};

}  // namespace weir::connectors::postgres
