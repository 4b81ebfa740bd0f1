// How a tool reaches the cluster: --bootstrap-server, --bootstrap-controller, --command-config.
#pragma once

#include <string>
#include <string_view>

#include "cli/admin/bootstrap.hpp"
#include "cli/tools/options.hpp"

namespace weir::cli::tools {

// From the options that `line` has under these names; the file may set default.api.timeout.ms,
// request.timeout.ms, client.id and the security settings.
tool_result<admin_options> connection_of(const command_line& line,
                                         std::string_view client_id = "adminclient-1");

// The client for it; a wrong setting then is the cause of "Failed to create new KafkaAdminClient".
// `client_id`: what the tool calls itself when the file does not say.
tool_result<std::unique_ptr<admin_client>> admin_of(const command_line& line,
                                                    std::string_view client_id = "adminclient-1");

}  // namespace weir::cli::tools
