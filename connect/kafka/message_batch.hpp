// message_batch: records that are kept by whoever asked for them, in order; views of them are valid
// until clear() or the end. It must not outlive the client that filled it.
#pragma once

#include <memory>
#include <vector>

#include "connect/kafka/consumer.hpp"

struct rd_kafka_message_s;

namespace weir::connect::kafka {

// The memory that a client and its caller need for a record, besides its key and value.
inline constexpr std::size_t record_overhead_bytes = 256;

class message_batch {
  public:
    // What messages are views of, when it is not librdkafka's.
    using memory = std::vector<std::shared_ptr<const void>>;

    message_batch() = default;
    ~message_batch() { clear(); }
    message_batch(const message_batch&) = delete;
    message_batch& operator=(const message_batch&) = delete;
    void swap(message_batch& other) noexcept;

    std::size_t size() const { return messages_.size(); }
    // Of keys and values.
    std::size_t bytes() const { return bytes_; }
    const message& at(std::size_t index) const { return messages_[index]; }
    void clear();

    // For those who fill it.
    void add(const message& what) {
        messages_.push_back(what);
        bytes_ += (what.key ? what.key->size() : 0) + (what.value ? what.value->size() : 0);
    }
    memory& kept() { return kept_; }
    // Takes a message of librdkafka.
    void take(rd_kafka_message_s* what);

  private:
    std::vector<message> messages_;
    std::vector<rd_kafka_message_s*> taken_;
    memory kept_;
    std::size_t bytes_ = 0;
};

}  // namespace weir::connect::kafka
