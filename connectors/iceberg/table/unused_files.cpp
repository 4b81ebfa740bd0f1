#include "connectors/iceberg/table/unused_files.hpp"

#include <algorithm>

#include "connectors/iceberg/core/maintenance_plan.hpp"

namespace weir::connectors::iceberg {
namespace {

// Engines spell one location in several ways, as with s3a:// or file:/, so files are compared by
// their names. Another file of that name only delays a removal.
std::string_view name_of(std::string_view location) {
    return location.substr(location.rfind('/') + 1);
}

using files_by_name = std::map<std::string, std::string, std::less<>>;

// Removes what the snapshots use from the lists.
result<> spare(const table_io& io, std::span<const snapshot* const> snapshots,
               std::span<files_by_name> lists) {
    const auto is_settled = [lists] { return std::ranges::all_of(lists, &files_by_name::empty); };
    const auto keep = [lists](std::string_view location) {
        for (auto& each : lists) {
            if (const auto found = each.find(name_of(location)); found != each.end())
                each.erase(found);
        }
    };
    for (const auto* each : snapshots)
        keep(each->manifest_list);
    std::set<std::string> seen;
    for (const auto* each : snapshots) {
        if (is_settled()) break;
        auto manifests = io.read_list(*each);
        if (!manifests) return std::unexpected(manifests.error());
        for (auto& listed : *manifests) {
            if (!seen.insert(listed.path).second) continue;
            keep(listed.path);
            if (auto done = io.read_entries(listed, nullptr); !done) return done;
            for (const auto& entry : std::exchange(listed.entries, {})) {
                if (entry.is_live()) keep(entry.file->path);
            }
        }
    }
    return {};
}

std::vector<std::string> locations_in(std::span<files_by_name> lists) {
    std::vector<std::string> out;
    for (auto& each : lists) {
        for (auto& [name, location] : each)
            out.push_back(std::move(location));
    }
    return out;
}

}  // namespace

result<std::vector<std::string>> files_of_expired(const table_io& io, const table_metadata& table,
                                                  std::span<const snapshot> removed) {
    std::array<files_by_name, 3> unused;
    auto& [contents, manifests, lists] = unused;
    const auto add = [&table](const std::string& location, files_by_name& to) {
        const bool is_inside = location.starts_with(table.location + '/') ||
                               location.starts_with(table.data_directory()) ||
                               location.starts_with(table.metadata_directory());
        if (is_inside && !location.contains("/../")) to.emplace(name_of(location), location);
    };
    std::set<std::string> seen;
    for (const auto& each : removed) {
        auto list = io.read_list(each);
        if (!list) return std::unexpected(list.error());
        add(each.manifest_list, lists);
        for (auto& listed : *list) {
            if (!seen.insert(listed.path).second) continue;
            add(listed.path, manifests);
            if (auto done = io.read_entries(listed, nullptr); !done)
                return std::unexpected(done.error());
            for (const auto& entry : std::exchange(listed.entries, {})) {
                if (entry.is_live()) add(entry.file->path, contents);
            }
        }
    }
    if (auto done = spare(io, snapshots_to_spare(table, removed), unused); !done)
        return std::unexpected(done.error());
    return locations_in(unused);
}

result<std::vector<std::string>> orphaned_files(const table_io& io, const table_metadata& table,
                                                const snapshot& fence) {
    std::array<files_by_name, 1> unused;
    for (const auto& directory : {table.data_directory(), table.metadata_directory()}) {
        auto all = io.files->list(directory);
        if (!all) return all;
        for (const auto& each : *all) {
            if (is_of_fenced_run(each, table, fence)) unused[0].emplace(name_of(each), each);
        }
    }
    std::vector<const snapshot*> snapshots;
    snapshots.reserve(table.snapshots.size());
    for (const auto& [id, each] : table.snapshots)
        snapshots.push_back(&each);
    if (auto done = spare(io, snapshots, unused); !done) return std::unexpected(done.error());
    return locations_in(unused);
}

}  // namespace weir::connectors::iceberg
