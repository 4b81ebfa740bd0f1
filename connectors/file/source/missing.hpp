// missing: why patterns have no file at the moment, for people who wrote them. It looks at the
// disk.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>

#include "connectors/file/source/glob.hpp"

namespace weir::connectors::file {

// Whether there is a file for it; `**` is followed into a few hundred directories only, and then
// there may be one.
bool has_file(const glob& pattern);

// Calls `visit` with the path and size of each file that has_file() would find.
void visit_files(const glob& pattern,
                 const std::function<void(const std::string&, std::uint64_t)>& visit);

// A clause: "there is no directory logs/ngnix". Of several patterns the first one is explained.
std::string why_missing(std::span<const glob> patterns);

}  // namespace weir::connectors::file
