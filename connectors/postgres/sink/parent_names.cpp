#include "connectors/postgres/sink/parent_names.hpp"

#include <algorithm>

namespace weir::connectors::postgres {
namespace {

constexpr std::string_view displaced_prefix = "weir_displaced_";

outline_parent displaced(outline_parent parent, const target_name& wanted) {
    parent.wanted_name = wanted;
    parent.name.table = std::string(displaced_prefix) + std::to_string(parent.id);
    return parent;
}

// `full` changes the types of a parent that it uses again.
bool follows_types(const sink_options& options) {
    return options.evolution == evolution_mode::full;
}

// Whether a new parent can continue in the copy of a dropped one, with its views and grants.
bool can_succeed(const outline_change& change, const sink_options& options) {
    if (follows_types(options)) return true;
    const auto is_kept = [&](const auto& each) { return change.now.find(each.name) != nullptr; };
    return !has_other_types(change.before, change.now) &&
           (!options.mirrors() || std::ranges::all_of(change.before.columns, is_kept));
}

}  // namespace

bool has_displaced_parent(const table_outline& outline) {
    return std::ranges::any_of(outline.known_parents(), [](const outline_parent& each) {
        return each.wanted_name.has_value();
    });
}

// The tables of the same source with such a partitioned parent in their stored definitions.
database_result<parent_names::partitions> parent_names::find(const definition& now,
                                                             const parent_filter& matches) {
    partitions out;
    for (auto* each : tables_.all_feeds()) {
        if (!each->outline) continue;
        const auto parents = each->outline->known_parents();
        const auto found = std::ranges::find_if(parents, matches);
        if (found == parents.end() || found->partitioning.empty()) continue;
        if (auto done = tables_.find_note(*each); !done) return std::unexpected(done.error());
        if (each->noted->note.has_several_writers || tables_.is_shared(*each)) continue;
        // A reset of the source changes the origin, but not the OIDs.
        const bool is_same_table = each == &now.feed && each->outline->id == now.outline.id;
        // Without an order, the definitions of other tables may be the newer ones.
        const bool is_relative =
            now.outline.is_ordered && !now.server.empty() && each->outline->server == now.server;
        if (is_same_table || is_relative)
            out.push_back({each, static_cast<std::size_t>(found - parents.begin())});
    }
    return out;
}

database_result<bool> parent_names::is_attached(const partition& table) {
    const auto above = tree_.ancestors_of(table.feed->table->name, table.level + 1);
    if (!above) return std::unexpected(above.error());
    return above->size() > table.level && above->back() == table.parent().target(options_);
}

// Whether the target may be newer than the parent's definitions, as after a reset or a restore. A
// new partition in a backlog is replayed too, but its siblings are not.
bool parent_names::is_replayed(const definition& now, const outline_parent& parent) {
    return now.feed.is_replaying && std::ranges::all_of(tables_.all_feeds(), [&](const auto* each) {
               return !each->outline || each->noted == nullptr || each->noted->began_empty ||
                      std::ranges::count(each->outline->known_parents(), parent.id,
                                         &outline_parent::id) == 0;
           });
}

// In a replay, the table with the parent's name may be the copy of a later parent.
database_result<bool> parent_names::has_later_partitions(const definition& now,
                                                         const outline_parent& parent) {
    if (!is_replayed(now, parent)) return false;
    const auto family = tree_.family_of(parent.target(options_).quoted());
    if (!family) return std::unexpected(family.error());
    std::set<std::string> known;
    for (const auto* each : tables_.all_feeds()) {
        if (!each->outline) continue;
        const auto parents = each->outline->known_parents();
        if (!each->has_definition &&
            std::ranges::count(parents, parent.id, &outline_parent::id) == 0)
            continue;
        known.insert(each->table->name.quoted());
        for (const auto& above : parents)
            known.insert(above.target(options_).quoted());
    }
    return std::ranges::any_of(*family,
                               [&](const auto& each) { return !known.contains(each.quoted()); });
}

// Nothing if the target does not have the parent under another name.
database_result<std::optional<outline_parent>> parent_names::present_name(
    const definition& now, const outline_parent& parent) {
    const auto outdated = find(now, [&](const outline_parent& each) {
        return each.id == parent.id && each.target(options_) != parent.target(options_);
    });
    if (!outdated) return std::unexpected(outdated.error());
    for (const auto& each : *outdated) {
        const auto is_below = is_attached(each);
        if (!is_below) return std::unexpected(is_below.error());
        if (*is_below) return each.parent();
    }
    // Other tables may have taken the names of all its partitions too.
    auto aside = displaced(parent, parent.name);
    const auto version = read_table_version(database_.session(), aside.target(options_));
    if (!version) return std::unexpected(version.error());
    return version->empty() ? std::nullopt : std::optional(std::move(aside));
}

refusal parent_names::rename(const definition& now, const name_change& change) {
    const auto tables =
        find(now, [&](const outline_parent& each) { return each.name == change.from.name; });
    if (!tables) return std::unexpected(tables.error());
    const std::array names = {change.from.target(options_), change.to.target(options_)};
    if (auto refused = names[0] == names[1] ? "" : rename_table(database_, names, host_);
        refused != "")
        return refused;
    for (const auto& each : *tables) {
        // The kept partitions of a dropped predecessor move along.
        if (each.parent().id != change.from.id && !each.feed->is_removed()) continue;
        auto done = tables_.redefine(
            *each.feed, with_renamed_parent(each.feed->stored.definition, each.level, change.to));
        if (!done) return std::unexpected(done.error());
    }
    const auto family = tree_.family_of(names[1].quoted());
    if (!family) return std::unexpected(family.error());
    std::set<std::string> below;
    for (const auto& each : *family)
        below.insert(each.quoted());
    for (auto* each : tables_.all_feeds()) {
        if (!below.contains(each->table->name.quoted())) continue;
        each->is_placed = false;
        each->table->is_outdated = true;
    }
    return "";
}

// Whether a definition that is still in force has the partitioned table below `parent`.
bool parent_names::is_defined_below(std::int64_t id, const target_name& parent) {
    const auto is_link = [&](const outline_parent& below, const outline_parent& above) {
        return below.id == id && above.target(options_) == parent;
    };
    return std::ranges::any_of(tables_.all_feeds(), [&](const table_feed* each) {
        if (!each->outline || each->is_removed()) return false;
        const auto chain = each->outline->known_parents();
        return std::ranges::adjacent_find(chain, is_link) != chain.end();
    });
}

database_result<std::optional<target_name>> parent_names::find_misplaced(const table_feed& feed) {
    if (!options_.alters_tables() || !options_.names_parents()) return std::nullopt;
    const auto parents = feed.outline->known_parents();
    if (parents.empty() || parents.front().bound.empty()) return std::nullopt;
    for (std::size_t level = 0; level <= parents.size(); ++level) {
        auto child = level == 0 ? feed.table->name : parents[level - 1].target(options_);
        const auto above = tree_.ancestors_of(child, 1);
        if (!above) return std::unexpected(above.error());
        const bool is_root = level == parents.size();
        if (above->empty() || (!is_root && above->front() == parents[level].target(options_)))
            continue;
        // A mirror forgets a parent with its last partition. Any other may be the user's.
        const bool is_strict = options_.mirrors() && level > 0 && !is_root;
        if (!is_strict && !tables_.is_parent(above->front())) break;
        // This definition may be the outdated one, of a table that is no longer captured.
        if (level > 0 && is_defined_below(parents[level - 1].id, above->front())) break;
        if (level > 0) return child;
        // The user may have left out a level of the source's tree.
        const auto direct = read_table_version(database_.session(), parents[0].target(options_));
        if (!direct) return std::unexpected(direct.error());
        const auto is_own = [&](const auto& each) {
            return each.target(options_) == above->front();
        };
        if (direct->empty() && std::ranges::any_of(parents, is_own)) break;
        return child;
    }
    return std::nullopt;
}

// Displaces the parent of the first of the tables that is attached to it.
database_result<void> parent_names::displace(const definition& now, const partitions& tables) {
    for (const auto& each : tables) {
        const auto is_below = is_attached(each);
        if (!is_below) return std::unexpected(is_below.error());
        if (!*is_below) continue;
        const auto& parent = each.parent();
        const auto is_later = has_later_partitions(now, parent);
        if (!is_later) return std::unexpected(is_later.error());
        if (*is_later) break;
        return as_obstacle(rename(now, {parent, displaced(parent, parent.name)}));
    }
    return {};
}

database_result<void> parent_names::free_name(const definition& now) {
    if (auto done = as_obstacle(displace_abandoned()); !done) return done;
    const auto rivals = find(now, [&](const outline_parent& each) {
        return each.name == now.feed.stored.source && each.id != now.outline.id;
    });
    return rivals ? displace(now, *rivals) : std::unexpected(rivals.error());
}

// `has_table`: the target has the parent under another name.
database_result<void> parent_names::make_room(const definition& now, const outline_parent& parent,
                                              bool has_table) {
    auto rivals = find(now, [&](const outline_parent& each) { return each.name == parent.name; });
    if (!rivals) return std::unexpected(rivals.error());
    const auto is_own = [&](const partition& each) { return each.parent().id == parent.id; };
    if (!has_table && std::ranges::any_of(*rivals, is_own)) return {};
    std::erase_if(*rivals, [&](const partition& each) {
        if (is_own(each) || has_table) return is_own(each);
        // After a reset, the stored definition is the later one.
        if (each.feed->noted->began_empty && !each.feed->has_definition)
            return follows_types(options_) || !has_other_types(*each.feed->outline, now.outline);
        return std::ranges::count(now.outline.dropped_parents, each.parent().id) > 0 &&
               can_succeed({*each.feed->outline, now.outline}, options_);
    });
    return displace(now, *rivals);
}

database_result<parent_names::outcome> parent_names::take_name(const definition& now,
                                                               const name_change& change) {
    const auto taken = read_target_table(database_.session(), change.to.target(options_));
    if (!taken) return std::unexpected(taken.error());
    const auto is_later = has_later_partitions(now, change.from);
    if (!is_later) return std::unexpected(is_later.error());
    const bool has_newer_parent =
        *taken && (*taken)->is_partitioned && is_replayed(now, change.from);
    if (*is_later || has_newer_parent) return outcome::abandoned;
    // The name of a parent is from today's catalog, so the table itself may still have it.
    const bool is_free = !*taken && change.to.name != now.feed.stored.source;
    const auto refused = is_free ? rename(now, change) : "";
    if (!refused) return std::unexpected(refused.error());
    if (is_free && refused->empty()) return outcome::renamed;
    if (now.outline.is_ordered) return outcome::waits;
    if (is_free) return obstacle(*refused);
    if (*taken && !(*taken)->is_table)
        return obstacle("the source has renamed the partitioned table " + change.from.name.text() +
                        "; rename or drop " + (*taken)->name.text() + ", which has its new name");
    return outcome::abandoned;
}

database_result<void> parent_names::follow(const definition& now, std::string& text) {
    if (!now.outline.parents || !options_.alters_tables() || !options_.names_parents()) return {};
    for (std::size_t level = 0; level < now.outline.parents->size(); ++level) {
        const auto parent = (*now.outline.parents)[level];
        // A parent by inheritance is renamed by its own definition.
        if (parent.partitioning.empty()) continue;
        const auto former = present_name(now, parent);
        if (!former) return std::unexpected(former.error());
        if (auto done = make_room(now, parent, former->has_value()); !done) return done;
        if (!*former) continue;
        const auto result = take_name(now, {**former, parent});
        if (!result) return std::unexpected(result.error());
        if (result == outcome::abandoned) abandoned_.push_back(**former);
        if (result != outcome::waits) continue;
        const auto aside = displaced(**former, parent.name);
        text = with_renamed_parent(text, level, aside);
        if (auto done = as_obstacle(rename(now, {**former, aside})); !done) return done;
    }
    return {};
}

refusal parent_names::restore(table_feed& feed) {
    for (std::size_t level = 0; level < feed.outline->known_parents().size(); ++level) {
        name_change change = {.from = feed.outline->known_parents()[level], .to = {}};
        if (!change.from.wanted_name) continue;
        change.to = {.id = change.from.id, .name = *change.from.wanted_name};
        const auto name = change.to.target(options_);
        const auto version = read_table_version(database_.session(), name);
        if (!version) return std::unexpected(version.error());
        if (!version->empty())
            return "the copy of the partitioned table " + change.to.name.text() + " is named " +
                   change.from.target(options_).text() +
                   ", because another table has its name; unless the source has renamed or "
                   "dropped one of the two, rename or drop " +
                   name.text();
        const auto outline = *feed.outline;
        auto refused = rename({feed, outline, outline.server}, change);
        if (refused != "") return refused;
    }
    return "";
}

refusal parent_names::displace_abandoned() {
    for (; !abandoned_.empty(); abandoned_.pop_back()) {
        auto parent = abandoned_.back();
        const auto name = parent.target(options_);
        if (tables_.is_parent(name)) continue;
        const auto table = read_target_table(database_.session(), name);
        if (!table) return std::unexpected(table.error());
        const auto has_leaves =
            *table && (*table)->is_partitioned ? tree_.has_leaves(**table) : true;
        if (!has_leaves) return std::unexpected(has_leaves.error());
        if (*has_leaves) continue;
        abandoned_schemas_.insert(name.schema);
        // Not named after the source's OID, because the parent's copy is now another table.
        parent.name.table = std::string(displaced_prefix) + "copy_" + std::to_string((*table)->id);
        if (auto refused = rename_table(database_, {name, parent.target(options_)}, host_);
            refused != "")
            return refused;
    }
    return "";
}

refusal parent_names::drop_displaced() {
    if (!options_.alters_tables()) return "";
    if (auto refused = displace_abandoned(); refused != "") return refused;
    const auto found = database_.session().query_prepared(
        "SELECT nspname, relname FROM pg_partitioned_table JOIN pg_class c ON c.oid = partrelid "
        "JOIN pg_namespace n ON n.oid = relnamespace WHERE strpos(relname, $1) > 0 AND "
        "pg_has_role(relowner, 'USAGE')",
        {std::string(displaced_prefix)});
    if (!found) return std::unexpected(found.error());
    for (const auto& row : *found) {
        const target_name name = {row.string("nspname"), row.string("relname")};
        const auto is_own = [&](const table_feed* each) {
            const auto is_near = [&](const auto& above) {
                return above.target(options_).schema == name.schema;
            };
            return each->table->name.schema == name.schema ||
                   (each->outline && std::ranges::any_of(each->outline->known_parents(), is_near));
        };
        if (!abandoned_schemas_.contains(name.schema) &&
            std::ranges::none_of(tables_.all_feeds(), is_own))
            continue;
        const auto table = read_target_table(database_.session(), name);
        if (!table) return std::unexpected(table.error());
        const auto has_leaves = *table ? tree_.has_leaves(**table) : true;
        if (!has_leaves) return std::unexpected(has_leaves.error());
        if (*has_leaves) continue;
        if (!options_.mirrors())
            return "the source has replaced a partitioned table, whose copy is now empty; run: "
                   "DROP TABLE " +
                   name.quoted() + ";";
        if (auto refused = tree_.drop(**table); refused != "") return refused;
    }
    return "";
}

}  // namespace weir::connectors::postgres
