// copies: the operators without state that pass a row on several times. Pure.
#pragma once

#include "transforms/views/operators/row_operator.hpp"

namespace weir::transforms::views {

operator_pointer make_grouping(const operator_setup& setup);
operator_pointer make_repeat(const operator_setup& setup);

class share_operator final : public row_operator {
  public:
    using row_operator::row_operator;
    void push(std::int64_t weight, std::size_t side) override;
    const datum* failed_input(std::size_t side) const override;
    bool discards(std::size_t side, bool checks_nulls) override;

    std::vector<row_operator*> readers;

  private:
    bool is_domain() const { return std::get<share_plan>(node_.details).is_domain; }
};

}  // namespace weir::transforms::views
