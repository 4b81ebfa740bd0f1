// table_records: tells the records of a table from those of a stream.
#pragma once

#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

// Whether the key identifies a row. The keys that Weir generates for keyless tables do not.
bool is_row_key(std::optional<std::string_view> key);
// Whether its header says that a capture has written it.
bool is_captured(const kafka::message& record);
// Whether the results of the transform reach a view or a Postgres sink.
bool feeds_a_table(const task_setup& setup);

}  // namespace weir::connect::worker
