// selection: the resources and rules that a command line of kafka-acls names. Pure.
// An error without an exception class is a usage error.
#pragma once

#include "cli/admin/acl_calls.hpp"
#include "cli/tools/options.hpp"

namespace weir::cli::tools::acl_admin {

// Only the resource, name and pattern of each are set.
tool_result<acl_list> resources_of(const command_line& line);
// Empty if the line names no principal.
tool_result<acl_list> rules_of(const command_line& line, const acl_binding& resource);
tool_result<std::vector<std::string>> principals_of(const command_line& line,
                                                    std::string_view option);

}  // namespace weir::cli::tools::acl_admin
