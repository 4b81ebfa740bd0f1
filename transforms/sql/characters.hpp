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

inline char32_t code_of(std::string_view character) {
    if (character.empty()) return 0;
    const auto first = static_cast<unsigned char>(character[0]);
    if (first < 0x80) return first;
    const int more = first >= 0xF0 ? 3 : first >= 0xE0 ? 2 : 1;
    char32_t out = first & (0x3FU >> more);
    for (std::size_t index = 1; index < character.size(); ++index)
        out = out << 6 | (static_cast<unsigned char>(character[index]) & 0x3F);
    return out;
}

}  // namespace weir::transforms::sql
