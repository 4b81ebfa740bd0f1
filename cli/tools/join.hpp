// join: a list of any formattable items as text. It compiles much faster than fmt::join. For a list
// of strong ids, write tools::join: argument-dependent lookup also finds base::join. Pure.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

#include "base/text/lists.hpp"

namespace weir::cli::tools {

template <class Range>
std::string join(const Range& items, std::string_view separator) {
    return base::join(items, separator, [](const auto& each) { return fmt::format("{}", each); });
}

}  // namespace weir::cli::tools
