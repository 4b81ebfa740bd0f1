// text_variants: the types of captured columns that hold a text but have their own order: char(n),
// citext and enums. Pure.
#pragma once

#include "transforms/sql/values/datum.hpp"
#include "transforms/sql/values/type.hpp"

namespace weir::transforms::sql {

// The byte at which the label begins in an enum's list; npos if the list is null or lacks it.
std::size_t position_in_labels(std::string_view label, const std::string* labels);
// Negative, zero or positive. Unknown labels of an enum come last.
int order_of_variants(const datum& left, const datum& right, type_id id);
// A text that is the same for exactly those values that are equal.
std::string variant_identity(std::string_view text, type_id id);

}  // namespace weir::transforms::sql
