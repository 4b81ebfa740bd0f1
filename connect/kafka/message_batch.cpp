#include "connect/kafka/message_batch.hpp"

#include <librdkafka/rdkafka.h>

#include "connect/kafka/handle.hpp"
#include "connect/kafka/native_messages.hpp"

namespace weir::connect::kafka {

void message_batch::swap(message_batch& other) noexcept {
    messages_.swap(other.messages_);
    taken_.swap(other.taken_);
    kept_.swap(other.kept_);
    std::swap(bytes_, other.bytes_);
}

void message_batch::take(rd_kafka_message_s* what) {
    message_owner owner(what);
    taken_.push_back(nullptr);
    taken_.back() = owner.release();
    add(view_of(*what));
}

void message_batch::clear() {
    messages_.clear();
    for (auto* each : taken_)
        rd_kafka_message_destroy(each);
    taken_.clear();
    kept_.clear();
    bytes_ = 0;
}

}  // namespace weir::connect::kafka
