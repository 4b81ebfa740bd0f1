// own_producer: the choice of a client for the worker's sources: broker/client where it serves all
// that is asked for, else librdkafka. A log line says which.
#pragma once

#include <string>

#include "connect/kafka/producer.hpp"

namespace weir::cli {

// `wanted`: as of own_client.
connect::kafka::producer_factory make_producer_factory(std::string wanted);

}  // namespace weir::cli
