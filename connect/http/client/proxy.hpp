// proxy: chooses the proxy for a URL from http_proxy, https_proxy and no_proxy. Only
// proxies_from_environment() is not pure.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "connect/http/client/url.hpp"

namespace weir::connect::http::client {

// The values of the variables; empty if they are not set.
struct proxy_settings {
    std::string http;
    std::string https;
    std::string excluded;
};

// A lower-case variable takes precedence over its upper-case form.
proxy_settings proxies_from_environment();

// Nothing for a direct connection, which loopback destinations always get. The error names the
// invalid variable, but not its value.
std::expected<std::optional<url>, std::string> proxy_for(const proxy_settings& settings,
                                                         const url& destination);

}  // namespace weir::connect::http::client
