#include "transforms/views/plan/group_planner.hpp"

#include <algorithm>

#include "transforms/sql/functions/function_table.hpp"
#include "transforms/views/plan/grouping_sets.hpp"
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

bool reads_column(const sql::syntax_node& of, std::string_view name) {
    if (of.kind == sql::node_kind::column) return of.names.back() == name && of.names.size() == 1;
    return std::ranges::any_of(of.arguments,
                               [name](const auto& each) { return reads_column(each, name); });
}

// FILTER protects the arguments from the rows that it rejects.
expression only_if(expression condition, expression value) {
    if (value.kind == sql::expression_kind::column || value.is_constant()) return value;
    return only_where(std::move(condition), std::move(value));
}

bool is_grouping_set(const sql::syntax_node& of) {
    return of.kind == sql::node_kind::grouping_set;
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
    if (names_known_column(item, names)) return &item;
    const auto output = sql::referred(item, select, "GROUP BY");
    // The columns may be unknown yet, but `coalesce(a, 'total') AS a` shows that `a` is one.
    const bool is_label = output && item.kind == sql::node_kind::column &&
                          std::ranges::any_of(select.group_by, is_grouping_set) &&
                          reads_column(**output, item.names.back());
    return is_label ? &item : output;
}

result<aggregate_plan> plan_aggregate(select_tree& tree, sql::aggregate_use use) {
    aggregate_plan out{.call = std::move(use.call), .at = use.at};
    result<void> placed;
    const auto place = [&](expression value) {
        if (out.filter != no_slot) value = only_if(tree.all.read(out.filter), std::move(value));
        const auto made = tree.slot_of(std::move(value));
        if (!made) placed = std::unexpected(made.error());
        return made.value_or(no_slot);
    };
    if (use.filter) out.filter = place(std::move(*use.filter));
    for (auto& each : use.arguments)
        out.arguments.push_back(place(std::move(each)));
    for (auto& each : use.order)
        out.order.push_back({place(std::move(each.by)), {each.is_descending, each.nulls_first}});
    if (!placed) return std::unexpected(placed.error());
    choose_method(out);
    return out;
}

slot add_aggregate(plan& in, plan_node& node, std::string_view name, slots arguments) {
    const auto is = arguments.empty() ? sql::boolean_type : in.places[arguments.front()].type.is;
    auto& made =
        node.aggregates.emplace_back(aggregate_plan{.call = *sql::resolve_aggregate(name, is),
                                                    .arguments = std::move(arguments),
                                                    .at = node.at});
    choose_method(made);
    return made.into = in.add_slot(made.call.result, "", node);
}

group_planner::group_planner(select_tree& tree, const sql::select_statement& select)
    : group_binder(tree.names, tree.all.state.constants),
      tree_(tree),
      select_(select),
      node_(tree.all.add_above(tree.root, plan_kind::aggregate,
                               select.group_by.empty() ? select.at : select.group_by.front().at)),
      rows_(&node_.inputs.front()) {
    node_.clause = "GROUP BY";
    if (std::ranges::any_of(select.group_by, is_grouping_set)) {
        sets_ = &tree.all.add_above(*rows_, plan_kind::grouping, node_.at);
        sets_->details = grouping_plan();
        sets_->into = tree.all.add_slot(sql::boolean_type, "", *sets_);
        rows_ = &sets_->inputs.front();
    }
    tree.move_values(rows_);
    tree.grouped_slot = [this](slot each) { return grouped_slot(each); };
}

slot group_planner::grouped_slot(slot wanted) {
    if (contains(node_.group, wanted) || allows_ungrouped(tree_.all.read(wanted))) return wanted;
    if (sets_ == nullptr) return no_slot;
    const auto& keys = std::get<grouping_plan>(sets_->details).keys;
    const auto copy = std::ranges::find(keys, wanted, &grouping_plan::copied_key::from);
    return copy == keys.end() ? no_slot : copy->into;
}

result<slot> group_planner::add_written_key(const sql::syntax_node& item) {
    const auto written = written_key(item, select_, tree_.names);
    if (!written) return std::unexpected(written.error());
    if (auto added = add_key(**written); !added) return std::unexpected(added.error());
    const auto* first = written_keys_.try_emplace(last_key_, *written).first->second;
    if (!is_in_set_) return last_key_;
    if (!are_one_key(*first, **written, select_))
        return refuse(item.at, "two keys of the grouping sets have the same expression; keep one");
    // Every equal constant of the select would become null with it.
    if (tree_.all.places[last_key_].origin == sets_ && reads_no_column(**written))
        return refuse(item.at,
                      "a constant cannot be rolled up; remove it from GROUP BY, or select it in a "
                      "subquery");
    return last_key_;
}

result<void> group_planner::add_keys() {
    tree_.target = rows_;
    for (const auto& each : select_.group_by) {
        if (is_grouping_set(each)) continue;
        if (auto added = add_written_key(each); !added) return std::unexpected(added.error());
    }
    auto done = sets_ == nullptr ? result<void>() : add_sets();
    tree_.target = &tree_.root;
    return done;
}

result<void> group_planner::add_sets() {
    const auto sets = expand_sets(select_.group_by);
    if (!sets) return std::unexpected(sets.error());
    auto& grouping = std::get<grouping_plan>(sets_->details);
    grouping.is_empty.resize(sets->size());
    for (const auto* each : sets->front()) {
        const auto has_it = [each](const written_set& set) {
            return std::ranges::any_of(set,
                                       [each](auto* other) { return sql::is_same(*each, *other); });
        };
        if (!std::ranges::all_of(*sets, has_it)) continue;
        if (auto added = add_written_key(*each); !added) return std::unexpected(added.error());
    }
    is_in_set_ = true;
    std::map<const sql::syntax_node*, slot> known;
    std::vector<std::int64_t> numbers;
    for (const auto& set : *sets) {
        const auto index = numbers.size();
        for (const auto* each : set) {
            const auto key = known.contains(each) ? known[each] : add_written_key(*each);
            if (!key) return std::unexpected(key.error());
            known[each] = *key;
            const auto copy =
                std::ranges::find(grouping.keys, *key, &grouping_plan::copied_key::into);
            if (copy != grouping.keys.end()) copy->is_grouped[index] = true;
        }
        grouping.is_empty[index] = set.empty();
        numbers.push_back(std::ssize(numbers));
    }
    add_set_number(std::move(numbers));
    return {};
}

slot group_planner::add_set_number(std::vector<std::int64_t> values) {
    const auto out = tree_.all.add_slot({sql::type_id::int4}, "grouping", *sets_);
    std::get<grouping_plan>(sets_->details).numbers.push_back({out, std::move(values)});
    node_.group.push_back(out);
    return out;
}

// A bit for each argument, which is set where the row's set lacks it.
result<expression> group_planner::bind_grouping(const sql::syntax_node& call) {
    constexpr std::size_t arguments_max = 31;
    if (call.arguments.size() > arguments_max)
        return refuse(call.at, "GROUPING must have fewer than 32 arguments");
    const grouping_plan none;
    const auto& grouping = sets_ == nullptr ? none : std::get<grouping_plan>(sets_->details);
    std::vector<std::int64_t> values(grouping.is_empty.size());
    for (const auto& each : call.arguments) {
        const auto key = bind(each);
        if (!key || key->kind != sql::expression_kind::column || !contains(node_.group, key->index))
            return refuse(each.at, "arguments to GROUPING must be expressions of GROUP BY");
        const auto copy =
            std::ranges::find(grouping.keys, key->index, &grouping_plan::copied_key::into);
        for (std::size_t index = 0; index < values.size(); ++index) {
            const bool is_lacking = copy != grouping.keys.end() && !copy->is_grouped[index];
            values[index] = values[index] * 2 + (is_lacking ? 1 : 0);
        }
    }
    if (sets_ == nullptr)
        return sql::constant_expression({sql::type_id::int4}, call.at, sql::integer_datum(0));
    const auto same =
        std::ranges::find(grouping.numbers, values, &grouping_plan::set_number::values);
    return tree_.all.read(same != grouping.numbers.end() ? same->into : add_set_number(values),
                          call.at);
}

// The arguments of an aggregate, with their subqueries, are computed below the node.
std::optional<result<expression>> group_planner::replaced(const sql::syntax_node& of) {
    if (of.kind == sql::node_kind::call && of.names.back() == "grouping") return bind_grouping(of);
    // Otherwise the error would blame the argument of an aggregate that does not exist.
    if (of.kind == sql::node_kind::call && !of.is_over && !sql::is_aggregate(of.names.back()) &&
        sql::functions_named(of.names.back()).empty()) {
        auto* const subqueries = std::exchange(tree_.names.subqueries, nullptr);
        auto bound = tree_.plain.bind(of);
        tree_.names.subqueries = subqueries;
        if (!bound && bound.error().at == of.at) return bound;
    }
    auto* const target = std::exchange(tree_.target, rows_);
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
    last_key_ = *place;
    if (is_in_set_ && !contains(node_.group, *place)) {
        auto& grouping = std::get<grouping_plan>(sets_->details);
        auto& keys = grouping.keys;
        auto copy = std::ranges::find(keys, *place, &grouping_plan::copied_key::from);
        if (copy == keys.end()) {
            const auto source = tree_.all.places[*place];
            copy = keys.insert(copy, {tree_.all.add_slot(source.type.is, source.name, *sets_),
                                      *place, std::vector<bool>(grouping.is_empty.size())});
        }
        last_key_ = copy->into;
    }
    add_slots(node_.group, {last_key_});
    return tree_.read_like(last_key_, key);
}

result<expression> group_planner::place_aggregate(sql::aggregate_use use) {
    auto made = plan_aggregate(tree_, std::move(use));
    if (!made) return std::unexpected(made.error());
    // Any filter rejects the placeholder of an empty set, whose values are null.
    if (sets_ != nullptr && made->filter == no_slot) made->filter = sets_->into;
    made->into = tree_.all.add_slot(made->call.result, "", node_);
    node_.aggregates.push_back(*made);
    return tree_.all.read(made->into, made->at);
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
