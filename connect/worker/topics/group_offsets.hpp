// group_offsets: reads and sets the offsets of a sink or transform without joining its group.
#pragma once

#include <memory>
#include <vector>

#include "connect/kafka/builtin/admin.hpp"
#include "connect/kafka/consumer.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

kafka::client_result<std::unique_ptr<kafka::consumer>> make_offsets_client(const task_setup& setup);

// One entry for each partition that the component reads.
kafka::client_result<std::vector<kafka::group_offset>> input_offsets(kafka::consumer& client,
                                                                     const pipeline::component& of,
                                                                     milliseconds timeout);

// The same for any number of groups over one set of connections. Belongs to one thread.
class group_offsets_reader {
  public:
    explicit group_offsets_reader(const worker_options& options);

    kafka::client_result<std::vector<kafka::group_offset>> read(
        const task_setup& setup, const std::vector<kafka::topic_info>& topics);
    kafka::client_result<std::vector<kafka::group_offset>> read_partitions(
        const task_setup& setup, std::vector<kafka::group_offset> inputs);

  private:
    kafka::builtin::admin cluster_;
};

// Fails while the group has members.
kafka::client_result<void> commit_offsets(kafka::client_options client, const std::string& group,
                                          const std::vector<kafka::group_offset>& offsets,
                                          milliseconds timeout);

// The problem of a task whose offsets cannot be read.
std::string offsets_problem(const task_setup& setup, const kafka::client_error& error);

}  // namespace weir::connect::worker
