// utf8: validates, repairs and encodes UTF-8. Pure.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

namespace weir::base {

inline constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";

constexpr bool is_surrogate(std::uint32_t code) {
    return code >= 0xd800 && code < 0xe000;
}

// The character of two UTF-16 code units; nothing if they are not a surrogate pair.
constexpr std::optional<std::uint32_t> join_surrogates(std::uint32_t high, std::uint32_t low) {
    if (high >> 10U != 0xd800 >> 10U || low >> 10U != 0xdc00 >> 10U) return std::nullopt;
    return 0x10000 + ((high - 0xd800) << 10U) + (low - 0xdc00);
}

// Calls `visit` with the one or two UTF-16 code units of a character, which Java counts.
template <class Visit>
constexpr void for_each_utf16_unit(std::uint32_t code, Visit visit) {
    if (code < 0x10000) return visit(code);
    visit(0xd800 + ((code - 0x10000) >> 10U));
    visit(0xdc00 + ((code - 0x10000) & 0x3ffU));
}

// Decodes the one to four bytes of one character. Does not validate them.
constexpr std::uint32_t code_point(std::string_view character) {
    if (character.empty()) return 0;
    std::uint32_t code = static_cast<unsigned char>(character.front());
    if (character.size() > 1) code &= 0x7fU >> std::min<std::size_t>(character.size(), 4);
    for (const char each : character.substr(1))
        code = code << 6U | (static_cast<unsigned char>(each) & 0x3fU);
    return code;
}

// Writes one to four bytes and returns their end.
constexpr char* write_utf8(std::uint32_t code, char* out) {
    const std::uint32_t following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    const std::uint32_t marker = following == 0 ? 0 : 0xff80U >> following;
    *out++ = static_cast<char>(marker | code >> (6 * following));
    for (auto left = following; left > 0; --left)
        *out++ = static_cast<char>(0x80U | (code >> (6 * (left - 1)) & 0x3fU));
    return out;
}

inline void append_utf8(std::string& out, std::uint32_t code) {
    std::array<char, 4> bytes{};
    out.append(bytes.data(), write_utf8(code, bytes.data()));
}

struct utf8_sequence {
    std::size_t size = 0;
    bool valid = false;
};

// The sequence at the front of `data` (not empty): a character, or what one U+FFFD stands for.
constexpr utf8_sequence front_sequence(std::string_view data) {
    const auto at = [&](std::size_t index) { return static_cast<unsigned char>(data[index]); };
    const auto first = at(0);
    if (first < 0x80) return {.size = 1, .valid = true};
    const std::size_t length = first < 0xc2 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    if (length == 0 || first > 0xf4) return {.size = 1, .valid = false};
    for (std::size_t index = 1; index < length; ++index) {
        const auto next = index < data.size() ? at(index) : std::uint8_t{0};
        // The bounds of the second byte (Unicode, table 3-7). Surrogates are let through here, as
        // Java replaces such a triple by one U+FFFD and not byte by byte.
        const auto low = index > 1 ? 0x80 : first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
        const auto high = index == 1 && first == 0xf4 ? 0x8f : 0xbf;
        if (next < low || next > high) return {.size = index, .valid = false};
    }
    const bool surrogate = first == 0xed && at(1) >= 0xa0;
    return {.size = length, .valid = !surrogate};
}

// How many bytes at the front are ASCII; eight are looked at at once.
inline std::size_t ascii_size(std::string_view data) {
    constexpr std::uint64_t highs = 0x8080808080808080ULL;
    std::size_t at = 0;
    for (; at + 8 <= data.size(); at += 8) {
        std::uint64_t word = 0;
        std::memcpy(&word, data.data() + at, 8);
        if ((word & highs) != 0) break;
    }
    while (at < data.size() && static_cast<unsigned char>(data[at]) < 0x80)
        ++at;
    return at;
}

inline bool is_utf8(std::string_view data) {
    while (true) {
        data.remove_prefix(ascii_size(data));
        if (data.empty()) return true;
        const auto found = front_sequence(data);
        if (!found.valid) return false;
        data.remove_prefix(found.size);
    }
}

// `data` as text, each run of bytes that is not UTF-8 as U+FFFD, as Java's decoder does.
inline std::string to_valid_utf8(std::string_view data) {
    std::string out;
    out.reserve(data.size());
    while (!data.empty()) {
        const auto plain = ascii_size(data);
        out += data.substr(0, plain);
        data.remove_prefix(plain);
        if (data.empty()) break;
        const auto found = front_sequence(data);
        out += found.valid ? data.substr(0, found.size) : std::string_view("\xef\xbf\xbd");
        data.remove_prefix(found.size);
    }
    return out;
}

// At most `size` bytes of `text`, without a part of a character at the end.
constexpr std::string_view first_characters(std::string_view text, std::size_t size) {
    if (text.size() <= size) return text;
    const auto continues = [&](std::size_t at) {
        return (static_cast<unsigned char>(text[at]) & 0xc0) == 0x80;
    };
    auto end = size;
    while (end > 0 && size - end < 3 && continues(end))
        --end;
    return text.substr(0, continues(end) ? size : end);
}

}  // namespace weir::base
