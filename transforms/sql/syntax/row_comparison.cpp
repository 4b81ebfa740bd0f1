#include "transforms/sql/syntax/row_comparison.hpp"

#include <algorithm>
#include <span>

namespace weir::transforms::sql {
namespace {

bool is_row_node(const syntax_node& of) {
    return of.kind == node_kind::row;
}

// The first pair that is not equal decides, and a null before it makes the result null.
syntax_node order_rows(const std::string& sign, const syntax_node& left, const syntax_node& right,
                       int at) {
    const auto compare = [&](std::string with, std::size_t index) {
        return make_syntax(node_kind::operation, at,
                           {left.arguments[index], right.arguments[index]}, std::move(with));
    };
    auto index = left.arguments.size() - 1;
    auto out = compare(sign, index);
    while (index-- > 0) {
        auto tied = make_syntax(node_kind::logic_and, at, {compare("=", index)});
        tied.arguments.push_back(std::move(out));
        out = make_syntax(node_kind::logic_or, at, {compare(sign.substr(0, 1), index)});
        out.arguments.push_back(std::move(tied));
    }
    return out;
}

// An empty sign stands for IS DISTINCT FROM.
syntax_node compare_rows(const std::string& sign, const syntax_node& left, const syntax_node& right,
                         int at) {
    if (sign != "=" && sign != "<>" && !sign.empty()) return order_rows(sign, left, right, at);
    auto out = make_syntax(sign == "=" ? node_kind::logic_and : node_kind::logic_or, at, {});
    const auto kind = sign.empty() ? node_kind::is_distinct : node_kind::operation;
    for (std::size_t index = 0; index < left.arguments.size(); ++index)
        out.arguments.push_back(
            make_syntax(kind, at, {left.arguments[index], right.arguments[index]}, sign));
    return out;
}

syntax_node row_between(const syntax_node& of) {
    const auto within = [&](std::size_t low, std::size_t high) {
        return make_syntax(node_kind::logic_and, of.at,
                           {compare_rows(">=", of.arguments[0], of.arguments[low], of.at),
                            compare_rows("<=", of.arguments[0], of.arguments[high], of.at)});
    };
    auto out = within(1, 2);
    if (of.text.ends_with("SYMMETRIC"))
        out = make_syntax(node_kind::logic_or, of.at, {out, within(2, 1)});
    return of.text.starts_with("NOT") ? make_syntax(node_kind::logic_not, of.at, {out}) : out;
}

// A row is null if all its items are, and not null if none is.
syntax_node test_items(const syntax_node& row, bool is_negated, int at) {
    auto out = make_syntax(node_kind::logic_and, at, {});
    for (const auto& each : row.arguments) {
        auto test = make_syntax(node_kind::is_null, at, {each});
        out.arguments.push_back(is_negated ? make_syntax(node_kind::negated, at, {test}) : test);
    }
    return out;
}

}  // namespace

result<syntax_node> expand_rows(syntax_node of) {
    using enum node_kind;
    const auto& test = of.kind == negated ? of.arguments.front() : of;
    const auto& rows = test.arguments;
    if (rows.empty() || !std::ranges::all_of(rows, is_row_node)) return of;
    for (const auto& each : rows) {
        if (each.arguments.empty()) return refuse(each.at, "cannot compare rows of zero length");
        if (each.arguments.size() != rows.front().arguments.size())
            return refuse(each.at, "unequal number of entries in row expressions");
    }
    if (test.kind == is_null) return test_items(rows.front(), of.kind == negated, of.at);
    if (test.kind == between) return row_between(of);
    if (test.kind == is_distinct) {
        auto out = compare_rows("", rows[0], rows[1], of.at);
        return of.kind == negated ? make_syntax(logic_not, of.at, {out}) : out;
    }
    if (test.kind == in_list) {
        auto out = make_syntax(of.text == "=" ? logic_or : logic_and, of.at, {});
        for (const auto& each : std::span(rows).subspan(1))
            out.arguments.push_back(compare_rows(of.text, rows.front(), each, of.at));
        return out;
    }
    if (test.kind != operation || rows.size() != 2 || !is_comparison(of.text)) return of;
    return compare_rows(of.text, rows[0], rows[1], of.at);
}

}  // namespace weir::transforms::sql
