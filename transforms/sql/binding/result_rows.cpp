#include "transforms/sql/binding/result_rows.hpp"

#include <algorithm>

namespace weir::transforms::sql {
namespace {

// For a value that is compared or aggregated, and not only passed on.
std::expected<datum, std::string> run_to_read(program& of, std::span<const datum> row,
                                              const evaluation& in) {
    auto out = of.run(row, in);
    if (out && out->is_unchanged()) return std::unexpected(out->unchanged->error);
    return out;
}

bool accumulate_row(const aggregate_call& call, std::span<const datum> cells, accumulator& into,
                    call_context& in) {
    return into.add(in, call.is_star ? boolean_datum(true) : cells[0],
                    call.second ? cells[1] : null_datum());
}

}  // namespace

void result_rows::clear() {
    groups_.clear();
    seen_.clear();
    kept_.clear();
    aggregated_.clear();
    waiting_.clear();
    bytes_ = 0;
    passed_ = 0;
    is_full_ = limit_ == 0;
}

bool result_rows::is_too_large() const {
    return bytes_ + kept_.size_bytes() + aggregated_.size_bytes() +
               waiting_.size() * outputs_.size() * sizeof(datum) >
           bytes_max;
}

result_rows::outcome result_rows::add(std::span<const datum> row, const evaluation& in,
                                      const row_function& give) {
    if (is_full_) return {};
    auto done = is_grouped_ ? collect(row, in) : put(row, in, give);
    is_full_ = is_full_ || is_too_large();
    return done;
}

result_rows::group& result_rows::group_of(std::string identity, std::span<const datum> keys) {
    auto [there, is_first] = groups_.try_emplace(std::move(identity));
    auto& out = there->second;
    if (!is_first) return out;
    bytes_ += there->first.size() + 200 + aggregates_.size() * 100;
    out.keys.resize(keys.size());
    for (std::size_t index = 0; index < keys.size(); ++index)
        out.keys[index].set(keys[index], keys_[index].of.is);
    for (const auto& each : aggregates_)
        out.aggregates.push_back({each.order.empty() ? make_accumulator(each.call) : nullptr, {}});
    return out;
}

// First everything that may fail, so that a skipped record leaves no trace.
result_rows::outcome result_rows::collect(std::span<const datum> row, const evaluation& in) {
    cells_.clear();
    std::string identity;
    for (auto& each : keys_) {
        const auto value = run_to_read(each.of.by, row, in);
        if (!value) return std::unexpected(value.error());
        append_identity(*value, each.of.is, in.memory, identity);
        cells_.push_back(*value);
    }
    for (auto& each : aggregates_) {
        if (auto loaded = load_arguments(each, row, in); !loaded) return loaded;
    }
    auto& into = group_of(std::move(identity), cells_);
    for (std::size_t index = 0; index < aggregates_.size(); ++index) {
        const auto& each = aggregates_[index];
        auto& state = into.aggregates[index];
        if (!each.takes_current) continue;
        if (state.values) {
            call_context context{.memory = in.memory, .now_us = in.now_us};
            if (accumulate_row(each.call, each.current, *state.values, context)) continue;
            return std::unexpected(context.error);
        }
        auto& kept = state.rows.emplace_back(each.current);
        for (std::size_t cell = 0; cell < kept.size(); ++cell)
            kept[cell] = copy_datum(kept[cell], each.cells[cell].is, aggregated_);
        bytes_ += (kept.size() + 2) * sizeof(datum);
    }
    return {};
}

// FILTER protects the arguments from rows on which they would fail.
result_rows::outcome result_rows::load_arguments(bound_aggregate& aggregate,
                                                 std::span<const datum> row, const evaluation& in) {
    aggregate.takes_current = false;
    aggregate.current.clear();
    if (aggregate.filter) {
        const auto holds = run_to_read(*aggregate.filter, row, in);
        if (!holds) return std::unexpected(holds.error());
        if (!holds->is_true()) return {};
    }
    for (auto& each : aggregate.cells) {
        const auto value = run_to_read(each.by, row, in);
        if (!value) return std::unexpected(value.error());
        aggregate.current.push_back(*value);
    }
    const auto& call = aggregate.call;
    aggregate.takes_current = call.is_star || call.takes_nulls || !aggregate.current[0].is_null;
    return {};
}

bool result_rows::finish_aggregate(const bound_aggregate& aggregate, aggregate_state& state,
                                   call_context& in) {
    auto& value = aggregate.value->value = null_datum();
    if (state.values) return state.values->finish(in, value);
    sort(state.rows, aggregate.order, in.memory);
    const auto values = make_accumulator(aggregate.call);
    for (const auto& each : state.rows) {
        if (!accumulate_row(aggregate.call, each, *values, in)) return false;
    }
    if (!values->finish(in, value)) return false;
    value = copy_datum(value, aggregate.call.result, in.memory);
    return true;
}

// A row that is complete: given at once, or kept for the order.
result_rows::outcome result_rows::put(std::span<const datum> row, const evaluation& in,
                                      const row_function& give) {
    cells_.clear();
    std::string identity;
    for (std::size_t index = 0; index < outputs_.size(); ++index) {
        auto& each = outputs_[index];
        const bool is_column = index < columns_.size();
        const auto value =
            is_column && !is_distinct_ ? each.by.run(row, in) : run_to_read(each.by, row, in);
        if (!value) return std::unexpected(value.error());
        cells_.push_back(*value);
        if (is_distinct_ && is_column) append_identity(*value, each.is, in.memory, identity);
    }
    if (is_distinct_ && !seen_.insert(identity).second) return {};
    if (is_distinct_) bytes_ += identity.size() + sizeof(std::string) * 2;
    if (order_.empty()) {
        pass(cells_, give);
        return {};
    }
    keep(waiting_.emplace_back(cells_));
    const auto wanted = std::min(static_cast<std::size_t>(limit_) + offset_, bytes_max);
    // Of many rows with a limit the first ones stay.
    if (waiting_.size() > 2 * wanted + 1000) {
        sort(waiting_, order_, in.memory);
        waiting_.resize(wanted);
        const auto before = std::exchange(kept_, {});
        for (auto& each : waiting_)
            keep(each);
    }
    return {};
}

void result_rows::keep(std::vector<datum>& cells) {
    for (std::size_t index = 0; index < cells.size(); ++index)
        cells[index] = copy_datum(cells[index], outputs_[index].is, kept_);
}

void result_rows::pass(std::span<const datum> cells, const row_function& give) {
    if (++passed_ <= offset_) return;
    is_full_ = !give(cells.first(columns_.size())) || passed_ - offset_ >= limit_;
}

void result_rows::sort(row_list& rows, std::span<const sort_key> order,
                       connect::data::arena& memory) {
    std::ranges::sort(rows, [&](const auto& left, const auto& right) {
        for (std::size_t index = 0; index < order.size(); ++index) {
            const auto& by = order[index];
            const auto cell = left.size() - order.size() + index;
            const auto& one = left[cell];
            const auto& two = right[cell];
            if (one.is_null != two.is_null) return one.is_null == by.nulls_first;
            const int found = order_of(one, two, by.is, memory);
            if (found != 0) return (found < 0) != by.is_descending;
        }
        return false;
    });
}

result_rows::outcome result_rows::put_groups(std::span<const datum> row, const evaluation& in,
                                             const row_function& give) {
    // Without GROUP BY there is one group, also of no record.
    if (keys_.empty()) group_of({}, {});
    for (auto& [identity, each] : groups_) {
        if (is_full_) break;
        for (std::size_t index = 0; index < keys_.size(); ++index)
            keys_[index].value->value = each.keys[index].get();
        for (std::size_t index = 0; index < aggregates_.size(); ++index) {
            call_context context{.memory = in.memory, .now_us = in.now_us};
            if (!finish_aggregate(aggregates_[index], each.aggregates[index], context))
                return std::unexpected(context.error);
        }
        if (having_) {
            const auto holds = having_->run(row, in);
            if (!holds) return std::unexpected(holds.error());
            if (!holds->is_true()) continue;
        }
        if (auto done = put(row, in, give); !done) return done;
    }
    return {};
}

result_rows::outcome result_rows::finish(std::span<const datum> row, const evaluation& in,
                                         const row_function& give) {
    if (is_too_large())
        return std::unexpected(
            "the result needs more than 1 GiB of memory: add a condition, or fewer groups");
    if (is_grouped_) {
        if (auto done = put_groups(row, in, give); !done) return done;
    }
    sort(waiting_, order_, in.memory);
    for (const auto& each : waiting_) {
        if (!is_full_) pass(each, give);
    }
    return {};
}

}  // namespace weir::transforms::sql
