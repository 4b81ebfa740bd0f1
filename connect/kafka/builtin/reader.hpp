// own_reader: what reads records for the worker's sinks: broker/client's reader where it serves all
// that is asked for, else librdkafka. A log line says which.
#pragma once

#include <string>

#include "connect/kafka/partition_reader.hpp"

namespace weir::cli {

// `wanted`: as of own_client.
connect::kafka::reader_factory make_reader_factory(std::string wanted);

}  // namespace weir::cli
