#include "connectors/mysql/tables/name_history.hpp"

#include <algorithm>

#include "base/text/unicode_case.hpp"

namespace weir::connectors::mysql {
namespace {

template <class Name>
void add_names(const std::vector<Name>& names, std::vector<Name>& into) {
    for (const auto& each : names) {
        if (std::ranges::count(into, each) == 0) into.push_back(each);
    }
}

}  // namespace

void name_history::inherit(const table_name& name, const name_history& former) {
    add_names(former.tables, tables);
    add_names({name}, tables);
    for (const auto& [column, names] : former.columns)
        add_names(names, columns[column]);
}

void name_history::follow_alter(const statement& parsed) {
    for (const auto& each : parsed.dropped_columns)
        columns.erase(base::unicode_lower(each));
    // One statement may swap two names.
    former_column_names renamed;
    for (const auto& [former, name] : parsed.renamed_columns) {
        auto& names = renamed[base::unicode_lower(name)];
        if (auto earlier = columns.extract(base::unicode_lower(former)))
            names = std::move(earlier.mapped());
        add_names({former}, names);
    }
    for (const auto& [name, names] : renamed)
        add_names(names, columns[name]);
}

bool name_history::has(const cdc::column_name& now, const cdc::column_name& alias) const {
    const bool is_same_table = alias.schema == now.schema && alias.table == now.table;
    if (!is_same_table && std::ranges::count(tables, table_name{alias.schema, alias.table}) == 0)
        return false;
    if (alias.column == now.column) return true;
    const auto found = columns.find(base::unicode_lower(now.column));
    return found != columns.end() && base::contains_in_any_case(found->second, alias.column);
}

}  // namespace weir::connectors::mysql
