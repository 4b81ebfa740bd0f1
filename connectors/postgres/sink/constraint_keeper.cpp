#include "connectors/postgres/sink/constraint_keeper.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/text/java_hash.hpp"
#include "connectors/postgres/database/table_parts.hpp"
#include "connectors/postgres/sink/part_sql.hpp"

namespace weir::connectors::postgres {
namespace {

// In table_note::suspended, it precedes the name of a column.
constexpr std::string_view not_null_prefix = "NOT NULL of ";
// There, it stands for the source's primary key, and has the name of the dropped constraint.
constexpr auto primary_key_entry = "PRIMARY KEY";
// There, it precedes the table that gets a part as the source defines it.
constexpr std::string_view owner_prefix = "ON ";

// A message may be in any language, and its detail has the row's values.
const table_part* violated_part(const std::vector<table_part>& parts,
                                const database_error& violation) {
    const auto message = violation.text.substr(0, violation.text.find("; detail: "));
    const table_part* out = nullptr;
    for (const auto& each : parts) {
        const auto* state = each.kind == part_kind::check         ? "23514"
                            : each.kind == part_kind::exclusion   ? "23P01"
                            : each.kind == part_kind::foreign_key ? "23503"
                                                                  : "23505";
        // A value is too long for the index.
        if (violation.sqlstate == "54000" && has_index(each) &&
            message.contains('"' + each.name + '"'))
            return &each;
        if (violation.sqlstate != state || each.kind == part_kind::generated) continue;
        if (message.contains(each.name) && (out == nullptr || each.name.size() > out->name.size()))
            out = &each;
    }
    return out;
}

// A plain unique key follows its columns by itself, and the sink may need it to write.
bool may_prevent_change(const table_part& part) {
    const bool is_plain = std::ranges::count(part.sql, '(') == 1 && !part.sql.contains(" WHERE ");
    return part.kind != part_kind::unique && (part.kind != part_kind::unique_index || !is_plain);
}

// The statement with the source's present SQL of a check, which a renamed enum label changes.
// Empty if that makes no difference.
std::string with_present_check(const std::string& statement, const table_part* defined) {
    if (defined == nullptr || defined->kind != part_kind::check || !is_sql_clause(defined->sql))
        return "";
    const auto condition = statement.find(" CHECK (");
    if (condition == std::string::npos) return "";
    auto out = statement.substr(0, condition + 1) + defined->sql;
    return without_public(out) == without_public(statement) ? "" : out;
}

}  // namespace

void constraint_keeper::note_parts(table_feed& feed) {
    if (!feed.outline->parts) return;
    for (const auto& each : feed.outline->columns) {
        if (!each.collation.empty() && feed.noted->note.collated_columns.insert(each.number).second)
            tables_.notes().note_change(*feed.noted);
    }
    for (const auto& each : *feed.outline->parts) {
        const known_part known = {each.id, base::java_hash(each.sql)};
        if (feed.noted->note.parts.try_emplace(each.label(), known).second)
            tables_.notes().note_change(*feed.noted);
    }
}

database_result<bool> constraint_keeper::suspend_part(table_feed& feed, const std::string& name,
                                                      const part_statements& sql, bool is_unique) {
    const auto refused =
        is_unique ? drop_unique(feed, sql.drop) : try_change(database_, sql.drop, host_);
    if (!refused) return std::unexpected(refused.error());
    if (refused->empty()) note_suspended(feed, name, sql.add);
    return refused->empty();
}

void constraint_keeper::note_suspended(table_feed& feed, const std::string& name, std::string sql) {
    feed.noted->note.suspended[name] = std::move(sql);
    feed.has_parts = false;
    tables_.notes().note_change(*feed.noted);
}

// Alters the parent only if the partition inherits NOT NULL, because that affects all siblings.
refusal constraint_keeper::allow_null(const target_table& table, const target_column& column) {
    const auto change = " ALTER COLUMN " + column.quoted + " DROP NOT NULL";
    auto refused = try_change(database_, table, "ALTER TABLE " + table.reference + change, host_);
    if (!refused || refused->empty() || column.owner.empty()) return refused;
    return try_change(database_, "ALTER TABLE " + column.owner + change, host_);
}

database_result<bool> constraint_keeper::suspend_not_null(table_feed& feed, bool may_be_newer) {
    const auto& table = feed.table->writer->table();
    const auto outline = as_configured(*feed.outline, options_, feed.stored.topic);
    bool has_way = false;
    for (const auto& each : table.columns) {
        const auto* defined = outline.find(each.name);
        const auto name = std::string(not_null_prefix) + each.name;
        const bool gets_value = defined != nullptr ? defined->is_required : each.has_default;
        if (!each.is_required || feed.noted->note.suspended.contains(name)) continue;
        const auto alter = "ALTER TABLE " + table.owner_of(each) + " ALTER COLUMN " + each.quoted;
        if (each.is_generated && options_.mirrors() && feed.noted->note.parts.contains(each.name)) {
            // The next commit sets it again if the source still has it.
            const auto refused = allow_null(table, each);
            if (!refused) return std::unexpected(refused.error());
            feed.has_parts = false;
            has_way |= refused->empty();
        }
        if (gets_value || !may_be_newer) continue;
        const auto done =
            suspend_part(feed, name, {alter + " DROP NOT NULL", alter + " SET NOT NULL"}, false);
        if (!done) return done;
        has_way |= *done;
    }
    return has_way;
}

refusal constraint_keeper::drop_unique(table_feed& feed, const std::string& sql) {
    return without_keys_to(feed, [&] { return try_change(database_, sql, host_); });
}

refusal constraint_keeper::without_keys_to(table_feed& feed,
                                           const std::function<refusal()>& change) {
    if (auto refused = change(); !refused || refused->empty() || !feed.table->writer)
        return refused;
    std::vector<dropped_part> dropped;
    if (auto done = drop_keys_to(*feed.table, dropped); !done) return std::unexpected(done.error());
    for (const auto& each : dropped) {
        each.feed->has_parts = false;
        // A mirror builds whatever is missing.
        if (!options_.mirrors())
            note_suspended(*each.feed, each.name, std::string(owner_prefix) + each.sql.owner);
    }
    return change();
}

void constraint_keeper::owe_primary_key(table_feed& feed, const std::string& name) {
    if (database_.has_notes()) note_suspended(feed, primary_key_entry, name);
}

database_result<bool> constraint_keeper::suspend_primary_key(table_feed& feed,
                                                             const database_error& violation) {
    const auto& table = feed.table->writer->table();
    const auto columns = as_configured(*feed.outline, options_, feed.stored.topic).primary_key;
    const auto* own = table.primary_key();
    if (violation.sqlstate != "23505" || !columns || own == nullptr) return false;
    if (!std::ranges::is_permutation(own->columns, *columns)) return false;
    // The message has the name of a partition's own index.
    if (own->owner.empty() && !violation.text.contains(own->constraint)) return false;
    const auto name = own->constraint;
    const auto refused =
        drop_unique(feed, "ALTER TABLE " + (own->owner.empty() ? table.name.quoted() : own->owner) +
                              " DROP CONSTRAINT " + connection::identifier(name));
    if (!refused) return std::unexpected(refused.error());
    if (refused->empty()) owe_primary_key(feed, name);
    return refused->empty();
}

database_result<bool> constraint_keeper::suspend(table_feed& feed,
                                                 const database_error& violation) {
    if (!database_.has_notes() || !options_.alters_tables()) return false;
    // Old records may violate what the source has added since. If the constraint is the target's
    // own, that shows only at the commit, when no record can be skipped.
    const bool may_be_newer = feed.is_replaying && !tables_.tolerates();
    if (violation.sqlstate == "23502") return suspend_not_null(feed, may_be_newer);
    const auto& table = feed.table->writer->table();
    const auto parts = read_parts(database_.session(), table.id);
    if (!parts) return std::unexpected(parts.error());
    const auto* part = violated_part(*parts, violation);
    if (part == nullptr) return suspend_primary_key(feed, violation);
    const bool is_known = feed.noted->note.parts.contains(part->label());
    if (!is_known && part->origin && part->kind != part_kind::foreign_key) {
        if (auto done = suspend_inherited(*part); done != false) return done;
    }
    if (!may_be_newer && !is_known) return false;
    // Without `skip`, tables are written in an order that foreign keys do not allow.
    if (part->kind == part_kind::foreign_key && feed.outline->parts &&
        part_named(*feed.outline->parts, part->label()) != nullptr)
        return false;
    if (part->kind == part_kind::foreign_key && !is_known) return false;
    return suspend_part(feed, part->label(), statements_of(table, *part), has_index(*part));
}

// A new partition gets its parent's parts, which only its siblings may know as the source's.
database_result<bool> constraint_keeper::suspend_inherited(const table_part& part) {
    const auto family = database_.session().query(
        "SELECT c.oid AS owner, nspname, relname FROM pg_partition_tree($1::oid) "
        "JOIN pg_class c ON c.oid = relid JOIN pg_namespace n ON n.oid = relnamespace",
        {std::to_string(part.origin->table_id)});
    if (!family) return std::unexpected(family.error());
    const auto is_same = [&](const table_part& each) {
        return each.kind == part.kind && each.origin == part.origin;
    };
    std::vector<dropped_part> dropped;
    for (const auto& each : *family) {
        if (auto done = drop_known_of(each, is_same, dropped); !done)
            return std::unexpected(done.error());
        if (dropped.empty()) continue;
        note_suspended(*dropped[0].feed, dropped[0].name, dropped[0].sql.add);
        return true;
    }
    return false;
}

database_result<void> constraint_keeper::drop_known(table_feed& feed, const target_table& table,
                                                    const part_filter& is_wanted,
                                                    std::vector<dropped_part>& into) {
    auto parts = read_parts(database_.session(), table.id);
    if (!parts) return std::unexpected(parts.error());
    // Foreign keys come last among the parts, and must go before the indexes that they need.
    for (const auto& each : std::views::reverse(*parts)) {
        if (!feed.noted->note.parts.contains(each.label()) || !is_wanted(each)) continue;
        const auto sql = statements_of(table, each);
        const auto refused = try_change(database_, sql.drop, host_);
        if (!refused) return std::unexpected(refused.error());
        if (refused->empty()) into.push_back({&feed, each.label(), sql});
    }
    return {};
}

// May run while a table is written, so it neither flushes nor reloads one.
database_result<void> constraint_keeper::drop_known_of(const named_row& table,
                                                       const part_filter& is_wanted,
                                                       std::vector<dropped_part>& into) {
    const target_table owner = {.name = {table.string("nspname"), table.string("relname")},
                                .id = table.number<oid>("owner")};
    for (auto* feed : tables_.all_feeds()) {
        if (feed->table->name != owner.name) continue;
        auto done = tables_.find_note(*feed);
        if (done) done = drop_known(*feed, owner, is_wanted, into);
        if (!done) return done;
        feed->table->is_outdated = true;
    }
    return {};
}

database_result<void> constraint_keeper::drop_keys_to(const sink_table& table,
                                                      std::vector<dropped_part>& into) {
    const auto keys = database_.session().query(
        "SELECT k.oid, conrelid AS owner, nspname, relname FROM pg_constraint k "
        "JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE "
        "confrelid = $1::oid OR confrelid IN (SELECT relid FROM pg_partition_ancestors($1::oid))",
        {std::to_string(table.writer->table().id)});
    if (!keys) return std::unexpected(keys.error());
    for (const auto& key : *keys) {
        const auto is_key = [&](const auto& each) { return each.id == key.number<oid>("oid"); };
        if (auto done = drop_known_of(key, is_key, into); !done) return done;
    }
    return {};
}

database_result<void> constraint_keeper::force(table_feed& feed, const database_error& refused,
                                               const evolution_attempt& attempt) {
    database_result<void> changed = std::unexpected(refused);
    if (!database_.has_notes() || !feed.table->writer) return changed;
    // Only the columns that the server names, because the user may have indexed the others.
    const auto is_in_the_way = [&](const table_part& each) {
        if (each.kind != part_kind::generated) return may_prevent_change(each);
        const auto& text = changed.error().text;
        return options_.mirrors() && feed.table->writer->table().index_of(each.name) &&
               (text.contains('"' + each.name + '"') ||
                text.contains("column " + each.name + " of table"));
    };
    std::vector<dropped_part> dropped;
    if (auto done = drop_keys_to(*feed.table, dropped); !done) return done;
    for (std::size_t count = 0; !changed; changed = attempt()) {
        if (auto done = drop_known(feed, feed.table->writer->table(), is_in_the_way, dropped);
            !done)
            return done;
        if (std::exchange(count, dropped.size()) == dropped.size()) return changed;
    }
    for (const auto& each : std::views::reverse(dropped)) {
        const auto failed = each.sql.add.empty() ? "" : try_change(database_, each.sql.add, host_);
        if (!failed) return std::unexpected(failed.error());
        each.feed->has_parts = false;
        if (!failed->empty())
            note_suspended(*each.feed, each.name, std::string(owner_prefix) + each.sql.owner);
    }
    return {};
}

// If `sql` only names a table, the part no longer fits its columns, so the source's present SQL
// applies.
refusal constraint_keeper::add_again(const table_feed& feed, const std::string& sql,
                                     const table_part* defined) {
    if (!sql.starts_with(owner_prefix)) {
        auto refused = try_change(database_, sql, host_);
        const auto present = with_present_check(sql, defined);
        if (!refused || refused->empty() || present.empty()) return refused;
        return try_change(database_, present, host_);
    }
    if (defined == nullptr || !is_legal_name(defined->name) || !is_sql_clause(defined->sql))
        return "";
    if (defined->kind == part_kind::foreign_key && feed.table->name != feed.stored.source)
        return "the option table renames tables, so add the foreign key yourself";
    if (!can_be_written_with(*defined, options_)) return "it needs triggers = \"skip\"";
    return try_change(database_, add_statement(*defined, sql.substr(owner_prefix.size())), host_);
}

// Does nothing if the table has a primary key, or the source's has none. `name` may be empty.
refusal constraint_keeper::add_primary_key(table_feed& feed, const table_outline& outline,
                                           const std::string& name) {
    feed.table->is_outdated = true;
    if (auto done = tables_.refresh(*feed.table); !done) return std::unexpected(done.error());
    if (!feed.table->writer || !outline.has_primary_key()) return "";
    const auto& table = feed.table->writer->table();
    if (table.primary_key() != nullptr) return "";
    // A generated column is not built if the sink excludes its input.
    const auto lacks = [&](const std::string& column) { return !table.index_of(column); };
    if (outline.primary_key && std::ranges::any_of(*outline.primary_key, lacks)) return "";
    const bool is_inherited = !table.root.empty() && outline.parents && !outline.parents->empty() &&
                              !outline.parents->back().key.empty();
    feed.table->is_outdated = true;
    return try_change(database_, table,
                      "ALTER TABLE " + (is_inherited ? table.root : table.reference) + " ADD " +
                          (name.empty() ? "" : "CONSTRAINT " + connection::identifier(name) + " ") +
                          "PRIMARY KEY (" + quoted_list(outline.primary_key.value_or(outline.key)) +
                          ")",
                      host_);
}

refusal constraint_keeper::restore_primary_key(table_feed& feed, const table_outline& outline) {
    auto& suspended = feed.noted->note.suspended;
    if (!suspended.contains(primary_key_entry) || !outline.has_primary_key()) return "";
    const auto refused = add_primary_key(feed, outline, suspended[primary_key_entry]);
    if (!refused) return refused;
    if (!refused->empty())
        return "table " + feed.table->name.text() + " lacks the source's primary key: " + *refused;
    suspended.erase(primary_key_entry);
    tables_.notes().note_change(*feed.noted);
    return "";
}

// A mirror builds whatever is missing, so it may already have replaced a dropped part.
bool constraint_keeper::is_mirrored(const table_feed& feed, const table_part* defined) {
    if (!options_.mirrors() || defined == nullptr || !feed.table->writer) return false;
    // The part may have been dropped from the parent, which a partition's own part does not
    // replace.
    if (!feed.table->writer->table().root.empty()) return false;
    const auto parts = read_parts(database_.session(), feed.table->writer->table().id);
    const auto* built = parts ? part_named(*parts, defined->label()) : nullptr;
    return built != nullptr && have_same_sql(*built, *defined);
}

refusal constraint_keeper::restore(table_feed& feed, bool is_loading) {
    auto& note = feed.noted->note;
    if (note.suspended.empty()) return "";
    const auto outline = as_configured(*feed.outline, options_, feed.stored.topic);
    const auto key_refused = is_loading ? "" : restore_primary_key(feed, outline);
    if (!key_refused) return key_refused;
    auto out = *key_refused;
    for (const auto& [name, sql] : std::map(note.suspended)) {
        if (name == primary_key_entry) continue;
        const auto* column = name.starts_with(not_null_prefix)
                                 ? outline.find(name.substr(not_null_prefix.size()))
                                 : nullptr;
        const bool is_of_source =
            note.parts.contains(name) || (column != nullptr && column->is_required);
        const auto* defined = outline.parts ? part_named(*outline.parts, name) : nullptr;
        const bool follows_source = sql.starts_with(owner_prefix);
        const bool is_dropped =
            note.parts.contains(name) && outline.parts &&
            (follows_source ? defined == nullptr : !is_same_part(note.parts[name], defined));
        if ((is_of_source && is_loading) || (follows_source && !outline.parts)) continue;
        auto refused = is_dropped ? "" : add_again(feed, sql, defined);
        if (refused && !refused->empty() && is_mirrored(feed, defined)) refused = "";
        if (!refused) return refused;
        const auto table = "table " + feed.table->name.text();
        if (!refused->empty() && !is_of_source) return bad_record(table + ": " + *refused);
        if (!refused->empty()) {
            out = table;
            out.append(" lacks the constraint ").append(name);
            out.append(", which the sink has dropped to write the source's rows: ")
                .append(*refused);
            continue;
        }
        if (is_dropped)
            host_.warn(std::string("the source no longer has the constraint ")
                           .append(name)
                           .append(", so the sink has dropped it from ")
                           .append(table));
        note.suspended.erase(name);
        tables_.notes().note_change(*feed.noted);
    }
    return out;
}

}  // namespace weir::connectors::postgres
