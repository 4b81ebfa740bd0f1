// problem: why a statement is refused, and where.
#pragma once

#include <expected>
#include <string>

namespace weir::transforms::sql {

struct problem {
    int at = -1;  // the byte of the statement's text; -1: the whole
    std::string text;
    // A type error that may vanish when the types of the columns are known.
    bool depends_on_columns = false;
};

template <class T>
using result = std::expected<T, problem>;

inline constexpr const char* too_deep = "the expression is nested too deep";

inline std::unexpected<problem> refuse(int at, std::string text) {
    return std::unexpected(problem{.at = at, .text = std::move(text)});
}

inline std::unexpected<problem> refuse_types(problem what, bool depends_on_columns) {
    what.depends_on_columns = depends_on_columns;
    return std::unexpected(std::move(what));
}

}  // namespace weir::transforms::sql
