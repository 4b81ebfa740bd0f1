// event_chunk: a copy of consecutive records of one partition, in three allocations. Views would
// keep a whole fetch response in memory for as long as one partition waits. Pure.
#pragma once

#include "connect/data/topic_record.hpp"
#include "connect/kafka/consumer.hpp"

namespace weir::connect::worker {

class event_chunk {
  public:
    // `topic` must outlive the copy.
    event_chunk(std::span<const kafka::message> messages, std::string_view topic);

    std::span<const data::topic_record> rest() const { return std::span(records_).subspan(taken_); }
    void drop(std::size_t count) { taken_ += count; }
    std::size_t bytes() const { return bytes_; }

  private:
    std::vector<data::topic_record> records_;
    std::vector<data::record_header> headers_;
    std::unique_ptr<char[]> text_;
    std::size_t taken_ = 0;
    std::size_t bytes_ = 0;
};

}  // namespace weir::connect::worker
