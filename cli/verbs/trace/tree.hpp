// tree: the result of a trace. A record has a step for each component that reads its topic, and a
// step has the records that the component wrote for it. Pure.
#pragma once

#include "cli/verbs/trace/plan.hpp"
#include "cli/verbs/trace/topic_source.hpp"

namespace weir::cli::trace {

// docs/TRACE.md explains them.
enum class step_status : std::uint8_t {
    unknown,
    waiting,
    written,
    unconfirmed,
    dropped,
    consumed,
    delivered,
    passed,
    skipped,
    dead_letter,
};

struct traced_record;
using record_list = std::vector<std::unique_ptr<traced_record>>;

struct step {
    const stage* reader = nullptr;
    step_status status = step_status::unknown;
    bool is_past = false;  // the reader's committed offset is beyond the record
    // From the mark of a sink's offset:
    bool may_be_skipped = false;
    bool may_have_letter = false;
    std::string detail;
    std::string result;  // the value after a sink's smt
    record_list records;

    void set(step_status outcome, std::string_view explanation);
};

struct traced_record {
    traced_record(const message& original, topic_source& source);
    traced_record(const traced_record&) = delete;
    ~traced_record();

    std::string bytes;  // all views point into it
    std::vector<connect::data::record_header> headers;
    connect::data::topic_record stored;
    // With Avro as JSON.
    std::optional<std::string_view> key;
    std::optional<std::string_view> value;
    std::int64_t order_ms = 0;     // its timestamp, but never below that of an earlier offset
    bool has_broker_time = false;  // the topic replaces the writer's timestamps
    std::vector<step> steps;
};

// The records of one topic, in order. The last step of each is the one being worked out.
using record_batch = std::vector<traced_record*>;

// Limits the memory of a trace and the size of its report.
struct budget {
    std::int64_t items = 2000;  // records and steps
    std::int64_t bytes = std::int64_t{64} << 20;

    bool is_spent() const { return items <= 0 || bytes <= 0; }
    void spend(std::size_t size) {
        --items;
        bytes -= static_cast<std::int64_t>(size);
    }
};

struct trace_request {
    std::string topic;
    std::string key;
    std::int64_t last = 20;         // changes
    std::int64_t scan = 5'000'000;  // offsets of each topic
    std::int64_t now_ms = 0;
};

struct trace_result {
    record_list changes;  // the oldest first
    std::int64_t searched = 0;
    std::int64_t found = 0;
    std::optional<std::int64_t> offsets;  // in the topic, if more than `scan`
    std::vector<std::string> notes;
    std::string error;  // the topic cannot be read
};

}  // namespace weir::cli::trace
