// token_keys: connects a listener's token validator to the source of its keys.
#pragma once

#include <expected>
#include <memory>
#include <string>

#include "base/tls/context.hpp"
#include "broker/security/sasl/server.hpp"
#include "broker/server/node.hpp"
#include "config/security_config.hpp"

namespace weir::broker::server {

// The authorities for an https URL. Null if they are the system's.
std::expected<std::shared_ptr<base::tls::context>, std::string> open_jwks_trust(
    const config::token_config& config);

// Reads a file at once. Other URLs are fetched when the listener starts.
std::expected<std::shared_ptr<security::sasl::token_validator>, std::string> make_token_validator(
    const config::token_config& config, const std::shared_ptr<base::tls::context>& trust,
    const node_options& options);

}  // namespace weir::broker::server
