// formatters: the bases of the fmt formatters of ids and error codes. They are not inline, because
// fmt's code for numbers and text takes a second to compile in each unit that uses it. Pure.
#pragma once

#include <fmt/core.h>

#include <cstdint>
#include <string_view>

namespace weir::broker {

struct id_formatter : fmt::formatter<std::int64_t> {
    fmt::appender format_id(std::int64_t id, fmt::format_context& context) const;
};

struct text_formatter : fmt::formatter<fmt::string_view> {
    fmt::appender format_text(std::string_view text, fmt::format_context& context) const;
};

}  // namespace weir::broker
