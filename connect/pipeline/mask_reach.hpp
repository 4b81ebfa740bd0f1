// mask_reach: finds a step or an option that hides data only in certain topics, when an edit has
// given those topics other names. Pure.
#pragma once

#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::pipeline {

// Checksums of its masks and filters for certain topics, except those that miss their topics
// already. Workers store them.
std::vector<std::string> reached_masks(const component& of);

// Why `now` may not run after a definition with these reached masks; empty if it may. A new
// component has no list, and may be a renamed one.
std::string check_masks(const std::optional<std::vector<std::string>>& reached,
                        const component& now);

}  // namespace weir::connect::pipeline
