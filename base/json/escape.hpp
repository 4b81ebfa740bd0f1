// escape: writes and resolves the escapes of JSON strings. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

namespace weir::base::json {

// How control characters are written. Outputs that imitate another program differ in this.
enum class escape_style : std::uint8_t {
    standard,  // \n and \u001f
    jackson,   // \n and \u001F
    numeric,   // \u000a and \u001f
};

// Half of a surrogate pair is not a character. It becomes U+FFFD, or counts as an invalid escape.
enum class lone_surrogate : std::uint8_t { replace, reject };

inline constexpr std::size_t escape_size_max = 6;

// The size of the prefix that needs no escape. Examines eight bytes at once.
inline std::size_t plain_size(const char* text, std::size_t size) {
    constexpr std::uint64_t ones = 0x0101010101010101ULL;
    constexpr std::uint64_t highs = ones * 0x80;
    const auto has_zero = [](std::uint64_t word) { return (word - ones) & ~word & highs; };
    std::size_t at = 0;
    for (; at + 8 <= size; at += 8) {
        std::uint64_t word = 0;
        std::memcpy(&word, text + at, 8);
        const auto control = (word - ones * 0x20) & ~word & highs;
        if ((control | has_zero(word ^ ones * '"') | has_zero(word ^ ones * '\\')) != 0) break;
    }
    for (; at < size; ++at) {
        const auto each = static_cast<unsigned char>(text[at]);
        if (each < 0x20 || each == '"' || each == '\\') break;
    }
    return at;
}

// Writes the escape of a byte at which plain_size() stopped, and returns its size.
std::size_t write_escape(char letter, char* out, escape_style style);

// These replace invalid UTF-8 with U+FFFD. append_escaped() writes no quotes.
void append_escaped(std::string& out, std::string_view text,
                    escape_style style = escape_style::standard);
void append_quoted(std::string& out, std::string_view text,
                   escape_style style = escape_style::standard);
std::string quoted(std::string_view text, escape_style style = escape_style::standard);

// In the following, `raw` is the text between the quotes.

// The size of the valid escape at the front; 0 if there is none.
std::size_t escape_size(std::string_view raw);
// Whether it has only valid escapes, and no bare quote or control character.
bool is_string_content(std::string_view raw);
// Writes at most raw.size() bytes and returns their number; nothing if an escape is invalid. Lone
// surrogates are replaced.
std::optional<std::size_t> unescape(std::string_view raw, char* out);
// Stops at the first invalid escape and returns false.
bool append_unescaped(std::string& out, std::string_view raw,
                      lone_surrogate policy = lone_surrogate::replace);

}  // namespace weir::base::json
