#include "cli/console/admin.hpp"

#include "cli/admin/bootstrap.hpp"
#include "connect/kafka/builtin/conversions.hpp"
#include "connect/kafka/builtin/security.hpp"

namespace weir::cli::console {

text_result<std::unique_ptr<admin_client>> connect_admin(const context& shared,
                                                         std::chrono::milliseconds timeout) {
    const auto endpoints = parse_bootstrap(shared.cluster.bootstrap);
    if (!endpoints) return std::unexpected(endpoints.error().message);
    auto security = connect::kafka::builtin::make_security({.settings = shared.cluster.settings});
    if (!security) return std::unexpected(security.error().text);
    admin_options options{.patient = false,
                          .log_name = "",
                          .client_id = "weir-console",
                          .api_timeout = timeout,
                          .request_timeout = timeout,
                          .security = std::move(*security)};
    // resolve() would print Kafka's warnings into the log.
    for (const auto& each : *endpoints) {
        auto addresses = addresses_of(each.host);
        if (!addresses.empty())
            options.bootstrap.push_back({each.host, std::move(addresses), each.port});
    }
    if (options.bootstrap.empty())
        return std::unexpected("cannot resolve " + shared.cluster.bootstrap);
    return std::make_unique<admin_client>(std::move(options));
}

}  // namespace weir::cli::console
