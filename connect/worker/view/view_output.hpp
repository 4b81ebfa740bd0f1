// view_output: the transactions of a stateful transform: results, changes of the state, late
// records, dead letters and the cut. It creates and watches the result topics. Belongs to the
// thread of its run.
//
// Invariant: after a failure it writes and commits nothing.
#pragma once

#include "connect/data/stateful_transform.hpp"
#include "connect/worker/cuts/cut_input.hpp"
#include "connect/worker/cuts/cut_writer.hpp"
#include "connect/worker/transform/transform_output.hpp"

namespace weir::connect::worker {

class view_output final : public data::result_listener {
  public:
    view_output(const task_setup& setup, data::stateful_transform& transform,
                std::function<write_result()> on_safe_point);

    // Fences the earlier writers of the state.
    write_result open();
    // After the restore: the next commit has a cut that lists the incomplete results.
    write_result begin(const std::vector<kafka::topic_info>& topics, cut_input& input);
    // Creates the result topics whose kind is known, and passes their ids to the transform.
    write_result create_topics();
    // Both end the run if a result topic was deleted, so that the next run fills it again.
    write_result check_listed(const std::vector<kafka::topic_info>& topics);
    write_result check_ids();

    // Lets the transform publish, and shows what blocks it.
    write_result publish(core::cut_moment moment, const core::cut_reader& input);
    bool add_state(std::string_view key, std::optional<std::string_view> value);
    write_result reject(const data::topic_record& record, const data::stream_problem& problem);
    // Waits for the offsets of the results, and passes them to the transform. Only changes of the
    // state may follow before commit().
    write_result end_results();
    // Does nothing if there is nothing to write.
    write_result commit();
    // Of a callback or a commit.
    const write_result& outcome() const { return outcome_; }
    history_writer& history() { return cuts_.history(); }
    topic_writer& writer() { return writer_; }

    bool on_result(const data::topic_record& result) override;
    std::int64_t result_bytes_max(std::string_view topic) override;
    void on_row_error(const data::row_error& error) override;
    void on_late(const data::topic_record& record, std::int64_t grace_us) override;
    void on_rebuild(std::string_view reason) override;
    void on_safe_point() override;

  private:
    struct target {
        std::string name;
        bool was_missing = false;  // when the run began
        bool is_created = false;
        bool is_partitioned = false;
        bool was_listed = false;
        bool has_asked_id = false;
        std::int64_t id = 0;
    };
    // Since the last warning.
    struct late_records {
        std::uint64_t count = 0;
        std::int64_t grace_us = 0;  // the largest, and its record
        std::string topic;
        std::int32_t partition = 0;
        std::int64_t offset = 0;
    };

    target* find(std::string_view topic);
    write_result create(target& topic, data::result_kind kind);
    void send_if_full();
    void warn_of_late_records();

    const task_setup& setup_;
    data::stateful_transform& transform_;
    std::function<write_result()> on_safe_point_;
    topic_writer writer_;
    cut_writer cuts_;
    transform_output records_;
    std::string state_topic_;
    std::uint32_t state_topic_id_ = 0;
    std::vector<target> targets_;
    write_result outcome_;
    std::int64_t now_ms_ = 0;       // wall clock, as of the last send or publish
    core::partition_offsets ends_;  // of the results in this transaction
    bool has_results_ = false;
    bool has_ends_ = false;
    std::string logged_problem_;
    bool is_blocked_ = false;
    late_records late_;
    std::int64_t warn_at_ms_ = 0;
};

}  // namespace weir::connect::worker
