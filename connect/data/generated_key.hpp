// generated_key: a compacted topic needs a key for every record, so a source makes one up for the
// rows of a table that has none.
#pragma once

#include <string_view>

namespace weir::connect::data {

inline constexpr std::string_view generated_key_prefix = R"({"__weir.record")";

}  // namespace weir::connect::data
