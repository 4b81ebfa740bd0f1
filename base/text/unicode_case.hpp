// unicode_case: the case of all letters, where `ascii` knows only A to Z. Pure.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace weir::base {

// Appends `text` in lower case. Bytes that are not UTF-8 stay as they are.
void append_lower(std::string& out, std::string_view text);

inline std::string unicode_lower(std::string_view text) {
    std::string out;
    append_lower(out, text);
    return out;
}

bool equals_in_any_case(std::string_view one, std::string_view other);

bool contains_in_any_case(const auto& texts, std::string_view wanted) {
    return std::ranges::any_of(
        texts, [&](std::string_view each) { return equals_in_any_case(each, wanted); });
}

}  // namespace weir::base
