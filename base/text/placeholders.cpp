#include "base/text/placeholders.hpp"

#include <algorithm>

namespace weir::base {

std::expected<std::vector<template_part>, unmatched_brace> split_template(std::string_view text,
                                                                          literal_braces braces) {
    std::vector<template_part> parts;
    while (!text.empty()) {
        const auto brace = std::min(text.find_first_of("{}"), text.size());
        if (brace > 0) {
            parts.push_back({.text = text.substr(0, brace)});
            text.remove_prefix(brace);
        } else if (braces == literal_braces::doubled && text.size() > 1 && text[1] == text[0]) {
            parts.push_back({.text = text.substr(0, 1)});
            text.remove_prefix(2);
        } else {
            const auto end = text.find('}');
            if (end == 0) return std::unexpected(unmatched_brace::closing);
            if (end == text.npos) return std::unexpected(unmatched_brace::opening);
            parts.push_back({.is_placeholder = true, .text = text.substr(1, end - 1)});
            text.remove_prefix(end + 1);
        }
    }
    return parts;
}

}  // namespace weir::base
