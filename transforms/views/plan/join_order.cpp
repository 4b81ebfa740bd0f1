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

// The two functions say whether a side provides a slot.
bool equates_sides(const expression& condition, auto has_first, auto has_second) {
    if (comparison_of(condition) != "=") return false;
    for (std::size_t side = 0; side < 2; ++side) {
        const auto one = slots_read(condition.arguments[side]);
        const auto two = slots_read(condition.arguments[1 - side]);
        if (!one.empty() && !two.empty() && std::ranges::all_of(one, has_first) &&
            std::ranges::all_of(two, has_second))
            return true;
    }
    return false;
}

bool lacks_equality(const plan& in, const plan_node& node) {
    if (node.kind != plan_kind::join) return false;
    const auto provider = [&](std::size_t side) {
        return [&, side](slot each) { return in.provides(*node.inputs[side], each); };
    };
    const auto equates = [&](const expression& each) {
        return equates_sides(each, provider(0), provider(1));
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

void add_common_terms(plan& in, plan_node& node) {
    if (!lacks_equality(in, node)) return;
    for (auto& each : common_terms(node.conditions))
        add_join_condition(in, node, std::move(each));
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

struct join_step {
    plan_node* node;
    plan_node* item = nullptr;                // of a free join, its right side
    std::vector<plan_node*> extensions = {};  // steps that read only that item
};

// A tree of joins as its first item and the steps that follow it.
class join_chain {
  public:
    join_chain(const plan& in, plan_node& top) : all_(in) {
        first_ = flatten(top);
        std::ranges::move(common_terms(conditions_), std::back_inserter(conditions_));
    }

    // Keeps the written order as far as possible. False if a cross join remains.
    bool sort() {
        bool is_connected = true;
        for (auto next = steps_.begin(); next != steps_.end(); ++next) {
            const std::span done(steps_.begin(), next);
            auto ready = std::find_if(next, steps_.end(),
                                      [&](const auto& each) { return is_ready(each, done); });
            if (ready == steps_.end()) {
                ready = next;
                is_connected &= next->item != nullptr && has_one_row_at_most(*next->item);
            }
            std::rotate(next, ready, ready + 1);
        }
        return is_connected;
    }

    void rebuild(plan& in, plan_node*& place) {
        const auto stack = [&](plan_node*& top, plan_node* node) {
            node->inputs[0] = std::exchange(top, node);
            if (node->inputs.size() > 1) order_joins(in, node->inputs[1]);
            add_common_terms(in, *node);
        };
        place = first_;
        order_joins(in, place);
        for (const auto& [node, item, extensions] : steps_) {
            if (item != nullptr) {
                node->inputs[1] = item;
                node->conditions.clear();
            }
            stack(place, node);
            for (auto* each : extensions)
                stack(node->inputs[1], each);
        }
        for (auto& each : conditions_)
            add_condition(in, place, std::move(each));
    }

  private:
    plan_node* flatten(plan_node& node) {
        if (!is_row_step(node)) return &node;
        auto* out = flatten(*node.inputs[0]);
        if (!is_free_join(node)) {
            add_dependent(node);
            return out;
        }
        std::ranges::copy(node.conditions, std::back_inserter(conditions_));
        const auto index = steps_.size();
        steps_.push_back({&node});
        auto* item = node.inputs[1];
        if (has_cross_join(all_, *item)) item = flatten(*item);
        steps_[index].item = item;
        return out;
    }

    // An equality may read what the node adds to an item, as in b, unnest(b.ids) i WHERE i = a.id.
    void add_dependent(plan_node& node) {
        const auto needed = needs_of(node);
        const auto owner = std::ranges::find_if(steps_, [&](const join_step& each) {
            return each.item != nullptr && !needed.empty() &&
                   std::ranges::all_of(needed, [&](slot wanted) { return adds(each, wanted); });
        });
        if (owner == steps_.end()) return steps_.push_back({&node});
        owner->extensions.push_back(&node);
    }

    bool adds(const plan_node& node, slot wanted) const {
        return all_.places[wanted].origin == &node ||
               (node.inputs.size() > 1 && all_.provides(*node.inputs[1], wanted));
    }

    bool adds(const join_step& step, slot wanted) const {
        if (step.item == nullptr) return adds(*step.node, wanted);
        return all_.provides(*step.item, wanted) ||
               std::ranges::any_of(step.extensions,
                                   [&](auto* each) { return adds(*each, wanted); });
    }

    slots needs_of(const plan_node& node) const {
        auto out = slots_read(node);
        std::erase_if(out, [&](slot each) { return adds(node, each); });
        return out;
    }

    bool is_ready(const join_step& next, std::span<const join_step> done) const {
        const auto has = [&](slot wanted) {
            return all_.provides(*first_, wanted) ||
                   std::ranges::any_of(done, [&](const auto& each) { return adds(each, wanted); });
        };
        if (next.item == nullptr) return std::ranges::all_of(needs_of(*next.node), has);
        return std::ranges::any_of(conditions_, [&](const expression& each) {
            return equates_sides(each, has, [&](slot wanted) { return adds(next, wanted); });
        });
    }

    const plan& all_;
    plan_node* first_ = nullptr;
    std::vector<join_step> steps_;
    expressions conditions_;  // of the free joins
};

}  // namespace

void order_joins(plan& in, plan_node*& place) {
    if (is_free_join(*place) && has_cross_join(in, *place)) {
        join_chain chain(in, *place);
        chain.sort();
        chain.rebuild(in, place);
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
