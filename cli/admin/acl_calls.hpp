// acl_calls: DescribeAcls, CreateAcls and DeleteAcls. As a filter, a binding without a principal
// matches all rules of its resource.
#pragma once

#include "broker/security/core/acl.hpp"
#include "cli/admin/admin_client.hpp"

namespace weir::cli {

using broker::security::acl_binding;
using acl_list = std::vector<acl_binding>;

// Appends the matching rules.
tool_result<void> describe_acls(admin_client& client, const acl_binding& filter, acl_list& into);
tool_result<void> create_acls(admin_client& client, const acl_list& rules);
tool_result<void> delete_acls(admin_client& client, const acl_list& filters);

}  // namespace weir::cli
