#include "transforms/sql/row_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/values/failed_value.hpp"

namespace weir::transforms::sql {
namespace {

class computed_value final : public derived_value {
  public:
    explicit computed_value(const expression& of) : program_(of) {
        is_known = false;
        columns = columns_read({&of, 1});
    }

  private:
    bool compute(std::span<const datum> row, call_context& in) override {
        auto made = program_.run(row, {.memory = in.memory, .now_us = in.now_us});
        if (!made) return in.fail(std::move(made.error()));
        value = *made;
        is_known = true;
        return true;
    }

    program program_;
};

// Clears `is_certain` if a condition only may have held.
[[gnu::always_inline]] inline result<bool> all_hold(std::vector<row_expression>& conditions,
                                                    const row_steps::scan& state,
                                                    bool& is_certain) {
    for (auto& each : conditions) {
        const auto holds = each.run(state.row, state.in);
        if (holds && holds->is_true()) continue;
        if (state.trust == row_trust::complete && !holds) return std::unexpected(holds.error());
        if (state.trust == row_trust::complete) return false;
        if (state.trust != row_trust::none && holds && !each.reads_null(state.row)) return false;
        is_certain = false;
    }
    return true;
}

// Moves to the row `index`, or to the row of nulls.
void advance_step(row_step& step, std::optional<std::size_t> index) {
    for (auto& set : step.sets) {
        const bool has_row = index && *index < set.row_count();
        const auto* cell = !has_row           ? nullptr
                           : set.is_one_value ? &set.current
                                              : set.current.items + *index * set.columns.size();
        for (const auto& each : set.columns)
            each->value = has_row ? *cell++ : null_datum();
    }
    step.number->value = index ? integer_datum(static_cast<std::int64_t>(*index) + 1) : datum();
}

}  // namespace

row_expression::row_expression(const expression& of)
    : is(of.type == unknown_type ? text_type : of.type),
      at(of.at),
      columns(columns_read({&of, 1})),
      is_column(of.kind == expression_kind::column),
      program_(of) {}

result<datum> row_expression::run(std::span<const datum> row, const evaluation& in) {
    if (is_column && !is_failed(row[columns.front()])) return row[columns.front()];
    auto value = program_.run(row, in);
    if (!value) return refuse(at, std::move(value.error()));
    return *value;
}

bool row_expression::reads_null(std::span<const datum> row) const {
    return std::ranges::any_of(columns, [&](auto index) { return row[index].is_null; });
}

std::size_t row_set::row_count() const {
    if (is_one_value) return 1;
    return current.is_null ? 0 : current.size / columns.size();
}

void row_step::forget_computed() {
    for (const auto& each : computed)
        each->is_known = false;
}

result<void> row_steps::filter(std::size_t level, bool is_certain, const scan& state) {
    if (level == 0) steps.front().forget_computed();
    const auto holds = all_hold(steps[level].where, state, is_certain);
    if (!holds) return std::unexpected(holds.error());
    if (!*holds) return {};
    return level + 1 == steps.size() ? state.visit(state.row, is_certain)
                                     : join(level + 1, is_certain, state);
}

result<void> row_steps::join(std::size_t level, bool is_certain, const scan& state) {
    auto& step = steps[level];
    const bool is_complete = state.trust == row_trust::complete;
    std::size_t count = 0;
    bool may_lack_rows = false;
    for (auto& set : step.sets) {
        auto made = set.cells.run(state.row, state.in);
        if (made && made->is_unchanged()) made = refuse(set.cells.at, made->unchanged->error);
        if (!made && is_complete) return std::unexpected(made.error());
        set.current = made.value_or(null_datum());
        count = std::max(count, set.row_count());
        if (!is_complete && (set.current.is_null || set.cells.reads_null(state.row)))
            may_lack_rows = true;
    }
    rows_ += count;
    if (rows_ > rows_max)
        return refuse(step.sets.front().cells.at,
                      fmt::format("one record yields more than {} rows", rows_max));
    bool needs_nulls = step.is_outer || (count == 0 && may_lack_rows);
    for (std::size_t index = 0; index < count; ++index) {
        advance_step(step, index);
        step.forget_computed();
        bool has_matched = true;
        const auto holds = all_hold(step.on, state, has_matched);
        if (!holds) return std::unexpected(holds.error());
        if (!*holds) continue;
        if (has_matched) needs_nulls = false;
        auto done = filter(level, is_certain && has_matched, state);
        if (!done || (state.is_done != nullptr && *state.is_done)) return done;
    }
    if (!needs_nulls) return {};
    advance_step(step, std::nullopt);
    step.forget_computed();
    return filter(level, is_certain, state);
}

std::shared_ptr<derived_value> make_computed_value(const expression& value) {
    return std::make_shared<computed_value>(value);
}

}  // namespace weir::transforms::sql
