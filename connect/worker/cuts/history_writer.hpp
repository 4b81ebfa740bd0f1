// history_writer: copies the cuts of a source or transform to __weir-history, for queries about the
// past (../FORMAT.md). Belongs to the thread of its run.
//
// Invariant: it writes only between the writer's transactions, so the ends of the partitions that
// it asks for are those of the last cut.
#pragma once

#include "connect/worker/core/history_format.hpp"
#include "connect/worker/topics/topic_writer.hpp"

namespace weir::connect::worker {

class history_writer {
  public:
    // A running writer has copied its cuts after this time.
    static constexpr const char* copy_lag_ms = "60000";

    // `out` outlives it.
    history_writer(const task_setup& setup, topic_writer& out) : setup_(setup), out_(out) {}

    // Without the right to write the topic, it keeps no history.
    void open(std::string key);
    // Topics that the writer may not write for a long time.
    void add_topics(const core::topic_list& topics);
    void set_reloading(core::topic_list topics);
    void set_partitions(core::partition_lists lists);
    const core::partition_lists& partitions() const { return head_.partitions; }
    // After the commit of a cut. Its offset is below 0 if it is not known.
    void add(core::placed_cut cut);

    // Makes a record due if cuts wait, because the run may be idle for long.
    void flush_soon() { due_at_ms_ = due_at_ms_ == never ? never : 0; }
    bool is_due() const;
    write_result commit();

  private:
    static constexpr std::int64_t never = INT64_MAX;

    bool create_topic();
    bool ask_cluster();
    void give_up(std::string_view reason);

    const task_setup& setup_;
    topic_writer& out_;
    std::string key_;  // empty: it keeps no history
    core::history_head head_;
    std::string lines_;         // the cuts since the last record
    core::topic_list unasked_;  // whose ends or ids may differ from those in `head_`
    std::int64_t due_at_ms_ = never;
    std::int64_t ask_at_ms_ = 0;
    std::int64_t failures_ = 0;  // in a row
};

}  // namespace weir::connect::worker
