// mask_reach: finds a mask that no longer applies, because an edit has given its topics or its
// field another name. Pure.
#pragma once

#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::pipeline {

// Checksums of its masks and topic filters, except those that miss their data already. Workers
// store them.
std::vector<std::string> reached_masks(const component& of);

// Why `now` may not run after a definition with these reached masks; empty if it may. A new
// component has no list, and may be a renamed one.
std::string check_masks(const std::optional<std::vector<std::string>>& reached,
                        const component& now);

}  // namespace weir::connect::pipeline
