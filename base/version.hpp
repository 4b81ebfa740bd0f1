// version: the number of this release. CMakeLists.txt reads it from here.
#pragma once

namespace weir::base {

inline constexpr const char* version = "0.4.0";

}  // namespace weir::base
