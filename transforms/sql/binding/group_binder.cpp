#include "transforms/sql/binding/group_binder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "transforms/sql/binding/from_scope.hpp"

namespace weir::transforms::sql {
namespace {

// Each is compared with every expression of the select list.
constexpr std::size_t group_values_max = 1000;

bool is_aggregate_call(const syntax_node& of) {
    return of.kind == node_kind::call && !of.is_over && is_aggregate(of.names.back());
}

bool has_aggregate(const syntax_node& of) {
    return is_aggregate_call(of) || std::ranges::any_of(of.arguments, has_aggregate);
}

expression placed_at(expression of, int at) {
    of.at = at;
    return of;
}

// Without FILTER and ORDER BY.
std::span<const syntax_node> plain_arguments(const syntax_node& call) {
    const auto end = std::ranges::find_if(call.arguments, [](const syntax_node& each) {
        return each.kind == node_kind::call_filter || each.kind == node_kind::sort_key;
    });
    return {call.arguments.begin(), end};
}

// The arguments as the accumulator takes them.
result<std::vector<const syntax_node*>> accumulated_nodes(const syntax_node& call) {
    const auto& name = call.names.back();
    if (is_percentile(name) != call.is_within_group)
        return refuse(call.at, fmt::format("{} {} WITHIN GROUP (ORDER BY ...)", name,
                                           call.is_within_group ? "cannot have" : "needs"));
    const auto arguments = plain_arguments(call);
    const std::size_t wanted = name == "string_agg" || name.ends_with("object_agg") ? 2 : 1;
    if (call.is_star ? name != "count" : arguments.size() != wanted)
        return refuse(call.at,
                      fmt::format("{} takes {} argument{}", name, wanted, wanted == 1 ? "" : "s"));
    const std::size_t keys =
        std::ranges::count(call.arguments, node_kind::sort_key, &syntax_node::kind);
    if (call.is_within_group && keys != 1)
        return refuse(call.at, fmt::format("{} takes one value in WITHIN GROUP", name));
    if (keys > from_items_max)
        return refuse(call.at, fmt::format("ORDER BY has more than {} items", from_items_max));
    std::vector<const syntax_node*> out;
    if (call.is_within_group) out.push_back(&call.arguments.back().arguments.front());
    for (const auto& each : arguments) {
        if (each.kind == node_kind::named_argument)
            return refuse(call.at, fmt::format("{} does not take named arguments", name));
        out.push_back(&each);
    }
    return out;
}

result<void> check_fractions(const expression& of) {
    if (!of.is_constant()) return refuse(of.at, "the fraction of a percentile must be a constant");
    const bool is_list = of.type.is_array && !of.constant.is_null;
    for (const auto& each : is_list ? of.constant.array() : std::span(&of.constant, 1)) {
        if (each.is_null || (each.real >= 0 && each.real <= 1)) continue;
        return refuse(of.at, fmt::format("percentile value {} is not between 0 and 1", each.real));
    }
    return {};
}

// Postgres finds the distinct values by sorting them.
void order_by_arguments(aggregate_use& use) {
    for (const auto& each : use.arguments) {
        const auto sorts_it = [&](const bound_order& key) { return is_same_value(key.by, each); };
        if (!each.is_constant() && std::ranges::none_of(use.order, sorts_it))
            use.order.push_back({each});
    }
}

bool is_same_constant(const datum& left, const datum& right, type is) {
    if (left.is_null || right.is_null) return left.is_null == right.is_null;
    // 1 mon equals 30 days, and 1.0 equals 1.00, but results computed from them differ.
    if (is.id == type_id::interval && left.high != right.high) return false;
    if (is.id == type_id::numeric && left.scale != right.scale) return false;
    connect::data::arena memory;
    return order_of(left, right, is, memory) == 0;
}

}  // namespace

bool is_same_value(const expression& left, const expression& right) {
    if (left.is_literal_text() && right.is_literal_text())
        return left.constant.text() == right.constant.text();
    return left.kind == right.kind && left.type == right.type && left.index == right.index &&
           left.derived == right.derived && left.function == right.function &&
           left.run == right.run && left.is_all == right.is_all &&
           is_same_constant(left.constant, right.constant, left.type) &&
           std::ranges::equal(left.arguments, right.arguments, is_same_value);
}

bool has_aggregates(const select_statement& of) {
    return std::ranges::any_of(of.outputs, has_aggregate, &select_output::value) ||
           std::ranges::any_of(of.order_by, has_aggregate, &select_order::by) ||
           std::ranges::any_of(of.distinct_on, has_aggregate);
}

result<const syntax_node*> referred(const syntax_node& of, const select_statement& select,
                                    std::string_view clause) {
    const auto& outputs = select.outputs;
    if (of.kind == node_kind::integer) {
        const auto index = std::stoul(of.text);
        if (index >= 1 && index <= outputs.size()) return &outputs[index - 1].value;
        return refuse(of.at, fmt::format("{} position {} is not in select list", clause, of.text));
    }
    if (of.kind != node_kind::column || of.names.size() != 1) return &of;
    const auto found = std::ranges::find(outputs, of.names.front(), output_name);
    if (found == outputs.end()) return &of;
    const auto is_rival = [&](const select_output& each) {
        return each.name == of.names.front() && !each.is_from_star &&
               !is_same(each.value, found->value);
    };
    if (!found->name.empty() && !found->is_from_star && std::ranges::any_of(outputs, is_rival))
        return refuse(of.at, fmt::format("{} \"{}\" is ambiguous", clause, of.names.front()));
    return &found->value;
}

result<void> bind_count(const std::optional<syntax_node>& of, binder& with, std::string_view what,
                        std::int64_t& into) {
    if (!of) return {};
    const auto made = with.bind_as(*of, {type_id::int8}, what);
    if (!made) return std::unexpected(made.error());
    if (!made->is_constant()) return refuse(of->at, fmt::format("{} must be a number", what));
    if (made->constant.is_null) return {};
    if (made->constant.integer < 0)
        return refuse(of->at, fmt::format("{} must not be negative", what));
    into = made->constant.integer;
    return {};
}

group_binder::group_binder(scope& names, connect::data::arena& constants)
    : binder(names, constants), scope_(names), constants_(constants), inner_(names, constants) {}

bool group_binder::allows_ungrouped(const expression&) {
    return false;
}

result<expression> group_binder::bind_group_subquery(const syntax_node& of) {
    return refuse(of.at,
                  "with GROUP BY, a subquery is supported only as a key or within an aggregate");
}

result<void> group_binder::add_key(const syntax_node& of) {
    auto bound = inner_.bind(of);
    if (!bound) return std::unexpected(bound.error());
    if (bound->type == unknown_type) bound->type = text_type;
    scope_.note_call("=", {&*bound, 1});
    const auto value = add_value(of, place_key(*bound), bound->is_type_guessed);
    if (!value) return std::unexpected(value.error());
    if (of.kind == node_kind::column) values_.back().column = std::move(*bound);
    return {};
}

result<expression> group_binder::add_value(const syntax_node& of, result<expression> place,
                                           bool is_guessed) {
    if (values_.size() >= group_values_max)
        return refuse(of.at, fmt::format("a select can have at most {} keys and aggregates",
                                         group_values_max));
    if (!place) return place;
    place->at = of.at;
    place->is_type_guessed = is_guessed;
    values_.push_back({of, *place});
    return place;
}

bool group_binder::matches(const syntax_node& left, const syntax_node& right) {
    if (is_same_head(left, right))
        return std::ranges::equal(left.arguments, right.arguments,
                                  std::bind_front(&group_binder::matches, this));
    if (left.kind != node_kind::column || right.kind != node_kind::column) return false;
    if (left.names.back() != right.names.back()) return false;
    const auto first = inner_.bind(left);
    const auto second = inner_.bind(right);
    return first && second && is_same_value(*first, *second);
}

std::optional<result<expression>> group_binder::replaced(const syntax_node& of) {
    const bool is_column = of.kind == node_kind::column;
    for (const auto& each : values_) {
        if (is_column ? is_same(of, each.written) : matches(of, each.written))
            return placed_at(each.value, of.at);
    }
    if (is_aggregate_call(of)) return add_aggregate(of);
    if (of.select) return bind_group_subquery(of);
    if (is_column) return grouped_column(of);
    return std::nullopt;
}

// The key may be the name itself, or a JSON value of which the name is a member.
result<expression> group_binder::grouped_column(const syntax_node& of) {
    const auto found = scope_.find(of.names, of.at);
    auto bound = inner_.bind(of);
    if (!bound || found->is_outer) return bound;
    const auto shortest = std::max<std::size_t>(found->names_used, 1);
    for (auto prefix = of; prefix.names.size() >= shortest; prefix.names.pop_back()) {
        const auto object = inner_.bind(prefix);
        for (const auto& each : values_) {
            if (!object || !each.column || !is_same_value(*object, *each.column)) continue;
            result<expression> out = placed_at(each.value, of.at);
            for (auto index = prefix.names.size(); out && index < of.names.size(); ++index)
                out = bind_member(std::move(*out), of.names[index], of.at);
            return out;
        }
    }
    if (allows_ungrouped(*bound)) return bound;
    return refuse(of.at, fmt::format("column \"{}\" must appear in the GROUP BY clause or be "
                                     "used in an aggregate function",
                                     of.names.back()));
}

result<expression> group_binder::add_aggregate(const syntax_node& of) {
    const auto& name = of.names.back();
    const auto nodes = accumulated_nodes(of);
    if (!nodes) return std::unexpected(nodes.error());
    const auto before = scope_.names_found;
    aggregate_use use{.at = of.at};
    for (const auto* each : *nodes) {
        auto bound = inner_.bind(*each);
        if (!bound) return bound;
        use.arguments.push_back(std::move(*bound));
    }
    if (!of.is_star) scope_.note_call(name, std::span(use.arguments).first(1));
    const bool is_open = !of.is_star && use.arguments.front().has_open_type();
    auto call = resolve_aggregate(name, of.is_star ? type{type_id::int8} : use.arguments[0].type);
    if (!call) return refuse_types({of.at, call.error()}, is_open);
    use.call = std::move(*call);
    use.call.is_star = of.is_star;
    use.call.is_distinct = of.is_distinct;
    auto done = convert_arguments(use);
    for (const auto& each : std::span(of.arguments).subspan(plain_arguments(of).size())) {
        if (done) done = bind_clause(each, of, use);
    }
    if (!done) return std::unexpected(done.error());
    // In Postgres, such an aggregate belongs to the outer select.
    if (scope_.names_found.own == before.own && scope_.names_found.outer > before.outer)
        return refuse(of.at, "an aggregate in a subquery must read a column of that subquery");
    if (of.is_distinct) order_by_arguments(use);
    if (!name.ends_with("_agg") && !is_percentile(name)) use.order.clear();
    return add_value(of, is_variance(name) ? place_variance(use) : place_aggregate(std::move(use)),
                     is_open);
}

// A variance follows from the count, the sum and the sum of the squares, which are all exact.
result<expression> group_binder::place_variance(const aggregate_use& use) {
    constexpr type exact = {type_id::numeric};
    const auto& name = use.call.name;
    if (use.call.is_distinct)
        return refuse(use.at, fmt::format("DISTINCT is not supported in {}", name));
    no_names none;
    binder plain(none, constants_);
    const auto& written = use.arguments.front();
    const auto value = use.call.result == exact
                           ? plain.coerce(written, exact, cast_context::implicit)
                           : plain.bind_call_of("(precise)", use.at, {written});
    const auto square = value ? plain.bind_call_of("*", use.at, {*value, *value}, true) : value;
    if (!square) return square;
    std::vector<expression> parts;
    for (const auto& [function, argument] :
         {std::pair("count", *value), std::pair("sum", *value), std::pair("sum", *square)}) {
        auto part = place_aggregate(
            {*resolve_aggregate(function, exact), {argument}, use.filter, {}, use.at});
        if (!part) return part;
        parts.push_back(std::move(*part));
    }
    parts.push_back(
        constant_expression(boolean_type, use.at, boolean_datum(!name.ends_with("pop"))));
    auto out = plain.bind_call_of(name.starts_with("var") ? "(variance)" : "(stddev)", use.at,
                                  std::move(parts));
    return out ? plain.coerce(std::move(*out), use.call.result, cast_context::written) : out;
}

result<void> group_binder::convert_arguments(aggregate_use& use) {
    auto& call = use.call;
    if (is_percentile(call.name) && use.arguments.back().type.is_array) {
        if (call.result.is_array) return refuse(use.at, "nested arrays are not supported");
        call.second = call.second->array();
        call.result = call.result.array();
    }
    // The aggregates of JSON take values of any type.
    const bool takes_any = call.name.starts_with("json");
    const auto context = takes_any ? cast_context::written : cast_context::implicit;
    for (auto& each : use.arguments) {
        const auto to = &each == use.arguments.data() ? call.argument : *call.second;
        const int at = each.at;
        auto fitting = takes_any && to == type{type_id::jsonb} && each.type != to
                           ? inner_.bind_call_of("to_jsonb", at, list_of(std::move(each)))
                           : inner_.coerce(std::move(each), to, context);
        if (!fitting) return std::unexpected(fitting.error());
        each = std::move(*fitting);
    }
    return is_percentile(call.name) ? check_fractions(use.arguments.back()) : result<void>();
}

result<void> group_binder::bind_clause(const syntax_node& clause, const syntax_node& call,
                                       aggregate_use& use) {
    const auto& written = clause.arguments.front();
    if (clause.kind == node_kind::call_filter) {
        auto condition = inner_.bind_as(written, boolean_type, "argument of FILTER");
        if (!condition) return std::unexpected(condition.error());
        use.filter = std::move(*condition);
        return {};
    }
    auto key = call.is_within_group ? use.arguments.front() : inner_.bind(written);
    if (!key) return std::unexpected(key.error());
    const auto is_key = [&](const syntax_node& each) { return matches(each, written); };
    if (call.is_distinct && std::ranges::none_of(plain_arguments(call), is_key))
        return refuse(written.at,
                      "in an aggregate with DISTINCT, ORDER BY expressions must appear in "
                      "argument list");
    if (key->type == unknown_type) key->type = text_type;
    scope_.note_call("ORDER BY", {&*key, 1});
    use.order.push_back({std::move(*key), clause.is_descending, clause.nulls_first});
    return {};
}

}  // namespace weir::transforms::sql
