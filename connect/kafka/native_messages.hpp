// native_messages: owners of librdkafka's messages and events. rd_kafka_destroy() blocks until all
// of them are freed, so an exception must not leak one. Only files in this folder include it.
#pragma once

#include <memory>
#include <span>

struct rd_kafka_message_s;
struct rd_kafka_op_s;
struct rd_kafka_queue_s;

namespace weir::connect::kafka {

struct native_destroyer {
    void operator()(rd_kafka_message_s* message) const;
    void operator()(rd_kafka_op_s* event) const;
};
using message_owner = std::unique_ptr<rd_kafka_message_s, native_destroyer>;
using event_owner = std::unique_ptr<rd_kafka_op_s, native_destroyer>;

// Takes as many messages from the queue as `slots` holds, and hands them out in order.
class native_messages {
  public:
    native_messages(rd_kafka_queue_s* queue, int wait_ms, std::span<rd_kafka_message_s*> slots);
    native_messages(const native_messages&) = delete;
    native_messages& operator=(const native_messages&) = delete;
    ~native_messages();

    // Null after the last one.
    message_owner next();

  private:
    std::span<rd_kafka_message_s*> left_;
};

}  // namespace weir::connect::kafka
