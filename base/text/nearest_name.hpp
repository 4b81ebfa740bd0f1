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
// Much stricter than nearest_of(): whether the names differ only in case and separators, in the
// order of two neighbouring letters, or by an extra letter that is neither the first nor the last.
bool is_misspelling(std::string_view a, std::string_view b);

}  // namespace weir::base
