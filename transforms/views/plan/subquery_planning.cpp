#include "transforms/views/plan/subquery_planning.hpp"

#include "transforms/views/plan/correlation.hpp"
#include "transforms/views/plan/group_planner.hpp"
#include "transforms/views/plan/subquery_tests.hpp"

namespace weir::transforms::views {
namespace {

using sql::node_kind;

bool is_topic_subquery(const sql::syntax_node& of, node_kind kind) {
    return of.kind == kind && sql::topic_of(*of.select) != nullptr;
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

// 0: it reads no column; 1: all have their table's name; 2: one has not.
int unqualified_level(const sql::syntax_node& of) {
    int out = of.kind != node_kind::column ? 0 : of.names.size() > 1 ? 1 : 2;
    for (const auto& each : of.arguments)
        out = std::max(out, unqualified_level(each));
    return out;
}

// The aggregate or the LIMIT that leaves one row at most.
struct single_row {
    plan_node* source = nullptr;
    bool is_filtered = false;
};

single_row single_row_of(const planned_select& of) {
    single_row out{of.root};
    while (out.source->kind == plan_kind::compute || out.source->kind == plan_kind::filter) {
        out.is_filtered |= out.source->kind == plan_kind::filter;
        out.source = out.source->inputs.front();
    }
    const auto& node = *out.source;
    const bool is_first_row = node.kind == plan_kind::rank && node.rank.into == no_slot &&
                              node.rank.limit - node.rank.offset <= 1;
    return node.group.empty() && (node.kind == plan_kind::aggregate || is_first_row) ? out
                                                                                     : single_row();
}

// Any row of the subquery gives the value, and a second one is an error.
result<expression> expect_one_row(select_tree& tree, planned_select& inner, const expression& value,
                                  int at) {
    auto& total = add_total(tree.all, inner, at);
    const auto count = add_aggregate(tree.all, total, "count", {});
    const auto first = tree.read_like(add_aggregate(tree.all, total, "min", {value.index}), value);
    auto is_only = tree.plain.bind_call_of("(only row)", at, {tree.all.read(count, at)});
    return is_only ? only_where(std::move(*is_only), first) : is_only;
}

result<expression> collect_rows(select_tree& tree, planned_select& inner, const expression& value,
                                int at) {
    if (value.type.is_array) return refuse(at, "nested arrays are not supported");
    auto& total = add_total(tree.all, inner, at);
    const auto items =
        tree.all.read(add_aggregate(tree.all, total, "array_agg", {value.index}), at);
    return sql::expression_over(
        sql::expression_kind::coalesce, items.type, at,
        {items, sql::constant_expression(items.type, at, sql::array_datum({}))});
}

}  // namespace

void note_equality(plan& in, const sql::syntax_node& condition) {
    const auto& sides = condition.arguments;
    if (condition.kind == node_kind::logic_and || condition.kind == node_kind::logic_or) {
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
    const bool is_in = !is_negated && test.kind == node_kind::any_of &&
                       is_topic_subquery(test.arguments[1], node_kind::array_select);
    if (is_in || is_topic_subquery(test, node_kind::exists))
        return plan_semi_join(tree, test, is_negated ? join_kind::anti : join_kind::semi, with);
    note_equality(tree.all, condition);
    tree.keeps_outer = tree.correlated != nullptr;
    auto bound = with.bind_as(condition, sql::boolean_type, what);
    tree.keeps_outer = false;
    if (!bound) return std::unexpected(bound.error());
    if (tree.correlated == nullptr || tree.all.provides(*tree.root, *bound))
        return tree.add_condition(std::move(*bound));
    tree.correlated->push_back(std::move(*bound));
    return {};
}

result<expression> join_value(select_tree& tree, planned_select& inner, expression value, int at) {
    if (inner.is_correlated_total()) {
        auto exists = join_total(tree, inner, at);
        if (!exists || exists->is_constant()) return exists ? value : exists;
        return only_where(std::move(*exists), std::move(value));
    }
    const auto [source, is_filtered] = single_row_of(inner);
    const bool is_first_row = source->kind == plan_kind::rank;
    // An error may take the place of the first row only if it is certain to reach the value.
    source->is_value = !inner.is_correlated() &&
                       (!is_first_row || (!is_filtered && always_reads(tree.all, value, *source)));
    // With an inner join, a value that fails leaves the rows out instead of becoming null.
    const bool may_be_empty = is_filtered || is_first_row || inner.is_correlated();
    const auto join =
        join_subquery(tree, inner, may_be_empty ? join_kind::left : join_kind::inner, {}, at);
    if (!join) return std::unexpected(join.error());
    return value;
}

result<expression> plan_scalar_subquery(select_tree& tree, const sql::syntax_node& of) {
    if (of.kind == node_kind::exists) return plan_exists(tree, of);
    auto inner = plan_select(tree.all, *of.select, &tree.names);
    if (!inner) return std::unexpected(inner.error());
    if (auto fits = check_columns(*inner, 1, of.at); !fits) return std::unexpected(fits.error());
    result<expression> value = inner->columns.front().value;
    if (of.kind == node_kind::array_select) {
        value = collect_rows(tree, *inner, *value, of.at);
    } else if (!inner->is_correlated_total() && single_row_of(*inner).source == nullptr) {
        value = expect_one_row(tree, *inner, *value, of.at);
    }
    return value ? join_value(tree, *inner, std::move(*value), of.at) : value;
}

}  // namespace weir::transforms::views
