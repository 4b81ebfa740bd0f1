#include "connect/data/decimal.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <vector>

#include "base/text/ascii.hpp"
#include "connect/data/number_text.hpp"

namespace weir::connect::data {
namespace {

// A number taken apart: its digits without the point, leading zeros included.
struct number_parts {
    bool negative = false;
    std::string digits;
    std::int64_t scale = 0;
};

std::optional<number_parts> parts_of_number(std::string_view text) {
    number_parts out;
    if (!text.empty() && (text.front() == '-' || text.front() == '+')) {
        out.negative = text.front() == '-';
        text.remove_prefix(1);
    }
    bool point = false;
    std::size_t at = 0;
    for (; at < text.size() && text[at] != 'e' && text[at] != 'E'; ++at) {
        if (text[at] == '.' && !point) {
            point = true;
        } else if (base::is_digit(text[at]) && out.digits.size() < decimal_digits_max) {
            out.digits += text[at];
            if (point) ++out.scale;
        } else {
            return std::nullopt;
        }
    }
    if (out.digits.empty()) return std::nullopt;
    if (at == text.size()) return out;
    const auto exponent = parse_integer(text.substr(at + 1), -99'999'999'999, 99'999'999'999);
    if (!exponent) return std::nullopt;
    out.scale -= *exponent;
    return out;
}

// Two's complement of the magnitude in `words` (least significant first), in as few bytes as hold
// the sign.
std::string_view to_twos_complement(std::span<const std::uint32_t> words, bool negative,
                                    arena& memory) {
    const auto size = words.size() * 4 + 1;
    auto* const bytes = memory.take_text(size);
    std::uint32_t carry = negative ? 1 : 0;
    for (std::size_t index = 0; index < size; ++index) {
        const auto word = index / 4 < words.size() ? words[index / 4] : 0;
        auto byte = word >> (index % 4 * 8) & 0xffU;
        if (negative) {
            byte = (~byte & 0xffU) + carry;
            carry = byte >> 8U;
        }
        bytes[size - 1 - index] = static_cast<char>(byte & 0xffU);
    }
    std::size_t first = 0;
    const auto is_sign = [&](std::size_t at) {
        const auto high = static_cast<std::uint8_t>(bytes[at + 1]) >> 7U;
        return static_cast<std::uint8_t>(bytes[at]) == (high != 0 ? 0xffU : 0U);
    };
    while (first + 1 < size && is_sign(first))
        ++first;
    return {bytes + first, size - first};
}

// The digits of the magnitude; `negative` is set.
std::string digits_of(std::string_view unscaled, bool& negative) {
    negative = !unscaled.empty() && static_cast<std::uint8_t>(unscaled.front()) >= 0x80;
    if (unscaled.size() <= 8) {
        std::uint64_t bits = negative ? ~std::uint64_t{0} : 0;
        for (const char each : unscaled)
            bits = bits << 8U | static_cast<std::uint8_t>(each);
        std::array<char, 24> text;
        const auto done =
            std::to_chars(text.data(), text.data() + text.size(), negative ? 0 - bits : bits);
        return {text.data(), done.ptr};
    }
    std::vector<std::uint32_t> words((unscaled.size() + 3) / 4, negative ? ~0U : 0U);
    for (std::size_t index = 0; index < unscaled.size(); ++index) {
        const std::uint32_t byte = static_cast<std::uint8_t>(unscaled[unscaled.size() - 1 - index]);
        const auto shift = index % 4 * 8;
        words[index / 4] = (words[index / 4] & ~(0xffU << shift)) | byte << shift;
    }
    std::uint64_t carry = 1;
    for (auto& word : words) {
        if (!negative) break;
        carry += static_cast<std::uint32_t>(~word);
        word = static_cast<std::uint32_t>(carry);
        carry >>= 32U;
    }
    std::string reversed;
    while (!words.empty()) {
        std::uint64_t rest = 0;
        for (auto word = words.rbegin(); word != words.rend(); ++word) {
            rest = rest << 32U | *word;
            *word = static_cast<std::uint32_t>(rest / 1'000'000'000);
            rest %= 1'000'000'000;
        }
        while (!words.empty() && words.back() == 0)
            words.pop_back();
        for (int digit = 0; digit < 9; ++digit, rest /= 10)
            reversed += static_cast<char>('0' + rest % 10);
    }
    while (reversed.size() > 1 && reversed.back() == '0')
        reversed.pop_back();
    return {reversed.rbegin(), reversed.rend()};
}

std::string with_point(std::string digits, std::int16_t scale) {
    if (scale <= 0) return digits == "0" ? digits : digits.append(std::size_t(-scale), '0');
    const auto fraction = static_cast<std::size_t>(scale);
    if (digits.size() <= fraction) digits.insert(0, fraction + 1 - digits.size(), '0');
    return digits.insert(digits.size() - fraction, 1, '.');
}

// The lowest 64 bits of digits * 10^exponent, whole digits only.
std::int64_t low_bits(std::string_view digits, bool negative, std::int64_t exponent) {
    if (exponent < 0) {
        const auto cut = static_cast<std::uint64_t>(-exponent);
        digits = cut >= digits.size() ? std::string_view{} : digits.substr(0, digits.size() - cut);
    }
    std::uint64_t out = 0;
    for (const char each : digits)
        out = out * 10 + static_cast<std::uint64_t>(each - '0');
    // 10^64 is 0 in 64 bits.
    for (std::int64_t step = 0; step < std::min<std::int64_t>(exponent, 64); ++step)
        out *= 10;
    return static_cast<std::int64_t>(negative ? 0 - out : out);
}

}  // namespace

std::string_view unscaled_bytes(const decimal_digits& number, arena& memory) {
    const auto count = number.whole.size() + number.fraction.size() + number.zeros;
    const auto words = memory.take_array<std::uint32_t>(count / 9 + 2);
    std::size_t used = 0;
    std::uint64_t part = 0;
    std::uint64_t factor = 1;
    const auto add_part = [&] {
        std::uint64_t carry = part;
        for (auto& word : words.first(used)) {
            carry += word * factor;
            word = static_cast<std::uint32_t>(carry);
            carry >>= 32U;
        }
        if (carry != 0) words[used++] = static_cast<std::uint32_t>(carry);
        part = 0;
        factor = 1;
    };
    const auto add_digit = [&](char digit) {
        part = part * 10 + static_cast<std::uint64_t>(digit - '0');
        factor *= 10;
        if (factor == 1'000'000'000) add_part();
    };
    std::ranges::for_each(number.whole, add_digit);
    std::ranges::for_each(number.fraction, add_digit);
    for (std::size_t index = 0; index < number.zeros; ++index)
        add_digit('0');
    add_part();
    return to_twos_complement(words.first(used), number.negative, memory);
}

std::optional<value> parse_decimal(std::string_view text, arena& memory) {
    const auto parts = parts_of_number(text);
    if (!parts) return std::nullopt;
    if (parts->scale < std::numeric_limits<std::int16_t>::min() ||
        parts->scale > std::numeric_limits<std::int16_t>::max())
        return std::nullopt;
    const decimal_digits number{.negative = parts->negative, .whole = parts->digits};
    return make_decimal(unscaled_bytes(number, memory), static_cast<std::int16_t>(parts->scale));
}

std::string plain_decimal_text(const value& of) {
    bool negative = false;
    auto digits = with_point(digits_of(text(of), negative), of.scale);
    return negative ? "-" + digits : digits;
}

std::optional<std::string> decimal_text(const value& of) {
    if (of.count > decimal_bytes_max) return std::nullopt;
    bool negative = false;
    auto digits = digits_of(text(of), negative);
    std::string out = negative ? "-" : "";
    const std::int64_t scale = of.scale;
    const auto adjusted = -scale + static_cast<std::int64_t>(digits.size()) - 1;
    if (scale == 0 || (scale > 0 && adjusted >= -6)) return out + with_point(digits, of.scale);
    out += digits[0];
    if (digits.size() > 1) out.append(".").append(digits, 1);
    if (adjusted != 0) {
        out += 'E';
        if (adjusted > 0) out += '+';
        out += number_text::of_integer(adjusted).view();
    }
    return out;
}

std::int64_t decimal_to_long(const value& of) {
    if (of.count > decimal_bytes_max) return 0;
    bool negative = false;
    const auto digits = digits_of(text(of), negative);
    return low_bits(digits, negative, -std::int64_t{of.scale});
}

std::int64_t number_to_long(std::string_view number) {
    const auto parts = parts_of_number(number);
    return parts ? low_bits(parts->digits, parts->negative, -parts->scale) : 0;
}

}  // namespace weir::connect::data
