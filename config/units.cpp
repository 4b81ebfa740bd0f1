#include "config/units.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <span>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"

namespace weir::config {
namespace {

struct unit {
    std::string_view name;
    std::int64_t factor;
};

constexpr unit durations[] = {
    {"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000},
};
constexpr unit sizes[] = {
    {"", 1},
    {"B", 1},
    {"kB", 1000},
    {"KB", 1000},
    {"MB", 1'000'000},
    {"GB", 1'000'000'000},
    {"TB", 1'000'000'000'000},
    {"KiB", 1LL << 10},
    {"MiB", 1LL << 20},
    {"GiB", 1LL << 30},
    {"TiB", 1LL << 40},
};

// Takes "64MiB" off the front of `text`.
std::optional<std::int64_t> take(std::string_view& text, std::span<const unit> units) {
    if (text.empty() || !base::is_digit(text.front())) return std::nullopt;
    const auto number = base::take_number<std::int64_t>(text);
    if (!number) return std::nullopt;
    std::size_t letters = 0;
    while (letters < text.size() && !base::is_digit(text[letters]))
        ++letters;
    const auto name = base::java_trim(text.substr(0, letters));
    text.remove_prefix(letters);
    for (const auto& each : units) {
        if (each.name != name) continue;
        if (*number > std::numeric_limits<std::int64_t>::max() / each.factor) return std::nullopt;
        return *number * each.factor;
    }
    return std::nullopt;
}

template <class Number>
std::optional<Number> parse_whole(std::string_view text) {
    text = base::java_trim(text);
    if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
    return base::parse_number<Number>(text);
}

}  // namespace

std::optional<std::int64_t> parse_duration(std::string_view text) {
    text = base::java_trim(text);
    if (text == "0") return 0;
    std::int64_t sum = 0;
    do {
        const auto part = take(text, durations);
        if (!part || *part > std::numeric_limits<std::int64_t>::max() - sum) return std::nullopt;
        sum += *part;
    } while (!text.empty());
    return sum;
}

std::optional<std::int64_t> parse_size(std::string_view text) {
    text = base::java_trim(text);
    const auto taken = take(text, sizes);
    return text.empty() ? taken : std::nullopt;
}

std::optional<bool> parse_boolean(std::string_view text) {
    text = base::java_trim(text);
    if (base::equals_ignoring_case(text, "true")) return true;
    if (base::equals_ignoring_case(text, "false")) return false;
    return std::nullopt;
}

std::optional<std::int64_t> parse_integer(std::string_view text) {
    return parse_whole<std::int64_t>(text);
}

std::optional<double> parse_real(std::string_view text) {
    const auto read = parse_whole<double>(text);
    return read && std::isfinite(*read) ? read : std::nullopt;
}

}  // namespace weir::config
