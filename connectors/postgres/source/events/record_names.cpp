#include "connectors/postgres/source/events/record_names.hpp"

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::size_t topic_size_max = 249;  // Kafka's

// Removes the first character, or the first byte if it is not UTF-8.
std::uint32_t take_point(std::string_view& text) {
    const auto front = base::front_sequence(text);
    const auto character = text.substr(0, front.valid ? front.size : 1);
    text.remove_prefix(character.size());
    return base::code_point(character);
}

void add_unit(std::uint32_t unit, std::string& out) {
    const std::string bytes = {static_cast<char>(unit >> 8U), static_cast<char>(unit)};
    out += "_u" + base::to_hex(bytes);
}

// Debezium's unicode strategy has three digits where the number has three.
void add_topic_unit(std::uint32_t unit, std::string& out) {
    const auto begin = out.size();
    add_unit(unit, out);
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
        base::for_each_utf16_unit(take_point(name), [&](std::uint32_t unit) {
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

std::string message_topic(const event_options& by) {
    const bool is_earlier = by.form == record_form::first_release;
    return by.prefix + (is_earlier ? by.delimiter : ".") + "message";
}

// Avro: letters, digits, _ and dots; a name does not begin with a digit. What may not be there
// becomes _, or, in the other mode, _u and four digits of each of its UTF-16 units.
std::string adjusted_name(std::string_view name, name_adjustment mode) {
    if (mode == name_adjustment::none) return std::string(name);
    const bool unicode = mode == name_adjustment::avro_unicode;
    std::string out;
    while (!name.empty()) {
        const char each = name.front();
        const bool begins_with_digit = out.empty() && base::is_digit(each);
        const bool plain = base::is_alphanumeric(each) || each == '.' || (each == '_' && !unicode);
        if (begins_with_digit && !unicode) out += '_';
        if (plain && !(begins_with_digit && unicode)) {
            out += each;
            name.remove_prefix(1);
            continue;
        }
        const auto point = take_point(name);
        if (!unicode) {
            out += '_';
        } else {
            base::for_each_utf16_unit(point, [&out](std::uint32_t unit) { add_unit(unit, out); });
        }
    }
    return out;
}

}  // namespace weir::connectors::postgres
