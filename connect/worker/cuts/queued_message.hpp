// queued_message: copies a message into a queued_record. A view would keep a whole fetch response
// in memory for as long as one of its records waits. Pure.
#pragma once

#include "connect/kafka/consumer.hpp"
#include "connect/worker/core/step_queues.hpp"

namespace weir::connect::worker {

// `topic` must outlive the copy. The order header becomes the record's `order`.
core::queued_record copy_message(const kafka::message& from, std::string_view topic);
const kafka::message& message_of(const core::queued_record& record);

}  // namespace weir::connect::worker
