// node_security: turns the security settings into what listeners and links between nodes use.
// These functions read the key stores and trust stores.
#pragma once

#include "broker/security/client_security.hpp"
#include "broker/security/listener_security.hpp"
#include "broker/server/node.hpp"
#include "config/security_config.hpp"

namespace weir::broker::server {

// Adds the problems of stores, mapping rules and the nodes' principals to `into`.
void check_security(const config::broker_config& config, config::settings& into);
// Only the errors, for a caller that then starts the node, which logs the warnings.
std::vector<config::problem> security_errors(const config::broker_config& config);

class certificates;

// Null for PLAINTEXT. Adds the listener's TLS contexts to `watched`.
std::expected<std::shared_ptr<const security::listener_security>, std::string> secure_listener(
    const config::broker_config& config, const config::listener& listener,
    const node_options& options, certificates& watched);

// A copy of `current` with the users of `wanted`. Takes milliseconds for each user.
std::shared_ptr<const security::listener_security> with_users(
    const security::listener_security& current, const config::listener_config& wanted);

// For connections to other nodes. Null for PLAINTEXT, and if the node has no login.
std::expected<std::shared_ptr<const security::client_security>, std::string> secure_link(
    const config::broker_config& config, const config::node_login& login);

}  // namespace weir::broker::server
