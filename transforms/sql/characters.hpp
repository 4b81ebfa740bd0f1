// characters: text as characters of UTF-8, which Postgres counts. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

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

}  // namespace weir::transforms::sql
