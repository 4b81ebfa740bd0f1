#include "cli/pipeline/group_leaver.hpp"

#include <algorithm>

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

client_result<void> leave(const std::string& bootstrap, const std::string& group,
                          const std::string& member) {
    const auto endpoints = tools::parse_bootstrap(bootstrap);
    if (!endpoints) return failed(endpoints.error().message);
    tools::admin_options options{.log_name = "", .client_id = "weir", .api_timeout = 3s};
    for (const auto& each : *endpoints) {
        auto addresses = tools::addresses_of(each.host);
        if (addresses.empty()) continue;
        options.bootstrap.push_back(
            {.name = each.host, .addresses = std::move(addresses), .port = each.port});
    }
    tools::admin_client client(std::move(options));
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

}  // namespace

connect::worker::leave_function make_group_leaver(
    std::string bootstrap, const std::vector<std::pair<std::string, std::string>>& settings) {
    const bool is_plain = std::ranges::none_of(settings, [](const auto& each) {
        return each.first == "security.protocol" && each.second != "PLAINTEXT" &&
               each.second != "plaintext";
    });
    if (!is_plain) return {};
    return [bootstrap = std::move(bootstrap)](const std::string& group, const std::string& member) {
        return leave(bootstrap, group, member);
    };
}

}  // namespace weir::cli
