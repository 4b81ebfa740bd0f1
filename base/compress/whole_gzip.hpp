// whole_gzip: compresses or inflates a text that is in memory. Pure.
#pragma once

#include <string>
#include <string_view>

namespace weir::base {

// `into` is replaced. False when there is no memory.
[[nodiscard]] bool gzip(std::string_view text, int level, std::string& into);

// Inflates the first member. False when it is damaged, or has more than `bytes_max` bytes.
[[nodiscard]] bool gunzip(std::string_view data, std::size_t bytes_max, std::string& into);

}  // namespace weir::base
