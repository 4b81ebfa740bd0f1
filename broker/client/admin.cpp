#include "broker/client/admin.hpp"

#include <algorithm>

#include "broker/client/connections.hpp"
#include "broker/client/core/admin_core.hpp"

namespace weir::broker::client {

struct admin::state {
    time_us timeout;
    admin_core core;
    connections network;

    explicit state(client_settings settings)
        : timeout(settings.request_timeout),
          core(std::move(settings)),
          network(core, [](effects&, const auto&) {}) {}

    template <class Response>
    outcome<Response> call(admin_request request, std::optional<node_id> node = {}) {
        core.start(std::move(request), node);
        const auto& result = core.result();
        const auto ended = network.await(timeout, [&result] { return result.has_value(); });
        if (!ended) return std::unexpected(ended.error());
        if (!*result) return std::unexpected(result->error());
        return std::get<Response>(**result);
    }

    template <class Response>
    outcome<Response> call_coordinator(const std::string& group, admin_request request) {
        const auto node = call<node_id>(
            protocol::find_coordinator_request{.key = group, .coordinator_keys = {group}});
        if (!node) return std::unexpected(node.error());
        return call<Response>(std::move(request), *node);
    }
};

admin::admin(client_settings settings) : state_(std::make_unique<state>(std::move(settings))) {}
admin::~admin() = default;

outcome<group_description> admin::describe_group(const std::string& group) {
    const auto response = state_->call_coordinator<protocol::describe_groups_response>(
        group, protocol::describe_groups_request{.groups = {group}});
    if (!response) return std::unexpected(response.error());
    group_description out;
    if (response->groups.empty()) return out;
    out.error = response->groups.front().error_code;
    for (const auto& each : response->groups.front().members)
        out.members.push_back({.id = each.member_id, .client_id = each.client_id});
    return out;
}

outcome<void> admin::leave_group(const leaving_member& leaving) {
    protocol::leave_group_request request;
    request.group_id = leaving.group;
    request.member_id = leaving.member;  // up to version 2
    request.members.push_back({.member_id = leaving.member, .reason = leaving.reason});
    const auto response =
        state_->call_coordinator<protocol::leave_group_response>(leaving.group, std::move(request));
    if (!response) return std::unexpected(response.error());
    return {};
}

outcome<protocol::offset_fetch_response> admin::fetch_offsets(const std::string& group) {
    auto response = state_->call_coordinator<protocol::offset_fetch_response>(
        group, protocol::offset_fetch_request{.group_id = group, .topics = std::nullopt});
    if (!response || response->error_code == error_code::none) return response;
    return std::unexpected(broker_failure(response->error_code));
}

outcome<void> admin::delete_offsets(const protocol::offset_delete_request& request) {
    const auto response =
        state_->call_coordinator<protocol::offset_delete_response>(request.group_id, request);
    if (!response) return std::unexpected(response.error());
    if (response->error_code == error_code::group_id_not_found) return {};
    if (response->error_code != error_code::none)
        return std::unexpected(broker_failure(response->error_code));
    for (const auto& topic : response->topics) {
        for (const auto& each : topic.partitions) {
            if (each.error_code == error_code::unknown_topic_or_partition) continue;
            if (each.error_code != error_code::none)
                return std::unexpected(broker_failure(each.error_code));
        }
    }
    return {};
}

outcome<protocol::metadata_response> admin::describe_topics(
    const std::vector<std::string>& topics) {
    protocol::metadata_request request;
    request.allow_auto_topic_creation = false;
    auto& wanted = request.topics.emplace();
    for (const auto& name : topics)
        wanted.emplace_back().name = name;
    return state_->call<protocol::metadata_response>(std::move(request));
}

outcome<protocol::describe_configs_response> admin::describe_configs(
    const std::vector<std::string>& topics, std::initializer_list<std::string> keys) {
    constexpr std::int8_t topic_resource = 2;
    protocol::describe_configs_request request;
    for (const auto& name : topics) {
        request.resources.push_back({.resource_type = topic_resource,
                                     .resource_name = name,
                                     .configuration_keys = std::vector(keys)});
    }
    return state_->call<protocol::describe_configs_response>(std::move(request));
}

outcome<protocol::list_offsets_response> admin::first_offsets(
    const std::map<std::string, std::vector<partition_index>>& topics) {
    constexpr std::int64_t earliest = -2;
    protocol::list_offsets_request request;
    request.replica_id = node_id(-1);
    for (const auto& [name, partitions] : topics) {
        auto& topic = request.topics.emplace_back();
        topic.name = name;
        for (const auto index : partitions)
            topic.partitions.push_back({.partition_index = index, .timestamp = earliest});
    }
    return state_->call<protocol::list_offsets_response>(std::move(request));
}

outcome<std::vector<base::uuid>> admin::topic_ids(const std::vector<std::string>& topics) {
    const auto response = describe_topics(topics);
    if (!response) return std::unexpected(response.error());
    std::vector<base::uuid> ids(topics.size());
    for (const auto& each : response->topics) {
        const auto at = std::ranges::find(topics, each.name.value_or(""));
        if (at == topics.end() || each.error_code != error_code::none) continue;
        ids[static_cast<std::size_t>(at - topics.begin())] = each.topic_id;
    }
    return ids;
}

outcome<bool> admin::lists_topic(const std::string& topic) {
    protocol::metadata_request request;
    request.topics.reset();
    const auto response = state_->call<protocol::metadata_response>(std::move(request));
    if (!response) return std::unexpected(response.error());
    return std::ranges::any_of(response->topics,
                               [&](const auto& each) { return each.name == topic; });
}

outcome<std::string> admin::cluster_id() {
    protocol::metadata_request request;
    request.topics.emplace();
    const auto response = state_->call<protocol::metadata_response>(std::move(request));
    if (!response) return std::unexpected(response.error());
    return response->cluster_id.value_or("");
}

}  // namespace weir::broker::client
