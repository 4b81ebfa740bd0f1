#include "connectors/mysql/source/table_binder.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/unicode_case.hpp"
#include "connectors/mysql/snapshot/row_query.hpp"
#include "connectors/mysql/values/relation_of.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::size_t bound_tables_max = 50'000;

constexpr auto lacks_names =
    "its table map has no column names, because binlog_row_metadata was not FULL";

std::string obstacle_of(const std::string& cause) {
    return "cannot be read: " + cause;
}

// MariaDB logs a sequence like a table.
bool has_sequence_columns(const table_map& map) {
    return map.columns.size() == 8 && map.columns.front().name == "next_not_cached_value";
}

// A table map shows MariaDB's own types as BINARY, and its VECTOR as VARBINARY.
bool may_stand_for(const column_definition& mapped, column_kind kind) {
    using enum column_kind;
    if (mapped.kind != binary) return false;
    if (kind == uuid || kind == inet6) return mapped.size == 16;
    return kind == inet4 ? mapped.size == 4 : kind == vector && mapped.size == 0;
}

// Nothing if no statement has declared a type that fits.
std::optional<column_kind> declared_kind(const table_state* table,
                                         const column_definition& mapped) {
    if (table == nullptr || mapped.kind != column_kind::binary) return std::nullopt;
    const auto found = table->ddl.types.find(base::lower(mapped.name));
    if (found == table->ddl.types.end()) return std::nullopt;
    const bool fits = found->second == mapped.kind || may_stand_for(mapped, found->second);
    return fits ? std::optional(found->second) : std::nullopt;
}

// A read has adopted another definition, which may show the types that the map does not.
bool is_outdated(const bound_table& table) {
    if (!table.relation || table.relation == table.state->relation) return false;
    return table.state->relation && table.state->definition != table.layout->definition;
}

// The definition may be from information_schema, which shows ? for a character beyond U+FFFF.
bool may_lack_characters(const table_definition& table) {
    return std::ranges::any_of(table.columns, [](const column_definition& column) {
        return std::ranges::any_of(column.labels,
                                   [](const auto& each) { return each.contains('?'); });
    });
}

std::vector<std::size_t> indexes_of(const table_definition& table,
                                    const std::vector<std::string>& names) {
    std::vector<std::size_t> out;
    for (const auto& name : names) {
        for (std::size_t index = 0; index < table.columns.size(); ++index) {
            if (name == unnamed_columns ||
                base::equals_in_any_case(table.columns[index].name, name))
                out.push_back(index);
        }
    }
    return out;
}

}  // namespace

result<std::shared_ptr<bound_table>> table_binder::bind(std::string_view body) {
    key_ = body;
    if (const auto found = tables_.find(key_); found != tables_.end()) {
        if (!is_outdated(*found->second)) return found->second;
        tables_.erase(found);
    }
    auto name = read_mapped_name(body);
    if (!name) return fail("the binlog has a damaged table map");
    auto out = std::make_shared<bound_table>();
    out->name = std::move(*name);
    out->is_captured = task_.settings.captures(out->name);
    out->is_signal_table = task_.settings.signals.is_table(out->name.database, out->name.table);
    out->is_parent = cascades_.is_parent(out->name);
    out->is_wanted = out->is_captured || out->is_signal_table || out->is_parent;
    if (const auto read = out->is_wanted ? read_layout(body, *out) : result<>(); !read) {
        if (read.error().kind == error_kind::temporary) return pass(read);
        if (out->is_captured) out->obstacle = obstacle_of(read.error().text);
        // A definition may arrive later.
        return out;
    }
    if (tables_.size() >= bound_tables_max) tables_.clear();
    return tables_[key_] = std::move(out);
}

void table_binder::forget(const table_name& name) {
    std::erase_if(tables_, [&](const auto& each) { return each.second->name == name; });
}

result<> table_binder::read_layout(std::string_view body, bound_table& into) {
    auto map = read_table_map(body, task_.facts.is_mariadb);
    if (!map) return pass(map);
    const auto* known = task_.tables.find(into.name);
    const bool is_known_table =
        known != nullptr && known->definition && fits_storage(*map, *known->definition);
    if (task_.facts.is_mariadb && has_sequence_columns(*map) && !is_known_table) {
        const auto now = describe_table(*task_.server, into.name);
        if (!now) return pass(now);
        // The catalog has no columns for a sequence.
        if (now->definition.columns.empty()) {
            into.is_wanted = into.is_captured = false;
            return {};
        }
    }
    const bool knows_columns =
        is_known_table && !known->ddl.is_altered && !may_lack_characters(*known->definition);
    if (!map->has_names && !knows_columns) return fail(lacks_names);
    if (!map->has_names && into.is_captured) into.obstacle_after_ddl = obstacle_of(lacks_names);
    auto definition =
        !map->has_names ? *known->definition : definition_of(*map, [&](std::uint32_t collation) {
            return task_.charsets.by_collation(*task_.server, collation);
        });
    if (!definition) return pass(definition);
    if (auto added = map->has_names && into.is_captured ? add_catalog_facts(into.name, *definition)
                                                        : result<>();
        !added)
        return added;
    auto charsets = charsets_of(*definition, task_.charsets, *task_.server);
    if (!charsets) return pass(charsets);
    into.referenced = indexes_of(*definition, cascades_.referenced_columns(into.name));
    into.referencing = indexes_of(*definition, cascades_.referencing_columns(into.name));
    auto key = record_key_of(into.name, *definition, task_.settings.events);
    into.layout = {std::move(map->columns), std::move(*definition), std::move(*charsets),
                   std::move(key), !task_.facts.is_mariadb};
    return {};
}

// The stored definition holds until DDL names the table. After that, the catalog may be ahead.
result<> table_binder::add_catalog_facts(const table_name& name, table_definition& into) {
    const auto agrees = [&](const column_definition& mapped, const column_definition& known) {
        return mapped.name == known.name &&
               (mapped.has_type_of(known) ||
                (task_.facts.is_mariadb && may_stand_for(mapped, known.kind)));
    };
    const auto* state = task_.tables.find(name);
    auto known =
        state != nullptr ? state->definition.value_or(table_definition()) : table_definition();
    if (known.columns.empty() || state->ddl.is_altered) {
        auto now = describe_table(*task_.server, name);
        // Its rows in the binlog are not the table's, although they can be decoded.
        if (!now && (now.error().kind == error_kind::temporary ||
                     now.error().code == unsupported_table_code))
            return pass(now);
        const auto& columns = now ? now->definition.columns : known.columns;
        // For a table that has changed again, each column takes the first source that agrees.
        const auto at = std::ranges::equal(into.columns, columns, agrees) ? known.columns.begin()
                                                                          : known.columns.end();
        if (now) known.columns.insert(at, columns.begin(), columns.end());
    }
    for (auto& column : into.columns) {
        const auto declared = declared_kind(state, column);
        const auto same = std::ranges::find_if(known.columns, [&](const auto& each) {
            return agrees(column, each) && each.kind == declared.value_or(each.kind);
        });
        if (same != known.columns.end()) {
            column.kind = same->kind;
            column.size = same->size;
            column.initial = same->initial;
        } else if (declared && *declared != column.kind) {
            column.kind = *declared;
            column.size = 0;
        }
    }
    return {};
}

}  // namespace weir::connectors::mysql
