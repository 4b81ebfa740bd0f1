#include "transforms/sql/binding/set_function.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/aggregate.hpp"
#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/binding/from_scope.hpp"

namespace weir::transforms::sql {
namespace {

// Each loop is a level of recursion at run time.
constexpr std::size_t loops_max = 200;

constexpr set_function set_function_rows[] = {
    {"unnest", "(unnest)"},
    {"generate_series", "(generate_series)"},
    {"jsonb_array_elements", "(jsonb_array_elements)", set_shape::values},
    {"jsonb_array_elements_text", "(jsonb_array_elements_text)", set_shape::values},
    {"jsonb_each", "(jsonb_each)", set_shape::members},
    {"jsonb_each_text", "(jsonb_each_text)", set_shape::members},
    {"jsonb_object_keys", "(jsonb_object_keys)"},
    {"jsonb_to_record", "(jsonb_to_record)", set_shape::record},
    {"jsonb_to_recordset", "(jsonb_to_recordset)", set_shape::records},
    {"regexp_matches", "(regexp_matches)", set_shape::arrays},
    {"regexp_split_to_table", "regexp_split_to_array"},
    {"string_to_table", "string_to_array"},
};

bool has_column_list(const set_function* of) {
    return of != nullptr && (of->shape == set_shape::records || of->shape == set_shape::record);
}

// The calls of one loop, and the columns of all of them.
struct loop_calls {
    std::vector<row_set> sets;
    std::vector<expression> columns;  // only their types and what the binder knows of them
    std::vector<std::string> names;

    void add_column(std::string name, type is, const expression& call) {
        columns.push_back({.type = is, .is_type_guessed = call.is_type_guessed});
        names.push_back(std::move(name));
        sets.back().columns.push_back(std::make_shared<derived_value>());
    }
};

// The step decides, so that untyped bounds with a number as the step stay integers.
bool is_time_series(const set_function& set, std::span<const expression> arguments) {
    if (set.name != "generate_series" || arguments.size() != 3) return false;
    const auto& step = arguments.back();
    return step.type == type{type_id::interval} ||
           (step.is_literal_text() &&
            step.constant.text().find_first_not_of("+- 0123456789") != std::string_view::npos);
}

result<expression> bind_cells(binder& with, const set_function& set, const syntax_node& call) {
    if (call.is_star || call.is_distinct)
        return refuse(call.at, fmt::format("{} is not an aggregate function", set.name));
    auto arguments = with.bind_arguments(set.cells, call);
    if (arguments && arguments->size() == 1 && arguments->front().type.is_array &&
        (set.name == "unnest" || set.shape == set_shape::values))
        return std::move(arguments->front());
    const auto name = arguments && is_time_series(set, *arguments) ? "(time series)" : set.cells;
    auto out = arguments ? with.bind_call_of(name, call.at, std::move(*arguments))
                         : std::unexpected(arguments.error());
    if (out) return out;
    auto& text = out.error().text;
    if (const auto at = text.find(name); at != text.npos)
        text.replace(at, name.size(), call.names.back());
    return out;
}

result<void> add_call(binder& with, const syntax_node& call, loop_calls& into) {
    const auto* set = set_function_of(call);
    auto cells = set != nullptr ? bind_cells(with, *set, call) : with.bind(call);
    if (!cells) return std::unexpected(cells.error());
    const bool is_one_value = set == nullptr || set->shape == set_shape::record;
    into.sets.push_back({.cells = row_expression(*cells), .is_one_value = is_one_value});
    into.sets.back().cells.at = call.at;
    const auto is = into.sets.back().cells.is;
    const auto shape = set == nullptr ? set_shape::items : set->shape;
    if (shape == set_shape::members) into.add_column("key", text_type, {});
    const bool is_value = shape == set_shape::members || shape == set_shape::values;
    into.add_column(is_value ? "value" : name_of(call),
                    is_one_value || shape == set_shape::arrays ? is : is.element(), *cells);
    if (set == nullptr) into.columns.back().members = cells->members;
    return {};
}

result<from_table> add_calls(from_scope& names, loop_calls calls, const select_origin& origin) {
    auto out = add_loop(names, std::move(calls.sets), calls.columns, origin);
    for (std::size_t index = 0; out && index < calls.names.size(); ++index)
        out->columns[index].name = std::move(calls.names[index]);
    if (out) out->kind = table_kind::function;
    return out;
}

// As in Postgres, a member is read like the text of a literal, unless JSON is asked for.
result<expression> record_member(binder& with, const expression& object, const std::string& name,
                                 const written_type& written) {
    const auto is = type_of(written);
    if (!is) return std::unexpected(is.error());
    const bool is_json = *is == type{type_id::jsonb};
    auto value = is_json || is->is_array
                     ? with.bind_member(object, name, written.at)
                     : with.bind_call_of("->>", written.at,
                                         {object, with.text_constant(name, written.at)}, true);
    if (!value) return value;
    return is_json ? with.coerce(std::move(*value), *is, cast_context::implicit)
                   : with.convert(std::move(*value), written, true);
}

// Replaces the only column of `table`, an object, by those of the column list.
result<void> split_records(from_scope& names, const select_origin& origin, from_table& table) {
    const auto object = table.columns.front();
    table.columns.clear();
    table.kind = table_kind::select;
    no_names none;
    binder with(none, names.state.constants);
    for (std::size_t index = 0; index < origin.columns.size(); ++index) {
        const auto value =
            record_member(with, object.value, origin.columns[index], origin.column_types[index]);
        if (!value) return std::unexpected(value.error());
        table.columns.push_back(names.computed_column(*value));
    }
    return {};
}

// The calls that contain no other call of a function that returns rows. Returns whether `of`
// contains any.
bool find_innermost_sets(syntax_node& of, std::vector<syntax_node*>& into) {
    bool has_set = false;
    for (auto& each : of.arguments)
        has_set = find_innermost_sets(each, into) || has_set;
    if (has_set || set_function_of(of) == nullptr) return has_set;
    into.push_back(&of);
    return true;
}

// The rows are made before the expression is computed, so they cannot depend on its conditions or
// stay within its aggregates.
result<void> check_set_places(const syntax_node& of, std::string_view within = {}) {
    if (!within.empty() && set_function_of(of) != nullptr)
        return refuse(of.at, fmt::format("{} returns rows, which is not allowed in {}; move it to "
                                         "FROM",
                                         of.names.back(), within));
    if (of.kind == node_kind::case_when) within = "CASE";
    if (of.kind == node_kind::coalesce) within = "COALESCE";
    if (of.kind == node_kind::call && is_aggregate(of.names.back())) within = "an aggregate";
    for (const auto& each : of.arguments) {
        if (auto allowed = check_set_places(each, within); !allowed) return allowed;
    }
    return {};
}

// The column, or the whole row, that a call in a select list stands for.
result<syntax_node> selected_set(from_scope& names, from_table table, const syntax_node& call) {
    auto column = table.columns.front();
    auto value = names.whole_row(table, call.at);
    if (!value) return std::unexpected(value.error());
    column.name = call.names.back();
    column.value = std::move(*value);
    column.value.is_row = table.columns.size() > 1;
    return names.reference_to(std::move(column), call.at, std::move(table.columns));
}

// Calls that are written alike share their column.
result<void> bind_innermost_sets(from_scope& names, std::span<syntax_node* const> calls) {
    binder with(names, names.state.constants);
    loop_calls bound;
    std::vector<syntax_node> distinct;
    std::vector<std::size_t> ends = {0};
    std::vector<std::size_t> choices;
    for (const auto* call : calls) {
        const auto same =
            std::ranges::find_if(distinct, [&](const auto& each) { return is_same(each, *call); });
        choices.push_back(static_cast<std::size_t>(same - distinct.begin()));
        if (same != distinct.end()) continue;
        if (has_column_list(set_function_of(*call)))
            return refuse(call->at, fmt::format("{} needs a column list: move it to FROM and add "
                                                "AS x(name type, ...)",
                                                call->names.back()));
        if (distinct.size() >= from_items_max)
            return refuse(call->at, "the select list has too many functions that return rows");
        distinct.push_back(*call);
        if (auto added = add_call(with, *call, bound); !added) return added;
        ends.push_back(bound.columns.size());
    }
    const auto all = add_calls(names, std::move(bound), {.at = calls.front()->at});
    if (!all) return std::unexpected(all.error());
    for (std::size_t index = 0; index < calls.size(); ++index) {
        const auto* columns = all->columns.data();
        from_table own{
            .kind = table_kind::function,
            .columns = {columns + ends[choices[index]], columns + ends[choices[index] + 1]}};
        auto column = selected_set(names, std::move(own), *calls[index]);
        if (!column) return std::unexpected(column.error());
        *calls[index] = std::move(*column);
    }
    return {};
}

}  // namespace

std::span<const set_function> set_functions() {
    return set_function_rows;
}

const set_function* set_function_of(const syntax_node& of) {
    if (of.kind != node_kind::call) return nullptr;
    auto name = of.names.back();
    if (name.starts_with("json_")) name.insert(4, "b");
    const auto* found = std::ranges::find(set_function_rows, name, &set_function::name);
    return found == std::end(set_function_rows) ? nullptr : found;
}

result<from_table> add_loop(from_scope& names, std::vector<row_set> sets,
                            std::span<const expression> columns, const select_origin& origin) {
    if (++names.state.loops > loops_max)
        return refuse(origin.at, fmt::format("the statement has more than {} functions and "
                                             "subqueries that return rows",
                                             loops_max));
    auto& step = names.steps.into.steps.emplace_back();
    step.sets = std::move(sets);
    step.number = std::make_shared<derived_value>();
    step.is_outer = origin.is_outer;
    const auto column_of = [&](expression value, const std::shared_ptr<derived_value>& place) {
        value.kind = expression_kind::derived;
        value.derived = place;
        return table_column{
            .value = std::move(value), .owner = &names.steps, .level = names.steps.last_level()};
    };
    from_table out;
    for (const auto& set : step.sets) {
        std::ranges::copy(set.cells.columns, std::back_inserter(step.number->columns));
        for (const auto& each : set.columns) {
            each->columns = set.cells.columns;
            out.columns.push_back(column_of(columns[out.columns.size()], each));
        }
    }
    auto number = column_of({.type = {type_id::int8}}, step.number);
    number.name = "ordinality";
    if (origin.has_ordinality) out.columns.push_back(number);
    if (origin.is_outer) out.number = std::move(number);
    return out;
}

result<from_table> bind_function(from_scope& names, const select_origin& origin) {
    const auto& call = *origin.function;
    const auto* set = set_function_of(call);
    if (has_column_list(set) && (origin.column_types.empty() || origin.has_ordinality))
        return refuse(origin.at, fmt::format("{} needs a column list, AS x(name type, ...), and "
                                             "takes no WITH ORDINALITY",
                                             name_of(call)));
    if (!has_column_list(set) && !origin.column_types.empty())
        return refuse(origin.at,
                      fmt::format("{} takes no types in its column list", name_of(call)));
    // unnest(a, b) has a column for each array.
    const bool is_several = set != nullptr && set->name == "unnest" && call.arguments.size() > 1;
    binder with(names, names.state.constants);
    loop_calls bound;
    for (std::size_t index = 0; index < (is_several ? call.arguments.size() : 1); ++index) {
        syntax_node single{.kind = call.kind, .at = call.at, .names = call.names};
        if (is_several) single.arguments = {call.arguments[index]};
        if (auto added = add_call(with, is_several ? single : call, bound); !added)
            return std::unexpected(added.error());
    }
    const bool has_one_column = bound.columns.size() == 1;
    auto out = add_calls(names, std::move(bound), origin);
    if (!out) return out;
    if (has_column_list(set)) {
        if (auto split = split_records(names, origin, *out); !split)
            return std::unexpected(split.error());
    } else if (has_one_column && origin.columns.empty()) {
        out->kind = table_kind::value;
        if (!origin.alias.empty() && (set == nullptr || set->shape != set_shape::values)) {
            out->columns.front().name = origin.alias;
            out->columns.front().is_written = true;
        }
    }
    out->alias = name_of(call);
    return out;
}

// As in Postgres, calls side by side advance together, and a nested call is an outer loop.
result<void> bind_selected_sets(from_scope& names, select_statement& select) {
    std::vector<syntax_node*> expressions;
    expressions.reserve(select.outputs.size() + select.group_by.size());
    for (auto& each : select.outputs)
        expressions.push_back(&each.value);
    for (auto& each : select.group_by)
        expressions.push_back(&each);
    for (auto& each : select.order_by)
        expressions.push_back(&each.by);
    for (const auto* each : expressions) {
        if (auto allowed = check_set_places(*each); !allowed) return allowed;
    }
    while (true) {
        std::vector<syntax_node*> calls;
        for (auto* each : expressions)
            find_innermost_sets(*each, calls);
        if (calls.empty()) return {};
        if (auto bound = bind_innermost_sets(names, calls); !bound) return bound;
    }
}

}  // namespace weir::transforms::sql
