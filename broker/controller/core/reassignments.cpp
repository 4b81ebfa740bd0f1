// Reassignment of partitions (KIP-455). During one, a partition has the target replicas and the
// old ones; partition_change ends it. Error codes and texts are those of Kafka's controller.
#include <fmt/format.h>

#include "broker/controller/core/controller_core.hpp"
#include "broker/controller/core/topic_guards.hpp"

namespace weir::broker::controller {
namespace {

void set_replicas(const metadata_image& image, partition_image& wanted, node_list replicas) {
    wanted.directories = directories_for(image, replicas, wanted);
    wanted.isr = without(wanted.isr, without(wanted.replicas, replicas));
    wanted.replicas = std::move(replicas);
}

void begin_reassignment(const metadata_image& image, partition_image& wanted,
                        const node_list& target) {
    // A replica that an unfinished reassignment was adding is dropped, unless it could be elected:
    // it may have the only copy of some records.
    auto unneeded = wanted.adding;
    for (const auto* electable : {&wanted.isr, &wanted.elr, &wanted.last_known_elr})
        unneeded = without(std::move(unneeded), *electable);
    const auto settled = without(wanted.replicas, unneeded);
    wanted.adding = without(target, without(wanted.replicas, wanted.adding));
    wanted.removing = without(settled, target);
    auto replicas = target;
    replicas.insert(replicas.end(), wanted.removing.begin(), wanted.removing.end());
    set_replicas(image, wanted, std::move(replicas));
}

void cancel_reassignment(const metadata_image& image, partition_image& wanted) {
    set_replicas(image, wanted, without(wanted.replicas, wanted.adding));
    wanted.adding.clear();
    wanted.removing.clear();
}

}  // namespace

failure controller_core::reassign(const std::string& name, const reassignment& wanted,
                                  bool may_change_factor, metadata_records& into) {
    const auto* topic = image_.topic(name);
    const auto* partition = topic ? image_.partition(topic->id, wanted.partition_index) : nullptr;
    if (!partition) {
        return {.code = error_code::unknown_topic_or_partition,
                .message = topic ? fmt::format("Unable to find partition {}:{}.", name,
                                               wanted.partition_index)
                                 : fmt::format("Unable to find a topic named {}.", name)};
    }
    const auto id = topic->id;
    if (!wanted.replicas) {
        if (!partition->is_reassigning()) {
            return {.code = error_code::no_reassignment_in_progress,
                    .message = "No partition reassignment is in progress."};
        }
        if (without(partition->isr, partition->adding).empty()) {
            return {
                .code = error_code::invalid_replica_assignment,
                .message = fmt::format("Unable to revert partition assignment for {}:{} because "
                                       "it would require an unclean leader election.",
                                       name, wanted.partition_index)};
        }
        change(
            id, wanted.partition_index,
            [this](partition_image& next, change_rules&) { cancel_reassignment(image_, next); },
            into);
        return {};
    }
    if (auto refusal = guard_reassignment(name)) return refusal;
    if (auto checked = check_replicas(*wanted.replicas); !checked) return checked.error();
    const auto factor = without(partition->replicas, partition->removing).size();
    if (!may_change_factor && wanted.replicas->size() != factor) {
        return {.code = error_code::invalid_replication_factor,
                .message = fmt::format("The replication factor is changed from {} to {}", factor,
                                       wanted.replicas->size())};
    }
    change(
        id, wanted.partition_index,
        [&](partition_image& next, change_rules&) {
            begin_reassignment(image_, next, *wanted.replicas);
        },
        into);
    return {};
}

plan<protocol::alter_partition_reassignments_response>
controller_core::alter_partition_reassignments(
    const protocol::alter_partition_reassignments_request& request) {
    plan<protocol::alter_partition_reassignments_response> out;
    out.response.error_message.reset();
    out.response.allow_replication_factor_change = request.allow_replication_factor_change;
    for (const auto& topic : request.topics) {
        auto& answers = out.response.responses.emplace_back();
        answers.name = topic.name;
        for (const auto& wanted : topic.partitions) {
            auto& answer = answers.partitions.emplace_back();
            answer.partition_index = wanted.partition_index;
            set_failure(answer, reassign(topic.name, wanted,
                                         request.allow_replication_factor_change, out.records));
        }
    }
    return out;
}

plan<protocol::list_partition_reassignments_response> controller_core::list_partition_reassignments(
    const protocol::list_partition_reassignments_request& request) {
    plan<protocol::list_partition_reassignments_response> out;
    auto& topics = out.response.topics;
    std::set<std::pair<topic_id, partition_index>> listed;
    const auto list = [&](const topic_image& topic, partition_index index) {
        const auto* partition = image_.partition(topic.id, index);
        if (!partition || !partition->is_reassigning()) return;
        if (!listed.emplace(topic.id, index).second) return;
        if (topics.empty() || topics.back().name != topic.name)
            topics.push_back({.name = topic.name});
        topics.back().partitions.push_back({.partition_index = index,
                                            .replicas = partition->replicas,
                                            .adding_replicas = partition->adding,
                                            .removing_replicas = partition->removing});
    };
    if (!request.topics) {
        for (const auto& topic : image_.sorted_topics()) {
            for (std::size_t at = 0; at < topic->partitions.size(); ++at)
                list(*topic, partition_index(static_cast<std::int32_t>(at)));
        }
        return out;
    }
    for (const auto& asked : *request.topics) {
        const auto* topic = image_.topic(asked.name);
        if (!topic) continue;
        for (const auto index : asked.partition_indexes)
            list(*topic, index);
    }
    return out;
}

}  // namespace weir::broker::controller
