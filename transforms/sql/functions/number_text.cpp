// to_char for numbers. A template is [FM][S|SG] digits and separators [MI|PR][%]. Pure.

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>

#include "transforms/sql/decimal.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/reused.hpp"

namespace weir::transforms::sql {
namespace {

struct number_format {
    bool is_filled = true;  // not FM
    bool has_point = false;
    bool has_percent = false;
    std::string_view sign;      // S, SG, MI, PR or empty
    std::string_view whole;     // 9, 0 and group separators
    std::string_view fraction;  // 9 and 0
};

bool is_digit_place(char of) {
    return of == '9' || of == '0';
}

// Nothing: `in` has the error.
std::optional<number_format> read_format(call_context& in, std::string_view rest) {
    const auto skip = [&](std::string_view word) {
        const bool is_there = rest.starts_with(word);
        if (is_there) rest.remove_prefix(word.size());
        return is_there;
    };
    const auto take = [&](std::string_view letters) {
        const auto found = rest.substr(0, rest.find_first_not_of(letters));
        rest.remove_prefix(found.size());
        return found;
    };
    number_format out;
    out.is_filled = !skip("FM") && !skip("fm");
    out.sign = skip("SG") ? "SG" : skip("S") ? "S" : "";
    out.whole = take("90,G");
    out.has_point = skip(".") || skip("D");
    out.fraction = take("90");
    if (out.sign.empty()) out.sign = skip("MI") ? "MI" : skip("PR") ? "PR" : "";
    out.has_percent = skip("%");
    if (rest.empty() && !out.whole.empty()) return out;
    (void)in.fail("to_char: this number template is not supported; use one like FM9,990.00");
    return std::nullopt;
}

bool check_format(call_context& in, const datum* of, datum&) {
    return of[1].is_null || read_format(in, of[1].text());
}

// `number` is rounded and has no sign. Unused places at the front are blanks.
void append_digits(std::string_view number, const number_format& by, std::string& to) {
    auto whole = number.substr(0, number.find('.'));
    auto fraction = number.substr(std::min(whole.size() + 1, number.size()));
    auto places = static_cast<std::size_t>(std::ranges::count_if(by.whole, is_digit_place));
    const bool overflows = whole.size() > places || whole == "Infinity";
    while (!by.is_filled && fraction.ends_with('0') && fraction.size() > by.fraction.rfind('0') + 1)
        fraction.remove_suffix(1);
    if (whole == "0" && !fraction.empty()) whole = {};
    bool has_begun = false;
    for (const char each : by.whole) {
        if (!is_digit_place(each)) {
            to += has_begun ? ',' : ' ';
            continue;
        }
        const bool has_digit = places <= whole.size();
        has_begun = has_begun || overflows || has_digit || each == '0';
        to += overflows ? '#' : has_digit ? whole[whole.size() - places] : has_begun ? '0' : ' ';
        --places;
    }
    if (overflows && by.has_point) to.append(".").append(by.fraction.size(), '#');
    if (!overflows && number.contains('.')) to.append(".").append(fraction);
}

datum formatted_number(std::string_view number, const number_format& by,
                       connect::data::arena& memory) {
    const bool is_negative = number.starts_with('-');
    reused<std::string> out;
    append_digits(number.substr(is_negative ? 1 : 0), by, out);
    const auto first = std::min(out.find_first_not_of(' '), out.size());
    if (by.sign.empty()) out.insert(first, is_negative ? "-" : " ");
    if (by.sign.starts_with('S')) out.insert(by.sign == "S" ? first : 0, is_negative ? "-" : "+");
    if (by.sign == "MI") out += is_negative ? '-' : ' ';
    if (by.sign == "PR") out.insert(first, is_negative ? "<" : " ") += is_negative ? '>' : ' ';
    if (!by.is_filled) std::erase(out, ' ');
    // Postgres stops if it has no digits for the decimal places.
    const bool stops = by.has_point && (out.contains("NaN") || by.fraction.empty());
    if (by.has_percent && !stops) out += '%';
    return text_datum(memory.copy(out));
}

bool write_exact(call_context& in, const datum* of, datum& result) {
    const auto by = read_format(in, of[1].text());
    const auto value = in.types[0].id == type_id::numeric ? of[0] : decimal_of(of[0].integer);
    datum rounded;
    if (!by || !round_decimal(in, value, static_cast<int>(by->fraction.size()), rounded))
        return false;
    result = formatted_number(text_of_decimal(rounded, in.memory), *by, in.memory);
    return true;
}

// Postgres drops the decimal places beyond 15 significant digits.
bool write_real(call_context& in, const datum* of, datum& result) {
    auto by = read_format(in, of[1].text());
    if (!by) return false;
    constexpr std::size_t digits_max = 15;
    const auto value = of[0].real;
    char buffer[320];  // a double has at most 309 digits before the point
    const auto fixed = [&buffer](double number, std::size_t places) {
        const auto written = std::to_chars(buffer, std::end(buffer), number,
                                           std::chars_format::fixed, static_cast<int>(places));
        return std::string_view(buffer, written.ptr);
    };
    const auto before = fixed(std::fabs(value), 0).size();
    by->fraction = by->fraction.substr(0, digits_max - std::min(before, digits_max));
    auto text = fixed(value, by->fraction.size());
    if (!std::isfinite(value))
        text = std::isnan(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";
    result = formatted_number(text, *by, in.memory);
    return true;
}

constexpr function to_char(type_id of, call_function run) {
    auto out = make_function("to_char", {{of}, text_type}, text_type, run);
    out.check = check_format;
    return out;
}

}  // namespace

std::span<const function> number_text_functions() {
    static constexpr function rows[] = {
        to_char(type_id::int4, write_exact),
        to_char(type_id::int8, write_exact),
        to_char(type_id::numeric, write_exact),
        to_char(type_id::float8, write_real),
    };
    return rows;
}

std::span<const cast> number_text_casts() {
    return {};
}

}  // namespace weir::transforms::sql
