// cells: converts the text of a result's cell to a value. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/text/numbers.hpp"

namespace weir::connectors::postgres {

// `otherwise` if the text is empty or not a number.
template <class Number>
Number number_from(std::string_view text, Number otherwise = 0) {
    return base::take_number<Number>(text).value_or(otherwise);
}

// The items of an array's text, "{a,\"b c\"}"; one dimension, without nulls.
inline std::vector<std::string> array_items(std::string_view text) {
    std::vector<std::string> out;
    if (text.size() <= 2) return out;
    bool is_quoted = false;
    out.emplace_back();
    for (std::size_t at = 1; at + 1 < text.size(); ++at) {
        if (text[at] == '\\' && at + 2 < text.size()) {
            out.back() += text[++at];
        } else if (text[at] == '"') {
            is_quoted = !is_quoted;
        } else if (text[at] == ',' && !is_quoted) {
            out.emplace_back();
        } else {
            out.back() += text[at];
        }
    }
    return out;
}

}  // namespace weir::connectors::postgres
