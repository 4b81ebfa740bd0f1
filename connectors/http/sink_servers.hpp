// sink_servers: reads the options `url` and `hosts`. Pure.
#pragma once

#include "connectors/http/sink_options.hpp"

namespace weir::connectors::http {

// Sets `target`, `servers`, `path` and credentials from the URL. Needs `body.kind` and `auth`.
void read_servers(const sdk::settings& given, const report_function& report, sink_options& into);

// The URL that requests go to: in mode "bulk" /_bulk is added to a path that does not end with it,
// in mode "loki" /loki/api/v1/push to one that does not end with /push.
url request_target(url of, body_kind kind);

}  // namespace weir::connectors::http
