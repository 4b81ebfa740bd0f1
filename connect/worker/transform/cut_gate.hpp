// cut_gate: carries the cuts of captured tables through a stateless transform. It holds the records
// that the group's reader has fetched until a step covers them, and adds a cut to each transaction.
// Belongs to the thread of its run.
//
// It is open only if a view or a Postgres sink reads the results, and if this task alone writes
// them and reads all partitions. Otherwise the functions leave the records alone.
#pragma once

#include <set>

#include "connect/worker/cuts/cut_input.hpp"
#include "connect/worker/cuts/cut_writer.hpp"

namespace weir::connect::worker {

class cut_gate {
  public:
    cut_gate(const task_setup& setup, topic_writer& writer);

    // Before the outputs are created, and before a reset changes them. Without offsets, it writes a
    // cut that shows the results to be incomplete.
    write_result begin(bool has_offsets);
    void on_assigned() { check_at_ms_ = 0; }
    void on_revoked(group_reader& reader);
    // The reader has resumed all partitions.
    void on_resumed() { paused_.clear(); }
    void on_delivered(const kafka::delivery& what);
    bool is_open() const { return is_open_; }

    // How long the reader may wait for records.
    milliseconds poll_wait() const;
    // Replaces the fetched messages with those that may be transformed now.
    write_result pass(group_reader& reader, kafka::message_batch& messages);
    // Those messages are transformed.
    void on_processed(group_reader& reader);

    // The next step must not be in this transaction.
    bool is_at_stop() const;
    // Steps have ended since the last commit, and no other waits.
    bool is_caught_up() const;
    // Call it before commit(). Returns whether a cut must be written even without records.
    bool prepare_commit();
    // Commits the writer's transaction.
    write_result commit();

  private:
    bool is_wanted() const;
    write_result check(group_reader& reader);
    write_result open(group_reader& reader);
    read_result hold(group_reader& reader, kafka::message_batch& messages);
    void limit_fetches(group_reader& reader);
    void begin_steps();
    core::topic_list results_of(const core::topic_list& inputs) const;

    const task_setup& setup_;
    topic_writer& writer_;
    cut_input input_;
    cut_writer cuts_;
    core::topic_list outputs_;
    core::input_step step_;  // the latest that has begun
    core::record_batch batch_;
    std::set<core::partition_name> paused_;
    std::set<core::partition_name> reached_;  // whose position is known
    std::int64_t check_at_ms_ = INT64_MAX;
    bool may_read_cuts_ = false;  // also false if its input is not captured
    bool is_open_ = false;
    bool has_cut_ = false;  // weir-cuts may have a record of this transform
    bool is_at_cut_ = false;
    bool has_new_steps_ = false;      // since the last commit
    bool awaits_assignment_ = false;  // a step has named a new partition
};

// Deletes the cut of a removed transform, if it has one.
void delete_transform_cut(const task_setup& setup);

}  // namespace weir::connect::worker
