#include "config/option.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/text/ascii.hpp"
#include "base/text/nearest_name.hpp"
#include "config/units.hpp"

namespace weir::config {
namespace {

using enum option_type;
using enum standing;

struct range {
    std::optional<double> low;
    std::optional<double> high;
    std::string_view low_text;
    std::string_view high_text;
};

std::optional<range> parse_range(std::string_view text) {
    const auto dots = text.find("..");
    if (dots == std::string_view::npos) return std::nullopt;
    const auto low = text.substr(0, dots);
    const auto high = text.substr(dots + 2);
    return range{
        .low = parse_real(low), .high = parse_real(high), .low_text = low, .high_text = high};
}

// The reason, in Kafka's words, why a number is outside of "1..", "1..17" or "1..9|-1".
std::optional<std::string> check_number(std::string_view valid, std::string_view value,
                                        double number) {
    if (valid.empty()) return std::nullopt;
    const auto bar = valid.find('|');
    const auto bounds = parse_range(valid.substr(0, bar));
    if (!bounds) return std::nullopt;
    const bool too_low = bounds->low && number < *bounds->low;
    const bool too_high = bounds->high && number > *bounds->high;
    if (!too_low && !too_high) return std::nullopt;
    if (bar != std::string_view::npos) {
        const auto other = valid.substr(bar + 1);
        if (value == other) return std::nullopt;
        return fmt::format("Value must be between {} and {} or equal to {}", bounds->low_text,
                           bounds->high_text, other);
    }
    if (too_low) return fmt::format("Value must be at least {}", bounds->low_text);
    return fmt::format("Value must be no more than {}", bounds->high_text);
}

// The same for one of the words "a|b|c".
std::optional<std::string> check_word(std::string_view valid, std::string_view value) {
    if (valid.empty()) return std::nullopt;
    std::string words;
    while (!valid.empty()) {
        const auto bar = valid.find('|');
        const auto each = valid.substr(0, bar);
        valid = bar == std::string_view::npos ? std::string_view{} : valid.substr(bar + 1);
        if (each == value) return std::nullopt;
        words += words.empty() ? each : fmt::format(", {}", each);
    }
    return fmt::format("String must be one of: {}", words);
}

std::optional<std::string> check_list(std::string_view valid, std::string_view value) {
    while (!value.empty()) {
        const auto comma = value.find(',');
        const auto each = base::java_trim(value.substr(0, comma));
        value = comma == std::string_view::npos ? std::string_view{} : value.substr(comma + 1);
        if (each.empty()) continue;
        if (auto reason = check_word(valid, each)) return reason;
    }
    return std::nullopt;
}

}  // namespace

std::span<const option> broker_options() {
    static constexpr option rows[] = {
#define X(name, type, initial, valid, use, text) {name, type, initial, valid, use, "", text},
#include "config/options/broker.tbl"
#undef X
    };
    return rows;
}

std::span<const option> topic_options() {
    static constexpr option rows[] = {
#define X(name, type, initial, valid, synonym, text) \
    {name, type, initial, valid, served, synonym, text},
#include "config/options/topic.tbl"
#undef X
    };
    return rows;
}

std::span<const option> group_options() {
    static constexpr option rows[] = {
#define X(name, type, initial, valid, synonym, text) \
    {name, type, initial, valid, served, synonym, text},
#include "config/options/group.tbl"
#undef X
    };
    return rows;
}

const option* find_option(std::span<const option> table, std::string_view name) {
    const auto found = std::ranges::find(table, name, &option::name);
    return found == table.end() ? nullptr : &*found;
}

const option* find_broker_option(std::string_view name) {
    constexpr std::string_view prefix = "listener.name.";
    const auto find = [](std::string_view key) {
        for (const std::string_view row :
             {"weir.users.NAME", "weir.http.users.NAME", "weir.http.viewers.NAME"}) {
            const auto users = row.substr(0, row.rfind('.') + 1);
            if (key.starts_with(users) && key != users) key = row;
        }
        return find_option(broker_options(), key);
    };
    if (!name.starts_with(prefix)) return find(name);
    name.remove_prefix(prefix.size());
    // A variable with too few underscores adds dots. The row is needed to explain that mistake.
    constexpr int parts_max = 8;
    for (int part = 0; part < parts_max && name.contains('.'); ++part) {
        name.remove_prefix(name.find('.') + 1);
        if (const auto* found = find(name)) return found;
    }
    return nullptr;
}

std::optional<std::string> check_value(const option& of, std::string_view value) {
    value = base::java_trim(value);
    switch (of.type) {
        case boolean:
            if (parse_boolean(value)) return std::nullopt;
            return "Expected value to be either true or false";
        case integer:
        case integer64: {
            const bool wide = of.type == integer64;
            const auto parsed = parse_integer(value);
            const bool fits = parsed && (wide || (*parsed >= INT32_MIN && *parsed <= INT32_MAX));
            if (!fits) return fmt::format("Not a number of type {}", wide ? "LONG" : "INT");
            return check_number(of.valid, value, static_cast<double>(*parsed));
        }
        case number: {
            const auto parsed = parse_real(value);
            if (!parsed) return "Not a number of type DOUBLE";
            return check_number(of.valid, value, *parsed);
        }
        case list:
            return check_list(of.valid, value);
        case string:
        case url:
        case key_file:
        case trust_file:
            return check_word(of.valid, value);
        case password:
            return std::nullopt;
    }
    return std::nullopt;
}

std::string canonical_value(const option& of, std::string_view value) {
    value = base::java_trim(value);
    if (of.type == boolean) {
        const auto parsed = parse_boolean(value);
        return parsed ? (*parsed ? "true" : "false") : std::string(value);
    }
    if (of.type == integer || of.type == integer64) {
        const auto parsed = parse_integer(value);
        return parsed ? std::to_string(*parsed) : std::string(value);
    }
    if (of.type != list) return std::string(value);
    std::string out;
    while (!value.empty()) {
        const auto comma = value.find(',');
        out += base::java_trim(value.substr(0, comma));
        if (comma == std::string_view::npos) break;
        out += ',';
        value.remove_prefix(comma + 1);
    }
    return out;
}

std::string_view nearest_name(std::span<const option> table, std::string_view name) {
    std::vector<std::string_view> names;
    for (const auto& each : table)
        names.push_back(each.name);
    return base::nearest_of(names, name);
}

std::int64_t to_integer(std::string_view value) {
    return parse_integer(value).value_or(0);
}

double to_real(std::string_view value) {
    return parse_real(value).value_or(0);
}

bool to_boolean(std::string_view value) {
    return parse_boolean(value).value_or(false);
}

}  // namespace weir::config
