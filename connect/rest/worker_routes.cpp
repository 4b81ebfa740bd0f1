// The routes about this worker and its cluster.
#include "connect/rest/handlers.hpp"
#include "connect/rest/responses.hpp"

namespace weir::connect::rest {
namespace {

std::string trouble_of(const backend& from, probe kind) {
    return from.trouble ? from.trouble(kind) : std::string();
}

response readiness(const backend& from, const request& asked, probe kind) {
    const auto trouble = trouble_of(from, kind);
    if (trouble.empty()) return text_response("ok\n");
    return text_response(asked.hides_details ? "unavailable\n" : trouble, 503);
}

json member_json(const herder::member_view& member) {
    return json::object({{"id", member.id},
                         {"worker_id", member.worker_id},
                         {"file", member.file},
                         {"checksum", member.checksum},
                         {"live", member.is_live},
                         {"self", member.is_self},
                         {"tasks", member.tasks}});
}

// Java's HttpURLConnection asks for "text/html, image/gif, ..." by default, but expects JSON.
bool is_browser(const request& asked) {
    const auto accepted = asked.header("accept").value_or("");
    return accepted.starts_with("text/html") && !accepted.contains("image/gif") &&
           !accepted.contains("json");
}

}  // namespace

response get_worker(const backend& from, const request& asked) {
    if (is_browser(asked)) return console_redirect();
    return json_response(json::object({{"version", connect_version},
                                       {"commit", ""},
                                       {"kafka_cluster_id", from.connectors.cluster_id()},
                                       {"weir_version", from.version}}));
}

// As in Connect, a failed task does not make the worker unhealthy.
response get_health(const backend& from, const request& asked) {
    auto message = trouble_of(from, probe::health);
    const bool is_healthy = message.empty();
    if (is_healthy) {
        message = "Worker has completed startup and is ready to handle requests.";
    } else if (asked.hides_details) {
        message =
            "Worker was unable to handle this request and may be unable to handle other requests.";
    }
    auto out =
        json::object({{"status", is_healthy ? "healthy" : "unhealthy"}, {"message", message}});
    if (!asked.hides_details) {
        auto problems = from.connectors.problems();
        for (const auto* list : {&from.broker_problems, &from.registry_problems}) {
            if (!*list) continue;
            for (auto& each : (*list)())
                problems.push_back(std::move(each));
        }
        if (!problems.empty()) out.set("problems", json::array_of(problems));
    }
    return json_response(out, is_healthy ? 200 : 500);
}

response get_ready(const backend& from, const request& asked) {
    return readiness(from, asked, probe::ready);
}

response get_cluster_ready(const backend& from, const request& asked) {
    return readiness(from, asked, probe::cluster_ready);
}

response get_metrics(const backend& from, const request&) {
    auto page = base::metrics_page(from.connectors.metrics());
    if (from.broker_metrics) page += base::metrics_page(from.broker_metrics());
    if (from.registry_metrics) page += base::metrics_page(from.registry_metrics());
    return {.content_type = "text/plain; version=0.0.4; charset=utf-8", .body = std::move(page)};
}

response get_cluster(const backend& from, const request& asked) {
    const auto cluster = from.connectors.cluster();
    auto workers = json::array();
    for (const auto& each : cluster.members)
        workers.push_back(member_json(each));
    auto out = json::object(
        {{"group", cluster.group}, {"files_agree", cluster.files_agree}, {"workers", workers}});
    if (!cluster.differing.empty()) out.set("differing", json::array_of(cluster.differing));
    if (!cluster.problem.empty()) out.set("problem", cluster.problem);
    if (asked.asks("expand", "status")) {
        auto connectors = json::array();
        auto listed = from.connectors.connectors();
        if (!listed) listed.emplace();  // `problem` has the reason
        for (const auto& each : *listed)
            connectors.push_back(status_json(each, status_form::extended));
        out.set("connectors", std::move(connectors));
    }
    return json_response(out);
}

response get_export(const backend& from, const request&) {
    auto text = from.connectors.export_pipeline();
    return text ? text_response(std::move(*text)) : failure_response(text.error());
}

}  // namespace weir::connect::rest
