#include "config/setting_changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "base/text/lists.hpp"
#include "config/broker_file.hpp"
#include "config/http_config.hpp"
#include "config/listener_values.hpp"

namespace weir::config {
namespace {

bool is_http_user(std::string_view name) {
    return name.starts_with(http_users_prefix) || name.starts_with(http_viewers_prefix);
}

bool is_broker_user(std::string_view name) {
    const auto* known = find_broker_option(name);
    if (known == nullptr) return false;
    return known->name.starts_with(users_prefix) || known->name == "super.users" ||
           known->name == "weir.node.user" || known->name == "sasl.jaas.config" ||
           known->name == jaas_sections_option;
}

bool is_same_login(const node_login& left, const node_login& right) {
    return std::tie(left.mechanism, left.username, left.password) ==
           std::tie(right.mechanism, right.username, right.password);
}

bool has_same_jwks_trust(const listener_config& left, const listener_config& right) {
    const auto& was = left.tokens.jwks_tls;
    const auto& is = right.tokens.jwks_tls;
    return was.trust_store.value == is.trust_store.value &&
           was.trust_store_password.value == is.trust_store_password.value;
}

}  // namespace

setting_changes compare_settings(const settings& before, const settings& now) {
    std::set<std::string> names;
    for (const auto* side : {&before, &now}) {
        for (const auto& [name, each] : side->values)
            names.insert(name);
    }
    // Removing the last login would open the port, which a reload must not do by accident.
    const bool keeps_http_logins =
        std::ranges::any_of(now.values, [](const auto& each) { return is_http_user(each.first); });
    setting_changes out;
    for (const auto& name : names) {
        const auto* was = before.find(name);
        const auto* is = now.find(name);
        if (was != nullptr && is != nullptr && was->value == is->value) continue;
        const bool is_user = is_http_user(name) ? keeps_http_logins : is_broker_user(name);
        (is_user ? out.users : out.needs_restart).push_back(name);
    }
    return out;
}

std::string why_restart_is_needed(const broker_config& before, const broker_config& now) {
    const auto others = compare_settings(before.written, now.written).needs_restart;
    if (!others.empty()) {
        const auto shown = [&](const std::string& name) {
            const auto* found = now.written.find(name);
            if (found == nullptr) found = before.written.find(name);
            return is_from_toml(*found) ? written_name(name) : name;
        };
        return base::join(others, ", ", shown) + " needs a restart";
    }
    if (!before.security || !now.security) return {};
    const auto& was = *before.security;
    const auto& is = *now.security;
    if (!std::ranges::equal(was.listeners, is.listeners, has_same_jwks_trust))
        return "another trust store for the JWKS needs a restart";
    if (before.is_alone()) return {};
    for (const auto login : {&security_config::to_brokers, &security_config::to_controllers}) {
        if (is_same_login(was.*login, is.*login)) continue;
        return fmt::format("changing the login of the nodes on listener {} needs a restart",
                           (was.*login).listener);
    }
    return {};
}

}  // namespace weir::config
