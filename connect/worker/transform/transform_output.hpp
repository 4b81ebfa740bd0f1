// transform_output: the records that a transform writes for a batch of input: results and dead
// letters. Belongs to the thread of its run.
//
// Invariant: an input record adds all of its results or none.
#pragma once

#include <deque>
#include <set>

#include "connect/data/row_retractor.hpp"
#include "connect/kafka/consumer.hpp"
#include "connect/worker/errors/dead_letter.hpp"
#include "connect/worker/topics/topic_writer.hpp"

namespace weir::connect::worker {

// Ends the run after an error with `is_of_statement`.
run_end statement_failure(const task_setup& setup, const data::stream_error& error);

class output_topics {
  public:
    // Why the transform may not write there; empty if it may.
    std::string check(std::string_view topic);

  private:
    std::set<std::string, std::less<>> topics_;  // checked already
};

class transform_output {
  public:
    // `transform` and `writer` outlive it.
    transform_output(const task_setup& setup, data::stream_transform& transform,
                     topic_writer& writer)
        : setup_(setup), transform_(transform), writer_(writer) {}

    void start_batch() { transform_.start_batch(); }
    // Transforms a record, which must stay valid until send(). An error ends the task.
    write_result take(const kafka::message& input, std::int64_t now_ms);
    // Adds tombstones with that time for the rows of a record that was taken before.
    write_result retract(data::row_retractor& transform, const kafka::message& input,
                         std::int64_t timestamp_ms);

    // For a caller that drives the transform itself. Records must stay valid until send(), as the
    // result of copy() does.
    data::topic_record copy(const data::topic_record& record, core::record_order order = {});
    // Both return why the topic would refuse the record; empty if it was added.
    std::string add_result(const data::topic_record& result, std::int64_t now_ms);
    std::string add_unchanged(const data::topic_record& record, std::int64_t now_ms);
    void add_state(const data::topic_record& change);
    // Applies the error policy. An error ends the task.
    write_result reject(const data::topic_record& record, errors::stage at, std::string reason);

    // Enough has gathered to be sent; keeps the memory small and in the cache.
    bool is_full() const;
    write_result send();

  private:
    const task_setup& setup_;
    data::stream_transform& transform_;
    topic_writer& writer_;
    data::arena memory_;
    std::vector<data::topic_record> results_;  // of one record
    std::vector<kafka::record> records_;
    std::size_t result_count_ = 0;  // of records_
    std::deque<errors::dead_letter> letters_;
    output_topics topics_;
};

}  // namespace weir::connect::worker
