#include "transforms/views/plan/subquery_planning.hpp"

#include "transforms/views/plan/conditions.hpp"
#include "transforms/views/plan/select_planning.hpp"

namespace weir::transforms::views {
namespace {

using sql::node_kind;

bool is_topic_subquery(const sql::syntax_node& of, node_kind kind) {
    return of.kind == kind && sql::topic_of(*of.select) != nullptr;
}

bool compares_with_subquery(const sql::syntax_node& of, node_kind kind) {
    return of.kind == kind && is_topic_subquery(of.arguments[1], node_kind::array_select);
}

result<expression> only_column(const planned_select& of, int at) {
    if (of.columns.size() != 1 || of.columns.front().kind != sql::column_kind::value)
        return refuse(at, "subquery must return only one column");
    return of.columns.front().value;
}

// Whether the value fails if all columns of `source` have failed.
bool always_reads(const plan& in, const expression& value, const plan_node& source) {
    using enum sql::expression_kind;
    const auto reads = [&](const expression& each) { return always_reads(in, each, source); };
    if (value.kind == column) {
        if (in.provides(source, value.index)) return true;
        const auto& computed = in.places[value.index].origin->assignments;
        const auto found = std::ranges::find(computed, value.index, &assignment::into);
        return found != computed.end() && reads(found->value);
    }
    if (value.kind == call || value.kind == cast)
        return std::ranges::any_of(value.arguments, reads);
    return (value.kind == coalesce || value.kind == case_when) && reads(value.arguments.front());
}

// EXISTS (...), or value IN (...).
result<void> plan_semi_join(select_tree& tree, const sql::syntax_node& of, join_kind kind,
                            sql::binder& with) {
    const bool is_in = of.kind == node_kind::any_of;
    auto value = is_in ? with.bind(of.arguments[0]) : expression();
    if (!value) return std::unexpected(value.error());
    auto select = *(is_in ? of.arguments[1] : of).select;
    if (!is_in && select.limit && select.limit->text == "1" && !select.offset) select.limit.reset();
    std::vector<expression> conditions;
    const bool may_correlate = tree.target == &tree.root && &with == &tree.plain;
    const auto inner = plan_select(tree.all, std::move(select), &tree.names,
                                   may_correlate ? &conditions : nullptr);
    if (!inner) return std::unexpected(inner.error());
    if (is_in) {
        auto equal = only_column(*inner, of.at);
        if (equal)
            equal = tree.plain.bind_call_of(
                of.text, of.at, sql::list_of(std::move(*value), std::move(*equal)), true);
        if (!equal) return std::unexpected(equal.error());
        if (equal->type != sql::boolean_type) return refuse(of.at, "ANY needs a comparison");
        conditions.push_back(std::move(*equal));
    }
    auto* const target = std::exchange(tree.target, &tree.root);
    auto& join = tree.add_join(*inner->root, kind, of.at);
    tree.target = target;
    join.clause = is_in ? "IN" : "EXISTS";
    for (auto& each : conditions) {
        if (auto valid = tree.check_value(each, join); !valid) return valid;
        add_join_condition(tree.all, join, std::move(each));
    }
    return {};
}

// 0: it reads no column; 1: all have their table's name; 2: one has not.
int unqualified_level(const sql::syntax_node& of) {
    int out = of.kind != node_kind::column ? 0 : of.names.size() > 1 ? 1 : 2;
    for (const auto& each : of.arguments)
        out = std::max(out, unqualified_level(each));
    return out;
}

}  // namespace

void note_equality(plan& in, const sql::syntax_node& condition) {
    const auto& sides = condition.arguments;
    if (condition.kind == node_kind::logic_and) {
        for (const auto& each : sides)
            note_equality(in, each);
    } else if (condition.kind == node_kind::operation && condition.text == "=") {
        in.may_hide_equality |=
            in.has_empty_input() &&
            unqualified_level(sides.front()) + unqualified_level(sides.back()) > 2;
    }
}

result<void> plan_condition(select_tree& tree, const sql::syntax_node& condition, sql::binder& with,
                            std::string_view what) {
    if (condition.kind == node_kind::logic_and) {
        for (const auto& each : condition.arguments) {
            if (auto planned = plan_condition(tree, each, with, what); !planned) return planned;
        }
        return {};
    }
    const bool is_negated = condition.kind == node_kind::logic_not;
    const auto& test = is_negated ? condition.arguments.front() : condition;
    const bool is_in = compares_with_subquery(test, node_kind::any_of);
    if ((is_in && is_negated) || compares_with_subquery(test, node_kind::all_of))
        return refuse(condition.at,
                      "NOT IN (SELECT ...) and ALL (SELECT ...) are not supported; use NOT EXISTS");
    if (is_in || is_topic_subquery(test, node_kind::exists))
        return plan_semi_join(tree, test, is_negated ? join_kind::anti : join_kind::semi, with);
    note_equality(tree.all, condition);
    auto bound = with.bind_as(condition, sql::boolean_type, what);
    if (!bound) return std::unexpected(bound.error());
    if (tree.correlated != nullptr && !tree.all.provides(*tree.root, *bound)) {
        tree.correlated->push_back(std::move(*bound));
        return {};
    }
    if (auto valid = tree.check_value(*bound, *tree.root); !valid) return valid;
    add_condition(tree.all, tree.root, std::move(*bound));
    return {};
}

result<expression> plan_scalar_subquery(select_tree& tree, const sql::syntax_node& of) {
    if (of.kind != node_kind::scalar_select)
        return refuse(of.at,
                      "this subquery is not supported: EXISTS and IN must be conditions of WHERE "
                      "that only AND combines");
    const auto inner = plan_select(tree.all, *of.select, &tree.names);
    if (!inner) return std::unexpected(inner.error());
    auto* source = inner->root;
    bool may_be_empty = false;
    while (source->kind == plan_kind::compute || source->kind == plan_kind::filter) {
        may_be_empty |= source->kind == plan_kind::filter;
        source = source->inputs.front();
    }
    const bool is_first_row = source->kind == plan_kind::rank && source->rank.into == no_slot &&
                              source->rank.limit - source->rank.offset <= 1;
    if (!source->group.empty() || (source->kind != plan_kind::aggregate && !is_first_row))
        return refuse(of.at,
                      "this subquery is not supported as a value: it must be an aggregate without "
                      "GROUP BY, or have LIMIT 1");
    auto value = only_column(*inner, of.at);
    if (!value) return value;
    // An error may take the place of the first row only if it is certain to reach the value.
    source->is_value = !is_first_row || (!may_be_empty && always_reads(tree.all, *value, *source));
    // With an inner join, a value that fails leaves the rows out instead of becoming null.
    tree.add_join(*inner->root, may_be_empty || is_first_row ? join_kind::left : join_kind::inner,
                  of.at);
    return value;
}

}  // namespace weir::transforms::views
