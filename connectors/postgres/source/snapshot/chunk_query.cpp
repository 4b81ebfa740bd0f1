#include "connectors/postgres/source/snapshot/chunk_query.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "connectors/postgres/database/cells.hpp"

namespace weir::connectors::postgres {
namespace {

std::string select_of(const table_facts& table, const chunk_place& place) {
    const auto source = source_of_chunks(table, place.select);
    return "COPY (SELECT " + source.columns + " FROM " + source.from;
}

std::string where(const std::vector<std::string>& conditions) {
    std::string out;
    for (const auto& each : conditions)
        out += (out.empty() ? " WHERE " : " AND ") + each;
    return out;
}

chunk_query query_by_key(const table_facts& table, const chunk_place& place,
                         const std::vector<std::string>& key) {
    chunk_query out;
    out.rows_max = place.rows;
    std::vector<std::string> names;
    std::vector<std::string> compared;
    std::vector<std::string> values;
    for (std::size_t index = 0; index < key.size(); ++index) {
        const auto found = std::ranges::find(table.of.columns, key[index], &column::name);
        out.key.push_back(static_cast<std::size_t>(found - table.of.columns.begin()));
        names.push_back(connection::identifier(key[index]));
        const bool is_cast = index < place.key_types.size() && !place.key_types[index].empty();
        const auto cast = is_cast ? "::" + place.key_types[index] : std::string();
        compared.push_back(names.back() + cast);
        if (index < place.after.size())
            values.push_back(connection::literal(place.after[index]) + cast);
    }
    std::vector<std::string> conditions;
    // The literals take the types of the columns.
    if (values.size() == names.size())
        conditions.push_back("(" + base::join(compared, ", ") + ") > (" + base::join(values, ", ") +
                             ")");
    if (!place.filter.empty()) conditions.push_back("(" + place.filter + ")");
    out.statement = select_of(table, place) + where(conditions) + " ORDER BY " +
                    base::join(names, ", ") + " LIMIT " + std::to_string(place.rows) +
                    ") TO STDOUT";
    return out;
}

chunk_query query_by_pages(const table_facts& table, const chunk_place& place) {
    std::int64_t page = 0;
    // Pages of another file are others; a SELECT of the user's has none.
    const bool has_pages = table.kind == 'r' && place.select.empty();
    if (has_pages && place.after.size() == 3 && place.after[1] == place.file)
        page = number_from<std::int64_t>(place.after[2]);
    const auto pages = std::max<std::int64_t>(table.pages, 1);
    const double rows_of_page = std::max(1.0, table.rows / static_cast<double>(pages));
    auto step = std::max<std::int64_t>(
        1, static_cast<std::int64_t>(static_cast<double>(place.rows) / rows_of_page));
    if (!has_pages || place.server_version < tid_range_scans_since) step = table.pages + 1;
    chunk_query out;
    out.is_last_by_pages = page + step >= table.pages;
    std::vector<std::string> conditions;
    if (page > 0) conditions.push_back("ctid >= '(" + std::to_string(page) + ",0)'");
    if (!out.is_last_by_pages)
        conditions.push_back("ctid < '(" + std::to_string(page + step) + ",0)'");
    if (!place.filter.empty()) conditions.push_back("(" + place.filter + ")");
    out.statement = select_of(table, place) + where(conditions) + ") TO STDOUT";
    out.cursor_by_pages = {"", place.file, std::to_string(page + step)};
    return out;
}

}  // namespace

probed_table source_of_chunks(const table_facts& table, const std::string& select) {
    std::vector<std::string> names;
    names.reserve(table.of.columns.size());
    for (const auto& each : table.of.columns)
        names.push_back(connection::identifier(each.name));
    const bool is_table = select.empty();
    return {.id = table.of.id,
            .columns = base::join(names, ", "),
            .from = is_table ? (table.kind == 'p' ? "" : "ONLY ") + sql_name(table.of)
                             : "(" + select + ") AS weir_rows",
            .has_others = table.kind == 'p' || !is_table,
            .is_select = !is_table};
}

std::vector<std::string> key_of(const table_facts& table) {
    // Deletes come with the columns of the replica identity alone.
    const bool by_index =
        table.of.identity == replica_identity::index && !table.identity_key.empty();
    const auto& key = by_index ? table.identity_key : table.primary_key;
    // A generated column is not among those that are read.
    const bool is_read = std::ranges::all_of(key, [&](const std::string& name) {
        return std::ranges::find(table.of.columns, name, &column::name) != table.of.columns.end();
    });
    return is_read ? key : std::vector<std::string>();
}

chunk_query query_of_chunk(const table_facts& table, const chunk_place& place) {
    const auto key = key_of(table);
    return key.empty() || place.by_pages ? query_by_pages(table, place)
                                         : query_by_key(table, place, key);
}

}  // namespace weir::connectors::postgres
