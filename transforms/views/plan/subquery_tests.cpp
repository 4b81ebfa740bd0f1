#include "transforms/views/plan/subquery_tests.hpp"

#include <algorithm>

#include "transforms/sql/syntax/row_comparison.hpp"
#include "transforms/views/plan/correlation.hpp"
#include "transforms/views/plan/group_planner.hpp"
#include "transforms/views/plan/subquery_planning.hpp"

namespace weir::transforms::views {
namespace {

using sql::make_syntax;
using sql::node_kind;
using sql::syntax_node;

// Null for other operators.
const char* negated_sign(std::string_view sign) {
    constexpr const char* signs[] = {"=", "<", "<=", ">", ">=", "<>"};
    const auto* found = std::ranges::find(signs, sign);
    return found == std::end(signs) ? nullptr : signs[std::end(signs) - found - 1];
}

// Whether ANY or ALL depends only on the least and the greatest value of its subquery.
bool compares_with_extreme(const syntax_node& of) {
    const std::string_view equal = of.kind == node_kind::all_of ? "<>" : "=";
    return sql::is_comparison(of.text) && of.text != equal &&
           of.arguments.front().kind != node_kind::row;
}

class subquery_test {
  public:
    // ALL is NOT ANY with the opposite comparison.
    subquery_test(select_tree& tree, const syntax_node& of)
        : tree_(tree), of_(of), sign_(of.text), at_(of.at) {
        if (of.kind != node_kind::all_of) return;
        const auto* opposite = negated_sign(sign_);
        negates_ = opposite == nullptr;
        if (opposite != nullptr) sign_ = opposite;
    }

    // `is_reused`: the items get slots, so that nested tests do not multiply their expressions.
    result<void> bind_left(sql::binder& with, bool is_reused) {
        if (of_.kind == node_kind::exists) return {};
        const auto& written = of_.arguments.front();
        is_row_ = written.kind == node_kind::row;
        if (is_row_ && written.arguments.empty())
            return refuse(written.at, "cannot compare rows of zero length");
        for (const auto& each : is_row_ ? std::span(written.arguments) : std::span(&written, 1)) {
            auto value = with.bind(each);
            if (!value) return std::unexpected(value.error());
            if (is_reused && !value->arguments.empty()) {
                const auto place = tree_.slot_of(*value);
                if (!place) return std::unexpected(place.error());
                value = tree_.read_like(*place, *value);
            }
            left_.push_back(tree_.refer_to(std::move(*value)));
        }
        return {};
    }

    result<planned_select> plan_rows(select_use use) {
        const bool is_exists = of_.kind == node_kind::exists;
        auto select = *(is_exists ? of_ : of_.arguments[1]).select;
        if (is_exists && select.limit && select.limit->text == "1" && !select.offset)
            select.limit.reset();
        auto out = plan_select(tree_.all, std::move(select), &tree_.names, use);
        if (!out) return out;
        if (!is_exists) {
            auto fits = check_columns(*out, left_.size(), at_);
            return fits ? std::move(out) : std::unexpected(fits.error());
        }
        // EXISTS (SELECT a.id ...) needs no domain for a column that nothing reads.
        if (out->root->kind == plan_kind::compute)
            std::erase_if(out->root->assignments, [&](const assignment& each) {
                return out->outer.front().is_read_by(each.value);
            });
        return out;
    }

    // Of the left side with the current row of `inner`.
    result<expression> comparison(const planned_select& inner) {
        if (of_.kind == node_kind::exists) return tree_.plain.bind(truth("true"));
        auto sides = std::vector{left_.front(), right_of(inner).front()};
        if (is_row_)
            sides = {make_syntax(node_kind::row, at_, left_),
                     make_syntax(node_kind::row, at_, right_of(inner))};
        auto written = sql::expand_rows(make_syntax(node_kind::operation, at_, sides, sign_));
        if (!written) return std::unexpected(written.error());
        auto out = tree_.plain.bind(*written);
        if (out && out->type != sql::boolean_type) return refuse(at_, "ANY needs a comparison");
        if (!out || !negates_) return out;
        return bind_over(node_kind::logic_not, {tree_.refer_to(std::move(*out))});
    }

    // Whether a row of `inner` meets the condition; never null.
    result<expression> mark(planned_select& inner, result<expression> condition) {
        if (!condition) return condition;
        if (inner.is_correlated_total()) {
            auto holds = of_total(inner, std::move(*condition));
            if (!holds) return holds;
            return bind_over(node_kind::is_true, {tree_.refer_to(std::move(*holds))});
        }
        const auto join = join_subquery(tree_, inner, join_kind::mark, {*condition}, at_);
        if (!join) return std::unexpected(join.error());
        (*join)->clause = clause();
        (*join)->into = tree_.all.add_slot(sql::boolean_type, "", **join);
        return tree_.all.read((*join)->into, at_);
    }

    // ANY, with its nulls.
    result<expression> any() {
        const bool uses_extremes = compares_with_extreme(of_);
        auto inner = plan_rows(uses_extremes ? select_use::whole : select_use::existence);
        if (!inner) return std::unexpected(inner.error());
        auto compared = comparison(*inner);
        if (!compared) return compared;
        if (inner->is_correlated_total()) return of_total(*inner, std::move(*compared));
        if (uses_extremes) return any_by_extremes(*inner, *compared);
        auto found = mark(*inner, std::move(compared));
        if (!found) return found;
        if (is_row_) return any_of_rows(std::move(*found));
        inner = plan_rows(select_use::whole);
        if (!inner) return std::unexpected(inner.error());
        return with_nulls(*inner, add_total(tree_.all, *inner, at_), std::move(*found));
    }

    result<expression> bind_over(node_kind kind, std::vector<syntax_node> arguments) {
        return tree_.plain.bind(make_syntax(kind, at_, std::move(arguments)));
    }

    std::string_view clause() const { return of_.kind == node_kind::exists ? "EXISTS" : "IN"; }

  private:
    syntax_node truth(std::string text) const {
        return make_syntax(node_kind::boolean, at_, {}, std::move(text));
    }

    std::vector<syntax_node> right_of(const planned_select& inner) {
        std::vector<syntax_node> out;
        for (const auto& each : std::span(inner.columns).first(left_.size()))
            out.push_back(tree_.refer_to(each.value));
        return out;
    }

    syntax_node has_null(const std::vector<syntax_node>& items) const {
        auto out = make_syntax(node_kind::logic_or, at_, {truth("false")});
        for (const auto& each : items)
            out.arguments.push_back(make_syntax(node_kind::is_null, at_, {each}));
        return out;
    }

    result<expression> of_total(planned_select& inner, expression condition) {
        auto exists = join_total(tree_, inner, at_);
        if (!exists) return exists;
        return bind_over(node_kind::logic_and, {tree_.refer_to(std::move(*exists)),
                                                tree_.refer_to(std::move(condition))});
    }

    // found OR (is_unknown AND null)
    result<expression> or_unknown(expression found, syntax_node is_unknown) {
        const auto unknown =
            make_syntax(node_kind::logic_and, at_,
                        {std::move(is_unknown), make_syntax(node_kind::null, at_, {})});
        return bind_over(node_kind::logic_or, {tree_.refer_to(std::move(found)), unknown});
    }

    // Without a match, the result is null if the subquery has a row and either side has a null.
    result<expression> with_nulls(planned_select& inner, plan_node& total, expression found) {
        auto is_null = bind_over(node_kind::is_null, right_of(inner));
        if (!is_null) return is_null;
        const auto tested = tree_.all.compute(total.inputs.front(), std::move(*is_null));
        const auto some = add_aggregate(tree_.all, total, "bool_or", {tested});
        auto joined = join_value(tree_, inner, tree_.all.read(some, at_), at_);
        if (!joined) return joined;
        const auto has_null_row = tree_.refer_to(std::move(*joined));
        const auto has_row = make_syntax(node_kind::logic_not, at_, {has_null({has_null_row})});
        const auto meets_null =
            make_syntax(node_kind::logic_or, at_, {has_null(left_), has_null_row});
        return or_unknown(std::move(found),
                          make_syntax(node_kind::logic_and, at_, {has_row, meets_null}));
    }

    // The extremes are those of the values as the comparison has converted them.
    result<expression> any_by_extremes(planned_select& inner, const expression& compared) {
        auto& total = add_total(tree_.all, inner, at_);
        auto found = make_syntax(node_kind::logic_or, at_, {truth("false")});
        for (const auto& [function, sign] : {std::pair("max", '<'), std::pair("min", '>')}) {
            // A comparison with the literal null is a constant.
            if (!sign_.contains(sign) || compared.is_constant()) continue;
            auto test = compared;
            auto& value = test.arguments.back();
            const auto place = tree_.all.compute(total.inputs.front(), value);
            value = tree_.all.read(add_aggregate(tree_.all, total, function, {place}), at_);
            found.arguments.push_back(tree_.refer_to(std::move(test)));
        }
        auto is_found = bind_over(node_kind::is_true, {found});
        return is_found ? with_nulls(inner, total, std::move(*is_found)) : is_found;
    }

    // A comparison of rows can be null only if one of them has a null. So only those rows meet all
    // rows of the other side.
    result<expression> any_of_rows(expression found) {
        auto is_unknown = make_syntax(node_kind::logic_or, at_, {});
        for (const bool is_left : {false, true}) {
            auto inner = plan_rows(select_use::existence);
            if (!inner) return std::unexpected(inner.error());
            auto compared = comparison(*inner);
            if (!compared) return compared;
            auto guard = has_null(is_left ? left_ : right_of(*inner));
            if (is_left) {
                const auto key = tree_.all.compute(inner->root, *tree_.plain.bind(truth("true")));
                guard = make_syntax(node_kind::operation, at_,
                                    {guard, tree_.refer_to(tree_.all.read(key, at_))}, "=");
            }
            const auto is_null = make_syntax(node_kind::is_null, at_, {tree_.refer_to(*compared)});
            auto marked = mark(*inner, bind_over(node_kind::logic_and, {guard, is_null}));
            if (!marked) return marked;
            is_unknown.arguments.push_back(tree_.refer_to(std::move(*marked)));
        }
        return or_unknown(std::move(found), std::move(is_unknown));
    }

    select_tree& tree_;
    const syntax_node& of_;
    std::string sign_;
    int at_;
    bool negates_ = false;
    bool is_row_ = false;
    std::vector<syntax_node> left_;
};

}  // namespace

result<void> plan_semi_join(select_tree& tree, const syntax_node& of, join_kind kind,
                            sql::binder& with) {
    subquery_test test(tree, of);
    if (auto bound = test.bind_left(with, false); !bound) return bound;
    auto inner = test.plan_rows(&with == &tree.plain ? select_use::existence : select_use::whole);
    if (!inner) return std::unexpected(inner.error());
    auto condition = test.comparison(*inner);
    if (condition && inner->is_correlated_total()) {
        condition = test.mark(*inner, std::move(condition));
        if (condition && kind == join_kind::anti)
            condition = test.bind_over(node_kind::logic_not, {tree.refer_to(*condition)});
        if (condition) return tree.add_condition(std::move(*condition));
    }
    if (!condition) return std::unexpected(condition.error());
    const auto join = join_subquery(tree, *inner, kind, {std::move(*condition)}, of.at);
    if (!join) return std::unexpected(join.error());
    (*join)->clause = test.clause();
    return {};
}

result<expression> plan_exists(select_tree& tree, const syntax_node& of) {
    subquery_test test(tree, of);
    auto inner = test.plan_rows(select_use::existence);
    if (!inner) return std::unexpected(inner.error());
    return test.mark(*inner, test.comparison(*inner));
}

result<expression> plan_quantified(select_tree& tree, const syntax_node& of, sql::binder& with) {
    subquery_test test(tree, of);
    if (auto bound = test.bind_left(with, true); !bound) return std::unexpected(bound.error());
    auto out = test.any();
    if (!out || of.kind == node_kind::any_of) return out;
    return test.bind_over(node_kind::logic_not, {tree.refer_to(std::move(*out))});
}

}  // namespace weir::transforms::views
