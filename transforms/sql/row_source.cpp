#include "transforms/sql/row_source.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace weir::transforms::sql {
namespace {

constexpr std::size_t from_items_max = 64;
constexpr const char* moved_set = "(set)";  // the alias of a set that stood in the select list

// A function that returns rows: the items of its argument, or of the result of `array`.
struct set_function {
    std::string_view name;
    std::string_view array = {};
    type_id item = type_id::dynamic;  // of a JSON array
};
constexpr set_function set_functions[] = {
    {"unnest"},
    {"jsonb_array_elements", "", type_id::jsonb},
    {"json_array_elements", "", type_id::jsonb},
    {"jsonb_array_elements_text", "", type_id::text},
    {"json_array_elements_text", "", type_id::text},
    {"regexp_split_to_table", "regexp_split_to_array"},
    {"string_to_table", "string_to_array"},
};

const set_function* set_function_of(const syntax_node& of) {
    if (of.kind != node_kind::call) return nullptr;
    const auto* found = std::ranges::find(set_functions, of.names.back(), &set_function::name);
    return found == std::end(set_functions) ? nullptr : found;
}

syntax_node column_node(std::vector<std::string> names, int at) {
    return {.kind = node_kind::column, .at = at, .names = std::move(names)};
}

result<void> move_sets(syntax_node& of, std::vector<select_origin>& from) {
    if (set_function_of(of) == nullptr) {
        for (auto& each : of.arguments) {
            if (auto moved = move_sets(each, from); !moved) return moved;
        }
        return {};
    }
    if (!from.back().function || from.back().alias != moved_set) {
        from.push_back({.alias = moved_set, .function = of, .at = of.at});
    } else if (!is_same(of, *from.back().function)) {
        return refuse(of.at,
                      "two different sets in the select list are not supported: move them to FROM");
    }
    // The second name is the default name of the output column.
    of = column_node({moved_set, of.names.back()}, of.at);
    return {};
}

void add_columns(const expression& of, std::vector<std::uint32_t>& into) {
    if (of.kind == expression_kind::column) into.push_back(of.index);
    for (const auto& each : of.arguments)
        add_columns(each, into);
}

datum item_of(const json& item, type wanted, connect::data::arena& memory) {
    if (wanted.id == type_id::jsonb) return stored_json(sorted_json(item, memory), memory);
    if (item.kind == WEIR_NULL) return null_datum();
    return wanted == text_type ? text_datum(*text_of_json(item, memory)) : json_datum(item);
}

}  // namespace

row_expression::row_expression(const expression& of)
    : is(of.type == unknown_type ? text_type : of.type),
      at(of.at),
      is_column(of.kind == expression_kind::column),
      program_(of) {
    add_columns(of, columns);
}

result<datum> row_expression::run(std::span<const datum> row, const evaluation& in) {
    if (is_column) return row[columns.front()];
    auto value = program_.run(row, in);
    if (!value) return refuse(at, std::move(value.error()));
    return *value;
}

bool row_expression::reads_null(std::span<const datum> row) const {
    return std::ranges::any_of(columns, [&](auto index) { return row[index].is_null; });
}

result<void> check_star(const select_output& of, type is) {
    if (!of.is_all || is == type{type_id::jsonb} || is == type{type_id::dynamic}) return {};
    return refuse(of.value.at, fmt::format(".* needs a JSON object, not type {}", name_of(is)));
}

result<std::unique_ptr<row_source>> row_source::bind(select_statement& statement,
                                                     topic_shape shape) {
    auto& from = statement.from;
    if (from.empty() || from.front().function)
        return refuse(statement.at, "FROM is missing: name a topic, FROM \"logs.raw\"");
    if (!from.front().columns.empty())
        return refuse(from.front().at, "column aliases for a topic are not supported");
    if (from.size() > from_items_max)
        return refuse(from.back().at, fmt::format("FROM has more than {} items", from_items_max));
    for (auto& each : statement.outputs) {
        if (auto moved = move_sets(each.value, from); !moved) return std::unexpected(moved.error());
    }
    const auto& alias = from.front().alias.empty() ? from.front().name : from.front().alias;
    std::unique_ptr<row_source> out(new row_source(alias, std::move(shape)));
    for (const auto& each : std::span(from).subspan(1)) {
        if (auto bound = out->bind_function(each); !bound) return std::unexpected(bound.error());
    }
    out->conditions_.resize(from.size());
    if (statement.where) {
        if (auto bound = out->bind_condition(*statement.where); !bound)
            return std::unexpected(bound.error());
    }
    std::vector<select_output> outputs;
    for (const auto& each : statement.outputs)
        out->expand(each, outputs);
    statement.outputs = std::move(outputs);
    return out;
}

result<void> row_source::bind_function(const select_origin& of) {
    if (!of.function) return refuse(of.at, "JOIN is not supported: a statement reads one topic");
    const auto name = name_of(*of.function);
    const auto* set = set_function_of(*of.function);
    auto written = *of.function;
    if (set != nullptr && set->array.empty()) {
        if (written.arguments.size() != 1) return refuse(of.at, name + " takes one argument");
        written = of.function->arguments.front();
    } else if (set != nullptr) {
        written.names = {std::string(set->array)};
    }
    const auto bound = binder(row_, constants_).bind(written);
    if (!bound) return std::unexpected(bound.error());
    from_function made{
        .value = row_expression(*bound), .is_set = set != nullptr, .is_outer = of.is_outer};
    const auto is = made.value.is;
    if (made.is_set && !is.is_array && is.id != type_id::jsonb && is.id != type_id::dynamic)
        return refuse(of.at, fmt::format("{} needs an array, not type {}", name, name_of(is)));
    made.item = !made.is_set ? is : is.is_array ? is.element() : type{set->item};
    if (of.columns.size() > (of.has_ordinality ? 2 : 1))
        return refuse(of.at, fmt::format("too many column names for {}", name));

    const auto table = of.alias.empty() ? name : of.alias;
    const auto column = !of.columns.empty() ? of.columns.front() : table;
    if (std::ranges::count(function_columns_, column) > 0)
        return refuse(of.at, fmt::format("name \"{}\" is specified more than once", column));
    if (table != moved_set) function_columns_.push_back(column);
    if (of.has_ordinality) {
        const auto counter = of.columns.size() > 1 ? of.columns[1] : "ordinality";
        made.ordinality = row_.add_computed({{table, counter}, {counter}}, {type_id::int8});
        function_columns_.push_back(counter);
    }
    std::vector<std::vector<std::string>> spellings = {{table, of.columns.empty() ? name : column}};
    if (made.is_set && name.starts_with("json") && of.columns.empty())
        spellings.push_back({table, "value"});
    spellings.push_back({column});
    made.column = row_.add_computed(std::move(spellings), made.item);
    functions_.push_back(std::move(made));
    return {};
}

result<void> row_source::bind_condition(const syntax_node& of) {
    if (of.kind == node_kind::logic_and) {
        for (const auto& each : of.arguments) {
            if (auto bound = bind_condition(each); !bound) return bound;
        }
        return {};
    }
    const auto bound = binder(row_, constants_).bind_as(of, boolean_type, "argument of WHERE");
    if (!bound) return std::unexpected(bound.error());
    row_expression condition(*bound);
    auto level = functions_.size();
    const auto is_of_level = [&](std::uint32_t column) {
        return column == functions_[level - 1].column || column == functions_[level - 1].ordinality;
    };
    while (level > 0 && std::ranges::none_of(condition.columns, is_of_level))
        --level;
    conditions_[level].push_back(std::move(condition));
    return {};
}

void row_source::expand(const select_output& of, std::vector<select_output>& into) const {
    const auto& value = of.value;
    if (value.kind == node_kind::field && value.text == "*")
        return into.push_back({.value = value.arguments.front(), .is_all = true});
    if (value.kind != node_kind::column || value.names.back() != "*") return into.push_back(of);
    const std::vector path(value.names.begin(), value.names.end() - 1);
    if (!path.empty() && path != std::vector{row_.alias()})
        return into.push_back({.value = column_node(path, value.at), .is_all = true});
    if (row_.schema()) {
        for (const auto& each : row_.schema()->columns)
            into.push_back(
                {.value = column_node({row_.alias(), each.name}, value.at), .is_from_star = true});
    } else {
        into.push_back(
            {.value = column_node({std::string(all_columns)}, value.at), .is_all = true});
    }
    if (!path.empty()) return;
    for (const auto& each : function_columns_)
        into.push_back({.value = column_node({each}, value.at), .is_from_star = true});
}

result<void> row_source::for_each(const decoded_record& from, const json* object, row_trust trust,
                                  const evaluation& in, const visitor& visit) {
    if (auto loaded = row_.load(from, object, in.memory); !loaded) return loaded;
    scan state{.trust = trust, .in = in, .visit = visit};
    return filter(0, true, state);
}

result<void> row_source::filter(std::size_t level, bool is_certain, scan& state) {
    for (auto& each : conditions_[level]) {
        const auto holds = each.run(row_.cells(), state.in);
        if (holds && holds->is_true()) continue;
        if (state.trust == row_trust::complete && !holds) return std::unexpected(holds.error());
        if (state.trust == row_trust::complete) return {};
        if (state.trust != row_trust::none && holds && !each.reads_null(row_.cells())) return {};
        is_certain = false;
    }
    return level == functions_.size() ? state.visit(row_.cells(), is_certain)
                                      : join(level, is_certain, state);
}

result<void> row_source::join(std::size_t level, bool is_certain, scan& state) {
    auto& function = functions_[level];
    const auto cells = row_.cells();
    const bool is_json = function.is_set && !function.value.is.is_array;
    auto made = function.value.run(cells, state.in);
    if (made && is_json && !made->is_null && made->json->kind != WEIR_ARRAY) {
        made =
            made->json->kind == WEIR_NULL
                ? result<datum>(null_datum())
                : refuse(function.value.at, "cannot extract elements: the value is not an array");
    }
    const bool is_complete = state.trust == row_trust::complete;
    if (!made && is_complete) return std::unexpected(made.error());
    const auto value = made.value_or(null_datum());
    const std::size_t count = !function.is_set ? 1
                              : value.is_null  ? 0
                              : is_json        ? value.json->count
                                               : value.size;
    const auto next = [&](const datum& item, const datum& number) {
        cells[function.column] = item;
        if (function.ordinality) cells[*function.ordinality] = number;
        return filter(level + 1, is_certain, state);
    };
    if (count == 0 && (function.is_outer || (value.is_null && !is_complete))) return next({}, {});
    state.rows += count;
    if (state.rows > rows_max)
        return refuse(function.value.at,
                      fmt::format("one record yields more than {} rows", rows_max));
    for (std::size_t index = 0; index < count; ++index) {
        const auto item = !function.is_set ? value
                          : is_json
                              ? item_of(value.json->of.items[index], function.item, state.in.memory)
                              : value.items[index];
        if (auto done = next(item, integer_datum(static_cast<std::int64_t>(index) + 1)); !done)
            return done;
    }
    return {};
}

}  // namespace weir::transforms::sql
