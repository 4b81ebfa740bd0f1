#include "transforms/views/plan/join_order.hpp"

#include <algorithm>

#include "transforms/views/plan/conditions.hpp"
#include "transforms/views/plan/relations.hpp"

namespace weir::transforms::views {
namespace {

using expressions = std::vector<expression>;

// True at least where relation::is_one_row will be.
bool has_one_row_at_most(const plan_node& node) {
    if (node.kind == plan_kind::one_row) return true;
    if (node.kind == plan_kind::aggregate) return node.group.empty();
    if (node.kind == plan_kind::rank && node.group.empty() &&
        node.rank.function == rank_function::row_number && node.rank.limit - node.rank.offset <= 1)
        return true;
    if (node.inputs.empty() || node.kind == plan_kind::union_all || multiplies_rows(node))
        return false;
    return std::ranges::all_of(node.inputs, [](auto* each) { return has_one_row_at_most(*each); });
}

// `has` says whether the first side provides a slot.
bool equates_sides(const plan& in, const expression& condition, auto has, const plan_node& second) {
    if (comparison_of(condition) != "=") return false;
    for (std::size_t side = 0; side < 2; ++side) {
        const auto one = slots_read(condition.arguments[side]);
        const auto& two = condition.arguments[1 - side];
        if (!one.empty() && !slots_read(two).empty() && std::ranges::all_of(one, has) &&
            in.provides(second, two))
            return true;
    }
    return false;
}

bool lacks_equality(const plan& in, const plan_node& node) {
    if (node.kind != plan_kind::join) return false;
    const auto has = [&](slot each) { return in.provides(*node.inputs[0], each); };
    const auto equates = [&](const expression& each) {
        return equates_sides(in, each, has, *node.inputs[1]);
    };
    return std::ranges::none_of(node.conditions, equates) &&
           !has_one_row_at_most(*node.inputs[0]) && !has_one_row_at_most(*node.inputs[1]);
}

void add_terms(const expression& of, sql::expression_kind kind, expressions& to) {
    if (of.kind != kind) return to.push_back(of);
    for (const auto& each : of.arguments)
        add_terms(each, kind, to);
}

bool is_same_condition(const expression& one, const expression& two) {
    if (comparison_of(one) != "=" || comparison_of(two) != "=") return sql::is_same_value(one, two);
    return std::ranges::is_permutation(one.arguments, two.arguments, sql::is_same_value);
}

// The conditions that every branch of an OR has.
expressions common_terms(const expressions& conditions) {
    expressions out;
    for (const auto& condition : conditions) {
        if (condition.kind != sql::expression_kind::logic_or) continue;
        expressions branches;
        add_terms(condition, sql::expression_kind::logic_or, branches);
        expressions common;
        add_terms(branches.front(), sql::expression_kind::logic_and, common);
        for (const auto& branch : std::span(branches).subspan(1)) {
            expressions terms;
            add_terms(branch, sql::expression_kind::logic_and, terms);
            std::erase_if(common, [&](const expression& wanted) {
                return std::ranges::none_of(
                    terms, [&](const auto& each) { return is_same_condition(each, wanted); });
            });
        }
        std::ranges::move(common, std::back_inserter(out));
    }
    return out;
}

bool is_free_join(const plan_node& of) {
    return of.kind == plan_kind::join && of.join.kind == join_kind::inner && !of.join.is_correlated;
}

// Whether it handles each row of its first input by itself, and so commutes with inner joins.
bool is_row_step(const plan_node& of) {
    if (of.kind == plan_kind::join) return of.join.kind != join_kind::full;
    return of.kind == plan_kind::filter || of.kind == plan_kind::compute ||
           of.kind == plan_kind::expand || of.kind == plan_kind::share ||
           of.kind == plan_kind::clock || of.kind == plan_kind::window;
}

bool has_cross_join(const plan& in, const plan_node& node) {
    if (!is_row_step(node)) return false;
    return has_cross_join(in, *node.inputs[0]) ||
           (is_free_join(node) &&
            (lacks_equality(in, node) || has_cross_join(in, *node.inputs[1])));
}

// A tree of joins as its first item and the steps that follow it.
class join_chain {
  public:
    struct step {
        plan_node* node;
        plan_node* item;  // of a free join, its right side; otherwise null
    };

    join_chain(const plan& in, plan_node& top) : all_(in), first(flatten(top)) {
        std::ranges::move(common_terms(conditions), std::back_inserter(conditions));
    }

    // Keeps the written order as far as possible. False if a cross join remains.
    bool sort() {
        bool is_connected = true;
        for (auto next = steps.begin(); next != steps.end(); ++next) {
            const std::span done(steps.begin(), next);
            auto ready =
                std::find_if(next, steps.end(), [&](auto each) { return is_ready(each, done); });
            if (ready == steps.end()) {
                ready = next;
                is_connected &= next->item != nullptr && has_one_row_at_most(*next->item);
            }
            std::rotate(next, ready, ready + 1);
        }
        return is_connected;
    }

  private:
    const plan& all_;

  public:
    std::vector<step> steps;
    expressions conditions;  // of the free joins
    plan_node* first;

  private:
    plan_node* flatten(plan_node& node) {
        if (!is_row_step(node)) return &node;
        auto* out = flatten(*node.inputs[0]);
        const auto index = steps.size();
        steps.push_back({&node, nullptr});
        if (!is_free_join(node)) return out;
        std::ranges::copy(node.conditions, std::back_inserter(conditions));
        auto* item = node.inputs[1];
        if (has_cross_join(all_, *item)) item = flatten(*item);
        steps[index].item = item;
        return out;
    }

    bool adds(const step& of, slot wanted) const {
        const auto* right = of.item != nullptr           ? of.item
                            : of.node->inputs.size() > 1 ? of.node->inputs[1]
                                                         : nullptr;
        return all_.places[wanted].origin == of.node ||
               (right != nullptr && all_.provides(*right, wanted));
    }

    bool is_ready(const step& next, std::span<const step> done) const {
        const auto has = [&](slot wanted) {
            return all_.provides(*first, wanted) ||
                   std::ranges::any_of(done, [&](const step& each) { return adds(each, wanted); });
        };
        if (next.item == nullptr)
            return std::ranges::all_of(slots_read(*next.node),
                                       [&](slot each) { return adds(next, each) || has(each); });
        return std::ranges::any_of(conditions, [&](const expression& each) {
            return equates_sides(all_, each, has, *next.item);
        });
    }
};

void reorder(plan& in, plan_node*& place) {
    join_chain chain(in, *place);
    chain.sort();
    place = chain.first;
    order_joins(in, place);
    for (auto [node, item] : chain.steps) {
        node->inputs[0] = std::exchange(place, node);
        if (item != nullptr) {
            node->inputs[1] = item;
            node->conditions.clear();
        }
        if (node->inputs.size() > 1) order_joins(in, node->inputs[1]);
    }
    for (auto& each : chain.conditions)
        add_condition(in, place, std::move(each));
}

void add_common_terms(plan& in, plan_node& node) {
    if (!lacks_equality(in, node)) return;
    for (auto& each : common_terms(node.conditions))
        add_join_condition(in, node, std::move(each));
}

}  // namespace

void order_joins(plan& in, plan_node*& place) {
    if (is_free_join(*place) && has_cross_join(in, *place)) {
        reorder(in, place);
        for (auto* each = place; is_row_step(*each); each = each->inputs[0])
            add_common_terms(in, *each);
        return;
    }
    add_common_terms(in, *place);
    for (auto& each : place->inputs)
        order_joins(in, each);
}

bool can_order_joins(const plan& in, plan_node& node) {
    if (is_free_join(node)) return !has_cross_join(in, node) || join_chain(in, node).sort();
    return node.inputs.empty() || can_order_joins(in, *node.inputs.front());
}

}  // namespace weir::transforms::views
