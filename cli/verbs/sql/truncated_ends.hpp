// truncated_ends: finds the last truncate of captured tables whose topics have several partitions.
#pragma once

#include "cli/client/topic_reader.hpp"
#include "connect/data/stream_transform.hpp"
#include "connect/worker/core/cut_format.hpp"

namespace weir::cli::verbs {

// In each partition, the end of the records up to that truncate, by their order headers. It reads
// the topics once, and a truncated one again.
text_result<connect::worker::core::partition_offsets> find_truncated_ends(
    read_plan plan, const connect::data::record_registries& registries);

}  // namespace weir::cli::verbs
