// glob: name patterns as in a shell. Matching takes time proportional to the pattern's size times
// the name's. Pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace weir::base {

enum class glob_syntax : std::uint8_t {
    simple,  // * is any text and ? is one byte
    shell,   // also sets such as [a-z] and [!0-9], and \ before a literal character
};

// Whether the whole name matches.
bool glob_matches(std::string_view pattern, std::string_view name,
                  glob_syntax syntax = glob_syntax::simple);
bool is_glob(std::string_view pattern, glob_syntax syntax = glob_syntax::simple);

}  // namespace weir::base
