// to_char for numbers, and to_number. Pure.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/number_format.hpp"
#include "transforms/sql/values/reused.hpp"

namespace weir::transforms::sql {
namespace {

// The last template of a place in a program: most often the only one.
struct kept_number_format : call_memory {
    std::string text;
    number_format format;
};

// Null: `in` has the error.
const number_format* number_format_of(call_context& in, std::string_view text) {
    auto* kept = static_cast<kept_number_format*>(in.kept->get());
    if (kept != nullptr && kept->text == text) return &kept->format;
    auto read = read_number_format(text);
    if (!read || read->is_scientific) {
        (void)in.fail(read ? "\"EEEE\" is not supported in a number template" : read.error());
        return nullptr;
    }
    auto made = std::make_unique<kept_number_format>();
    made->text = text;
    made->format = std::move(*read);
    const auto* out = &made->format;
    *in.kept = std::move(made);
    return out;
}

bool check_format(call_context& in, const datum* of, datum&) {
    return of[1].is_null || number_format_of(in, of[1].text()) != nullptr;
}

bool give_formatted(call_context& in, std::string_view number, const number_format& by, int places,
                    datum& result) {
    reused<std::string> out;
    if (!append_formatted_number(number, by, places, out))
        return in.fail("\"" + std::string(number) + "\" is not a number");
    return give_text(in, out, result);
}

// V multiplies by a power of ten.
bool shift_decimal(call_context& in, int places, datum& value) {
    datum factor;
    const auto before = value;
    return decimal_power(in, decimal_of(10), decimal_of(places), factor) &&
           multiply_decimals(in, before, factor, value);
}

bool write_exact(call_context& in, const datum* of, datum& result) {
    const auto* by = number_format_of(in, of[1].text());
    auto value = in.types[0].id == type_id::numeric ? of[0] : decimal_of(of[0].integer);
    datum rounded;
    if (by == nullptr || (by->has_shift && !shift_decimal(in, by->shifted_places, value)) ||
        !round_decimal(in, value, by->fraction_places, rounded))
        return false;
    if (std::int64_t whole = 0;
        in.types[0].id == type_id::int8 && !integer_of_decimal(rounded, whole))
        return in.fail("bigint out of range");
    // Postgres converts a numeric to an integer first.
    if (std::int64_t whole = 0;
        by->is_roman && in.types[0].id != type_id::int4 &&
        (!integer_of_decimal(rounded, whole) || whole != static_cast<int>(whole)))
        return in.fail("integer out of range");
    return give_formatted(in, text_of_decimal(rounded, in.memory), *by, by->fraction_places,
                          result);
}

// Postgres drops the decimal places beyond the significant digits of the type.
template <class Real>
bool write_real(call_context& in, const datum* of, datum& result) {
    const auto* by = number_format_of(in, of[1].text());
    if (by == nullptr) return false;
    const double value =
        static_cast<Real>(of[0].real) * static_cast<Real>(std::pow(10.0, by->shifted_places));
    // Postgres prints NaN and Infinity with 3 and 8 characters.
    const auto special = std::isnan(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";
    const auto before = std::isinf(value) ? 8 : fmt::formatted_size("{:.0f}", std::fabs(value));
    const auto places = std::clamp(std::numeric_limits<Real>::digits10 - static_cast<int>(before),
                                   0, by->fraction_places);
    reused<std::string> text;
    fmt::format_to(std::back_inserter<std::string>(text), "{:.{}f}", value, places);
    return give_formatted(in, std::isfinite(value) ? std::string_view(text) : special, *by, places,
                          result);
}

bool number_by_template(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    if (of[1].size == 0) return true;
    const auto* by = number_format_of(in, of[1].text());
    if (by == nullptr) return false;
    if (by->is_roman) return in.fail("\"RN\" not supported for input");
    reused<std::string> text;
    append_read_number(of[0].text(), *by, text);
    if (!read_decimal(text, in.memory, result))
        return in.fail("invalid input syntax for type numeric: \"" + std::string(of[0].text()) +
                       "\"");
    const auto begin = std::min(text.find_first_not_of("-0"), text.size());
    const auto whole_digits = std::min(text.find('.'), text.size()) - begin;
    if (std::cmp_greater(whole_digits, by->whole_places + by->shifted_places))
        return in.fail("numeric field overflow");
    return !by->has_shift || shift_decimal(in, -by->shifted_places, result);
}

constexpr function with_template(std::string_view name, type_id of, type_id result,
                                 call_function run) {
    auto out = make_function(name, {{of}, text_type}, {result}, run);
    out.check = check_format;
    return out;
}

}  // namespace

std::span<const function> number_text_functions() {
    using enum type_id;
    static constexpr function rows[] = {
        with_template("to_char", int4, text, write_exact),
        with_template("to_char", int8, text, write_exact),
        with_template("to_char", numeric, text, write_exact),
        with_template("to_char", float4, text, write_real<float>),
        with_template("to_char", float8, text, write_real<double>),
        with_template("to_number", text, numeric, number_by_template),
    };
    return rows;
}

std::span<const cast> number_text_casts() {
    return {};
}

}  // namespace weir::transforms::sql
