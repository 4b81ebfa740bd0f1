// Finds the security options that Weir cannot honour, and those that have no effect.
#include <fmt/format.h>

#include "base/text/ascii.hpp"
#include "config/http_config.hpp"
#include "config/listener_values.hpp"
#include "config/value_types.hpp"

namespace weir::config {
namespace {

// An option that selects Java code, and the values whose behaviour Weir has built in.
struct java_choice {
    std::string_view option;
    std::string_view built_in;
};
constexpr java_choice java_choices[] = {
    {"principal.builder.class", "DefaultKafkaPrincipalBuilder"},
    {"sasl.client.callback.handler.class",
     "SaslClientCallbackHandler, OAuthBearerSaslClientCallbackHandler"},
    {"sasl.login.callback.handler.class",
     "OAuthBearerLoginCallbackHandler, OAuthBearerUnsecuredLoginCallbackHandler"},
    {"sasl.login.class", "DefaultLogin, OAuthBearerRefreshingLogin"},
    {"sasl.oauthbearer.jwt.validator.class", "DefaultJwtValidator, BrokerJwtValidator"},
    {"sasl.server.callback.handler.class",
     "OAuthBearerValidatorCallbackHandler, PlainServerCallbackHandler, ScramServerCallbackHandler"},
    {"security.providers", ""},
    {"ssl.engine.factory.class", "DefaultSslEngineFactory"},
    {"ssl.keymanager.algorithm", "SunX509, NewSunX509, PKIX"},
    {"ssl.keystore.type", "JKS, PKCS12, PEM"},
    {"ssl.trustmanager.algorithm", "PKIX, SunPKIX, SunX509, X509"},
    {"ssl.truststore.type", "JKS, PKCS12, PEM"},
};

// False if the option selects no Java code.
bool check_java_choice(option_values& from, const std::string& name, const option& known) {
    for (const auto& choice : java_choices) {
        if (choice.option != known.name) continue;
        const auto value = from.text(name);
        if (value.empty()) return true;
        const bool is_kafkas = value.starts_with("org.apache.kafka.common.security.");
        const auto simple = std::string_view(value).substr(is_kafkas ? value.rfind('.') + 1 : 0);
        for (const auto& each : split_list(choice.built_in)) {
            if (base::equals_ignoring_case(each, simple)) return true;
        }
        from.error(name, fmt::format("{} is not supported, and ignoring it could change who gets "
                                     "in; remove the option{}{}",
                                     value, choice.built_in.empty() ? "" : " or use one of ",
                                     choice.built_in));
        return true;
    }
    return false;
}

// Otherwise the text of the reference would become the password.
void check_resolved(option_values& from, const std::string& name) {
    // A TOML file resolves ${env:...} and ${file:...} itself, and can escape them.
    const auto* usual = is_from_toml(*from.find(name)) ? "" : "env,file,";
    for (const auto& provider : split_list(usual + from.text("config.providers"))) {
        if (!from.text(name).contains(fmt::format("${{{}:", provider))) continue;
        return from.error(
            name, fmt::format(
                      "${{{0}:...}} was not resolved; config.providers must list {0}, with Kafka's "
                      "FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider as "
                      "config.providers.{0}.class",
                      provider));
    }
    // A wrong password of a key store fails the start, and JAAS entries are checked when parsed.
    const bool is_login = find_broker_option(name)->name.ends_with(".NAME");
    const auto& written = *from.find(name);
    if (!is_login || is_from_toml(written) || !has_reference(written.value)) return;
    from.error(name,
               "the password has a ${...}, which was not resolved; write the password itself, or "
               "use config.providers. A password that really contains ${ needs a TOML file, where "
               "$${ escapes it");
}

// Empty for an option that has nothing to do with security.
std::string_view why_unused(std::string_view name, const option& known, bool is_secured) {
    if (known.name == "sasl.jaas.config") {
        return "a broker reads only listener.name.LISTENER.MECHANISM.sasl.jaas.config, in lower "
               "case, for the mechanisms that a listener enables";
    }
    if (name.starts_with("listener.name.") && name != base::lower(name))
        return "write the listener and the mechanism in lower case";
    if (name.starts_with("listener.name."))
        return "this node has no such listener, or the listener does not use this option";
    if (name == "super.users" || name == "allow.everyone.if.no.acl.found")
        return "authorizer.class.name is not set, so every client has full access";
    if (name == "ssl.client.auth" && is_secured) {
        return "it applies to SSL listeners; for SASL_SSL, set "
               "listener.name.LISTENER.ssl.client.auth";
    }
    if (name == "weir.jwks.ca") return "no listener enables OAUTHBEARER";
    if (name.starts_with("weir.tls.")) return "no listener has the protocol SSL or SASL_SSL";
    if (name.starts_with(users_prefix) || name == "weir.node.user")
        return "no listener uses SASL with PLAIN or SCRAM";
    for (const auto* each :
         {"ssl.", "sasl.", "principal.", "security.providers", "connections.max.reauth.ms"}) {
        if (name.starts_with(each)) return "no listener of this node uses it";
    }
    return {};
}

}  // namespace

void check_security_options(option_values& from, const std::set<std::string>& used,
                            bool is_secured) {
    for (const auto& [name, each] : from.written().values) {
        const auto* known = find_broker_option(name);
        if (known == nullptr || known->use != standing::served) continue;
        if (is_secured && check_java_choice(from, name, *known)) continue;
        if (used.contains(name) || name.starts_with(http_prefix)) {
            check_resolved(from, name);
            continue;
        }
        const auto why = why_unused(name, *known, is_secured);
        if (why.empty() || each.value == known->initial.value_or("")) continue;
        auto reason = fmt::format("has no effect: {}", why);
        // Kafka's files often have leftovers, but Weir's own keys are set to protect this broker.
        if (name.starts_with("weir.")) {
            from.error(name, std::move(reason));
        } else {
            from.warning(name, std::move(reason));
        }
    }
}

}  // namespace weir::config
