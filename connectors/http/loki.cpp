#include "connectors/http/loki.hpp"

#include <algorithm>
#include <map>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"
#include "base/time/time_text.hpp"
#include "connectors/http/hash.hpp"
#include "connectors/http/json_text.hpp"
#include "connectors/http/record_fields.hpp"

namespace weir::connectors::http {

namespace {

// Loki's defaults: half of max_chunk_age, chunk_idle_period, and creation_grace_period less a
// minute for the difference between clocks.
constexpr std::int64_t behind_ms_max = 3'600'000;
constexpr std::int64_t stream_idle_ms = 1'800'000;
constexpr std::int64_t ahead_ms_max = 540'000;

constexpr std::int64_t minute_ms = 60'000;
constexpr std::int64_t ns_per_ms = 1'000'000;

// {"streams":[]} and, of each stream, {"stream":,"values":[]},
constexpr std::size_t body_around = 14;
constexpr std::size_t stream_around = 24;

struct body_stream {
    std::string labels;
    std::vector<std::pair<std::int64_t, std::uint32_t>> entries;  // nanoseconds and record
};

void append_stream(std::span<const weir_record> records, body_stream& stream, std::string& into) {
    std::ranges::sort(stream.entries);
    into += R"({"stream":)";
    into += stream.labels;
    into += R"(,"values":[)";
    for (const auto& [time_ns, number] : stream.entries) {
        into += number == stream.entries.front().second ? "[\"" : ",[\"";
        base::append_number(into, time_ns);
        into += "\",\"";
        append_json_text(bytes_of(records[number].value), into);
        into += "\"]";
    }
    into += "]}";
}

std::string closed_labels(std::string labels, bool is_late, std::int64_t time_ms) {
    if (is_late) base::append_strftime(labels, R"(,"late":"%FT%H")", time_ms);
    return labels += '}';
}

// Loki's label parser rejects U+FFFD, which is also what invalid bytes would become.
void append_label_value(std::string_view value, std::string& into) {
    if (base::ascii_size(value) == value.size()) return append_json_text(value, into);
    while (!value.empty()) {
        const auto next = base::front_sequence(value);
        const auto character = value.substr(0, next.size);
        append_json_text(next.valid && base::code_point(character) != 0xfffd ? character : "?",
                         into);
        value.remove_prefix(next.size);
    }
}

// The file source's field `path`. In an access log, `path` is that of a request instead, which
// would create a stream for each URL.
std::string_view log_file_of(const weir_record& record, std::string& scratch) {
    const auto line = bytes_of(record.value);
    auto path = find_header(record, "path");
    if (!path && line.starts_with('{') && line.contains("\"path\""))
        path = find_field(line, "path", scratch);
    const auto text = path.value_or("");
    const bool is_log = text.contains(".log") || text.contains("/log/") || text.contains("/logs/");
    return is_log && text.size() <= label_bytes_max ? text : std::string_view();
}

}  // namespace

bool is_label_name(std::string_view text) {
    return !text.empty() && !base::is_digit(text.front()) &&
           std::ranges::all_of(text, [](char letter) {
               return base::is_alphanumeric(letter) || letter == '_' || letter == ':';
           });
}

std::size_t entry_bytes(const weir_record& of) {
    constexpr std::size_t around = 28;
    return around + json_text_size(bytes_of(of.value));
}

void loki_streams::begin(std::span<const weir_record> records, std::int64_t now_unix_ms) {
    records_ = records;
    now_ms_ = now_unix_ms;
    lines_.assign(records.size(), line{});
    if (streams_.size() < shape_.streams_max) return;
    std::erase_if(streams_, [this](const auto& each) {
        return now_ms_ - each.second.used_ms > stream_idle_ms;
    });
    // Labels that are not limited can still create any number of streams.
    constexpr std::size_t unlimited_max = 10'000;
    if (streams_.size() > shape_.streams_max + unlimited_max) streams_.clear();
}

void loki_streams::add_label(std::string_view name, std::string_view value) {
    if (value.empty()) return;
    labels_ += labels_.empty() ? "{\"" : ",\"";
    labels_ += name;
    labels_ += "\":\"";
    append_label_value(value, labels_);
    labels_ += '"';
}

bool loki_streams::write_labels(const weir_record& record, bool overflows) {
    bool has_limited = false;
    labels_.clear();
    for (const auto& each : shape_.labels) {
        value_.clear();
        if (overflows && each.is_limited) continue;
        if (!each.value.expand(record, escape::label, value_)) continue;
        has_limited = has_limited || (each.is_limited && !value_.empty());
        add_label(each.name, value_);
    }
    if (shape_.names_origin) {
        value_.clear();
        append_hash(origins_.of_topic(record), 12, value_);
        add_label("origin", value_);
        const auto file = overflows ? std::string_view() : log_file_of(record, value_);
        has_limited = has_limited || !file.empty();
        add_label("filename", file);
    }
    // Loki rejects a stream without labels.
    if (labels_.empty()) add_label("job", "weir");
    if (overflows) add_label("overflow", "true");
    return has_limited;
}

std::uint64_t loki_streams::assign(std::uint32_t number) {
    const auto& record = records_[number];
    const bool has_limited = write_labels(record, false);
    if (has_limited && streams_.size() >= shape_.streams_max && !streams_.contains(labels_)) {
        write_labels(record, true);
        overflows_until_ms_ = now_ms_ + minute_ms;
    }
    auto* stream = number > 0 ? lines_[number - 1].stream : nullptr;
    if (stream == nullptr || stream->first != labels_)
        stream = &*streams_.try_emplace(labels_).first;
    if (stream->second.number == 0) stream->second.number = ++stream_count_;
    stream->second.used_ms = now_ms_;
    const auto time_ms = record.timestamp_ms;
    const bool is_usable = time_ms >= 0 && time_ms <= now_ms_ + ahead_ms_max;
    lines_[number] = {stream, is_usable ? time_ms : now_ms_};
    return stream->second.number;
}

// Partitions and clusters that share a stream start to count at different nanoseconds.
std::int64_t loki_streams::time_ns_of(std::uint32_t number) const {
    const auto& record = records_[number];
    const auto partition =
        hash_of_number(static_cast<std::uint32_t>(record.partition), origins_.of_topic(record));
    const auto count = partition % (ns_per_ms / 2) + static_cast<std::uint64_t>(record.offset);
    return lines_[number].time_ms * ns_per_ms + static_cast<std::int64_t>(count % ns_per_ms);
}

std::size_t loki_streams::build(std::span<const std::uint32_t> numbers, std::size_t bytes_max,
                                std::string& into) {
    std::vector<body_stream> streams;
    std::map<std::pair<std::uint64_t, std::int64_t>, std::size_t> places;  // by stream and hour
    std::size_t bytes = body_around;
    std::size_t taken = 0;
    for (const auto number : numbers) {
        auto& each = lines_[number];
        const auto& [labels, state] = *each.stream;
        each.was_late = each.time_ms <= state.late_until_ms;
        const auto hour = each.was_late ? each.time_ms / behind_ms_max : -1;
        const auto place = places.try_emplace({state.number, hour}, streams.size()).first->second;
        const bool is_fresh = place == streams.size();
        auto closed = is_fresh ? closed_labels(labels, each.was_late, each.time_ms) : std::string();
        bytes += entry_bytes(records_[number]) + (is_fresh ? stream_around + closed.size() : 0);
        if (taken > 0 && bytes > bytes_max) break;
        if (is_fresh) streams.push_back({std::move(closed), {}});
        streams[place].entries.emplace_back(time_ns_of(number), number);
        ++taken;
    }
    into.clear();
    into.reserve(std::min(bytes, bytes_max));
    into += R"({"streams":[)";
    for (auto& each : streams) {
        if (&each != &streams.front()) into += ',';
        append_stream(records_, each, into);
    }
    into += "]}";
    return taken;
}

void loki_streams::accepted(std::span<const std::uint32_t> numbers) {
    if (!shape_.predicts_late) return;
    for (const auto number : numbers) {
        const auto& each = lines_[number];
        auto& until_ms = each.stream->second.late_until_ms;
        until_ms = std::max(until_ms, each.time_ms - behind_ms_max);
    }
}

// The lines that follow are probably late too. Those of them that Loki has already accepted will be
// stored twice, so the guess is short.
bool loki_streams::mark_late(std::uint32_t number) {
    const auto& each = lines_[number];
    auto& until_ms = each.stream->second.late_until_ms;
    if (!each.was_late) until_ms = std::max(until_ms, each.time_ms + minute_ms);
    return !each.was_late;
}

}  // namespace weir::connectors::http
