// authorizer: decides a request from the ACLs, as Kafka's StandardAuthorizer does. Pure.
// It differs in one point: a rule for all topics does not cover the configurations of connectors.
#pragma once

#include <vector>

#include "broker/security/core/acl_set.hpp"

namespace weir::broker::security {

struct authorizer {
    std::vector<std::string> super_users;  // full names, such as User:admin
    bool allows_if_no_acl = false;

    bool is_super_user(std::string_view principal) const;
    bool allows(const acl_set& acls, const acl_request& request) const;
    // Whether the operation is allowed on at least one name. Ignores the request's name.
    bool allows_some_name(const acl_set& acls, acl_request request) const;
};

}  // namespace weir::broker::security
