#include "connectors/mysql/tables/key_values.hpp"

#include <algorithm>
#include <limits>

#include "base/text/lists.hpp"
#include "connectors/mysql/values/cell_text.hpp"

namespace weir::connectors::mysql {
namespace {

std::size_t significant_digits(std::string_view number) {
    const auto first = number.find_first_of("123456789");
    if (first == number.npos) return 0;
    const auto digits = number.substr(first, number.find_last_of("123456789") + 1 - first);
    return digits.size() - (digits.contains('.') ? 1 : 0);
}

bool has_microseconds(std::string_view time) {
    const auto point = time.find('.');
    return point != time.npos && time.find_first_of("123456789", point + 4) != time.npos;
}

bool has_repeated_label(const column_definition& column, std::string_view value) {
    const auto is_repeated = [&](std::string_view label) {
        return std::ranges::count(column.labels, label) > 1;
    };
    return column.kind == column_kind::set
               ? std::ranges::any_of(base::split(value, ','), is_repeated)
               : is_repeated(value);
}

}  // namespace

std::string_view ambiguity_of(const column_definition& column, std::string_view value,
                              const cdc::event_options& options) {
    using enum column_kind;
    if (column.kind == set && std::ranges::count(column.labels, "") > 0)
        return "a SET with an empty label; rename that label";
    if (has_repeated_label(column, value)) return "a label that its type lists twice; remove one";
    if (options.format == cdc::event_format::exact) return {};
    if (column.kind == decimal && options.values.decimal == cdc::decimal_mode::as_double &&
        significant_digits(value) > std::numeric_limits<double>::digits10)
        return "more digits than a double; choose another decimal.handling.mode";
    if ((column.kind == datetime || column.kind == time) &&
        options.values.time == cdc::time_mode::connect && has_microseconds(value))
        return "microseconds; choose another time.precision.mode";
    return {};
}

key_flag key_flag_of(const column_definition& column, std::string_view value,
                     const cdc::event_options& options) {
    if (value == "0") return &key_marks::has_zero;
    // Without `exact`, a zero date becomes 1970-01-01.
    const bool is_date = column.kind == column_kind::date || column.kind == column_kind::datetime;
    if (!is_date || options.format == cdc::event_format::exact) return nullptr;
    if (value == zero_date) return &key_marks::has_zero_date;
    const bool is_epoch = value == "1970-01-01" || value == "1970-01-01 00:00:00";
    return is_epoch ? &key_marks::has_epoch : nullptr;
}

}  // namespace weir::connectors::mysql
