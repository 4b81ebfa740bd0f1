#include "connectors/postgres/sink/column_limit.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "base/text/numbers.hpp"
#include "connect/cdc/types/oids.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::string_view nonzero_digits = "123456789";

// A longer value that does not end with spaces is an error.
bool loses_spaces(std::string_view text, int length_max) {
    if (std::ssize(text) <= length_max || !text.ends_with(' ')) return false;
    const auto length =
        std::ranges::count_if(text, [](char each) { return (each & 0xc0) != 0x80; });
    const auto spaces =
        std::ssize(text) - std::ssize(text.substr(0, text.find_last_not_of(' ') + 1));
    return length > length_max && length - spaces <= length_max;
}

// Whether a digit other than 0 follows the first `kept` digits after the point.
bool has_longer_fraction(std::string_view time, int kept) {
    const auto point = time.find('.');
    if (point == time.npos) return false;
    const auto digits =
        time.substr(point + 1, time.find_first_not_of("0123456789", point + 1) - point - 1);
    return digits.find_first_not_of('0', static_cast<std::size_t>(kept)) != digits.npos;
}

// A negative scale rounds to tens, hundreds and so on.
bool exceeds_scale(std::string_view number, int scale) {
    const auto digits = number.substr(0, number.find_first_of("eE"));
    const auto last = digits.find_last_of(nonzero_digits);
    if (last == digits.npos) return false;
    const auto point = std::min(digits.find('.'), digits.size());
    const auto places = static_cast<std::int64_t>(last - point) + (last < point ? 1 : 0);
    auto exponent = number.substr(std::min(digits.size() + 1, number.size()));
    if (exponent.starts_with('+')) exponent.remove_prefix(1);
    return places - base::parse_number<int>(exponent).value_or(0) > scale;
}

// Whether Postgres would print another number.
template <class Real>
bool exceeds_precision(std::string_view number) {
    const auto stored = base::parse_number<Real>(number);
    if (!stored || !std::isfinite(*stored)) return false;
    char digits[32];
    const std::string_view printed(
        digits,
        std::to_chars(digits, std::end(digits), *stored, std::chars_format::scientific).ptr);
    return base::parse_number<long double>(printed) != base::parse_number<long double>(number);
}

std::optional<column_limit> rounding_limit(const target_column& column, std::string_view type) {
    using enum column_limit::kind;
    switch (column.family) {
        case type_family::timestamp:
        case type_family::time:
        case type_family::interval:
            if (column.modifier < 0) return std::nullopt;
            // The modifier of an interval has its fields in the upper half.
            return column_limit{.is = fraction, .bound = column.modifier & 0xffff};
        case type_family::date:
            if (!type.starts_with("timestamp")) return std::nullopt;
            return column_limit{.is = day};
        case type_family::decimal:
            if (const auto digits = connect::cdc::numeric_digits_of(column.modifier))
                return column_limit{.is = scale, .bound = digits->scale};
            return std::nullopt;
        default:
            if (type == "real" || type == column.cast_type) return std::nullopt;
            if (column.cast_type == "real") return column_limit{.is = real};
            if (column.cast_type != "double precision") return std::nullopt;
            return column_limit{.is = double_precision};
    }
}

std::optional<column_limit> space_limit(const target_column& column, std::string_view type,
                                        bool knows_padding) {
    using enum column_limit::kind;
    // The padding of char(n) has no meaning.
    if (type.starts_with("character(")) return std::nullopt;
    if (column.cast_type == "bpchar" && knows_padding && type != "bpchar")
        return column_limit{.is = padding};
    // The modifier counts the four bytes of a value's header.
    const auto length_max = column.modifier - 4;
    if (column.cast_type != "character varying" || length_max < 0) return std::nullopt;
    return column_limit{.is = length, .bound = length_max};
}

}  // namespace

bool column_limit::is_exceeded_by(std::string_view text) const {
    switch (is) {
        case kind::fraction:
            return has_longer_fraction(text, bound);
        case kind::day:
            return text.find_first_of(nonzero_digits, text.find_first_of(" T")) != text.npos;
        case kind::scale:
            return exceeds_scale(text, bound);
        case kind::real:
            return exceeds_precision<float>(text);
        case kind::double_precision:
            return exceeds_precision<double>(text);
        case kind::length:
            return loses_spaces(text, bound);
        case kind::padding:
            return text.ends_with(' ');
    }
    return false;
}

std::string_view column_limit::loss() const {
    if (is == kind::padding) return "cut trailing spaces off a value; change it to text";
    return is == kind::length ? "cut trailing spaces off a value; widen it"
                              : "rounded a value; widen it";
}

std::vector<column_limit> limits_of(const target_table& table, const table_outline& records,
                                    limit_choices choices) {
    std::vector<column_limit> out;
    for (std::size_t index = 0; index < table.columns.size(); ++index) {
        const auto& column = table.columns[index];
        const auto* source = records.find(column.name);
        const auto type = source != nullptr ? std::string_view(source->base_type()) : "";
        auto limit = space_limit(column, type, choices.knows_padding);
        if (!limit && choices.checks_rounding) limit = rounding_limit(column, type);
        if (!limit) continue;
        limit->column = index;
        out.push_back(*limit);
    }
    return out;
}

}  // namespace weir::connectors::postgres
