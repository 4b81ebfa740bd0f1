// Does for TLS and SASL what the start scripts of Kafka's container images do. read_environment()
// has stored their variables like options: KAFKA_CLIENT_USERS as client.users.
#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "config/external_settings.hpp"
#include "config/jaas.hpp"
#include "config/listener_values.hpp"
#include "config/substitution.hpp"

namespace weir::config {
namespace {

constexpr const char* secrets_directory = "/etc/kafka/secrets/";
constexpr const char* bitnami_directory = "/opt/bitnami/kafka/config/certs/";
constexpr const char* bitnami_mount = "/bitnami/kafka/config/certs/";

std::vector<std::string> split_at_any(std::string text, std::string_view separators) {
    for (auto& each : text) {
        if (separators.contains(each)) each = ',';
    }
    return split_list(text);
}

// A setting with an empty value stands for a variable that is not set.
class container_reader {
  public:
    container_reader(settings& into, const substitution_sources& from)
        : into_(into), options_(into), from_(from) {}

    void read() {
        controllers_ = controller_listener_names(options_);
        std::vector<std::string> names{controllers_.front()};
        if (const auto parsed = parse_listeners(options_.text("listeners"))) {
            for (const auto& each : *parsed)
                names.push_back(each.name);
        }
        for (const auto& name : names) {
            const auto protocol = mapped_protocol(options_, name).value_or(security_protocol());
            if (has_tls(protocol)) tls_listeners_.push_back(name);
            if (has_sasl(protocol)) sasl_listeners_.push_back(name);
        }
        if (!tls_listeners_.empty()) {
            reject_revocation_checks();
            read_secrets_directory();
            read_bitnami_tls();
            set_default("ssl.truststore.location", java_property("javax.net.ssl.trustStore"));
            set_default("ssl.truststore.password",
                        java_property("javax.net.ssl.trustStorePassword"));
        }
        if (sasl_listeners_.empty()) return;
        const auto file = java_property("java.security.auth.login.config");
        set_default(jaas_sections_option, {.value = content_of(file).value, .place = file.value});
        for (auto& [name, each] : into_.values) {
            if (name.ends_with(jaas_sections_option))
                each.value = with_java_properties(each.value, from_);
        }
        read_bitnami_users();
    }

  private:
    void fail(const setting& cause, const std::string& key, std::string reason) {
        into_.errors.push_back({.place = cause.place, .key = key, .reason = std::move(reason)});
    }

    void set_default(const std::string& name, const setting& value) {
        if (!into_.find(name)) set(name, value);
    }

    void set(const std::string& name, const setting& value) {
        if (!value.value.empty()) into_.values[name] = value;
    }

    setting take(const std::string& name) {
        const auto* found = into_.find(name);
        auto taken = found ? *found : setting();
        into_.values.erase(name);
        return taken;
    }

    // NAME_FILE overrides NAME.
    setting take_bitnami(const std::string& name) {
        const auto direct = take(name);
        const auto file = take(name + ".file");
        return file.value.empty() ? direct : content_of(file);
    }

    setting take_secret_path(const std::string& name) {
        auto path = take(name);
        if (!path.value.empty() && !path.value.starts_with('/'))
            path.value.insert(0, secrets_directory);
        return path;
    }

    setting content_of(setting path) {
        if (path.value.empty()) return path;
        const auto text = from_.file(path.value);
        if (!text) fail(path, path.value, "cannot be read: " + text.error());
        path.value = text ? text->substr(0, text->find_last_not_of("\r\n") + 1) : "";
        return path;
    }

    setting java_property(std::string_view name) const {
        return config::java_property(name, from_);
    }

    void reject_revocation_checks() {
        constexpr const char* name = "com.sun.net.ssl.checkRevocation";
        const auto wanted = java_property(name);
        if (!to_boolean(wanted.value)) return;
        fail(wanted, name,
             "is not supported, so revoked certificates would get in; remove it, and deny their "
             "users with ACLs");
    }

    void read_secrets_directory() {
        for (const std::string store : {"ssl.keystore", "ssl.truststore", "ssl.key"}) {
            set(store + ".location", take_secret_path(store + ".filename"));
            set(store + ".password", content_of(take_secret_path(store + ".credentials")));
        }
    }

    void read_bitnami_tls() {
        const bool is_bitnami = std::ranges::any_of(into_.values, [](const auto& each) {
            const auto& place = each.second.place;
            return place.starts_with("KAFKA_CFG_") || place.starts_with("KAFKA_TLS_");
        });
        if (!is_bitnami) return;
        for (const auto& name : tls_listeners_) {
            auto key = fmt::format("tls.{}.client.auth", base::lower(name));
            std::ranges::replace(key, '_', '.');
            set(listener_prefix(name) + "ssl.client.auth", take(key));
        }
        set_default("ssl.client.auth", take_bitnami("tls.client.auth"));
        set_default("ssl.client.auth", {.value = "required", .place = "KAFKA_TLS_CLIENT_AUTH"});
        const auto password = take_bitnami("certificate.password");
        for (const std::string store : {"ssl.keystore", "ssl.truststore", "ssl.key"})
            set_default(store + ".password", password);
        set_default("ssl.truststore.location", take_bitnami("tls.truststore.file"));
        const bool is_pem = base::equals_ignoring_case(take_bitnami("tls.type").value, "PEM");
        if (!into_.find("ssl.truststore.certificates"))
            find_store("ssl.truststore.location", is_pem ? "truststore.pem" : "truststore.jks");
        if (into_.find("ssl.keystore.location") || into_.find("ssl.keystore.key")) return;
        if (!is_pem) return find_store("ssl.keystore.location", "keystore.jks");
        find_store("weir.tls.cert", "keystore.pem");
        find_store("weir.tls.key", "keystore.key");
    }

    void find_store(const std::string& option, std::string_view file) {
        for (const auto* directory : {bitnami_directory, bitnami_mount}) {
            const setting path{.value = fmt::format("{}kafka.{}", directory, file),
                               .place = "KAFKA_TLS_TYPE"};
            if (from_.file(path.value)) set_default(option, path);
        }
    }

    void read_bitnami_users() {
        take_bitnami("client.listener.name");  // only configures the image's own tools
        const auto users = take_bitnami("client.users");
        const auto secrets = take_bitnami("client.passwords");
        const auto passwords = split_at_any(secrets.value, "; ");
        const bool has_default_name = users.value.empty() && !passwords.empty();
        const auto names = split_at_any(has_default_name ? "user" : users.value, "; ");
        if (names.size() != passwords.size()) {
            return fail(has_default_name ? secrets : users, "KAFKA_CLIENT_PASSWORDS",
                        "needs one password for each user; Weir has no default passwords");
        }
        for (const auto& listener : sasl_listeners_) {
            if (std::ranges::count(controllers_, listener) > 0) continue;
            for (std::size_t index = 0; index < names.size(); ++index) {
                set(listener_prefix(listener) + users_prefix + names[index],
                    {.value = passwords[index], .place = secrets.place});
            }
        }
        read_bitnami_login("controller", controllers_);
        read_bitnami_login("inter.broker", {inter_broker_listener_name(options_)});
    }

    void read_bitnami_login(std::string_view role, std::vector<std::string> listeners) {
        auto user = take_bitnami(fmt::format("{}.user", role));
        const auto key = fmt::format("{}.password", role);
        const auto password = take_bitnami(key);
        std::erase_if(listeners, [this](const auto& each) {
            return std::ranges::count(sasl_listeners_, each) == 0;
        });
        if (listeners.empty()) return;
        if (password.value.empty()) {
            if (user.value.empty()) return;
            return fail(user, variable_name(key), "is not set; Weir has no default passwords");
        }
        if (user.value.empty()) user.value = role == "controller" ? "controller_user" : "user";
        for (const auto& each : listeners)
            set_bitnami_login(each, user, password);
    }

    void set_bitnami_login(const std::string& listener, const setting& user,
                           const setting& password) {
        const bool is_controller = std::ranges::count(controllers_, listener) > 0;
        const auto prefix = listener_prefix(listener);
        const auto option = prefix + users_prefix + user.value;
        if (const auto* client = into_.find(option); client && client->value != password.value)
            options_.warning(option, "is overridden by " + password.place);
        set(option, password);
        set(prefix + "weir.node.user", user);
        const auto* mechanism = into_.find("sasl.mechanism.controller.protocol");
        if (is_controller && mechanism) set_default(prefix + "sasl.enabled.mechanisms", *mechanism);
    }

    settings& into_;
    option_values options_;
    const substitution_sources& from_;
    std::vector<std::string> controllers_;
    std::vector<std::string> tls_listeners_;
    std::vector<std::string> sasl_listeners_;
};

std::optional<setting> find_property(std::string_view name, const substitution_sources& from) {
    const auto flag = fmt::format("-D{}=", name);
    std::optional<setting> found;
    for (const auto* variable : {"JAVA_TOOL_OPTIONS", "KAFKA_OPTS", "EXTRA_ARGS"}) {
        const auto text = from.environment(variable).value_or("");
        const auto at = text.rfind(flag);
        if (at == text.npos) continue;
        auto value = std::string_view(text).substr(at + flag.size());
        const auto closing = value.starts_with('"') || value.starts_with('\'')
                                 ? value.find(value.front(), 1)
                                 : value.npos;
        value = value.substr(
            0, value.find_first_of(base::whitespace, closing == value.npos ? 0 : closing));
        found = {.value = std::string(base::trim(value, "\"'")), .place = variable};
    }
    return found;
}

}  // namespace

setting java_property(std::string_view name, const substitution_sources& from) {
    auto found = find_property(name, from).value_or(setting());
    for (const std::string_view prefix : {"=", "file:"}) {
        if (found.value.starts_with(prefix)) found.value.erase(0, prefix.size());
    }
    return found;
}

std::string with_java_properties(std::string_view jaas_file, const substitution_sources& from) {
    return expand_jaas_properties(jaas_file, [&from](std::string_view name) {
        return find_property(name, from).transform([](setting found) {
            return std::move(found.value);
        });
    });
}

void resolve_container_variables(settings& into, const substitution_sources& from) {
    container_reader(into, from).read();
}

}  // namespace weir::config
