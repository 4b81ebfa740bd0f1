// surrogates: escapes the characters beyond U+FFFF in a JSON text, as Java's Jackson does. Pure.
#pragma once

#include <string>
#include <string_view>

namespace weir::base::json {

std::string escape_surrogates(std::string_view text);

}  // namespace weir::base::json
