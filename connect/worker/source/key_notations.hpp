// key_notations: whether keys of the same form write their values in the same notation, such as
// base64 or hex, milliseconds or microseconds. Keys without schemas do not say, so the notation is
// inferred from a sample. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "connect/data/column_types.hpp"

namespace weir::connect::worker {

class key_notations {
  public:
    // `columns` are those of `own`. A key that is a single value has one column without a name.
    key_notations(std::string_view own, const data::typed_columns& columns);

    void add(std::string_view stored);
    // Empty unless the added keys show another notation than the own key. It names no value.
    std::string difference() const;

  private:
    struct column {
        std::string name;
        data::encoding encoding;
        std::string_view own;       // the notation that the source writes
        std::string_view own_look;  // the notation that its value seems to have
        std::set<std::string_view> seen = {};
    };

    std::vector<column> columns_;
    std::vector<std::pair<std::string, data::encoding>> floats_;
    std::vector<std::string> short_decimals_;  // in the own key
    bool has_long_float_ = false;
    bool has_long_decimal_ = false;
};

}  // namespace weir::connect::worker
