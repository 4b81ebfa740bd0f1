#include "transforms/sql/syntax/syntax.hpp"

#include <algorithm>
#include <set>

namespace weir::transforms::sql {
namespace {

// Each query of WITH is searched once, however many references it has.
using searched_selects = std::set<const select_statement*>;

const select_origin* search_topic(const select_statement& of, searched_selects& searched);
bool search_output(const select_statement& of, std::string_view name, searched_selects& searched);

const select_origin* search_topic(const std::vector<select_origin>& from,
                                  searched_selects& searched) {
    for (const auto& each : from) {
        if (each.function) continue;
        if (!each.select && each.group.empty()) return &each;
        const auto* found =
            each.select ? search_topic(*each.select, searched) : search_topic(each.group, searched);
        if (found != nullptr) return found;
    }
    return nullptr;
}

const select_origin* search_topic(const select_statement& of, searched_selects& searched) {
    if (!searched.insert(&of).second) return nullptr;
    for (const auto& each : of.branches) {
        if (const auto* found = search_topic(*each, searched)) return found;
    }
    return search_topic(of.from, searched);
}

bool search_star(const syntax_node& star, const std::vector<select_origin>& from,
                 std::string_view name, searched_selects& searched) {
    for (const auto& each : from) {
        if (search_star(star, each.group, name, searched)) return true;
        if (star.names.size() > 1 && star.names.front() != each.alias) continue;
        if (std::ranges::count(each.columns, name) > 0) return true;
        if (each.select && search_output(*each.select, name, searched)) return true;
    }
    return false;
}

bool search_output(const select_statement& of, std::string_view name, searched_selects& searched) {
    if (!searched.insert(&of).second) return false;
    if (!of.branches.empty()) return search_output(*of.branches.front(), name, searched);
    for (const auto& output : of.outputs) {
        if (output.name == name) return true;
        if (output.value.kind != node_kind::column || output.value.names.back() != "*") continue;
        if (search_star(output.value, of.from, name, searched)) return true;
    }
    return false;
}

}  // namespace

syntax_node make_syntax(node_kind kind, int at, std::vector<syntax_node> arguments,
                        std::string text) {
    return {.kind = kind, .at = at, .text = std::move(text), .arguments = std::move(arguments)};
}

bool is_same_head(const syntax_node& left, const syntax_node& right) {
    return left.kind == right.kind && left.text == right.text && left.names == right.names &&
           left.into.names == right.into.names && left.into.modifiers == right.into.modifiers &&
           left.into.is_array == right.into.is_array && left.is_star == right.is_star &&
           left.is_distinct == right.is_distinct && left.has_value == right.has_value &&
           left.has_else == right.has_else && left.is_try == right.is_try &&
           left.select == right.select && left.is_over == right.is_over &&
           left.is_within_group == right.is_within_group &&
           left.is_descending == right.is_descending && left.nulls_first == right.nulls_first;
}

bool is_same(const syntax_node& left, const syntax_node& right) {
    return is_same_head(left, right) &&
           std::ranges::equal(left.arguments, right.arguments, is_same);
}

bool is_ranking(std::string_view function) {
    return function == "row_number" || function == "rank" || function == "dense_rank";
}

bool is_window_function(std::string_view function) {
    constexpr std::string_view names[] = {"lag",       "lead",  "first_value",  "last_value",
                                          "nth_value", "ntile", "percent_rank", "cume_dist"};
    return is_ranking(function) || std::ranges::count(names, function) > 0;
}

bool is_clock_function(std::string_view name) {
    constexpr std::string_view names[] = {"now",
                                          "current_timestamp",
                                          "current_date",
                                          "localtime",
                                          "localtimestamp",
                                          "clock_timestamp",
                                          "statement_timestamp",
                                          "transaction_timestamp"};
    return std::ranges::count(names, name) > 0;
}

bool is_comparison(std::string_view sign) {
    constexpr std::string_view signs[] = {"=", "<>", "<", "<=", ">", ">="};
    return std::ranges::count(signs, sign) > 0;
}

std::string_view keyword_of(set_operator of) {
    constexpr std::string_view keywords[] = {"UNION", "INTERSECT", "EXCEPT"};
    return keywords[static_cast<std::size_t>(of)];
}

std::string name_of(const syntax_node& of) {
    constexpr auto none = "?column?";
    switch (of.kind) {
        case node_kind::column:
        case node_kind::call:
            return of.names.back() == "*" ? "*" : of.names.back();
        case node_kind::field:
            return of.text;
        case node_kind::collate:
        case node_kind::subscript:
        case node_kind::slice:
            return name_of(of.arguments.front());
        case node_kind::cast: {
            const auto inner = name_of(of.arguments.front());
            return inner == none ? of.into.names.back() : inner;
        }
        case node_kind::coalesce:
            return "coalesce";
        case node_kind::greatest:
            return "greatest";
        case node_kind::least:
            return "least";
        case node_kind::null_if:
            return "nullif";
        case node_kind::exists:
            return "exists";
        case node_kind::scalar_select:
            return of.select->outputs.empty() ? none : output_name(of.select->outputs.front());
        case node_kind::array:
        case node_kind::array_select:
            return "array";
        case node_kind::case_when: {
            const auto last = of.has_else ? name_of(of.arguments.back()) : none;
            return last == none ? "case" : last;
        }
        default:
            return none;
    }
}

std::string output_name(const select_output& of) {
    if (of.is_all) return "*";
    return of.name.empty() ? name_of(of.value) : of.name;
}

const select_origin* topic_of(const select_statement& of) {
    searched_selects searched;
    return search_topic(of, searched);
}

bool selects(const select_statement& of, std::string_view name) {
    searched_selects searched;
    return search_output(of, name, searched);
}

std::optional<written_clause> clause_over_rows(const select_statement& of) {
    if (!of.group_by.empty()) return written_clause{"GROUP BY", of.group_by.front().at};
    if (of.having) return written_clause{"HAVING", of.having->at};
    if (!of.order_by.empty()) return written_clause{"ORDER BY", of.order_by.front().by.at};
    if (of.limit) return written_clause{"LIMIT", of.limit->at};
    if (of.offset) return written_clause{"OFFSET", of.offset->at};
    if (!of.distinct_on.empty()) return written_clause{"DISTINCT ON", of.distinct_on.front().at};
    if (of.is_distinct)
        return written_clause{of.branches.empty() ? "DISTINCT" : keyword_of(of.combination), of.at};
    return std::nullopt;
}

}  // namespace weir::transforms::sql
