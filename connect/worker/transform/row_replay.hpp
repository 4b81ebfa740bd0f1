// row_replay: runs stateless SQL over the tables among its inputs again, and compares the results
// with the rows of its outputs. An input is a table if its records are changes, as those of a
// capture or a view are, or unwrapped rows of a capture. The functions block while they wait for
// the cluster.
#pragma once

#include <set>

#include "connect/converters/decoded_record.hpp"
#include "connect/worker/core/row_comparison.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/transform/transform_avro.hpp"

namespace weir::connect::worker {

class row_replay {
  public:
    using deadline = std::chrono::steady_clock::time_point;

    // Which rows of views in the transform's own outputs count as its rows.
    enum class claim : std::uint8_t {
        own_keys,  // those with the key of an input row
        all_if_input_is_whole,
        all_rows  // after an edit
    };
    // After `until`, all functions fail.
    row_replay(const task_setup& setup, claim rows, deadline until = deadline::max());

    bool is_edited() const { return claim_ == claim::all_rows; }
    enum class unwrapped : std::uint8_t { is_table, is_stream };
    // Finds the tables, and the outputs that have only their rows.
    read_result open(unwrapped rows = unwrapped::is_table);
    bool has_tables() const { return !tables_.empty(); }
    // The outputs that have results of unwrapped rows. The empty name stands for computed topics.
    const std::set<std::string>& unwrapped_outputs() const { return unwrapped_outputs_; }
    // Whether no input topic exists, although an output has rows.
    std::expected<bool, run_end> lacks_input();
    // Only the records below `consumed` count; without it, all do. Other tasks may run meanwhile.
    read_result compare(const std::optional<core::partition_offsets>& consumed);

    core::row_comparison::differences differences() const { return rows_.count(); }
    std::int64_t count_unknown_keys() const { return rows_.count_unknown_keys(); }
    // A table that has lost records to retention; empty if none has.
    const std::string& shortened_table() const { return shortened_table_; }
    // An output that has lost records to retention. Its readers may still have those rows.
    const std::string& shortened_output() const { return shortened_output_; }
    // A table that has gained partitions; empty if none has.
    const std::string& grown_table() const { return grown_table_; }
    // Why the SQL does not fit the columns of an earlier record; empty if it fits all.
    const std::string& misfit() const { return misfit_; }
    // One of the compared outputs that another component writes too; empty if there is none.
    std::string shared_output() const;
    // Writes a tombstone for each surplus row, except in shared outputs, and commits.
    write_result delete_surplus(topic_writer& writer);

  private:
    using visitor = std::function<bool(const kafka::message&)>;
    std::vector<core::partition_name> partitions_of(const std::set<std::string>& topics) const;
    read_result scan(const record_range& range, const visitor& visit);
    // Nothing if the topic has no records.
    std::expected<std::optional<bool>, run_end> has_changes(const std::string& topic,
                                                            bool is_unwrapped);
    std::expected<bool, run_end> is_table(const std::string& topic, bool is_unwrapped);
    std::expected<bool, run_end> has_expired_records(const core::partition_name& partition);
    bool is_change(const kafka::message& message);
    read_result compute(const record_range& range, std::optional<std::uint32_t> origin,
                        const visitor& is_wanted = {});
    read_result compute_table(const kafka::topic_info& table,
                              const std::optional<core::partition_offsets>& consumed);
    void take_results(std::optional<std::uint32_t> origin);
    read_result read_output(const core::partition_name& partition);

    const task_setup& setup_;
    claim claim_;
    deadline until_;
    transform_avro avro_;
    std::unique_ptr<data::stream_transform> transform_;
    converters::value_decoder decoder_;
    cut_input cluster_;
    std::vector<kafka::topic_info> topics_;
    std::vector<std::string> shared_;
    std::set<std::string> tables_;
    std::set<std::string> outputs_;
    // The outputs of streams and logs of changes. The empty name stands for computed topics.
    std::set<std::string> event_outputs_;
    std::set<std::string> unwrapped_outputs_;
    std::string shortened_table_;
    std::string shortened_output_;
    std::string grown_table_;
    std::string misfit_;
    core::row_comparison rows_;
    std::uint32_t origin_count_ = 0;
    data::arena memory_;
    std::vector<data::topic_record> results_;
};

}  // namespace weir::connect::worker
