#include "connect/rest/routes.hpp"

#include <array>
#include <memory>

#include "base/log.hpp"
#include "base/text/ascii.hpp"
#include "connect/rest/openapi.hpp"

namespace weir::connect::rest {
namespace {

route_handler get_openapi;

constexpr auto operations = std::to_array<operation>({
    {"GET", "/", access::view, lane::server, get_worker, "serverInfo",
     "Get the versions and the cluster id", "200:ServerInfo"},
    {"GET", "/health", access::probe, lane::server, get_health, "healthCheck", "Check this worker",
     "200:Health 500:Health"},
    {"GET", "/ready", access::probe, lane::server, get_ready, "getReady",
     "Check that this node is ready", "200:text 503:text"},
    {"GET", "/ready/cluster", access::probe, lane::server, get_cluster_ready, "getClusterReady",
     "Check that the embedded cluster is ready", "200:text 503:text"},
    {"GET", "/metrics", access::view, lane::server, get_metrics, "getMetrics",
     "Get this node's metrics", "200:text"},
    {"GET", "/openapi.json", access::view, lane::server, get_openapi, "getOpenApi",
     "Get this document", "200:object"},
    {"GET", "/cluster", access::view, lane::read, get_cluster, "getCluster",
     "List the workers and their files", "200:Cluster", "", "expand:string"},
    // The export includes [node] and [broker], which viewers cannot see otherwise.
    {"GET", "/export", access::change, lane::read, get_export, "exportPipeline",
     "Get all components as one pipeline file", "200:text"},
    {"POST", "/plan", access::change, lane::validate, plan_change, "planChange",
     "Show what a connector's configuration, its deletion or a pipeline file would do", "200:Plan",
     "PlanRequest"},

    {"GET", "/connectors", access::view, lane::read, list_connectors, "listConnectors",
     "List the connectors; expand is status or info", "200:[string]|{Expansion}", "",
     "expand:[string]"},
    {"POST", "/connectors", access::change, lane::configure, create_connector, "createConnector",
     "Create a connector", "201:Connector", "Creation"},
    {"GET", "/connectors/{connector}", access::view, lane::read, get_connector, "getConnector",
     "Get a connector", "200:Connector"},
    {"DELETE", "/connectors/{connector}", access::change, lane::write, delete_connector,
     "destroyConnector", "Delete a connector and keep its offsets", "204:"},
    {"GET", "/connectors/{connector}/config", access::view, lane::read, get_config,
     "getConnectorConfig", "Get the configuration, with secrets masked", "200:{string}"},
    {"PUT", "/connectors/{connector}/config", access::change, lane::configure, put_config,
     "putConnectorConfig", "Create a connector or replace its configuration",
     "200:Connector 201:Connector", "{string}"},
    {"PATCH", "/connectors/{connector}/config", access::change, lane::configure, patch_config,
     "patchConnectorConfig", "Change some keys; null removes a key", "200:Connector", "{string?}"},
    {"GET", "/connectors/{connector}/status", access::view, lane::read, get_status,
     "getConnectorStatus", "Get the state of a connector and its tasks", "200:Status"},

    {"PUT", "/connectors/{connector}/pause", access::control, lane::write, pause_connector,
     "pauseConnector", "Pause a connector", "202:"},
    {"PUT", "/connectors/{connector}/resume", access::control, lane::write, resume_connector,
     "resumeConnector", "Resume a paused or stopped connector", "202:"},
    {"PUT", "/connectors/{connector}/stop", access::control, lane::write, stop_connector,
     "stopConnector", "Stop a connector", "204:"},
    {"POST", "/connectors/{connector}/restart", access::control, lane::write, restart_connector,
     "restartConnector", "Restart a connector's tasks", "202:Status 204:", "",
     "includeTasks:boolean onlyFailed:boolean"},
    {"POST", "/connectors/{connector}/promote", access::change, lane::write, promote_connector,
     "promoteConnector", "Make the definition in this worker's file the newest", "204:"},

    {"GET", "/connectors/{connector}/tasks", access::view, lane::read, get_tasks, "getTaskConfigs",
     "List the tasks", "200:[Task]"},
    {"GET", "/connectors/{connector}/tasks-config", access::view, lane::read, get_task_configs,
     "getTasksConfig", "List the tasks, for clients of Connect 3", "200:{{string}}"},
    {"GET", "/connectors/{connector}/tasks/{task}/status", access::view, lane::read,
     get_task_status, "getTaskStatus", "Get the state of a task", "200:TaskState"},
    {"POST", "/connectors/{connector}/tasks/{task}/restart", access::control, lane::write,
     restart_task, "restartTask", "Restart a task", "204:"},

    {"GET", "/connectors/{connector}/topics", access::view, lane::read, get_topics,
     "getConnectorActiveTopics", "List the topics that a connector has used", "200:{Topics}"},
    {"PUT", "/connectors/{connector}/topics/reset", access::change, lane::write, reset_topics,
     "resetConnectorActiveTopics", "Empty the list of used topics", "202:"},
    // During a back-fill, a source's position contains the key of a row.
    {"GET", "/connectors/{connector}/offsets", access::records, lane::task, get_offsets,
     "getOffsets", "Get the offsets", "200:Offsets"},
    {"PATCH", "/connectors/{connector}/offsets", access::change, lane::task, alter_offsets,
     "alterConnectorOffsets", "Change the offsets of a stopped connector", "200:Message",
     "Offsets"},
    {"DELETE", "/connectors/{connector}/offsets", access::change, lane::task, reset_offsets,
     "resetConnectorOffsets", "Reset the offsets of a stopped connector", "200:Message"},
    {"POST", "/connectors/{connector}/reset", access::change, lane::task, reset_connector,
     "resetConnector", "Delete all that a connector has stored, and start it anew", "200:Plan", "",
     "dry_run:boolean"},
    {"POST", "/connectors/{connector}/takeover", access::change, lane::task, take_over_offsets,
     "takeOverOffsets", "Take the offsets over from another group of workers", "204:"},
    {"GET", "/connectors/{connector}/snapshot", access::records, lane::task, get_snapshot,
     "getSnapshot", "Get the progress of a back-fill", "200:object"},
    {"POST", "/connectors/{connector}/snapshot", access::change, lane::task, start_snapshot,
     "startSnapshot", "Start a back-fill", "202:object", "object"},

    {"GET", "/connector-plugins", access::view, lane::read, get_plugins, "listConnectorPlugins",
     "List the plugins", "200:[Plugin]", "", "connectorsOnly:boolean"},
    {"GET", "/connector-plugins/{plugin}/config", access::view, lane::read, get_plugin_keys,
     "getConnectorConfigDef", "List the keys of a plugin", "200:[Key]"},
    // A validation reads files and connects to servers.
    {"PUT", "/connector-plugins/{plugin}/config/validate", access::change, lane::validate,
     validate_config, "validateConfigs", "Check a configuration", "200:Validation", "{string}"},

    {"GET", "/admin/loggers", access::view, lane::server, get_loggers, "listLoggers",
     "List this worker's log levels", "200:{Level}"},
    {"GET", "/admin/loggers/{logger}", access::view, lane::server, get_logger, "getLogger",
     "Get a log level", "200:Level"},
    {"PUT", "/admin/loggers/{logger}", access::change, lane::write, put_logger, "setLevel",
     "Set a log level; scope is worker or cluster", "200:[string] 204:", "Level", "scope:string"},
});

std::vector<operation> operations_of(const backend& from) {
    std::vector out(operations.begin(), operations.end());
    if (from.further_operations == nullptr) return out;
    for (const auto& row : from.further_operations())
        out.push_back(row);
    return out;
}

response get_openapi(const backend& from, const request&) {
    return {.body = openapi_document(operations_of(from), from.version)};
}

bool declares_json(const request& asked) {
    const auto type = asked.header("content-type").value_or("");
    return base::equals_ignoring_case(base::trim(type.substr(0, type.find(';'))),
                                      "application/json");
}

response perform(const operation& row, const backend& from, const request& asked) {
    if (!row.body.empty() && !declares_json(asked))
        return error_response(415, "The Content-Type must be application/json.");
    auto out = row.answer(from, asked);
    const bool changes = row.method != "GET" && row.runs_in != lane::validate &&
                         (row.needs == access::control || row.needs == access::change);
    if (changes && !asked.user.empty())
        base::log_info("HTTP user {}: {} {}: {}", asked.user, asked.method, asked.path, out.status);
    return out;
}

}  // namespace

std::vector<route> routes(backend from) {
    const auto shared = std::make_shared<const backend>(std::move(from));
    std::vector<route> out;
    for (const auto& row : operations_of(*shared)) {
        out.push_back(
            {.method = row.method,
             .pattern = row.pattern,
             .needs = row.needs,
             .answer = [shared, row](const request& asked) { return perform(row, *shared, asked); },
             .runs_in = row.runs_in});
    }
    return out;
}

}  // namespace weir::connect::rest
