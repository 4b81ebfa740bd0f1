// rest_json: the JSON bodies of the REST API, in Kafka Connect's format. Pure.
#pragma once

#include <string>
#include <vector>

#include "connect/http/runtime.hpp"

namespace weir::connect::http {

struct expansion {
    bool status = false;
    bool info = false;
};

std::string json_of(const worker_view& what);
std::string json_of(const health_view& what);
// The problems in a body of /health, including the message of an unhealthy worker.
std::vector<std::string> problems_in(const std::string& health_json);
// The names alone, or by name what `expand` asks for.
std::string json_of(const std::vector<connector_view>& what, expansion expand);
std::string json_of(const std::vector<plugin_view>& what);
std::string info_json(const connector_view& what);
std::string config_json(const text_pairs& what);
std::string status_json(const connector_view& what);
std::string tasks_json(const connector_view& what);
std::string status_json(const task_view& what);

}  // namespace weir::connect::http
