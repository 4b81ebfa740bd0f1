// sink_group: the consumer group of a sink that keeps its offsets in its destination. The sink
// marks the offsets that it commits there, so an unmarked one shows that a user has reset the
// group. The marks also show when compaction may have removed a delete unread, and when former
// options have left out a change. Belongs to the thread of its run.
#pragma once

#include <set>

#include "connect/pipeline/sink_steps.hpp"
#include "connect/worker/core/delete_pairs.hpp"
#include "connect/worker/core/offset_note.hpp"
#include "connect/worker/cuts/cut_input.hpp"
#include "connect/worker/topics/group_offsets.hpp"

namespace weir::connect::worker {

class sink_group {
  public:
    // Both outlive it.
    sink_group(const task_setup& setup, cut_input& input);

    // Given the destination's offsets of new partitions, before any of their records is read. True
    // if it has moved them after a reset of the group, so that they must be read again.
    std::expected<bool, run_end> open(std::span<const weir_partition> stored);
    // Commits the destination's offsets to the group. The run ends if a user has reset the group.
    read_result publish(std::span<const weir_partition> stored);
    // The same at the end of a run, without looking for a reset.
    void publish_last(std::span<const weir_partition> stored);
    bool follows_edits() const { return follows_edits_; }
    // With follows_edits(), call it for each change of a row. `decoded` is null if a step drops it.
    void note_change(const kafka::message& message, const weir_record* decoded);
    // Call it for each record that could be decoded.
    void note_record(const kafka::message& message, core::record_kind kind, bool is_dropped) {
        if (follows_deletes_ && (kind != core::record_kind::other || !deletes_.is_idle()))
            pair_deletes(message, {kind, is_dropped, message.offset});
    }
    // The sink continues without the record.
    void note_bad_record(const kafka::message& message);
    const std::string& problem() const { return problem_; }

  private:
    using offset_list = std::vector<kafka::group_offset>;
    // What this run has put into the notes of all its partitions.
    struct noted_topic {
        pipeline::sink_filters filters;
        bool has_filters = false;
        bool has_route = false;
    };

    kafka::client_result<offset_list> read(std::span<const weir_partition> partitions);
    bool has_members() const;
    read_result check_ends(std::span<const weir_partition> stored, const offset_list& committed);
    read_result move_destination(const offset_list& moved);
    std::int64_t delete_retention_ms(const std::string& topic);
    bool has_missed_deletes(const weir_partition& stored, std::int64_t retention_ms_min = 0);
    noted_topic& topic_named(std::string_view name);
    void pair_deletes(const kafka::message& message, const core::delete_pairs::record& next);
    void note_missing_tombstone(const core::partition_name& name);
    void report_edits(const core::partition_name& name);
    void report_missed_deletes(const core::partition_name& name);

    const task_setup& setup_;
    cut_input& input_;
    group_offsets_reader reader_;
    bool follows_edits_ = setup_.component->traits.keeps_rows;
    bool only_updates_ = setup_.component->settings.text("insert.mode") == "update";
    bool is_captured_ = !setup_.component->captured_by.empty();
    bool needs_tombstones_;     // its steps drop delete events
    bool needs_delete_events_;  // its steps may drop tombstones
    bool has_filter_;
    bool follows_deletes_ = needs_tombstones_ || needs_delete_events_ || has_filter_;
    core::delete_pairs deletes_;
    std::map<std::string, noted_topic, std::less<>> topics_;
    std::map<core::partition_name, core::reading_clock> clocks_;
    std::map<std::string, std::int64_t> delete_retentions_ms_;
    std::set<core::partition_name> marked_;  // seen without an offset of another client
    std::int64_t check_at_ms_ = 0;
    std::string problem_;
};

}  // namespace weir::connect::worker
