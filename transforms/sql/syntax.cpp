#include "transforms/sql/syntax.hpp"

#include <algorithm>

namespace weir::transforms::sql {

bool is_same(const syntax_node& left, const syntax_node& right) {
    return left.kind == right.kind && left.text == right.text && left.names == right.names &&
           left.into.names == right.into.names && left.into.modifiers == right.into.modifiers &&
           left.into.is_array == right.into.is_array && left.is_star == right.is_star &&
           left.is_distinct == right.is_distinct && left.has_value == right.has_value &&
           left.has_else == right.has_else &&
           std::ranges::equal(left.arguments, right.arguments, is_same);
}

std::string name_of(const syntax_node& of) {
    constexpr auto none = "?column?";
    switch (of.kind) {
        case node_kind::column:
        case node_kind::call:
            return of.names.back() == "*" ? "*" : of.names.back();
        case node_kind::field:
            return of.text;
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
        case node_kind::array:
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

}  // namespace weir::transforms::sql
