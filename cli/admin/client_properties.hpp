// client_properties: the security settings of a tool, from the places where Kafka's tools look.
#pragma once

#include <map>

#include "connect/kafka/client.hpp"

namespace weir::cli {

// Resolves config.providers, and adds the JAAS file and the trust store that KAFKA_OPTS names.
// Warns of what it cannot resolve.
connect::kafka::setting_list complete_properties(connect::kafka::setting_list properties);

// The completed properties for TLS and SASL, given under Java's or librdkafka's names. Warns of
// those without effect.
connect::kafka::setting_list security_settings(
    const std::map<std::string, std::string>& properties);

}  // namespace weir::cli
