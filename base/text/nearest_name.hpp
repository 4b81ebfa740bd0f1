// nearest_name: finds the name for a "did you mean" suggestion. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

namespace weir::base {

// Levenshtein's distance.
std::size_t edit_distance(std::string_view a, std::string_view b);
// Empty if none of the names is near.
std::string_view nearest_of(std::span<const std::string_view> names, std::string_view name);

}  // namespace weir::base
