#include "connect/http/rest_json.hpp"

#include "base/json/value.hpp"

namespace weir::connect::http {
namespace {

using json = base::json::value;

json to_json(const text_pairs& what) {
    auto out = json::object();
    for (const auto& [name, value] : what)
        out.set(name, value);
    return out;
}

json to_json(const task_view& what) {
    auto out =
        json::object({{"id", what.id}, {"state", what.state}, {"worker_id", what.worker_id}});
    if (!what.trace.empty()) out.set("trace", what.trace);
    return out;
}

json to_status(const connector_view& what) {
    auto connector = json::object({{"state", what.state}, {"worker_id", what.worker_id}});
    if (!what.trace.empty()) connector.set("trace", what.trace);
    auto tasks = json::array();
    for (const auto& each : what.tasks)
        tasks.push_back(to_json(each));
    return json::object(
        {{"name", what.name}, {"connector", connector}, {"tasks", tasks}, {"type", what.type}});
}

json to_info(const connector_view& what) {
    auto tasks = json::array();
    for (const auto& each : what.tasks)
        tasks.push_back(json::object({{"connector", what.name}, {"task", each.id}}));
    return json::object({{"name", what.name},
                         {"config", to_json(what.config)},
                         {"tasks", tasks},
                         {"type", what.type}});
}

}  // namespace

std::string json_of(const worker_view& what) {
    return json::object({{"version", what.version},
                         {"commit", what.commit},
                         {"kafka_cluster_id", what.kafka_cluster_id}})
        .dump();
}

std::string json_of(const health_view& what) {
    const char* name = "unhealthy";
    if (what.state == health_state::healthy) name = "healthy";
    if (what.state == health_state::starting) name = "starting";
    auto out = json::object({{"status", name}, {"message", what.message}});
    if (!what.problems.empty()) out.set("problems", json::array_of(what.problems));
    return out.dump();
}

std::vector<std::string> problems_in(const std::string& health_json) {
    std::vector<std::string> out;
    const auto page = json::parse(health_json).value_or(json());
    if (page["status"].string() == "unhealthy" && page["message"].is_string())
        out.emplace_back(page["message"].string());
    for (const auto& each : page["problems"].items()) {
        if (each.is_string()) out.emplace_back(each.string());
    }
    return out;
}

std::string json_of(const std::vector<connector_view>& what, expansion expand) {
    const bool expanded = expand.status || expand.info;
    auto out = expanded ? json::object() : json::array();
    for (const auto& each : what) {
        if (!expanded) {
            out.push_back(each.name);
            continue;
        }
        auto shown = json::object();
        if (expand.status) shown.set("status", to_status(each));
        if (expand.info) shown.set("info", to_info(each));
        out.set(each.name, std::move(shown));
    }
    return out.dump();
}

std::string json_of(const std::vector<plugin_view>& what) {
    auto out = json::array();
    for (const auto& each : what)
        out.push_back(
            json::object({{"class", each.name}, {"type", each.type}, {"version", each.version}}));
    return out.dump();
}

std::string info_json(const connector_view& what) {
    return to_info(what).dump();
}

std::string config_json(const text_pairs& what) {
    return to_json(what).dump();
}

std::string status_json(const connector_view& what) {
    return to_status(what).dump();
}

std::string tasks_json(const connector_view& what) {
    auto out = json::array();
    for (const auto& each : what.tasks) {
        out.push_back(
            json::object({{"id", json::object({{"connector", what.name}, {"task", each.id}})},
                          {"config", to_json(each.config)}}));
    }
    return out.dump();
}

std::string status_json(const task_view& what) {
    return to_json(what).dump();
}

}  // namespace weir::connect::http
