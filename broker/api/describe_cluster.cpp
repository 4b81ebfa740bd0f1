// DescribeCluster (key 60): cluster id, controller and brokers (KIP-700).
//   v1    endpoint type: brokers (1) on a client listener, controllers (2) on the controller
//   listener v2    fenced brokers on request (KIP-1073)
#include <algorithm>
#include <string>

#include "broker/api/authorization.hpp"
#include "broker/api/cluster_description.hpp"
#include "broker/protocol/messages/describe_cluster_request.hpp"
#include "broker/protocol/messages/describe_cluster_response.hpp"

namespace weir::broker::api {
namespace {

// The voters have the addresses of the first controller listener. Those of the others are known
// from the controllers' registrations.
void add_controllers(const request_context& context, protocol::describe_cluster_response& into) {
    const auto& own = context.node.config.controllers;
    const auto& listener = context.connection.listener;
    const auto used = std::ranges::find(own, listener, &config::listener::name);
    const auto& registered = context.node.image().controllers();
    for (const auto& [id, address] : context.node.quorum.settings().voters) {
        const auto found = registered.find(id);
        if (used == own.begin() || used == own.end()) {
            into.brokers.push_back({.broker_id = id, .host = address.host, .port = address.port});
        } else if (id == context.node.self) {
            into.brokers.push_back({.broker_id = id, .host = address.host, .port = used->port});
        } else if (found != registered.end()) {
            for (const auto& each : found->second.end_points) {
                if (each.name != listener) continue;
                into.brokers.push_back({.broker_id = id, .host = each.host, .port = each.port});
            }
        }
    }
}

}  // namespace

io::task<protocol::describe_cluster_response> describe_cluster(
    request_context& context, protocol::describe_cluster_request request) {
    constexpr std::int8_t brokers_endpoint = 1;
    constexpr std::int8_t controllers_endpoint = 2;
    protocol::describe_cluster_response response;
    response.endpoint_type = brokers_endpoint;
    if (request.endpoint_type != brokers_endpoint &&
        request.endpoint_type != controllers_endpoint) {
        response.error_code = error_code::unsupported_endpoint_type;
        response.error_message =
            "Unsupported endpoint type " + std::to_string(request.endpoint_type);
        co_return response;
    }
    const bool of_controllers = context.listener == listener_kind::controller;
    if (request.endpoint_type != (of_controllers ? controllers_endpoint : brokers_endpoint)) {
        response.error_code = error_code::mismatched_endpoint_type;
        response.error_message = fmt::format(
            "The request was sent to an endpoint of type {}, but we wanted an endpoint of type {}",
            of_controllers ? "CONTROLLER" : "BROKER", of_controllers ? "BROKER" : "CONTROLLER");
        co_return response;
    }
    response.endpoint_type = request.endpoint_type;
    response.cluster_authorized_operations =
        request.include_cluster_authorized_operations
            ? authorized_operations(context, acl_resource::cluster())
            : operations_not_asked;
    response.cluster_id = context.node.cluster_id;
    response.controller_id =
        of_controllers ? context.node.quorum.leader() : controller_for(context);
    if (of_controllers) {
        add_controllers(context, response);
        co_return response;
    }
    for (const auto& [id, broker] : context.node.image().brokers()) {
        if (broker.fenced && !request.include_fenced_brokers) continue;
        for (const auto& endpoint : broker.endpoints) {
            if (endpoint.listener != context.connection.listener) continue;
            protocol::describe_cluster_response::describe_cluster_broker each;
            each.broker_id = id;
            each.host = endpoint.host;
            each.port = endpoint.port;
            each.rack = broker.rack;
            each.is_fenced = broker.fenced;
            response.brokers.push_back(std::move(each));
        }
    }
    co_return response;
}

}  // namespace weir::broker::api
