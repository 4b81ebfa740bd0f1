// partitioned_tables: finds the topics of the partitioned tables that a query names.
#pragma once

#include "cli/verbs/sql/time_travel.hpp"

namespace weir::cli::verbs {

// Only for names without a topic that has records. With `as_of`, the partitions of that time.
text_result<cuts::partition_lists> find_partitions(const cluster_access& cluster,
                                                   std::vector<std::string> names,
                                                   const std::optional<wanted_time>& as_of);

}  // namespace weir::cli::verbs
