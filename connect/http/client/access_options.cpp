#include "connect/http/client/access_options.hpp"

#include "connect/sdk/confinement.hpp"

#include <algorithm>
#include <set>

namespace weir::connect::http::client {

namespace {

bool is_header_text(std::string_view text) {
    return std::ranges::all_of(text, [](char letter) { return letter >= 0x20 && letter < 0x7f; });
}

void need(const sdk::settings& given, std::string_view option, std::string_view kind,
          const report_function& report) {
    if (!given.has(option))
        report(option, "is required with auth.type = \"" + std::string(kind) + "\"");
}

}  // namespace

auth_options read_auth(const sdk::settings& given, const report_function& report) {
    auth_options out;
    const auto kind = given.text("auth.type");
    out.user = given.text("auth.user");
    out.password = given.text("auth.password");
    out.token = given.text("auth.token");
    out.client_id = given.text("auth.client_id");
    out.client_secret = given.text("auth.client_secret");
    out.scope = given.text("auth.scope");
    out.credentials_in_body = given.text("auth.client_auth") == "body";
    if (kind == "basic") {
        out.kind = auth_kind::basic;
        need(given, "auth.user", kind, report);
    } else if (kind == "bearer") {
        out.kind = auth_kind::bearer;
        need(given, "auth.token", kind, report);
        if (!is_header_text(out.token))
            report("auth.token", "contains characters that are not allowed in an HTTP header");
    } else if (kind == "oauth2") {
        out.kind = auth_kind::oauth2;
        need(given, "auth.client_id", kind, report);
        need(given, "auth.client_secret", kind, report);
        auto parsed = parse_url(given.text("auth.token_url"));
        if (!parsed) report("auth.token_url", parsed.error());
        if (parsed) out.token_url = std::move(*parsed);
    }
    return out;
}

client_options read_tls(const sdk::settings& given, const std::string& prefix,
                        const report_function& report) {
    client_options out;
    out.tls_ca = given.text(prefix + "tls.ca");
    out.tls_verify = given.boolean(prefix + "tls.verify");
    out.tls_cert = given.text(prefix + "tls.cert");
    out.tls_key = given.text(prefix + "tls.key");
    // A link may have changed since the host checked these.
    const auto limits = sdk::confinement::of(given);
    for (const std::string name : {"tls.ca", "tls.cert", "tls.key"}) {
        const auto path = given.text(prefix + name);
        if (path.empty()) continue;
        const auto why =
            name == "tls.ca" ? limits.authority_refusal(path) : limits.path_refusal(path);
        if (!why.empty()) report(prefix + name, why);
    }
    if (out.tls_cert.empty() != out.tls_key.empty())
        report(prefix + "tls.key", "tls.cert and tls.key must be set together");
    return out;
}

client_options read_client(const sdk::settings& given, const report_function& report) {
    auto out = read_tls(given, "", report);
    out.connect_ms = given.integer("timeout.connect");
    return out;
}

void log_proxies(const sdk::host& host, const client_options& options,
                 std::span<const url> destinations) {
    std::set<std::string> logged;
    for (const auto& each : destinations) {
        // Each request reports an invalid proxy URL.
        const auto proxy = proxy_for(options.proxies, each).value_or(std::nullopt);
        if (proxy && logged.insert(proxy->origin()).second)
            host.info("sends requests through proxy " + proxy->origin());
    }
}

}  // namespace weir::connect::http::client
