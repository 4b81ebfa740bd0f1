#include "cli/tools/connection.hpp"

#include <fmt/format.h>

#include "cli/admin/client_properties.hpp"
#include "cli/admin/java/text.hpp"
#include "connect/kafka/builtin/conversions.hpp"
#include "connect/kafka/builtin/security.hpp"

namespace weir::cli::tools {
namespace {

// Sets `into` from a property in milliseconds, when it is there.
tool_result<void> read_timeout(const std::map<std::string, std::string>& properties,
                               const std::string& key, std::chrono::milliseconds& into) {
    const auto found = properties.find(key);
    if (found == properties.end()) return {};
    const auto value = java::parse_int(found->second);
    if (!value) {
        return std::unexpected(invalid_config(
            fmt::format("Invalid value {} for configuration {}: Not a number of type INT",
                        found->second, key)));
    }
    into = std::chrono::milliseconds(*value);
    return {};
}

}  // namespace

tool_result<admin_options> connection_of(const command_line& line, std::string_view client_id) {
    admin_options options;
    options.client_id = client_id;
    options.to_controllers = line.has("bootstrap-controller");
    const auto name = options.to_controllers ? "bootstrap-controller" : "bootstrap-server";
    auto endpoints = parse_bootstrap(line.value_or(name, ""));
    if (!endpoints) return std::unexpected(endpoints.error());
    auto servers = resolve(*endpoints);
    if (!servers) return std::unexpected(servers.error());
    options.bootstrap = std::move(*servers);
    const auto file = line.value("command-config");
    if (!file) return options;
    const auto properties = read_properties_file(*file);
    if (!properties) return std::unexpected(properties.error());
    if (const auto found = properties->find("client.id"); found != properties->end()) {
        options.client_id = found->second;
    }
    for (const auto& [key, into] : {std::pair("default.api.timeout.ms", &options.api_timeout),
                                    std::pair("request.timeout.ms", &options.request_timeout)}) {
        if (auto read = read_timeout(*properties, key, *into); !read) {
            return std::unexpected(read.error());
        }
    }
    auto security =
        connect::kafka::builtin::make_security({.settings = security_settings(*properties)});
    if (!security) return std::unexpected(invalid_config(security.error().text));
    options.security = std::move(*security);
    return options;
}

tool_result<std::unique_ptr<admin_client>> admin_of(const command_line& line,
                                                    std::string_view client_id) {
    auto where = connection_of(line, client_id);
    if (where) return std::make_unique<admin_client>(std::move(*where));
    if (where.error().exception != config_exception) return std::unexpected(where.error());
    return std::unexpected(tool_error{.exception = "org.apache.kafka.common.KafkaException",
                                      .message = "Failed to create new KafkaAdminClient",
                                      .cause = described(where.error())});
}

}  // namespace weir::cli::tools
