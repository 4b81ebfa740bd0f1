#include "cli/console/routes.hpp"

#include <array>

#include "cli/console/cluster/handlers.hpp"
#include "cli/console/job_routes.hpp"
#include "cli/console/job_table.hpp"
#include "cli/console/pipeline/handlers.hpp"
#include "cli/console/pipeline/monitor.hpp"
#include "cli/console/session.hpp"
#include "connect/rest/openapi.hpp"

namespace weir::cli::console {
namespace {

using connect::http::access;
using connect::http::lane;

constexpr auto operations = std::to_array<rest::operation>({
    {"GET", "/session", access::view, lane::console, get_session, "getSession",
     "Get the user's name and rights", "200:object", "", "topic:[string]"},
    {"GET", "/pipeline", access::view, lane::console, get_pipeline, "getPipeline",
     "Get the problems, the graph and the rates of the pipeline", "200:object"},
    {"GET", "/pipeline/components/{name}", access::view, lane::console, get_pipeline_component,
     "getPipelineComponent", "Get the figures of a component", "200:object"},
    {"GET", "/topics", access::view, lane::console, cluster::get_topics, "listKafkaTopics",
     "List the topics with their sizes", "200:object"},
    {"GET", "/topics/{name}", access::view, lane::console, cluster::get_topic, "getKafkaTopic",
     "Get the partitions, settings and groups of a topic", "200:object"},
    {"GET", "/groups", access::view, lane::console, cluster::get_groups, "listGroups",
     "List the consumer groups with their lag", "200:object"},
    {"GET", "/groups/{name}", access::view, lane::console, cluster::get_group, "getGroup",
     "Get the members and offsets of a consumer group", "200:object"},
    {"GET", "/cluster/nodes", access::view, lane::console, cluster::get_nodes, "listNodes",
     "List the nodes, and whether each may be stopped", "200:object"},
    {"POST", "/jobs/sql", access::contents, lane::console, start_job, "startQuery", "Start a query",
     "202:object", "object"},
    {"POST", "/jobs/records", access::contents, lane::console, start_job, "readRecords",
     "Read the newest records of a topic", "202:object", "object"},
    {"POST", "/jobs/record", access::contents, lane::console, start_job, "readRecord",
     "Read one whole record", "202:object", "object"},
    {"POST", "/jobs/dead-letter-topics", access::contents, lane::console, start_job,
     "countDeadLetters", "Count dead letters by topic and cause", "202:object", "object"},
    {"POST", "/jobs/dead-letters", access::contents, lane::console, start_job, "readDeadLetters",
     "Read the dead letters of a topic", "202:object", "object"},
    {"POST", "/jobs/replay", access::change, lane::console, start_job, "replayDeadLetters",
     "Replay dead letters", "202:object", "object"},
    {"POST", "/jobs/trace", access::contents, lane::console, start_job, "traceKey",
     "Follow one key through the pipeline", "202:object", "object"},
    // Not `contents`, so that a replay can be followed with http_records = false.
    {"GET", "/jobs/{job}", access::records, lane::console, get_job, "getJob",
     "Get a job's status and items", "200:object", "", "cursor:integer"},
    {"DELETE", "/jobs/{job}", access::records, lane::console, cancel_job, "cancelJob",
     "Cancel a job", "204:"},
    {"GET", "/jobs/{job}/output", access::contents, lane::console, get_job_output, "getJobOutput",
     "Download the result of a query", "200:rows"},
});

}  // namespace

void add_routes(context& shared, backend& into) {
    shared.rights = make_rights_source();
    shared.monitor = std::make_shared<pipeline_monitor>(shared.member);
    shared.surveys = cluster::make_survey_cache();
    shared.jobs = std::make_shared<job_table>();
    into.extension = &shared;
    into.further_operations = [] { return std::span<const rest::operation>(operations); };
}

}  // namespace weir::cli::console
