#include "transforms/views/operators/copies.hpp"

namespace weir::transforms::views {
namespace {

class grouping_operator final : public row_operator {
  public:
    explicit grouping_operator(const operator_setup& setup)
        : row_operator(setup), plan_(std::get<grouping_plan>(node_.details)) {}

    // The group of an empty set must exist without input, so it gets a row that nothing counts.
    void start() override {
        for (std::size_t set = 0; set < plan_.is_empty.size(); ++set) {
            in_.set_null(node_.needed);
            if (plan_.is_empty[set]) emit_set(set, 1);
        }
    }

    void push(std::int64_t weight, std::size_t) override {
        for (std::size_t set = 0; set < plan_.is_empty.size(); ++set) {
            in_.row[node_.into] = sql::boolean_datum(true);
            emit_set(set, weight);
        }
    }

    // The aggregate decides about the errors of a table's row. An event is rejected as a whole.
    const datum* failed_input(std::size_t side) const override {
        return node_.input().is_stream ? row_operator::failed_input(side) : nullptr;
    }

  private:
    void emit_set(std::size_t set, std::int64_t weight) {
        for (const auto& each : plan_.keys)
            in_.row[each.into] = each.is_grouped[set] ? in_.row[each.from] : sql::null_datum();
        for (const auto& each : plan_.numbers)
            in_.row[each.into] = sql::integer_datum(each.values[set]);
        emit(weight);
    }

    const grouping_plan& plan_;
};

class repeat_operator final : public row_operator {
  public:
    using row_operator::row_operator;

    void push(std::int64_t weight, std::size_t) override {
        const auto copies = in_.row[node_.group.front()].integer;
        if (copies > 0) emit(weight * copies);
    }
};

}  // namespace

operator_pointer make_grouping(const operator_setup& setup) {
    return std::make_unique<grouping_operator>(setup);
}

operator_pointer make_repeat(const operator_setup& setup) {
    return std::make_unique<repeat_operator>(setup);
}

void share_operator::push(std::int64_t weight, std::size_t) {
    std::string key;
    if (is_domain()) {
        in_.append_row(node_.group, key);
    } else {
        in_.append_key(node_.group, key);
    }
    in_.row[node_.into] = sql::text_datum(key);
    for (auto* each : readers) {
        // A reader may flush, and the join above then reads other rows of this side.
        const saved_slots saved(in_, node_.needed);
        const saved_doubt doubt(in_);
        in_.doubt = {};
        each->push(weight, 0);
    }
    emit(weight);
}

// A doubtful row only adds a value to a domain, but it would change a total.
const datum* share_operator::failed_input(std::size_t) const {
    if (!is_domain() && is_failed(in_.doubt)) return &in_.doubt;
    return in_.first_failed(node_.group);
}

bool share_operator::discards(std::size_t side, bool checks_nulls) {
    return is_domain() && row_operator::discards(side, checks_nulls);
}

}  // namespace weir::transforms::views
