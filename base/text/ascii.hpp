// ascii: character classes, case, trimming and digits. They never depend on the locale. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::base {

// Sets of characters for trim().
inline constexpr std::string_view blanks = " \t";
inline constexpr std::string_view whitespace = " \t\n\r";
inline constexpr std::string_view c_whitespace = " \t\n\r\v\f";

constexpr bool is_digit(char letter) {
    return letter >= '0' && letter <= '9';
}
constexpr bool is_lower(char letter) {
    return letter >= 'a' && letter <= 'z';
}
constexpr bool is_upper(char letter) {
    return letter >= 'A' && letter <= 'Z';
}
constexpr bool is_letter(char letter) {
    return is_lower(letter) || is_upper(letter);
}
constexpr bool is_alphanumeric(char letter) {
    return is_letter(letter) || is_digit(letter);
}
constexpr bool is_blank(char letter) {
    return letter == ' ' || letter == '\t';
}
constexpr bool is_whitespace(char letter) {
    return is_blank(letter) || letter == '\n' || letter == '\r';
}
constexpr bool is_control(char letter) {
    return static_cast<unsigned char>(letter) < 0x20 || letter == 0x7f;
}

constexpr char lower(char letter) {
    return is_upper(letter) ? static_cast<char>(letter - 'A' + 'a') : letter;
}
constexpr char upper(char letter) {
    return is_lower(letter) ? static_cast<char>(letter - 'a' + 'A') : letter;
}
std::string lower(std::string_view text);
std::string upper(std::string_view text);
bool equals_ignoring_case(std::string_view left, std::string_view right);

std::string_view trim(std::string_view text, std::string_view characters = whitespace);
// As Java's String.trim(): removes spaces and the control characters below them.
std::string_view java_trim(std::string_view text);

// -1 if the letter is not a hexadecimal digit.
constexpr int hex_value(char letter) {
    if (is_digit(letter)) return letter - '0';
    const char small = lower(letter);
    return small >= 'a' && small <= 'f' ? small - 'a' + 10 : -1;
}
// Two lower-case digits for each byte.
std::string to_hex(std::string_view bytes);
std::optional<std::string> from_hex(std::string_view digits);

// As printf's %0*d: the sign counts towards the width.
void append_number(std::string& out, std::int64_t number, std::size_t width = 0);

}  // namespace weir::base
