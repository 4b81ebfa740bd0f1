#include "transforms/views/operators/stateless.hpp"

#include <fmt/format.h>

namespace weir::transforms::views {
namespace {

class scan_operator final : public row_operator {
  public:
    using row_operator::row_operator;

    void push(std::int64_t weight, std::size_t) override {
        for (const auto& each : node_.scan.columns) {
            const auto& cell = in_.row[each.place];
            if (cell.is_unchanged()) return fail({each.at, cell.unchanged->error}, weight);
        }
        emit(weight);
    }
    void probe() override { next_.to->probe(); }
};

class one_row_operator final : public row_operator {
  public:
    using row_operator::row_operator;
    void push(std::int64_t weight, std::size_t) override { emit(weight); }
    void start() override { push(1, 0); }
};

class compute_operator : public row_operator {
  public:
    explicit compute_operator(const operator_setup& setup) : row_operator(setup) {
        for (const auto& each : node_.assignments)
            values_.emplace_back(each.value);
    }

    void push(std::int64_t weight, std::size_t) override {
        if (!holds(weight)) return;
        for (std::size_t index = 0; index < values_.size(); ++index) {
            const auto value = values_[index].run(in_.row, evaluation());
            if (!value) return fail(value.error(), weight);
            in_.row[node_.assignments[index].into] = *value;
        }
        emit(weight);
    }

    void probe() override {
        for (std::size_t index = 0; index < values_.size(); ++index)
            in_.row[node_.assignments[index].into] =
                values_[index].run(in_.row, evaluation()).value_or(sql::null_datum());
        next_.to->probe();
    }

  private:
    std::vector<sql::row_expression> values_;
};

class expand_operator final : public compute_operator {
  public:
    using compute_operator::compute_operator;

    void push(std::int64_t weight, std::size_t) override {
        const auto done = run([&](std::span<const datum>, bool) -> result<void> {
            compute_operator::push(weight, 0);
            if (in_.event.error || in_.store.has_failed()) return refuse(node_.at, "stopped");
            return {};
        });
        if (!done) fail(done.error(), weight);
    }

    // The time may not depend on the function, which may have no rows.
    void probe() override {
        for (const auto& each : node_.assignments)
            in_.row[each.into] = sql::null_datum();
        next_.to->probe();
        if (in_.event.has_time) return;
        int probed = 0;
        (void)run([&](std::span<const datum>, bool) -> result<void> {
            compute_operator::probe();
            if (in_.event.has_time || ++probed > probed_rows_max) return refuse(node_.at, "");
            return {};
        });
    }

  private:
    static constexpr int probed_rows_max = 16;

    result<void> run(const sql::row_steps::visitor& visit) {
        const auto context = evaluation();
        return node_.expand.loops->run({in_.row, sql::row_trust::complete, context, visit});
    }
};

}  // namespace

operator_pointer make_scan(const operator_setup& setup) {
    return std::make_unique<scan_operator>(setup);
}
operator_pointer make_one_row(const operator_setup& setup) {
    return std::make_unique<one_row_operator>(setup);
}
operator_pointer make_compute(const operator_setup& setup) {
    return std::make_unique<compute_operator>(setup);
}
operator_pointer make_expand(const operator_setup& setup) {
    return std::make_unique<expand_operator>(setup);
}

void event_gate::push(std::int64_t weight, std::size_t) {
    constexpr auto rows_max = sql::row_steps::rows_max;
    if (weights_.size() >= rows_max)
        return fail({node_.at, fmt::format("one record yields more than {} rows", rows_max)}, 1);
    weights_.push_back(weight);
    for (const auto each : node_.needed)
        cells_.push_back(in_.row[each]);
}

void event_gate::release() {
    if (in_.event.error) weights_.clear();
    const auto* cell = cells_.data();
    for (const auto weight : weights_) {
        const data::arena::scope temporary(in_.memory);
        for (const auto each : node_.needed)
            in_.row[each] = *cell++;
        emit(weight);
    }
    cells_.clear();
    weights_.clear();
}

}  // namespace weir::transforms::views
