// partition_records: reads a range of one partition beside a task's own input. The functions block
// while they wait for the cluster.
#pragma once

#include "connect/kafka/partition_scan.hpp"
#include "connect/worker/cuts/cut_input.hpp"

namespace weir::connect::worker {

kafka::scan_access scan_access_of(const task_setup& setup, kafka::consumer& cluster);

// The first offset and the high watermark.
std::expected<kafka::offset_range, run_end> offsets_of(cut_input& cluster,
                                                       const core::partition_name& partition);

struct record_range {
    core::partition_name from;
    // Both are limited to the offsets that the partition has.
    std::int64_t begin = 0;
    std::int64_t end = INT64_MAX;
    std::int64_t open_wait_ms = -1;  // see kafka::partition_scan
};

// Visits the committed records until `visit` returns false.
read_result scan_records(const task_setup& setup, cut_input& cluster, const record_range& range,
                         const std::function<bool(const kafka::message&)>& visit);

// The same for all of weir-cuts. It ends early at a transaction that stays open.
read_result scan_cuts(const task_setup& setup, cut_input& cluster,
                      const std::function<bool(const kafka::message&)>& visit);

// The partitions of the listed topics that have one of these names.
cut_input::partitions partitions_named(const std::vector<kafka::topic_info>& listed,
                                       const core::topic_list& names);

// Whether a retry would fail too. A transform can run without the right to read its outputs, and
// without schemas for old records.
inline bool is_lasting(const run_end& failure) {
    return failure.is_denied || failure.how == core::end_kind::cannot_heal;
}

}  // namespace weir::connect::worker
