// unused_files: finds the files that no snapshot of a table uses, or ever will. Calls block. Any
// thread may call them. If a manifest cannot be read, they find nothing.
#pragma once

#include "connectors/iceberg/table/table_io.hpp"

namespace weir::connectors::iceberg {

// `table` is the metadata in which the catalog has confirmed that `removed` are gone. A file
// precedes the manifest that names it. Files outside the table's directories are left out.
result<std::vector<std::string>> files_of_expired(const table_io& io, const table_metadata& table,
                                                  std::span<const snapshot> removed);

// The files that earlier runs have left behind. `table` is not older than `fence`, a snapshot of
// this run.
result<std::vector<std::string>> orphaned_files(const table_io& io, const table_metadata& table,
                                                const snapshot& fence);

}  // namespace weir::connectors::iceberg
