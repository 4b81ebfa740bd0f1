#include "connectors/iceberg/core/snapshot_plan.hpp"

#include <algorithm>

namespace weir::connectors::iceberg {
namespace {

constexpr std::size_t small_entries_max = 250;
constexpr std::size_t entries_max = 1000;

// Whether its files are deletes, and their spec.
using manifest_kind = std::pair<bool, int>;

manifest_kind kind_of(const content_file& file) {
    return {file.content != file_content::data, file.spec_id};
}

struct file_totals {
    std::int64_t data_files = 0;
    std::int64_t rows = 0;
    std::int64_t delete_files = 0;
    std::int64_t deletes = 0;
    std::int64_t bytes = 0;

    void add(const content_file& file) {
        const bool is_data = file.content == file_content::data;
        ++(is_data ? data_files : delete_files);
        (is_data ? rows : deletes) += file.rows;
        bytes += file.bytes;
    }
    // In the order of the members.
    void write(const std::array<const char*, 5>& names, bool writes_zero,
               property_map& into) const {
        for (std::size_t index = 0;
             const auto each : {data_files, rows, delete_files, deletes, bytes}) {
            if (each != 0 || writes_zero) into[names[index]] = std::to_string(each);
            ++index;
        }
    }
};

property_map summary_of(const manifest_list& parent, const file_changes& changes) {
    file_totals added;
    file_totals removed;
    file_totals all;
    for (const auto& each : changes.added) {
        added.add(*each);
        all.add(*each);
    }
    for (const auto& each : parent) {
        for (const auto& entry : each->entries) {
            if (entry.is_live())
                (changes.removed.contains(entry.file.get()) ? removed : all).add(*entry.file);
        }
    }
    const bool deletes = added.delete_files > 0 || !changes.removed.empty();
    const auto* change = added.data_files > 0 ? "overwrite" : "delete";
    property_map out = {{"operation", changes.is_merge ? "replace"
                                      : deletes        ? change
                                                       : "append"},
                        {"total-equality-deletes", "0"}};
    added.write({"added-data-files", "added-records", "added-delete-files",
                 "added-position-deletes", "added-files-size"},
                false, out);
    removed.write({"deleted-data-files", "deleted-records", "removed-delete-files",
                   "removed-position-deletes", "removed-files-size"},
                  false, out);
    all.write({"total-data-files", "total-records", "total-delete-files", "total-position-deletes",
               "total-files-size"},
              true, out);
    return out;
}

}  // namespace

snapshot_plan plan_snapshot(const manifest_list& parent, const file_changes& changes,
                            const snapshot& made) {
    snapshot_plan out{.summary = summary_of(parent, changes)};
    std::map<manifest_kind, std::vector<manifest_entry>> entries;
    for (const auto* each : changes.removed)
        entries.try_emplace(kind_of(*each));
    for (const auto& each : changes.added)
        entries.try_emplace(kind_of(*each));
    const auto is_removed = [&](const manifest_entry& each) {
        return each.is_live() && changes.removed.contains(each.file.get());
    };
    for (const auto& each : parent) {
        const auto live = static_cast<std::size_t>(
            std::ranges::count_if(each->entries, &manifest_entry::is_live));
        const auto changed = entries.find({each->has_deletes, each->spec_id});
        if (changed == entries.end() ||
            (live > small_entries_max && std::ranges::none_of(each->entries, is_removed))) {
            if (live > 0) out.kept.push_back(each);
            continue;
        }
        // An entry keeps its sequence numbers, which decide the deletes that apply to it.
        for (auto entry : each->entries) {
            if (!entry.is_live()) continue;
            entry.status = is_removed(entry) ? entry_status::deleted : entry_status::existing;
            if (!entry.is_live()) entry.snapshot_id = made.id;
            changed->second.push_back(std::move(entry));
        }
    }
    for (const auto& each : changes.added)
        entries[kind_of(*each)].push_back(
            {entry_status::added, each, made.id, made.sequence, made.sequence});
    for (auto& [kind, all] : entries) {
        for (std::size_t index = 0; index < all.size(); ++index) {
            if (index % entries_max == 0)
                out.written.push_back({.spec_id = kind.second,
                                       .has_deletes = kind.first,
                                       .sequence = made.sequence,
                                       .snapshot_id = made.id});
            out.written.back().entries.push_back(std::move(all[index]));
        }
    }
    return out;
}

void assign_row_ids(manifest_list& manifests, snapshot& made) {
    for (auto& each : manifests) {
        if (each->has_deletes || each->first_row_id) continue;
        auto numbered = std::make_shared<manifest>(*each);
        numbered->first_row_id = made.first_row_id + made.added_rows;
        for (const auto& entry : numbered->entries) {
            if (entry.is_live() && !entry.first_row_id) made.added_rows += entry.file->rows;
        }
        numbered->inherit_row_ids();
        each = std::move(numbered);
    }
}

}  // namespace weir::connectors::iceberg
