// join: a list as text. It compiles much faster than fmt::join. Pure.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

namespace weir::cli::tools {

template <class Range>
std::string join(const Range& items, std::string_view separator) {
    std::string out;
    std::string_view before;
    for (const auto& each : items) {
        out += fmt::format("{}{}", before, each);
        before = separator;
    }
    return out;
}

}  // namespace weir::cli::tools
