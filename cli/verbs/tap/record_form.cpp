#include "cli/verbs/tap/record_form.hpp"

#include <fmt/format.h>

#include "cli/client/text_form.hpp"

namespace weir::cli::verbs {
namespace {

std::string place_of(const shown_record& record) {
    return fmt::format("{}-{}@{}", record.topic, record.partition, record.offset);
}

std::string headers_form(const shown_record& record, bool escapes) {
    std::string out;
    for (const auto& each : record.headers) {
        if (!out.empty()) out += ' ';
        out += fmt::format("{}={}", escapes ? escaped(each.key) : std::string(each.key),
                           value_form(each.value, escapes));
    }
    return fmt::format("[{}]", out);
}

std::string json_form(const shown_record& record, std::size_t bytes_max) {
    auto out = fmt::format(R"({{"topic":{},"partition":{},"offset":{},"timestamp":{},"time":{},)",
                           json_string(record.topic), record.partition, record.offset,
                           record.timestamp_ms, json_string(utc_text(record.timestamp_ms)));
    out += json_member("key", record.key, bytes_max) + ',' +
           json_member("value", record.value, bytes_max);
    out += record.further_members;
    out += ",\"headers\":[";
    bool first = true;
    for (const auto& each : record.headers) {
        if (!first) out += ',';
        first = false;
        out += '{' + json_member("key", each.key) + ',' +
               json_member("value", each.value, bytes_max) + '}';
    }
    return out + "]}\n";
}

std::string pretty_form(const shown_record& record, const shown_as& how) {
    auto out = fmt::format("{} {}\n", utc_text(record.timestamp_ms), place_of(record));
    if (how.key) out += fmt::format("  key: {}\n", value_form(record.key, how.escapes));
    if (how.headers) {
        for (const auto& each : record.headers) {
            out +=
                fmt::format("  {}: {}\n", how.escapes ? escaped(each.key) : std::string(each.key),
                            value_form(each.value, how.escapes));
        }
    }
    const auto indented = record.value ? indented_json(*record.value) : std::string{};
    if (indented.empty()) return out + value_form(record.value, how.escapes) + '\n';
    return out + (how.escapes ? escaped_lines(indented) : indented) + '\n';
}

}  // namespace

std::string value_form(const std::optional<std::string_view>& value, bool escapes) {
    if (!value) return "null";
    return escapes ? escaped(*value) : std::string(*value);
}

std::string form_of(const shown_record& record, const shown_as& how) {
    if (how.format == record_format::json) return json_form(record, how.bytes_max);
    if (how.format == record_format::pretty) return pretty_form(record, how);
    auto out = fmt::format("{} {}", utc_text(record.timestamp_ms), place_of(record));
    if (how.key && record.key) out += ' ' + value_form(record.key, how.escapes);
    if (how.headers && !record.headers.empty()) out += ' ' + headers_form(record, how.escapes);
    return out + ' ' + value_form(record.value, how.escapes) + '\n';
}

}  // namespace weir::cli::verbs
