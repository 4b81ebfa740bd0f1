// moved_rows: finds the outdated records of a table whose topic has gained partitions. Stateless
// SQL reads partitions in any order, so it could otherwise write a row's old state last. Belongs to
// the thread of its run. The functions with a `cluster` block while they wait for it.
#pragma once

#include "connect/converters/decoded_record.hpp"
#include "connect/worker/core/moved_keys.hpp"
#include "connect/worker/partition_records.hpp"
#include "connect/worker/topic_watch.hpp"
#include "connect/worker/transform_avro.hpp"

namespace weir::connect::worker {

class moved_rows {
  public:
    // `setup` outlives it.
    explicit moved_rows(const task_setup& setup);

    // Before the task joins its group: surveys the topics that have ended earlier runs.
    read_result open();
    // After each assignment, which follows any change of the partitions.
    void note_assignment();
    // Whether the records of the partition have to pass through is_outdated().
    bool watches(const core::partition_name& partition) const;
    // Ends the run if the topic needs a survey, which may take longer than the group waits.
    std::expected<bool, run_end> is_outdated(const kafka::message& record);

    // Reads the whole topic if its first records show that it has gained partitions.
    read_result survey(cut_input& cluster, const kafka::topic_info& topic);
    // Only by the surveys so far.
    bool is_known_outdated(const kafka::message& record) const;

  private:
    struct surveyed_topic {
        std::size_t partition_count = 0;
        core::moved_keys keys = {};
        std::map<std::int32_t, std::int64_t> ends = {};  // of the surveyed records still to come
    };

    const kafka::topic_info* find_listed(std::string_view topic) const;
    bool follow(const kafka::message& record);
    std::optional<core::keyed_change> change_in(const kafka::message& record);
    std::expected<bool, run_end> has_grown(cut_input& cluster, const kafka::topic_info& topic);

    const task_setup& setup_;
    transform_avro avro_;
    converters::value_decoder decoder_;
    data::arena memory_;
    topic_watch::listing listing_;
    std::map<core::partition_name, std::int64_t> checked_counts_;  // since the assignment
    std::map<std::string, surveyed_topic, std::less<>> surveys_;
};

}  // namespace weir::connect::worker
