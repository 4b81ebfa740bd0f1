#include "broker/security/core/authorizer.hpp"

#include <algorithm>

namespace weir::broker::security {
namespace {

// Whether other rules show that the principal is a worker, a node or an administrator. The last
// two can read every topic anyway.
bool is_trusted_with_secrets(const acl_set& acls, const acl_request& config_topic) {
    const auto allowing_rule = [&](acl_operation operation, resource_type resource,
                                   std::string_view name) {
        const auto* rule =
            acls.find({config_topic.principal, config_topic.host, operation, resource, name}).rule;
        return rule && rule->permission == acl_permission::allow ? rule : nullptr;
    };
    for (const auto operation : {acl_operation::alter, acl_operation::cluster_action}) {
        if (allowing_rule(operation, resource_type::cluster, cluster_resource_name)) return true;
    }
    // The writers of __weir-configs.GROUP share the id connect-weir-configs.GROUP.
    const auto id = "connect-" + std::string(config_topic.name.substr(2));
    const auto* rule = allowing_rule(acl_operation::write, resource_type::transactional_id, id);
    return rule && rule->name.starts_with("connect");
}

}  // namespace

bool authorizer::is_super_user(std::string_view principal) const {
    return std::ranges::find(super_users, principal) != super_users.end();
}

bool authorizer::allows(const acl_set& acls, const acl_request& request) const {
    if (is_super_user(request.principal)) return true;
    const auto match = acls.find(request);
    if (match.rule) return match.rule->permission == acl_permission::allow;
    if (match.has_broad_allow) return is_trusted_with_secrets(acls, request);
    return allows_if_no_acl && !match.resource_has_rules;
}

bool authorizer::allows_some_name(const acl_set& acls, acl_request request) const {
    // The empty name stands for a resource that only wildcard rules cover.
    request.name = {};
    return allows(acls, request) || acls.allows_some_name(request);
}

}  // namespace weir::broker::security
