#include "transforms/views/plan/select_tree.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/plan/clock_planning.hpp"
#include "transforms/views/plan/conditions.hpp"
#include "transforms/views/plan/subquery_planning.hpp"
#include "transforms/views/plan/subquery_tests.hpp"

namespace weir::transforms::views {
namespace {

// The binder folds every cast of a constant, except those of 'now' and 'today'.
bool reads_clock(const expression& of) {
    if (of.kind == sql::expression_kind::cast && of.arguments.front().is_constant() && !of.fails)
        return sql::category_of(of.type) == sql::type_category::datetime;
    return std::ranges::any_of(of.arguments, reads_clock);
}

}  // namespace

select_tree::select_tree(plan& into, sql::from_scope* visible, int level)
    : all(into),
      outer(into),
      enclosing_(std::exchange(into.state.innermost, this)),
      no_loops_(into.state.rows),
      names(into.state, steps_, visible, level),
      plain(names, into.state.constants) {
    names.subqueries = this;
}

select_tree::~select_tree() {
    all.state.innermost = enclosing_;
}

result<void> select_tree::check_value(const expression& value, const plan_node& source) const {
    const auto is_known = [&](slot each) {
        return outer.is_parameter(each) || all.provides(source, each);
    };
    if (!std::ranges::all_of(slots_read(value), is_known))
        return refuse(value.at,
                      "LATERAL cannot read this item of FROM, because brackets or a RIGHT or FULL "
                      "JOIN are between them");
    if (all.options.is_query) return {};
    if (reads_clock(value))
        return refuse(value.at,
                      "'now' and 'today' are not supported in a stateful transform; compare with "
                      "now() or current_date");
    if (!reads_now(value)) return {};
    if (auto fits = all.check_size(value.at); !fits) return fits;
    return refuse(value.at,
                  "in a stateful transform, the clock must stand alone on one side of a "
                  "comparison, as in created_at > now() - interval '30 days'");
}

result<void> select_tree::add_condition(expression condition) {
    if (!all.options.is_query) plan_clock_tests(all, root, condition, false);
    if (auto valid = check_value(condition, *root); !valid) return valid;
    views::add_condition(all, root, std::move(condition));
    return {};
}

result<void> select_tree::add_join_condition(plan_node& join, expression condition) {
    auto* place = &join;
    if (!all.options.is_query) plan_clock_tests(all, place, condition, true);
    if (auto valid = check_value(condition, join); !valid) return valid;
    views::add_join_condition(all, join, std::move(condition));
    return {};
}

result<void> select_tree::adopt(expression& value) {
    if (!outer.take(value)) return refuse_correlation(value.at, "in this nested subquery");
    if (!grouped_slot || target != &root) return {};
    for (const auto each : slots_read(value)) {
        if (grouped_slot(each) != no_slot) continue;
        return refuse(value.at,
                      fmt::format("subquery uses ungrouped column \"{}\" from outer query",
                                  all.places[each].name));
    }
    if (replace_slots(value, grouped_slot)) return {};
    return refuse_correlation(value.at, "in this nested subquery");
}

bool select_tree::take_outer(expression& value) {
    const auto is_outer = [&](slot each) { return outer.is_outer(each); };
    return !keeps_outer && std::ranges::any_of(slots_read(value), is_outer) && outer.take(value);
}

sql::syntax_node select_tree::refer_to(expression value) {
    const int at = value.at;
    return names.reference_to({.value = std::move(value)}, at);
}

// A parameter is copied, so that only expressions read parameters.
result<slot> select_tree::slot_of(expression value) {
    if (!all.options.is_query) plan_clock_tests(all, *target, value, false);
    if (auto valid = check_value(value, **target); !valid) return std::unexpected(valid.error());
    if (value.kind == sql::expression_kind::column && !outer.is_parameter(value.index))
        return value.index;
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

result<slot> select_tree::compared_slot(const sql::syntax_node& written, sql::binder& with,
                                        std::string_view use) {
    auto value = with.bind(written);
    if (!value) return std::unexpected(value.error());
    names.note_call(use, {&*value, 1});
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
    const bool kept_outer = std::exchange(keeps_outer, false);
    auto out = plan_scalar_subquery(*this, of);
    keeps_outer = kept_outer;
    return out;
}

result<expression> select_tree::bind_topic_comparison(const sql::syntax_node& of,
                                                      sql::binder& with) {
    const bool kept_outer = std::exchange(keeps_outer, false);
    auto out = plan_quantified(*this, of, with);
    keeps_outer = kept_outer;
    return out;
}

}  // namespace weir::transforms::views
