#include "connect/kafka/native_messages.hpp"

#include <librdkafka/rdkafka.h>

namespace weir::connect::kafka {

void native_destroyer::operator()(rd_kafka_message_s* message) const {
    rd_kafka_message_destroy(message);
}

void native_destroyer::operator()(rd_kafka_op_s* event) const {
    rd_kafka_event_destroy(event);
}

native_messages::native_messages(rd_kafka_queue_s* queue, int wait_ms,
                                 std::span<rd_kafka_message_s*> slots) {
    const auto count = rd_kafka_consume_batch_queue(queue, wait_ms, slots.data(), slots.size());
    if (count > 0) left_ = slots.first(static_cast<std::size_t>(count));
}

native_messages::~native_messages() {
    for (auto* each : left_)
        rd_kafka_message_destroy(each);
}

message_owner native_messages::next() {
    if (left_.empty()) return nullptr;
    message_owner out(left_.front());
    left_ = left_.subspan(1);
    return out;
}

}  // namespace weir::connect::kafka
