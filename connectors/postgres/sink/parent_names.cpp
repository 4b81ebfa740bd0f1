#include "connectors/postgres/sink/parent_names.hpp"

#include <algorithm>

namespace weir::connectors::postgres {
namespace {

constexpr std::string_view displaced_prefix = "weir_displaced_";

outline_parent displaced(outline_parent parent) {
    parent.name.table = std::string(displaced_prefix) + std::to_string(parent.id);
    return parent;
}

bool has_same_columns(const table_outline& one, const table_outline& other) {
    return one.columns.size() == other.columns.size() &&
           std::ranges::all_of(one.columns, [&](const outline_column& each) {
               const auto* same = other.find(each.name);
               return same != nullptr && same->has_type_of(each);
           });
}

}  // namespace

bool has_displaced_parent(const table_outline& outline) {
    return std::ranges::any_of(outline.known_parents(), [](const outline_parent& each) {
        return each.name == displaced(each).name;
    });
}

// The tables of the same source with such a partitioned parent in their stored definitions.
database_result<parent_names::partitions> parent_names::find(const definition& now,
                                                             const parent_filter& matches) {
    partitions out;
    const auto server = now.origin.substr(0, now.origin.find('/') + 1);
    for (auto* each : tables_.all_feeds()) {
        if (!each->outline) continue;
        const auto parents = each->outline->known_parents();
        const auto found = std::ranges::find_if(parents, matches);
        if (found == parents.end() || found->partitioning.empty()) continue;
        if (auto done = tables_.find_note(*each); !done) return std::unexpected(done.error());
        const auto& note = each->noted->note;
        if (note.has_several_writers || tables_.is_shared(*each)) continue;
        // A reset of the source changes the origin, but not the OIDs.
        const bool is_same_table = each == &now.feed && each->outline->id == now.outline.id;
        if (is_same_table || (!server.empty() && note.origin.starts_with(server)))
            out.push_back({each, static_cast<std::size_t>(found - parents.begin())});
    }
    return out;
}

database_result<bool> parent_names::is_attached(const partition& table) {
    const auto above = tree_.ancestors_of(table.feed->table->name, table.level + 1);
    if (!above) return std::unexpected(above.error());
    return above->size() > table.level && above->back() == table.parent().target(options_);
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
    // Its partitions may have lost their names too.
    const auto found = database_.session().query_prepared(
        "SELECT FROM pg_class WHERE relname = $1 AND relkind = 'p' AND relnamespace = "
        "(SELECT oid FROM pg_namespace WHERE nspname = $2)",
        {displaced(parent).target(options_).table, parent.target(options_).schema});
    if (!found) return std::unexpected(found.error());
    return found->empty() ? std::nullopt : std::optional(displaced(parent));
}

refusal parent_names::detach(const partition& table) {
    table.feed->is_placed = false;
    table.feed->table->is_outdated = true;
    const auto is_below = is_attached(table);
    if (!is_below) return std::unexpected(is_below.error());
    if (!*is_below) return "";
    const auto parents = table.feed->outline->known_parents();
    return tree_.detach(table.level == 0 ? table.feed->table->name
                                         : parents[table.level - 1].target(options_));
}

refusal parent_names::rename(const definition& now, const outline_parent& former,
                             const target_name& name) {
    auto renamed = former;
    renamed.name = name;
    const auto taken = read_target_table(database_.session(), renamed.target(options_));
    if (!taken) return std::unexpected(taken.error());
    if (*taken) return "";
    auto tables = find(now, [&](const outline_parent& each) { return each.name == former.name; });
    if (!tables) return std::unexpected(tables.error());
    // The partitions of a successor, which has shared the table, keep its name.
    for (const auto& each : *tables) {
        if (each.parent().id == former.id || !each.feed->noted->note.removed.empty()) continue;
        if (auto refused = detach(each); refused != "") return refused;
    }
    auto refused =
        rename_table(database_, {former.target(options_), renamed.target(options_)}, host_);
    if (refused != "") return refused;
    for (const auto& each : *tables) {
        if (each.parent().id != former.id && each.feed->noted->note.removed.empty()) continue;
        each.feed->table->is_outdated = true;
        auto done = tables_.redefine(
            *each.feed, with_renamed_parent(each.feed->stored.definition, each.level, name));
        if (!done) return std::unexpected(done.error());
    }
    return "";
}

// Displaces another parent that has the name, unless a new parent can use that table as it is.
refusal parent_names::make_room(const definition& now, const outline_parent& parent) {
    auto rivals = find(now, [&](const outline_parent& each) {
        return each.name == parent.name && each.id != parent.id;
    });
    if (!rivals || rivals->empty()) return rivals ? refusal("") : std::unexpected(rivals.error());
    const auto own = find(now, [&](const outline_parent& each) { return each.id == parent.id; });
    if (!own) return std::unexpected(own.error());
    const bool shares_table = std::ranges::any_of(
        *own, [&](const partition& each) { return each.parent().name == parent.name; });
    const bool is_new = shares_table || own->empty();
    for (const auto& each : *rivals) {
        const auto& noted = *each.feed->noted;
        if (shares_table && (noted.has_left || !noted.note.removed.empty())) continue;
        if (is_new && has_same_columns(*each.feed->outline, now.outline)) continue;
        const auto is_below = is_attached(each);
        if (!is_below) return std::unexpected(is_below.error());
        const auto rival = each.parent();
        if (*is_below) return rename(now, rival, displaced(rival).name);
    }
    return "";
}

refusal parent_names::follow(const definition& now) {
    if (!now.outline.parents || !options_.alters_tables() || !options_.names_parents()) return "";
    for (const auto& each : *now.outline.parents) {
        // A parent by inheritance is renamed by its own definition.
        if (each.partitioning.empty()) continue;
        // Without an order, this definition may be the older one.
        auto refused = now.outline.is_ordered ? make_room(now, each) : "";
        if (refused != "") return refused;
        const auto former = present_name(now, each);
        if (!former) return std::unexpected(former.error());
        if (*former) refused = rename(now, **former, each.name);
        if (refused != "") return refused;
    }
    return "";
}

refusal parent_names::drop_displaced() {
    if (!options_.alters_tables()) return "";
    const auto found = database_.session().query_prepared(
        "SELECT nspname, relname FROM pg_partitioned_table JOIN pg_class c ON c.oid = partrelid "
        "JOIN pg_namespace n ON n.oid = relnamespace WHERE strpos(relname, $1) > 0 AND "
        "pg_has_role(relowner, 'USAGE')",
        {std::string(displaced_prefix)});
    if (!found) return std::unexpected(found.error());
    for (const auto& row : *found) {
        const auto table =
            read_target_table(database_.session(), {row.string("nspname"), row.string("relname")});
        if (!table) return std::unexpected(table.error());
        const auto has_leaves = *table ? tree_.has_leaves(**table) : true;
        if (!has_leaves) return std::unexpected(has_leaves.error());
        if (auto refused = *has_leaves ? "" : tree_.drop(**table); refused != "") return refused;
    }
    return "";
}

}  // namespace weir::connectors::postgres
