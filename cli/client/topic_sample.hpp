// topic_sample: the latest records of topics, from which SQL learns their columns.
#pragma once

#include "cli/client/topic_reader.hpp"
#include "connect/data/arena.hpp"
#include "connect/data/topic_record.hpp"

namespace weir::cli {

// Enough to find a row among tombstones and transaction markers.
inline constexpr std::int64_t schema_sample_records = 16;

// The copy lives in `memory`.
connect::data::topic_record copy_of(const connect::data::topic_record& from,
                                    connect::data::arena& memory);

// Up to plan.number records from the end of a few partitions of each topic, newest first and
// without tombstones. They live in `memory`.
text_result<std::vector<connect::data::topic_record>> sample_topics(read_plan plan,
                                                                    connect::data::arena& memory);

}  // namespace weir::cli
