#include "transforms/sql/expression.hpp"

#include <set>

#include "transforms/sql/derived_value.hpp"

namespace weir::transforms::sql {
namespace {

struct read_values {
    std::set<std::uint32_t> columns;
    std::set<const derived_value*> derived;

    void add(const expression& of) {
        if (of.kind == expression_kind::column) columns.insert(of.index);
        if (of.derived && derived.insert(of.derived.get()).second)
            columns.insert(of.derived->columns.begin(), of.derived->columns.end());
        if (of.kind == expression_kind::attempt) return add(of.arguments.front());
        for (const auto& each : of.arguments)
            add(each);
    }
};

}  // namespace

expression constant_expression(type is, int at, const datum& value) {
    return {.type = is, .at = at, .constant = value};
}

expression derived_expression(type is, int at, std::shared_ptr<derived_value> value) {
    return {.kind = expression_kind::derived, .type = is, .at = at, .derived = std::move(value)};
}

expression expression_over(expression_kind kind, type is, int at,
                           std::vector<expression> arguments) {
    return {.kind = kind, .type = is, .at = at, .arguments = std::move(arguments)};
}

std::span<const datum> literal_texts(const expression& of) {
    if (of.is_literal_text()) return {&of.constant, 1};
    const bool is_list = of.is_constant() && !of.constant.is_null && of.type == text_type.array();
    return is_list ? of.constant.array() : std::span<const datum>();
}

std::vector<expression> list_of(expression&& only) {
    std::vector<expression> out;
    out.push_back(std::move(only));
    return out;
}

std::vector<expression> list_of(expression&& first, expression&& second) {
    auto out = list_of(std::move(first));
    out.push_back(std::move(second));
    return out;
}

std::span<const expression> row_pairs(const expression& of) {
    if (of.function == nullptr || of.function->name != "(row)") return {};
    for (std::size_t index = 0; index < of.arguments.size(); index += 2) {
        if (of.arguments[index].constant.is_null) return {};
    }
    return of.arguments;
}

std::vector<std::uint32_t> columns_read(std::span<const expression> of) {
    read_values found;
    for (const auto& each : of)
        found.add(each);
    return {found.columns.begin(), found.columns.end()};
}

}  // namespace weir::transforms::sql
