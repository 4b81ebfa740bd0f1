// mask_reach: finds a mask that no longer applies, because an edit has given its topics or its
// field another name. Pure.
#pragma once

#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::pipeline {

// The first three members have checksums of masks and topic filters. All are empty without those.
struct mask_list {
    std::vector<std::string> reached = {};
    std::vector<std::string> missed = {};  // they miss their data already
    std::vector<std::string> unused = {};  // they name none of the inputs
    std::vector<std::string> fields = {};  // that are hidden; "key.NAME" for one of the key
    std::vector<std::string> inputs = {};

    bool operator==(const mask_list&) const = default;
};
mask_list list_masks(const component& of);

// Why `now` may not run after a definition with the listed masks; empty if it may. A mask that is
// not listed counts as new, so a worker with an outdated list refuses the edit too.
std::string check_masks(const mask_list& listed, const component& now);

// Describes an item of field.exclude.list that names a table instead of its topic; else empty.
std::string find_misnamed_exclusion(const component& sink);

}  // namespace weir::connect::pipeline
