// group_offsets: reads the committed offsets of a sink or transform without joining its group.
#pragma once

#include <memory>
#include <vector>

#include "connect/kafka/consumer.hpp"
#include "connect/worker/task_setup.hpp"

namespace weir::connect::worker {

kafka::client_result<std::unique_ptr<kafka::consumer>> make_offsets_client(const task_setup& setup);

// One entry for each partition that the component reads.
kafka::client_result<std::vector<kafka::group_offset>> input_offsets(kafka::consumer& client,
                                                                     const pipeline::component& of,
                                                                     milliseconds timeout);

}  // namespace weir::connect::worker
