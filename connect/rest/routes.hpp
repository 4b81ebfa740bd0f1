// routes: Kafka Connect's REST API, with /metrics, the probes and Weir's own routes beside it.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "connect/herder/herder.hpp"
#include "connect/http/router.hpp"

namespace weir::connect::rest {

using http::access;
using http::lane;
using http::request;
using http::response;
using http::route;
using http::text_pairs;

enum class probe : std::uint8_t { health, ready, cluster_ready };

struct operation;

// What the routes answer from.
struct backend {
    herder::herder& connectors;  // must outlive the server
    std::string version;         // of Weir
    // These are optional. They run on the server's thread and must not wait.
    std::function<std::string(probe)> trouble = {};  // empty: the probe succeeds
    std::function<std::vector<base::metric_family>()> broker_metrics = {};
    std::function<std::vector<base::metric_family>()> registry_metrics = {};
    std::function<std::vector<std::string>()> broker_problems = {};
    std::function<std::vector<std::string>()> registry_problems = {};
    // Answers POST /plan for pipeline files, and may wait.
    std::function<response(const base::json::value&)> plan_files = {};
    // Routes that the program adds, and the state of their handlers.
    std::span<const operation> (*further_operations)() = nullptr;
    void* extension = nullptr;
};

std::vector<route> routes(backend from);

}  // namespace weir::connect::rest
