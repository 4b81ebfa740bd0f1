// maintenance_plan: which files to merge, which snapshots to expire, and which files are orphans.
// Pure.
#pragma once

#include <span>

#include "connectors/iceberg/format/manifest.hpp"

namespace weir::connectors::iceberg {

struct merge_rules {
    std::size_t files = 0;  // the small files of a partition that start a merge; 0: never merge
    std::int64_t target_bytes = 0;
    bool is_quiet = false;  // no changes are expected, so any small files are worth merging
};

struct merge_candidate {
    const content_file* file = nullptr;
    std::int64_t deleted = 0;  // rows
};

// Each group has indexes of candidates that share a partition, and becomes one file. Files of
// similar size are merged, so a row is rewritten only a logarithmic number of times.
std::vector<std::vector<std::size_t>> plan_merges(std::span<const merge_candidate> all,
                                                  const merge_rules& rules);

struct expiry_rules {
    std::int64_t keep_ms = 0;  // 0: keep all
    std::size_t count_max = 0;
};

bool may_delete_files(const table_metadata& table);
// A snapshot's age counts from when it ceased to be current, so that its readers can finish.
std::vector<std::int64_t> expired_snapshots(const table_metadata& table, const expiry_rules& rules,
                                            std::int64_t now_ms);
// Snapshots of `table` that together have every file which it shares with these removed snapshots.
std::vector<const snapshot*> snapshots_to_spare(const table_metadata& table,
                                                std::span<const snapshot> removed);

// A run names its files TABLE-SEQUENCE-RUN-*, with the table's last sequence number at its start.
std::string file_prefix(const table_metadata& table, const std::string& run);
// Whether another run has written the file, and can no longer commit because the snapshot
// `fence` is newer than its start.
bool is_of_fenced_run(std::string_view path, const table_metadata& table, const snapshot& fence);

}  // namespace weir::connectors::iceberg
