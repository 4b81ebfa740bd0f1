// json_null: distinguishes JSON's null in a jsonb column from SQL's NULL. FORMAT.md specifies its
// text. As a value it is a marked null, so code that ignores the mark reads NULL. Pure.
#pragma once

#include "connect/data/value.hpp"

namespace weir::connect::data {

inline constexpr std::string_view json_null_text = "null ";
inline constexpr std::int16_t json_null_scale = INT16_MIN;

inline value make_json_null() {
    auto out = make_null();
    out.scale = json_null_scale;
    return out;
}
inline bool is_json_null(const value& of) {
    return is_null(of) && of.scale == json_null_scale;
}
inline bool is_sql_null(const value& of) {
    return is_null(of) && of.scale != json_null_scale;
}

}  // namespace weir::connect::data
