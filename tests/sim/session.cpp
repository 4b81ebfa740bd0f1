#include "tests/sim/session.hpp"

#include "broker/protocol/messages/find_coordinator_request.hpp"
#include "broker/protocol/messages/find_coordinator_response.hpp"
#include "broker/protocol/messages/metadata_request.hpp"
#include "broker/protocol/messages/metadata_response.hpp"

namespace weir::sim {

using namespace broker;
using namespace broker::protocol;

// Also what Kafka's clients retry although the protocol does not call it retriable.
bool session::is_passing(error_code error) {
    return is_retriable(error) || error == error_code::invalid_replication_factor;
}

bool session::note_epoch(target of, leader_epoch seen) {
    auto& newest = epochs_[of];
    newest = std::max(newest, seen);
    return newest == seen;
}

io::task<node_id> session::find(target wanted) {
    const auto any = on_.brokers[on_.of.random().below(on_.brokers.size())];
    if (wanted.is == target::kind::any) co_return any;
    if (wanted.is != target::kind::leader) {
        const find_coordinator_request request{.key = "sim",
                                               .key_type = std::to_underlying(wanted.is)};
        const auto found = co_await call<find_coordinator_response>(any, request, 3);
        co_return found && (*found)->error_code == error_code::none ? (*found)->node_id : no_node;
    }
    metadata_request request{.allow_auto_topic_creation = false};
    request.topics->push_back({.name = std::string(wanted.topic)});
    const auto found = co_await call<metadata_response>(any, request, 12);
    if (!found) co_return no_node;
    for (const auto& each : (*found)->topics.at(0).partitions) {
        if (each.partition_index.value() != wanted.partition) continue;
        // KIP-320: metadata that is older than what the client knows is ignored.
        if (note_epoch(wanted, each.leader_epoch)) co_return each.leader_id;
    }
    co_return no_node;
}

}  // namespace weir::sim
