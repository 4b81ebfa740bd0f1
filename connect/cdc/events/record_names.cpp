#include "connect/cdc/events/record_names.hpp"

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"

namespace weir::connect::cdc {
namespace {

constexpr std::size_t topic_size_max = 249;  // Kafka's

// Debezium's unicode strategy has three digits where the number has three.
void add_topic_unit(std::uint32_t unit, std::string& out) {
    const auto begin = out.size();
    base::append_escaped_unit(unit, out);
    if (unit >= 0x100 && unit < 0x1000) out.erase(begin + 2, 1);
}

// _ for each byte.
std::string topic_name_of_first_release(std::string_view name) {
    std::string out(name);
    for (auto& each : out) {
        if (!base::is_alphanumeric(each) && each != '.' && each != '_' && each != '-') each = '_';
    }
    return out;
}

// "{prefix}.{schema}.{table}" with the values put in.
std::string filled(std::string_view pattern, const event_options& options, const relation& of) {
    const std::array<std::pair<std::string_view, std::string_view>, 4> values = {
        {{"{prefix}", options.prefix},
         {"{database}", options.database},
         {"{schema}", of.schema},
         {"{table}", of.table}}};
    std::string out;
    while (!pattern.empty()) {
        const auto found = std::ranges::find_if(
            values, [pattern](const auto& each) { return pattern.starts_with(each.first); });
        if (found != values.end()) {
            out += found->second;
            pattern.remove_prefix(found->first.size());
        } else {
            out += pattern.front();
            pattern.remove_prefix(1);
        }
    }
    return out;
}

bool needs_avro_name(const event_options& options, name_adjustment mode) {
    return (options.avro_keys || options.avro_values) && mode != name_adjustment::none;
}

}  // namespace

std::string topic_name(std::string_view name, const event_options& by) {
    const bool unicode = by.letters == topic_letters::unicode;
    if (by.form == record_form::first_release && !unicode) return topic_name_of_first_release(name);
    std::string out;
    while (!name.empty()) {
        const char each = name.front();
        if (base::is_alphanumeric(each) || each == '.' || each == '-' ||
            (each == '_' && !unicode)) {
            out += each;
            name.remove_prefix(1);
            continue;
        }
        base::for_each_utf16_unit(base::take_code_point(name), [&](std::uint32_t unit) {
            if (unicode) return add_topic_unit(unit, out);
            out += '_';
        });
    }
    if (out == "." || out == "..") std::ranges::fill(out, '_');
    return out.substr(0, topic_size_max);
}

std::string full_name(const relation& of, const event_options& by) {
    return topic_name(by.prefix + by.delimiter + of.schema + by.delimiter + of.table, by);
}

std::string topic_of(const relation& of, const event_options& by) {
    const bool usual = by.topic == "{prefix}.{schema}.{table}";
    return usual ? full_name(of, by) : topic_name(filled(by.topic, by, of), by);
}

std::string topic_pattern_flaw(const event_options& by) {
    const auto rest = filled(by.topic, by, {});
    const auto open = rest.find('{');
    const auto close = rest.find('}', open);
    if (close == rest.npos) return {};
    return rest.substr(open, close + 1 - open) +
           " is no placeholder, so it is the same for all tables; use {prefix}, {database}, "
           "{schema} or {table}";
}

std::string message_topic(const event_options& by) {
    const bool is_earlier = by.form == record_form::first_release;
    return by.prefix + (is_earlier ? by.delimiter : ".") + "message";
}

std::string field_name_of(std::string_view column, const event_options& options) {
    auto out = adjusted_name(column, options.field_names);
    if (!needs_avro_name(options, options.field_names)) return out;
    // Avro allows dots only in the names of records.
    for (auto at = out.find('.'); at != out.npos; at = out.find('.', at))
        out.replace(at, 1, options.field_names == name_adjustment::avro ? "_" : "_u002e");
    return out;
}

std::string struct_name_of(std::string_view name, const event_options& options) {
    auto out = adjusted_name(name, options.schema_names);
    if (!needs_avro_name(options, options.schema_names)) return out;
    // No part of a namespace may be empty or begin with a digit.
    for (auto at = out.find('.'); at != out.npos; at = out.find('.', at + 1)) {
        if (out[at + 1] == '.' || base::is_digit(out[at + 1])) out.insert(at + 1, "_");
    }
    return out;
}

}  // namespace weir::connect::cdc
