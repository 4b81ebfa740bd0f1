#include "broker/controller/core/partition_change.hpp"

#include "broker/controller/core/features.hpp"

namespace weir::broker::controller {
namespace {

std::optional<base::uuid> directory_of(const partition_image& partition, node_id replica) {
    const auto at = static_cast<std::size_t>(std::ranges::find(partition.replicas, replica) -
                                             partition.replicas.begin());
    if (at >= partition.replicas.size()) return std::nullopt;
    return at < partition.directories.size() ? partition.directories[at] : migrating_directory;
}

// "The ISR without the removing replicas has all adding ones and, when more are removed than added,
// all target replicas." Otherwise it would end with fewer in-sync replicas (KAFKA-15665).
void complete_reassignment(const metadata_image& image, partition_image& next) {
    if (!next.is_reassigning()) return;
    auto target = without(next.replicas, next.removing);
    auto isr = without(next.isr, next.removing);
    const auto& awaited = next.removing.size() > next.adding.size() ? target : next.adding;
    if (isr.empty() || !without(awaited, isr).empty()) return;
    next.directories = directories_for(image, target, next);
    next.replicas = std::move(target);
    next.isr = std::move(isr);
    next.adding.clear();
    next.removing.clear();
}

// Below the minimum the high watermark stands still, so whoever leaves the ISR stays complete.
void update_elr(const partition_image& current, partition_image& next, const change_rules& rules) {
    if (next.isr.size() >= next.min_isr(rules.min_insync_replicas)) {
        next.elr.clear();
        next.last_known_elr.clear();
        return;
    }
    for (const auto each : current.isr) {
        if (!has_node(next.elr, each)) next.elr.push_back(each);
    }
    std::erase_if(next.elr, [&](node_id each) {
        return each == rules.lost_data || has_node(next.isr, each) ||
               !has_node(next.replicas, each);
    });
}

void elect(const metadata_image& image, partition_image& next, const change_rules& rules) {
    const auto can_lead = [&](node_id node) {
        const auto* broker = image.broker(node);
        return broker && broker->is_active() && is_online(image, next, node);
    };
    const auto is_complete = [&](node_id node) {
        const bool has_all = has_node(next.isr.empty() ? next.elr : next.isr, node);
        return can_lead(node) && (has_all || next.is_only_on(node));
    };
    const bool takes_first =
        rules.prefers_first && !next.replicas.empty() && is_complete(next.replicas.front());
    if (!takes_first && is_complete(next.leader)) return;
    auto found = std::ranges::find_if(next.replicas, is_complete);
    if (found != next.replicas.end()) {
        next.leader = *found;
        if (next.isr.empty()) next.isr = {next.leader};
        std::erase(next.elr, next.leader);
        return;
    }
    const bool has_only_last = next.isr.empty() && next.elr.empty() &&
                               next.last_known_elr.size() == 1 && can_lead(next.last_known_elr[0]);
    found = rules.allows_unclean ? std::ranges::find_if(next.replicas, can_lead) : found;
    if (!has_only_last && found == next.replicas.end()) {
        next.leader = no_node;
        return;
    }
    next.leader = has_only_last ? next.last_known_elr[0] : *found;
    next.isr = {next.leader};
    next.elr.clear();
    next.is_recovering = true;
}

}  // namespace

node_list without(node_list nodes, const node_list& excluded) {
    std::erase_if(nodes, [&excluded](node_id each) { return has_node(excluded, each); });
    return nodes;
}

bool is_online(const metadata_image& image, const partition_image& partition, node_id replica) {
    const auto* broker = image.broker(replica);
    const auto directory = directory_of(partition, replica);
    if (!broker || !directory) return false;
    if (*directory == migrating_directory || *directory == unassigned_directory) return true;
    // A broker with one directory has no other place for a replica, even if the disk was replaced.
    const auto& online = broker->registration.log_dirs;
    const bool is_lost = directory->high == 0;
    return !is_lost &&
           (online.size() <= 1 || std::ranges::find(online, *directory) != online.end());
}

std::vector<base::uuid> directories_for(const metadata_image& image, const node_list& replicas,
                                        const partition_image& before) {
    std::vector<base::uuid> directories;
    for (const auto replica : replicas) {
        const auto* broker = image.broker(replica);
        const auto count = broker ? broker->registration.log_dirs.size() : 0;
        auto standard = count == 0 ? migrating_directory : unassigned_directory;
        if (count == 1) standard = broker->registration.log_dirs.front();
        directories.push_back(directory_of(before, replica).value_or(standard));
    }
    return directories;
}

std::optional<protocol::partition_change_record> change_partition(const metadata_image& image,
                                                                  const partition_image& current,
                                                                  partition_image wanted,
                                                                  const change_rules& rules) {
    auto& next = wanted;
    complete_reassignment(image, next);
    const bool has_elr = image.feature_level(elr_feature) > 0;
    if (has_elr) {
        update_elr(current, next, rules);
    } else if (next.isr.empty()) {
        next.isr = current.isr;  // the last member is the only replica known to be complete
    }
    if (!has_node(next.isr, next.leader)) next.leader = no_node;
    elect(image, next, rules);
    if (next.leader != no_node) {
        next.last_known_elr.clear();
        // The minimum may have been lowered, or the feature turned off, while there was no leader.
        if (!has_elr || next.isr.size() >= next.min_isr(rules.min_insync_replicas))
            next.elr.clear();
    } else if (has_elr && current.leader != no_node && next.last_known_elr.empty()) {
        next.last_known_elr = {current.leader};
    }
    protocol::partition_change_record record;
    // A removed replica must not be able to fetch in the same leader epoch.
    const bool drops_replica = !without(current.replicas, next.replicas).empty();
    if (next.leader != current.leader || drops_replica) record.leader = next.leader;
    if (next.isr != current.isr) record.isr = std::move(next.isr);
    if (next.replicas != current.replicas) record.replicas = std::move(next.replicas);
    if (next.adding != current.adding) record.adding_replicas = std::move(next.adding);
    if (next.removing != current.removing) record.removing_replicas = std::move(next.removing);
    if (next.elr != current.elr) record.eligible_leader_replicas = std::move(next.elr);
    if (next.last_known_elr != current.last_known_elr) record.last_known_elr = next.last_known_elr;
    if (next.directories != current.directories &&
        image.feature_level(metadata_version_feature) >= level_with_directories) {
        record.directories = std::move(next.directories);
    }
    if (next.is_recovering != current.is_recovering) {
        record.leader_recovery_state = next.is_recovering ? 1 : 0;
    }
    if (record == protocol::partition_change_record()) return std::nullopt;
    return record;
}

}  // namespace weir::broker::controller
