#include "connectors/postgres/sink/schema_follower.hpp"

#include <algorithm>

#include "connect/cdc/model/origin_header.hpp"
#include "connect/data/reload_headers.hpp"
#include "connectors/postgres/sink/namesakes.hpp"
#include "connectors/postgres/sink/part_sql.hpp"

namespace weir::connectors::postgres {
namespace {

// The definition that ends an obstacle may follow only at the source's next survey.
constexpr std::int64_t obstacle_grace_ms = 5000;
constexpr std::int64_t retry_ms_min = 2000;
// The pause after a failed attempt, which may have scanned a table, as a multiple of its duration.
constexpr std::int64_t retry_pause_factor = 10;

// Empty for the definitions of earlier releases.
std::string origin_in(const weir_record& record, std::int64_t table) {
    const auto origin = header_text(record, origin_header);
    return origin.empty() ? "" : std::string(origin) + "/" + std::to_string(table);
}

std::string writer_of(const weir_record& record, std::int64_t table) {
    return std::string(source_member(record, "name")) + "/" +
           std::string(source_member(record, "db")) + "/" + std::to_string(table);
}

bool is_partition(const table_outline& outline) {
    return outline.parents && !outline.parents->empty() && !outline.parents->front().bound.empty();
}

// Whether the table was below a partitioned table of this name with another OID. The last
// definition of a table that was gone by then has neither parents nor parts.
bool was_partition_of_other(const table_outline& table, const target_name& name, std::int64_t id) {
    if (!table.parents) return table.is_ordered && table.id != id && !table.parts;
    return std::ranges::any_of(*table.parents, [&](const outline_parent& each) {
        return each.id != id && each.name == name && !each.partitioning.empty();
    });
}

std::unexpected<database_error> replaced_parent(const table_feed& feed) {
    return obstacle("the source has replaced the partitioned table " + feed.stored.source.text() +
                    " by an ordinary one; rename or drop " + feed.table->name.text());
}

std::string primary_key_name(const sink_table& table) {
    const auto* key = table.writer ? table.writer->table().primary_key() : nullptr;
    return key == nullptr ? "" : key->constraint;
}

// Marks the changes since the writer's own last definition, and returns its new numbers.
column_numbers compare_columns(table_feed& feed, const std::string& writer, table_outline& outline,
                               const weir_record& record) {
    const auto& note = feed.noted->note;
    // Two sources may give their tables one id, and their columns different numbers.
    if (feed.outline && note.has_several_writers && note.writer != writer) feed.outline->id = 0;
    if (is_from_mysql(record)) return {};
    column_numbers known;
    if (const auto found = note.source_numbers.find(writer); found != note.source_numbers.end())
        known = found->second;
    else if (feed.outline && feed.outline->is_exact && feed.outline->id == outline.id)
        known = numbers_of(*feed.outline, note.history);
    if (!known.empty()) mark_changes(known, outline);
    return next_numbers(std::move(known), outline);
}

}  // namespace

schema_follower::schema_follower(target_database& database, table_set& tables,
                                 const sink_options& options, sdk::host host)
    : database_(database),
      tables_(tables),
      options_(options),
      host_(host),
      tree_(database, options, host),
      constraints_(database, tables, options, host),
      parents_(database, tables, options, host),
      builder_(database, tables, constraints_, options, host) {
    tables_.on_violation([this](auto& table, const auto& error) { return make_way(table, error); });
    tables_.on_refusal([this](table_feed& feed, const database_error& refused,
                              const evolution_attempt& attempt) -> database_result<void> {
        if (!options_.follows_columns() || !is_followed(feed)) return std::unexpected(refused);
        has_work_ = true;
        return constraints_.force(feed, refused, attempt);
    });
}

// Whether the feed's table is the copy of one source table alone.
bool schema_follower::is_followed(const table_feed& feed) const {
    return feed.outline && feed.outline->is_exact && feed.noted != nullptr &&
           !feed.noted->has_left && !feed.noted->note.has_several_writers &&
           !tables_.is_shared(feed);
}

// Only a sink that drops and renames columns would apply its siblings' changes to it.
bool schema_follower::awaits_siblings(const table_feed& feed) const {
    return feed.outline->awaits_siblings && options_.follows_columns();
}

database_result<void> schema_follower::define(table_feed& feed, const weir_record& record) {
    const auto event = base::json::value::parse(
        connect::data::text(connect::data::row_form(record.value).bytes()));
    if (!event) return bad_record("the table's definition is not valid JSON");
    auto definition = (*event)["definition"];
    if (definition["version"].integer() == 2 && definition["removed"].is_string())
        return note_removal(feed, definition);
    // A reset deletes the notes, but the stored definitions still describe the target's parents.
    if (!definition["parents"].items().empty())
        definition.set("server", std::string(header_text(record, origin_header)));
    auto outline = read_outline(definition);
    if (!outline) return bad_record(outline.error());
    outline->is_ordered &= !has_header(record, connect::data::unordered_header);
    auto text = definition.dump();
    const bool is_changed = text != feed.stored.definition || !feed.noted->note.removed.empty();
    auto origin = origin_in(record, outline->id);
    const auto writer = writer_of(record, outline->id);
    feed.is_replaying = tables_.is_replayed(feed, record);
    has_work_ |= feed.is_replaying;
    if (is_changed) {
        auto done = tables_.flush_all();
        if (done) done = drop_namesake(feed, *outline, header_text(record, origin_header));
        if (done) done = follow_parents(feed, *outline, text);
        if (done) done = follow_rename(feed, *outline, origin);
        // The parents of another shard have other OIDs, which is no move.
        if (done) tables_.notes().check_writer(*feed.noted, writer, origin);
        if (done && is_followed(feed)) done = leave_former(feed, {*feed.outline, *outline});
        if (done) done = detach_siblings(*outline, origin);
        // The definition of a relative may have altered the table.
        if (done && feed.table->writer) done = tables_.reload(*feed.table);
        if (done && is_followed(feed)) done = drop_expressions(feed, *outline);
        if (!done) return done;
        tables_.hidden().note_definition(tables_, feed, *outline);
    }
    check_lost_columns(feed, *outline);
    tables_.notes().check_writer(*feed.noted, writer, origin);
    auto numbers = compare_columns(feed, writer, *outline, record);
    const bool has_two_keys = outline->primary_key || (feed.outline && feed.outline->primary_key);
    const auto former_key = primary_key_name(*feed.table);
    const bool has_moved =
        is_followed(feed) && outline->parents && feed.outline->parents != outline->parents;
    const auto former = has_moved ? *feed.outline : table_outline();
    const auto shared = tables_.define(feed, std::move(*outline), std::move(text), record);
    if (!shared) return std::unexpected(shared.error());
    if (has_two_keys && !former_key.empty() && primary_key_name(*feed.table).empty())
        constraints_.owe_primary_key(feed, former_key);
    tables_.notes().note_writer(*feed.noted, writer, std::move(origin), std::move(numbers));
    constraints_.note_parts(feed);
    if (is_changed || feed.noted->note.target_id == 0) note_numbers(feed);
    if (!is_changed) return {};
    feed.noted->note.removed.clear();
    feed.is_placed = feed.has_parts = false;
    for (auto* each : tables_.all_feeds()) {
        if (std::exchange(each->awaits_table, false)) each->has_parts = false;
    }
    has_work_ = true;
    recheck_relatives(former);
    if (auto done = builder_.parents().release(former); !done) return done;
    if (auto done = follow_relatives(feed, *shared); !done) return done;
    if (!is_followed(feed)) return {};
    if (auto done = as_obstacle(builder_.separate_keys(feed)); !done) return done;
    const auto refused = awaits_siblings(feed) ? "" : place(feed, false);
    if (!refused) return std::unexpected(refused.error());
    return {};
}

// Afterwards, the outline and its text name the parents as the target does.
database_result<void> schema_follower::follow_parents(const table_feed& feed,
                                                      table_outline& outline, std::string& text) {
    const auto received = text;
    if (auto done = parents_.follow({feed, outline, outline.server}, text); !done) return done;
    // The definition of a table that is gone has no parents, but its copy is still below them.
    if (!outline.parents && feed.outline && feed.outline->id == outline.id &&
        !feed.outline->known_parents().empty())
        text = with_last_parents(text, feed.stored.definition);
    if (text == received) return {};
    auto changed = read_outline(*base::json::value::parse(text));
    if (!changed) return obstacle(changed.error());
    changed->is_ordered = outline.is_ordered;
    outline = std::move(*changed);
    return {};
}

database_result<void> schema_follower::leave_former(table_feed& feed,
                                                    const outline_change& change) {
    if (change.before.parents == change.now.parents) return {};
    if (auto done = tables_.refresh(*feed.table); !done) return done;
    const auto leave = [&] { return tree_.leave_former(feed.table->name, change); };
    return as_obstacle(constraints_.without_keys_to(feed, leave));
}

void schema_follower::note_numbers(table_feed& feed) {
    if (!feed.table->writer) return;
    const auto& table = feed.table->writer->table();
    auto& note = feed.noted->note;
    note.target_id = table.id;
    note.target_numbers.clear();
    for (const auto& each : table.columns)
        note.target_numbers[each.name] = each.number;
    tables_.notes().note_change(*feed.noted);
}

// The source may write the definition of a detached partition after that of a former sibling.
void schema_follower::check_lost_columns(table_feed& feed, const table_outline& outline) {
    const auto lost = std::exchange(feed.noted->note.lost_columns, {});
    if (lost.empty()) return;
    tables_.notes().note_change(*feed.noted);
    if (!feed.outline || feed.outline->id != outline.id) return;
    for (const auto& each : outline.columns) {
        if (each.number != 0 && lost.contains(each.number))
            tables_.notes().note_column_loss(*feed.noted, each.name);
    }
}

// An ordinary column may replace a generated one. If it has kept its values, a back-fill follows.
database_result<void> schema_follower::drop_expressions(table_feed& feed,
                                                        const table_outline& outline) {
    if (feed.outline->id != outline.id || !options_.alters_tables()) return {};
    for (const auto& column : outline.columns) {
        if (!feed.noted->note.parts.contains(column.name) || feed.outline->find(column.name))
            continue;
        if (auto done = tables_.refresh(*feed.table); !done || !feed.table->writer) return done;
        const auto& table = feed.table->writer->table();
        const auto index = table.index_of(options_.stored_name(column.name));
        if (!index || !table.columns[*index].is_generated) continue;
        const auto& stored = table.columns[*index];
        const auto* before =
            feed.outline->parts ? part_named(*feed.outline->parts, column.name) : nullptr;
        const bool has_type = before == nullptr || before->sql.starts_with(column.type + " ");
        const auto sql = "ALTER TABLE " + table.owner_of(stored) +
                         (has_type ? " ALTER COLUMN " + stored.quoted + " DROP EXPRESSION"
                                   : " DROP COLUMN " + stored.quoted);
        auto done = as_obstacle(try_change(database_, sql, host_));
        if (done) done = tables_.reload(*feed.table);
        if (!done) return done;
        feed.noted->note.parts.erase(column.name);
        tables_.notes().note_change(*feed.noted);
    }
    return {};
}

// If the new name is taken, that table is loaded again instead, and the former one is removed.
database_result<void> schema_follower::follow_rename(table_feed& feed, const table_outline& outline,
                                                     const std::string& origin) {
    if (feed.table->writer || origin.empty() || !outline.is_ordered || !options_.alters_tables())
        return {};
    for (auto* former : tables_.all_feeds()) {
        if (former->table == feed.table || !former->outline || former->outline->id != outline.id)
            continue;
        if (former->stored.source == feed.stored.source || tables_.is_shared(*former)) continue;
        // Two tables cannot have one bound, or one table be its own parent.
        if (!options_.mirrors() && !is_partition(outline)) continue;
        auto done = tables_.find_note(*former);
        if (done) done = tables_.refresh(*former->table);
        if (!done) return done;
        const auto note = former->noted->note;
        if (note.origin != origin || !former->table->writer) continue;
        done = as_obstacle(rename_table(database_, {former->table->name, feed.table->name}, host_));
        feed.outline = former->outline;
        feed.later = std::exchange(former->later, {});
        feed.noted->note = note;
        feed.noted->note.writer.clear();
        feed.noted->began_empty = former->noted->began_empty;
        feed.noted->may_begin_load = false;
        if (done) done = forget(*former);
        return done ? tables_.reload(*feed.table) : done;
    }
    return {};
}

// The definitions of the other tables must not rename or drop these columns once more.
database_result<void> schema_follower::follow_relatives(
    const table_feed& feed, const std::vector<shared_column_change>& changes) {
    std::map<table_feed*, column_renames> renames;
    for (const auto& change : changes) {
        const auto family = tree_.family_of(change.owner);
        if (!family) return std::unexpected(family.error());
        for (auto* each : tables_.all_feeds()) {
            if (!each->outline || !each->outline->is_exact) continue;
            if (std::ranges::count(*family, each->table->name) == 0) continue;
            if (change.may_lose_values && each->noted != nullptr)
                tables_.notes().note_column_loss(*each->noted, change.to);
            if (each == &feed) continue;
            for (const auto& column : each->outline->columns) {
                if (options_.stored_name(column.name) == change.from)
                    renames[each][column.name] = change.to;
            }
        }
    }
    for (auto& [other, names] : renames) {
        if (auto loaded = tables_.reload(*other->table); !loaded) return loaded;
        // A table keeps a dropped column that it has also declared itself.
        std::erase_if(names, [&, &table = *other->table](const auto& each) {
            return each.second.empty() && table.writer && table.writer->table().root.empty() &&
                   table.writer->table().index_of(options_.stored_name(each.first)) &&
                   feed.outline->find(each.first) == nullptr;
        });
        if (auto found = tables_.find_note(*other); !found) return found;
        for (const auto& [from, to] : names) {
            if (to.empty() && !feed.outline->repairs_siblings)
                other->noted->note.lost_columns.insert(other->outline->find(from)->number);
        }
        tables_.notes().note_change(*other->noted);
        note_numbers(*other);
        auto done = tables_.redefine(*other, with_renamed_columns(other->stored.definition, names));
        if (!done) return done;
    }
    return {};
}

// Shared columns are altered in the topmost table, which must not reach the tables that have left
// it.
database_result<void> schema_follower::detach_siblings(const table_outline& outline,
                                                       const std::string& origin) {
    if (outline.former_siblings.empty()) return {};
    const auto server = origin.substr(0, origin.find('/') + 1);
    for (auto* each : tables_.all_feeds()) {
        if (!each->outline || !each->outline->parents) continue;
        const auto kept = outline.former_siblings.find(each->outline->id);
        if (kept == outline.former_siblings.end()) continue;
        auto done = tables_.find_note(*each);
        if (done && each->noted->note.origin.starts_with(server))
            done = keep_parents(*each, kept->second);
        if (!done) return done;
    }
    return {};
}

database_result<void> schema_follower::keep_parents(table_feed& feed, std::size_t count) {
    auto done = tables_.find_note(feed);
    if (!done || !is_followed(feed)) return done;
    const auto before = *feed.outline;
    done = tables_.redefine(feed, with_fewer_parents(feed.stored.definition, count));
    if (done) done = leave_former(feed, {before, *feed.outline});
    if (done) done = builder_.parents().release(before);
    return done ? tables_.reload(*feed.table) : done;
}

// The source has given the name of a partitioned table to this table, whose rows would otherwise go
// to the former partitions. Their own definitions or removals follow later.
database_result<void> schema_follower::drop_namesake(table_feed& feed, const table_outline& outline,
                                                     std::string_view server) {
    if (!options_.alters_tables() || !options_.names_parents() || !outline.is_exact) return {};
    // The sink may have created a parent of this name since it last looked.
    auto done = feed.table->writer ? tables_.refresh(*feed.table) : tables_.reload(*feed.table);
    if (!done || !feed.table->writer || !feed.table->writer->table().is_partitioned) return done;
    if (options_.mirrors()) {
        done = parents_.free_name({feed, outline, server});
        if (done) done = tables_.reload(*feed.table);
        feed.awaits_truncate &= feed.table->writer.has_value();
        if (!done || !feed.table->writer) return done;
    }
    const auto family = tree_.family_of(feed.table->name.quoted());
    if (!family) return std::unexpected(family.error());
    std::vector<table_feed*> partitions;
    for (auto* each : tables_.all_feeds()) {
        if (each->table != feed.table && each->outline &&
            std::ranges::count(*family, each->table->name) > 0 &&
            was_partition_of_other(*each->outline, feed.stored.source, outline.id))
            partitions.push_back(each);
    }
    if (partitions.empty() && std::ranges::count(dropped_parents_, feed.table->name) == 0)
        return {};
    if (!options_.mirrors()) return replaced_parent(feed);
    for (auto* each : partitions) {
        const auto parents = each->outline->parents.value_or(std::vector<outline_parent>());
        const auto parent = std::ranges::find(parents, feed.stored.source, &outline_parent::name);
        done = parents.empty()
                   ? as_obstacle(tree_.detach(each->table->name))
                   : keep_parents(*each, static_cast<std::size_t>(parent - parents.begin()));
        each->table->is_outdated = true;
        if (!done) return done;
    }
    // A partition that is left may be the user's.
    const auto has_leaves = tree_.has_leaves(feed.table->writer->table());
    if (!has_leaves) return std::unexpected(has_leaves.error());
    if (*has_leaves) return replaced_parent(feed);
    done = as_obstacle(tree_.drop(feed.table->writer->table()));
    return done ? tables_.reload(*feed.table) : done;
}

// The outdated definition may have kept a parent below its former root.
void schema_follower::recheck_relatives(const table_outline& outdated) {
    const auto parents = outdated.known_parents();
    if (parents.size() < 2) return;
    const auto is_shared = [&](const outline_parent& each) {
        return std::ranges::count(parents, each.id, &outline_parent::id) > 0;
    };
    for (auto* each : tables_.all_feeds()) {
        if (!each->outline) continue;
        const auto others = each->outline->known_parents();
        if (std::ranges::any_of(others, is_shared) && others.back().id != parents.back().id)
            each->is_placed = false;
    }
}

// The table is dropped only at the cut, because a later definition may bring the name back.
database_result<void> schema_follower::note_removal(table_feed& feed,
                                                    const base::json::value& removal) {
    if (!feed.outline) return forget(feed);
    if (feed.outline->id != removal["oid"].integer()) return {};
    if (!is_followed(feed)) {
        if (removal["removed"].string() == "dropped") report_shared_rows(feed);
        return {};
    }
    feed.noted->note.removed = removal["removed"].string();
    tables_.notes().note_change(*feed.noted);
    feed.is_placed = false;
    has_work_ = true;
    recheck_relatives(*feed.outline);
    if (!feed.outline->parents) {
        // The table was gone when its last definition was written, so the target shows its parents.
        auto above =
            tree_.ancestors_of(feed.table->name, removal["dropped_parents"].items().size());
        if (!above) return std::unexpected(above.error());
        dropped_parents_.insert(dropped_parents_.end(), above->begin(), above->end());
        return {};
    }
    for (const auto& parent : *feed.outline->parents) {
        const auto is_parent = [&](const auto& each) { return each.integer() == parent.id; };
        if (!parent.bound.empty() &&
            std::ranges::any_of(removal["dropped_parents"].items(), is_parent))
            dropped_parents_.push_back(parent.target(options_));
    }
    return {};
}

// The sink cannot tell the rows of a dropped table from those of the other writers.
void schema_follower::report_shared_rows(table_feed& feed) {
    if (!feed.noted->is_copy || !feed.noted->note.is_written || !options_.deletes) return;
    const auto text = "the source has dropped table " + feed.stored.source.text() +
                      ", but its rows stay in " + feed.table->name.text() +
                      ", to which other tables write too";
    if (!options_.mirrors()) return tables_.warn_once(text);
    tables_.notes().note_difference(*feed.noted,
                                    text + "; delete the topic " + feed.stored.topic + ", ");
}

database_result<void> schema_follower::forget(table_feed& feed) {
    feed.outline.reset();
    feed.stored.definition.clear();
    tables_.notes().forget(*feed.noted);
    auto done = database_.forget_table(feed.stored);
    if (done) done = tables_.flush(*feed.table);
    return done ? tables_.reload(*feed.table) : done;
}

// A definition has the parents of the source's catalog, which may be newer than its rows.
database_result<bool> schema_follower::make_way(sink_table& table,
                                                const database_error& violation) {
    const auto found =
        std::ranges::find_if(table.feeds, [&](auto* each) { return is_followed(*each); });
    if (found == table.feeds.end()) return false;
    auto& feed = **found;
    const auto is_suspended = constraints_.suspend(feed, violation);
    has_work_ = has_work_ || is_suspended == true;
    if (is_suspended != false) return is_suspended;
    const bool is_attached = !feed.is_detached && is_partition(*feed.outline);
    if (!is_attached || !options_.alters_tables() || violation.sqlstate != "23514" ||
        !violation.text.contains("partition constraint"))
        return false;
    const auto refused = tree_.detach(table.name);
    if (!refused) return std::unexpected(refused.error());
    feed.is_placed = false;
    feed.is_detached = table.is_outdated = has_work_ = true;
    return refused->empty();
}

database_result<table_tree::placement> schema_follower::attach(table_feed& feed,
                                                               const table_outline& outline,
                                                               bool is_at_cut) {
    // Each turn but the last corrects one level.
    for (auto turns = outline.known_parents().size() + 1;; --turns) {
        auto placed = tree_.place(feed.table->name, outline, is_at_cut);
        if (!placed || turns == 0) return placed;
        const auto child = parents_.find_misplaced(feed);
        if (!child) return std::unexpected(child.error());
        if (!*child) return placed;
        placed->obstacle =
            "table " + (*child)->text() + " is below another parent than in the source";
        // In a replay, a later definition may agree with the target.
        if (!is_at_cut) return placed;
        if (auto done = tables_.refresh(*feed.table); !done) return std::unexpected(done.error());
        feed.table->is_outdated = true;
        const auto refused =
            constraints_.without_keys_to(feed, [&] { return tree_.detach(**child); });
        if (!refused) return std::unexpected(refused.error());
        if (!refused->empty()) return table_tree::placement{.obstacle = *refused};
    }
}

refusal schema_follower::place(table_feed& feed, bool is_at_cut) {
    if (auto waits = is_at_cut ? parents_.restore(feed) : ""; waits != "") return waits;
    const auto outline = as_configured(*feed.outline, options_, feed.stored.topic);
    const auto placed = attach(feed, outline, is_at_cut);
    feed.is_detached = false;
    if (!placed) return std::unexpected(placed.error());
    if (is_at_cut && !placed->missing_parent.empty()) tables_.warn_once(placed->missing_parent);
    // A parent by inheritance may be defined after its child.
    feed.is_placed = placed->obstacle.empty() && (is_at_cut || is_partition(outline));
    if (!is_at_cut && (!placed->missing_parent.empty() || has_displaced_parent(outline)))
        feed.is_placed = false;
    if (placed->has_changed) {
        feed.has_parts = false;
        for (auto* each : tables_.all_feeds()) {
            const auto is_parent = [&](const auto& above) {
                return above.target(options_) == each->table->name;
            };
            if (each == &feed ||
                (!is_partition(outline) && std::ranges::any_of(*outline.parents, is_parent)))
                each->table->is_outdated = true;
        }
    }
    if (placed->obstacle.empty() || !is_at_cut) return placed->obstacle;
    // A partition that the source has removed gives way to its successor.
    for (auto* each : tables_.all_feeds()) {
        if (!is_followed(*each) || each->noted->note.removed.empty()) continue;
        // The rows in its range now belong to the default partition.
        const bool is_sibling_of_default =
            is_partition(outline) && is_partition(*each->outline) &&
            outline.parents->front().bound == "DEFAULT" &&
            each->outline->parents->front().id == outline.parents->front().id;
        if (!is_sibling_of_default &&
            !placed->obstacle.contains('"' + each->table->name.table + '"'))
            continue;
        if (auto refused = tree_.detach(each->table->name); refused != "") return refused;
        each->table->is_outdated = true;
    }
    return placed->obstacle;
}

refusal schema_follower::remove(table_feed& feed) {
    const auto& name = feed.table->name;
    const auto& note = feed.noted->note;
    if (auto done = tables_.refresh(*feed.table); !done) return std::unexpected(done.error());
    // If the target has attached it too, its rows now come from the root's topic.
    const bool is_gone =
        !feed.table->writer ||
        (note.removed == "attached" && !feed.table->writer->table().root.empty()) ||
        (feed.table->writer->table().is_partitioned && is_name_of_parent(name));
    const bool has_successor = std::ranges::any_of(tables_.all_feeds(), [&](const auto* each) {
        return each != &feed && is_followed(*each) && each->noted->note.origin == note.origin;
    });
    const bool has_other_writers = note.other_writers && !note.other_writers->empty();
    const bool drops = options_.mirrors() && !has_other_writers && feed.noted->is_copy &&
                       (note.removed == "dropped" || has_successor);
    if (!is_gone && !drops) {
        auto text = "the source has " + note.removed + " table " + feed.stored.source.text() +
                    ", but " + name.text() +
                    " stays in the target with its rows; run: DROP TABLE " + name.quoted() + ";";
        // The target's views have followed a displaced parent.
        if (options_.mirrors() || (!has_successor && has_displaced_parent(*feed.outline)))
            return text;
        tables_.warn_once(text +
                          " with schema.evolution = \"mirror\", the sink follows such changes");
        return has_successor && options_.alters_tables() ? tree_.detach(name) : "";
    }
    if (!is_gone) {
        auto refused = tree_.detach(name);
        if (refused == "") refused = tree_.drop(feed.table->writer->table());
        if (refused != "") return refused;
    }
    auto done = builder_.parents().release(*feed.outline);
    if (done) done = forget(feed);
    if (!done) return std::unexpected(done.error());
    return "";
}

// Removals come first, because they free names and bounds.
database_result<void> schema_follower::settle_tables(const std::vector<table_feed*>& feeds) {
    for (const bool removes : {true, false}) {
        for (auto* each : feeds) {
            if (each->is_placed || !is_followed(*each)) continue;
            if (each->noted->note.removed.empty() == removes) continue;
            if (!removes && awaits_siblings(*each)) {
                unsettled_.insert(each->stored.topic);
                continue;
            }
            const auto refused = removes ? remove(*each) : place(*each, true);
            if (!refused) return std::unexpected(refused.error());
            each->is_placed = refused->empty();
            if (!each->is_placed) unsettled_.insert(each->stored.topic);
            if (obstacle_.empty()) obstacle_ = *refused;
        }
        auto done = removes ? drop_parents() : database_result<void>();
        if (done && removes) done = restore_parents(feeds);
        if (!done) return done;
    }
    const auto refused = parents_.drop_displaced();
    if (!refused) return std::unexpected(refused.error());
    if (obstacle_.empty()) obstacle_ = *refused;
    return {};
}

// Comes first, because a new partition would otherwise create another parent. place() reports what
// is left.
database_result<void> schema_follower::restore_parents(const std::vector<table_feed*>& feeds) {
    for (auto* each : feeds) {
        if (!is_followed(*each) || each->is_removed()) continue;
        if (auto refused = parents_.restore(*each); !refused)
            return std::unexpected(refused.error());
    }
    return {};
}

// Keeps those that the target refuses to drop for the next attempt.
database_result<void> schema_follower::drop_parents() {
    for (const auto& parent : std::exchange(dropped_parents_, {})) {
        if (!options_.mirrors() || std::ranges::count(dropped_parents_, parent) > 0) continue;
        const bool is_written = std::ranges::any_of(tables_.all_feeds(), [&](const auto* each) {
            return each->table->name == parent && is_followed(*each) &&
                   each->noted->note.removed.empty();
        });
        const auto table = read_target_table(database_.session(), parent);
        if (!table) return std::unexpected(table.error());
        if (!*table || !(*table)->is_partitioned) continue;
        const auto has_leaves = tree_.has_leaves(**table);
        if (!has_leaves) return std::unexpected(has_leaves.error());
        // A partition of it may still wait for its removal.
        if (*has_leaves && !obstacle_.empty()) dropped_parents_.push_back(parent);
        if (*has_leaves || is_written || is_name_of_parent(parent)) continue;
        const auto refused = tree_.drop(**table);
        if (!refused) return std::unexpected(refused.error());
        if (!refused->empty()) dropped_parents_.push_back(parent);
        if (obstacle_.empty()) obstacle_ = *refused;
    }
    return {};
}

bool schema_follower::is_name_of_parent(const target_name& name) const {
    return std::ranges::any_of(tables_.all_feeds(), [&](const table_feed* each) {
        if (!is_followed(*each) || !each->noted->note.removed.empty() || !each->outline->parents)
            return false;
        return std::ranges::any_of(*each->outline->parents, [&](const auto& above) {
            return above.target(options_) == name;
        });
    });
}

database_result<void> schema_follower::settle_parts(const std::vector<table_feed*>& feeds,
                                                    const topic_loads& loads) {
    std::vector<table_feed*> due;
    std::set<table_feed*> failed;
    const auto note = [&](table_feed* feed, const refusal& refused) -> database_result<void> {
        if (!refused) return std::unexpected(refused.error());
        if (!refused->empty()) failed.insert(feed);
        if (obstacle_.empty()) obstacle_ = *refused;
        return {};
    };
    const auto lacks_parts = [&](const table_feed& feed) {
        return !feed.has_parts && is_followed(feed) && feed.noted->note.removed.empty();
    };
    for (auto* each : feeds) {
        if (each->has_parts || each->noted == nullptr || !each->outline) continue;
        const auto restored = constraints_.restore(*each, !loads.loading.empty());
        if (auto done = note(each, restored); !done) return done;
        if (lacks_parts(*each)) due.push_back(each);
    }
    if (!loads.loading.empty()) return {};
    using enum part_builder::stage;
    for (const auto stage : {drop, collate, build, key, name, build_parents, link, link_parents}) {
        // A new primary key may have cost other tables their foreign keys.
        for (auto* each : stage == link ? feeds : std::vector<table_feed*>()) {
            if (lacks_parts(*each) && std::ranges::count(due, each) == 0) due.push_back(each);
        }
        for (auto* each : options_.mirrors() ? due : std::vector<table_feed*>()) {
            if (!part_builder::has_work(*each, stage)) continue;
            each->table->is_outdated = true;
            auto done = tables_.refresh(*each->table);
            if (done && each->table->writer) {
                const auto mirrored = builder_.mirror(*each, stage);
                done = note(each, mirrored);
            }
            if (!done) return done;
            each->table->is_outdated = true;
        }
    }
    for (auto* each : options_.mirrors() ? std::vector<table_feed*>() : due) {
        const auto is_generated = [](const auto& part) {
            return part.kind == part_kind::generated;
        };
        if (!each->outline->parts || std::ranges::none_of(*each->outline->parts, is_generated))
            continue;
        auto done = tables_.refresh(*each->table);
        if (done && each->table->writer) {
            const auto checked = builder_.check_generated(*each);
            done = note(each, checked);
        }
        if (!done) return done;
    }
    for (auto* each : due)
        each->has_parts = !failed.contains(each);
    return {};
}

database_result<void> schema_follower::check_children(const std::vector<table_feed*>& feeds) {
    std::set<std::string> names;
    for (const auto* each : feeds) {
        if (!is_followed(*each) || !each->outline->parents) continue;
        names.insert(each->table->name.quoted());
        for (const auto& parent : *each->outline->parents)
            names.insert(parent.target(options_).quoted());
    }
    auto found = tree_.find_foreign_rows(names);
    if (!found) return std::unexpected(found.error());
    obstacle_ = std::move(*found);
    return {};
}

bool schema_follower::is_due() const {
    return failing_since_ms_ != 0 && base::steady_ms() >= retry_at_ms_;
}

database_result<void> schema_follower::settle(const topic_loads& loads) {
    const bool has_ended_load = std::exchange(is_loading_, !loads.loading.empty()) && !is_loading_;
    if (!std::exchange(has_work_, false) && !has_ended_load && !is_due()) return {};
    const auto began_ms = base::steady_ms();
    const auto feeds = tables_.all_feeds();
    database_result<void> done;
    for (auto* each : feeds) {
        if (done) done = tables_.drop_unused_columns(*each);
    }
    // A table may fit its parent only after the parts of both have changed.
    for (int pass = 0; done && pass < 2; ++pass) {
        obstacle_.clear();
        unsettled_.clear();
        done = settle_tables(feeds);
        const bool has_table_obstacle = !obstacle_.empty();
        if (done) done = settle_parts(feeds, loads);
        if (!has_table_obstacle || is_loading_) break;
    }
    if (done && options_.mirrors() && options_.deletes && obstacle_.empty() && !is_loading_)
        done = check_children(feeds);
    if (!done) return done;
    for (auto* each : feeds)
        each->is_replaying = false;
    const auto now_ms = base::steady_ms();
    if (obstacle_.empty() || failing_since_ms_ == 0)
        failing_since_ms_ = obstacle_.empty() ? 0 : now_ms;
    retry_at_ms_ = now_ms + std::max(retry_ms_min, retry_pause_factor * (now_ms - began_ms));
    // The attempt that makes it a problem must not wait for a long pause.
    if (const auto due_ms = failing_since_ms_ + obstacle_grace_ms; now_ms < due_ms)
        retry_at_ms_ = std::min(retry_at_ms_, due_ms);
    tables_.notes().set_obstacle(now_ms - failing_since_ms_ < obstacle_grace_ms ? "" : obstacle_);
    return {};
}

}  // namespace weir::connectors::postgres
