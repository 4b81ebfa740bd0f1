#include "connectors/postgres/source/exact/partition_family.hpp"

#include <algorithm>
#include <ranges>

#include "connectors/postgres/source/exact/column_numbers.hpp"

namespace weir::connectors::postgres {
namespace {

// Limits the work for each of many new partitions. A wrong answer only delays one.
constexpr std::size_t compared_siblings_max = 8;

}  // namespace

const table_facts::ancestor* partition_root(const table_definition& table) {
    if (!table.parents || table.parents->empty()) return nullptr;
    return table.parents->back().partitioning.empty() ? nullptr : &table.parents->back();
}

std::optional<std::size_t> parents_below_new_link(const table_layout& layout,
                                                  const partition_links& now) {
    const auto [before, after] = std::ranges::mismatch(layout.links, now);
    if (before == layout.links.end() || after == now.end()) return std::nullopt;
    return after - now.begin();
}

partition_family::partition_family(const table_definition& partition, sql_session& catalogue)
    : partition_(partition), catalogue_(catalogue), root_(partition_root(partition)->id) {
    adopt_layout(own_, partition);
}

void partition_family::add(const std::string& name, table_layout& layout) {
    if (layout.id != own_.id && !layout.schema.empty() &&
        std::ranges::count(layout.parents, root_) > 0)
        siblings_[layout.id] = {&name, &layout};
}

database_result<std::vector<detached_table>> partition_family::find_detached() {
    std::vector<detached_table> out;
    std::vector<oid> ids;
    for (const auto& [id, each] : siblings_) {
        // The first definition with these columns has listed them.
        if (each.layout->types == own_.types && each.layout->columns == own_.columns) return out;
        ids.push_back(id);
    }
    if (ids.empty()) return out;
    const auto places = read_places(catalogue_, ids);
    if (!places) return std::unexpected(places.error());
    for (const auto& [id, now] : *places) {
        auto& layout = *siblings_[id].layout;
        auto& parents = layout.parents;
        // Its next definition lets a sink see whether the change has applied to it too.
        layout.checksum.clear();
        const auto relinked = parents_below_new_link(layout, now.links);
        if (!relinked && std::ranges::count(now.parents, root_) > 0) continue;
        parents.erase(std::ranges::mismatch(parents, now.parents).in1, parents.end());
        if (relinked && *relinked < parents.size()) parents.resize(*relinked);
        out.push_back({id, parents.size()});
    }
    return out;
}

database_result<partition_family::state> partition_family::compare() const {
    // After a survey, the order of the columns may be all that differs.
    const auto may_be_current = [&](const table_layout& each) {
        return !partition_.is_streamed ||
               (each.types == own_.types &&
                std::ranges::equal(each.columns, own_.columns, {}, &numbered_column::name,
                                   &numbered_column::name));
    };
    // The newest are the least likely to be gone, so they usually give the answer.
    for (const auto count : {compared_siblings_max, siblings_.size()}) {
        std::vector<oid> ids;
        for (const auto& [id, each] : std::views::reverse(siblings_)) {
            if (ids.size() < count) ids.push_back(id);
        }
        if (ids.empty()) break;
        const auto places = read_places(catalogue_, ids);
        if (!places) return std::unexpected(places.error());
        bool is_any_below = false;
        for (const auto& [id, now] : *places) {
            if (std::ranges::count(now.parents, root_) == 0) continue;
            is_any_below = true;
            const auto& layout = *siblings_.at(id).layout;
            const auto is_alive = [&](const numbered_column& each) {
                return number_of_column(now.columns, each.name) == each.number;
            };
            if (may_be_current(layout) && std::ranges::all_of(layout.columns, is_alive))
                return state::current;
        }
        if (is_any_below) return state::behind;
    }
    return state::empty;
}

database_result<std::vector<detached_table>> find_former_children(
    sql_session& catalogue, const std::map<oid, table_layout*>& children) {
    const auto ids = std::views::keys(children);
    const auto found = catalogue.query(
        "SELECT oid, ARRAY(SELECT inhparent FROM pg_inherits WHERE inhrelid = c.oid) AS parents "
        "FROM pg_class c WHERE oid = ANY ($1::oid[])",
        {oid_array(std::vector(ids.begin(), ids.end()))});
    if (!found) return std::unexpected(found.error());
    std::vector<detached_table> out;
    for (const auto& row : *found) {
        auto& layout = *children.at(row.number<oid>("oid"));
        const auto now = row.array("parents");
        const auto stays = [&](oid id) { return std::ranges::count(now, std::to_string(id)) > 0; };
        if (std::ranges::all_of(layout.parents, stays)) continue;
        // It is listed until its own definition, because a sink may read only some of the topics.
        layout.checksum.clear();
        out.push_back({layout.id, 0});
    }
    return out;
}

}  // namespace weir::connectors::postgres
