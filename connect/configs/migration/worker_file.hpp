// worker_file: takes the cluster, the login and the connectors' defaults from the properties of a
// Connect worker. Pure.
#pragma once

#include "connect/configs/migration/section.hpp"

namespace weir::connect::migration {

// Also reads the variables of a container, such as CONNECT_BOOTSTRAP_SERVERS. Returns the error.
std::string read_worker(std::string_view text, flat_config& into);

// Adds the login and TLS settings of `cluster.given` to its table, and lists the unused keys.
void translate_worker(section& cluster);

// A pipeline has one cluster and one login, so a connector may override them only if it is imported
// alone. The first call copies such keys to `cluster.given`; the second clears them in the
// connector.
void take_overrides(const flat_config& connector, section& cluster);
void check_overrides(section& connector, bool is_alone);

// Gives a connector the converters and client settings that it had from the worker.
void inherit_from_worker(section& connector, const flat_config& worker);

}  // namespace weir::connect::migration
