#include "transforms/views/plan/select_tree.hpp"

#include <algorithm>

#include "transforms/views/plan/subquery_planning.hpp"

namespace weir::transforms::views {
namespace {

// The binder folds every cast of a constant, except those of 'now' and 'today'.
bool reads_clock(const expression& of) {
    if (of.kind == sql::expression_kind::cast && of.arguments.front().is_constant() && !of.fails)
        return sql::category_of(of.type) == sql::type_category::datetime;
    return std::ranges::any_of(of.arguments, reads_clock);
}

}  // namespace

select_tree::select_tree(plan& into, sql::from_scope* outer, int level)
    : all(into),
      no_loops_(into.state.rows),
      names(into.state, steps_, outer, level),
      plain(names, into.state.constants) {
    names.subqueries = this;
}

select_tree::~select_tree() = default;

result<void> select_tree::check_value(const expression& value, const plan_node& source) const {
    if (!all.provides(source, value))
        return refuse(value.at,
                      "this correlated subquery is not supported: only the WHERE of EXISTS and IN "
                      "may read the outer query; write a join");
    if (!all.options.is_query && reads_clock(value))
        return refuse(value.at, "'now' and 'today' are not supported in a stateful transform");
    return {};
}

result<slot> select_tree::slot_of(expression value) {
    if (auto valid = check_value(value, **target); !valid) return std::unexpected(valid.error());
    if (value.kind == sql::expression_kind::column) return value.index;
    for (const auto& each : computed_) {
        if (each.target == target && sql::is_same_value(each.value, value)) return each.place;
    }
    if (*target != last_compute_)
        last_compute_ = &all.add_above(*target, plan_kind::compute, value.at);
    const auto out = all.assign(*last_compute_, value);
    computed_.push_back({std::move(value), out, target});
    return out;
}

result<slot> select_tree::slot_of(const sql::syntax_node& written, sql::binder& with) {
    auto value = with.bind(written);
    if (!value) return std::unexpected(value.error());
    return slot_of(std::move(*value));
}

void select_tree::move_values(plan_node** input) {
    for (auto& each : computed_)
        each.target = input;
}

plan_node& select_tree::add_join(plan_node& right, join_kind kind, int at) {
    auto& out = all.add_above(*target, plan_kind::join, at);
    out.inputs.push_back(&right);
    out.join.kind = kind;
    out.clause = "a join";
    return out;
}

expression select_tree::read_like(slot place, const expression& value) const {
    auto out = all.read(place, value.at);
    // COLLATE changes only the type.
    if (value.type == out.type) out.type = value.type;
    out.is_type_guessed = value.is_type_guessed;
    out.members = value.members;
    return out;
}

result<expression> select_tree::bind_topic_subquery(const sql::syntax_node& of) {
    return plan_scalar_subquery(*this, of);
}

}  // namespace weir::transforms::views
