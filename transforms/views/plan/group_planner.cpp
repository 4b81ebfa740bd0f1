#include "transforms/views/plan/group_planner.hpp"

#include <algorithm>

#include "transforms/sql/functions/function_table.hpp"
#include "transforms/views/plan/scan_columns.hpp"

namespace weir::transforms::views {
namespace {

bool names_known_column(const sql::syntax_node& of, sql::from_scope& names) {
    if (of.kind != sql::node_kind::column || of.names.size() != 1) return false;
    return std::ranges::any_of(names.tables(), [&](const sql::from_table& each) {
        return std::ranges::any_of(each.columns, [&](const sql::table_column& column) {
            if (column.source == nullptr) return column.name == of.names.front();
            return !is_system_name(of.names.front()) &&
                   column.source->match(of.names.front()) == sql::column_match::known;
        });
    });
}

// FILTER protects the arguments from the rows that it rejects.
expression only_if(expression condition, expression value) {
    if (value.kind == sql::expression_kind::column || value.is_constant()) return value;
    const auto is = value.type;
    const int at = value.at;
    auto choices = sql::list_of(std::move(condition), std::move(value));
    choices.push_back(sql::constant_expression(is, at, sql::null_datum()));
    return sql::expression_over(sql::expression_kind::case_when, is, at, std::move(choices));
}

void choose_method(aggregate_plan& of) {
    const auto& name = of.call.name;
    const bool is_greatest = name == "max" || name == "bool_or";
    if (is_greatest || name == "min" || name == "bool_and" || name == "every") {
        of.method = aggregate_method::first;
        of.order = {{of.arguments.front(), {.is_descending = is_greatest}}};
    } else if (name == "count" || name == "sum" || name == "avg") {
        of.method = name == "count" ? aggregate_method::count : aggregate_method::sum;
        of.order.clear();
    } else {
        of.method = aggregate_method::collect;
    }
}

}  // namespace

// As in Postgres, a column of FROM comes before an output with its name.
result<const sql::syntax_node*> written_key(const sql::syntax_node& item,
                                            const sql::select_statement& select,
                                            sql::from_scope& names) {
    return names_known_column(item, names) ? &item : sql::referred(item, select, "GROUP BY");
}

group_planner::group_planner(select_tree& tree, const sql::select_statement& select)
    : group_binder(tree.names, tree.all.state.constants),
      tree_(tree),
      select_(select),
      node_(tree.all.add_above(tree.root, plan_kind::aggregate,
                               select.group_by.empty() ? select.at : select.group_by.front().at)) {
    node_.clause = "GROUP BY";
    tree.move_values(&node_.inputs.front());
}

result<void> group_planner::add_keys() {
    tree_.target = &node_.inputs.front();
    for (const auto& each : select_.group_by) {
        const auto written = written_key(each, select_, tree_.names);
        if (!written) return std::unexpected(written.error());
        if (auto added = add_key(**written); !added) return added;
    }
    tree_.target = &tree_.root;
    return {};
}

// The arguments of an aggregate, with their subqueries, are computed below the node.
std::optional<result<expression>> group_planner::replaced(const sql::syntax_node& of) {
    // Otherwise the error would blame the argument of an aggregate that does not exist.
    if (of.kind == sql::node_kind::call && !of.is_over && !sql::is_aggregate(of.names.back()) &&
        sql::functions_named(of.names.back()).empty()) {
        auto* const subqueries = std::exchange(tree_.names.subqueries, nullptr);
        auto bound = tree_.plain.bind(of);
        tree_.names.subqueries = subqueries;
        if (!bound && bound.error().at == of.at) return bound;
    }
    auto* const target = std::exchange(tree_.target, &node_.inputs.front());
    auto out = group_binder::replaced(of);
    tree_.target = target;
    return out;
}

result<expression> group_planner::bind_group_subquery(const sql::syntax_node& of) {
    if (sql::topic_of(*of.select) == nullptr) return group_binder::bind_group_subquery(of);
    tree_.target = &tree_.root;
    return tree_.bind_topic_subquery(of);
}

result<expression> group_planner::place_key(const expression& key) {
    const auto place = tree_.slot_of(key);
    if (!place) return std::unexpected(place.error());
    add_slots(node_.group, {*place});
    return tree_.read_like(*place, key);
}

result<expression> group_planner::place_aggregate(sql::aggregate_use use) {
    aggregate_plan made{.call = std::move(use.call), .at = use.at};
    result<void> placed;
    const auto place = [&](expression value) {
        if (made.filter != no_slot) value = only_if(tree_.all.read(made.filter), std::move(value));
        const auto out = tree_.slot_of(std::move(value));
        if (!out) placed = std::unexpected(out.error());
        return out.value_or(no_slot);
    };
    if (use.filter) made.filter = place(std::move(*use.filter));
    for (auto& each : use.arguments)
        made.arguments.push_back(place(std::move(each)));
    for (auto& each : use.order)
        made.order.push_back({place(std::move(each.by)), {each.is_descending, each.nulls_first}});
    if (!placed) return std::unexpected(placed.error());
    choose_method(made);
    made.into = tree_.all.add_slot(made.call.result, "", node_);
    node_.aggregates.push_back(std::move(made));
    return tree_.all.read(node_.aggregates.back().into, use.at);
}

// The key of a table without records is not known yet. Only "id" is given the benefit of the
// doubt, so that `weir check` still finds a column that is missing in GROUP BY.
bool group_planner::is_grouped_by_key(const plan_node& scan) const {
    const auto& input = tree_.all.inputs[scan.scan.input];
    if (input.shape.kind == input_kind::stream || input.is_log) return false;
    const auto is_grouped = [&](const std::string& name) {
        const auto found = std::ranges::find(scan.scan.columns, name, &named_slot::name);
        return found != scan.scan.columns.end() && contains(node_.group, found->place);
    };
    if (input.shape.kind == input_kind::empty) return is_grouped("id");
    return !input.shape.key.empty() && std::ranges::all_of(input.shape.key, is_grouped);
}

// A table's key determines its other columns, and one bound of a window the other. A rank is
// computed above the node.
bool group_planner::allows_ungrouped(const expression& column) {
    return std::ranges::all_of(slots_read(column), [&](slot each) {
        const auto& origin = *tree_.all.places[each].origin;
        if (!tree_.all.provides(node_, each)) return true;
        if (origin.kind == plan_kind::window)
            return contains(node_.group, origin.window.start) ||
                   contains(node_.group, origin.window.end);
        return origin.kind == plan_kind::scan && is_grouped_by_key(origin);
    });
}

}  // namespace weir::transforms::views
