#include "transforms/views/state/running_sum.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include "transforms/sql/functions/time_results.hpp"
#include "transforms/sql/values/decimal.hpp"

namespace weir::transforms::views {
namespace {

// FORMAT.md lists the places. The negative ones are only counted.
constexpr std::int32_t nan_place = -1;
constexpr std::int32_t infinity_place = -2;
constexpr std::int32_t minus_infinity_place = -3;
constexpr std::int32_t minus_zero_place = -4;
constexpr std::int32_t days_place = 1;
constexpr std::int32_t months_place = 2;
// A numeric's place is the index of a word times this, plus its scale.
constexpr std::int32_t places_per_word = 1 << 15;
constexpr std::int32_t decimal_places = places_per_word << 13;
constexpr std::int32_t real_places = 256;

bool is_float_type(sql::type is) {
    return is.id == sql::type_id::float4 || is.id == sql::type_id::float8;
}

sql::datum wide_decimal(__int128 digits, int scale) {
    auto out = sql::integer_datum(static_cast<std::int64_t>(digits));
    out.high = static_cast<std::int64_t>(digits >> 64);
    out.scale = static_cast<std::int16_t>(scale);
    return out;
}

}  // namespace

void running_sum::add_part(const part& added) {
    const auto index = static_cast<std::size_t>(
        std::ranges::lower_bound(parts(), added.place, {}, &part::place) - parts().begin());
    const bool is_held = index < size_ && parts()[index].place == added.place;
    if (!is_held && size_ == std::max(few_.size(), many_.size())) {
        many_.resize(size_ * 2);
        if (size_ == few_.size()) std::ranges::copy(few_, many_.begin());
    }
    auto* all = many_.empty() ? few_.data() : many_.data();
    if (!is_held) {
        std::copy_backward(all + index, all + size_, all + size_ + 1);
        all[index] = {.place = added.place};
        ++size_;
    }
    all[index].sum += added.sum;
    all[index].count += added.count;
    if (all[index].count != 0 || all[index].sum != 0) return;
    std::copy(all + index + 1, all + size_, all + index);
    --size_;
}

void running_sum::add_real(double value, std::int64_t weight) {
    if (std::isnan(value)) return add_part({0, weight, nan_place});
    if (std::isinf(value))
        return add_part({0, weight, value > 0 ? infinity_place : minus_infinity_place});
    if (value == 0 && std::signbit(value)) return add_part({0, weight, minus_zero_place});
    if (value == 0) return;
    // The magnitude is mantissa * 2^(exponent - 1074).
    const auto bits = std::bit_cast<std::int64_t>(std::fabs(value));
    const auto exponent = std::max(static_cast<std::int32_t>(bits >> 52) - 1, 0);
    const __int128 mantissa = (bits - (std::int64_t{exponent} << 52)) << (exponent % 8);
    add_part({(value < 0 ? -mantissa : mantissa) * weight, 0, exponent / 8});
}

void running_sum::add_decimal(const sql::datum& value, std::int64_t weight) {
    if (!sql::is_finite(value)) return add_real(sql::real_of_decimal(value), weight);
    const __int128 times = weight;
    std::int32_t place = value.scale;
    if (sql::is_short_decimal(value)) return add_part({times * value.integer, weight, place});
    if (sql::form_of(value) == sql::decimal_form::small) {
        add_part({times * static_cast<std::uint64_t>(value.integer), weight, place});
        return add_part({times * value.high, weight, place + places_per_word});
    }
    for (const auto word : sql::decimal_words(value)) {
        add_part({(value.high < 0 ? -times : times) * word, weight, place});
        place += places_per_word;
    }
}

void running_sum::add(const sql::datum& value, sql::type is, std::int64_t weight,
                      connect::data::arena&) {
    if (is.id == sql::type_id::numeric) return add_decimal(value, weight);
    if (is_float_type(is)) return add_real(value.real, weight);
    const __int128 times = weight;
    add_part({.sum = times * value.integer});
    if (is.id != sql::type_id::interval) return;
    if (value.days != 0) add_part({times * value.days, 0, days_place});
    if (value.months != 0) add_part({times * value.months, 0, months_place});
}

running_sum::part running_sum::part_at(std::int32_t place) const {
    const auto found = std::ranges::find(parts(), place, &part::place);
    return found == parts().end() ? part() : *found;
}

double running_sum::special_sum() const {
    double out = 0;
    for (const auto& each : parts()) {
        if (each.place == nan_place) out = NAN;
        if (each.place == infinity_place) out += HUGE_VAL;
        if (each.place == minus_infinity_place) out -= HUGE_VAL;
    }
    return out;
}

// Horner's method, from the highest word down.
bool running_sum::decimal_sum(sql::call_context& in, sql::datum& result) const {
    const auto word_base = wide_decimal(__int128{1} << 64, 0);
    result = sql::decimal_of(0);
    for (auto index = size_; index > 0 && parts()[index - 1].place >= 0;) {
        const auto& each = parts()[--index];
        const auto term = wide_decimal(each.sum, each.place % places_per_word);
        if (!sql::add_decimals(in, sql::datum(result), term, result)) return false;
        const auto next_word = index == 0 ? 0 : parts()[index - 1].place / places_per_word;
        for (auto word = each.place / places_per_word; word > next_word; --word) {
            if (!sql::multiply_decimals(in, sql::datum(result), word_base, result)) return false;
        }
    }
    return true;
}

// The places are digits of base 256. After the carry, the highest eight digits have at least 57
// bits. Their lowest bit can therefore stand for all lower digits in the one rounding.
std::optional<double> running_sum::real_magnitude(int sign, sql::type is) const {
    std::array<std::uint8_t, real_places + sizeof(__int128)> digits;
    const auto all = parts();
    auto next = std::ranges::lower_bound(all, 0, {}, &part::place);
    if (next == all.end()) return 0;
    const int lowest = next->place;
    int end = lowest;
    __int128 carry = 0;
    for (; next != all.end() || carry > 0; carry >>= 8) {
        if (next != all.end() && next->place == end) carry += sign * (next++)->sum;
        digits[end++] = static_cast<std::uint8_t>(carry);
    }
    if (carry < 0) return std::nullopt;
    std::uint64_t top = 0;
    while (end > lowest && top >> 56 == 0)
        top = top << 8 | digits[--end];
    for (int place = lowest; place < end; ++place)
        top |= digits[place] != 0 ? 1U : 0U;
    const int exponent = end * 8 - 1074;
    if (is.id == sql::type_id::float4) return std::ldexp(static_cast<float>(top), exponent);
    return std::ldexp(static_cast<double>(top), exponent);
}

bool running_sum::finish(const sql::aggregate_call& call, std::int64_t count, sql::call_context& in,
                         sql::datum& result) const {
    const bool is_average = call.name == "avg";
    const auto divisor = static_cast<double>(count);
    if (const double special = special_sum(); special != 0) {
        result = is_float_type(call.result) ? sql::real_datum(special)
                                            : sql::decimal_of_real(special, 1, in.memory);
        return true;
    }
    if (is_float_type(call.result)) {
        const auto positive = real_magnitude(1, call.result);
        double sum = positive ? *positive : -real_magnitude(-1, call.result).value_or(0);
        if (std::isinf(sum)) return in.fail("value out of range: overflow");
        if (!is_average && part_at(minus_zero_place).count == count) sum = -0.0;
        result = sql::real_datum(is_average ? sum / divisor : sum);
        return true;
    }
    const auto whole = part_at(0).sum;
    if (call.result.id == sql::type_id::int8) {
        result = sql::integer_datum(static_cast<std::int64_t>(whole));
        return result.integer == whole || in.fail("bigint out of range");
    }
    if (call.result.id == sql::type_id::interval) {
        if (!give_interval(in, part_at(months_place).sum, part_at(days_place).sum, whole, result))
            return false;
        return !is_average || sql::scale_interval(in, sql::datum(result), divisor, true, result);
    }
    if (!decimal_sum(in, result)) return false;
    return !is_average ||
           sql::divide_decimals(in, sql::datum(result), sql::decimal_of(count), result);
}

void running_sum::write(sql::type, std::string& to) const {
    append_number(static_cast<std::int64_t>(size_), to);
    for (const auto& each : parts()) {
        const auto low = static_cast<std::int64_t>(each.sum);
        append_number(each.place, to);
        append_number(each.count, to);
        append_number(low, to);
        append_number(static_cast<std::int64_t>(each.sum >> 64) ^ (low >> 63), to);
    }
}

void running_sum::read(sql::type is, value_reader& from, connect::data::arena&) {
    size_ = 0;
    const auto places = is_float_type(is) ? real_places : decimal_places;
    std::int64_t least = minus_zero_place;
    for (auto left = from.count(); left > 0; --left) {
        const auto place = from.number();
        const auto count = from.number();
        const auto low = from.number();
        const __int128 high = from.number() ^ (low >> 63);
        if (place < least || place >= places) return from.mark_damaged();
        add_part({high << 64 | static_cast<std::uint64_t>(low), count,
                  static_cast<std::int32_t>(place)});
        least = place + 1;
    }
}

}  // namespace weir::transforms::views
