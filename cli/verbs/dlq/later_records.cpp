#include "cli/verbs/dlq/later_records.hpp"

#include <algorithm>

#include "base/json/value.hpp"
#include "base/text/numbers.hpp"
#include "cli/stop_signals.hpp"
#include "cli/verbs/dlq/dlq.hpp"
#include "connect/data/column_types.hpp"

namespace weir::cli::verbs {
namespace {

std::int64_t origin_number(const dead_letter& letter, std::string_view field) {
    return base::parse_number<std::int64_t>(letter.field(field)).value_or(-1);
}

text_result<void> read_to_end(topic_reader& reader, const topic_reader::visitor& visit) {
    constexpr std::chrono::milliseconds interval(stop_interval_ms);
    constexpr std::size_t records_max = 10'000;
    while (!reader.at_end()) {
        if (stop_requested()) return std::unexpected("interrupted");
        if (const auto came = reader.poll(interval, records_max, visit); !came)
            return std::unexpected(came.error());
    }
    return {};
}

}  // namespace

void later_records::add_letter(const connect::kafka::message& record) {
    if (!record.key) return;
    const auto letter = letter_of(record);
    auto& from = origins_[std::string(letter.field("topic"))];
    from.keys.try_emplace(std::string(base::as_text(*record.key)));
    const auto offset = origin_number(letter, "offset");
    if (offset < 0) from.has_offsets = false;
    const auto partition = static_cast<std::int32_t>(origin_number(letter, "partition"));
    auto& first = from.first_offsets.try_emplace(partition, offset).first->second;
    first = std::min(first, offset);
}

text_result<void> later_records::read_origin(const read_plan& plan, origin& into) {
    auto reader = topic_reader::open(plan);
    if (!reader) return std::unexpected(reader.error());
    for (auto& [place, part] : (*reader)->parts()) {
        if (!into.has_offsets) break;
        const auto first = into.first_offsets.find(place.second);
        part.begin =
            first == into.first_offsets.end() ? part.end : std::max(part.begin, first->second);
    }
    return read_to_end(**reader, [&into](const auto& record) {
        const auto found =
            record.key ? into.keys.find(base::as_text(*record.key)) : into.keys.end();
        if (found == into.keys.end()) return;
        auto& latest = found->second;
        if (latest.partition == record.partition || latest.timestamp_ms < record.timestamp_ms)
            latest = {record.partition, record.offset, record.timestamp_ms};
    });
}

text_result<void> later_records::find(const read_plan& letters, const topic_reader::ranges& parts) {
    auto reader = topic_reader::open(letters);
    if (!reader) return std::unexpected(reader.error());
    (*reader)->parts() = parts;
    auto done = read_to_end(**reader, [this](const auto& record) { add_letter(record); });
    if (!done || origins_.empty()) return done;
    const auto topics = (*reader)->client().all_topics(letters.patience);
    if (!topics) return std::unexpected(topics.error().text);
    for (const auto& topic : *topics) {
        const auto found = origins_.find(topic.name);
        if (found == origins_.end()) continue;
        done = read_origin({.cluster = letters.cluster,
                            .topics = {topic.name},
                            .start = start_at::beginning,
                            .to_end = true},
                           found->second);
        if (!done) break;
    }
    return done;
}

bool later_records::exist_for(const connect::kafka::message& record,
                              const dead_letter& letter) const {
    const auto from = origins_.find(letter.field("topic"));
    if (!record.key || from == origins_.end()) return false;
    const auto found = from->second.keys.find(base::as_text(*record.key));
    if (found == from->second.keys.end()) return false;
    const auto& latest = found->second;
    const auto offset = origin_number(letter, "offset");
    if (offset >= 0 && latest.partition == origin_number(letter, "partition"))
        return latest.offset > offset;
    return latest.timestamp_ms > record.timestamp_ms;
}

bool is_row_change(const connect::kafka::message& record) {
    const auto has_types = [](const auto& each) { return each.key == connect::data::types_header; };
    if (!record.value || std::ranges::any_of(record.headers(), has_types)) return true;
    const auto value = base::json::value::parse(base::as_text(*record.value));
    if (!value) return false;
    const auto& event = value->find("payload") != nullptr ? (*value)["payload"] : *value;
    return event["op"].is_string() && event["source"].is_object() && event.find("after") != nullptr;
}

}  // namespace weir::cli::verbs
