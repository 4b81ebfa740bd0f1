// record_feed: passes records to a stateful transform, counts them, and applies the error policy.
// Belongs to the thread of its run.
#pragma once

#include "connect/worker/view/view_output.hpp"

namespace weir::connect::worker {

class record_feed {
  public:
    record_feed(const task_setup& setup, data::stateful_transform& transform, view_output& output)
        : setup_(setup), transform_(transform), output_(output) {}

    write_result take(data::input_partition& from, const data::topic_record& record,
                      std::int64_t now_us);
    // Stops before a record that must wait. Returns how many were taken.
    std::expected<std::size_t, run_end> take_events(data::input_partition& from,
                                                    std::span<const data::topic_record> records);
    // For an input of unknown role. False: the record has shown the role, and was not taken.
    std::expected<bool, run_end> inspect(data::input_partition& from,
                                         const data::topic_record& record);

    data::stateful_transform& transform() { return transform_; }
    // Whether the error was a bad record, so that the work before it may be committed.
    bool has_bad_record() const { return has_bad_record_; }

  private:
    write_result settle(data::input_partition& from, const data::topic_record& record,
                        const data::stream_error& error);

    const task_setup& setup_;
    data::stateful_transform& transform_;
    view_output& output_;
    bool has_bad_record_ = false;
};

}  // namespace weir::connect::worker
