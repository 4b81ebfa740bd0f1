#include "transforms/views/plan/correlation.hpp"

#include <algorithm>

#include "transforms/views/plan/conditions.hpp"
#include "transforms/views/plan/join_order.hpp"

namespace weir::transforms::views {
namespace {

using expressions = std::vector<expression>;

bool has_groups(const plan_node& of) {
    return of.kind == plan_kind::aggregate || of.kind == plan_kind::rank ||
           of.kind == plan_kind::over;
}

bool only_filters_rows(const plan_node& of) {
    return of.kind == plan_kind::filter ||
           (of.kind == plan_kind::join && of.join.kind == join_kind::inner);
}

// Whether it works on the rows of all outer values at once, given a key that tells them apart.
bool takes_outer_key(const plan_node& of, const plan_node* total) {
    if (of.kind == plan_kind::aggregate) return !of.group.empty() || &of == total;
    if (of.kind == plan_kind::join) return of.join.kind != join_kind::full;
    return of.kind != plan_kind::session && !has_empty_set(of);
}

// Removes the conditions with parameters from a subquery, so that its join can test them.
class equality_lifting {
  public:
    equality_lifting(plan& in, const outer_values& outer, const plan_node* total)
        : all_(in), outer_(outer), total_(total) {}

    bool is_possible(const plan_node& node) {
        if (!outer_.is_read_within(node)) return true;
        if (!takes_outer_key(node, total_)) return false;
        if (outer_.is_read_by(node) && !only_filters_rows(node)) return false;
        for (const auto& each : node.conditions) {
            if (!outer_.is_read_by(each) || has_only_parameters(each)) continue;
            if (!inner_side(each)) return false;
            ++equalities;
        }
        if (node.inputs.size() > 1 && outer_.is_read_within(*node.inputs[1])) return false;
        return is_possible(*node.inputs.front());
    }

    void lift(plan_node*& place) {
        auto& node = *place;
        if (!outer_.is_read_within(node)) return;
        lift(node.inputs.front());
        if (has_groups(node)) add_slots(node.group, keys_);
        for (auto& each : std::exchange(node.conditions, {})) {
            const bool is_lifted = outer_.is_read_by(each);
            if (const auto side = is_lifted ? inner_side(each) : std::nullopt) {
                auto& value = each.arguments[*side];
                keys_.push_back(all_.compute(place, value));
                if (value.kind != sql::expression_kind::column)
                    value = all_.read(keys_.back(), value.at);
            }
            (is_lifted ? lifted : node.conditions).push_back(std::move(each));
        }
    }

    std::size_t equalities = 0;
    expressions lifted;

  private:
    bool has_only_parameters(const expression& value) const {
        return std::ranges::all_of(slots_read(value),
                                   [&](slot each) { return outer_.is_parameter(each); });
    }

    std::optional<std::size_t> inner_side(const expression& condition) const {
        if (comparison_of(condition) != "=" || has_only_parameters(condition)) return std::nullopt;
        for (std::size_t side = 0; side < 2; ++side) {
            if (!outer_.is_read_by(condition.arguments[side]) &&
                has_only_parameters(condition.arguments[1 - side]))
                return side;
        }
        return std::nullopt;
    }

    plan& all_;
    const outer_values& outer_;
    const plan_node* total_;
    slots keys_;
};

// Puts the domain below all nodes that read parameters. Each function returns the domain's key.
class domain_supply {
  public:
    domain_supply(select_tree& tree, planned_select& inner, plan_node& share)
        : tree_(tree), all_(tree.all), inner_(inner), share_(share) {}

    result<slot> supply(plan_node*& place, outer_values& outer) {
        auto& node = *place;
        if (&node == inner_.united) return supply_sides(node);
        const bool is_above_union = inner_.united != nullptr && &outer == &inner_.outer.front();
        if (!is_above_union && !outer.is_read_within(node)) return join_domain(place, outer);
        if (!takes_outer_key(node, inner_.total))
            return refuse_correlation(node.at,
                                      "in a FULL JOIN, a session, or below a grand total that "
                                      "yields several rows");
        const bool is_right = node.inputs.size() > 1 && outer.is_read_within(*node.inputs[1]);
        if (is_right && (!only_filters_rows(node) || node.join.has_domain ||
                         outer.is_read_within(*node.inputs[0])))
            return refuse_correlation(node.at, "on this side of a join; write it as a subquery");
        auto key = supply(node.inputs[is_right ? 1 : 0], outer);
        if (!key) return key;
        if (has_groups(node)) add_slots(node.group, {*key});
        if (only_filters_rows(node)) {
            for (auto& each : std::exchange(node.conditions, {}))
                add_condition(all_, place, std::move(each));
        }
        return key;
    }

  private:
    result<slot> supply_sides(plan_node& node) {
        const auto out = all_.add_slot(all_.places[share_.into].type.is, "", node);
        for (std::size_t side = 0; side < 2; ++side) {
            auto& compute = *node.inputs[side];
            auto key = supply(compute.inputs.front(), inner_.outer[side + 1]);
            if (!key) return key;
            compute.assignments.push_back({out, all_.read(*key)});
        }
        return out;
    }

    result<slot> join_domain(plan_node*& place, outer_values& outer) {
        auto* domain = &outer.leaf(share_.at);
        for (auto& each : domain->assignments) {
            if (auto adopted = tree_.adopt(each.value); !adopted)
                return std::unexpected(adopted.error());
            if (auto valid = tree_.check_value(each.value, share_); !valid)
                return std::unexpected(valid.error());
            add_slots(share_.group, {each.value.index});
        }
        std::get<share_plan>(share_.details).readers.push_back(domain);
        const auto key = all_.assign(*domain, all_.read(share_.into));
        all_.add_above(domain, plan_kind::aggregate, share_.at).group = {key};
        if (place->kind != plan_kind::one_row) {
            auto& join = all_.add_above(domain, plan_kind::join, share_.at);
            join.inputs.push_back(place);
            join.clause = "a join";
        }
        place = domain;
        return key;
    }

    select_tree& tree_;
    plan& all_;
    planned_select& inner_;
    plan_node& share_;
};

// Returns the condition of the join.
result<expression> add_domain(select_tree& tree, planned_select& inner, plan_node*& root, int at) {
    auto& all = tree.all;
    auto& outer = inner.outer.front();
    // Within the subquery they join the domain by a key; above it, they would follow a cross join.
    for (auto& each : std::exchange(inner.correlated, {})) {
        auto taken = each;
        if (outer.take(taken)) {
            add_condition(all, root, std::move(taken));
        } else {
            inner.correlated.push_back(std::move(each));
        }
    }
    auto& share = all.add_above(*tree.target, plan_kind::share, at);
    share.details = share_plan{.is_domain = true};
    share.into = all.add_slot({sql::type_id::bytea}, "", share);
    const auto key = domain_supply(tree, inner, share).supply(root, outer);
    if (!key) return std::unexpected(key.error());
    return tree.plain.bind_call_of("=", at, {all.read(share.into, at), all.read(*key, at)}, true);
}

struct subquery_link {
    expressions conditions;
    bool has_domain = false;
};

// `root` is that of `inner`, or its total.
result<subquery_link> decorrelate(select_tree& tree, planned_select& inner, plan_node*& root,
                                  int at) {
    const auto& outer = inner.outer.front();
    equality_lifting lifting(tree.all, outer, inner.total);
    subquery_link out;
    // In b.k = a.k AND c.k = a.k, only the domain connects b and c.
    out.has_domain =
        inner.united != nullptr || !lifting.is_possible(*root) ||
        (lifting.equalities + inner.correlated.size() > 1 && !can_order_joins(tree.all, *root));
    if (out.has_domain) {
        auto equal = add_domain(tree, inner, root, at);
        if (!equal) return std::unexpected(equal.error());
        out.conditions.push_back(std::move(*equal));
    } else {
        lifting.lift(root);
    }
    std::ranges::move(lifting.lifted, std::back_inserter(inner.correlated));
    for (auto& each : inner.correlated) {
        if (!outer.give_back(each)) return refuse_correlation(each.at, "in this nested subquery");
        if (auto adopted = tree.adopt(each); !adopted) return std::unexpected(adopted.error());
        out.conditions.push_back(std::move(each));
    }
    return out;
}

result<plan_node*> add_subquery_join(select_tree& tree, plan_node& right, join_kind kind,
                                     subquery_link link, int at) {
    auto& join = tree.add_join(right, kind, at);
    join.join.is_correlated = true;
    join.join.has_domain = link.has_domain;
    for (auto& each : link.conditions) {
        if (auto added = tree.add_join_condition(join, std::move(each)); !added)
            return std::unexpected(added.error());
    }
    return &join;
}

// Without a group, a count is 0 and all other aggregates are null.
void count_missing_groups(plan& all, plan_node& total, plan_node*& place) {
    auto& compute = all.add_above(place, plan_kind::compute, total.at);
    for (auto& each : total.aggregates) {
        if (each.method != aggregate_method::count) continue;
        const auto is = each.call.result;
        const auto shown = std::exchange(each.into, all.add_slot(is, "", total));
        all.places[shown].origin = &compute;
        const auto zero = sql::constant_expression(is, each.at, sql::integer_datum(0));
        compute.assignments.push_back(
            {shown, sql::expression_over(sql::expression_kind::coalesce, is, each.at,
                                         {all.read(each.into), zero})});
    }
}

// Makes a node above a total work on the outer rows. What would drop a row goes to `having`.
result<void> move_above_join(select_tree& tree, const outer_values& outer, plan_node& node,
                             expressions& having) {
    const bool keeps_row = node.kind == plan_kind::rank && node.rank.into == no_slot &&
                           node.rank.limit > 0 && node.rank.offset == 0;
    if (keeps_row || node.clause == "DISTINCT") {
        node.kind = plan_kind::compute;
        node.group.clear();
        node.rank = {};
    }
    std::vector<expression*> values;
    values.reserve(node.conditions.size() + node.assignments.size());
    for (auto& each : node.conditions)
        values.push_back(&each);
    for (auto& each : node.assignments)
        values.push_back(&each.value);
    for (auto* each : values) {
        if (!outer.give_back(*each)) return refuse_correlation(each->at, "in this nested subquery");
        if (auto adopted = tree.adopt(*each); !adopted) return adopted;
    }
    if (has_groups(node) || node.kind == plan_kind::expand || outer.is_read_by(node))
        return refuse_correlation(node.at, "with this clause after an aggregate without GROUP BY");
    if (node.kind == plan_kind::filter || (only_filters_rows(node) && !node.join.is_correlated))
        std::ranges::move(std::exchange(node.conditions, {}), std::back_inserter(having));
    if (node.join.kind == join_kind::semi || node.join.kind == join_kind::anti) {
        having.push_back(tree.all.read(node.into = tree.all.add_slot(sql::boolean_type, "", node)));
        if (std::exchange(node.join.kind, join_kind::mark) == join_kind::anti)
            having.back() = sql::expression_over(sql::expression_kind::logic_not, sql::boolean_type,
                                                 node.at, {having.back()});
    }
    return {};
}

}  // namespace

result<plan_node*> join_subquery(select_tree& tree, planned_select& inner, join_kind kind,
                                 expressions conditions, int at) {
    const bool is_correlated = inner.is_correlated();
    auto link = is_correlated ? decorrelate(tree, inner, inner.root, at) : subquery_link();
    if (!link) return std::unexpected(link.error());
    std::ranges::move(conditions, std::back_inserter(link->conditions));
    auto out = add_subquery_join(tree, *inner.root, kind, std::move(*link), at);
    if (out) (*out)->join.is_correlated = is_correlated;
    return out;
}

result<expression> join_total(select_tree& tree, planned_select& inner, int at) {
    expressions having;
    auto* place = &inner.root;
    for (; *place != inner.total; place = &(*place)->inputs.front()) {
        if (auto moved = move_above_join(tree, inner.outer.front(), **place, having); !moved)
            return std::unexpected(moved.error());
    }
    auto link = decorrelate(tree, inner, *place, at);
    if (!link) return std::unexpected(link.error());
    const auto join = add_subquery_join(tree, **place, join_kind::left, std::move(*link), at);
    if (!join) return std::unexpected(join.error());
    *place = *join;
    count_missing_groups(tree.all, *inner.total, *place);
    *tree.target = inner.root;
    if (having.empty())
        return sql::constant_expression(sql::boolean_type, at, sql::boolean_datum(true));
    having.push_back(sql::constant_expression(sql::boolean_type, at, sql::boolean_datum(true)));
    return sql::expression_over(sql::expression_kind::is_true, sql::boolean_type, at,
                                {sql::expression_over(sql::expression_kind::logic_and,
                                                      sql::boolean_type, at, std::move(having))});
}

result<void> start_with(select_tree& tree, planned_select& inner, int at) {
    tree.root = inner.root;
    if (!inner.is_correlated()) return {};
    tree.root = &tree.all.add_leaf(plan_kind::one_row, at);
    if (inner.is_correlated_total()) {
        auto exists = join_total(tree, inner, at);
        return exists ? tree.add_condition(std::move(*exists)) : std::unexpected(exists.error());
    }
    auto link = decorrelate(tree, inner, inner.root, at);
    if (!link) return std::unexpected(link.error());
    if (link->has_domain) {
        const auto join = add_subquery_join(tree, *inner.root, join_kind::inner, *link, at);
        return join ? result<void>() : std::unexpected(join.error());
    }
    tree.root = inner.root;
    for (auto& each : link->conditions) {
        if (auto added = tree.add_condition(std::move(each)); !added) return added;
    }
    return {};
}

}  // namespace weir::transforms::views
