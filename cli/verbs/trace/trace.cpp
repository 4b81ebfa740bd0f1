#include "cli/verbs/trace/trace.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "base/log_hiding.hpp"
#include "base/time/clock.hpp"
#include "cli/client/http_port.hpp"
#include "cli/client/job_mode.hpp"
#include "cli/client/stored_connectors.hpp"
#include "cli/client/text_form.hpp"
#include "cli/output.hpp"
#include "cli/verbs/trace/cluster_source.hpp"
#include "cli/verbs/trace/report.hpp"
#include "cli/verbs/trace/tracer.hpp"
#include "connect/stores/component_store.hpp"

namespace weir::cli::trace {
namespace {

using json_result = text_result<json>;

constexpr std::int64_t changes_max = 200;
constexpr unsigned job_poll_us = 50'000;

json_result call_worker(const http_port& http, std::string path, std::string body = {}) {
    const auto page = http.call(std::move(path), std::move(body), std::chrono::seconds(15));
    if (!page) return std::unexpected(page.error());
    auto answer = json::parse(page->body);
    if (!answer || page->status == 404)
        return std::unexpected(http.address() + " does not serve traces; use --file");
    if (page->status >= 300) return std::unexpected(std::string((*answer)["message"].string()));
    return std::move(*answer);
}

// The worker runs this verb as a job.
json_result trace_at_worker(const http_port& http, const trace_request& request) {
    const auto body = json::object({{"topic", request.topic},
                                    {"key", request.key},
                                    {"last", request.last},
                                    {"scan", request.scan}});
    json report;
    auto status = call_worker(http, "/jobs/trace", body.dump());
    while (status) {
        const auto& job = *status;
        for (const auto& each : job["items"].items())
            report = each;
        if (job["state"].string() != "running") break;
        show_progress(static_cast<std::size_t>(job["progress"]["records"].integer().value_or(0)),
                      job["progress"]["done"].real().value_or(1));
        ::usleep(job_poll_us);
        status = call_worker(
            http, fmt::format("/jobs/{}?cursor={}", job["id"].string(), job["cursor"].dump()));
    }
    show_progress(0, 1);
    if (!status) return status;
    for (const auto& each : (*status)["messages"].items())
        fail("trace", each.string());
    if (report.is_object()) return report;
    const std::string error((*status)["error"].string());
    return std::unexpected(error.empty() ? "the worker ended the job without a result" : error);
}

// A connector's own options do not matter here, so their secrets need not be set.
bool is_usable(const connect::pipeline::component& component,
               const connect::pipeline::reading& read) {
    const auto prefix = connect::stores::component_key(component.kind, component.name) + ".";
    for (const auto& error : read.errors) {
        if (!error.key.starts_with(prefix)) continue;
        for (const auto* option : {"sql", "to", "from", "group", "start", "dlq", "errors", "smt",
                                   "transforms", "predicates"}) {
            if (std::string_view(error.key).substr(prefix.size()).starts_with(option)) return false;
        }
    }
    return component.kind == component_kind::source || !component.from.empty();
}

std::vector<stage> plan_of_file(http_port& http, const cluster_access& cluster,
                                std::vector<std::string>& notes) {
    pipeline_loader loader(http.file());
    auto read = loader.load(false);
    if (const auto added = add_stored_connectors(loader, cluster, read); !added)
        notes.push_back(added.error());
    json statuses;
    if (!read.result.http.empty() && http.prepare())
        statuses = call_worker(http, "/connectors?expand=status").value_or(json());
    if (statuses.is_null())
        notes.emplace_back("The HTTP port does not answer, so the states of tasks are unknown.");
    std::vector<stage> plan(read.result.components.size());
    for (std::size_t index = 0; index < plan.size(); ++index) {
        auto& next = plan[index];
        next.component = std::move(read.result.components[index]);
        next.is_defined = is_usable(next.component, read);
        next.note_ignored_changes();
        const auto text = next.program_text();
        next.has_secrets = base::without_texts(text, read.secrets) != text;
        const auto& status = statuses[next.component.name]["status"];
        next.add_status(status["connector"]["state"].string(), {});
        for (const auto& task : status["tasks"].items())
            next.add_status(task["state"].string(), task["trace"].string());
    }
    return plan;
}

json_result trace_here(http_port& http, const trace_request& request) {
    const broker_choice choice{.file = http.file()};
    const auto cluster = cluster_of(choice);
    if (!cluster) return std::unexpected("cannot use the pipeline file");
    std::vector<std::string> notes;
    const auto plan =
        is_job() ? read_plan(job_setting("pipeline")) : plan_of_file(http, *cluster, notes);
    cluster_source source(choice, *cluster, request.scan);
    auto result = follow_key(request, plan, source);
    if (!result.error.empty()) return std::unexpected(result.error);
    for (const auto& each : notes)
        result.notes.push_back(each);
    return report_of(request, result, source.registries);
}

}  // namespace

int run_trace(const arguments& given) {
    trace_request request{.now_ms = base::wall_ms()};
    http_port http;
    bool prints_json = false;
    auto file = http.file_option();
    file.text = "Read the topics directly, with the components and the login of this pipeline";
    const verb_title title{
        "weir trace",
        "Lists the changes of one key, and what each transform and sink has done with them."};
    const std::initializer_list<verb_option> table = {
        {"topic", &request.topic, "Topic in which the trace starts", "TOPIC"},
        {"key", &request.key, "Key of the row, such as 4711, id=4711, 7,2 or JSON", "KEY"},
        http.address_option(),
        file,
        http.user_option(),
        http.ca_option(),
        {"--last", &request.last, "Number of changes to show, from 1 to 200", "N", "20"},
        {"--scan", &request.scan, "Search the newest N offsets of each topic", "N", "5000000"},
        {"--json", &prints_json, "Print the result as JSON"},
    };
    if (const auto ended = parse_options(given, title, table)) return *ended;
    if (request.last < 1 || request.last > changes_max) {
        fail("trace", "--last must be between 1 and 200");
        return exit_usage;
    }
    const bool is_local = is_job() || !http.file().empty();
    if (!is_local && !http.prepare()) return exit_usage;
    const auto report = is_local ? trace_here(http, request) : trace_at_worker(http, request);
    if (!report) return fail("trace", report.error());
    output out(STDOUT_FILENO);
    out.put(prints_json ? terminal_json(report->dump() + "\n") : report_text(*report));
    return out.flush() ? exit_ok : exit_failed;
}

}  // namespace weir::cli::trace
