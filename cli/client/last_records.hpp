// last_records: finds the offset of the Nth record from the end of each partition.
//
// Transaction markers, aborted records and compacted records take up offsets, so subtraction is
// not enough. The search reads backward in growing windows and counts the records.
#pragma once

#include "cli/client/topic_reader.hpp"

namespace weir::cli {

// Moves the beginning of each of `parts` forward until it holds at most `count` records.
text_result<void> keep_last_records(read_plan plan, std::int64_t count,
                                    topic_reader::ranges& parts);

}  // namespace weir::cli
