// aggregate: count, sum and the other aggregate functions. Pure.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "transforms/sql/functions/stored_value.hpp"

namespace weir::transforms::sql {

bool is_aggregate(std::string_view name);
bool is_percentile(std::string_view name);
// Also a standard deviation. These have no accumulator; group_binder computes them from sums.
bool is_variance(std::string_view name);
std::span<const std::string_view> aggregate_names();

struct aggregate_call {
    std::string name;
    type argument;  // what its argument has to become; not of count(*)
    type result;
    std::optional<type> second = {};  // of string_agg, jsonb_object_agg and percentiles
    bool takes_nulls = false;
    bool is_star = false;
    bool is_distinct = false;
};
// The error is a sentence.
std::expected<aggregate_call, std::string> resolve_aggregate(std::string_view name, type argument);

class accumulator {
  public:
    virtual ~accumulator() = default;
    // False: `in` has the error.
    virtual bool add(call_context& in, const datum& value, const datum& second) = 0;
    virtual bool finish(call_context& in, datum& result) const = 0;
};
std::unique_ptr<accumulator> make_accumulator(const aggregate_call& of);

}  // namespace weir::transforms::sql
