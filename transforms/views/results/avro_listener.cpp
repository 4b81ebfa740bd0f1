#include "transforms/views/results/avro_listener.hpp"

#include "transforms/streams/marked_key.hpp"

namespace weir::transforms::views {

avro_listener::avro_listener(const connect::data::stream_definition& definition,
                             result_listener& next)
    : definition_(definition), next_(next), output_(definition) {}

avro_listener::~avro_listener() = default;

bool avro_listener::on_result(const streams::topic_record& result) {
    if (!outcome_) return true;
    const streams::marked_key key(result.key.value_or(""));
    if (!key.is_marked && !definition_.writes_avro_values) return next_.on_result(result);
    memory_.clear();
    auto record = result;
    streams::avro_output::outcome done;
    if (key.is_marked) {
        record.key = key.text;
        done = output_.write_key(record, key.types, nullptr, memory_);
    }
    if (done && definition_.writes_avro_values)
        done = output_.write_value(record, nullptr, memory_);
    if (done) return next_.on_result(record);
    if (done.error().is_of_statement) {
        outcome_ = std::move(done);
    } else {
        next_.on_row_error(
            {done.error().problem, std::string(result.topic), std::string(key.text)});
    }
    return false;
}

}  // namespace weir::transforms::views
