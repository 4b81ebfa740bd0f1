#include "cli/admin/bootstrap.hpp"

#include <fmt/format.h>
#include <netdb.h>

#include "base/text/ascii.hpp"
#include "cli/admin/input_file.hpp"
#include "cli/admin/java/text.hpp"
#include "config/settings.hpp"

namespace weir::cli {

tool_error invalid_config(std::string message) {
    return {.exception = std::string(config_exception), .message = std::move(message)};
}

tool_result<std::map<std::string, std::string>> read_properties_file(const std::string& path) {
    const auto text = read_input_file(path);
    if (!text) {
        return std::unexpected(
            tool_error{.exception = "java.nio.file.NoSuchFileException", .message = path});
    }
    if (text->contains('\0')) return std::unexpected(illegal_argument(path + " is not UTF-8 text"));
    config::settings read;
    config::read_properties(*text, path, read);
    std::map<std::string, std::string> properties;
    for (auto& [key, setting] : read.values)
        properties.emplace(key, std::move(setting.value));
    return properties;
}

tool_result<std::vector<broker::io::endpoint>> parse_bootstrap(std::string_view text) {
    std::vector<broker::io::endpoint> endpoints;
    for (const auto& each : java::split(text, ",")) {
        const auto whole = base::java_trim(each);
        std::string_view one = whole;
        if (one.empty()) continue;
        if (const auto scheme = one.find("://"); scheme != std::string_view::npos) {
            one.remove_prefix(scheme + 3);
        }
        const auto colon = one.rfind(':');
        auto host = one.substr(0, colon);
        const auto port =
            colon == std::string_view::npos ? std::nullopt : java::parse_int(one.substr(colon + 1));
        if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
        if (!port || *port < 0 || *port > UINT16_MAX || host.empty()) {
            return std::unexpected(
                invalid_config(fmt::format("Invalid url in bootstrap.servers: {}", whole)));
        }
        endpoints.push_back({.host = std::string(host), .port = static_cast<std::uint16_t>(*port)});
    }
    if (endpoints.empty()) {
        return std::unexpected(
            invalid_config("No resolvable bootstrap urls given in bootstrap.servers"));
    }
    return endpoints;
}

std::vector<std::string> addresses_of(const std::string& host) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    if (::getaddrinfo(host.c_str(), nullptr, &hints, &found) != 0) return {};
    std::vector<std::string> addresses;
    for (const int family : {AF_INET, AF_INET6}) {
        for (const auto* each = found; each != nullptr; each = each->ai_next) {
            char text[NI_MAXHOST];
            if (each->ai_family != family) continue;
            if (::getnameinfo(each->ai_addr, each->ai_addrlen, text, sizeof text, nullptr, 0,
                              NI_NUMERICHOST) == 0) {
                addresses.emplace_back(text);
            }
        }
    }
    ::freeaddrinfo(found);
    return addresses;
}

tool_result<std::vector<bootstrap_server>> resolve(
    const std::vector<broker::io::endpoint>& endpoints) {
    std::vector<bootstrap_server> servers;
    for (const auto& each : endpoints) {
        auto addresses = addresses_of(each.host);
        if (addresses.empty()) {
            const auto text = fmt::format(
                "Couldn't resolve server {}:{} from bootstrap.servers as DNS resolution failed for "
                "{}",
                each.host, each.port, each.host);
            log_line("WARN", text, "org.apache.kafka.clients.ClientUtils");
            continue;
        }
        servers.push_back(
            {.name = each.host, .addresses = std::move(addresses), .port = each.port});
    }
    if (!servers.empty()) return servers;
    return std::unexpected(
        invalid_config("No resolvable bootstrap urls given in bootstrap.servers"));
}

}  // namespace weir::cli
