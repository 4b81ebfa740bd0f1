// Reads the SASL options of a listener: its mechanisms, their users, and the rules for tokens.
#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "config/broker_file.hpp"
#include "config/jaas.hpp"
#include "config/listener_values.hpp"
#include "config/value_types.hpp"

namespace weir::config {
namespace {

// Empty if the mechanism is not supported.
std::string_view login_module_of(std::string_view mechanism) {
    if (mechanism == "PLAIN") return "org.apache.kafka.common.security.plain.PlainLoginModule";
    if (mechanism == "SCRAM-SHA-256" || mechanism == "SCRAM-SHA-512")
        return "org.apache.kafka.common.security.scram.ScramLoginModule";
    if (mechanism == "OAUTHBEARER")
        return "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";
    return {};
}

std::map<std::string, std::string> configured_users(const listener_values& from) {
    std::map<std::string, std::string> users;
    for (const auto& prefix : {std::string(users_prefix), from.prefix + users_prefix}) {
        for (const auto& [name, each] : from.all.written().values) {
            if (!name.starts_with(prefix)) continue;
            from.used.insert(name);
            if (each.value.empty()) from.all.error(name, "the password is empty");
            users[name.substr(prefix.size())] = each.value;
        }
    }
    return users;
}

// Anybody who has seen a template of the file could log in with the text of the reference.
void check_expanded(option_values& from, const std::string& key, const jaas_entry& entry) {
    const bool is_file = !entry.section.empty();
    // A TOML file has been checked, and can escape a ${. What it reads from elsewhere has not.
    const bool is_checked = !is_file && is_from_toml(*from.find(key));
    for (const auto& [name, value] : entry.options) {
        if (name != "password" && name != "clientSecret" && !name.starts_with("user_")) continue;
        // Java rejects every ${...} in a JAAS file that it cannot expand.
        const bool has_property = is_file && value.find('}', value.find("${")) != value.npos;
        const bool is_template = is_checked ? is_one_reference(value) : has_reference(value);
        if (!has_property && !is_template) continue;
        const auto reference = is_file && is_one_reference(value) ? value : "a ${...}";
        from.error(key, fmt::format("{} has {}, which was not resolved; {}", name, reference,
                                    is_file ? "set the system property with -D in KAFKA_OPTS"
                                            : "write the password, or use config.providers"));
    }
}

// The reader has rejected the users, so their absence is no further error.
bool has_rejected_users(const option_values& from) {
    return std::ranges::any_of(from.written().errors, [](const problem& each) {
        const auto key = "." + each.key + ".";
        return key.contains(".users.") || each.place.contains("_PASSWORD") ||
               each.place.contains("_USER");
    });
}

void take_jaas_entry(option_values& from, const std::string& key, const jaas_entry& entry,
                     mechanism_config& into) {
    bool is_known = false;
    for (const auto* each : {"PLAIN", "SCRAM-SHA-256", "OAUTHBEARER"})
        is_known = is_known || entry.module == login_module_of(each);
    if (!is_known) {
        return from.error(key, fmt::format("the login module {} is not supported; {} needs {}",
                                           entry.module, into.name, login_module_of(into.name)));
    }
    check_expanded(from, key, entry);
    const bool matches = entry.module == login_module_of(into.name);
    if (entry.options.contains("username") && (matches || into.username.empty())) {
        into.username = entry.option("username");
        into.password = entry.option("password");
    }
    constexpr std::string_view user = "user_";
    for (const auto& [name, password] : entry.options) {
        if (!name.starts_with(user)) continue;
        if (entry.module != login_module_of("PLAIN")) {
            from.warning(key, "user_NAME has no effect outside PlainLoginModule");
        } else if (matches && !password.empty()) {
            into.users.emplace(name.substr(user.size()), password);
        } else if (matches) {
            from.warning(key, fmt::format("{} has an empty password and cannot log in", name));
        }
    }
}

// The JAAS entries for a mechanism, and the option that holds them.
struct jaas_source {
    std::string key;
    std::vector<jaas_entry> entries = {};
};

jaas_source read_jaas_sections(const listener_values& from, const std::string& listener) {
    const auto key = from.key(jaas_sections_option);
    const auto* text = from.all.find(key);
    if (text == nullptr) return {key};
    auto entries = parse_jaas_file(text->value);
    if (!entries) {
        from.all.error(key, entries.error());
        return {key};
    }
    auto section = base::lower(listener) + ".KafkaServer";
    if (std::ranges::count(*entries, section, &jaas_entry::section) == 0) section = "KafkaServer";
    std::erase_if(*entries, [&section](const auto& each) { return each.section != section; });
    return {key, std::move(*entries)};
}

// `from` has the prefix of the mechanism.
jaas_source read_jaas(const listener_values& from, const std::string& listener) {
    const auto key = from.mechanism_prefix + "sasl.jaas.config";
    from.used.insert(key);
    if (!from.all.find(key)) return read_jaas_sections(from, listener);
    const auto entry = parse_jaas(from.all.text(key));
    if (entry) return {key, {*entry}};
    from.all.error(key, entry.error());
    return {key};
}

void take_jwks_trust(option_values& from, const std::string& key, const jaas_entry& entry,
                     base::tls::options& into) {
    for (const auto& [name, value] : entry.options) {
        if (!name.starts_with("ssl.") || name == "ssl.truststore.type") continue;
        const base::tls::setting found{.value = value,
                                       .name = fmt::format("{} in {}", name, key),
                                       .is_inline = name == "ssl.truststore.certificates"};
        if (name == "ssl.truststore.password") {
            into.trust_store_password = found;
        } else if (name != "ssl.truststore.location" && !found.is_inline) {
            from.warning(key, name + " has no effect; only ssl.truststore.* applies to the JWKS");
        } else if (into.trust_store.value.empty()) {
            into.trust_store = found;
        } else {
            from.error(key, fmt::format("{} conflicts with {}; set only one of them", name,
                                        into.trust_store.name));
        }
    }
}

void read_jwks_trust(const listener_values& from, listener_config& into) {
    auto& tls = into.tokens.jwks_tls;
    const auto key = from.key("weir.jwks.ca");
    if (const auto* written = from.all.find(key)) {
        tls.trust_store = {.value = from.all.text(key),
                           .name = is_from_toml(*written) ? written_name(key) : key};
    }
    tls.trust_store_password.name = "ssl.truststore.password in the JAAS entry";
    const auto jaas = read_jaas(from, into.name);
    for (const auto& each : jaas.entries) {
        if (each.module == login_module_of("OAUTHBEARER"))
            take_jwks_trust(from.all, jaas.key, each, tls);
    }
    if (tls.trust_store.value.empty() || into.tokens.jwks_url.starts_with("https:")) return;
    from.all.warning(from.key("sasl.oauthbearer.jwks.endpoint.url"),
                     fmt::format("is not an https URL, so {} has no effect", tls.trust_store.name));
    tls.trust_store.value.clear();
}

void read_tokens(const listener_values& from, listener_config& into) {
    constexpr std::string_view url_option = "sasl.oauthbearer.jwks.endpoint.url";
    auto& tokens = into.tokens;
    tokens.jwks_url = from.text(url_option);
    tokens.issuer = from.text("sasl.oauthbearer.expected.issuer");
    tokens.audiences = split_list(from.text("sasl.oauthbearer.expected.audience"));
    tokens.subject_claim = from.text("sasl.oauthbearer.sub.claim.name");
    tokens.clock_skew_seconds = from.number("sasl.oauthbearer.clock.skew.seconds");
    tokens.refresh_ms = from.number("sasl.oauthbearer.jwks.endpoint.refresh.ms");
    read_jwks_trust(from, into);
    if (!tokens.jwks_url.empty() && tokens.audiences.empty()) {
        from.all.warning(from.key(url_option),
                         "tokens that the provider issues for other services are accepted too; set "
                         "sasl.oauthbearer.expected.audience");
    }
    if (!tokens.jwks_url.empty()) return;
    from.error("sasl.enabled.mechanisms",
               fmt::format("listener {} enables OAUTHBEARER, and Weir accepts no unsigned tokens; "
                           "set {}",
                           into.name, url_option));
}

}  // namespace

std::string node_user(const listener_values& from, const security_config& security) {
    const auto users = configured_users(from);
    auto chosen = from.text("weir.node.user");
    if (users.contains(chosen)) return chosen;
    if (!chosen.empty())
        from.error("weir.node.user", fmt::format("'{}' is not a configured user", chosen));
    for (const auto& each : security.super_users) {
        chosen = each.substr(each.find(':') + 1);
        if (users.contains(chosen)) return chosen;
    }
    return {};
}

mechanism_config read_mechanism(const listener_values& from, const std::string& listener,
                                const std::string& mechanism) {
    const auto own = from.for_mechanism(mechanism);
    mechanism_config made{.name = mechanism,
                          .session_ms_max = own.number("connections.max.reauth.ms")};
    if (mechanism != "OAUTHBEARER") made.users = configured_users(from);
    const auto jaas = read_jaas(own, listener);
    for (const auto& each : jaas.entries)
        take_jaas_entry(from.all, jaas.key, each, made);
    return made;
}

void read_sasl(const listener_values& from, listener_config& into) {
    constexpr std::string_view option = "sasl.enabled.mechanisms";
    into.login_frame_size_max = from.number("sasl.server.max.receive.size");
    into.failed_login_delay_ms = from.number("connection.failed.authentication.delay.ms");
    if (!from.has(option) && configured_users(from).empty()) {
        if (has_rejected_users(from.all)) return;
        return from.all.error("listeners",
                              fmt::format("listener {} needs users (broker.users in TOML) or {}; "
                                          "the default is GSSAPI, which is not supported",
                                          into.name, option));
    }
    const auto names =
        split_list(from.has(option) ? from.text(option) : "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
    if (names.empty()) from.error(option, fmt::format("listener {} has no mechanism", into.name));
    for (const auto& name : names) {
        if (login_module_of(name).empty()) {
            from.error(option, fmt::format("listener {} enables {}, which is not supported; choose "
                                           "from PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER",
                                           into.name, name));
            continue;
        }
        into.mechanisms.push_back(read_mechanism(from, into.name, name));
        if (name == "OAUTHBEARER") read_tokens(from.for_mechanism(name), into);
    }
    for (const auto& each : into.mechanisms) {
        if (each.name != "PLAIN" || !each.users.empty() || has_rejected_users(from.all)) continue;
        const auto key = from.prefix + "plain.sasl.jaas.config";
        auto reason = fmt::format(
            "listener {} enables PLAIN but has no users; set {} ({}) with user_NAME=\"PASSWORD\", "
            "or broker.users in TOML",
            into.name, key, variable_name(key));
        // Kafka starts if there is any JAAS text, and the other mechanisms then work.
        const bool has_jaas = from.all.find(key) || from.has(jaas_sections_option);
        if (has_jaas && into.mechanisms.size() > 1) {
            from.all.warning(from.key(option), std::move(reason));
        } else {
            from.error(option, std::move(reason));
        }
    }
}

}  // namespace weir::config
