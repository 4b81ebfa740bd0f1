// ElectLeaders (KIP-183, KIP-460): the preferred replica of a partition leads again, or any that
// lives. Error codes and texts are those of Kafka's controller.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "broker/controller/core/controller_core.hpp"

namespace weir::broker::controller {
namespace {

enum class election : std::int8_t { preferred = 0, unclean = 1 };

bool is_election_type(std::int8_t type) {
    return type == static_cast<std::int8_t>(election::preferred) ||
           type == static_cast<std::int8_t>(election::unclean);
}

bool is_needed(const partition_image& partition, election type) {
    if (type == election::unclean) return partition.leader == no_node;
    return partition.replicas.empty() || partition.leader != partition.replicas.front();
}

}  // namespace

failure controller_core::elect(const std::string& name, partition_index index, bool unclean,
                               metadata_records& into) {
    const auto* topic = image_.topic(name);
    if (!topic) {
        return {.code = error_code::unknown_topic_or_partition,
                .message = fmt::format("No such topic as {}", name)};
    }
    const auto id = topic->id;
    const auto* partition = image_.partition(id, index);
    if (!partition) {
        return {.code = error_code::unknown_topic_or_partition,
                .message = fmt::format("No such partition as {}-{}", name, index)};
    }
    const auto type = unclean ? election::unclean : election::preferred;
    if (!is_needed(*partition, type)) {
        return {.code = error_code::election_not_needed,
                .message = "Leader election not needed for topic partition."};
    }
    const auto edit = [unclean](partition_image&, change_rules& rules) {
        rules.prefers_first = !unclean;
        rules.allows_unclean = unclean;
    };
    change(id, index, edit, into);
    if (!is_needed(*image_.partition(id, index), type)) return {};
    if (unclean) {
        return {.code = error_code::eligible_leaders_not_available,
                .message = "Eligible topic partition leaders are not available."};
    }
    return {.code = error_code::preferred_leader_not_available,
            .message = "The preferred leader was not available."};
}

metadata_records controller_core::review_leaders(bool prefers_first) {
    metadata_records records;
    const auto type = prefers_first ? election::preferred : election::unclean;
    change_each([type](const partition_image& each) { return is_needed(each, type); },
                [=](partition_image&, change_rules& rules) { rules.prefers_first = prefers_first; },
                records);
    return records;
}

plan<protocol::elect_leaders_response> controller_core::elect_leaders(
    const protocol::elect_leaders_request& request) {
    plan<protocol::elect_leaders_response> out;
    using result_type = protocol::elect_leaders_response::replica_election_result;
    const bool known = is_election_type(request.election_type);
    const bool unclean = static_cast<election>(request.election_type) == election::unclean;
    const auto add = [&](result_type& result, partition_index index, bool tell_unneeded) {
        const auto outcome = known ? elect(result.topic, index, unclean, out.records)
                                   : failure{.code = error_code::invalid_request,
                                             .message = fmt::format("Unknown election type {}",
                                                                    request.election_type)};
        if (outcome.code == error_code::election_not_needed && !tell_unneeded) return;
        auto& told = result.partition_result.emplace_back();
        told.partition_id = index;
        set_failure(told, outcome);
    };
    if (request.topic_partitions && request.topic_partitions->empty()) return out;
    if (!known) out.response.error_code = error_code::invalid_request;
    if (!request.topic_partitions) {
        if (!known) return out;
        // Of all partitions those are told that need an election.
        for (const auto& topic : image_.sorted_topics()) {
            auto& result = out.response.replica_election_results.emplace_back();
            result.topic = topic->name;
            for (std::size_t index = 0; index < topic->partitions.size(); ++index)
                add(result, partition_index(static_cast<std::int32_t>(index)), false);
        }
    } else {
        std::set<std::pair<std::string, partition_index>> asked;
        for (const auto& topic : *request.topic_partitions) {
            auto& result = out.response.replica_election_results.emplace_back();
            result.topic = topic.topic;
            for (const auto index : topic.partitions) {
                // One answer a partition, however often it is named.
                if (asked.emplace(topic.topic, index).second) add(result, index, true);
            }
        }
    }
    return out;
}

}  // namespace weir::broker::controller
