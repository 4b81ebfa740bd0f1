#include "connectors/postgres/source/publication/column_memory.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace weir::connectors::postgres {
namespace {

bool has_column_named(const relation& table, const std::string& name) {
    return std::ranges::find(table.columns, name, &column::name) != table.columns.end();
}

void add_alias(column& field, const column_name& name) {
    if (std::ranges::find(field.aliases, name) == field.aliases.end())
        field.aliases.push_back(name);
}

}  // namespace

column_memory::column_memory(const column_rules& rules, const ruled_columns& stored)
    : patterns_(rules.hiding()), has_included_(!rules.included.empty()) {
    // An include pattern with a wildcard can match every column of the database, which is too much
    // to store. A renamed column that it no longer matches is left out, so nothing is revealed.
    for (const auto& each : rules.included) {
        if (each.text().find_first_of("*+") == std::string::npos) patterns_.push_back(each);
    }
    state_.key_secret = stored.key_secret;
    for (const auto& [id, names] : stored.names) {
        for (const auto& name : names)
            remember(id, name);
    }
    has_changed_ = state_ != stored;
}

void column_memory::set_key_secret(std::string secret) {
    state_.key_secret = std::move(secret);
    has_changed_ = true;
}

std::vector<column_name> column_memory::names_of(column_id id) const {
    const auto found = state_.names.find(id);
    return found == state_.names.end() ? std::vector<column_name>() : found->second;
}

// One name per rule is enough.
void column_memory::remember(column_id id, const column_name& name) {
    for (const auto& pattern : patterns_) {
        const auto matches = [&](const column_name& each) { return matches_column(pattern, each); };
        if (!matches(name) || std::ranges::any_of(names_of(id), matches)) continue;
        auto& names = state_.names[id];
        names.insert(std::ranges::upper_bound(names, name), name);
        has_changed_ = true;
        return;
    }
}

void column_memory::follow_column(const table_facts& table, column& field,
                                  bool shares_with_ancestors) {
    const column_id own = {table.of.id, field.number};
    std::vector<column_id> inherited;
    field.aliases.clear();
    for (const auto& above : table.ancestors) {
        for (const auto& [name, number] : above.columns) {
            if (name != field.name) continue;
            const auto id = inherited.emplace_back(above.id, number);
            const column_name in_ancestor = {above.schema, above.table, name};
            if (has_included_) add_alias(field, in_ancestor);
            remember(id, in_ancestor);
            // A partition keeps these names when it is detached.
            for (const auto& each : names_of(id))
                remember(own, each);
        }
    }
    remember(own, {table.of.schema, table.of.table, field.name});
    for (const auto& each : names_of(own)) {
        add_alias(field, each);
        if (!shares_with_ancestors) continue;
        for (const auto id : inherited)
            remember(id, each);
    }
}

void column_memory::follow_table(table_facts& table, bool shares_with_ancestors) {
    if (patterns_.empty() && !has_included_) return;
    for (auto& each : table.of.columns)
        follow_column(table, each, shares_with_ancestors);
    for (auto& each : table.stored)
        follow_column(table, each.is, shares_with_ancestors);
    table.of.version = relation_version(table.of);
}

void column_memory::follow(table_facts& table) {
    follow_table(table, false);
}

void column_memory::follow_all(std::vector<table_facts>& tables, bool via_root) {
    for (auto& each : tables) {
        if (via_root && each.root != 0) follow_table(each, true);
    }
    for (auto& each : tables)
        follow(each);
}

void column_memory::follow_streamed(relation& streamed, const relation* live) {
    std::vector<column_name> of_table;
    std::vector<column_name> unlocated;  // of columns that may be in the relation under any name
    const auto end = state_.names.upper_bound({streamed.id, INT16_MAX});
    for (auto at = state_.names.lower_bound({streamed.id, 0}); at != end; ++at) {
        const auto& names = at->second;
        of_table.insert(of_table.end(), names.begin(), names.end());
        const bool is_located = std::ranges::any_of(streamed.columns, [&](const column& each) {
            return each.number == at->first.number ||
                   std::ranges::find(names, each.name, &column_name::column) != names.end();
        });
        if (!is_located) unlocated.insert(unlocated.end(), names.begin(), names.end());
    }
    for (auto& field : streamed.columns) {
        const column_name name = {streamed.schema, streamed.table, field.name};
        const bool is_unknown = std::ranges::find(of_table, name) == of_table.end();
        if (field.number != 0 && is_unknown) remember({streamed.id, field.number}, name);
        if (live != nullptr && has_column_named(*live, field.name)) continue;
        for (const auto& each : unlocated)
            add_alias(field, each);
        // A table that is gone may have been a partition of any other.
        for (const auto& [id, names] : state_.names) {
            if (live != nullptr && id.table != streamed.id) continue;
            for (const auto& each : names) {
                if (each.column == field.name) add_alias(field, each);
            }
        }
    }
}

void column_memory::note_dropped(const std::vector<table_facts>& tables,
                                 const published_list& all) {
    std::unordered_map<oid, const table_facts*> by_id;
    for (const auto& each : tables)
        by_id.emplace(each.of.id, &each);
    dropped_.clear();
    for (const auto& [id, names] : state_.names) {
        const auto found = by_id.find(id.table);
        const bool exists =
            found == by_id.end()
                ? std::ranges::binary_search(all.tables, id.table, {}, &published_table::id)
                : std::ranges::binary_search(found->second->versions, id.number, {},
                                             &table_facts::column_version::number);
        if (!exists) dropped_.push_back(id);
    }
}

void column_memory::forget_dropped() {
    for (const auto each : dropped_)
        has_changed_ |= state_.names.erase(each) > 0;
    dropped_.clear();
}

}  // namespace weir::connectors::postgres
