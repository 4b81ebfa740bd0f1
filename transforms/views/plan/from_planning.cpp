#include "transforms/views/plan/from_planning.hpp"

#include <algorithm>

#include "transforms/views/plan/conditions.hpp"
#include "transforms/views/plan/correlation.hpp"
#include "transforms/views/plan/partition_planning.hpp"
#include "transforms/views/plan/scan_columns.hpp"
#include "transforms/views/plan/select_planning.hpp"
#include "transforms/views/plan/statement_traits.hpp"
#include "transforms/views/plan/subquery_planning.hpp"

namespace weir::transforms::views {
namespace {

constexpr std::string_view on_clause = "argument of JOIN/ON";

bool is_window_origin(const sql::select_origin& of) {
    return of.function && is_window_call(*of.function);
}

bool is_expansion(const sql::select_origin& of) {
    if (!of.select) return of.function.has_value();
    return of.select->branches.empty() && traits_of(*of.select).topics.empty();
}

sql::syntax_node& argument_of(sql::syntax_node& call, std::size_t index) {
    auto& out = call.arguments[index];
    return out.kind == sql::node_kind::named_argument ? out.arguments.front() : out;
}

result<void> add_table(select_tree& tree, const sql::select_origin& origin,
                       result<sql::from_table> table) {
    if (!table) return std::unexpected(table.error());
    if (!origin.alias.empty()) {
        table->alias = origin.alias;
        table->short_alias.clear();
    }
    if (auto renamed = sql::rename_columns(origin, *table); !renamed) return renamed;
    return tree.names.add_table(std::move(*table), origin.at);
}

// In FROM a, b, tumble(a.t, ...), tumble(b.t, ...), each window belongs to one side of the join.
plan_node** side_with(const plan& in, plan_node** place, const expression& time) {
    if ((*place)->kind != plan_kind::join || (*place)->join.kind != join_kind::inner) return place;
    for (auto& each : (*place)->inputs) {
        if (in.provides(*each, time)) return &each;
    }
    return place;
}

result<sql::from_table> plan_window(select_tree& tree, const sql::select_origin& origin,
                                    bool is_one_of_several) {
    const auto& call = *origin.function;
    if (tree.root == nullptr || origin.is_outer || origin.is_preserved || origin.has_ordinality ||
        !origin.using_columns.empty())
        return refuse(origin.at, "a window follows its topic: FROM clicks, tumble(ts, '1 minute')");
    auto spec = bind_window_spec(call, tree.plain);
    if (!spec) return std::unexpected(spec.error());
    if (spec->every_us > spec->size_us)
        tree.all.state.row.warn(
            call.at,
            "these windows leave out the rows between them; the arguments are "
            "hop(time, size, every), and Flink has the last two the other way round");
    constexpr sql::type instant = {sql::type_id::timestamptz};
    auto time = tree.plain.bind(call.arguments.front());
    if (time) time = tree.plain.coerce(std::move(*time), instant, sql::cast_context::written);
    if (!time) return std::unexpected(time.error());
    if (is_one_of_several) tree.target = side_with(tree.all, &tree.root, *time);
    const auto time_slot = tree.slot_of(std::move(*time));
    if (!time_slot) return std::unexpected(time_slot.error());
    slots keys;
    for (std::size_t index = 2; spec->is_session && index < call.arguments.size(); ++index) {
        const auto key = tree.slot_of(call.arguments[index], tree.plain);
        if (!key) return std::unexpected(key.error());
        keys.push_back(*key);
    }
    auto& node =
        tree.all.add_above(*std::exchange(tree.target, &tree.root),
                           spec->is_session ? plan_kind::session : plan_kind::window, origin.at);
    node.group = std::move(keys);
    node.window = {.spec = std::move(*spec),
                   .time = *time_slot,
                   .start = tree.all.add_slot(instant, "window_start", node),
                   .end = tree.all.add_slot(instant, "window_end", node)};
    sql::from_table out{.alias = call.names.back()};
    for (const auto each : {node.window.start, node.window.end})
        out.columns.push_back({.name = tree.all.places[each].name, .value = tree.all.read(each)});
    return out;
}

bool is_topic_select(const sql::select_origin& of) {
    return of.select && !is_expansion(of);
}

// Adds its names, but not its nodes.
result<planned_select> plan_inner_select(select_tree& tree, const sql::select_origin& origin) {
    auto out = plan_select(tree.all, *origin.select, sql::visible_from(tree.names, origin),
                           select_use::joined);
    if (!out) return out;
    const auto added = add_table(tree, origin, sql::from_table{.columns = out->columns});
    return added ? std::move(out) : std::unexpected(added.error());
}

// Makes the item the root of the tree, which has none.
result<void> plan_first_item(select_tree& tree, sql::select_origin origin) {
    if (!origin.group.empty()) return plan_from(tree, origin.group);
    if (is_expansion(origin)) {
        origin.on.reset();
        origin.using_columns.clear();
        origin.is_outer = origin.is_preserved = false;
        tree.root = &tree.all.add_leaf(plan_kind::one_row, origin.at);
        return add_table(tree, origin, plan_expansion(tree, origin));
    }
    if (!origin.select) {
        const auto& lists = tree.all.options.definition.partitions;
        if (const auto found = lists.find(origin.name); found != lists.end())
            return add_table(tree, origin, plan_partitions(tree, origin, found->second));
        tree.root = &tree.all.add_leaf(plan_kind::scan, origin.at);
        return add_table(tree, origin, bind_scan(tree.all, *tree.root, origin.name));
    }
    auto inner = plan_inner_select(tree, origin);
    return inner ? start_with(tree, *inner, origin.at) : std::unexpected(inner.error());
}

// The tables of the two sides of a join, as indexes in the scope.
struct joined_tables {
    std::size_t left;
    std::size_t right;
};

result<void> plan_using(select_tree& tree, const sql::select_origin& origin, joined_tables first) {
    auto& join = *tree.root;
    auto& tables = tree.names.tables();
    const std::span both = std::span(tables).subspan(first.left);
    const auto left_count = first.right - first.left;
    sql::from_table merged;
    for (const auto& name : origin.using_columns) {
        sql::syntax_node pair{.kind = sql::node_kind::operation, .at = origin.at, .text = "="};
        for (const auto side : {both.first(left_count), both.subspan(left_count)}) {
            const auto found = tree.names.find_among(side, name, origin.at);
            if (!found) return std::unexpected(found.error());
            pair.arguments.push_back(tree.names.reference_to({.value = *found->value}, origin.at));
            if (found->names_used == 0) pair.arguments.back().names.push_back(name);
        }
        auto equal = tree.plain.bind(pair);
        if (!equal) return std::unexpected(equal.error());
        add_join_condition(tree.all, join, std::move(*equal));
        pair.kind = sql::node_kind::coalesce;
        const auto& preserved = pair.arguments[origin.is_preserved ? 1 : 0];
        auto value = tree.plain.bind(join.join.kind == join_kind::full ? pair : preserved);
        if (!value) return std::unexpected(value.error());
        merged.columns.push_back({.name = name, .is_from_star = true, .value = std::move(*value)});
        tree.all.using_names.push_back(name);
        for (auto& table : both) {
            for (auto& each : table.columns) {
                each.is_merged |= each.name == name;
                if (each.kind == sql::column_kind::members) each.merged_members.push_back(name);
            }
        }
    }
    tables.insert(tables.begin() + static_cast<std::ptrdiff_t>(first.left), std::move(merged));
    return {};
}

// Where an outer join has no match, the whole row of these tables is null, not a row of nulls.
void mark_presence(plan& in, plan_node*& side, std::span<sql::from_table> tables) {
    const auto mark = in.compute(
        side, sql::constant_expression(sql::boolean_type, side->at, sql::boolean_datum(true)));
    for (auto& each : tables) {
        if (!each.number) each.number = sql::table_column{.value = in.read(mark)};
    }
}

result<void> plan_on(select_tree& tree, const sql::select_origin& origin, joined_tables tables) {
    auto& join = *tree.root;
    if (!origin.using_columns.empty()) return plan_using(tree, origin, tables);
    if (!origin.on) return {};
    if (join.join.kind == join_kind::inner)
        return plan_condition(tree, *origin.on, tree.plain, on_clause);
    note_equality(tree.all, *origin.on);
    auto condition = tree.plain.bind_as(*origin.on, sql::boolean_type, on_clause);
    if (!condition) return std::unexpected(condition.error());
    if (tree.root != &join)
        return refuse(origin.on->at, "a subquery is not supported in the ON of an outer join");
    return tree.add_join_condition(join, std::move(*condition));
}

// The subquery has one row for each outer row, so an outer join only makes its columns null.
result<void> plan_lateral_total(select_tree& tree, const sql::select_origin& origin,
                                planned_select& inner) {
    if (!origin.using_columns.empty())
        return refuse(origin.at, "USING is not supported with this subquery; write ON");
    auto exists = join_total(tree, inner, origin.at);
    auto written = sql::make_syntax(sql::node_kind::logic_and, origin.at, {});
    if (exists) written.arguments = {tree.refer_to(std::move(*exists))};
    if (origin.on) written.arguments.push_back(*origin.on);
    if (exists) exists = tree.plain.bind(written);
    if (!exists) return std::unexpected(exists.error());
    if (!origin.is_outer || (exists->is_constant() && exists->constant.is_true()))
        return tree.add_condition(std::move(*exists));
    const auto place = tree.slot_of(std::move(*exists));
    if (!place) return std::unexpected(place.error());
    auto& table = tree.names.tables().back();
    table.number = sql::table_column{.value = tree.all.read(*place)};
    table.number->value = only_where(tree.all.read(*place), table.number->value);
    for (auto& each : table.columns)
        each.value = only_where(tree.all.read(*place), std::move(each.value));
    return {};
}

result<void> plan_lateral(select_tree& tree, const sql::select_origin& origin,
                          planned_select& inner, joined_tables tables) {
    if (origin.is_preserved) return refuse_correlation(origin.at, "after RIGHT JOIN or FULL JOIN");
    if (inner.is_correlated_total()) return plan_lateral_total(tree, origin, inner);
    if (origin.is_outer)
        mark_presence(tree.all, inner.root, std::span(tree.names.tables()).subspan(tables.right));
    const auto kind = origin.is_outer ? join_kind::left : join_kind::inner;
    const auto join = join_subquery(tree, inner, kind, {}, origin.at);
    return join ? plan_on(tree, origin, tables) : std::unexpected(join.error());
}

result<void> plan_join(select_tree& tree, const sql::select_origin& origin, std::size_t first) {
    const joined_tables tables{.left = first, .right = tree.names.tables().size()};
    auto* left = std::exchange(tree.root, nullptr);
    tree.forget_values();
    if (is_topic_select(origin)) {
        auto inner = plan_inner_select(tree, origin);
        if (!inner) return std::unexpected(inner.error());
        tree.root = inner->is_correlated() ? left : inner->root;
        if (inner->is_correlated()) return plan_lateral(tree, origin, *inner, tables);
    } else if (auto planned = plan_first_item(tree, origin); !planned) {
        return planned;
    }
    tree.forget_values();
    const std::span known(tree.names.tables());
    if (origin.is_outer) mark_presence(tree.all, tree.root, known.subspan(tables.right));
    if (origin.is_preserved)
        mark_presence(tree.all, left, known.first(tables.right).subspan(tables.left));
    const auto kind = origin.is_outer && origin.is_preserved   ? join_kind::full
                      : origin.is_outer || origin.is_preserved ? join_kind::left
                                                               : join_kind::inner;
    auto& join = tree.add_join(*std::exchange(tree.root, left), kind, origin.at);
    join.join.is_lateral = origin.select && origin.outer_level == tree.names.level;
    join.join.is_swapped = origin.is_preserved && !origin.is_outer;
    if (join.join.is_swapped) std::swap(join.inputs[0], join.inputs[1]);
    return plan_on(tree, origin, tables);
}

}  // namespace

result<sql::from_table> plan_expansion(select_tree& tree, sql::select_origin origin,
                                       sql::binder* arguments) {
    auto& all = tree.all;
    std::vector<expression> values;
    for (std::size_t index = 0; arguments && index < origin.function->arguments.size(); ++index) {
        auto value = arguments->bind(argument_of(*origin.function, index));
        if (!value) return std::unexpected(value.error());
        values.push_back(std::move(*value));
    }
    auto& node = all.add_above(tree.root, plan_kind::expand, origin.at);
    node.expand.loops = std::make_unique<sql::row_steps>(all.state.rows);
    sql::step_builder steps{.into = *node.expand.loops};
    sql::from_scope names(all.state, steps, &tree.names, tree.names.level);
    for (std::size_t index = 0; index < values.size(); ++index) {
        auto& written = argument_of(*origin.function, index);
        written = names.reference_to({.value = std::move(values[index])}, written.at);
    }
    if (auto bound = sql::bind_origin(names, origin); !bound) return std::unexpected(bound.error());
    auto out = std::move(names.tables().back());
    if (out.number) out.columns.push_back(*out.number);
    for (auto& each : out.columns) {
        if (auto valid = tree.check_value(each.value, node); !valid)
            return std::unexpected(valid.error());
        each.value = tree.read_like(all.assign(node, each.value), each.value);
        each.owner = nullptr;
        all.places.back().name = each.name;
    }
    if (out.number) {
        out.number = std::move(out.columns.back());
        out.columns.pop_back();
    }
    node.expand.is_one_row =
        origin.select && origin.select->group_by.empty() && sql::has_aggregates(*origin.select);
    if (origin.has_ordinality) node.expand.ordinality = out.columns.back().value.index;
    return out;
}

result<void> plan_from(select_tree& tree, std::span<const sql::select_origin> from) {
    const auto first = tree.names.tables().size();
    const bool has_several_windows = std::ranges::count_if(from, is_window_origin) > 1;
    for (const auto& each : from) {
        result<void> planned;
        if (is_window_origin(each)) {
            planned = add_table(tree, each, plan_window(tree, each, has_several_windows));
            if (planned && each.on) planned = plan_condition(tree, *each.on, tree.plain, on_clause);
        } else if (tree.root == nullptr) {
            planned = plan_first_item(tree, each);
        } else if (is_expansion(each) && !each.is_preserved && each.using_columns.empty()) {
            planned = add_table(tree, each, plan_expansion(tree, each));
        } else {
            planned = plan_join(tree, each, first);
        }
        if (!planned) return planned;
    }
    if (tree.root == nullptr) tree.root = &tree.all.add_leaf(plan_kind::one_row, -1);
    return {};
}

}  // namespace weir::transforms::views
