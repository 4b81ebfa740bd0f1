// lists: splits and joins text. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::base {

// Includes empty parts, so there is at least one. The parts are views of `text`.
inline std::vector<std::string_view> split(std::string_view text, char separator) {
    std::vector<std::string_view> parts;
    for (auto end = text.find(separator); end != text.npos; end = text.find(separator)) {
        parts.push_back(text.substr(0, end));
        text.remove_prefix(end + 1);
    }
    parts.push_back(text);
    return parts;
}

// `text_of(item)` returns a string or a view of one.
template <class Range, class TextOf>
std::string join(const Range& items, std::string_view separator, TextOf text_of) {
    std::string out;
    std::string_view before;
    for (const auto& each : items) {
        out.append(before).append(text_of(each));
        before = separator;
    }
    return out;
}

template <class Range>
std::string join(const Range& texts, std::string_view separator) {
    return join(texts, separator, [](std::string_view text) { return text; });
}

}  // namespace weir::base
