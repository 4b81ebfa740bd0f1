// partition_planning: reads a partitioned table as the union of its partitions' topics, with their
// columns matched by name. Pure.
#pragma once

#include "transforms/views/plan/select_tree.hpp"

namespace weir::transforms::views {

// Makes the union the root of the tree, which has none, and returns the table's names.
result<sql::from_table> plan_partitions(select_tree& tree, const sql::select_origin& parent,
                                        std::span<const std::string> topics);
// After derive_needs(): refuses a column that is read although a partition lacks it.
result<void> check_partition_columns(const plan& of);

}  // namespace weir::transforms::views
