#include "transforms/sql/binding/select_binding.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/binding/set_function.hpp"
#include "transforms/sql/binding/subquery.hpp"
#include "transforms/sql/syntax/stack_room.hpp"

namespace weir::transforms::sql {
namespace {

// So a statement binds at most 1,000 inner selects.
constexpr std::size_t select_size_min = 1000;

result<void> bind_from(from_scope& names, select_statement& select);

// ---- conditions --------------------------------------------------------------------------------

// With `is_outer`, the condition decides what the last loop joins.
result<void> bind_condition(from_scope& names, const syntax_node& of, std::string_view what,
                            bool is_outer) {
    if (of.kind == node_kind::logic_and) {
        for (const auto& each : of.arguments) {
            if (auto bound = bind_condition(names, each, what, is_outer); !bound) return bound;
        }
        return {};
    }
    names.steps.level_needed = 0;
    auto bound = binder(names, names.state.constants).bind_as(of, boolean_type, what);
    if (!bound) return std::unexpected(bound.error());
    if (bound->is_constant() && bound->constant.is_true()) return {};
    auto& steps = names.steps.into.steps;
    (is_outer ? steps.back().on : steps[names.steps.level_needed].where).emplace_back(*bound);
    if (!is_outer) names.steps.where.push_back(std::move(*bound));
    return {};
}

// ---- select lists ------------------------------------------------------------------------------

result<void> add_star(from_scope& names, std::span<const table_column> star, int at,
                      std::vector<select_output>& into) {
    std::vector<table_column> columns;
    for (const auto& each : star) {
        if (each.kind == column_kind::hidden) continue;
        auto more = each.kind == column_kind::record ? names.record_columns(at) : std::vector{each};
        if (!more) return std::unexpected(more.error());
        columns.insert(columns.end(), more->begin(), more->end());
        if (auto fits = check_width(columns.size(), at); !fits) return fits;
    }
    mark_copies(columns);
    for (const auto& each : columns) {
        const bool is_all = each.kind == column_kind::members;
        into.push_back({.value = names.reference_to(each, at),
                        .name = each.is_written ? each.name : "",
                        .is_all = is_all,
                        .is_from_star = !is_all && each.is_from_star});
    }
    return {};
}

result<void> expand_stars(from_scope& names, select_statement& select) {
    std::vector<select_output> outputs;
    for (auto& each : select.outputs) {
        const int at = each.value.at;
        if (const auto star = names.star_columns(each.value)) {
            if (auto added = add_star(names, *star, at, outputs); !added) return added;
        } else if (auto object = starred_object(each.value)) {
            outputs.push_back({.value = std::move(*object), .is_all = true});
        } else {
            // The name of the topic, AS _value, is its row and not a tombstone.
            if (each.name == "_value" && each.value.kind == node_kind::column &&
                each.value.names.size() == 1) {
                auto found = names.find_row(each.value.names, at);
                if (found && found->value->is_row)
                    each.value = names.reference_to({.value = std::move(*found->value)}, at);
            }
            outputs.push_back(std::move(each));
        }
        if (auto fits = check_width(outputs.size(), at); !fits) return fits;
    }
    select.outputs = std::move(outputs);
    return {};
}

// A column that is only passed on keeps its place, so that conditions on it are tested early.
result<table_column> bind_inner_column(from_scope& names, const select_output& of) {
    const auto object = starred_object(of.value);
    const auto& written = object ? *object : of.value;
    names.steps.level_needed = 0;
    binder with(names, names.state.constants);
    auto value = with.bind(written);
    if (value && value->type == unknown_type)
        value = with.coerce(std::move(*value), text_type, cast_context::implicit);
    if (!value) return std::unexpected(value.error());
    const select_output star{.value = {.at = written.at}, .is_all = object.has_value()};
    if (auto fits = check_star(star, value->type); !fits) return std::unexpected(fits.error());
    const bool is_passed = written.kind == node_kind::column ? value->arguments.empty()
                                                             : written.kind == node_kind::string;
    auto out = is_passed ? table_column{.value = std::move(*value),
                                        .owner = &names.steps,
                                        .level = names.steps.level_needed}
                         : names.computed_column(*value);
    out.kind = object ? column_kind::members : column_kind::value;
    out.name = output_name(of);
    out.is_written = !of.name.empty();
    return out;
}

// ---- subqueries --------------------------------------------------------------------------------

result<from_table> merge_subquery(from_scope& outer, const select_origin& origin) {
    auto select = *origin.select;
    if (auto fits = outer.state.grow(std::max(select.size, select_size_min), origin.at); !fits)
        return std::unexpected(fits.error());
    from_scope names(outer.state, outer.steps, visible_from(outer, origin), select.level);
    if (auto bound = bind_from(names, select); !bound) return std::unexpected(bound.error());
    from_table out;
    for (const auto& each : select.outputs) {
        if (auto star = names.star_columns(each.value)) {
            mark_copies(*star);
            out.columns.insert(out.columns.end(), star->begin(), star->end());
        } else if (auto column = bind_inner_column(names, each)) {
            out.columns.push_back(std::move(*column));
        } else {
            return std::unexpected(column.error());
        }
        if (auto fits = check_width(out.columns.size(), each.value.at); !fits)
            return std::unexpected(fits.error());
    }
    return out;
}

// Afterwards `select` has the expanded select list.
result<std::shared_ptr<subquery>> bind_separately(from_scope& outer, from_scope* visible,
                                                  select_statement& select, node_kind form) {
    auto& state = outer.state;
    if (auto fits = state.grow(std::max(select.size, select_size_min), select.at); !fits)
        return std::unexpected(fits.error());
    auto out = std::make_shared<subquery>(form, state.rows);
    step_builder steps{.into = out->from, .outer = &outer.steps};
    from_scope names(state, steps, visible, select.level);
    if (auto bound = bind_select(names, select); !bound) return std::unexpected(bound.error());
    // EXISTS checks its columns, but does not compute them.
    const bool is_unused =
        form == node_kind::exists && !clause_over_rows(select) && !has_aggregates(select);
    for (const auto& each : is_unused ? select.outputs : std::vector<select_output>()) {
        if (auto bound = binder(names, state.constants).bind(each.value); !bound)
            return std::unexpected(bound.error());
    }
    if (is_unused) select.outputs.clear();
    auto rows = result_rows::bind(select, names, state.constants);
    if (!rows) return std::unexpected(rows.error());
    out->rows = std::move(*rows);
    out->columns = columns_read(steps.reads);
    return out;
}

result<from_table> loop_over_subquery(from_scope& names, const select_origin& origin) {
    auto select = *origin.select;
    const auto bound =
        bind_separately(names, visible_from(names, origin), select, node_kind::array_select);
    if (!bound) return std::unexpected(bound.error());
    if (select.outputs.empty()) return refuse(origin.at, "the subquery selects no column");
    std::vector<row_set> sets;
    sets.push_back({row_expression(derived_expression(text_type.array(), origin.at, *bound))});
    std::vector<expression> columns;
    for (const auto& each : (*bound)->rows->columns()) {
        columns.push_back({.type = each.is, .is_type_guessed = each.is_type_guessed});
        sets.back().columns.push_back(std::make_shared<derived_value>());
    }
    auto out = add_loop(names, std::move(sets), columns, origin);
    for (std::size_t index = 0; out && index < columns.size(); ++index) {
        const auto& written = select.outputs[index];
        auto& column = out->columns[index];
        column.kind = written.is_all ? column_kind::members : column_kind::value;
        column.name = output_name(written);
        column.is_written = !written.name.empty();
        column.is_from_star = written.is_from_star;
    }
    return out;
}

result<from_table> bind_inner_select(from_scope& names, const select_origin& origin) {
    auto clause = clause_over_rows(*origin.select);
    if (!clause && has_aggregates(*origin.select)) clause = {"an aggregate", origin.select->at};
    if (!clause && !origin.is_outer) return merge_subquery(names, origin);
    if (clause && !names.state.has_topic && topic_of(*origin.select) != nullptr)
        return refuse(clause->at, fmt::format("{} is not supported in a subquery or WITH query "
                                              "that reads a topic",
                                              clause->name));
    return loop_over_subquery(names, origin);
}

// ---- FROM --------------------------------------------------------------------------------------

result<from_table> bind_topic(from_scope& names, const select_origin& origin) {
    if (names.steps.outer != nullptr && !origin.is_outer)
        return refuse(origin.at,
                      "a topic is not supported in this subquery: a statement reads one topic");
    if (std::exchange(names.state.has_topic, true) || origin.is_outer)
        return refuse(origin.at, "JOIN is not supported: a statement reads one topic");
    return from_table{.kind = table_kind::topic,
                      .alias = origin.name,
                      .has_alias = !origin.alias.empty(),
                      .columns = {{.kind = column_kind::record}}};
}

result<void> bind_from(from_scope& names, select_statement& select) {
    if (stack_room_bytes() == 0) return refuse(select.at, too_deep);
    if (!select.branches.empty() || !select.distinct_on.empty())
        return refuse(
            select.at,
            fmt::format("{} is not supported without a topic",
                        select.branches.empty() ? "DISTINCT ON" : keyword_of(select.combination)));
    for (const auto& each : select.from) {
        if (auto bound = bind_origin(names, each); !bound) return bound;
    }
    if (select.where) {
        if (auto bound = bind_condition(names, *select.where, "argument of WHERE", false); !bound)
            return bound;
    }
    return bind_selected_sets(names, select);
}

}  // namespace

result<void> check_width(std::size_t columns, int at) {
    if (columns <= columns_max) return {};
    return refuse(at, fmt::format("a select list can have at most {} columns", columns_max));
}

// The columns of one *. A column that the user has named replaces an earlier copy of that name.
// Other columns of one name are no copies, so that they cannot replace each other unnoticed.
void mark_copies(std::vector<table_column>& columns) {
    std::map<std::string, std::size_t> by_name;
    std::vector<table_column> kept;
    std::vector<bool> was_copy;
    for (auto& each : columns) {
        const bool is_named = each.is_written && !each.is_from_star;
        const auto [there, is_first] = by_name.try_emplace(each.name, kept.size());
        const bool is_repeated = !is_first && each.kind == column_kind::value;
        const auto first = there->second;
        if (is_repeated && is_named && was_copy[first]) {
            was_copy[first] = false;
            kept[first] = each;
            kept[first].is_from_star = true;
            continue;
        }
        was_copy.push_back(each.is_from_star);
        kept.push_back(each);
        kept.back().is_from_star = !is_repeated;
        if (is_repeated) kept[first].is_from_star = false;
    }
    columns = std::move(kept);
}

from_scope* visible_from(from_scope& names, const select_origin& origin) {
    auto* out = &names;
    while (out != nullptr && out->level > origin.outer_level)
        out = out->outer;
    return out;
}

result<void> rename_columns(const select_origin& origin, from_table& table) {
    for (std::size_t index = 0; index < origin.columns.size(); ++index) {
        if (index == table.columns.size())
            return refuse(origin.at, fmt::format("too many column names for {}", table.alias));
        auto& column = table.columns[index];
        if (column.kind != column_kind::value)
            return refuse(origin.at, "column aliases for a topic or for * are not supported");
        column.name = origin.columns[index];
        column.is_from_star = false;
        column.is_written = true;
    }
    return {};
}

result<void> bind_origin(from_scope& names, const select_origin& origin) {
    if (origin.is_preserved || !origin.group.empty() || !origin.using_columns.empty())
        return refuse(origin.at,
                      "RIGHT JOIN, FULL JOIN, USING and joins in brackets are not supported "
                      "without a topic");
    auto table = origin.function ? bind_function(names, origin)
                 : origin.select ? bind_inner_select(names, origin)
                                 : bind_topic(names, origin);
    if (!table) return std::unexpected(table.error());
    if (!origin.alias.empty()) table->alias = origin.alias;
    if (auto renamed = rename_columns(origin, *table); !renamed) return renamed;
    if (auto added = names.add_table(std::move(*table), origin.at); !added) return added;
    if (!origin.on) return {};
    return bind_condition(names, *origin.on, "argument of JOIN/ON", origin.is_outer);
}

result<void> bind_select(from_scope& names, select_statement& select) {
    if (auto bound = bind_from(names, select); !bound) return bound;
    return expand_stars(names, select);
}

result<expression> from_scope::bind_subquery(const syntax_node& of, int at) {
    if (subqueries != nullptr && topic_of(*of.select) != nullptr)
        return subqueries->bind_topic_subquery(of);
    auto select = *of.select;
    const auto bound = bind_separately(*this, this, select, of.kind);
    if (!bound) return std::unexpected(bound.error());
    if (of.kind == node_kind::exists) return derived_expression(boolean_type, at, *bound);
    const auto& columns = (*bound)->rows->columns();
    if (columns.size() != 1 || columns.front().is_all)
        return refuse(at, "subquery must return only one column");
    const auto is = columns.front().is;
    const bool is_array = of.kind == node_kind::array_select;
    if (is_array && is.is_array) return refuse(at, "nested arrays are not supported");
    auto out = derived_expression(is_array ? is.array() : is, at, *bound);
    out.is_type_guessed = columns.front().is_type_guessed;
    return out;
}

result<void> check_star(const select_output& of, type is) {
    if (!of.is_all || is == type{type_id::jsonb} || is == type{type_id::dynamic}) return {};
    return refuse(of.value.at, fmt::format(".* needs a JSON object, not type {}", name_of(is)));
}

}  // namespace weir::transforms::sql
