// security_config: the typed TLS, SASL and authorizer settings of a broker. Plain values, with
// passwords in them. Making them opens no file.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/tls/options.hpp"
#include "config/security_protocol.hpp"

namespace weir::config {

struct broker_config;
struct listener;

struct mechanism_config {
    std::string name;                          // "SCRAM-SHA-512"
    std::int64_t session_ms_max = 0;           // 0: no limit
    std::map<std::string, std::string> users;  // passwords by name
    // The node's own login, from the JAAS entry.
    std::string username;
    std::string password;
};

// How OAUTHBEARER tokens are checked.
struct token_config {
    std::string jwks_url;
    base::tls::options jwks_tls;  // only the trust store; not set: the system's authorities
    std::string issuer;
    std::vector<std::string> audiences;
    std::string subject_claim;
    std::int64_t clock_skew_seconds = 0;
    std::int64_t refresh_ms = 0;
};

struct listener_config {
    std::string name;
    security_protocol protocol = security_protocol::plaintext;
    base::tls::options tls;
    std::string principal_rules;
    std::vector<mechanism_config> mechanisms;
    token_config tokens;
    std::int64_t login_frame_size_max = 524'288;
    std::int64_t failed_login_delay_ms = 100;

    bool requires_certificate() const;
};

// How this node connects to a listener of other nodes.
struct node_login {
    std::string listener;
    std::string mechanism;  // empty without SASL, or if there is a problem
    std::string username;
    std::string password;
    std::string problem;  // why the node cannot log in; a node without peers still starts
};

struct security_config {
    // This node's listeners, and those that it connects to.
    std::vector<listener_config> listeners;
    node_login to_brokers;
    node_login to_controllers;
    bool has_authorizer = false;
    bool allows_if_no_acl = false;
    std::vector<std::string> super_users;  // "User:admin"

    // Null if there is no such listener.
    const listener_config* find(std::string_view listener) const;
    // `name` has no "User:".
    bool is_super_user(std::string_view name) const;
};

// The listeners that this node serves as a voter.
std::vector<listener> controller_listeners(const broker_config& node);

}  // namespace weir::config
