#include "connectors/mysql/tables/derived_columns.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "base/text/unicode_case.hpp"
#include "connect/cdc/rules/hashing.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {
namespace {

bool is_in_record_key(const table_state& table, const std::string& column) {
    return std::ranges::any_of(table.record_key, [&](std::uint16_t index) {
        return base::equals_in_any_case(table.definition->columns[index].name, column);
    });
}

}  // namespace

std::vector<derived_column> find_derived_columns(const table_state& table,
                                                 std::span<const computed_column> computed,
                                                 const cdc::column_rules& rules) {
    std::vector<derived_column> out;
    for (const auto& each : computed) {
        // Record keys have a column even if columns.include leaves it out.
        const auto shown = is_in_record_key(table, each.name)
                               ? shown_of(rules, table, each.name)
                               : delivered_characters(rules, table, each.name);
        if (shown == 0) continue;
        // A rule for the whole table leaves numbers whole, and may leave another part of a text.
        const bool may_show_rest = !has_column_rule(rules, table, each.name);
        std::vector<std::string> hidden;
        std::ranges::copy_if(each.operands, std::back_inserter(hidden), [&](const auto& operand) {
            return delivered_characters(rules, table, operand) < shown ||
                   (may_show_rest && may_truncate(rules, table, operand));
        });
        if (hidden.empty()) continue;
        auto warning = "column " + table.name.text() + "." + each.name +
                       " is computed from hidden values (" + base::join(hidden, ", ") +
                       "); if it reveals them, add a rule for it";
        auto digest = cdc::short_digest(warning + each.expression);
        out.push_back({std::move(warning), std::move(digest)});
    }
    return out;
}

void report_derived_columns(task_state& task, table_state& table,
                            std::span<const computed_column> computed) {
    auto& reported = table.rules.derived_columns;
    std::vector<std::string> digests;
    for (auto& each : find_derived_columns(table, computed, task.settings.events.columns)) {
        if (std::ranges::count(reported, each.digest) == 0) task.note_doubt(each.warning);
        digests.push_back(std::move(each.digest));
    }
    if (std::exchange(reported, digests) != digests) task.tables.note_change(table);
}

}  // namespace weir::connectors::mysql
