// bootstrap: reads the properties and the bootstrap servers of a client, as Kafka's clients do.
#pragma once

#include <string>
#include <string_view>

#include "cli/admin/admin_client.hpp"

namespace weir::cli {

inline constexpr std::string_view config_exception =
    "org.apache.kafka.common.config.ConfigException";
tool_error invalid_config(std::string message);

// Java properties of a file, later ones over earlier ones.
tool_result<std::map<std::string, std::string>> read_properties_file(const std::string& path);

// "host:port,host:port", as Kafka's clients accept it.
tool_result<std::vector<broker::io::endpoint>> parse_bootstrap(std::string_view text);

// The numbers of a host, IPv4 first as Java prefers it; none when it is not known.
std::vector<std::string> addresses_of(const std::string& host);

// Resolves the host names. It logs and skips unknown ones, and fails if none is left.
tool_result<std::vector<bootstrap_server>> resolve(
    const std::vector<broker::io::endpoint>& endpoints);

}  // namespace weir::cli
