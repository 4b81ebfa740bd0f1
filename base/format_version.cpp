#include "base/format_version.hpp"

#include <fmt/format.h>

namespace weir::base {

std::string unknown_format(std::string_view file, std::int64_t found, std::int64_t newest) {
    return fmt::format(
        "{}: its format has version {}, but this Weir supports only versions up to {}; use the "
        "newer Weir that wrote it. Nothing was changed",
        file, found, newest);
}

}  // namespace weir::base
