#include "transforms/views/plan/join_relation.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/plan/relations.hpp"
#include "transforms/views/plan/time_bounds.hpp"

namespace weir::transforms::views {
namespace {

constexpr std::size_t keys_max = 32;

void add_stream_inputs(const plan_node& node, slots& to) {
    if (node.kind == plan_kind::scan && node.yields.is_stream)
        add_slots(to, {static_cast<slot>(node.scan.input)});
    for (const auto* each : node.inputs)
        add_stream_inputs(*each, to);
}

void warn_of_own_table(plan& in, const plan_node& lookup) {
    std::array<slots, 2> inputs;
    for (std::size_t side = 0; side < 2; ++side)
        add_stream_inputs(*lookup.inputs[side], inputs[side]);
    if (std::ranges::find_first_of(inputs[0], inputs[1]) == inputs[0].end()) return;
    in.state.row.warn(
        lookup.at,
        "the result differs from Postgres's: each event is looked up once, in a table "
        "of the events before it; to compare it with later events too, give both "
        "sides a window, or make the events a table with DISTINCT ON");
}

class join_derivation {
  public:
    join_derivation(plan& in, plan_node& node) : all_(in), node_(node), join_(node.join) {}

    result<void> run(plan_node*& place) {
        if (auto chosen = choose_method(); !chosen) return chosen;
        for (auto& each : std::exchange(node_.conditions, {})) {
            if (!take_equality(each)) node_.conditions.push_back(std::move(each));
        }
        if (join_.keys[0].empty() && needs_equality())
            return refuse(node_.at, fmt::format("{} without an equality between its two sides is "
                                                "not supported; add one, such as a.id = b.a_id",
                                                node_.clause));
        derive_kind();
        derive_keys();
        if (join_.method != join_method::stored || (!left().window && !right().window)) return {};
        return derive_window(place);
    }

  private:
    const relation& left() const { return node_.inputs[0]->yields; }
    const relation& right() const { return node_.inputs[1]->yields; }
    bool only_filters() const {
        return join_.kind == join_kind::semi || join_.kind == join_kind::anti ||
               join_.kind == join_kind::mark;
    }
    bool has_parameters() const { return left().has_parameters || right().has_parameters; }

    // A cross join of tables is most often a mistake. A subquery may have no other form.
    bool needs_equality() const {
        return !left().is_one_row && !right().is_one_row && !all_.options.is_query &&
               !all_.may_hide_equality && !only_filters() && !join_.is_correlated &&
               !join_.is_lateral && !has_parameters();
    }

    // A domain changes, so an event cannot be looked up once.
    result<void> keep_events() {
        if (left().window || right().window)
            return refuse(node_.at,
                          "with a window over a stream, a subquery may read the outer query only "
                          "in equalities of its WHERE");
        if (std::ranges::any_of(node_.inputs, [](const plan_node* each) {
                return each->yields.is_stream && each->yields.is_certain;
            }))
            all_.state.row.warn(node_.at,
                                "this subquery reads the outer query beyond equalities, so every "
                                "event is kept, and the result is a table");
        return {};
    }

    result<void> choose_method() {
        if (all_.options.is_query) return {};
        if (has_parameters()) return keep_events();
        const auto is_table = [](const relation& of) { return !of.is_stream && !of.window; };
        if (is_table(left()) && right().is_stream && join_.kind == join_kind::inner)
            std::swap(node_.inputs[0], node_.inputs[1]);
        if (left().is_stream && is_table(right()) && join_.kind != join_kind::full) {
            join_.method = join_method::lookup;
            warn_of_own_table(all_, node_);
            return {};
        }
        if (left().window || right().window) return {};
        if (left().is_stream && right().is_stream) return join_streams();
        if ((!left().is_stream && !right().is_stream) || only_filters()) return {};
        return refuse(node_.at,
                      "an outer join that preserves a table is not supported with a stream; write "
                      "stream LEFT JOIN table, or group the stream in a subquery");
    }

    result<void> join_streams() {
        auto bounds = find_time_bounds(all_, node_);
        if (join_.kind == join_kind::full)
            return refuse(node_.at, "FULL JOIN of two streams is not supported");
        if (bounds && (!left().is_event || !right().is_event))
            return refuse(node_.at,
                          "a time bound after another join of streams is not supported; write the "
                          "first join to a topic and read that in another transform");
        if (!bounds && join_.kind != join_kind::inner && join_.kind != join_kind::semi)
            return refuse(node_.at,
                          "this join of two streams needs a time bound, such as b.t BETWEEN a.t "
                          "AND a.t + interval '10 minutes'");
        if (!bounds) {
            if (left().is_certain && right().is_certain)
                all_.state.row.warn(node_.at,
                                    "this join of two streams keeps every event; to limit its "
                                    "state, add b.t BETWEEN a.t AND a.t + interval '...'");
            return {};
        }
        join_.method = join_method::interval;
        join_.low_us = bounds->low_us;
        join_.high_us = bounds->high_us;
        node_.conditions = std::move(bounds->other_conditions);
        for (std::size_t side = 0; side < 2; ++side) {
            const int at = bounds->times[side].at;
            join_.times[side] = all_.compute(node_.inputs[side], std::move(bounds->times[side]));
            add_event_time(all_, node_.inputs[side], join_.times[side], at).rejects_late = true;
        }
        return {};
    }

    bool take_equality(const expression& condition) {
        if (comparison_of(condition) != "=") return false;
        auto values = condition.arguments;
        if (!all_.provides(*node_.inputs[0], values[0])) std::swap(values[0], values[1]);
        for (std::size_t side = 0; side < 2; ++side) {
            if (slots_read(values[side]).empty()) return false;
            if (!all_.provides(*node_.inputs[side], values[side])) return false;
        }
        if (!convert_alike(all_, values)) return false;
        for (std::size_t side = 0; side < 2; ++side) {
            auto& value = values[side];
            const auto& plain = without_casts(value);
            const bool is_column = plain.kind == sql::expression_kind::column;
            equated_[side].push_back(is_column ? plain.index : no_slot);
            // A cast can make different keys equal.
            may_merge_keys_ |= &plain != &value && !is_integer_type(plain.type) &&
                               value.type.id != sql::type_id::jsonb;
            // Two tables may have seen different labels of one enum.
            if (value.type == sql::type{sql::type_id::label})
                value = sql::expression_over(sql::expression_kind::cast, sql::text_type,
                                             condition.at, sql::list_of(expression(value)));
            join_.keys[side].push_back(all_.compute(node_.inputs[side], std::move(value)));
        }
        return true;
    }

    void derive_kind() {
        auto& out = node_.yields = left();
        // The domain of an enclosing subquery is on the left.
        out.has_parameters = join_.has_domain ? left().has_parameters : has_parameters();
        const bool needs_match = join_.kind == join_kind::inner || join_.kind == join_kind::semi;
        out.is_empty = join_.kind == join_kind::full
                           ? left().is_empty && right().is_empty
                           : left().is_empty || (needs_match && right().is_empty);
        out.is_one_row = left().is_one_row && right().is_one_row && join_.kind != join_kind::full;
        out.is_certain = left().is_certain &&
                         (right().is_certain || left().is_stream || join_.kind != join_kind::inner);
        if (join_.method == join_method::lookup) return;
        out.is_event = out.is_in_order = false;
        out.is_stream = join_.method == join_method::interval ||
                        (left().is_stream && right().is_stream && needs_match);
    }

    bool has_equated_key(std::size_t side) const {
        return std::ranges::any_of(node_.inputs[side]->yields.keys, [&](const slots& each) {
            return contains_all(equated_[side], each);
        });
    }

    void add_key(const slots& first, const slots& second = {}) {
        slots key;
        add_slots(key, first);
        add_slots(key, second);
        auto& keys = node_.yields.keys;
        if (keys.size() < keys_max && std::ranges::count(keys, key) == 0) keys.push_back(key);
    }

    // A select list may have either of two equal columns, but not the null of a left join.
    void add_equal_keys() {
        for (const auto& key : std::vector(node_.yields.keys)) {
            for (std::size_t side = join_.kind == join_kind::inner ? 0 : 1; side < 2; ++side) {
                auto equal = key;
                for (std::size_t index = 0; index < equated_[side].size(); ++index) {
                    if (const auto other = equated_[1 - side][index]; other != no_slot)
                        std::ranges::replace(equal, equated_[side][index], other);
                }
                add_key(equal);
            }
        }
    }

    void derive_keys() {
        if (only_filters()) return;
        auto& out = node_.yields;
        const bool is_inner = join_.kind == join_kind::inner;
        const bool drops_right = join_.kind != join_kind::full && has_equated_key(1);
        const bool drops_left = is_inner && has_equated_key(0);
        // Without a match, both sides of a full join may have a key of nulls.
        out.key_may_repeat = left().key_may_repeat || right().key_may_repeat || may_merge_keys_ ||
                             join_.kind == join_kind::full;
        if (!drops_right) out.keys.clear();
        for (auto second : right().keys) {
            if (drops_left) add_key(second);
            if (join_.is_correlated)
                std::erase_if(second, [&](slot each) { return contains(equated_[1], each); });
            for (const auto& first : drops_left || drops_right ? std::vector<slots>() : left().keys)
                add_key(join_.is_swapped ? second : first, join_.is_swapped ? first : second);
        }
        if (join_.kind != join_kind::full) add_equal_keys();
        if (!out.keys.empty()) break_ties_by_key(out);
        if (out.is_empty) out.keys.emplace_back();
    }

    bool equates(slots window_slots::* bounds) const {
        for (std::size_t index = 0; index < join_.keys[0].size(); ++index) {
            if (contains((*left().window).*bounds, join_.keys[0][index]) &&
                contains((*right().window).*bounds, join_.keys[1][index]))
                return true;
        }
        return false;
    }

    result<void> derive_window(plan_node*& place) {
        if (!left().window || !right().window) {
            auto refusal = refuse_missing_window(node_);
            refusal.error().text += " on both sides; join a table before the window's GROUP BY";
            return refusal;
        }
        const auto& one = *left().window;
        const auto& two = *right().window;
        const bool is_alike = one.definition == two.definition && !one.definition.empty();
        if (!equates(&window_slots::ends)) {
            if (!equates(&window_slots::starts)) return refuse_missing_window(node_);
            if (!is_alike)
                return refuse(node_.at, "windows of different sizes must be joined on window_end");
        }
        auto& out = *node_.yields.window;
        if (join_.kind == join_kind::inner) add_slots(out.ends, two.ends);
        if (join_.kind == join_kind::inner && is_alike) add_slots(out.starts, two.starts);
        if (join_.kind != join_kind::full) return {};
        const auto end = all_.compute(
            place, sql::expression_over(sql::expression_kind::coalesce, {sql::type_id::timestamptz},
                                        node_.at, {all_.read(one.end), all_.read(two.end)}));
        place->yields.window = window_slots{.end = end};
        return {};
    }

    plan& all_;
    plan_node& node_;
    join_plan& join_;
    std::array<slots, 2> equated_;  // the columns behind the join's keys, or no_slot
    bool may_merge_keys_ = false;
};

}  // namespace

result<void> derive_join(plan& in, plan_node*& place) {
    auto& node = *place;
    const auto bounds = node.join.has_domain ? std::nullopt : find_time_bounds(in, node);
    for (std::size_t side = 0; side < 2; ++side) {
        if (bounds) assume_streams(in, *node.inputs[side], bounds->times[side]);
        if (auto derived = derive_relation(in, node.inputs[side]); !derived) return derived;
    }
    return join_derivation(in, node).run(place);
}

}  // namespace weir::transforms::views
