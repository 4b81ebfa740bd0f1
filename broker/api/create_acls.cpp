// CreateAcls (key 30). Creating a rule that exists succeeds.
#include <set>

#include "base/log.hpp"
#include "base/refusal_log.hpp"
#include "broker/api/authorization.hpp"
#include "broker/api/controller_access.hpp"
#include "broker/controller/core/refusals.hpp"
#include "broker/security/core/acl_advice.hpp"

namespace weir::broker::api {

namespace {

// Empty if the rule can match a client.
std::string advice_on_client(const protocol::create_acls_request::acl_creation& rule) {
    auto advice = security::advice_on_principal(rule.principal);
    if (!advice.empty() || rule.host == security::wildcard) return advice;
    const auto address = config::canonical_address(rule.host);
    const auto host = address ? security::acl_host(*address) : "* or one IP address";
    return host == rule.host ? "" : "write the host as " + host;
}

// Kafka stores such rules too, but a DENY that never applies must not pass silently.
void warn_of_ineffective_rules(const protocol::create_acls_request& request) {
    constexpr std::size_t lines_max = 10;
    std::set<std::string> lines;  // a tool sends one rule for each operation
    for (const auto& rule : request.creations) {
        if (lines.size() >= lines_max) break;
        const auto principal = base::shown_name(rule.principal);
        if (const auto advice = advice_on_client(rule); !advice.empty()) {
            lines.insert(fmt::format("the ACL for {} from host {} matches no client; {}", principal,
                                     base::shown_name(rule.host), advice));
        }
        const auto type = static_cast<security::resource_type>(rule.resource_type);
        const auto advice = security::advice_on_resource(
            type, static_cast<security::pattern_type>(rule.resource_pattern_type),
            rule.resource_name, static_cast<acl_operation>(rule.operation));
        if (advice.empty()) continue;
        lines.insert(fmt::format("the ACL for {} on {} {}", principal,
                                 base::shown_name(rule.resource_name), advice));
    }
    for (const auto& line : lines)
        base::log_warn("{}", line);
}

}  // namespace

io::task<protocol::create_acls_response> create_acls(request_context& context,
                                                     protocol::create_acls_request request) {
    using response = protocol::create_acls_response;
    if (!context.node.access) co_return controller::refusal_of<response>(request, no_authorizer());
    warn_of_ineffective_rules(request);
    co_return co_await forward<response>(context, std::move(request));
}

}  // namespace weir::broker::api
