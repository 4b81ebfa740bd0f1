// What brokers report about their replicas: AlterPartition (KIP-497, KIP-903) and
// AssignReplicasToDirs (KIP-858).
#include "broker/controller/core/controller_core.hpp"

namespace weir::broker::controller {
namespace {

node_list members_of(const protocol::alter_partition_request::partition_data& wish) {
    // A request from this node was never encoded, so it has the fields of all versions.
    if (wish.new_isr_with_epochs.empty()) return wish.new_isr;
    node_list members;
    for (const auto& each : wish.new_isr_with_epochs)
        members.push_back(each.broker_id);
    return members;
}

error_code check_exists(const metadata_image& image, const topic_id& topic, partition_index index) {
    if (!image.topic(topic)) return error_code::unknown_topic_id;
    return image.partition(topic, index) ? error_code::none
                                         : error_code::unknown_topic_or_partition;
}

}  // namespace

error_code controller_core::check_isr(node_id leader, const partition_image& partition,
                                      const isr_wish& wish) const {
    // The leader knows of changes that this controller has not seen (KAFKA-14154).
    if (wish.leader_epoch > partition.leader_epoch ||
        wish.partition_epoch > partition.partition_epoch) {
        return error_code::not_controller;
    }
    if (wish.leader_epoch < partition.leader_epoch) return error_code::fenced_leader_epoch;
    if (leader != partition.leader) return error_code::invalid_request;
    if (wish.partition_epoch < partition.partition_epoch) return error_code::invalid_update_version;
    const auto isr = members_of(wish);
    const bool is_valid = isr.size() <= partition.replicas.size() && has_node(isr, leader) &&
                          without(isr, partition.replicas).empty() &&
                          std::set(isr.begin(), isr.end()).size() == isr.size();
    const bool may_recover = partition.is_recovering && isr.size() == 1;
    if (!is_valid || (wish.leader_recovery_state != 0 && !may_recover)) {
        return error_code::invalid_request;
    }
    const bool are_current =
        std::ranges::all_of(wish.new_isr_with_epochs, [this](const auto& each) {
            return each.broker_epoch == -1 || has_epoch(each.broker_id, each.broker_epoch);
        });
    const bool are_active = std::ranges::all_of(isr, [this](node_id id) { return is_active(id); });
    return are_current && are_active ? error_code::none : error_code::ineligible_replica;
}

plan<protocol::alter_partition_response> controller_core::alter_partition(
    const protocol::alter_partition_request& request) {
    plan<protocol::alter_partition_response> out;
    if (!has_epoch(request.broker_id, request.broker_epoch)) {
        out.response.error_code = error_code::stale_broker_epoch;
        return out;
    }
    for (const auto& topic : request.topics) {
        auto& answers = out.response.topics.emplace_back();
        answers.topic_id = topic.topic_id;
        for (const auto& wish : topic.partitions) {
            const auto index = wish.partition_index;
            auto& answer = answers.partitions.emplace_back();
            answer.partition_index = index;
            answer.error_code = check_exists(image_, topic.topic_id, index);
            if (answer.error_code != error_code::none) continue;
            answer.error_code =
                check_isr(request.broker_id, *image_.partition(topic.topic_id, index), wish);
            if (answer.error_code != error_code::none) continue;
            const auto edit = [&wish](partition_image& wanted, change_rules&) {
                wanted.isr = members_of(wish);
                wanted.is_recovering = wish.leader_recovery_state != 0;
            };
            // An unchanged ISR still raises the partition epoch. That invalidates an earlier
            // request of this leader that may still be in the network (replication/core/README.md).
            if (!change(topic.topic_id, index, edit, out.records)) {
                add(
                    protocol::partition_change_record{
                        .partition_id = index, .topic_id = topic.topic_id, .isr = members_of(wish)},
                    out.records);
            }
            const auto& after = *image_.partition(topic.topic_id, index);
            if (after.leader != request.broker_id) {
                answer.error_code = error_code::new_leader_elected;
                continue;
            }
            answer.leader_id = after.leader;
            answer.leader_epoch = after.leader_epoch;
            answer.isr = after.isr;
            answer.leader_recovery_state = after.is_recovering ? 1 : 0;
            answer.partition_epoch = after.partition_epoch;
        }
    }
    return out;
}

plan<protocol::assign_replicas_to_dirs_response> controller_core::assign_replicas_to_dirs(
    const protocol::assign_replicas_to_dirs_request& request) {
    plan<protocol::assign_replicas_to_dirs_response> out;
    const auto broker = request.broker_id;
    if (!has_epoch(broker, request.broker_epoch)) {
        out.response.error_code = error_code::stale_broker_epoch;
        return out;
    }
    const auto assign = [&](const topic_id& topic, partition_index index, base::uuid directory) {
        if (const auto error = check_exists(image_, topic, index); error != error_code::none) {
            return error;
        }
        if (!has_node(image_.partition(topic, index)->replicas, broker)) {
            return error_code::not_leader_or_follower;
        }
        const auto edit = [&](partition_image& wanted, change_rules&) {
            wanted.directories = directories_for(image_, wanted.replicas, wanted);
            const auto at = std::ranges::find(wanted.replicas, broker) - wanted.replicas.begin();
            wanted.directories[static_cast<std::size_t>(at)] = directory;
            if (!is_online(image_, wanted, broker)) std::erase(wanted.isr, broker);
        };
        change(topic, index, edit, out.records);
        return error_code::none;
    };
    for (const auto& directory : request.directories) {
        auto& answers = out.response.directories.emplace_back();
        answers.id = directory.id;
        for (const auto& topic : directory.topics) {
            answers.topics.emplace_back().topic_id = topic.topic_id;
            for (const auto& each : topic.partitions) {
                answers.topics.back().partitions.push_back(
                    {.partition_index = each.partition_index,
                     .error_code = assign(topic.topic_id, each.partition_index, directory.id)});
            }
        }
    }
    return out;
}

}  // namespace weir::broker::controller
