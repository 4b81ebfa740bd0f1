#include "connectors/postgres/sink/part_builder.hpp"

#include <algorithm>
#include <utility>

#include "base/text/java_hash.hpp"
#include "connectors/postgres/database/table_parts.hpp"

namespace weir::connectors::postgres {
namespace {

// A column of the expression that has another collation in the target than the source has set.
const outline_column* miscollated_input(const table_feed& feed, const table_part& generated) {
    const auto& table = feed.table->writer->table();
    const auto expression = std::string_view(generated.sql).substr(generated.sql.find('(') + 1);
    for (const auto& each : feed.outline->columns) {
        const auto index = table.index_of(each.name);
        if (index && feed.noted->note.collated_columns.contains(each.number) &&
            expression.contains(each.name) &&
            without_public(table.columns[*index].collation) != without_public(each.collation))
            return &each;
    }
    return nullptr;
}

// Whether a definition has a primary key or a part of this name.
bool is_name_in_source(table_set& tables, const std::string& name) {
    return std::ranges::any_of(tables.all_feeds(), [&](const table_feed* each) {
        const auto& outline = each->outline;
        if (!outline) return false;
        return outline->primary_key_name == name ||
               (outline->parts &&
                std::ranges::count(*outline->parts, name, &table_part::name) > 0) ||
               (outline->parents &&
                std::ranges::count(*outline->parents, name, &outline_parent::primary_key_name) > 0);
    });
}

}  // namespace

// Without CASCADE, because what depends on the part may be the user's.
refusal part_builder::drop_or_rename(table_feed& feed, const table_part& own,
                                     std::uint32_t source_id) {
    const auto& table = feed.table->writer->table();
    const auto& parts = *feed.outline->parts;
    const auto renamed = std::ranges::find(parts, source_id, &table_part::id);
    if (renamed != parts.end() && renamed->name == own.name && is_validated(own, *renamed))
        return try_change(database_, table,
                          "ALTER TABLE " + table.name.quoted() + " VALIDATE CONSTRAINT " +
                              connection::identifier(own.name),
                          host_);
    if (renamed != parts.end() && renamed->name != own.name) {
        auto refused =
            try_change(database_, table, rename_statement(own, table.name, renamed->name), host_);
        if (!refused || refused->empty()) return refused;
    }
    return try_change(database_, statements_of(table, own).drop, host_);
}

// The target's part follows a rename or a new type of its column by itself.
refusal part_builder::drop_outdated(table_feed& feed) {
    const auto stored = read_parts(database_.session(), feed.table->writer->table().id);
    if (!stored) return std::unexpected(stored.error());
    auto& known = feed.noted->note.parts;
    for (const auto& [name, before] : std::map(known)) {
        const auto* now = part_named(*feed.outline->parts, name);
        const known_part after = {now ? now->id : 0, now ? base::java_hash(now->sql) : 0};
        if (after.id == before.id && after.checksum == before.checksum) continue;
        const bool stays = is_same_part(before, now);
        // ALTER CONSTRAINT and a renamed enum label change the SQL too, and the target's does not.
        // A new part with the same SQL may be on a new column that has taken a former one's name.
        const auto* own = part_named(*stored, name);
        const bool may_differ = !stays || after.id != before.id ||
                                now->kind != part_kind::generated ||
                                (own != nullptr && !have_same_literals(*own, *now));
        if (own != nullptr && may_differ && (now == nullptr || !have_same_sql(*own, *now))) {
            if (auto refused = drop_or_rename(feed, *own, before.id); refused != "") return refused;
        }
        known.erase(name);
        if (now != nullptr) known[name] = after;
        if (!stays) feed.noted->note.suspended.erase(name);
        tables_.notes().note_change(*feed.noted);
    }
    return "";
}

// Changes only the columns for which the source has set a collation, so that the user's own stay.
refusal part_builder::collate(table_feed& feed, bool only_keys) {
    const auto& table = feed.table->writer->table();
    const auto outline = as_configured(*feed.outline, options_, feed.stored.topic);
    for (const auto& each : outline.columns) {
        const auto index = table.index_of(each.name);
        if (!index || !feed.noted->note.collated_columns.contains(each.number)) continue;
        const auto& column = table.columns[*index];
        if (without_public(column.collation) == without_public(each.collation)) continue;
        const bool merges_keys =
            column.is_nondeterministic && std::ranges::count(outline.key, each.name) > 0;
        if (each.nondeterministic == nondeterminism::later || (only_keys && !merges_keys)) continue;
        if (only_keys && each.nondeterministic == nondeterminism::now) continue;
        const auto sql = "ALTER TABLE " + table.owner_of(column) + " ALTER COLUMN " +
                         column.quoted + " TYPE " + column.declared_type +
                         (each.collation.empty() ? "" : " COLLATE " + each.collation);
        if (!options_.alters_tables())
            return "schema.evolution does not allow it; run: " + sql + ";";
        feed.table->is_outdated = true;
        auto refused = options_.mirrors() ? change_without_generated(feed, sql)
                                          : try_change(database_, sql, host_);
        if (refused && refused->contains("partition key"))
            *refused += " drop the partitioned table, and reset the sink";
        if (refused != "") return refused;
    }
    return "";
}

refusal part_builder::separate_keys(table_feed& feed) {
    if (!feed.table->writer || feed.noted->note.collated_columns.empty()) return "";
    auto out = collate(feed, true);
    if (out && !out->empty())
        out->insert(0, "table " + feed.table->name.text() +
                           " would merge keys that the source's collation tells apart: ");
    return out;
}

// Also drops the source's generated columns that the server names as being in the way, or changes
// nothing. The next stage builds them again.
refusal part_builder::change_without_generated(const table_feed& feed, std::string sql) {
    const auto& table = feed.table->writer->table();
    for (auto columns = table.columns;;) {
        auto refused = try_change(database_, sql, host_);
        if (!refused || refused->empty()) return refused;
        const auto reason = refused->substr(0, refused->find("; the sink tried"));
        const auto named = std::ranges::find_if(columns, [&](const target_column& each) {
            return each.is_generated && feed.noted->note.parts.contains(each.name) &&
                   reason.contains('"' + each.name + '"');
        });
        if (named == columns.end()) return refused;
        sql.insert(
            0, "ALTER TABLE " + table.owner_of(*named) + " DROP COLUMN " + named->quoted + "; ");
        columns.erase(named);
    }
}

// A unique constraint that the source has dropped may have stood in for the key.
refusal part_builder::complete_columns(table_feed& feed) {
    const auto& table = feed.table->writer->table();
    const auto outline = as_configured(*feed.outline, options_, feed.stored.topic);
    const bool has_primary_key = table.primary_key() != nullptr;
    std::string sql;
    if (!outline.key.empty() && table.is_table && !options_.keeps_history() &&
        !table.has_index_for(outline.key))
        sql =
            "ALTER TABLE " + table.reference +
            (outline.has_nullable_key || has_primary_key ? " ADD UNIQUE (" : " ADD PRIMARY KEY (") +
            quoted_list(outline.key) + ")";
    for (const auto& each : outline.columns) {
        const auto index = table.index_of(each.name);
        if (!each.is_required || !index || table.columns[*index].is_required) continue;
        sql += sql.empty() ? "ALTER TABLE " + table.reference + " " : ", ";
        sql += "ALTER COLUMN " + table.columns[*index].quoted + " SET NOT NULL";
    }
    return sql.empty() ? "" : try_change(database_, table, sql, host_);
}

// Until the source's indexes are built, a primary key on the records' key stands in for them.
refusal part_builder::complete_primary_key(table_feed& feed) {
    const auto& table = feed.table->writer->table();
    const auto outline = as_configured(*feed.outline, options_, feed.stored.topic);
    if (!table.is_table || options_.keeps_history()) return "";
    const auto is_on_key = [&](const unique_index& each) {
        return std::ranges::is_permutation(each.columns, outline.key);
    };
    const auto* own = table.primary_key();
    if (own == nullptr) {
        const bool can_add = outline.primary_key || table.index_for(outline.key) != nullptr;
        return can_add ? constraints_.add_primary_key(feed, outline, "") : "";
    }
    if (!outline.primary_key || !is_on_key(*own) || !own->owner.empty()) return "";
    auto sql = "ALTER TABLE " + table.reference + " DROP CONSTRAINT " +
               connection::identifier(own->constraint);
    if (std::ranges::count_if(table.unique_indexes, is_on_key) == 1)
        sql += ", ADD UNIQUE (" + quoted_list(outline.key) + ")";
    // If the target publishes the table, updates and deletes need an identity.
    if (!outline.has_primary_key()) sql += ", REPLICA IDENTITY FULL";
    if (auto refused = constraints_.drop_unique(feed, sql); refused != "") return refused;
    return constraints_.add_primary_key(feed, outline, "");
}

// Names may pass between tables. A key whose name is needed takes a temporary one until
// stage::name.
refusal part_builder::name_primary_keys(const table_feed& feed, bool may_step_aside) {
    const auto& outline = *feed.outline;
    // The source's own tables may be in the same schema.
    if (feed.table->name.table != feed.stored.source.table) return "";
    std::vector<std::pair<target_name, std::string>> names;
    if (outline.has_primary_key()) names.emplace_back(feed.table->name, outline.primary_key_name);
    for (const auto& each : outline.parents.value_or(std::vector<outline_parent>())) {
        if (options_.names_parents())
            names.emplace_back(each.target(options_), each.primary_key_name);
    }
    for (const auto& [table, name] : names) {
        if (name.empty() || !is_legal_name(name)) continue;
        const auto found = database_.session().query(
            "SELECT conindid::regclass AS index, conindid, conname FROM pg_constraint WHERE "
            "conrelid = "
            "to_regclass($1) AND contype = 'p' AND conname <> $2",
            {table.quoted(), name});
        if (!found) return std::unexpected(found.error());
        if (found->empty()) continue;
        const auto rename = "ALTER INDEX " + found->front().string("index") + " RENAME TO ";
        auto refused = try_change(database_, rename + connection::identifier(name), host_);
        if (may_step_aside && refused && !refused->empty() &&
            is_name_in_source(tables_, found->front().string("conname")))
            refused = try_change(database_,
                                 rename + "weir_key_" + found->front().string("conindid"), host_);
        if (refused != "" && (!refused || !may_step_aside)) return refused;
    }
    return "";
}

refusal part_builder::require_generated(const table_feed& feed) {
    const auto& table = feed.table->writer->table();
    for (const auto& column : table.columns) {
        const auto* part =
            column.is_generated ? part_named(*feed.outline->parts, column.name) : nullptr;
        if (part == nullptr || column.is_required == part->is_required) continue;
        const auto set =
            "ALTER TABLE " + table.reference + " ALTER COLUMN " + column.quoted + " SET NOT NULL";
        auto refused = part->is_required ? try_change(database_, table, set, host_)
                                         : constraints_.allow_null(table, column);
        if (refused != "") return refused;
    }
    return "";
}

refusal part_builder::build(table_feed& feed, const table_part& part,
                            const std::vector<table_part>& stored) {
    const auto& table = feed.table->writer->table();
    const bool is_column = part.kind == part_kind::generated;
    const auto has_name = [&](const table_part& each) {
        return each.name == part.name && has_index(each) == has_index(part);
    };
    if (std::ranges::any_of(stored, has_name)) return "";
    if (is_column && !options_.writes(feed.stored.topic, part.name)) return "";
    if (const auto index = is_column ? table.index_of(part.name) : std::nullopt)
        return "column " + part.name + " is generated only in the source, so it has no values; " +
               (table.columns[*index].owner.empty() ? "drop it, and the sink adds it again"
                                                    : "detach the table, replace the column by " +
                                                          part.sql + ", and attach it again");
    if (!is_legal_name(part.name) || !is_sql_clause(part.sql))
        return "its definition has an invalid part " + part.name;
    // A partition gets its parts from its parent, under names that Postgres chooses.
    for (const auto& each : table.root.empty() || is_column ? std::vector<table_part>() : stored) {
        if (!have_same_sql(each, part) || part_named(*feed.outline->parts, each.label())) continue;
        const auto renamed =
            try_change(database_, table, rename_statement(each, table.name, part.name), host_);
        return renamed ? "" : renamed;
    }
    const auto skip = [&](const std::string& reason) {
        tables_.warn_once(part.name + " of table " + table.name.text() +
                          " is not copied: " + reason);
        return "";
    };
    if (!can_be_written_with(part, options_)) return skip("it needs triggers = \"skip\"");
    const bool is_link = part.kind == part_kind::foreign_key;
    if (is_link && table.name != feed.stored.source) return skip("the option table renames tables");
    const auto owner = is_column && !table.root.empty() ? table.root : table.name.quoted();
    auto refused = try_change(database_, table, add_statement(part, owner), host_);
    if (!refused || refused->empty()) return refused;
    for (const auto& each : feed.outline->columns) {
        if (!table.index_of(options_.stored_name(each.name)) && part.sql.contains(each.name))
            return skip("the sink does not write column " + each.name);
    }
    if (!is_link) return refused;
    const auto target = database_.session().query_row(
        "SELECT to_regclass(substring($1 FROM ' REFERENCES (.*?)\\(')) IS NULL AS is_missing",
        {part.sql});
    if (!target) return std::unexpected(target.error());
    if (!target->is_true("is_missing")) return refused;
    feed.awaits_table = true;
    return skip(
        "the target lacks the table that it refers to; it is built when that table arrives");
}

refusal part_builder::check_generated(table_feed& feed) {
    const auto& table = feed.table->writer->table();
    for (const auto& each : feed.outline->parts.value_or(std::vector<table_part>())) {
        const auto index = table.index_of(options_.stored_name(each.name));
        if (each.kind != part_kind::generated || !index) continue;
        auto& known = feed.noted->note.parts[each.name];
        const known_part now = {each.id, base::java_hash(each.sql)};
        const auto& column = table.columns[*index];
        if (const auto* input = column.is_generated ? miscollated_input(feed, each) : nullptr)
            return "column " + column.name + " of table " + table.name.text() +
                   " is not computed as in the source, where " + input->name +
                   " has the collation " +
                   (input->collation.empty() ? "default" : input->collation) + "; drop " +
                   column.name + ", change that collation, and add the column again as " + each.sql;
        if (column.is_generated ? known.checksum == now.checksum
                                : !options_.writes(feed.stored.topic, each.name))
            continue;
        const auto stored = read_parts(database_.session(), table.id);
        if (!stored) return std::unexpected(stored.error());
        const auto* own = part_named(*stored, column.name);
        if (own == nullptr || !have_same_sql(*own, each))
            return "column " + column.name + " of table " + table.name.text() +
                   " is not computed as in the source; run: ALTER TABLE " + table.owner_of(column) +
                   " DROP COLUMN " + column.quoted + ", ADD COLUMN " + column.quoted + " " +
                   each.sql + ";";
        known = now;
        tables_.notes().note_change(*feed.noted);
    }
    return "";
}

refusal part_builder::build_all(table_feed& feed, bool builds_links) {
    const auto stored = read_parts(database_.session(), feed.table->writer->table().id);
    if (!stored) return std::unexpected(stored.error());
    auto out = builds_links ? "" : complete_columns(feed);
    for (const auto& each : *feed.outline->parts) {
        if (!out || builds_links != (each.kind == part_kind::foreign_key)) continue;
        // The first refusal may be the cause of the others.
        if (auto refused = build(feed, each, *stored); !refused || out->empty())
            out = std::move(refused);
    }
    return out;
}

bool part_builder::has_work(const table_feed& feed, stage at) {
    if (!feed.outline->parts) return false;
    const auto is_inherited = [&](const table_part& each) {
        return each.origin && (each.kind == part_kind::foreign_key) == (at == stage::link_parents);
    };
    if (at == stage::build_parents &&
        std::ranges::any_of(feed.outline->columns, &outline_column::is_required_in_root))
        return true;
    if (at == stage::build_parents || at == stage::link_parents)
        return std::ranges::any_of(*feed.outline->parts, is_inherited);
    return at != stage::collate || !feed.noted->note.collated_columns.empty();
}

refusal part_builder::run_stage(table_feed& feed, stage at) {
    switch (at) {
        case stage::drop:
            if (auto refused = drop_outdated(feed); refused != "") return refused;
            return name_primary_keys(feed, true);
        case stage::name:
            return name_primary_keys(feed, false);
        case stage::collate:
            return collate(feed, false);
        case stage::key:
            if (auto refused = require_generated(feed); refused != "") return refused;
            return complete_primary_key(feed);
        case stage::build:
        case stage::link:
            return build_all(feed, at == stage::link);
        case stage::build_parents:
        case stage::link_parents:
            return parents_.build(feed, at == stage::link_parents);
    }
    std::unreachable();
}

refusal part_builder::mirror(table_feed& feed, stage at) {
    auto out = run_stage(feed, at);
    if (out && !out->empty())
        out->insert(0, "table " + feed.table->name.text() + " does not have the source's " +
                           (at == stage::collate ? "collations: " : "constraints and indexes: "));
    return out;
}

}  // namespace weir::connectors::postgres
