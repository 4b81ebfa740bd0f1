// CreateTopics (key 19).
//   v4+   -1 asks for the broker's default partitions and replication factor (KIP-464)
//   v5+   the answer has partitions, replication factor and the topic's configs (KIP-525)
//   v7    the answer has the topic id
#include "broker/api/controller_access.hpp"
#include "broker/api/describe_config.hpp"
#include "broker/api/internal_topics.hpp"
#include "broker/protocol/messages/create_topics_request.hpp"
#include "broker/protocol/messages/create_topics_response.hpp"

namespace weir::broker::api {

io::task<protocol::create_topics_response> create_topics(request_context& context,
                                                         protocol::create_topics_request request) {
    auto& node = context.node;
    std::map<std::string, controller::config_values> overrides;
    constexpr std::int16_t first_version_with_defaults = 4;
    const bool takes_defaults = context.listener == listener_kind::clients &&
                                context.version >= first_version_with_defaults;
    for (auto& topic : request.topics) {
        if (takes_defaults && topic.assignments.empty()) {
            if (topic.num_partitions == -1) topic.num_partitions = partitions_by_default(node);
            if (topic.replication_factor == -1)
                topic.replication_factor = replicas_by_default(node);
        }
        for (const auto& each : topic.configs) {
            if (each.value) overrides[topic.name].insert_or_assign(each.name, *each.value);
        }
    }
    auto response = co_await forward<protocol::create_topics_response>(context, std::move(request));
    for (auto& topic : response.topics) {
        if (topic.error_code != error_code::none) continue;
        topic.configs.emplace();
        for (const auto& each : describe_topic_config(node, overrides[topic.name])) {
            protocol::create_topics_response::creatable_topic_configs config;
            config.name = each.name;
            config.value = each.value;
            config.config_source = static_cast<std::int8_t>(each.source);
            config.is_sensitive = each.sensitive;
            topic.configs->push_back(std::move(config));
        }
    }
    co_return response;
}

}  // namespace weir::broker::api
