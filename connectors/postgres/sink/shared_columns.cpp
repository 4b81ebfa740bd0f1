#include "connectors/postgres/sink/shared_columns.hpp"

#include <algorithm>

#include "connectors/postgres/sink/cautions.hpp"

namespace weir::connectors::postgres {
namespace {

database_result<bool> has_row(sql_session& target, const target_table& table,
                              const std::string& condition) {
    const auto rows =
        target.query("SELECT FROM " + table.reference + " WHERE " + condition + " LIMIT 1");
    if (!rows) return std::unexpected(rows.error());
    return !rows->empty();
}

}  // namespace

bool shared_columns::applies() const {
    return facts_.has_other_writers && feed_.table->writer && before_.is_exact && now_.is_exact;
}

bool shared_columns::is_replaced(const outline_column& column) const {
    if (column.change != column_ddl::unknown) return column.change == column_ddl::replaced;
    const auto* earlier = before_.find(column.name);
    return earlier != nullptr && earlier->is_absent;
}

bool shared_columns::is_renamed(const outline_column& column) const {
    if (column.change != column_ddl::unknown) return column.change == column_ddl::renamed;
    // After the definition of another source, a rename looks like a dropped and a new column.
    return before_.find(column.name) == nullptr &&
           std::ranges::any_of(before_.columns,
                               [&](const auto& each) { return now_.find(each.name) == nullptr; });
}

// The planner keeps a type that holds the new one.
bool shared_columns::may_lose_values(const outline_column& column,
                                     const target_column& stored) const {
    const auto* earlier = before_.find(column.name);
    if (!tables_.options().follows_columns() || earlier == nullptr || earlier->has_type_of(column))
        return false;
    const outline_column existing = {.name = stored.name, .type = stored.declared_type};
    return !holds_values(existing, column) && !holds_values(column, existing);
}

// The source that added the column first has filled all rows with its own default.
database_result<bool> shared_columns::may_lack_default(sql_session& target,
                                                       const outline_column& column) const {
    const auto* earlier = before_.find(column.name);
    if (earlier != nullptr && earlier->is_absent) earlier = nullptr;
    // A definition has the default for as long as the table has rows that are older than it.
    const bool is_added = column.change == column_ddl::added ||
                          (column.change == column_ddl::unknown && earlier == nullptr);
    if (!column.missing || !is_added || (earlier != nullptr && before_.id == now_.id)) return false;
    if (earlier != nullptr && earlier->missing && earlier->missing != column.missing) return true;
    const auto& table = feed_.table->writer->table();
    const auto& stored = table.columns[*table.index_of(column.name)];
    // A null is either another source's value, or in a row that this source has written meanwhile.
    const bool is_required = column.is_required && (earlier == nullptr || earlier->is_required);
    const auto has_null = is_required ? false : has_row(target, table, stored.quoted + " IS NULL");
    if (!has_null || *has_null || earlier != nullptr) return has_null;
    return has_row(target, table,
                   "NOT EXISTS (SELECT FROM " + table.reference + " WHERE " + stored.quoted +
                       "::text = " + connection::literal(*column.missing) +
                       "::" + stored.cast_type + "::text)");
}

void shared_columns::note_doubt(const outline_column& column) {
    if (feed_.noted->note.doubtful_columns.insert(column.name).second)
        tables_.notes().note_change(*feed_.noted);
}

database_result<void> shared_columns::check_changes(sql_session& target) {
    if (!applies()) return {};
    const auto& table = feed_.table->writer->table();
    for (const auto& each : now_.columns) {
        const auto index = table.index_of(each.name);
        if (index && may_lose_values(each, table.columns[*index])) note_doubt(each);
        if (facts_.is_mysql) continue;
        if (is_replaced(each)) {
            note_doubt(each);
        } else if (is_renamed(each)) {
            // Several sinks that rename the column wait for each other. Those that copy it do not.
            const bool overwrites =
                index && !(tables_.options().follows_columns() && may_rename_columns(table, now_));
            if (feed_.noted->note.has_several_writers || overwrites) note_doubt(each);
        } else if (index) {
            const auto lacks_default = may_lack_default(target, each);
            if (!lacks_default) return std::unexpected(lacks_default.error());
            if (*lacks_default) note_doubt(each);
        }
    }
    return {};
}

void shared_columns::check_names(const evolution_plan& plan) {
    if (!applies()) return;
    auto& note = feed_.noted->note;
    const auto former = note.dropped_columns;
    note.dropped_columns.insert(plan.dropped_columns.begin(), plan.dropped_columns.end());
    for (const auto& each : now_.columns) {
        if (note.dropped_columns.erase(each.name) > 0) note_doubt(each);
    }
    if (note.dropped_columns != former) tables_.notes().note_change(*feed_.noted);
}

}  // namespace weir::connectors::postgres
