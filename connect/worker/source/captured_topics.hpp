// captured_topics: follows the lists `loading` and `topics` in the batches of a source, under the
// names that its transforms give them, and reports a topic that has lost its table's rows, or that
// is still read but no longer written. Belongs to the thread of its run.
#pragma once

#include "base/json/value.hpp"
#include "connect/worker/core/offset_tracker.hpp"
#include "connect/worker/core/table_topics.hpp"
#include "connect/worker/cuts/cut_writer.hpp"
#include "connect/worker/source/record_encoder.hpp"
#include "connect/worker/source/truncate_watch.hpp"
#include "connect/worker/source/twin_watch.hpp"
#include "connect/worker/topics/topic_ids.hpp"

namespace weir::connect::worker {

// The table_topics of all sources, also removed ones, by the name that owns their positions.
kafka::client_result<std::map<std::string, core::table_topics>> read_all_table_topics(
    stores::read_options options);

// The topics of the last run of `source`. If it is not among `ledgers`, those of the others.
std::vector<pipeline::former_topic> former_topics_of(
    const std::string& source, const std::map<std::string, core::table_topics>& ledgers);

class captured_topics {
  public:
    // All arguments outlive it.
    captured_topics(const task_setup& setup, record_encoder& encoder, cut_writer& cuts)
        : setup_(setup), encoder_(encoder), cuts_(cuts), truncates_(setup, ledger_) {}

    // Removes its own position, which the connector does not know.
    void take_position(stores::positions& stored);
    // Fails if the present options move a table out of the mask of a sink.
    write_result check_reader_masks() const;
    void add_position(std::vector<core::position>& positions);
    const std::string& problem() const { return problem_; }

    // Call it when the batch is certain to be part of the next commit.
    write_result take(const weir_batch& batch);
    // Creates the topics that the batches so far have named.
    write_result create(const pipeline::component& source, topic_writer& out);

  private:
    void add_routed(std::span<const weir_text> topics, core::topic_list& routed);
    core::topic_list routed_names(const core::topic_list& topics);

    // The tables of a run's first list whose topics may have rows that the tables lack.
    struct suspects {
        core::topic_list interrupted;                    // this source has written their topics
        std::vector<core::table_topics::route> unknown;  // another one may have
    };

    suspects follow(const weir_batch& batch, const base::json::value& details);
    void list_unwrapped_changes(const weir_batch& batch);
    void check_ids();
    void find_stale_reader(const std::vector<std::string>& written);
    // Maps each topic that has records to one of its non-empty partitions.
    using partition_map = std::map<std::string, std::int32_t>;
    std::expected<partition_map, run_end> with_records(const core::topic_list& topics) const;
    std::expected<bool, run_end> ends_with_captured_row(
        const core::partition_name& partition) const;
    std::expected<std::map<std::string, core::table_topics>, run_end> read_ledgers() const;
    void list_loading();
    void take_load_details(const base::json::value& details);
    write_result find_inherited(const suspects& found);
    void describe_problem();

    const task_setup& setup_;
    record_encoder& encoder_;
    cut_writer& cuts_;
    // The next three lists have the topic names from before `smt`.
    core::topic_list loading_;
    core::topic_list partial_;
    core::topic_list unfinished_;
    core::topic_list wanted_;
    core::table_topics ledger_;
    truncate_watch truncates_;
    twin_watch twins_{setup_, ledger_};
    side_question<topic_ids> question_;
    bool has_table_list_ = false;
    bool has_listed_changes_ = false;
    bool is_first_run_ = false;
    bool adopts_topics_ = false;  // the positions are imported, or of an earlier release
    std::int64_t check_at_ms_ = 0;
    std::string stale_reader_;  // the text of that problem
    std::string problem_;
};

}  // namespace weir::connect::worker
