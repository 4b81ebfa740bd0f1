// formatters: the bases of the fmt formatters of ids and error codes. They are not inline, because
// fmt's code for numbers and text takes a second to compile in each unit that uses it. Pure.
#pragma once

#include <fmt/core.h>

#include <cstdint>
#include <string_view>

namespace weir::broker {

// Other units use fmt's parser only to check format strings at compile time.
template <class T>
struct compiled_formatter : fmt::formatter<T> {
    template <class Context>
    constexpr const char* parse(Context& context) {
        if consteval {
            return fmt::formatter<T>::parse(context);
        } else {
            return parse_at_run_time(context);
        }
    }
    const char* parse_at_run_time(fmt::format_parse_context& context);
};

struct id_formatter : compiled_formatter<std::int64_t> {
    fmt::appender format_id(std::int64_t id, fmt::format_context& context) const;
};

struct text_formatter : compiled_formatter<fmt::string_view> {
    fmt::appender format_text(std::string_view text, fmt::format_context& context) const;
};

}  // namespace weir::broker
