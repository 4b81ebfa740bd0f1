#include "connectors/iceberg/core/maintenance_plan.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "connectors/iceberg/core/ledger.hpp"

namespace weir::connectors::iceberg {
namespace {

constexpr double deleted_share_max = 0.3;
// Files below this size count as similar.
constexpr std::int64_t tiny_bytes = 1 << 20;
constexpr std::size_t group_files_max = 500;

using merge_groups = std::vector<std::vector<std::size_t>>;

double deleted_share(const merge_candidate& of) {
    return of.file->rows == 0
               ? 1
               : static_cast<double>(of.deleted) / static_cast<double>(of.file->rows);
}

std::int64_t live_bytes(const merge_candidate& of) {
    return static_cast<std::int64_t>(static_cast<double>(of.file->bytes) * (1 - deleted_share(of)));
}

void plan_partition(std::span<const merge_candidate> all, std::vector<std::size_t> files,
                    const merge_rules& rules, merge_groups& into) {
    const auto size_of = [all](std::size_t index) { return live_bytes(all[index]); };
    std::ranges::sort(files, {},
                      [&](std::size_t index) { return std::pair(size_of(index), index); });
    const auto small_end = std::ranges::upper_bound(files, rules.target_bytes / 2, {}, size_of);
    const auto needed =
        static_cast<std::ptrdiff_t>(rules.is_quiet ? 2 : std::max<std::size_t>(rules.files, 2));
    auto next = files.begin();
    while (small_end - next >= needed) {
        auto& group = into.emplace_back();
        for (std::int64_t sum = 0; next != small_end && group.size() < group_files_max;
             sum += size_of(*next++)) {
            const bool is_similar = rules.is_quiet || size_of(*next) <= std::max(sum, tiny_bytes);
            if (group.size() >= 2 && (!is_similar || sum + size_of(*next) > rules.target_bytes))
                break;
            group.push_back(*next);
        }
        // Rows stay in the order of their arrival, which keeps the bounds of row groups narrow.
        std::ranges::sort(group);
    }
    for (; next != files.end(); ++next) {
        const bool is_untidy = rules.is_quiet && next < small_end && all[*next].deleted > 0;
        if (is_untidy || deleted_share(all[*next]) >= deleted_share_max) into.push_back({*next});
    }
}

// The tables of one catalog may share a directory, as after a rename.
std::string table_mark(const table_metadata& table) {
    std::string out;
    for (const char each : table.uuid) {
        if (base::is_alphanumeric(each) && out.size() < 12) out += each;
    }
    return out;
}

}  // namespace

merge_groups plan_merges(std::span<const merge_candidate> all, const merge_rules& rules) {
    merge_groups out;
    if (rules.files == 0) return out;
    std::map<std::pair<int, partition_values>, std::vector<std::size_t>> partitions;
    for (std::size_t index = 0; index < all.size(); ++index)
        partitions[{all[index].file->spec_id, all[index].file->partition}].push_back(index);
    for (auto& [partition, files] : partitions)
        plan_partition(all, std::move(files), rules, out);
    return out;
}

bool may_delete_files(const table_metadata& table) {
    return base::lower(property_of(table.properties, "gc.enabled")) != "false";
}

std::vector<std::int64_t> expired_snapshots(const table_metadata& table, const expiry_rules& rules,
                                            std::int64_t now_ms) {
    if (rules.keep_ms == 0 || !may_delete_files(table)) return {};
    std::map<std::int64_t, std::int64_t> ended_ms;
    for (const auto* each : table.ancestors())
        ended_ms[each->parent] = each->timestamp_ms;
    // The history of a branch is left to the engine that writes it.
    auto kept = table.other_refs;
    for (const auto id : table.other_refs) {
        const auto* each = table.find(id);
        while (each != nullptr && !each->summary.contains(run_property) &&
               kept.insert(each->parent).second)
            each = table.find(each->parent);
    }
    std::vector<const snapshot*> candidates;
    for (const auto& [id, each] : table.snapshots) {
        if (id != table.current && !kept.contains(id)) candidates.push_back(&each);
    }
    std::ranges::sort(candidates, {}, &snapshot::sequence);
    // Some more than needed, so that not every commit is followed by an expiry.
    const auto count = table.snapshots.size();
    const auto excess =
        count > rules.count_max ? count - rules.count_max + rules.count_max / 20 : 0;
    std::vector<std::int64_t> out;
    for (const auto* each : candidates) {
        const auto since_ms = ended_ms.try_emplace(each->id, each->timestamp_ms).first->second;
        if (out.size() < excess || since_ms <= now_ms - rules.keep_ms) out.push_back(each->id);
    }
    return out;
}

// A snapshot of the sink has only files of its parent, and new ones that no older snapshot has.
std::vector<const snapshot*> snapshots_to_spare(const table_metadata& table,
                                                std::span<const snapshot> removed) {
    std::int64_t newest = 0;
    for (const auto& each : removed)
        newest = std::max(newest, each.sequence);
    std::vector<const snapshot*> out;
    for (const auto& [id, each] : table.snapshots) {
        const bool is_covered = each.summary.contains(run_property) && each.sequence > newest &&
                                table.find(each.parent) != nullptr;
        if (!is_covered) out.push_back(&each);
    }
    return out;
}

std::string file_prefix(const table_metadata& table, const std::string& run) {
    return table_mark(table) + "-" + std::to_string(table.last_sequence) + "-" + run + "-";
}

bool is_of_fenced_run(std::string_view path, const table_metadata& table, const snapshot& fence) {
    const auto parts = base::split(path.substr(path.rfind('/') + 1), '-');
    if (parts.size() < 4 || parts[0] != table_mark(table)) return false;
    const auto start = base::parse_number<std::int64_t>(parts[1]);
    return start && *start < fence.sequence && parts[2] != property_of(fence.summary, run_property);
}

}  // namespace weir::connectors::iceberg
