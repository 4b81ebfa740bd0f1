#include "transforms/views/operators/clock.hpp"

#include <algorithm>

namespace weir::transforms::views {
namespace {

// Rows are stored in the order of their values, so a step reads only those between the stored limit
// and the present one. A limit that changes no row is not stored, so a quiet view writes nothing.
class clock_operator final : public row_operator {
  public:
    explicit clock_operator(const operator_setup& setup)
        : row_operator(setup),
          plan_(std::get<clock_plan>(node_.details)),
          limit_value_(plan_.limit),
          stored_(passed_slots(*in_.running, node_)),
          rows_(prefix_ + 'r'),
          limit_(in_.store.get(prefix_ + 'l').value_or(null_form)) {}

    const datum* failed_input(std::size_t) const override { return nullptr; }

    void start() override { store_limit(present_limit()); }

    void push(std::int64_t weight, std::size_t) override {
        // The error becomes the result, whose reader may not need it.
        if (const auto* failed = in_.first_failed(node_.group)) [[unlikely]] {
            in_.row[node_.into] = *failed;
            return emit(weight);
        }
        key_ = rows_;
        in_.append_key(node_.group, key_);
        const auto row_at = key_.size();
        in_.append_row(stored_, key_);
        in_.append_doubt(key_);
        const counted_row row{key_, row_at, weight};
        add_counted(in_.store, row, in_.is_damaged);
        in_.row[node_.into] = compared(row, limit_);
        emit(weight);
    }

    // Also before an event is looked up in these rows.
    void flush() override {
        auto limit = present_limit();
        if (limit == limit_) return;
        const bool has_null = limit == null_form || limit_ == null_form;
        range_scan rows(in_.store, {rows_ + (has_null ? "" : std::min(limit, limit_)),
                                    rows_ + std::max(limit, limit_)});
        bool has_changed = false;
        while (const auto* each = rows.next()) {
            const auto row = read_counted(*each, in_.is_damaged);
            const std::array results = {compared(row, limit_), compared(row, limit)};
            if (results[0].is_null == results[1].is_null &&
                results[0].integer == results[1].integer)
                continue;
            has_changed = true;
            const data::arena::scope temporary(in_.memory);
            const saved_doubt saved(in_);
            in_.read_row(stored_, row.row());
            for (std::size_t index = 0; index < 2; ++index) {
                in_.row[node_.into] = results[index];
                emit(index == 0 ? -row.count : row.count);
            }
        }
        if (has_changed) store_limit(std::move(limit));
    }

  private:
    // It sorts after all other values.
    static constexpr std::string_view null_form = "\xff";

    std::string present_limit() {
        if (!in_.now_us) return limit_;
        const data::arena::scope temporary(in_.memory);
        const auto value = limit_value_.run({}, {.memory = in_.memory, .now_us = *in_.now_us});
        if (!value) {
            in_.clock_error = value.error();
            return limit_;
        }
        std::string out;
        append_ordered(*value, {plan_.limit.type}, {}, in_.memory, out);
        return out;
    }

    void store_limit(std::string limit) {
        limit_ = std::move(limit);
        in_.store.put(prefix_ + 'l', limit_);
    }

    datum compared(const counted_row& row, std::string_view limit) const {
        const auto value = row.key.substr(0, row.row_at).substr(std::min(rows_.size(), row.row_at));
        if (value == null_form || limit == null_form) return sql::null_datum();
        const auto order = value.compare(limit);
        return sql::boolean_datum(plan_.sign.contains(order < 0 ? '<' : order > 0 ? '>' : '='));
    }

    const clock_plan& plan_;
    sql::row_expression limit_value_;
    slots stored_;
    std::string rows_;
    std::string limit_;
    std::string key_;
};

}  // namespace

operator_pointer make_clock(const operator_setup& setup) {
    return std::make_unique<clock_operator>(setup);
}

}  // namespace weir::transforms::views
