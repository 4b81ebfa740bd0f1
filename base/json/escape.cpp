#include "base/json/escape.hpp"

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"

namespace weir::base::json {
namespace {

constexpr std::string_view escape_letters = "\"\\/bfnrt";
constexpr std::string_view escape_meanings = "\"\\/\b\f\n\r\t";

// Maps each character of `from` to that of `to`, and all others to 0.
constexpr std::array<char, 256> table_of(std::string_view from, std::string_view to) {
    std::array<char, 256> out = {};
    for (std::size_t index = 0; index < from.size(); ++index)
        out[static_cast<unsigned char>(from[index])] = to[index];
    return out;
}
constexpr auto meaning_of_letter = table_of(escape_letters, escape_meanings);
constexpr auto letter_of_meaning = table_of(escape_meanings, escape_letters);

// The number in \uXXXX at the front.
std::optional<std::uint32_t> code_unit(std::string_view raw) {
    if (raw.size() < escape_size_max || !raw.starts_with("\\u")) return std::nullopt;
    std::uint32_t unit = 0;
    for (const char each : raw.substr(2, 4)) {
        const int digit = hex_value(each);
        if (digit < 0) return std::nullopt;
        unit = unit << 4U | static_cast<std::uint32_t>(digit);
    }
    return unit;
}

// Resolves escapes up to the first invalid one, which stays in `raw`. Returns the output's end.
[[gnu::always_inline]] inline char* unescape_prefix(std::string_view& raw, char* out,
                                                    lone_surrogate policy) {
    while (true) {
        // Escapes are usually close together, so a call of memchr() would cost more than it saves.
        constexpr std::size_t near_bytes = 16;
        std::size_t size = 0;
        for (const auto end = std::min(raw.size(), near_bytes); size < end && raw[size] != '\\';
             ++size)
            *out++ = raw[size];
        raw.remove_prefix(size);
        if (size == near_bytes) {
            const auto plain = raw.substr(0, raw.find('\\'));
            out = std::ranges::copy(plain, out).out;
            raw.remove_prefix(plain.size());
        }
        if (raw.size() < 2) return out;
        if (const char meaning = meaning_of_letter[static_cast<unsigned char>(raw[1])]) {
            *out++ = meaning;
            raw.remove_prefix(2);
            continue;
        }
        const auto first = code_unit(raw);
        if (!first) return out;
        const auto second = code_unit(raw.substr(escape_size_max));
        const auto pair = join_surrogates(*first, second.value_or(0));
        const bool is_lone = !pair && is_surrogate(*first);
        if (is_lone && policy == lone_surrogate::reject) return out;
        raw.remove_prefix((pair ? 2 : 1) * escape_size_max);
        out = write_utf8(pair.value_or(is_lone ? 0xfffd : *first), out);
    }
}

void append_escaped_utf8(std::string& out, std::string_view text, escape_style style) {
    while (true) {
        const auto plain = plain_size(text.data(), text.size());
        out += text.substr(0, plain);
        if (plain == text.size()) return;
        std::array<char, escape_size_max> escape{};
        out.append(escape.data(), write_escape(text[plain], escape.data(), style));
        text.remove_prefix(plain + 1);
    }
}

}  // namespace

std::size_t write_escape(char letter, char* out, escape_style style) {
    const auto byte = static_cast<unsigned char>(letter);
    const char known = letter_of_meaning[byte];
    out[0] = '\\';
    if (known != 0 && (byte >= 0x20 || style != escape_style::numeric)) {
        out[1] = known;
        return 2;
    }
    const char* digits = style == escape_style::jackson ? "0123456789ABCDEF" : "0123456789abcdef";
    std::ranges::copy(std::string_view("u00"), out + 1);
    out[4] = digits[byte >> 4U];
    out[5] = digits[byte & 15U];
    return escape_size_max;
}

void append_escaped(std::string& out, std::string_view text, escape_style style) {
    if (is_utf8(text)) return append_escaped_utf8(out, text, style);
    append_escaped_utf8(out, to_valid_utf8(text), style);
}

void append_quoted(std::string& out, std::string_view text, escape_style style) {
    out += '"';
    append_escaped(out, text, style);
    out += '"';
}

std::string quoted(std::string_view text, escape_style style) {
    std::string out;
    append_quoted(out, text, style);
    return out;
}

std::size_t escape_size(std::string_view raw) {
    if (raw.size() < 2 || raw[0] != '\\') return 0;
    if (escape_letters.contains(raw[1])) return 2;
    return code_unit(raw) ? escape_size_max : 0;
}

bool is_string_content(std::string_view raw) {
    while (true) {
        raw.remove_prefix(plain_size(raw.data(), raw.size()));
        const auto size = escape_size(raw);
        if (size == 0) return raw.empty();
        raw.remove_prefix(size);
    }
}

std::optional<std::size_t> unescape(std::string_view raw, char* out) {
    const char* end = unescape_prefix(raw, out, lone_surrogate::replace);
    if (!raw.empty()) return std::nullopt;
    return static_cast<std::size_t>(end - out);
}

bool append_unescaped(std::string& out, std::string_view raw, lone_surrogate policy) {
    const auto begin = out.size();
    out.resize(begin + raw.size());
    const char* end = unescape_prefix(raw, out.data() + begin, policy);
    out.resize(static_cast<std::size_t>(end - out.data()));
    return raw.empty();
}

}  // namespace weir::base::json
