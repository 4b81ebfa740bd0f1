// committer: commits tables until each has its commit, whatever answers are lost. Calls block.
#pragma once

#include "connectors/iceberg/table/table.hpp"

namespace weir::connectors::iceberg {

// All new snapshots have one timestamp, and are one transaction if the catalog has those.
[[nodiscard]] result<> commit_tables(run_context& context, std::vector<table*> tables);

// Loads the table again. Needs a restart if it is gone.
result<std::shared_ptr<const table_metadata>> reload(run_context& context, const table& of);

}  // namespace weir::connectors::iceberg
