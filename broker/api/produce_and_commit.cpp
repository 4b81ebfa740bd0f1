// Produce that commits its transaction, too: a field of its request that is Weir's own
// (coordinator/README.md).
#include "broker/api/produce_jobs.hpp"

namespace weir::broker::api {

std::optional<coordinator::transaction::end_wish> commit_wish_of(
    std::int16_t version, const protocol::produce_request& request) {
    const bool may = request.commits && request.acks == acks_all && request.transactional_id &&
                     version >= first_version_that_adds;
    if (!may || request.topic_data.empty() || request.topic_data.front().partition_data.empty()) {
        return std::nullopt;
    }
    const auto& first = request.topic_data.front().partition_data.front();
    const auto batch = protocol::batch_view::parse(first.records.memory);
    if (!batch) return std::nullopt;
    return coordinator::transaction::end_wish{
        .transactional_id = *request.transactional_id,
        .producer = {.id = batch->producer_id(), .epoch = batch->producer_epoch()},
        .commits = true,
        .client_version = client_version(true)};
}

io::task<void> finish_commit(request_context& context,
                             const coordinator::transaction::end_wish& wish,
                             std::optional<coordinator::transaction::answer> ended,
                             protocol::produce_response& response) {
    if (any_error(response)) co_return;
    if (!ended) {
        const network::long_wait waiting(context.connection);
        transaction_question question = [&] { return ask_to_end(context.node, wish); };
        auto asking = ask_patiently(context, wish.transactional_id, std::move(question));
        const auto answer = co_await std::move(asking);
        if (!answer || answer->error != error_code::none) co_return;
        ended = *answer;
    }
    response.next_producer_id = ended->producer.id;
    response.next_producer_epoch = ended->producer.epoch;
}

}  // namespace weir::broker::api
