// handlers: one function for each operation of routes.cpp. The server has checked the access, and
// routes.cpp the Content-Type. Clients match some of Connect's messages, so these are kept exactly.
#pragma once

#include "connect/rest/routes.hpp"

namespace weir::connect::rest {

// The release of Kafka Connect whose API is served. Clients enable features by it.
inline constexpr std::string_view connect_version = "4.3.1";

using route_handler = response(const backend& from, const request& asked);

// worker_routes.cpp
route_handler get_worker, get_health, get_ready, get_cluster_ready, get_metrics;
route_handler get_cluster, get_export;

// connector_routes.cpp
route_handler list_connectors, get_connector, get_config, get_status;
route_handler get_tasks, get_task_configs, get_task_status;
route_handler create_connector, put_config, patch_config, delete_connector, promote_connector;
route_handler pause_connector, resume_connector, stop_connector, restart_connector, restart_task;
route_handler get_topics, reset_topics, get_offsets, alter_offsets, reset_offsets;
route_handler get_snapshot, start_snapshot, take_over_offsets;

// plan_routes.cpp
route_handler plan_change, reset_connector;

// plugin_routes.cpp
route_handler get_plugins, get_plugin_keys, validate_config;

// logger_routes.cpp
route_handler get_loggers, get_logger, put_logger;

}  // namespace weir::connect::rest
