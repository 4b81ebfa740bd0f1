// queued_message: copies messages into queued_records. A view would keep a whole fetch response in
// memory for as long as one of its records waits. Pure.
#pragma once

#include "connect/kafka/consumer.hpp"
#include "connect/worker/core/step_queues.hpp"

namespace weir::connect::worker {

// Copies the first few messages of a partition into one block, which lives as long as any of them.
// `topic` must outlive the copies. The order header becomes the record's `order`.
std::vector<core::queued_record> copy_messages(std::span<const kafka::message> from,
                                               std::string_view topic);
const kafka::message& message_of(const core::queued_record& record);

}  // namespace weir::connect::worker
