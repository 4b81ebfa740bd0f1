#include "connectors/http/loki.hpp"

#include <algorithm>
#include <unordered_map>

#include "base/text/ascii.hpp"
#include "connectors/http/json_text.hpp"

namespace weir::connectors::http {

namespace {

struct stream {
    std::string labels;
    std::vector<std::uint32_t> numbers;
};

// {"streams":[]} and, of each stream, {"stream":,"values":[]},
constexpr std::size_t body_around = 14;
constexpr std::size_t stream_around = 24;

void append_entry(const weir_record& of, std::string& into) {
    into += "[\"";
    base::append_number(into, time_of(of));
    into += "000000\",\"";
    append_json_text(bytes_of(of.value), into);
    into += "\"]";
}

void append_stream(std::span<const weir_record> records, stream& of, std::string& into) {
    const auto place = [records](std::uint32_t number) {
        return std::pair(records[number].timestamp_ms, number);
    };
    std::ranges::sort(of.numbers, {}, place);
    into += R"({"stream":)";
    into += of.labels;
    into += R"(,"values":[)";
    for (const auto number : of.numbers) {
        if (number != of.numbers.front()) into += ',';
        append_entry(records[number], into);
    }
    into += "]}";
}

}  // namespace

bool is_label_name(std::string_view text) {
    return !text.empty() && !base::is_digit(text.front()) &&
           std::ranges::all_of(text, [](char letter) {
               return base::is_alphanumeric(letter) || letter == '_' || letter == ':';
           });
}

void append_labels(const weir_record& of, const loki_shape& shape, std::string& into) {
    std::string value;
    char before = '{';
    for (const auto& [name, from] : shape.labels) {
        value.clear();
        if (!from.expand(of, escape::label, value) || value.empty()) continue;
        into += before;
        into += '"';
        into += name;
        into += "\":\"";
        append_json_text(value, into);
        into += '"';
        before = ',';
    }
    if (before == '{') into += before;
    into += '}';
}

std::size_t entry_bytes(const weir_record& of) {
    constexpr std::size_t around = 28;
    return around + json_text_size(bytes_of(of.value));
}

std::size_t build_streams(std::span<const weir_record> records,
                          std::span<const std::uint32_t> numbers, const loki_shape& shape,
                          std::size_t bytes_max, std::string& into) {
    std::vector<stream> streams;
    std::unordered_map<std::string, std::size_t> places;  // by labels
    std::string labels;
    std::size_t bytes = body_around;
    std::size_t taken = 0;
    for (const auto number : numbers) {
        const bool is_known = shape.is_one_stream && !streams.empty();
        if (!is_known) {
            labels.clear();
            append_labels(records[number], shape, labels);
        }
        const auto place = is_known ? 0 : places.try_emplace(labels, streams.size()).first->second;
        const bool is_fresh = place == streams.size();
        bytes += entry_bytes(records[number]) + (is_fresh ? stream_around + labels.size() : 0);
        if (taken > 0 && bytes > bytes_max) break;
        if (is_fresh) streams.push_back({labels, {}});
        streams[place].numbers.push_back(number);
        ++taken;
    }
    into.clear();
    into.reserve(std::min(bytes, bytes_max));
    into += R"({"streams":[)";
    for (auto& each : streams) {
        if (&each != &streams.front()) into += ',';
        append_stream(records, each, into);
    }
    into += "]}";
    return taken;
}

}  // namespace weir::connectors::http
