// number_reader: numbers at the front of nothing but a text: what casts from text have in common.
#pragma once

#include <charconv>
#include <cstdint>
#include <string_view>

namespace weir::transforms::sql {

enum class number_error : std::uint8_t { none, syntax, range };

// All of the text; a + in front is allowed.
template <class Number>
number_error read_number(std::string_view text, Number& into) {
    if (text.starts_with('+')) {
        text.remove_prefix(1);
        if (text.starts_with('-')) return number_error::syntax;
    }
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), into);
    if (text.empty() || parsed.ptr != text.data() + text.size()) return number_error::syntax;
    if (parsed.ec == std::errc::result_out_of_range) return number_error::range;
    return parsed.ec == std::errc() ? number_error::none : number_error::syntax;
}

}  // namespace weir::transforms::sql
