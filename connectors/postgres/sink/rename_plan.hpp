// rename_plan: the steps for the columns that a definition has renamed. Pure.
#pragma once

#include "connectors/postgres/sink/plan_draft.hpp"

namespace weir::connectors::postgres {

void rename_columns(plan_draft& draft);

// Without renames, each new name becomes a new column with the old one's values.
void copy_renamed_columns(plan_draft& draft);

}  // namespace weir::connectors::postgres
