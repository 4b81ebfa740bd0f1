// escape: writes and resolves the escapes of JSON strings. Pure.
#pragma once

#include <array>
#include <bit>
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

namespace detail {

inline constexpr auto needs_escape = [] {
    std::array<bool, 256> out = {};
    for (std::size_t each = 0; each < out.size(); ++each)
        out[each] = each < 0x20 || each == '"' || each == '\\';
    return out;
}();

#ifdef __SSE2__
using block = unsigned char __attribute__((vector_size(16)));

// The index of the first byte that needs an escape, or the size of the block.
inline std::size_t first_escape(block bytes) {
    using mask = char __attribute__((vector_size(16)));
    const auto special = mask((bytes < 0x20) | (bytes == '"') | (bytes == '\\'));
    return static_cast<std::size_t>(__builtin_ctz(__builtin_ia32_pmovmskb128(special) | 1 << 16));
}
#else
using block = std::uint64_t;

inline std::size_t first_escape(block bytes) {
    constexpr block ones = 0x0101010101010101ULL;
    const auto word = std::endian::native == std::endian::little ? bytes : std::byteswap(bytes);
    const auto is_below = [](block of, block bound) { return (of - ones * bound) & ~of; };
    const auto special =
        is_below(word, 0x20) | is_below(word ^ ones * '"', 1) | is_below(word ^ ones * '\\', 1);
    return static_cast<std::size_t>(std::countr_zero(special & ones * 0x80) / 8);
}
#endif

template <bool copies>
std::size_t scan_plain(const char* text, std::size_t size, char* out) {
    std::size_t at = 0;
    for (block bytes; at + sizeof bytes <= size; at += sizeof bytes) {
        std::memcpy(&bytes, text + at, sizeof bytes);
        if constexpr (copies) std::memcpy(out + at, &bytes, sizeof bytes);
        if (const auto plain = first_escape(bytes); plain < sizeof bytes) return at + plain;
    }
    for (; at < size && !needs_escape[static_cast<unsigned char>(text[at])]; ++at) {
        if constexpr (copies) out[at] = text[at];
    }
    return at;
}

}  // namespace detail

// The size of the prefix that needs no escape.
inline std::size_t plain_size(const char* text, std::size_t size) {
    return detail::scan_plain<false>(text, size, nullptr);
}
// Also copies that prefix. It may write up to `size` bytes.
inline std::size_t copy_plain(const char* text, std::size_t size, char* out) {
    return detail::scan_plain<true>(text, size, out);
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
