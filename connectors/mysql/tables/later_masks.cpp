#include "connectors/mysql/tables/later_masks.hpp"

#include <algorithm>

#include "base/text/unicode_case.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/events/table_activity.hpp"
#include "connect/data/reload_headers.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {
namespace {

void add_line(std::string& into, std::string_view line) {
    into.append(into.empty() ? "" : "\n").append(line);
}

}  // namespace

void later_masks::note_steps(table_state& table) const {
    auto steps = kept_.steps_of(table);
    std::erase_if(steps.omissions,
                  [&](const auto& each) { return std::ranges::count(steps.filters, each) > 0; });
    table.masks.steps = std::move(steps.omissions);
}

void later_masks::follow_options(table_state& table) const {
    auto& masks = table.masks;
    const auto former_steps = masks.steps;
    note_steps(table);
    const bool has_new_step = std::ranges::any_of(
        masks.steps, [&](const auto& each) { return std::ranges::count(former_steps, each) == 0; });
    const auto& options = task_.settings.events;
    const auto hidden = newly_hidden_columns(options.columns, table);
    if (hidden.empty() && !has_new_step) return;

    const auto may_be_hidden = [&](const std::string& name) {
        return has_new_step || base::contains_in_any_case(hidden, name);
    };
    if (masks.has_former_name || std::ranges::any_of(masks.renamed_columns, may_be_hidden))
        task_.note_doubt("an edit may hide a column of table " + table.name.text() +
                         ", but earlier records have its values in clear under a former name of "
                         "the table or column; drop that name from the copies that keep it");
    if (!table.topic.has_records) return;
    masks.is_unread = true;
    if (kept_.may_exist(table) || (table.topic.skipped & cdc::operation_bit('t')) != 0)
        report_kept_rows(table);
    // A sink may keep deleted rows by its own options. It notices an excluded column by itself.
    if (has_new_step) add_line(masks.header, connect::data::any_column);
    for (const auto& each : hidden) {
        if (captures_column(options.columns, table, each))
            add_line(masks.header, cdc::adjusted_name(each, options.field_names));
    }
}

void later_masks::note_return(table_state& table) const {
    if (!table.is_present && table.topic.has_any_records()) follow_options(table);
}

void later_masks::note_alter(table_state& table, const statement& parsed) const {
    const auto is_rename = [](const auto& each) { return each.first != each.second; };
    if (!parsed.dropped_columns.empty() || std::ranges::any_of(parsed.renamed_columns, is_rename))
        note_lost_name(table);
    if (!table.topic.has_any_records()) return;
    auto& renamed = table.masks.renamed_columns;
    const auto add = [&](const std::string& name) {
        if (!base::contains_in_any_case(renamed, name)) renamed.push_back(name);
    };
    for (const auto& [former, name] : parsed.renamed_columns) {
        if (former != name) add(name);
    }
    if (!table.definition) return;
    // MODIFY gives a column the statement's spelling.
    for (const auto& each : table.definition->columns) {
        if (base::contains_in_any_case(parsed.modified_columns, each.name) &&
            std::ranges::count(parsed.modified_columns, each.name) == 0) {
            add(each.name);
            note_lost_name(table);
        }
    }
}

void later_masks::note_lost_name(const table_state& table) const {
    if (!table.masks.is_unread) return;
    task_.note_doubt(
        "an edit may hide a column of table " + table.name.text() +
        ", but the table or a column was renamed or dropped before the source had read "
        "it again; drop that name from the copies that keep its clear values");
}

// The read cannot overwrite the rows that the statement has removed from the table.
void later_masks::note_skipped_removal(const table_state& table) const {
    if (table.masks.is_unread) report_kept_rows(table);
}

void later_masks::forget_header(table_state& table) const {
    table.masks.header.clear();
    task_.tables.note_change(table);
}

void later_masks::report_kept_rows(const table_state& table) const {
    task_.note_doubt("an edit may hide a column of table " + table.name.text() +
                     ", but the deleted rows that copies keep because of skipped.operations or smt "
                     "have its clear values; overwrite or delete those rows");
}

}  // namespace weir::connectors::mysql
