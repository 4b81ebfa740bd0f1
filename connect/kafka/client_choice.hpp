// client_choice: creates the worker's clients. The built-in client is used if it supports all
// settings, otherwise librdkafka. A log line says which one is used.
#pragma once

#include "connect/kafka/group_member.hpp"
#include "connect/kafka/partition_reader.hpp"
#include "connect/kafka/producer.hpp"

namespace weir::connect::kafka {

client_result<std::unique_ptr<producer>> choose_producer(client_choice wanted,
                                                         client_options options,
                                                         producer::delivery_function on_delivery,
                                                         reports which);

// Null means that librdkafka fetches the records.
client_result<std::unique_ptr<partition_reader>> choose_reader(
    client_choice wanted, const client_options& options, consumer::problem_function on_problem);

// For a consumer with the built-in reader. Null means that librdkafka is the member.
client_result<std::unique_ptr<group_member>> choose_member(client_options options,
                                                           const group_member::events& events);

}  // namespace weir::connect::kafka
