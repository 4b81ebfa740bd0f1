// replaced_rows: deletes the rows that a stateless transform has made of a table, when a truncate
// event begins a new snapshot. Reports a problem where that is not possible. Belongs to the thread
// of its run.
//
// The metadata of the committed offsets holds what it knows; see FORMAT.md.
#pragma once

#include "connect/data/row_retractor.hpp"
#include "connect/worker/transform/cut_gate.hpp"
#include "connect/worker/transform/former_rows.hpp"
#include "connect/worker/transform/transform_output.hpp"

namespace weir::connect::worker {

class cut_input;

// Whether the rows before a truncate that the transform has dropped must get tombstones.
bool takes_rows_back(const task_setup& setup, data::row_retractor::truncate_kind kind);

class replaced_rows {
  public:
    // All arguments outlive it.
    replaced_rows(const task_setup& setup, data::stream_transform& transform,
                  transform_output& output, topic_writer& writer, cut_gate& gate,
                  former_rows& former);

    read_result load(const group_reader::partitions& assigned);
    // Before the records of a partition are taken.
    void note_read(const core::partition_name& from, std::int64_t offset);
    // Whether the last record that was taken is such a truncate.
    bool take_truncate(const core::partition_name& from);
    // After the records of a partition are taken.
    void follow_keyless(const core::partition_name& from);
    // Commits several times, at the offset of the truncate. All earlier offsets must be committed.
    write_result remove(const kafka::message& truncate, const kafka::membership& member);
    // After a batch: reports a column that the SQL reads and its input has lost.
    void follow_columns();
    // A view or a copy of the results may be added at any time. Cheap enough for each poll.
    void follow_readers();
    // Sets the metadata of offsets that are about to be committed.
    void stamp(std::vector<kafka::group_offset>& offsets) const;

  private:
    struct note {
        std::int64_t cleared_offset = 0;  // the records below it have no rows; -1: none was read
        bool has_remains = false;
        bool has_truncated_rows = false;  // they got no tombstones, because nothing kept them
        bool has_keyless_rows = false;    // that their table has changed or deleted
    };

    write_result retract(cut_input& cluster, const kafka::message& truncate,
                         const kafka::membership& member);
    write_result commit(const kafka::message& truncate, const kafka::membership& member);
    void report() const;

    const task_setup& setup_;
    former_rows& former_;
    data::row_retractor* transform_;  // null if it cannot take rows back
    transform_output& output_;
    topic_writer& writer_;
    cut_gate& gate_;
    std::map<core::partition_name, note> notes_;
    std::int64_t readers_due_ms_ = 0;
    std::string lost_column_;  // the cause; empty if there is none
};

}  // namespace weir::connect::worker
