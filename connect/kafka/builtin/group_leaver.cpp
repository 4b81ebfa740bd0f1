#include "connect/kafka/builtin/group_leaver.hpp"

#include <algorithm>
#include <thread>

#include "broker/protocol/messages/describe_groups_request.hpp"
#include "broker/protocol/messages/describe_groups_response.hpp"
#include "broker/protocol/messages/leave_group_request.hpp"
#include "broker/protocol/messages/leave_group_response.hpp"
#include "cli/tools/connection.hpp"

namespace weir::cli {
namespace {

using namespace std::chrono_literals;
using connect::kafka::client_errc;
using connect::kafka::client_error;
using connect::kafka::client_result;

client_result<void> failed(std::string text) {
    return std::unexpected(client_error{.kind = client_errc::other, .text = std::move(text)});
}

// A node that hands a component over commits its offsets and leaves the group within this time.
constexpr auto handover_time_max = 400ms;
constexpr auto handover_poll = 20ms;
// After an outage the coordinator may be loading the group, or moving to another broker.
constexpr auto coordinator_wait_max = 3s;

tools::admin_options options_for(const std::string& bootstrap) {
    tools::admin_options options{.log_name = "", .client_id = "weir", .api_timeout = 3s};
    const auto endpoints = tools::parse_bootstrap(bootstrap);
    if (!endpoints) return options;
    for (const auto& each : *endpoints) {
        auto addresses = tools::addresses_of(each.host);
        if (addresses.empty()) continue;
        options.bootstrap.push_back(
            {.name = each.host, .addresses = std::move(addresses), .port = each.port});
    }
    return options;
}

client_result<void> leave(tools::admin_client& client, const std::string& group,
                          const std::string& member) {
    const auto coordinator = client.coordinator(group);
    if (!coordinator) return failed(coordinator.error().message);
    broker::protocol::leave_group_request request;
    request.group_id = group;
    request.member_id = member;  // up to version 2
    request.members.push_back({.member_id = member});
    request.members.back().reason = "the member's process has exited";
    const auto answer = client.call<broker::protocol::leave_group_response>(
        request, {.call_name = "leaveGroup", .node = *coordinator, .versions = {.max = 5}});
    if (!answer) return failed(answer.error().message);
    return {};
}

client_result<void> clear(const std::string& bootstrap, const std::string& group) {
    tools::admin_client client(options_for(bootstrap));
    const auto deadline = std::chrono::steady_clock::now() + handover_time_max;
    broker::protocol::describe_groups_request request;
    request.groups = {group};
    for (;; std::this_thread::sleep_for(handover_poll)) {
        const auto coordinator = client.coordinator(group);
        if (!coordinator) return failed(coordinator.error().message);
        const auto answer = client.call<broker::protocol::describe_groups_response>(
            request, {.call_name = "describeGroups", .node = *coordinator, .versions = {.max = 5}});
        if (!answer) return failed(answer.error().message);
        if (answer->body.groups.empty()) return {};
        const auto& described = answer->body.groups.front();
        const auto& others = described.members;
        if (others.empty() && described.error_code == broker::error_code::none) return {};
        const auto now = std::chrono::steady_clock::now();
        const bool is_known = described.error_code == broker::error_code::none;
        if (!is_known && now < deadline + coordinator_wait_max) continue;
        if (now < deadline) continue;
        for (const auto& each : others) {
            if (auto left = leave(client, group, each.member_id); !left) return left;
        }
        return {};
    }
}

}  // namespace

connect::worker::leave_function make_group_leaver(
    std::string bootstrap, const std::vector<std::pair<std::string, std::string>>& settings) {
    const bool is_plain = std::ranges::none_of(settings, [](const auto& each) {
        return each.first == "security.protocol" && each.second != "PLAINTEXT" &&
               each.second != "plaintext";
    });
    if (!is_plain) return {};
    return [bootstrap = std::move(bootstrap)](const std::string& group, const std::string& member) {
        tools::admin_client client(options_for(bootstrap));
        return leave(client, group, member);
    };
}

connect::worker::clear_function make_group_clearer(std::string bootstrap) {
    return [bootstrap = std::move(bootstrap)](const std::string& group) {
        return clear(bootstrap, group);
    };
}

}  // namespace weir::cli
