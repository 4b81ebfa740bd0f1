// partition_growth: notices that the topic of a table has gained partitions. The records of a row
// can then be in two of them, and stateless SQL reads partitions in any order. Belongs to the
// thread of its run.
#pragma once

#include "connect/converters/decoded_record.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/topics/topic_watch.hpp"
#include "connect/worker/transform/transform_avro.hpp"

namespace weir::connect::worker {

// Whether the record's key belongs to another partition now.
bool is_misplaced(const kafka::message& record, std::size_t partition_count);

class partition_growth {
  public:
    // `setup` outlives it.
    explicit partition_growth(const task_setup& setup);

    // Call it after each assignment. New partitions always cause one.
    void note_assignment();
    // Whether the next records of the partition have to pass through check().
    bool watches(const core::partition_name& partition) const;
    // Waits for the cluster at most once for each topic and assignment.
    read_result check(const kafka::message& record);
    // Whether check() has seen a record from before its topic has grown.
    bool has_old_records() const { return has_old_records_; }
    // Whether to restart now to compare the rows. The pause between such restarts doubles, because
    // a writer may keep using the former partitions.
    bool take_restart();

    // Whether the topic begins with changes from a time with fewer partitions. Waits for the
    // cluster.
    std::expected<bool, run_end> has_grown(cut_input& cluster, const kafka::topic_info& topic);

  private:
    bool is_change(const kafka::message& record);

    const task_setup& setup_;
    transform_avro avro_;
    converters::value_decoder decoder_;
    data::arena memory_;
    std::map<std::string, kafka::topic_info, std::less<>> partitioned_inputs_;  // still watched
    std::map<core::partition_name, std::int64_t> checked_counts_;  // since the assignment
    bool has_old_records_ = false;
};

}  // namespace weir::connect::worker
