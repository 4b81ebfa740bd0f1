#include "connectors/postgres/sink/parent_parts.hpp"

#include <algorithm>
#include <ranges>

#include "base/text/lists.hpp"
#include "connectors/postgres/database/table_parts.hpp"
#include "connectors/postgres/sink/part_sql.hpp"

namespace weir::connectors::postgres {
namespace {

const outline_parent* partitioned_parent(const table_outline& outline, std::uint32_t id) {
    if (!outline.parents) return nullptr;
    const auto found = std::ranges::find(*outline.parents, id, &outline_parent::id);
    return found == outline.parents->end() || found->partitioning.empty() ? nullptr : &*found;
}

// The outline's part that has the same origin; null if there is none.
const table_part* counterpart(const table_outline& outline, const table_part& part) {
    if (!outline.parts) return nullptr;
    const auto found = std::ranges::find_if(*outline.parts, [&](const table_part& each) {
        return each.kind == part.kind && each.origin == part.origin;
    });
    return found == outline.parts->end() ? nullptr : &*found;
}

}  // namespace

std::vector<const table_outline*> parent_parts::partitions_of(std::uint32_t parent) const {
    std::vector<const table_outline*> out;
    for (const auto* each : tables_.all_feeds()) {
        if (!each->outline || partitioned_parent(*each->outline, parent) == nullptr) continue;
        if (each->noted == nullptr || (!each->noted->has_left && each->noted->note.removed.empty()))
            out.push_back(&*each->outline);
    }
    return out;
}

// Nothing unless all partitions have it, since one definition may be ahead of another's rows.
std::optional<table_part> parent_parts::common_part(const table_part& part) const {
    auto out = part;
    out.name = part.origin->name;
    for (const auto* each : partitions_of(part.origin->table_id)) {
        const auto* same = counterpart(*each, part);
        if (same == nullptr) return std::nullopt;
        if (is_validated(*same, out)) out.sql = same->sql;
    }
    return out;
}

// Without a partition that has the part, the sink would not learn when the source drops it.
database_result<void> parent_parts::release(const table_outline& former) {
    if (!options_.mirrors() || !options_.names_parents() || !former.parts) return {};
    // Foreign keys come last among the parts, and must go before the indexes that they need.
    for (auto part : std::views::reverse(*former.parts)) {
        const auto* parent =
            part.origin ? partitioned_parent(former, part.origin->table_id) : nullptr;
        if (parent == nullptr) continue;
        const auto has_part = [&](const auto* each) {
            return !each->parts || counterpart(*each, part);
        };
        if (std::ranges::any_of(partitions_of(part.origin->table_id), has_part)) continue;
        part.name = part.origin->name;
        if (auto done = drop(part, *parent); !done) return done;
    }
    return {};
}

// Does nothing if another table has taken the name of the parent or of the part.
database_result<void> parent_parts::drop(const table_part& part, const outline_parent& parent) {
    const auto is_successor = [&](const outline_parent& each) {
        return each.name == parent.name && each.id != parent.id;
    };
    for (const auto* each : tables_.all_feeds()) {
        if (each->outline && each->outline->parents &&
            std::ranges::any_of(*each->outline->parents, is_successor))
            return {};
    }
    const auto table = read_target_table(database_.session(), parent.target(options_));
    if (!table) return std::unexpected(table.error());
    if (!*table || !(*table)->is_partitioned) return {};
    const auto stored = read_parts(database_.session(), (*table)->id);
    if (!stored) return std::unexpected(stored.error());
    if (part_named(*stored, part.label()) == nullptr) return {};
    const auto refused = try_change(database_, drop_statement(part, (*table)->name), host_);
    if (!refused) return std::unexpected(refused.error());
    if (!refused->empty()) host_.warn(*refused);
    return {};
}

refusal parent_parts::build_one(const table_feed& feed, const table_part& part,
                                const std::vector<table_part>& stored) {
    const auto* parent = partitioned_parent(*feed.outline, part.origin->table_id);
    if (parent == nullptr || !is_legal_name(part.origin->name) || !is_sql_clause(part.sql))
        return "";
    const auto name = parent->target(options_);
    const auto is_of_parent = [&](const table_part& each) {
        return each.kind == part.kind && each.origin &&
               target_name{each.origin->schema, each.origin->table} == name;
    };
    const auto is_built = [&](const table_part& each) {
        return is_of_parent(each) && each.origin->name == part.origin->name;
    };
    // If the partition lacks the part, that has been reported.
    const auto* own = part_named(stored, part.label());
    if (own == nullptr || std::ranges::any_of(stored, is_built)) return "";
    auto common = common_part(part);
    if (!common) return "";
    if (is_of_parent(*own)) {
        common->name = own->origin->name;
        return try_change(database_, rename_statement(*common, name, part.origin->name), host_);
    }
    const auto is_below = database_.session().query(
        "SELECT FROM pg_partition_ancestors($1::oid) WHERE relid = to_regclass($2)",
        {std::to_string(feed.table->writer->table().id), name.quoted()});
    if (!is_below) return std::unexpected(is_below.error());
    return is_below->empty() ? ""
                             : try_change(database_, add_statement(*common, name.quoted()), host_);
}

refusal parent_parts::require_columns(const table_feed& feed) {
    if (!feed.outline->parents || feed.outline->parents->empty()) return "";
    const auto& root = feed.outline->parents->back();
    const auto table = read_target_table(database_.session(), root.target(options_));
    if (!table) return std::unexpected(table.error());
    if (!*table || !(*table)->is_partitioned) return "";
    std::vector<std::string> changes;
    for (const auto& each : feed.outline->columns) {
        const auto index = (*table)->index_of(options_.stored_name(each.name));
        if (!each.is_required_in_root || !index || (*table)->columns[*index].is_required) continue;
        const auto is_required = [&](const table_outline* partition) {
            const auto* same = partition->find(each.name);
            return same != nullptr && same->is_required_in_root;
        };
        if (options_.writes(feed.stored.topic, each.name) &&
            std::ranges::all_of(partitions_of(static_cast<std::uint32_t>(root.id)), is_required))
            changes.push_back("ALTER COLUMN " + (*table)->columns[*index].quoted + " SET NOT NULL");
    }
    if (changes.empty()) return "";
    return try_change(database_,
                      "ALTER TABLE " + (*table)->name.quoted() + " " + base::join(changes, ", "),
                      host_);
}

refusal parent_parts::build(const table_feed& feed, bool builds_links) {
    const auto& table = feed.table->writer->table();
    if (table.root.empty() || !options_.names_parents()) return "";
    const auto stored = read_parts(database_.session(), table.id);
    if (!stored) return std::unexpected(stored.error());
    auto out = builds_links ? "" : require_columns(feed);
    for (const auto& each : *feed.outline->parts) {
        if (!out || !each.origin || builds_links != (each.kind == part_kind::foreign_key)) continue;
        if (auto refused = build_one(feed, each, *stored); !refused || out->empty())
            out = std::move(refused);
    }
    return out;
}

}  // namespace weir::connectors::postgres
