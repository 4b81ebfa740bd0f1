// takeover_keys: stops a source that began at Connect's offsets before it writes keys in another
// form than Connect did, and finds the records that Connect has already written. Blocks at the
// first key of each topic; belongs to the thread of the run.
#pragma once

#include <set>

#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/topics/topic_writer.hpp"

namespace weir::connect::worker {

class record_encoder;

class takeover_keys {
  public:
    explicit takeover_keys(const task_setup& setup) : setup_(setup) {}

    // `takeover_ms`: older records are Connect's. 0 turns the check off.
    void start(std::int64_t takeover_ms) { takeover_ms_ = takeover_ms; }
    // `encoder` holds the records of `batch`, as they would be written.
    write_result check(const weir_batch& batch, const record_encoder& encoder);
    // Whether the topic's last record with this key is of the same kind, such as a tombstone.
    std::expected<bool, run_end> has_written(const kafka::record& own) const;

  private:
    write_result compare(cut_input& cluster, const kafka::topic_info& topic,
                         const kafka::record& own, const weir_schema* key_schema);

    const task_setup& setup_;
    std::int64_t takeover_ms_ = 0;
    std::set<std::string, std::less<>> checked_;
};

}  // namespace weir::connect::worker
