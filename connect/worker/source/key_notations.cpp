#include "connect/worker/source/key_notations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/json/value.hpp"
#include "base/text/base64.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "connect/data/number_text.hpp"

namespace weir::connect::worker {
namespace {

using data::encoding;

constexpr std::string_view base64 = "base64";
constexpr std::string_view base64_url = "URL-safe base64";
constexpr std::string_view either_base64 = "base64 text";
constexpr std::string_view hex = "hex";
constexpr std::string_view digits = "decimal text";
constexpr std::string_view millis = "milliseconds";
constexpr std::string_view micros = "microseconds";
constexpr std::string_view nanos = "nanoseconds";

struct key_value {
    std::string text;
    bool is_json_string = false;
};

// A column's value in a key that JsonConverter or StringConverter wrote.
key_value value_in(std::string_view key, const std::string& column) {
    if (const auto json = base::json::value::parse(key)) {
        const bool has_schema = json->members().size() == 2 && (*json)["schema"].is_object();
        const auto& payload = has_schema ? (*json)["payload"] : *json;
        const auto& value = column.empty() ? payload : payload[column];
        if (value.is_string()) return {std::string(value.string()), true};
        return {value.is_number() ? value.dump() : ""};
    }
    if (column.empty()) return {std::string(key)};
    constexpr std::string_view prefix = "Struct{";
    if (!key.starts_with(prefix) || !key.ends_with('}')) return {};
    for (const auto part :
         base::split(key.substr(prefix.size(), key.size() - prefix.size() - 1), ',')) {
        if (part.starts_with(column + '=')) return {std::string(part.substr(column.size() + 1))};
    }
    return {};
}

bool has_only(std::string_view text, std::string_view letters) {
    return text.find_first_not_of(letters) == std::string_view::npos;
}

std::string_view base64_notation(std::string_view text) {
    const bool is_standard = base::from_base64(text).has_value();
    const bool is_url = base::from_base64(text, base::base64_alphabet::url).has_value();
    if (is_standard && is_url) return either_base64;
    if (is_standard) return base64;
    return is_url ? base64_url : "";
}

std::string_view timestamp_unit(double count) {
    if (count < 1e13) return millis;
    if (count < 3e14) return {};  // the year 9999 in milliseconds, or 1978 in microseconds
    if (count < 1e16) return micros;
    if (count < 3e17) return {};
    return count < 9e18 ? nanos : "";  // infinity has the same count in every unit
}

std::string_view time_unit(double count) {
    constexpr double day_ms = 86'400'000;
    if (count <= day_ms) return millis;
    return count <= 1000 * day_ms ? micros : nanos;
}

std::string_view temporal_notation(encoding type, std::string_view text) {
    const auto count = base::parse_number<std::int64_t>(text);
    if (!count && has_only(text.substr(0, 1), "+-0123456789")) return "ISO 8601 text";
    if (!count)
        return text.contains(" UTC ") ? "Java's text in UTC" : "Java's text in another zone";
    if (type == encoding::date) return "days";
    if (*count == 0) return {};
    const bool is_time =
        type == encoding::time_ms || type == encoding::time_us || type == encoding::time_ns;
    const auto size = std::abs(static_cast<double>(*count));
    return is_time ? time_unit(size) : timestamp_unit(size);
}

bool is_decimal(encoding type) {
    return type == encoding::decimal || type == encoding::decimal_text;
}

bool is_binary(encoding type) {
    return type == encoding::base64 || type == encoding::base64_text ||
           type == encoding::base64_url || type == encoding::hex;
}

// The notation that a value most likely has; empty if it shows none.
std::string_view look_of(encoding type, std::string_view text) {
    if (text.empty()) return {};
    if (is_decimal(type)) return has_only(text, "-.0123456789") ? digits : base64_notation(text);
    if (!is_binary(type)) return temporal_notation(type, text);
    return has_only(text, "0123456789abcdef") ? hex : base64_notation(text);
}

// The notation that the source writes; empty if no option changes it.
std::string_view notation_of(encoding type, const key_value& value) {
    const auto unit = [&](std::string_view name) {
        return base::parse_number<std::int64_t>(value.text) ? name : look_of(type, value.text);
    };
    switch (type) {
        case encoding::decimal:
        case encoding::base64:
            return value.is_json_string ? base64 : "";
        case encoding::base64_text:
            return base64;
        case encoding::base64_url:
            return base64_url;
        case encoding::hex:
            return hex;
        case encoding::decimal_text:
            return digits;
        case encoding::date:
            return unit("days");
        case encoding::time_ms:
        case encoding::timestamp_ms:
            return unit(millis);
        case encoding::time_us:
        case encoding::timestamp_us:
            return unit(micros);
        case encoding::time_ns:
        case encoding::timestamp_ns:
            return unit(nanos);
        default:
            return {};
    }
}

// Whether no value in the notation has this look.
bool rules_out(std::string_view notation, std::string_view look) {
    if (notation == hex || notation == digits) return look != notation;
    if (notation == base64) return look == base64_url;
    if (notation == base64_url) return look == base64;
    if (notation == millis) return look == micros || look == nanos;
    return notation == micros && look == nanos;
}

std::string_view option_of(encoding type) {
    if (is_decimal(type)) return "decimal.handling.mode";
    return is_binary(type) ? "binary.handling.mode" : "time.precision.mode";
}

// A column's number as it is written, which the JSON parser would not keep.
std::string_view number_in(std::string_view key, const std::string& column) {
    const auto member = key.starts_with("Struct{")
                            ? column + '='
                            : '"' + (column.empty() ? "payload" : column) + "\":";
    auto at = key.rfind(member);
    // Another column's name may end with this one.
    while (member.ends_with('=') && at != key.npos && at > 0 && key[at - 1] != '{' &&
           key[at - 1] != ',')
        at = key.rfind(member, at - 1);
    if (at != key.npos) key.remove_prefix(at + member.size());
    return key.substr(0, key.find_first_not_of("0123456789.E-"));
}

// Debezium reads a negative scale as one above 1,000.
bool is_long_decimal(std::string_view key, const std::string& column) {
    return std::max(number_in(key, column).size(), value_in(key, column).text.size()) > 500;
}

// Java 18 and older write some numbers with more digits than they need.
bool has_extra_digits(encoding type, std::string_view text) {
    const auto narrow = data::parse_float(text);
    const auto wide = data::parse_double(text);
    if (!narrow || !wide || !text.contains('.')) return false;
    const auto shortest = type == encoding::float32 ? data::number_text::of_float(*narrow)
                                                    : data::number_text::of_double(*wide);
    return shortest.view() != text;
}

}  // namespace

key_notations::key_notations(std::string_view own, const data::typed_columns& columns) {
    for (const auto& [name, type] : columns) {
        if (!type.is_array && (type.is == encoding::float32 || type.is == encoding::float64))
            floats_.emplace_back(name, type.is);
        if (is_decimal(type.is) && !is_long_decimal(own, name)) short_decimals_.push_back(name);
        const auto value = value_in(own, name);
        const auto notation = notation_of(type.is, value);
        if (type.is_array || notation.empty()) continue;
        columns_.push_back({name, type.is, notation, look_of(type.is, value.text)});
    }
}

void key_notations::add(std::string_view stored) {
    for (const auto& name : short_decimals_)
        has_long_decimal_ |= is_long_decimal(stored, name);
    for (const auto& [name, type] : floats_)
        has_long_float_ |= has_extra_digits(type, number_in(stored, name));
    for (auto& each : columns_) {
        const auto look = look_of(each.encoding, value_in(stored, each.name).text);
        if (!look.empty()) each.seen.insert(look);
    }
}

std::string key_notations::difference() const {
    if (has_long_decimal_)
        return "the topic has a decimal with a thousand digits, as Debezium writes a negative "
               "scale";
    if (has_long_float_)
        return "the topic has a floating-point number with the extra digits of Java 18 or older";
    for (const auto& each : columns_) {
        const auto is_impossible = [&](std::string_view look) { return rules_out(each.own, look); };
        auto found = std::ranges::find_if(each.seen, is_impossible);
        if (found == each.seen.end()) {
            const auto is_likely = [&](std::string_view look) {
                return look == each.own || look == each.own_look || look == either_base64;
            };
            if (each.seen.empty() || std::ranges::any_of(each.seen, is_likely)) continue;
            found = each.seen.begin();
        }
        return fmt::format("the topic has {} as {}, and this source writes {} (see {})",
                           each.name.empty() ? "the key" : each.name, *found, each.own,
                           option_of(each.encoding));
    }
    return {};
}

}  // namespace weir::connect::worker
