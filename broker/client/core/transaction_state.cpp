#include "broker/client/core/transaction_state.hpp"

namespace weir::broker::client {

std::string_view to_text(wish of) {
    switch (of) {
        case wish::init:
            return "initialize the producer";
        case wish::commit:
            return "commit";
        case wish::abort:
            return "abort";
        case wish::none:
            break;
    }
    return "join a transaction";
}

verdict judge(error_code error, wish during) {
    switch (error) {
        case error_code::not_coordinator:
        case error_code::coordinator_not_available:
        case error_code::network_exception:
            return verdict::find_coordinator;
        case error_code::producer_fenced:
        case error_code::invalid_producer_epoch:
        case error_code::transaction_coordinator_fenced:
            return verdict::fenced;
        case error_code::transaction_abortable:
        case error_code::unknown_producer_id:
        case error_code::invalid_producer_id_mapping:
        case error_code::topic_authorization_failed:
        case error_code::invalid_topic_exception:
        case error_code::group_authorization_failed:
        case error_code::illegal_generation:
        case error_code::unknown_member_id:
        case error_code::rebalance_in_progress:
            return during == wish::abort || during == wish::init ? verdict::fatal : verdict::abort;
        default:
            return is_retriable(error) ? verdict::again : verdict::fatal;
    }
}

void transaction_state::leave_partitions() {
    for (auto* each : joined)
        each->in_transaction = false;
    for (auto* each : to_join)
        each->joining = false;
    joined.clear();
    to_join.clear();
}

void transaction_state::end() {
    failures = 0;
    leave_partitions();
    offsets.reset();
    group_joined = false;
    group_was_named = false;
    is_open = false;
    commit_was_sent = false;
    is_in_doubt = false;
    abortable.reset();
}

}  // namespace weir::broker::client
