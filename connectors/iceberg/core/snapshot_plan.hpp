// snapshot_plan: the manifests and the summary of a new snapshot. Pure.
//
// A commit rewrites the small manifests of the kinds that it changes, so their number grows only
// with that of the files.
#pragma once

#include "connectors/iceberg/format/manifest.hpp"

namespace weir::connectors::iceberg {

struct file_changes {
    std::vector<file_pointer> added = {};
    std::set<const content_file*> removed = {};
    bool is_merge = false;  // the rows stay the same
};

struct snapshot_plan {
    manifest_list kept;
    std::vector<manifest> written;  // with only their entries, kind and snapshot
    property_map summary;
};

// Of `made`, the ID and the sequence number are read.
snapshot_plan plan_snapshot(const manifest_list& parent, const file_changes& changes,
                            const snapshot& made);

// Since format version 3: numbers the rows of the manifests that lack row IDs, from
// made.first_row_id on, and sets made.added_rows.
void assign_row_ids(manifest_list& manifests, snapshot& made);

}  // namespace weir::connectors::iceberg
