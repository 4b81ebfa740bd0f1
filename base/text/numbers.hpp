// numbers: reads numbers from text, as std::from_chars does: no white space and no plus sign. Pure.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace weir::base {

// Removes a number from the front of the text. If there is none in range, the text is unchanged.
template <class Number>
std::optional<Number> take_number(std::string_view& text) {
    Number number{};
    const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
    if (read.ec != std::errc()) return std::nullopt;
    text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
    return number;
}

// Nothing unless the whole text is a number in range.
template <class Number>
std::optional<Number> parse_number(std::string_view text) {
    const auto number = take_number<Number>(text);
    return text.empty() ? number : std::nullopt;
}

}  // namespace weir::base
