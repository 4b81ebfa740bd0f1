// own_client: chooses the worker's Kafka client: broker/client if it supports all settings,
// otherwise librdkafka. Also converts between the types of broker/client and connect/kafka.
#pragma once

#include <optional>
#include <string>

#include "broker/client/core/client_types.hpp"
#include "connect/kafka/builtin/settings.hpp"
#include "connect/kafka/client.hpp"

namespace weir::cli {

// `wanted`: "own" or "librdkafka" for that one (a setting that "own" does not serve is an error
// then), "auto" for the better one. Nothing: librdkafka.
connect::kafka::client_result<std::optional<own_settings>> choose_client(
    own_client kind, const std::string& wanted, const connect::kafka::client_options& options);

broker::client::time_us us_of(connect::kafka::milliseconds given);
connect::kafka::client_error error_from(const broker::client::failure& from);

}  // namespace weir::cli
