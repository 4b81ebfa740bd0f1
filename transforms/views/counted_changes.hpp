// counted_changes: unwrapped rows that are read as a stream give right results only while their
// table gets nothing but inserts. A tombstone, a repeated key or the source's cut shows that it got
// more. Pure.
#pragma once

#include "transforms/views/view_state.hpp"

namespace weir::transforms::views {

// Whether the source is known to give each row its own key.
bool has_row_keys(const view_input& input);
// Reads the earlier records again for their keys, if the state was built without them. Call it
// when the plan or an input's `is_unwrapped` may have changed.
void collect_keys(view_state& state);
// For a rebuild, which reads the records again itself.
void forget_keys(view_state& state);
// Call it once for each record of an unwrapped stream.
void note_record(view_state& state, std::size_t input, const sql::decoded_record& record);
// Call it for each row or tombstone of a view that is read as part of a stream.
void note_view_row(view_state& state, std::size_t input, const sql::decoded_record& record);
// Empty unless the result has counted an update or missed a delete.
std::string counted_change_problem(const view_state& state, std::size_t input);

}  // namespace weir::transforms::views
