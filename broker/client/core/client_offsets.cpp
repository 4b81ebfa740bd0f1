// The part of client_core that adds the offsets of a consumer group to a transaction.
#include "broker/client/core/client_core.hpp"
#include "broker/client/core/request_topics.hpp"
#include "broker/protocol/messages/add_offsets_to_txn_request.hpp"
#include "broker/protocol/messages/add_offsets_to_txn_response.hpp"
#include "broker/protocol/messages/txn_offset_commit_request.hpp"
#include "broker/protocol/messages/txn_offset_commit_response.hpp"

namespace weir::broker::client {
namespace {

constexpr link::version_range group_versions{.min = 0, .max = 4};
// Version 3 is the first with a generation; version 5 adds the group to the transaction itself.
constexpr link::version_range offsets_versions{.min = 3, .max = 4};
constexpr link::version_range offsets_versions_implicit{.min = 5, .max = 5};
constexpr const char* too_old_for_offsets = "offsets in transactions need Kafka 2.5 or later";

}  // namespace

outcome<void> client_core::add_offsets(group_offsets offsets) {
    auto& here = transaction_;
    if (here.fatal) return std::unexpected(*here.fatal);
    if (!here.is_open || here.waiting != wish::none)
        return std::unexpected(failure{.text = "no transaction is open"});
    if (here.offsets)
        return std::unexpected(failure{.text = "offsets were already added to this transaction"});
    here.offsets = std::move(offsets);
    return {};
}

void client_core::pump_offsets(time_us now, effects& out) {
    auto& here = transaction_;
    const bool has_joined = here.implicit || here.group_joined;
    auto* to = coordinator_link(has_joined, now, out);
    if (to == nullptr) return;
    here.group_was_named = true;
    has_joined ? send_offsets(*to, now, out) : send_group(*to, now, out);
    if (!here.asks) fail_for_good({.text = too_old_for_offsets}, out);
}

void client_core::send_group(link& to, time_us now, effects& out) {
    protocol::add_offsets_to_txn_request request;
    request.transactional_id = *settings_.transactional_id;
    request.producer_id = transaction_.id;
    request.producer_epoch = transaction_.epoch;
    request.group_id = transaction_.offsets->group;
    const auto version = to.choose(protocol::api_key::add_offsets_to_txn, group_versions);
    transaction_.asks = ask(to, request, version, asked_for::transaction, now, out);
}

void client_core::send_offsets(link& to, time_us now, effects& out) {
    const auto& offsets = *transaction_.offsets;
    protocol::txn_offset_commit_request request;
    request.transactional_id = *settings_.transactional_id;
    request.producer_id = transaction_.id;
    request.producer_epoch = transaction_.epoch;
    request.group_id = offsets.group;
    request.member_id = offsets.member;
    request.generation_id = generation_id(offsets.generation);
    add_committed(offsets.entries, request.topics);
    const auto version =
        to.choose(protocol::api_key::txn_offset_commit,
                  transaction_.implicit ? offsets_versions_implicit : offsets_versions);
    transaction_.asks = ask(to, request, version, asked_for::transaction, now, out);
}

void client_core::on_group_joined(const request_under_way& of, protocol::reader& in, time_us now,
                                  effects& out) {
    if (!transaction_.offsets) return;  // aborted meanwhile
    const auto decoded = protocol::add_offsets_to_txn_response::decode(in, of.version);
    if (!decoded) return retry_coordinator(now, true, error_code::network_exception);
    if (decoded->error_code != error_code::none)
        return coordinator_failed(decoded->error_code, now, out);
    transaction_.failures = 0;
    transaction_.group_joined = true;
}

void client_core::on_offsets(const request_under_way& of, protocol::reader& in, time_us now,
                             effects& out) {
    if (!transaction_.offsets) return;  // aborted meanwhile
    const auto decoded = protocol::txn_offset_commit_response::decode(in, of.version);
    if (!decoded) return retry_coordinator(now, true, error_code::network_exception);
    std::size_t accepted = 0;
    for (const auto& topic : decoded->topics) {
        for (const auto& each : topic.partitions) {
            // The topic was read, so it has been deleted: a retry would never end.
            if (each.error_code == error_code::unknown_topic_or_partition)
                return fail_transaction({.text = "the topic " + topic.name + " was deleted"}, out);
            if (each.error_code != error_code::none)
                return coordinator_failed(each.error_code, now, out);
            ++accepted;
        }
    }
    if (accepted < transaction_.offsets->entries.size())
        return retry_coordinator(now, true, error_code::network_exception);
    transaction_.failures = 0;
    transaction_.offsets.reset();
}

}  // namespace weir::broker::client
