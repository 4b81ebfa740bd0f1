// producer: the producer of broker/client behind the interface of connect/kafka.
#pragma once

#include "connect/kafka/producer.hpp"

namespace weir::connect::kafka::builtin {

// The error names a setting that is not supported.
std::expected<std::unique_ptr<producer>, std::string> make_producer(
    const setting_list& settings, producer::delivery_function on_delivery, reports which);

}  // namespace weir::connect::kafka::builtin
