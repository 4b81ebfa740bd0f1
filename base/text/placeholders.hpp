// placeholders: splits a template such as "out/{topic}/{ts:%Y-%m-%d}" into its parts. The caller
// decides which names exist and how their values are escaped. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <string_view>
#include <vector>

namespace weir::base {

struct template_part {
    bool is_placeholder = false;
    std::string_view text;  // literal text, or all that is between the braces

    // Of a placeholder: the text before and after its first colon.
    std::string_view name() const { return text.substr(0, text.find(':')); }
    std::string_view format() const {
        return text.contains(':') ? text.substr(text.find(':') + 1) : std::string_view();
    }
};

enum class literal_braces : std::uint8_t {
    none,
    doubled,  // {{ and }}
};
enum class unmatched_brace : std::uint8_t { opening, closing };

// The parts are views of `text`. Several literal parts may follow each other.
std::expected<std::vector<template_part>, unmatched_brace> split_template(std::string_view text,
                                                                          literal_braces braces);

}  // namespace weir::base
