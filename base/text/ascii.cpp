#include "base/text/ascii.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace weir::base {

std::string lower(std::string_view text) {
    std::string out(text);
    for (auto& letter : out)
        letter = lower(letter);
    return out;
}

std::string upper(std::string_view text) {
    std::string out(text);
    for (auto& letter : out)
        letter = upper(letter);
    return out;
}

bool equals_ignoring_case(std::string_view left, std::string_view right) {
    return std::ranges::equal(left, right, [](char a, char b) { return lower(a) == lower(b); });
}

std::string_view trim(std::string_view text, std::string_view characters) {
    text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
    return text.substr(0, text.find_last_not_of(characters) + 1);
}

std::string_view java_trim(std::string_view text) {
    while (!text.empty() && static_cast<unsigned char>(text.front()) <= ' ')
        text.remove_prefix(1);
    while (!text.empty() && static_cast<unsigned char>(text.back()) <= ' ')
        text.remove_suffix(1);
    return text;
}

std::string to_hex(std::string_view bytes) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string out;
    out.reserve(2 * bytes.size());
    for (const char each : bytes) {
        const auto byte = static_cast<unsigned char>(each);
        out += digits[byte >> 4U];
        out += digits[byte & 15U];
    }
    return out;
}

std::optional<std::string> from_hex(std::string_view digits) {
    std::string out;
    for (; digits.size() >= 2; digits.remove_prefix(2)) {
        const int high = hex_value(digits[0]);
        const int low = hex_value(digits[1]);
        if (high < 0 || low < 0) return std::nullopt;
        out += static_cast<char>(high * 16 + low);
    }
    return digits.empty() ? std::optional(out) : std::nullopt;
}

void append_number(std::string& out, std::int64_t number, std::size_t width) {
    std::array<char, 24> buffer{};
    const auto written = std::to_chars(buffer.data(), buffer.data() + buffer.size(), number);
    std::string_view digits(buffer.data(), written.ptr);
    if (digits.size() < width) {
        const auto zeros = width - digits.size();
        if (number < 0) {
            out += '-';
            digits.remove_prefix(1);
        }
        out.append(zeros, '0');
    }
    out += digits;
}

}  // namespace weir::base
