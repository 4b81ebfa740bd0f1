// The part of client_core that sends batches and handles their responses.
#include <fmt/format.h>

#include <algorithm>

#include "base/time/backoff.hpp"
#include "broker/client/core/client_core.hpp"
#include "broker/protocol/messages/produce_request.hpp"

namespace weir::broker::client {
namespace {

using protocol::api_key;
using answer_partition = protocol::produce_response::partition_produce_response;

constexpr std::int16_t acks_all = -1;
// 13 names topics by id.
constexpr link::version_range produce_versions{.min = 3, .max = 12};
constexpr link::version_range produce_versions_explicit{.min = 3, .max = 11};
constexpr link::version_range produce_versions_implicit{.min = 12, .max = 12};
constexpr time_us first_retry = us_per_ms;
constexpr time_us soon_max = 20 * us_per_ms;
constexpr time_us delivery_check_interval = 1000 * us_per_ms;

}  // namespace

append_result client_core::append(const outgoing& what, time_us now, std::optional<failure>& why) {
    const auto refuse = [&why](failure_kind kind, std::string text) {
        why = failure{.kind = kind, .text = std::move(text)};
        return append_result::failed;
    };
    if (transaction_.fatal || transaction_.abortable) {
        why = transaction_.fatal ? transaction_.fatal : transaction_.abortable;
        return append_result::failed;
    }
    if (settings_.transactional_id && !transaction_.is_open) {
        return refuse(failure_kind::other, "no transaction is open");
    }
    const auto size = size_of(what);
    if (size > settings_.record_bytes_max) {
        why =
            failure{.kind = failure_kind::from_broker,
                    .code = error_code::message_too_large,
                    .text = fmt::format("a record of {} bytes is larger than message.max.bytes {}",
                                        size, settings_.record_bytes_max)};
        return append_result::failed;
    }
    auto& topic = queue_.topic_of(what.topic, now);
    if (!topic.known) {
        const bool never_there = topic.error == error_code::topic_authorization_failed ||
                                 topic.error == error_code::invalid_topic_exception;
        if (never_there || now >= topic.asked_at + settings_.topic_wait) {
            why = failure{.kind = failure_kind::unknown_topic,
                          .code = topic.error,
                          .text = fmt::format("topic {}: {}", topic.name, error_name(topic.error))};
            return append_result::failed;
        }
        want_metadata();
        return append_result::waits_for_topic;
    }
    if (!queue_.has_room(size)) return append_result::full;
    if (!what.partition) {
        queue_.append(queue_.choose(topic, what), what, now);
        return append_result::taken;
    }
    const auto index = static_cast<std::size_t>(*what.partition);
    if (*what.partition < 0 || index >= topic.partitions.size()) {
        return refuse(failure_kind::unknown_partition,
                      fmt::format("topic {} has no partition {}", topic.name, *what.partition));
    }
    queue_.append(*topic.partitions[index], what, now);
    return append_result::taken;
}

bool client_core::is_due(const batch& what, time_us now) {
    const bool hurried = flushing_ || transaction_.waiting == wish::commit || queue_.is_tight();
    if (what.full || what.attempts > 0 || hurried) return true;
    const auto due = what.created + settings_.linger;
    if (now < due) wake(due);
    return now >= due;
}

// Whether the partition is of the transaction; if not, it is asked for. With implicit joining the
// request that writes to it is what joins.
bool client_core::joins(partition_queue& of) {
    auto& here = transaction_;
    if (!settings_.transactional_id || of.in_transaction) return true;
    if (here.implicit) {
        of.in_transaction = true;
        here.joined.push_back(&of);
        return true;
    }
    if (!of.joining) here.to_join.push_back(&of);
    of.joining = true;
    return false;
}

batch_ref client_core::next_batch(partition_queue& of, time_us now, effects& out, link*& to) {
    const auto* waiting = of.next_waiting();
    if (waiting == nullptr || !is_due(*waiting, now)) return nullptr;
    if (now < of.retry_at) {
        wake(of.retry_at);
        return nullptr;
    }
    if (of.leader < 0) {
        want_metadata();
        return nullptr;
    }
    // What is sent again goes alone, so that nothing overtakes it.
    if (of.under_way > 0 && (waiting->attempts > 0 || of.is_recovering())) return nullptr;
    to = link_to(of.leader, now, out);
    if (to == nullptr || to->produce_requests >= settings_.in_flight_max) return nullptr;
    // After a move of the leader: answers of the one before come first.
    if (of.under_way > 0 && of.link != to->id) return nullptr;
    if (!joins(of)) return nullptr;
    return *std::ranges::find(of.batches, waiting, &batch_ref::get);
}

void client_core::pump_batches(time_us now, effects& out) {
    const auto& here = transaction_;
    const bool stopped =
        here.fatal || here.abortable || here.is_in_doubt || here.waiting == wish::abort;
    if (stopped || !here.has_producer()) return;
    struct load {
        link* to = nullptr;
        std::size_t bytes = 0;
        std::vector<batch_ref> batches;
    };
    // A broker holds each request in memory, so a high limit for records must not enlarge it.
    constexpr std::size_t usual_request_bytes = 1'000'000;
    const auto request_bytes_max =
        std::min(settings_.record_bytes_max, std::max(settings_.batch_bytes, usual_request_bytes));
    // One request for each broker, with one batch for each partition, until nothing is left that
    // may go.
    for (;;) {
        std::vector<load> loads;
        for (auto* queue : queue_.active()) {
            link* to = nullptr;
            auto next = next_batch(*queue, now, out, to);
            if (!next) continue;
            auto found = std::ranges::find(loads, to, &load::to);
            if (found == loads.end()) found = loads.insert(loads.end(), load{.to = to});
            if (!found->batches.empty() && found->bytes + next->bytes > request_bytes_max) continue;
            found->bytes += next->bytes;
            found->batches.push_back(std::move(next));
        }
        if (loads.empty()) return;
        for (auto& each : loads) {
            send_batches(*each.to, std::move(each.batches), now, out);
            if (here.fatal || here.abortable) return;
        }
    }
}

// The last records of a transaction: Weir's broker commits it with them, others leave that to
// EndTxn.
bool client_core::may_commit_with(const std::vector<batch_ref>& batches) const {
    return transaction_.waiting == wish::commit && transaction_.implicit && !transaction_.offsets &&
           !transaction_.group_was_named && batches.size() == queue_.batch_count();
}

void client_core::send_batches(link& to, std::vector<batch_ref> batches, time_us now,
                               effects& out) {
    const bool transactional = settings_.transactional_id.has_value();
    const auto range = !transactional          ? produce_versions
                       : transaction_.implicit ? produce_versions_implicit
                                               : produce_versions_explicit;
    const auto version = to.choose(api_key::produce, range);
    if (version < 0) {
        failure why{.text = "the broker supports no compatible version of Produce"};
        return transactional ? fail_transaction(why, out) : fail_for_good(why, out);
    }
    protocol::produce_request request;
    request.transactional_id = settings_.transactional_id;
    request.acks = acks_all;
    request.timeout_ms = static_cast<std::int32_t>(settings_.request_timeout / us_per_ms);
    request.commits = may_commit_with(batches);
    transaction_.commit_was_sent = transaction_.commit_was_sent || request.commits;
    for (const auto& each : batches) {
        if (!each->is_sealed()) {
            queue_.seal(*each, {.producer_id = transaction_.id,
                                .producer_epoch = transaction_.epoch,
                                .transactional = transactional});
        }
        each->under_way = true;
        ++each->attempts;
        ++each->of->under_way;
        each->of->link = to.id;
        const auto& name = each->of->topic->name;
        auto found = std::ranges::find(request.topic_data, name,
                                       &protocol::produce_request::topic_produce_data::name);
        if (found == request.topic_data.end()) {
            found = request.topic_data.emplace(request.topic_data.end());
            found->name = name;
        }
        auto& data = found->partition_data.emplace_back();
        data.index = partition_index(each->of->index);
        data.records = {.present = true, .memory = each->sealed};
    }
    ++to.produce_requests;
    ask(to, request, version, asked_for::records, now, out, std::move(batches));
}

void client_core::came_back(batch& what) {
    what.under_way = false;
    --what.of->under_way;
}

void client_core::on_produced(link& from, request_under_way& of, protocol::reader& in, time_us now,
                              effects& out) {
    if (from.produce_requests > 0) --from.produce_requests;
    const auto decoded = protocol::produce_response::decode(in, of.version);
    if (decoded && decoded->throttle_time_ms > 0) {
        from.throttle(decoded->throttle_time_ms, now);
        throttled_until_ = std::max(throttled_until_, from.muted_until);
        last_trouble_ = "the client has exceeded its quota";
    }
    for (const auto& each : of.batches)
        came_back(*each);
    for (auto& given : of.batches) {
        auto each = std::move(given);
        const answer_partition* found = nullptr;
        for (const auto& topic :
             decoded ? std::span(decoded->responses)
                     : std::span<const protocol::produce_response::topic_produce_response>()) {
            if (topic.name != each->of->topic->name) continue;
            for (const auto& partition : topic.partition_responses) {
                if (partition.index.value() == each->of->index) found = &partition;
            }
        }
        if (found == nullptr) {
            retry(each, now, error_code::network_exception, out);
        } else {
            settle(each, *found, now, out);
        }
        if (each.use_count() == 1) queue_.recycle(*each);
    }
    const bool committed = decoded && decoded->next_producer_id > no_producer_id &&
                           decoded->next_producer_epoch > no_producer_epoch;
    if (!committed || transaction_.waiting != wish::commit || queue_.batch_count() > 0) return;
    transaction_.end();
    go_on_with(decoded->next_producer_id, decoded->next_producer_epoch);
    transaction_.settle({});
}

void client_core::settle(const batch_ref& what, const answer_partition& how, time_us now,
                         effects& out) {
    auto& queue = *what->of;
    const auto error = how.error_code;
    failure why{.kind = failure_kind::from_broker,
                .code = error,
                .text = fmt::format("{}-{}: {}", queue.topic->name, queue.index,
                                    how.error_message.value_or(std::string(error_name(error))))};
    switch (error) {
        case error_code::none:
        case error_code::duplicate_sequence_number:  // an earlier sending has arrived
            queue.failures = 0;
            return deliver(what, how.base_offset.value(), out);
        case error_code::out_of_order_sequence_number:
            // Of a batch that others come before: one of those has to be sent again first.
            if (queue.batches.front() != what) return retry(what, now, error, out);
            return batch_lost(what, std::move(why), out);
        case error_code::producer_fenced:
        case error_code::invalid_producer_epoch:
            // Its partition has the marker already, if the commit that went with it has arrived.
            if (transaction_.commit_was_sent && transaction_.waiting == wish::commit) {
                transaction_.is_in_doubt = true;
                return;
            }
            // With transactions the coordinator knows whether it is fenced: the abort asks it.
            why.fenced = !settings_.transactional_id;
            return batch_lost(what, std::move(why), out);
        case error_code::topic_authorization_failed:
            why.text += "; the client needs Write on the topic " + queue.topic->name;
            return batch_lost(what, std::move(why), out);
        default:
            if (!is_retriable(error)) return batch_lost(what, std::move(why), out);
            retry(what, now, error, out);
            last_trouble_ = std::move(why.text);
    }
}

void client_core::deliver(const batch_ref& what, std::int64_t offset, effects& out) {
    for (const auto& run : what->tags) {
        out.reports.push_back({.tag = run.tag,
                               .count = run.count,
                               .partition = what->of->index,
                               .first_offset = offset,
                               .error = {},
                               .topic = what->of->topic->name});
        if (offset >= 0) offset += run.count;
    }
    queue_.remove(what);
}

void client_core::retry(const batch_ref& what, time_us now, error_code error, effects& out) {
    auto& queue = *what->of;
    if (asks_for_metadata(error)) want_metadata();
    if (error != error_code::network_exception) {
        last_trouble_ = fmt::format("{}-{}: {}", queue.topic->name, queue.index, error_name(error));
    }
    const auto& here = transaction_;
    if (here.fatal || here.abortable || here.waiting == wish::abort) {
        transaction_.must_begin_anew = true;
        return give_up(what, {.text = "the record was not delivered before the transaction ended"},
                       out);
    }
    if (what->attempts > settings_.retries_max) {
        return batch_lost(what,
                          {.kind = failure_kind::from_broker,
                           .code = error,
                           .text = std::string(error_name(error))},
                          out);
    }
    // The transaction before is ending, which is a matter of milliseconds.
    const bool soon = queue.failures == 0 || error == error_code::concurrent_transactions;
    const auto pause =
        soon ? base::backoff(queue.failures, first_retry, soon_max) : backoff_of(queue.failures);
    queue.retry_at = now + pause;
    ++queue.failures;
}

void client_core::give_up(const batch_ref& what, failure why, effects& out) {
    for (const auto& run : what->tags) {
        out.reports.push_back(
            {.tag = run.tag, .count = run.count, .partition = what->of->index, .error = why});
    }
    queue_.remove(what);
}

// A batch that will not arrive. If it may have been sent, brokers wait for its sequence.
void client_core::batch_lost(const batch_ref& what, failure why, effects& out) {
    const bool sequenced = what->is_sealed();
    give_up(what, why, out);
    if (settings_.transactional_id) {
        transaction_.must_begin_anew = transaction_.must_begin_anew || sequenced;
        fail_transaction(std::move(why), out);
    } else if (sequenced) {
        fail_for_good(std::move(why), out);
    }
}

// All that is not under way is given up.
void client_core::purge(const failure& why, effects& out) {
    for (const auto& each : queue_.all()) {
        if (each->under_way) continue;
        transaction_.must_begin_anew = transaction_.must_begin_anew || each->is_sealed();
        give_up(each, why, out);
    }
}

void client_core::check_delivery_times(time_us now, effects& out) {
    if (queue_.batch_count() == 0) return;
    if (now < deadlines_at_) return wake(deadlines_at_);
    deadlines_at_ = now + delivery_check_interval;
    wake(deadlines_at_);
    for (const auto& each : queue_.all()) {
        const bool is_late =
            now >= std::max(each->created, throttled_until_) + settings_.delivery_timeout;
        if (!is_late || each->under_way) continue;
        // The first may have taken the others with it.
        if (std::ranges::find(each->of->batches, each) == each->of->batches.end()) continue;
        const auto text =
            fmt::format("{}-{}: not delivered in time ({})", each->of->topic->name, each->of->index,
                        last_trouble_.empty() ? "no response" : last_trouble_);
        batch_lost(each, {.kind = failure_kind::record_timed_out, .text = text}, out);
    }
}

}  // namespace weir::broker::client
