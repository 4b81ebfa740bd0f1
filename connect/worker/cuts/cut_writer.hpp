// cut_writer: adds a cut to the transactions of a writer, and numbers their records (FORMAT.md).
// Belongs to the thread of its run.
#pragma once

#include "connect/worker/core/cut_reader.hpp"
#include "connect/worker/cuts/history_writer.hpp"

namespace weir::connect::worker {

class cut_writer {
  public:
    // `out` outlives it.
    cut_writer(const task_setup& setup, topic_writer& out)
        : setup_(setup), out_(out), history_(setup, out) {}

    // Call it before the first record. If the writer has no transactions, or may not write
    // weir-cuts, records are numbered but no cuts are written. The default key is the transactional
    // id.
    write_result open(const std::string& key = {});
    bool is_open() const { return order_.n != 0; }
    bool writes_cuts() const { return writes_cuts_; }
    core::record_order next_order() {
        ++order_.counter;
        return order_;
    }

    void set_loading(core::topic_list topics);
    void set_unfinished(core::topic_list topics);
    void set_partitions(core::partition_lists lists, core::topic_list unsettled);
    // Writes the lists even if they are empty, to replace those of an earlier run.
    void repeat_partitions() { has_changed_ = are_partitions_due_ = true; }
    void add_table(std::string_view topic);
    void set_unwrapped(core::unwrapped_changes changes);
    // Of a transform. A cut becomes due unless the last one holds for this moment too.
    void set_moment(core::cut_moment now, const core::cut_reader& input);
    bool has_loading() const { return has_loading_; }
    const core::topic_list& loading() const { return cut_.loading; }
    // Whether commit() has something to write even without records.
    bool is_due() const { return is_cut_due() || history_.is_due(); }
    history_writer& history() { return history_; }

    void on_delivered(const kafka::delivery& what);
    // Waits for the offsets of the records that were sent. Later records are not part of the cut.
    write_result collect_ends();
    // Sends the cut, if the transaction needs one, and commits.
    write_result commit();

  private:
    bool is_cut_due() const { return writes_cuts_ && (has_changed_ || are_changes_due_); }
    void warn_without_cuts(const std::string& reason) const;
    write_result send(const std::string& key, const std::string& text);
    write_result send_partitions();
    write_result commit_changes();

    const task_setup& setup_;
    topic_writer& out_;
    history_writer history_;
    std::string key_;
    std::int64_t cut_offset_ = -1;  // of the latest, in weir-cuts
    core::cut cut_;
    std::int64_t written_at_ms_ = 0;
    std::optional<core::unwrapped_changes> changes_;
    std::int64_t changes_n_ = 0;
    core::record_order order_;
    core::partition_name delivered_;  // reuses its memory
    bool writes_cuts_ = false;
    bool has_loading_ = false;
    bool has_changed_ = false;
    bool are_changes_due_ = false;
    bool are_partitions_due_ = false;
    bool is_collected_ = false;
    bool lacks_offsets_ = false;
};

// Writes the tombstones of a removed component's records, if weir-cuts exists. Logs a failure.
void delete_cut(const task_setup& setup, const std::string& transactional_id,
                const std::string& key = {});

}  // namespace weir::connect::worker
