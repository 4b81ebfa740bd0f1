// context: what the console's handlers answer from. They run on several threads at once.
#pragma once

#include <memory>

#include "base/http/gate.hpp"
#include "broker/server/node.hpp"
#include "cli/client/topic_reader.hpp"
#include "connect/herder/declarations.hpp"
#include "connect/pipeline/pipeline.hpp"
#include "connect/rest/handlers.hpp"
#include "connect/rest/responses.hpp"

namespace weir::cli::console {

namespace rest = connect::rest;
using connect::http::error_response;
using connect::http::request;
using connect::http::response;
using rest::backend;
using rest::json;
using rest::json_response;
using rest::route_handler;

class pipeline_monitor;
class job_table;
class rights_source;
namespace cluster {
class survey_cache;
}

struct context {
    connect::herder::member& member;
    broker::node* node;                            // null with [kafka]
    connect::pipeline::pipeline settings;          // as at the start, without components and tests
    cluster_access cluster;                        // with the worker's login
    std::shared_ptr<const base::http::gate> gate;  // of the HTTP port

    // add_routes() creates these.
    std::shared_ptr<rights_source> rights = {};
    std::shared_ptr<job_table> jobs = {};
    std::shared_ptr<console::cluster::survey_cache> surveys = {};
    std::shared_ptr<pipeline_monitor> monitor = {};
};

inline context& context_of(const backend& from) {
    return *static_cast<context*>(from.extension);
}

// What the ACLs allow the request's user. With [kafka] it may wait, so do not call it in
// lane::server.
topic_rights rights_of(const backend& from, const request& asked);

}  // namespace weir::cli::console
