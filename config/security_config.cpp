#include "config/security_config.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "config/listener_values.hpp"

namespace weir::config {
namespace {

void read_authorizer(const listener_values& from, security_config& into) {
    const auto name = from.text("authorizer.class.name");
    if (name.empty()) return;
    if (name != standard_authorizer) {
        from.error("authorizer.class.name",
                   fmt::format("{} is not supported; use {}", name, standard_authorizer));
    }
    into.has_authorizer = true;
    into.allows_if_no_acl = to_boolean(from.text("allow.everyone.if.no.acl.found"));
    const auto listed = from.text("super.users");
    for (auto each : base::split(listed, ';')) {
        each = base::java_trim(each);
        if (each.empty()) continue;
        into.super_users.emplace_back(each);
        if (!each.contains(':')) {
            from.error("super.users", fmt::format("'{0}' has no type; write User:{0}", each));
        } else if (each.contains('=') && each.contains(", ") && !each.contains("\\, ")) {
            from.all.warning(
                "super.users",
                fmt::format("'{}' matches no certificate; remove the spaces after the commas",
                            each));
        } else if (!each.starts_with("User:") || each.rfind("User:") > 0) {
            from.all.warning("super.users",
                             fmt::format("'{}' matches no user; write User:NAME, and separate the "
                                         "users with semicolons",
                                         each));
        }
    }
}

class security_reader {
  public:
    security_reader(option_values& from, const broker_config& node) : from_(from), node_(node) {}

    std::shared_ptr<const security_config> read() {
        const auto& cluster = node_.cluster;
        read_authorizer(values_of(""), made_);
        for (const auto& each : node_.listeners)
            add_served(each);
        const auto controllers = controller_listeners(node_);
        for (const auto& each : controllers) {
            add_served(each);
            keep_only_operators(made_.listeners.back());
        }
        const auto& brokers = cluster.inter_broker_listener;
        made_.to_brokers =
            read_login(brokers, mapped_protocol(from_, brokers).value_or(security_protocol()),
                       "sasl.mechanism.inter.broker.protocol", cluster.is_broker);
        const auto quorum = controller_listener_names(from_).front();
        made_.to_controllers = read_login(
            quorum, node_.is_alone() ? security_protocol() : controller_protocol(from_, quorum),
            "sasl.mechanism.controller.protocol", true);
        for (const auto& each : controllers) {
            if (each.name != quorum) admit_nodes(each.name);
        }
        bool is_secured = made_.has_authorizer;
        for (const auto& each : made_.listeners)
            is_secured = is_secured || each.protocol != security_protocol::plaintext;
        for (const auto& each : node_.listeners)
            warn_if_open(each);
        for (const auto& each : controllers) {
            if (is_secured) warn_if_open(each);
        }
        check_super_users();
        check_security_options(from_, used_, is_secured);
        return is_secured ? std::make_shared<const security_config>(std::move(made_)) : nullptr;
    }

  private:
    listener_values values_of(std::string_view name) {
        return {.all = from_, .used = used_, .prefix = listener_prefix(name)};
    }

    listener_config& add(const std::string& name, security_protocol protocol) {
        auto& added = made_.listeners.emplace_back();
        added.name = name;
        added.protocol = protocol;
        if (has_tls(protocol)) read_tls(values_of(name), added);
        return added;
    }

    void add_served(const listener& served) {
        auto& added = add(served.name, served.protocol);
        if (has_tls(served.protocol)) check_server_tls(values_of(served.name), added);
        if (has_sasl(served.protocol)) read_sasl(values_of(served.name), added);
    }

    // The users for all listeners are mostly applications, which must not take part in the quorum.
    void keep_only_operators(listener_config& controller) {
        if (controller.mechanisms.empty()) return;
        const auto values = values_of(controller.name);
        const auto own = node_user(values, made_);
        for (auto& mechanism : controller.mechanisms) {
            std::erase_if(mechanism.users, [&](const auto& user) {
                const auto key = users_prefix + user.first;
                return user.first != own && from_.find(key) && values.key(key) == key &&
                       !made_.is_super_user(user.first);
            });
        }
    }

    bool may_be_known(const std::string& user) const {
        for (const auto& each : made_.listeners) {
            const bool takes_certificates = each.tls.client_auth != base::tls::client_auth::none;
            if (!has_sasl(each.protocol) && (takes_certificates || user == "ANONYMOUS"))
                return true;
            for (const auto& mechanism : each.mechanisms) {
                if (mechanism.name == "OAUTHBEARER" || mechanism.users.contains(user)) return true;
            }
        }
        return false;
    }

    // Only for TOML, because the super users in Kafka's files are often stored users.
    void check_super_users() {
        const auto* written = from_.find("super.users");
        if (!made_.has_authorizer || !written || !is_from_toml(*written)) return;
        if (made_.super_users.empty())
            from_.warning("super.users", "is empty, so no user can add the first ACL");
        for (const auto& each : made_.super_users) {
            if (may_be_known(each.substr(each.find(':') + 1))) continue;
            from_.warning("super.users", fmt::format("{} is not in broker.users", each));
        }
    }

    void warn_if_open(const listener& served) {
        if (is_loopback(served.host) || has_sasl(served.protocol)) return;
        if (made_.find(served.name)->requires_certificate()) return;
        from_.warning("listeners",
                      fmt::format("{}://{}:{} is open to the network without authentication",
                                  served.name, served.host, served.port));
    }

    node_login read_login(const std::string& name, security_protocol protocol,
                          std::string_view option, bool is_needed) {
        const auto served = std::ranges::find(made_.listeners, name, &listener_config::name);
        auto& target = served == made_.listeners.end() ? add(name, protocol) : *served;
        node_login login{.listener = name};
        if (!has_sasl(target.protocol)) return login;
        const auto problem = find_credentials(target, option, login);
        if (problem.empty()) return login;
        if (is_needed && node_.has_other_voters()) {
            from_.error(from_.find(option) ? option : "listeners",
                        fmt::format("nodes cannot log in on listener {}: {}", name, problem));
        }
        return {.listener = name, .problem = problem};
    }

    // Other nodes may already connect to this further controller listener, with the login that this
    // node will use too. Its problems are reported when the listener becomes the first.
    void admit_nodes(const std::string& name) {
        auto& target = *std::ranges::find(made_.listeners, name, &listener_config::name);
        node_login login;
        if (has_sasl(target.protocol))
            find_credentials(target, "sasl.mechanism.controller.protocol", login);
    }

    // Returns why there are none, or an empty text.
    std::string find_credentials(listener_config& target, std::string_view option,
                                 node_login& into) {
        const auto values = values_of(target.name);
        const auto user = node_user(values, made_);
        auto& enabled = target.mechanisms;
        const auto find = [&enabled](std::string_view name) {
            return std::ranges::find(enabled, name, &mechanism_config::name);
        };
        into.mechanism = values.text(option);
        if (!values.has(option)) {
            if (user.empty()) return fmt::format("set {}, or broker.node_user in TOML", option);
            const bool has_scram = enabled.empty() || find("SCRAM-SHA-512") != enabled.end();
            into.mechanism = has_scram ? "SCRAM-SHA-512" : enabled.front().name;
        }
        const bool is_scram =
            into.mechanism == "SCRAM-SHA-256" || into.mechanism == "SCRAM-SHA-512";
        if (!is_scram && into.mechanism != "PLAIN")
            return fmt::format("{} is not supported for nodes; use PLAIN or SCRAM", into.mechanism);
        const auto served = find(into.mechanism);
        if (!enabled.empty() && served == enabled.end())
            return fmt::format("sasl.enabled.mechanisms does not include {}", into.mechanism);
        auto own = read_mechanism(values, target.name, into.mechanism);
        into.username = own.username.empty() ? user : own.username;
        into.password = own.username.empty() ? own.users[user] : own.password;
        const auto key = values.for_mechanism(into.mechanism).mechanism_prefix + "sasl.jaas.config";
        if (into.username.empty() || into.password.empty()) {
            return fmt::format("set username and password in {} ({}), or broker.node_user in TOML",
                               key, variable_name(key));
        }
        if (enabled.empty()) return {};
        // A stored user would need the quorum, which needs this login.
        if (is_scram) served->users.emplace(into.username, into.password);
        if (!is_scram && !node_.is_alone() && own.users[into.username] != into.password) {
            from_.warning(key, fmt::format("nodes log in as {0}, but listener {1} has no user_{0} "
                                           "with that password",
                                           into.username, target.name));
        }
        return {};
    }

    option_values& from_;
    const broker_config& node_;
    std::set<std::string> used_;
    security_config made_;
};

}  // namespace

const listener_config* security_config::find(std::string_view listener) const {
    const auto found = std::ranges::find(listeners, listener, &listener_config::name);
    return found == listeners.end() ? nullptr : &*found;
}

bool security_config::is_super_user(std::string_view name) const {
    return std::ranges::count(super_users, fmt::format("User:{}", name)) > 0;
}

std::vector<listener> controller_listeners(const broker_config& node) {
    if (!node.cluster.controller_listener) return {};
    auto all = node.controllers;
    if (all.empty()) all.emplace_back();
    all.front() = *node.cluster.controller_listener;
    return all;
}

void read_security(option_values& from, broker_config& into) {
    into.security = security_reader(from, into).read();
}

}  // namespace weir::config
