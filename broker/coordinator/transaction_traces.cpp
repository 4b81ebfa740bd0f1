#include "broker/coordinator/transaction_traces.hpp"

#include <algorithm>

#include "base/log.hpp"

namespace weir::broker::coordinator {
namespace {

using transaction::transaction_state;

bool has_any_marker(const replication::replica_manager& replicas,
                    const transaction::transaction& of) {
    return std::ranges::any_of(of.partitions, [&](const auto& each) {
        const auto* topic = replicas.image().topic(each.topic);
        return topic && has_marker(replicas.find(topic->id, each.partition), of);
    });
}

}  // namespace

void find_open(const replication::replica_manager& replicas, open_parts& into) {
    replicas.for_each([&into](const replication::partition_ref& each) {
        if (!each->was_sole_replica() || each->log().producers().first_open() == no_offset) return;
        for (const auto& known : each->log().producers().producers()) {
            if (known.open_since == no_offset) continue;
            into[{known.id, known.epoch}].push_back(
                {.topic = each->topic(), .partition = each->index()});
        }
    });
}

bool has_marker(const replication::partition_ref& partition, const transaction::transaction& of) {
    // What a log has that is offline may be in memory only.
    return partition && partition->was_sole_replica() && !partition->log().is_offline() &&
           partition->log().producers().find(of.producer.id).epoch > of.producer.epoch;
}

void catch_up(transaction::transaction_core& core, const replication::replica_manager& replicas,
              transaction::time_ms now, transaction::effects& out) {
    open_parts open;
    find_open(replicas, open);
    for (const auto& each : core.list()) {
        const auto& id = each.transactional_id;
        const auto* known = core.find(id);
        const bool may_be_decided =
            known->state == transaction_state::ongoing && known->has_epochs();
        if (may_be_decided && has_any_marker(replicas, *known)) {
            base::log_info("transaction {}: resuming an interrupted commit", id);
            core.go_on_with_commit(id, now, out);
            continue;
        }
        const auto found = open.find({known->producer.id, known->producer.epoch});
        if (found == open.end() || known->is_preparing()) continue;
        core.add_partitions(transaction::nobody,
                            {.transactional_id = id,
                             .producer = known->producer,
                             .partitions = found->second,
                             .client_version = transaction::version_with_epochs},
                            now, out);
    }
}

}  // namespace weir::broker::coordinator
