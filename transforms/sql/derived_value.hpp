// derived_value: a value that expressions read beside the columns of the record: a column of a
// function in FROM or of a subquery, or the result of a subquery. Pure; one thread at a time.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "transforms/sql/member_sample.hpp"
#include "transforms/sql/values/function.hpp"

namespace weir::transforms::sql {

// This class itself holds a value that its owner sets. Subclasses compute theirs when it is read.
class derived_value {
  public:
    virtual ~derived_value() = default;

    // False: `in` has the error.
    bool load(std::span<const datum> row, call_context& in, datum& into) {
        if (!is_known && !compute(row, in)) return false;
        into = value;
        if (samples_left > 0 && !value.is_null) [[unlikely]] {
            --samples_left;
            members.take(*value.json);
        }
        return true;
    }

    datum value;
    bool is_known = true;
    std::vector<std::uint32_t> columns;  // of the record, which the value depends on
    // For record_row, which warns of members that the statement reads but no value has.
    std::string name;
    member_sample members;
    int samples_left = 0;

  private:
    virtual bool compute(std::span<const datum>, call_context&) { return true; }
};

}  // namespace weir::transforms::sql
