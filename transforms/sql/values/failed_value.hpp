// failed_value: a datum that stands for a value that could not be computed. Its text() is the
// reason. An expression fails with that reason if it reads the value. Pure.
#pragma once

#include "transforms/sql/values/datum.hpp"

namespace weir::transforms::sql {

inline constexpr std::uint8_t failed_form = unchanged_form - 1;

// Views `reason`. The datum also counts as null.
inline datum failed_datum(std::string_view reason) {
    auto out = text_datum(reason);
    out.form = failed_form;
    out.is_null = true;
    return out;
}

inline bool is_failed(const datum& value) {
    return value.form == failed_form;
}

}  // namespace weir::transforms::sql
