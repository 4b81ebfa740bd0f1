// access_options: the credential, TLS and timeout options of HTTP connectors and of [registry].
#pragma once

#include <array>
#include <functional>
#include <span>
#include <string_view>

#include "connect/http/client/oauth.hpp"
#include "connect/sdk/plugin.hpp"

namespace weir::connect::http::client {

inline constexpr std::array access_option_table = {
    sdk::option{.name = "auth.type",
                .initial = "none",
                .valid = "none|basic|bearer|oauth2",
                .text = "Authentication method. A user name in the URL implies basic."},
    sdk::option{.name = "auth.user", .text = "User name for basic authentication."},
    sdk::option{.name = "auth.password",
                .type = WEIR_OPTION_SECRET,
                .text = "Password for basic authentication."},
    sdk::option{.name = "auth.token",
                .type = WEIR_OPTION_SECRET,
                .text = "Token for bearer authentication."},
    sdk::option{.name = "auth.token_url",
                .text = "URL of the OAuth2 token endpoint (client credentials grant).",
                .content = WEIR_OPTION_ADDRESS},
    sdk::option{.name = "auth.client_id", .text = "OAuth2 client ID."},
    sdk::option{
        .name = "auth.client_secret", .type = WEIR_OPTION_SECRET, .text = "OAuth2 client secret."},
    sdk::option{.name = "auth.scope", .text = "OAuth2 scope to request."},
    sdk::option{.name = "auth.client_auth",
                .initial = "basic",
                .valid = "basic|body",
                .text = "How the OAuth2 client credentials are sent: by basic authentication or in "
                        "the request body."},
    sdk::option{
        .name = "tls.ca",
        .text = "PEM file of trusted certificate authorities. Default: those of the system.",
        .content = WEIR_OPTION_TRUST_FILE},
    sdk::option{.name = "tls.verify",
                .type = WEIR_OPTION_BOOLEAN,
                .initial = "true",
                .text = "Whether to verify the server's certificate and host name."},
    sdk::option{.name = "tls.cert",
                .text = "PEM file with the client certificate.",
                .content = WEIR_OPTION_KEY_FILE},
    sdk::option{.name = "tls.key",
                .text = "PEM file with the client's private key.",
                .content = WEIR_OPTION_KEY_FILE},
    sdk::option{.name = "timeout.connect",
                .type = WEIR_OPTION_DURATION,
                .initial = "10s",
                .valid = "1..",
                .text = "Maximum time to connect, including the TLS handshake."},
};

// Told of each problem: the option, and what is wrong.
using report_function = std::function<void(std::string_view, std::string)>;

auth_options read_auth(const sdk::settings& given, const report_function& report);
client_options read_client(const sdk::settings& given, const report_function& report);
// Only the options tls.*, whose names follow `prefix`.
client_options read_tls(const sdk::settings& given, const std::string& prefix,
                        const report_function& report);

// Logs each proxy that requests to these URLs use, once.
void log_proxies(const sdk::host& host, const client_options& options,
                 std::span<const url> destinations);

// A table that has another one at its end.
template <std::size_t First, std::size_t Second>
constexpr std::array<sdk::option, First + Second> joined(
    const std::array<sdk::option, First>& first, const std::array<sdk::option, Second>& second) {
    std::array<sdk::option, First + Second> out;
    for (std::size_t index = 0; index < First; ++index)
        out[index] = first[index];
    for (std::size_t index = 0; index < Second; ++index)
        out[First + index] = second[index];
    return out;
}

}  // namespace weir::connect::http::client
