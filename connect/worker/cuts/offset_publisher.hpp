// offset_publisher: commits the offsets of a reader of cuts to its group, where lag tools find
// them. Their metadata also shows whether the reader began with an earlier release (../FORMAT.md).
// Belongs to the thread of its run.
#pragma once

#include "connect/kafka/group_consumer.hpp"
#include "connect/worker/topics/delivery_marks.hpp"

namespace weir::connect::worker {

class offset_publisher {
  public:
    explicit offset_publisher(const task_setup& setup) : setup_(setup), marks_(setup) {}

    // Does nothing after its first success.
    kafka::client_result<void> find_origin(kafka::consumer& cluster);
    // A reader that began with an earlier release needs the option.
    bool aligns_inputs() const;

    // The group has this offset already.
    void assume(const core::partition_name& partition, std::int64_t offset);
    void forget() { offsets_.clear(); }
    bool has(const core::partition_name& partition, std::int64_t offset) const;
    // The metadata of `offsets` has the words that follow the mark.
    void commit(kafka::group_consumer& consumer, std::vector<kafka::group_offset> offsets,
                const core::partition_offsets& read_ends);

  private:
    const task_setup& setup_;
    delivery_marks marks_;
    core::partition_offsets offsets_;
    std::optional<bool> began_earlier_;
    std::int64_t retry_at_ms_ = 0;
};

}  // namespace weir::connect::worker
