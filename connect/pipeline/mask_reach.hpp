// mask_reach: finds a mask that no longer applies, because an edit has given its topics or its
// field another name. Pure.
#pragma once

#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::pipeline {

// Checksums of its masks and topic filters, followed by its hidden fields and inputs. A mark before
// a checksum says that the mask misses its data already, or names none of the inputs. Workers store
// the list.
std::vector<std::string> list_masks(const component& of);

// Why `now` may not run after a definition with the listed masks; empty if it may. A mask that is
// not listed counts as new, so a worker with an outdated list refuses the edit too.
std::string check_masks(const std::vector<std::string>& listed, const component& now);

}  // namespace weir::connect::pipeline
