#include "cli/verbs/trace/tree.hpp"

#include "connect/kafka/record_views.hpp"

namespace weir::cli::trace {

void step::set(step_status outcome, std::string_view explanation) {
    status = outcome;
    detail = explanation;
}

traced_record::traced_record(const message& original, topic_source& source)
    : stored{.partition = original.partition,
             .offset = original.offset,
             .timestamp_ms = original.timestamp_ms},
      order_ms(original.timestamp_ms),
      has_broker_time(original.kind == connect::kafka::timestamp_kind::log_append_time) {
    const auto decoded = source.decode(original);
    const auto original_headers = original.headers();
    const auto keep_text = [this](std::string_view text) {
        bytes += text;
        return std::string_view(bytes).substr(bytes.size() - text.size());
    };
    const auto keep = [&](const std::optional<base::bytes_view>& data) {
        return connect::kafka::optional_text(data).transform(keep_text);
    };
    // The first pass grows the buffer, so that the views of the second stay valid.
    for (int pass = 0; pass < 2; ++pass) {
        bytes.clear();
        headers.clear();
        stored.topic = keep_text(original.topic);
        stored.key = keep(original.key);
        stored.value = keep(original.value);
        key = keep(decoded.key);
        value = keep(decoded.value);
        for (const auto& each : original_headers)
            headers.push_back({keep_text(each.key), keep(each.value)});
    }
    stored.headers = headers;
}

traced_record::~traced_record() = default;

}  // namespace weir::cli::trace
