#include "connect/worker/view/event_chunk.hpp"

#include <algorithm>

#include "connect/kafka/record_views.hpp"

namespace weir::connect::worker {

event_chunk::event_chunk(std::span<const kafka::message> messages, std::string_view topic) {
    struct header_change {
        std::size_t record = 0;
        std::size_t count = 0;
    };
    std::vector<header_change> changes;
    for (std::size_t index = 0; index < messages.size(); ++index) {
        const auto& each = messages[index];
        bytes_ += (each.key ? each.key->size() : 0) + (each.value ? each.value->size() : 0);
        if (index > 0 && each.repeats_headers_of(messages[index - 1])) continue;
        const auto headers = each.headers();
        changes.push_back({index, headers.size()});
        for (const auto& [key, value] : headers) {
            headers_.push_back({key, kafka::optional_text(value)});
            bytes_ += key.size() + (value ? value->size() : 0);
        }
    }
    text_ = std::make_unique_for_overwrite<char[]>(bytes_);
    auto* next = text_.get();
    const auto copy = [&next](std::string_view text) {
        return std::string_view(std::exchange(next, std::copy_n(text.data(), text.size(), next)),
                                text.size());
    };
    for (auto& each : headers_)
        each = {copy(each.key), each.value.transform(copy)};
    records_.reserve(messages.size());
    auto change = changes.begin();
    auto headers = std::span(headers_).first(0);
    for (const auto& each : messages) {
        if (change != changes.end() && change->record == records_.size())
            headers = {headers.data() + headers.size(), change++->count};
        auto& record = records_.emplace_back(topic, each.partition, each.offset, each.timestamp_ms);
        if (each.key) record.key = copy(base::as_text(*each.key));
        if (each.value) record.value = copy(base::as_text(*each.value));
        record.headers = headers;
    }
    bytes_ += sizeof(*this) + std::span(records_).size_bytes() + std::span(headers_).size_bytes();
}

}  // namespace weir::connect::worker
