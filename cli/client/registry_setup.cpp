#include "cli/client/registry_setup.hpp"

#include <fmt/format.h>

#include "config/http_config.hpp"
#include "connect/registry/locations.hpp"

namespace weir::cli {
namespace {

connect::registry::client_access embedded_access(const connect::pipeline::pipeline& pipeline) {
    auto settings = pipeline.http_settings;
    const auto rules = weir::config::read_http_policy(settings);
    const auto* scheme = rules.tls.has_identity() ? "https://" : "http://";
    connect::registry::client_access out{.urls = {scheme + pipeline.registry.listen}};
    out.http.tls_server_cert = rules.tls.certificate.value;
    out.http.proxies = {};
    for (const auto& each : rules.users) {
        // One password is enough, so the variables of the others need not be set.
        const bool is_set = !each.password.empty() && !each.password.contains("${");
        if (is_set || out.authorization.empty())
            out.authorization = connect::http::client::basic_credentials(each.name, each.password);
    }
    return out;
}

// Why none of the registry's URLs works; empty if one does.
std::string registry_failure(const connect::registry::client_access& access) {
    connect::registry::connection server(access);
    std::string failure;
    // A server that hangs uses up the time of one call.
    for (auto left = access.urls.size(); left > 0; --left) {
        const auto answer = server.send("/subjects?limit=1");
        if (answer && answer->body.is_array()) return {};
        failure = answer ? answer->rejected().error() : answer.error();
    }
    return failure;
}

}  // namespace

std::shared_ptr<connect::registry::directory> registries_of(
    const connect::pipeline::pipeline& pipeline) {
    const auto& config = pipeline.registry;
    return connect::registry::make_directory(
        config, config.is_embedded() ? make_client(embedded_access(pipeline)) : nullptr);
}

void check_registries(connect::pipeline::reading& read, bool connects) {
    const auto& config = read.result.registry;
    if (!connects) {
        if (config.urls.empty()) return;
        const auto made =
            connect::http::client::client::make(connect::registry::access_of(config).http);
        if (!made) read.warnings.push_back({config.place, "registry.tls", made.error()});
        return;
    }
    std::set<std::string> asked;
    const auto ask = [&](const connect::registry::location& wanted, weir::config::problem at) {
        if (is_embedded(config, wanted)) return;
        if (!asked.insert(wanted.urls + '\n' + wanted.user_info).second) return;
        at.reason = weir::config::without_secrets(registry_failure(access_of(config, wanted)),
                                                  read.secrets);
        if (!at.reason.empty()) read.errors.push_back(std::move(at));
    };
    ask({}, {.place = config.place, .key = "registry"});
    for (const auto& each : read.result.components) {
        for (const auto* converter : {&each.key_converter, &each.value_converter}) {
            ask({converter->registry_urls, converter->registry_login},
                {.place = each.place, .key = fmt::format("{}.{}", table_of(each.kind), each.name)});
        }
    }
}

}  // namespace weir::cli
