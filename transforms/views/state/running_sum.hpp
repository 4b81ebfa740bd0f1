// running_sum: the exact sum of numbers that are added and removed. Its results depend only on the
// numbers that it holds, not on their order or on those that were removed. Pure.
#pragma once

#include <array>
#include <vector>

#include "transforms/sql/aggregate.hpp"
#include "transforms/views/state/value_codec.hpp"

namespace weir::transforms::views {

class running_sum {
  public:
    // `value` is not null, and `is` is the same in all calls. `memory` is for temporary values.
    void add(const sql::datum& value, sql::type is, std::int64_t weight,
             connect::data::arena& memory);
    // The result of sum or avg over `count` values, at least one. False: `in` has the error.
    bool finish(const sql::aggregate_call& call, std::int64_t count, sql::call_context& in,
                sql::datum& result) const;

    void write(sql::type is, std::string& to) const;
    void read(sql::type is, value_reader& from, connect::data::arena& memory);

  private:
    // Each number is split into parts of at most 64 bits, and the parts of one place are summed
    // without a carry. So adding cannot overflow, and removing a number leaves no trace.
    struct part {
        __int128 sum = 0;
        std::int64_t count = 0;
        std::int32_t place = 0;
    };

    void add_part(const part& added);
    void add_decimal(const sql::datum& value, std::int64_t weight);
    void add_real(double value, std::int64_t weight);
    std::span<const part> parts() const {
        return {many_.empty() ? few_.data() : many_.data(), size_};
    }
    part part_at(std::int32_t place) const;
    // NaN or an infinity if that is the sum, else 0.
    double special_sum() const;
    bool decimal_sum(sql::call_context& in, sql::datum& result) const;
    // The sum of the finite floats times `sign`, rounded to the type; nothing if it is negative.
    std::optional<double> real_magnitude(int sign, sql::type is) const;

    // Sorted by place. All are in `many_` once `few_` has been too small.
    std::array<part, 2> few_;
    std::vector<part> many_;
    std::size_t size_ = 0;
};

}  // namespace weir::transforms::views
