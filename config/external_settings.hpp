// external_settings: resolves the broker settings that refer to other files and variables. Pure but
// for the functions that it is given.
#pragma once

#include "config/settings.hpp"

namespace weir::config {

// Does both of the following. Call it after read_environment() and before make_broker_config().
void resolve_external(settings& into, const substitution_sources& from);

// Replaces ${PROVIDER:path:key} for Kafka's own three classes in config.providers.
void resolve_providers(settings& into, const substitution_sources& from);

// Turns KAFKA_OPTS and the security variables of the images apache/kafka, Confluent and Bitnami
// into options. Reads a file only if a listener needs it.
void resolve_container_variables(settings& into, const substitution_sources& from);

// The value of -DNAME=... in KAFKA_OPTS and similar variables; empty if there is none.
setting java_property(std::string_view name, const substitution_sources& from);
// The text of a JAAS file, with each ${NAME} replaced by that property if it is set.
std::string with_java_properties(std::string_view jaas_file, const substitution_sources& from);

}  // namespace weir::config
