// topic_source: everything that a trace asks of the cluster.
#pragma once

#include "connect/data/stream_transform.hpp"
#include "connect/kafka/consumer.hpp"

namespace weir::cli::trace {

using connect::kafka::group_offset;
using connect::kafka::message;

struct scan_result {
    std::string problem;  // why some or all of the records were not read
    bool is_opened = false;
    bool is_missing = false;
    bool is_compacted = false;
    bool has_lost_records = false;             // a partition no longer begins at 0
    std::optional<std::int64_t> offsets = {};  // their number, if it exceeds the limit
};

class topic_source {
  public:
    virtual ~topic_source() = default;

    // Visits committed records. It may skip those with a timestamp before `since_ms`.
    virtual scan_result scan(const std::string& topic, std::int64_t since_ms,
                             const connect::kafka::consumer::visitor& visit) = 0;
    // Sets the offsets that the group has committed. Returns a problem or an empty text.
    virtual std::string read_offsets(const std::string& group,
                                     std::vector<group_offset>& partitions) = 0;
    // The record with Avro as JSON. Valid until the next call.
    virtual message decode(const message& record) = 0;

    connect::data::record_registries registries;
};

}  // namespace weir::cli::trace
