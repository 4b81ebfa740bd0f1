// sql_evaluate: evaluates one SQL expression per input line for sql_differential_test.py. Further
// expressions on the line, separated by tabs, are the values of the columns c0, c1 and so on.
// It prints "= TEXT", "null", "! RUN-TIME ERROR" or "? ERROR IN THE EXPRESSION".
// --functions lists what there is: name, argument types, result, whether it is variadic.
#include <iostream>
#include <ranges>
#include <string>

#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/program.hpp"
#include "transforms/sql/syntax/parser.hpp"

namespace {

using namespace weir::transforms::sql;

struct numbered_columns : scope {
    std::vector<type> types;
    std::vector<datum> row;

    result<found_column> find(std::span<const std::string> names, int at) override {
        for (std::uint32_t index = 0; index < types.size(); ++index) {
            if (names.front() == "c" + std::to_string(index))
                return found_column{.index = index, .type = types[index]};
        }
        return refuse(at, "column \"" + names.front() + "\" does not exist");
    }
};

std::string shown(const std::string& line, weir::connect::data::arena& memory) {
    numbered_columns columns;
    binder with(columns, memory);
    const auto bind = [&](const std::string& text) -> result<expression> {
        const auto parsed = parse_expression(text);
        if (!parsed) return std::unexpected(parsed.error());
        return with.bind(*parsed);
    };
    for (const auto each : std::views::split(line, '\t') | std::views::drop(1)) {
        const auto column = bind(std::string(each.begin(), each.end()));
        if (!column) return "? " + column.error().text;
        if (!column->is_constant()) return "? the value of a column is not constant";
        columns.types.push_back(column->type);
        columns.row.push_back(column->constant);
    }
    auto bound = bind(line.substr(0, line.find('\t')));
    if (bound) bound = with.coerce(std::move(*bound), text_type, cast_context::written);
    if (!bound) return "? " + bound.error().text;
    const auto value = program(*bound).run(columns.row, {.memory = memory});
    if (!value) return "! " + value.error();
    return value->is_null ? "null" : "= " + std::string(value->text());
}

void list_functions() {
    for (const auto name : function_names()) {
        for (const auto& each : functions_named(name)) {
            if (name.starts_with('(') || !each.is_immutable) continue;
            // Postgres does not have these.
            if (name.starts_with("parse_") || name.starts_with("try_parse_")) continue;
            std::cout << name << "\t";
            for (std::size_t index = 0; index < each.count; ++index)
                std::cout << (index == 0 ? "" : "|") << name_of(each.arguments[index]);
            std::cout << "\t" << name_of(each.result) << "\t"
                      << (each.is_variadic ? "variadic" : "plain") << "\n";
        }
    }
}

}  // namespace

int main(int count, char** arguments) {
    if (count == 2 && std::string_view(arguments[1]) == "--functions") {
        list_functions();
        return 0;
    }
    weir::connect::data::arena memory;
    for (std::string line; std::getline(std::cin, line);) {
        auto out = shown(line, memory);
        for (auto& each : out) {
            if (each == '\n') each = ' ';
        }
        std::cout << out << "\n";
        memory.clear();
    }
}
