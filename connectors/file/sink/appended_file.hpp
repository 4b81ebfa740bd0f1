// appended_file: opens a file whose path has no {offset}, and repairs its end after a crash.
#pragma once

#include <memory>
#include <string>

#include "connect/files/disk.hpp"
#include "connect/files/rows.hpp"
#include "connect/sdk/host.hpp"

namespace weir::connectors::file::sink {

using namespace connect::files;

// The file is locked, and is empty or ends with a whole row.
result<std::unique_ptr<writable>> open_appended(disk& on, const std::string& path,
                                                const row_options& rows, const sdk::host& host);

}  // namespace weir::connectors::file::sink
