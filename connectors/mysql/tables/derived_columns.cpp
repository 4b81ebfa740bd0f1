#include "connectors/mysql/tables/derived_columns.hpp"

#include <algorithm>

#include "base/text/unicode_case.hpp"
#include "connectors/mysql/binlog/tokens.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {
namespace {

const cdc::column* column_named(const cdc::relation& table, std::string_view name) {
    const auto found = std::ranges::find_if(
        table.columns, [&](const auto& each) { return base::equals_in_any_case(each.name, name); });
    return found == table.columns.end() ? nullptr : &*found;
}

// The catalog quotes every column in an expression.
std::vector<const cdc::column*> operands_of(const generated_column& generated,
                                            const cdc::relation& table) {
    std::vector<const cdc::column*> out;
    for (token_reader tokens(generated.expression, 0, ""); !tokens.at_end();) {
        const auto [is, text] = tokens.take();
        if (is != token_reader::kind::quoted_name) continue;
        if (const auto* column = column_named(table, text)) out.push_back(column);
    }
    return out;
}

}  // namespace

std::vector<derived_column> find_derived_columns(const cdc::relation& table,
                                                 std::span<const generated_column> generated,
                                                 const cdc::column_rules& rules) {
    std::vector<derived_column> out;
    for (const auto& each : generated) {
        const auto* column = column_named(table, each.name);
        if (column == nullptr || !rules.captures(table, *column)) continue;
        const auto operands = operands_of(each, table);
        const auto hidden = std::ranges::find_if(operands, [&](const cdc::column* operand) {
            return shown_characters(rules, table, *operand) <
                   shown_characters(rules, table, *column);
        });
        if (hidden == operands.end()) continue;
        out.push_back({each.name, "column " + table.schema + "." + table.table + "." + each.name +
                                      " is generated from the hidden column " + (*hidden)->name +
                                      "; if it reveals those values, add a rule for it"});
    }
    return out;
}

void report_derived_columns(task_state& task, table_state& table,
                            std::span<const generated_column> generated) {
    auto& reported = table.rules.derived_columns;
    std::vector<std::string> names;
    for (const auto& each :
         find_derived_columns(*table.relation, generated, task.settings.events.columns)) {
        if (std::ranges::count(reported, each.name) == 0) task.note_doubt(each.warning);
        names.push_back(each.name);
    }
    if (std::exchange(reported, names) != names) task.tables.note_change(table);
}

}  // namespace weir::connectors::mysql
