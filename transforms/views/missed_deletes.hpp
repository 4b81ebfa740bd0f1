// missed_deletes: compaction removes a tombstone after delete.retention.ms, so a reader that is
// further behind may miss a delete. Such a table is read again for its keys, and the stored rows
// whose keys it no longer has are removed. Pure.
#pragma once

#include "transforms/views/view_state.hpp"

namespace weir::transforms::views {

// Call it with fresh facts of all partitions, in the order of `partitions`. It may begin a check.
void watch_deletes(view_state& state, std::span<const data::partition_facts> facts,
                   std::span<data::input_partition* const> partitions);
// When the table has been read to its end. `flow` is null while a rebuild is due.
void finish_delete_check(view_state& state, std::size_t input, dataflow* flow);
// For a table whose rows are all discarded.
void cancel_delete_check(view_state& state, std::size_t input);

}  // namespace weir::transforms::views
