#include "broker/api/transaction_access.hpp"

#include <algorithm>

#include "broker/api/controller_access.hpp"
#include "broker/protocol/messages/allocate_producer_ids_request.hpp"
#include "broker/protocol/messages/allocate_producer_ids_response.hpp"
#include "broker/protocol/partitioner.hpp"

namespace weir::broker::api {
namespace {

using coordinator::transaction_runtime;
using coordinator::transaction_service;
using namespace coordinator::transaction;

// Where the coordinator of an id is.
struct coordinator_place {
    partition_index index;
    const shard_ref& on;
};

std::expected<coordinator_place, error_code> coordinator_of(const services& node,
                                                            const std::string& transactional_id) {
    const auto index = partition_of_transaction(node, transactional_id);
    if (!index) return std::unexpected(index.error());
    const auto* topic = node.image().topic(coordinator::transactions_topic);
    return coordinator_place{.index = *index, .on = node.shard_of(topic->id, *index)};
}

// Whether one shard has the only replicas of the coordinator and of all partitions to be added.
bool is_beside_coordinator(const services& node, const coordinator::transaction::add_wish& wish) {
    const auto place = coordinator_of(node, wish.transactional_id);
    const auto is_there = [&](const std::string& name, partition_index index) {
        const auto* topic = node.image().topic(name);
        const auto* partition = topic ? node.image().partition(topic->id, index) : nullptr;
        return partition && partition->is_only_on(node.self) &&
               &node.shard_of(topic->id, index) == &place->on;
    };
    return place && is_there(coordinator::transactions_topic, place->index) &&
           std::ranges::all_of(wish.partitions, [&](const auto& each) {
               return is_there(each.topic, each.partition);
           });
}

transaction_runtime::step step_to_end(coordinator::transaction::end_wish wish) {
    using namespace coordinator::transaction;
    return [wish = std::move(wish)](transaction_core& core, request_token token, time_ms now,
                                    effects& out) { core.end(token, wish, now, out); };
}

// These run on the coordinator's shard.
io::task<std::expected<answer, error_code>> ask_here(transaction_service& transactions,
                                                     partition_index index,
                                                     transaction_runtime::step call,
                                                     transaction_runtime::answers when) {
    using outcome = std::expected<answer, error_code>;
    auto runtime = transactions.coordinator(index);
    if (!runtime) co_return outcome(std::unexpected(runtime.error()));
    auto asking = (*runtime)->ask(std::move(call), when);
    co_return co_await std::move(asking);
}

io::task<std::optional<answer>> end_here_now(transaction_service& transactions,
                                             partition_index index,
                                             coordinator::transaction::end_wish wish) {
    auto runtime = transactions.coordinator(index);
    if (!runtime || !(*runtime)->can_end_now(wish.transactional_id)) co_return std::nullopt;
    auto asking =
        (*runtime)->ask(step_to_end(std::move(wish)), transaction_runtime::answers::by_now);
    auto answer = co_await std::move(asking);
    if (!answer || answer->error != error_code::none) co_return std::nullopt;
    co_return std::move(*answer);
}

io::task<bool> wait_here(transaction_service& transactions, partition_index index,
                         std::string transactional_id, io::time_point deadline) {
    auto runtime = transactions.coordinator(index);
    if (!runtime) co_return false;
    auto waiting = (*runtime)->wait_for_end(std::move(transactional_id), deadline);
    co_return co_await std::move(waiting);
}

io::task<error_code> read_here(transaction_service& transactions, partition_index index,
                               std::function<void(const transaction_core&)> call) {
    auto runtime = transactions.coordinator(index);
    if (!runtime) co_return runtime.error();
    auto reading = (*runtime)->read(std::move(call));
    co_return co_await std::move(reading);
}

}  // namespace

std::expected<partition_index, error_code> partition_of_transaction(
    const services& node, const std::string& transactional_id) {
    const auto* topic = node.image().topic(coordinator::transactions_topic);
    if (!topic) return std::unexpected(error_code::coordinator_not_available);
    const auto count = static_cast<std::int32_t>(topic->partitions.size());
    return protocol::partition_of_id(transactional_id, count);
}

io::task<std::expected<answer, error_code>> ask_transaction(services& node,
                                                            std::string transactional_id,
                                                            transaction_runtime::step call,
                                                            transaction_runtime::answers when) {
    using outcome = std::expected<answer, error_code>;
    const auto place = coordinator_of(node, transactional_id);
    if (!place) co_return outcome(std::unexpected(place.error()));
    auto asking = ask_here(*place->on.transactions, place->index, std::move(call), when);
    co_return co_await io::run_on(node.shard, *place->on.shard, std::move(asking));
}

io::task<std::expected<answer, error_code>> ask_to_add(services& node,
                                                       coordinator::transaction::add_wish wish,
                                                       joining how) {
    using namespace coordinator::transaction;
    using answers = transaction_runtime::answers;
    auto id = wish.transactional_id;
    const bool verifies = how == joining::asked_for;
    const bool at_once = how == joining::written_behind && is_beside_coordinator(node, wish);
    auto step = [wish = std::move(wish), verifies](transaction_core& core, request_token token,
                                                   time_ms now, effects& out) {
        verifies ? core.verify(token, wish, out) : core.add_partitions(token, wish, now, out);
    };
    auto asking = ask_transaction(node, std::move(id), std::move(step),
                                  at_once ? answers::at_once : answers::when_durable);
    co_return co_await std::move(asking);
}

io::task<std::expected<answer, error_code>> ask_to_end(services& node,
                                                       coordinator::transaction::end_wish wish) {
    using namespace coordinator::transaction;
    using outcome = std::expected<answer, error_code>;
    auto id = wish.transactional_id;
    if (wish.client_version >= version_with_epochs) {
        auto allocation = spare_producer_id(node, id, false);
        const auto spare = co_await std::move(allocation);
        if (!spare) co_return outcome(std::unexpected(spare.error()));
        wish.fresh = *spare;
    }
    auto asking = ask_transaction(node, std::move(id), step_to_end(std::move(wish)));
    co_return co_await std::move(asking);
}

io::task<std::optional<answer>> ask_to_end_now(services& node,
                                               coordinator::transaction::end_wish wish) {
    const auto place = coordinator_of(node, wish.transactional_id);
    if (!place) co_return std::nullopt;
    auto ending = end_here_now(*place->on.transactions, place->index, std::move(wish));
    co_return co_await io::run_on(node.shard, *place->on.shard, std::move(ending));
}

io::task<bool> wait_for_end(services& node, std::string transactional_id, io::time_point deadline) {
    const auto place = coordinator_of(node, transactional_id);
    if (!place) co_return false;
    auto waiting =
        wait_here(*place->on.transactions, place->index, std::move(transactional_id), deadline);
    co_return co_await io::run_on(node.shard, *place->on.shard, std::move(waiting));
}

io::task<std::expected<answer, error_code>> ask_patiently(request_context& context,
                                                          std::string transactional_id,
                                                          transaction_question question) {
    auto& node = context.node;
    const auto backoff = std::chrono::milliseconds(node.config.add_partitions_backoff_ms);
    const auto deadline =
        node.shard.now() + std::chrono::milliseconds(node.config.add_partitions_wait_ms_max);
    for (;;) {
        auto asking = question();
        auto answer = co_await std::move(asking);
        const auto error = answer ? answer->error : answer.error();
        const bool again = error == error_code::concurrent_transactions &&
                           node.shard.now() < deadline && !context.connection.ending;
        if (!again) co_return answer;
        auto waiting = wait_for_end(node, transactional_id, deadline);
        const bool waited = co_await std::move(waiting);
        if (!waited) co_await io::sleep_until(node.shard, node.shard.now() + backoff);
    }
}

error_code told_of(const std::expected<answer, error_code>& answer, std::int16_t version,
                   std::int16_t first_version_with_fenced) {
    const auto error = answer ? answer->error : answer.error();
    const bool renamed =
        error == error_code::producer_fenced && version < first_version_with_fenced;
    return renamed ? error_code::invalid_producer_epoch : error;
}

io::task<error_code> read_transaction(services& node, std::string transactional_id,
                                      std::function<void(const transaction_core&)> call) {
    const auto place = coordinator_of(node, transactional_id);
    if (!place) co_return place.error();
    auto reading = read_here(*place->on.transactions, place->index, std::move(call));
    co_return co_await io::run_on(node.shard, *place->on.shard, std::move(reading));
}

io::task<std::expected<producer_id, error_code>> fresh_producer_id(services& node) {
    using outcome = std::expected<producer_id, error_code>;
    while (node.producer_ids.left == 0) {
        const auto* self = node.image().broker(node.self);
        const protocol::allocate_producer_ids_request request{
            .broker_id = node.self, .broker_epoch = self ? self->epoch : -1};
        const controller::call_manner manner{.timeout = std::chrono::seconds(2)};
        const auto block = co_await ask_controller<protocol::allocate_producer_ids_response>(
            node, request, manner);
        const bool may_pass = block.error_code == error_code::request_timed_out ||
                              block.error_code == error_code::stale_broker_epoch;
        if (may_pass) co_return outcome(std::unexpected(error_code::coordinator_load_in_progress));
        if (block.error_code != error_code::none)
            co_return outcome(std::unexpected(block.error_code));
        // Another request may have brought a block meanwhile: the rest of the older one is lost,
        // which is allowed.
        node.producer_ids = {.next = block.producer_id_start, .left = block.producer_id_len};
    }
    const auto fresh = node.producer_ids.next;
    ++node.producer_ids.next;
    --node.producer_ids.left;
    co_return outcome(fresh);
}

io::task<std::expected<producer_id, error_code>> spare_producer_id(services& node,
                                                                   std::string transactional_id,
                                                                   bool for_unknown) {
    using outcome = std::expected<producer_id, error_code>;
    bool needed = false;
    auto look = [&](const transaction_core& core) {
        const bool known = core.find(transactional_id) != nullptr;
        needed = known ? core.needs_producer_id(transactional_id) : for_unknown;
    };
    auto reading = read_transaction(node, transactional_id, std::move(look));
    const auto unread = co_await std::move(reading);
    if (unread != error_code::none) co_return outcome(std::unexpected(unread));
    if (!needed) co_return outcome(no_producer_id);
    auto allocation = fresh_producer_id(node);
    co_return co_await std::move(allocation);
}

}  // namespace weir::broker::api
