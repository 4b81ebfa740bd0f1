#include "broker/server/node_security.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/time/clock.hpp"
#include "base/tls/context.hpp"
#include "base/tls/session.hpp"
#include "broker/server/certificates.hpp"
#include "broker/server/token_keys.hpp"
#include "config/broker_file.hpp"
#include "config/listener_values.hpp"
#include "config/own_login.hpp"

namespace weir::broker::server {
namespace {

// The option to whose line a store's error belongs: the longest that the message names.
std::string option_named_in(const std::string& message, const config::settings& written) {
    std::string found = "listeners";
    for (const auto& [name, each] : written.values) {
        const bool is_named =
            message.contains(name) || message.contains(config::written_name(name));
        if (is_named && name.size() > found.size()) found = name;
    }
    return found;
}

bool is_served(const config::broker_config& config, const std::string& name) {
    const auto controllers = config::controller_listeners(config);
    return std::ranges::count(controllers, name, &config::listener::name) > 0 ||
           std::ranges::count(config.listeners, name, &config::listener::name) > 0;
}

// The user as which other nodes know this one; nothing if they refuse it.
std::optional<std::string> own_user(const config::listener_config& target,
                                    const config::node_login& login) {
    if (has_sasl(target.protocol)) return login.username;
    if (target.tls.client_auth == base::tls::client_auth::none) return "ANONYMOUS";
    const auto context = base::tls::context::for_server(target.tls);
    const auto rules = security::principal_rules::parse(target.principal_rules);
    if (!context || !rules) return std::nullopt;
    return rules->apply((*context)->certificate().subject);
}

void check_own_user(const config::broker_config& config, const config::node_login& login,
                    config::option_values& into) {
    const auto& settings = *config.security;
    if (!login.problem.empty()) {
        return into.warning("listeners", fmt::format("nodes cannot log in on listener {}: {}",
                                                     login.listener, login.problem));
    }
    const auto& target = *settings.find(login.listener);
    // A broker need not have the options with which the controllers identify its certificate.
    if (target.protocol == config::security_protocol::ssl && !is_served(config, target.name))
        return;
    const auto user = own_user(target, login);
    if (!user) {
        return into.warning(
            "ssl.principal.mapping.rules",
            fmt::format("no rule of listener {} matches this node's certificate", login.listener));
    }
    if (!settings.has_authorizer || settings.is_super_user(*user)) return;
    const auto reason =
        fmt::format("nodes log in as User:{}, which is not in super.users (listener {})", *user,
                    login.listener);
    // ACLs can grant the rights of a broker, but they cannot be read before there is a quorum.
    const bool prevents_quorum =
        &login == &settings.to_controllers && config.is_voter() && config.has_other_voters();
    prevents_quorum
        ? into.error("super.users", reason +
                                        "; add it, because only super users can form the quorum, "
                                        "even with allow.everyone.if.no.acl.found")
        : into.warning("super.users", reason);
}

// Nodes usually share their authorities, so a node that rejects itself is rejected by the others.
// Host names are checked by `certificates`.
void check_mutual_trust(const config::broker_config& config, const config::node_login& login,
                        config::option_values& into) {
    const auto& target = *config.security->find(login.listener);
    if (!has_tls(target.protocol)) return;
    auto options = config::client_tls(config, target);
    options.verifies_host = false;
    const auto client = base::tls::context::for_client(options);
    const auto server = base::tls::context::for_server(target.tls);
    if (!client || !server) return;
    const auto failure = base::tls::try_handshake(**client, **server, "localhost");
    // `certificates` warns about this node's own expiry.
    if (!failure || !(*server)->certificate().is_valid_at(base::wall_ms())) return;
    const auto& suspect = failure->code == base::tls::errc::protocol ? target.tls.cipher_suites
                                                                     : target.tls.trust_store;
    into.warning("listeners",
                 fmt::format("nodes with these settings reject each other on listener {}: "
                             "the peer {}; check {}",
                             target.name, failure->message, suspect.name));
}

}  // namespace

void check_security(const config::broker_config& config, config::settings& into) {
    if (!config.security) return;
    config::option_values problems(into);
    std::set<std::string> used;
    for (const auto& each : config.security->listeners) {
        const config::listener_values values{problems, used, config::listener_prefix(each.name)};
        if (each.tokens.jwks_url.starts_with("file:")) {
            const auto tokens = make_token_validator(each.tokens, nullptr, {});
            if (!tokens) problems.error("listeners", tokens.error());
        }
        if (const auto trust = open_jwks_trust(each.tokens); !trust)
            problems.error(option_named_in(trust.error(), into), trust.error());
        if (!has_tls(each.protocol)) continue;
        const auto context = is_served(config, each.name)
                                 ? base::tls::context::for_server(each.tls)
                                 : base::tls::context::for_client(each.tls);
        if (!context) problems.error(option_named_in(context.error(), into), context.error());
        const auto rules = security::principal_rules::parse(each.principal_rules);
        if (!rules) values.error("ssl.principal.mapping.rules", rules.error());
    }
    if (config.is_alone() || !into.errors.empty()) return;
    for (const auto* login : {&config.security->to_controllers, &config.security->to_brokers}) {
        if (login == &config.security->to_brokers && !config.cluster.is_broker) continue;
        check_own_user(config, *login, problems);
        check_mutual_trust(config, *login, problems);
    }
}

std::vector<config::problem> security_errors(const config::broker_config& config) {
    config::settings found{.values = config.written.values};
    check_security(config, found);
    return std::move(found.errors);
}

std::expected<std::shared_ptr<const security::listener_security>, std::string> secure_listener(
    const config::broker_config& config, const config::listener& listener,
    const node_options& options, certificates& watched) {
    if (listener.protocol == config::security_protocol::plaintext) return nullptr;
    const auto* wanted = config.security ? config.security->find(listener.name) : nullptr;
    // A listener without mechanisms would ask for no login.
    if (wanted == nullptr || (has_sasl(listener.protocol) && wanted->mechanisms.empty()))
        return std::unexpected(fmt::format("listener {} has no security settings", listener.name));
    auto made = std::make_shared<security::listener_security>();
    made->login_frame_size_max =
        static_cast<std::size_t>(std::max<std::int64_t>(0, wanted->login_frame_size_max));
    made->failed_login_delay_ms = wanted->failed_login_delay_ms;
    if (has_tls(listener.protocol)) {
        const auto context = base::tls::context::for_server(wanted->tls);
        if (!context) return std::unexpected(context.error());
        const auto rules = security::principal_rules::parse(wanted->principal_rules);
        if (!rules) return std::unexpected(rules.error());
        made->tls = *context;
        made->rules = *rules;
    }
    for (const auto& each : wanted->mechanisms) {
        const auto kind = security::sasl::find_mechanism(each.name);
        if (!kind) return std::unexpected(fmt::format("{} is not supported", each.name));
        auto& enabled = made->mechanisms.emplace_back(*kind, each.users);
        enabled.session_ms_max = each.session_ms_max;
        if (kind != security::sasl::mechanism::oauthbearer) continue;
        const auto trust = open_jwks_trust(wanted->tokens);
        if (!trust) return std::unexpected(trust.error());
        const auto tokens = make_token_validator(wanted->tokens, *trust, options);
        if (!tokens) return std::unexpected(tokens.error());
        enabled.tokens = *tokens;
        watched.add_for_jwks(listener.name, *trust);
    }
    watched.add(listener.name, made->tls);
    return made;
}

std::shared_ptr<const security::listener_security> with_users(
    const security::listener_security& current, const config::listener_config& wanted) {
    auto made = std::make_shared<security::listener_security>(current);
    for (auto& enabled : made->mechanisms) {
        for (const auto& each : wanted.mechanisms) {
            if (each.name != name_of(enabled.kind) || enabled.tokens) continue;
            enabled = security::sasl::enabled_mechanism(enabled.kind, each.users);
            enabled.session_ms_max = each.session_ms_max;
        }
    }
    return made;
}

std::expected<std::shared_ptr<const security::client_security>, std::string> secure_link(
    const config::broker_config& config, const config::node_login& login) {
    const auto& target = *config.security->find(login.listener);
    if (target.protocol == config::security_protocol::plaintext || !login.problem.empty())
        return nullptr;
    auto made = std::make_shared<security::client_security>();
    if (has_tls(target.protocol)) {
        const auto context = base::tls::context::for_client(config::client_tls(config, target));
        if (!context) return std::unexpected(context.error());
        made->tls = *context;
    }
    if (const auto kind = security::sasl::find_mechanism(login.mechanism))
        made->login = {.mechanism = *kind, .username = login.username, .password = login.password};
    return made;
}

}  // namespace weir::broker::server
