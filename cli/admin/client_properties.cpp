#include "cli/admin/client_properties.hpp"

#include <fmt/format.h>

#include "base/text/ascii.hpp"
#include "cli/admin/errors.hpp"
#include "cli/config_files.hpp"
#include "config/external_settings.hpp"
#include "config/jaas.hpp"
#include "connect/kafka/builtin/security.hpp"
#include "connect/kafka/java_settings.hpp"

namespace weir::cli {
namespace {

namespace kafka = connect::kafka;

void warn_of_property(std::string_view text) {
    log_line("WARN", text, "org.apache.kafka.common.config.AbstractConfig");
}

void resolve_references(kafka::setting_list& properties, const config::substitution_sources& from) {
    config::settings resolved;
    for (auto& [name, value] : std::exchange(properties, {}))
        resolved.values[name].value = std::move(value);
    config::resolve_providers(resolved, from);
    for (const auto& each : resolved.warnings)
        warn_of_property(fmt::format("{}: {}", each.key, each.reason));
    for (auto& [name, each] : resolved.values) {
        if (name.starts_with("config.providers.")) warn_of_property(name + " is not supported");
        if (!name.starts_with("config.providers"))
            properties.emplace_back(name, std::move(each.value));
    }
}

// The section KafkaClient, in the form of sasl.jaas.config.
std::expected<std::string, std::string> client_jaas(const std::string& path,
                                                    const config::substitution_sources& from) {
    auto text = from.file(path);
    if (!text) return text;
    const auto entries = config::parse_jaas_file(config::with_java_properties(*text, from));
    if (!entries) return std::unexpected(entries.error());
    for (const auto& entry : *entries) {
        if (entry.section != "KafkaClient") continue;
        auto line = entry.module + " required";
        for (const auto& [name, value] : entry.options) {
            if (config::has_reference(value))
                return std::unexpected(name +
                                       " names a system property that KAFKA_OPTS does not set");
            line += fmt::format(" {}={}", name, config::jaas_quoted(value));
        }
        return line + ";";
    }
    return std::unexpected("there is no section KafkaClient");
}

bool has_property(const kafka::setting_list& properties,
                  std::initializer_list<std::string_view> names) {
    for (const auto name : names) {
        if (!kafka::value_of(properties, name).empty()) return true;
    }
    return false;
}

}  // namespace

kafka::setting_list complete_properties(kafka::setting_list properties) {
    const auto from = secret_sources("");
    if (has_property(properties, {"config.providers"})) resolve_references(properties, from);
    const auto protocol = base::upper(kafka::value_of(properties, "security.protocol"));
    const bool has_login = has_property(properties, {"sasl.jaas.config", "sasl.username"});
    const bool has_trust =
        has_property(properties, {"ssl.truststore.location", "ssl.truststore.certificates",
                                  "ssl.ca.location", "ssl.ca.pem"});
    if (protocol.empty() && (has_login || has_trust))
        warn_of_property("security.protocol is not set, so neither TLS nor SASL is used");
    const auto jaas = config::java_property("java.security.auth.login.config", from).value;
    if (protocol.starts_with("SASL_") && !has_login && !jaas.empty()) {
        if (auto line = client_jaas(jaas, from)) {
            properties.emplace_back("sasl.jaas.config", std::move(*line));
        } else {
            warn_of_property(fmt::format("cannot use the JAAS file {}: {}", jaas, line.error()));
        }
    }
    auto store = config::java_property("javax.net.ssl.trustStore", from).value;
    if (!has_trust && !store.empty()) {
        properties.emplace_back("ssl.truststore.location", std::move(store));
        properties.emplace_back(
            "ssl.truststore.password",
            config::java_property("javax.net.ssl.trustStorePassword", from).value);
    }
    return properties;
}

connect::kafka::setting_list security_settings(
    const std::map<std::string, std::string>& properties) {
    kafka::setting_list out;
    for (const auto& [name, value] : complete_properties({properties.begin(), properties.end()})) {
        if (!kafka::builtin::is_security_setting(name)) continue;
        const auto made = kafka::translate_setting(name, value);
        // As in Java, an unknown name is no error: many files also have a broker's options.
        const bool is_known =
            made.settings.empty() || kafka::builtin::is_supported_security_setting(name);
        if (is_known && made.not_served.empty()) {
            out.insert(out.end(), made.settings.begin(), made.settings.end());
        } else {
            warn_of_property(name + " is not supported");
        }
    }
    return out;
}

}  // namespace weir::cli
