#include "transforms/sql/values/decimal.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstring>
#include <limits>
#include <vector>

#include "base/text/ascii.hpp"
#include "transforms/sql/values/number_reader.hpp"
#include "transforms/sql/values/reused.hpp"
#include "transforms/sql/values/whole_number.hpp"

namespace weir::transforms::sql {
namespace {

using connect::data::arena;
using small = __int128;

small small_of(const datum& of) {
    return static_cast<small>((static_cast<unsigned __int128>(of.high) << 64) |
                              static_cast<std::uint64_t>(of.integer));
}
bool is_small(const datum& of) {
    return form_of(of) == decimal_form::small;
}
datum make_small(small value, int scale) {
    auto out = integer_datum(static_cast<std::int64_t>(value));
    out.high = static_cast<std::int64_t>(value >> 64);
    out.scale = static_cast<std::int16_t>(scale);
    return out;
}
}  // namespace

datum special_decimal(decimal_form form) {
    auto out = integer_datum(0);
    out.form = static_cast<std::uint8_t>(form);
    return out;
}

whole whole_of(const datum& of) {
    if (is_small(of)) {
        const auto value = small_of(of);
        const auto size = value < 0 ? -static_cast<unsigned __int128>(value)
                                    : static_cast<unsigned __int128>(value);
        whole out = static_cast<std::uint64_t>(size >> 64);
        out = (out << 64) | static_cast<std::uint64_t>(size);
        return value < 0 ? whole(-out) : out;
    }
    std::vector<std::uint64_t> words(of.size);
    std::memcpy(words.data(), of.data, words.size() * sizeof(std::uint64_t));
    whole out;
    import_bits(out, words.begin(), words.end(), 64, false);
    return of.high < 0 ? whole(-out) : out;
}

namespace {

datum make_decimal(const whole& value, int scale, arena& memory) {
    const bool is_negative = value < 0;
    const whole size = abs(value);
    if (size == 0 || msb(size) < 127) {
        auto low = static_cast<std::uint64_t>(size & std::numeric_limits<std::uint64_t>::max());
        const auto high = static_cast<std::uint64_t>(size >> 64);
        const auto all = static_cast<small>((static_cast<unsigned __int128>(high) << 64) | low);
        return make_small(is_negative ? -all : all, scale);
    }
    std::vector<std::uint64_t> words;
    export_bits(size, std::back_inserter(words), 64, false);
    const auto kept = memory.take_array<std::uint64_t>(words.size());
    std::ranges::copy(words, kept.begin());
    datum out;
    out.is_null = false;
    out.data = reinterpret_cast<const char*>(kept.data());
    out.size = static_cast<std::uint32_t>(kept.size());
    out.high = is_negative ? -1 : 0;
    out.scale = static_cast<std::int16_t>(scale);
    out.form = static_cast<std::uint8_t>(decimal_form::large);
    return out;
}

// 10^38 is the highest that fits.
constexpr int small_power_max = 38;
// Bounds the digits, and so the time, that a few bytes of a record can ask for.
constexpr int exponent_max = 2000;

small small_power(int of) {
    static constexpr auto powers = [] {
        std::array<small, small_power_max + 1> out = {1};
        for (std::size_t index = 1; index < out.size(); ++index)
            out[index] = out[index - 1] * 10;
        return out;
    }();
    return powers[static_cast<std::size_t>(of)];
}

// The digits followed by `zeros` zeros. False if that needs more than 37 digits.
bool shift_small(const datum& of, int zeros, small& into) {
    if (!is_small(of) || zeros < 0 || zeros >= small_power_max) return false;
    const auto bound = small_power(small_power_max - 1 - zeros);
    if (small_of(of) >= bound || small_of(of) <= -bound) return false;
    into = small_of(of) * small_power(zeros);
    return true;
}

// Both have at most 37 digits. Rounds half away from zero.
small small_quotient(small value, small by) {
    const auto quotient = value / by;
    const auto rest = value - quotient * by;
    if (2 * (rest < 0 ? -rest : rest) < (by < 0 ? -by : by)) return quotient;
    return quotient + ((value < 0) != (by < 0) ? -1 : 1);
}

}  // namespace

whole power_of_ten(int of) {
    return pow(whole(10), static_cast<unsigned>(std::max(of, 0)));
}

whole rounded_quotient(const whole& value, const whole& by) {
    whole quotient;
    whole rest;
    divide_qr(value, by, quotient, rest);
    if (2 * abs(rest) >= abs(by)) quotient += (value < 0) != (by < 0) ? -1 : 1;
    return quotient;
}

namespace {

whole scaled(const datum& of, int scale) {
    return whole_of(of) * power_of_ten(scale - of.scale);
}

// The digits without sign and point.
struct digits_of : reused<std::string> {
    explicit digits_of(const datum& of) {
        if (!is_small(of)) {
            append(whole(abs(whole_of(of))).str());
            return;
        }
        const auto bits = static_cast<unsigned __int128>(small_of(of));
        const auto value = of.high < 0 ? -bits : bits;
        if (value >> 64 == 0) {
            append_digits(static_cast<std::uint64_t>(value), 0);
            return;
        }
        // std::to_chars takes at most 64 bits.
        constexpr std::uint64_t ten_to_19 = 10'000'000'000'000'000'000U;
        append_digits(static_cast<std::uint64_t>(value / ten_to_19), 0);
        append_digits(static_cast<std::uint64_t>(value % ten_to_19), 19);
    }
    void append_digits(std::uint64_t value, std::size_t width) {
        char text[20];
        const std::string_view digits(text, std::to_chars(text, std::end(text), value).ptr);
        if (digits.size() < width) append(width - digits.size(), '0');
        append(digits);
    }
};

}  // namespace

bool give_decimal(call_context& in, const whole& value, int scale, datum& result) {
    const auto kept = std::min(scale, scale_max);
    result =
        make_decimal(kept == scale ? value : rounded_quotient(value, power_of_ten(scale - kept)),
                     kept, in.memory);
    // 10^131072 has 435412 bits.
    constexpr unsigned bits_max = 400000;
    const bool may_be_long = value != 0 && msb(whole(abs(value))) > bits_max;
    if (may_be_long && static_cast<int>(digits_of(result).size()) - kept > digits_before_max)
        return in.fail("value overflows numeric format");
    return true;
}

leading_group leading_of(const datum& of) {
    const auto digits = digits_of(of);
    if (digits == "0") return {};
    const int before = static_cast<int>(digits.size()) - of.scale;  // digits in front of the point
    leading_group out;
    out.weight = before > 0 ? (before - 1) / group : -((-before) / group) - 1;
    const int first = before - out.weight * group;  // digits in that group
    for (int index = 0; index < first; ++index) {
        const auto at = static_cast<std::size_t>(index);
        out.digit = out.digit * 10 + (at < digits.size() ? digits[at] - '0' : 0);
    }
    return out;
}

namespace {

// A number that is none, or endless: what `+` and `-` make of two.
std::optional<datum> special_sum(const datum& left, const datum& right) {
    if (is_finite(left) && is_finite(right)) return std::nullopt;
    if (form_of(left) == decimal_form::nan || form_of(right) == decimal_form::nan)
        return special_decimal(decimal_form::nan);
    if (is_finite(left)) return right;
    if (is_finite(right) || left.form == right.form) return left;
    return special_decimal(decimal_form::nan);
}

datum infinity_with(int sign) {
    return special_decimal(sign == 0  ? decimal_form::nan
                           : sign > 0 ? decimal_form::infinity
                                      : decimal_form::minus_infinity);
}

}  // namespace

datum decimal_of(std::int64_t whole) {
    return make_small(whole, 0);
}

int sign_of_decimal(const datum& of) {
    switch (form_of(of)) {
        case decimal_form::small: {
            const auto value = small_of(of);
            return value < 0 ? -1 : value > 0 ? 1 : 0;
        }
        case decimal_form::large:
            return of.high < 0 ? -1 : 1;
        case decimal_form::minus_infinity:
            return -1;
        default:
            return 1;
    }
}

datum negated_decimal(const datum& of, arena& memory) {
    switch (form_of(of)) {
        case decimal_form::small:
            if (of.high == std::numeric_limits<std::int64_t>::min())
                return make_decimal(-whole_of(of), of.scale, memory);
            return make_small(-small_of(of), of.scale);
        case decimal_form::large: {
            auto out = of;
            out.high = of.high < 0 ? 0 : -1;
            return out;
        }
        case decimal_form::nan:
            return of;
        default:
            return infinity_with(-sign_of_decimal(of));
    }
}

int order_of_decimals(const datum& left, const datum& right) {
    if (!is_finite(left) || !is_finite(right)) {
        const auto rank = [](const datum& each) {
            const auto form = form_of(each);
            return form == decimal_form::nan              ? 2
                   : form == decimal_form::infinity       ? 1
                   : form == decimal_form::minus_infinity ? -1
                                                          : 0;
        };
        return std::clamp(rank(left) - rank(right), -1, 1);
    }
    if (is_small(left) && is_small(right) && left.scale == right.scale) {
        const auto one = small_of(left);
        const auto two = small_of(right);
        return one < two ? -1 : one > two ? 1 : 0;
    }
    const auto scale = std::max(left.scale, right.scale);
    if (small one = 0, two = 0;
        shift_small(left, scale - left.scale, one) && shift_small(right, scale - right.scale, two))
        return one < two ? -1 : one > two ? 1 : 0;
    const auto order = scaled(left, scale).compare(scaled(right, scale));
    return std::clamp(order, -1, 1);
}

bool add_decimals(call_context& in, const datum& left, const datum& right, datum& result) {
    if (is_small(left) && is_small(right)) {
        const auto& fine = left.scale >= right.scale ? left : right;
        const auto& coarse = left.scale >= right.scale ? right : left;
        const int shift = fine.scale - coarse.scale;
        small moved = 0;
        small sum = 0;
        if (shift <= small_power_max &&
            !__builtin_mul_overflow(small_of(coarse), small_power(shift), &moved) &&
            !__builtin_add_overflow(moved, small_of(fine), &sum)) {
            result = make_small(sum, fine.scale);
            return true;
        }
    }
    if (const auto special = special_sum(left, right)) {
        result = *special;
        return true;
    }
    const auto scale = std::max(left.scale, right.scale);
    return give_decimal(in, scaled(left, scale) + scaled(right, scale), scale, result);
}

bool subtract_decimals(call_context& in, const datum& left, const datum& right, datum& result) {
    return add_decimals(in, left, negated_decimal(right, in.memory), result);
}

bool multiply_decimals(call_context& in, const datum& left, const datum& right, datum& result) {
    if (is_small(left) && is_small(right)) {
        small product = 0;
        if (left.scale + right.scale <= scale_max &&
            !__builtin_mul_overflow(small_of(left), small_of(right), &product)) {
            result = make_small(product, left.scale + right.scale);
            return true;
        }
    }
    if (!is_finite(left) || !is_finite(right)) {
        const bool has_nan =
            form_of(left) == decimal_form::nan || form_of(right) == decimal_form::nan;
        result = infinity_with(has_nan ? 0 : sign_of_decimal(left) * sign_of_decimal(right));
        return true;
    }
    return give_decimal(in, whole_of(left) * whole_of(right), left.scale + right.scale, result);
}

bool divide_decimals(call_context& in, const datum& left, const datum& right, datum& result) {
    if (!is_finite(left) || !is_finite(right)) {
        const bool is_nan = form_of(left) == decimal_form::nan ||
                            form_of(right) == decimal_form::nan ||
                            (!is_finite(left) && !is_finite(right));
        if (!is_nan && sign_of_decimal(right) == 0) return in.fail("division by zero");
        result = is_nan            ? special_decimal(decimal_form::nan)
                 : is_finite(left) ? decimal_of(0)
                                   : infinity_with(sign_of_decimal(left) * sign_of_decimal(right));
        return true;
    }
    if (sign_of_decimal(right) == 0) return in.fail("division by zero");
    const auto above = leading_of(left);
    const auto below = leading_of(right);
    auto weight = above.weight - below.weight;
    if (above.digit <= below.digit) --weight;
    auto scale = significant_digits - weight * group;
    scale = std::clamp(std::max({scale, int{left.scale}, int{right.scale}}), 0, result_scale_max);
    const auto shift = scale + right.scale - left.scale;
    if (small value = 0, by = 0; shift_small(left, shift, value) && shift_small(right, 0, by)) {
        result = make_small(small_quotient(value, by), scale);
        return true;
    }
    auto value = whole_of(left);
    auto by = whole_of(right);
    if (shift >= 0) {
        value *= power_of_ten(shift);
    } else {
        by *= power_of_ten(-shift);
    }
    return give_decimal(in, rounded_quotient(value, by), scale, result);
}

bool decimal_remainder(call_context& in, const datum& left, const datum& right, datum& result) {
    if (!is_finite(left) || !is_finite(right)) {
        const bool has_nan =
            form_of(left) == decimal_form::nan || form_of(right) == decimal_form::nan;
        if (!has_nan && !is_finite(left) && sign_of_decimal(right) == 0)
            return in.fail("division by zero");
        result = has_nan || !is_finite(left) ? special_decimal(decimal_form::nan) : left;
        return true;
    }
    if (sign_of_decimal(right) == 0) return in.fail("division by zero");
    const auto scale = std::max(left.scale, right.scale);
    return give_decimal(in, scaled(left, scale) % scaled(right, scale), scale, result);
}

bool round_decimal(call_context& in, const datum& of, int scale, datum& result) {
    if (!is_finite(of) || scale == of.scale) {
        result = of;
        return true;
    }
    scale = std::clamp(scale, -digits_before_max, scale_max);
    const int dropped = std::max(of.scale - scale, 0);
    if (small value = 0; scale >= 0 && dropped < small_power_max &&
                         shift_small(of, std::max(scale - of.scale, 0), value)) {
        result = make_small(small_quotient(value, small_power(dropped)), scale);
        return true;
    }
    if (scale > of.scale) return give_decimal(in, scaled(of, scale), scale, result);
    auto value = rounded_quotient(whole_of(of), power_of_ten(of.scale - scale));
    if (scale < 0) value *= power_of_ten(-scale);
    return give_decimal(in, value, std::max(scale, 0), result);
}

bool truncate_decimal(call_context& in, const datum& of, int scale, datum& result) {
    if (!is_finite(of) || scale >= of.scale) return round_decimal(in, of, scale, result);
    scale = std::max(scale, -digits_before_max);
    whole value = whole_of(of) / power_of_ten(of.scale - scale);
    if (scale < 0) value *= power_of_ten(-scale);
    return give_decimal(in, value, std::max(scale, 0), result);
}

bool floor_decimal(call_context& in, const datum& of, bool up, datum& result) {
    if (!truncate_decimal(in, of, 0, result)) return false;
    const auto order = order_of_decimals(of, result);
    if (!is_finite(of) || order == 0 || (order > 0) != up) return true;
    const auto without = result;
    return add_decimals(in, without, decimal_of(up ? 1 : -1), result);
}

bool integer_of_decimal(const datum& of, std::int64_t& into) {
    if (!is_finite(of)) return false;
    if (small value = 0; of.scale < small_power_max && shift_small(of, 0, value)) {
        if (of.scale > 0) value = small_quotient(value, small_power(of.scale));
        if (value != static_cast<std::int64_t>(value)) return false;
        into = static_cast<std::int64_t>(value);
        return true;
    }
    const auto value = rounded_quotient(whole_of(of), power_of_ten(of.scale));
    if (value > std::numeric_limits<std::int64_t>::max() ||
        value < std::numeric_limits<std::int64_t>::min())
        return false;
    into = static_cast<std::int64_t>(value);
    return true;
}

datum trimmed_decimal(const datum& of, arena& memory) {
    if (!is_finite(of)) return of;
    if (is_short_decimal(of)) {
        auto out = of;
        for (; out.scale > 0 && out.integer % 10 == 0; --out.scale)
            out.integer /= 10;
        return out;
    }
    auto value = whole_of(of);
    int scale = of.scale;
    while (scale > 0 && value % 10 == 0) {
        value /= 10;
        --scale;
    }
    return make_decimal(value, scale, memory);
}

// ---- texts -------------------------------------------------------------------------------------

namespace {

std::optional<datum> special_of(std::string_view text) {
    if (text.size() > std::string_view("-infinity").size()) return std::nullopt;
    auto lower = base::lower(text);
    if (lower == "nan") return special_decimal(decimal_form::nan);
    const bool is_negative = lower.starts_with('-');
    if (is_negative || lower.starts_with('+')) lower.erase(0, 1);
    if (lower == "infinity" || lower == "inf") return infinity_with(is_negative ? -1 : 1);
    return std::nullopt;
}

[[gnu::noinline]] bool read_any_decimal(std::string_view text, arena& memory, datum& into) {
    if (const auto special = special_of(text)) {
        into = *special;
        return true;
    }
    const bool is_negative = text.starts_with('-');
    if (is_negative || text.starts_with('+')) text.remove_prefix(1);
    reused<std::string> digits;
    int scale = 0;
    bool has_point = false;
    std::size_t at = 0;
    for (; at < text.size(); ++at) {
        const char each = text[at];
        if (each == '.' && !has_point) {
            has_point = true;
        } else if (base::is_digit(each)) {
            digits += each;
            if (has_point) ++scale;
        } else {
            break;
        }
    }
    if (digits.empty()) return false;
    int exponent = 0;
    if (at < text.size()) {
        if (text[at] != 'e' && text[at] != 'E') return false;
        if (read_number(text.substr(at + 1), exponent) != number_error::none) return false;
        if (exponent > exponent_max || exponent < -exponent_max) return false;
    }
    scale -= exponent;
    if (scale < 0) {
        digits.append(static_cast<std::size_t>(-scale), '0');
        scale = 0;
    }
    if (static_cast<int>(digits.size()) - scale > digits_before_max || scale > scale_max)
        return false;
    constexpr std::size_t small_digits = 18;
    if (digits.size() <= small_digits) {
        std::int64_t value = 0;
        std::from_chars(digits.data(), digits.data() + digits.size(), value);
        into = make_small(is_negative ? -value : value, scale);
        return true;
    }
    // A zero in front would make it octal.
    digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size() - 1));
    const whole value(digits.c_str());
    into = make_decimal(is_negative ? whole(-value) : value, scale, memory);
    return true;
}

}  // namespace

// Most numbers are a few digits with at most a minus sign and a point.
bool read_decimal(std::string_view text, arena& memory, datum& into) {
    const bool is_negative = text.starts_with('-');
    const auto digits = text.substr(is_negative ? 1 : 0);
    if (digits.empty() || digits.size() > std::numeric_limits<std::uint64_t>::digits10)
        return read_any_decimal(text, memory, into);
    std::uint64_t value = 0;
    std::size_t scale = 0;
    for (std::size_t at = 0; at < digits.size(); ++at) {
        if (base::is_digit(digits[at])) {
            value = value * 10 + static_cast<std::uint64_t>(digits[at] - '0');
        } else if (digits[at] == '.' && scale == 0 && at + 1 < digits.size()) {
            scale = digits.size() - at - 1;
        } else {
            return read_any_decimal(text, memory, into);
        }
    }
    into = make_small(is_negative ? -small{value} : small{value}, static_cast<int>(scale));
    return true;
}

std::string_view text_of_decimal(const datum& of, arena& memory) {
    switch (form_of(of)) {
        case decimal_form::nan:
            return "NaN";
        case decimal_form::infinity:
            return "Infinity";
        case decimal_form::minus_infinity:
            return "-Infinity";
        default:
            break;
    }
    auto digits = digits_of(of);
    const auto scale = static_cast<std::size_t>(of.scale);
    if (digits.size() <= scale) digits.insert(0, scale + 1 - digits.size(), '0');
    if (scale > 0) digits.insert(digits.size() - scale, 1, '.');
    if (sign_of_decimal(of) < 0) digits.insert(0, 1, '-');
    return memory.copy(digits);
}

double real_of_decimal(const datum& of) {
    switch (form_of(of)) {
        case decimal_form::nan:
            return std::numeric_limits<double>::quiet_NaN();
        case decimal_form::infinity:
            return std::numeric_limits<double>::infinity();
        case decimal_form::minus_infinity:
            return -std::numeric_limits<double>::infinity();
        default:
            break;
    }
    // Within 2^53 and 10^22 both are exact, and so is one division.
    constexpr std::int64_t exact = std::int64_t{1} << 53;
    constexpr int exact_power = 22;
    const bool is_exact = is_small(of) && of.integer <= exact && of.integer >= -exact &&
                          of.high == (of.integer < 0 ? -1 : 0) && of.scale <= exact_power;
    if (is_exact) return static_cast<double>(of.integer) / std::pow(10.0, of.scale);
    auto text = digits_of(of);
    text.append("e-").append(std::to_string(of.scale));
    double out = 0;
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), out);
    if (parsed.ec == std::errc::result_out_of_range)
        out = of.scale > static_cast<int>(digits_of(of).size())
                  ? 0
                  : std::numeric_limits<double>::infinity();
    return sign_of_decimal(of) < 0 ? -out : out;
}

datum decimal_of_real(double from, int digits, arena& memory) {
    if (std::isnan(from)) return special_decimal(decimal_form::nan);
    if (std::isinf(from)) return infinity_with(from > 0 ? 1 : -1);
    char text[64];
    const auto made =
        std::to_chars(text, text + sizeof text, from, std::chars_format::general, digits);
    datum out;
    (void)read_decimal({text, made.ptr}, memory, out);
    return out;
}

}  // namespace weir::transforms::sql
