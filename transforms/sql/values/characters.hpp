// characters: text as characters of UTF-8, which Postgres counts; searching and scanning it. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "base/text/ascii.hpp"

namespace weir::transforms::sql {

inline bool begins_character(char of) {
    return (static_cast<unsigned char>(of) & 0xC0) != 0x80;
}

inline std::size_t count_characters(std::string_view text) {
    std::size_t out = 0;
    for (const char each : text)
        out += begins_character(each) ? 1 : 0;
    return out;
}

// The byte where character number `index` begins, from 0; the end beyond the last one.
inline std::size_t byte_of_character(std::string_view text, std::size_t index) {
    std::size_t at = 0;
    while (at < text.size() && index > 0) {
        ++at;
        while (at < text.size() && !begins_character(text[at]))
            ++at;
        --index;
    }
    return at;
}

// The first character; what is none counts as one byte.
inline std::string_view first_character(std::string_view text) {
    return text.substr(0, byte_of_character(text, 1));
}

// Like text.find(), but in linear time also for a long part.
inline std::size_t find_text(std::string_view text, std::string_view part, std::size_t from = 0) {
    constexpr std::size_t short_bytes_max = 32;
    if (part.size() <= short_bytes_max || from > text.size()) return text.find(part, from);
    const auto* found = static_cast<const char*>(
        memmem(text.data() + from, text.size() - from, part.data(), part.size()));
    return found == nullptr ? text.npos : static_cast<std::size_t>(found - text.data());
}

inline bool skip_prefix(std::string_view& text, char wanted) {
    const bool is_there = text.starts_with(wanted);
    if (is_there) text.remove_prefix(1);
    return is_there;
}

inline std::string_view take_digit_run(std::string_view& text) {
    std::size_t size = 0;
    while (size < text.size() && base::is_digit(text[size]))
        ++size;
    const auto out = text.substr(0, size);
    text.remove_prefix(size);
    return out;
}

// At most 10^17, which is out of range for every caller.
inline std::int64_t value_of_digits(std::string_view digits) {
    std::int64_t out = 0;
    for (const char each : digits)
        out = std::min<std::int64_t>(out * 10 + (each - '0'), 100'000'000'000'000'000);
    return out;
}

}  // namespace weir::transforms::sql
