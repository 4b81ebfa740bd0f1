#include "cli/client/job_access.hpp"

#include <array>

#include "connect/registry/locations.hpp"

namespace weir::cli {
namespace {

using connect::registry::client_access;

auto text_fields(client_access& access) {
    auto& [kind, user, password, token, url, id, secret, scope, is_in_body] = access.auth;
    return std::array{&access.http.tls_ca,
                      &access.http.tls_cert,
                      &access.http.tls_key,
                      &user,
                      &password,
                      &token,
                      &id,
                      &secret,
                      &scope,
                      &url.host,
                      &url.port,
                      &url.user,
                      &url.password,
                      &url.target};
}

base::json::value registry_setup(client_access access) {
    auto texts = base::json::value::array();
    for (const auto* each : text_fields(access))
        texts.push_back(*each);
    auto out = base::json::value::object();
    out.set("texts", texts);
    out.set("urls", base::json::value::array_of(access.urls));
    out.set("auth", static_cast<std::int64_t>(access.auth.kind));
    out.set("token_tls", access.auth.token_url.tls);
    out.set("in_body", access.auth.credentials_in_body);
    out.set("verify", access.http.tls_verify);
    out.set("connect_ms", access.http.connect_ms);
    out.set("request_ms", access.http.request_ms);
    return out;
}

}  // namespace

base::json::value job_setup_of(const cluster_access& cluster,
                               const connect::pipeline::registry_config& registry) {
    auto settings = base::json::value::object();
    for (const auto& [name, text] : cluster.settings)
        settings.set(name, text);
    auto out = base::json::value::object();
    out.set("bootstrap", cluster.bootstrap);
    out.set("client", settings);
    if (!registry.urls.empty())
        out.set("registry", registry_setup(connect::registry::access_of(registry)));
    return out;
}

cluster_access job_cluster() {
    cluster_access out{.bootstrap = std::string(job_setting("bootstrap").string()),
                       .rights = topic_rights::from_text(job_setting("rights").string())};
    for (const auto& each : job_setting("client").members())
        out.settings.emplace_back(each.name, each.content.string());
    return out;
}

std::shared_ptr<connect::data::schema_registry> job_registry() {
    const auto& setup = job_setting("registry");
    client_access access;
    const auto fields = text_fields(access);
    const auto texts = setup["texts"].items();
    if (texts.size() != fields.size()) return nullptr;
    for (std::size_t index = 0; index < fields.size(); ++index)
        *fields[index] = texts[index].string();
    for (const auto& each : setup["urls"].items())
        access.urls.emplace_back(each.string());
    access.auth.kind =
        static_cast<connect::http::client::auth_kind>(setup["auth"].integer().value_or(0));
    access.auth.token_url.tls = setup["token_tls"].is_true();
    access.auth.credentials_in_body = setup["in_body"].is_true();
    access.http.tls_verify = setup["verify"].is_true();
    access.http.connect_ms = setup["connect_ms"].integer().value_or(0);
    access.http.request_ms = setup["request_ms"].integer().value_or(0);
    return connect::registry::make_client(std::move(access));
}

}  // namespace weir::cli
