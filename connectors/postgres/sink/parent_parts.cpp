#include "connectors/postgres/sink/parent_parts.hpp"

#include <algorithm>

#include "connectors/postgres/database/table_parts.hpp"
#include "connectors/postgres/sink/part_sql.hpp"

namespace weir::connectors::postgres {
namespace {

const outline_parent* partitioned_parent(const table_outline& outline, std::uint32_t id) {
    if (!outline.parents) return nullptr;
    const auto found = std::ranges::find(*outline.parents, id, &outline_parent::id);
    return found == outline.parents->end() || found->partitioning.empty() ? nullptr : &*found;
}

bool inherits(const table_outline& outline, part_kind kind, const part_origin& origin) {
    return outline.parts && std::ranges::any_of(*outline.parts, [&](const table_part& each) {
               return each.kind == kind && each.origin == origin;
           });
}

}  // namespace

// The definition of one partition may be ahead of the rows of another.
bool parent_parts::do_all_partitions_have(const table_part& part) const {
    return std::ranges::all_of(tables_.all_feeds(), [&](const table_feed* each) {
        if (!each->outline || !partitioned_parent(*each->outline, part.origin->table_id))
            return true;
        const bool is_current =
            each->noted != nullptr && !each->noted->has_left && each->noted->note.removed.empty();
        return !is_current || inherits(*each->outline, part.kind, *part.origin);
    });
}

refusal parent_parts::build_one(const table_feed& feed, const table_part& part,
                                const std::vector<table_part>& stored) {
    const auto* parent = partitioned_parent(*feed.outline, part.origin->table_id);
    if (parent == nullptr || !is_legal_name(part.origin->name) || !is_sql_clause(part.sql))
        return "";
    const auto name = options_.target_of({"", parent->name.schema, parent->name.table});
    const auto is_of_parent = [&](const table_part& each) {
        return each.kind == part.kind && each.origin &&
               target_name{each.origin->schema, each.origin->table} == name;
    };
    const auto is_built = [&](const table_part& each) {
        return is_of_parent(each) && each.origin->name == part.origin->name;
    };
    // If the partition lacks the part, that has been reported.
    const auto* own = part_named(stored, part.label());
    if (own == nullptr || std::ranges::any_of(stored, is_built) || !do_all_partitions_have(part))
        return "";
    auto of_parent = part;
    if (is_of_parent(*own)) {
        of_parent.name = own->origin->name;
        return try_change(database_, rename_statement(of_parent, name, part.origin->name), host_);
    }
    const auto is_below = database_.session().query(
        "SELECT FROM pg_partition_ancestors($1::oid) WHERE relid = to_regclass($2)",
        {std::to_string(feed.table->writer->table().id), name.quoted()});
    if (!is_below) return std::unexpected(is_below.error());
    of_parent.name = part.origin->name;
    return is_below->empty()
               ? ""
               : try_change(database_, add_statement(of_parent, name.quoted()), host_);
}

refusal parent_parts::build(const table_feed& feed, bool builds_links) {
    const auto& table = feed.table->writer->table();
    if (table.root.empty() || !options_.names_parents()) return "";
    auto stored = read_table_parts(database_.session(), {table.id});
    if (!stored) return std::unexpected(stored.error());
    refusal out = "";
    for (const auto& each : *feed.outline->parts) {
        if (!out || !each.origin || builds_links != (each.kind == part_kind::foreign_key)) continue;
        if (auto refused = build_one(feed, each, (*stored)[table.id]); !refused || out->empty())
            out = std::move(refused);
    }
    return out;
}

}  // namespace weir::connectors::postgres
