// transform_output: the records that a transform writes for a batch of input: results and dead
// letters. Belongs to the thread of its run.
//
// Invariant: an input record adds all of its results or none.
#pragma once

#include <deque>
#include <set>

#include "connect/errors/dead_letter.hpp"
#include "connect/kafka/consumer.hpp"
#include "connect/worker/topic_writer.hpp"

namespace weir::connect::worker {

class transform_output {
  public:
    // `transform` and `writer` outlive it.
    transform_output(const task_setup& setup, data::stream_transform& transform,
                     topic_writer& writer)
        : setup_(setup), transform_(transform), writer_(writer) {}

    // Transforms a record, which must stay valid until send(). An error ends the task.
    write_result take(const kafka::message& input, std::int64_t now_ms);
    // Enough has gathered to be sent; keeps the memory small and in the cache.
    bool is_full() const;
    write_result send();

  private:
    std::string check_topic(std::string_view topic);
    write_result reject(const kafka::message& input, errors::stage at, std::string reason);

    const task_setup& setup_;
    data::stream_transform& transform_;
    topic_writer& writer_;
    data::arena memory_;
    std::vector<data::topic_record> results_;  // of one record
    std::vector<kafka::record> records_;
    std::deque<errors::dead_letter> letters_;
    std::set<std::string, std::less<>> topics_;  // checked already
};

}  // namespace weir::connect::worker
