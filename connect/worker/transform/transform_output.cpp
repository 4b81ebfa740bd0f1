#include "connect/worker/transform/transform_output.hpp"

#include <fmt/format.h>

#include "base/time/clock.hpp"
#include "connect/data/column_types.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/worker/errors/verdict.hpp"
#include "connect/worker/task/record_failure.hpp"
#include "connect/worker/task/registry_wait.hpp"

namespace weir::connect::worker {
namespace {

// A topic computed from the wrong column must not fill the cluster with topics.
constexpr std::size_t topics_max = 1000;
// Small enough that results and their keys are still in the cache when they are sent.
constexpr std::size_t gathered_bytes_max = std::size_t{128} << 10;

}  // namespace

[[gnu::cold]] run_end statement_failure(const task_setup& setup, const data::stream_error& error) {
    if (error.is_of_registry) return registry_restart(setup, error.problem.reason);
    return cannot_heal(setup.component->describe(error.problem));
}

write_result transform_output::take(const kafka::message& message, std::int64_t now_ms) {
    results_.clear();
    const auto input = kafka::topic_record_of(message, memory_);
    auto applied = transform_.apply(input, now_ms * 1000, memory_, results_);
    if (!applied) {
        if (applied.error().is_of_statement)
            return std::unexpected(statement_failure(setup_, applied.error()));
        auto reason = setup_.component->describe(applied.error().problem);
        return reject(input, errors::stage::transformation, std::move(reason));
    }
    const auto first = records_.size();
    for (const auto& each : results_) {
        auto reason = add_result(each, now_ms);
        if (reason.empty()) continue;
        result_count_ -= records_.size() - first;
        records_.resize(first);
        return reject(input, errors::stage::kafka_produce, std::move(reason));
    }
    return {};
}

// A record that fails, or a result that is refused, has left no row.
[[gnu::cold]] write_result transform_output::retract(data::row_retractor& transform,
                                                     const kafka::message& message,
                                                     std::int64_t timestamp_ms) {
    results_.clear();
    const auto now_ms = base::wall_ms();
    const auto input = kafka::topic_record_of(message, memory_);
    const auto applied = transform.retract(input, now_ms * 1000, memory_, results_);
    if (!applied && applied.error().is_of_registry)
        return std::unexpected(statement_failure(setup_, applied.error()));
    for (auto& each : results_) {
        each.timestamp_ms = timestamp_ms;
        (void)add_result(copy(each), now_ms);
    }
    return is_full() ? send() : write_result();
}

data::topic_record transform_output::copy(const data::topic_record& record,
                                          core::record_order order) {
    const auto kept = [this](std::string_view text) { return memory_.copy(text); };
    auto out = record;
    out.topic = kept(record.topic);
    out.key = record.key.transform(kept);
    out.value = record.value.transform(kept);
    const auto count = record.headers.size();
    const auto headers = memory_.take_array<data::record_header>(count + (order.n != 0 ? 1 : 0));
    for (std::size_t index = 0; index < count; ++index)
        headers[index] = {kept(record.headers[index].key),
                          record.headers[index].value.transform(kept)};
    if (order.n != 0) {
        core::order_buffer buffer;
        headers.back() = {data::order_header, kept(core::write_order(order, buffer))};
    }
    out.headers = headers;
    return out;
}

std::string transform_output::add_result(const data::topic_record& result, std::int64_t now_ms) {
    auto reason = topics_.check(result.topic);
    if (!reason.empty()) return reason;
    auto& record = records_.emplace_back(kafka::record_to_send(result, memory_));
    writer_.adapt(record, now_ms, memory_);
    reason = refusal_of(record, writer_.limits_of(record), now_ms);
    if (reason.empty()) {
        ++result_count_;
    } else {
        records_.pop_back();
    }
    return reason;
}

std::string transform_output::add_unchanged(const data::topic_record& record, std::int64_t now_ms) {
    auto out = kafka::record_to_send(record, memory_);
    const auto& limits = writer_.limits_of(out);
    if (!is_time_allowed(out, limits, now_ms)) out.timestamp_ms.reset();
    auto reason = refusal_of(out, limits, now_ms);
    if (reason.empty()) records_.push_back(out);
    return reason;
}

void transform_output::add_state(const data::topic_record& change) {
    records_.emplace_back(kafka::record_to_send(change, memory_)).partition = change.partition;
}

std::string output_topics::check(std::string_view topic) {
    if (topics_.contains(topic)) return {};
    auto reason = pipeline::check_output_topic(topic);
    if (!reason.empty()) return reason;
    if (topics_.size() >= topics_max)
        return fmt::format("cannot write to {}: a task writes to at most {} topics", topic,
                           topics_max);
    topics_.emplace(topic);
    return {};
}

write_result transform_output::reject(const data::topic_record& record, errors::stage at,
                                      std::string reason) {
    const auto& policy = setup_.component->errors;
    auto& counts = setup_.metrics->errors;
    const auto from = origin_of(setup_, {.topic = record.topic,
                                         .partition = record.partition,
                                         .offset = record.offset,
                                         .timestamp_ms = record.timestamp_ms});
    const auto why =
        tell_failure(setup_, from, {.at = at, .class_name = "sql", .reason = std::move(reason)});
    const auto verdict = errors::verdict_of(policy);
    if (verdict == errors::verdict::fail)
        return std::unexpected(cannot_heal(errors::place_and_reason(from, why) + how_to_skip));
    if (verdict == errors::verdict::skip) {
        ++counts.records_skipped;
        return {};
    }
    ++counts.dead_letter_requests;
    auto letter = kafka::record_to_send(record, memory_);
    letter.topic = policy.dead_letter_topic;
    const auto& limits = writer_.limits_of(letter);
    letters_.emplace_back(from, why, letter.headers).complete(letter, limits.bytes_max);
    // Its time may be the reason why it is here.
    if (!refusal_of(letter, limits, base::wall_ms()).empty()) letter.timestamp_ms.reset();
    records_.push_back(letter);
    return {};
}

bool transform_output::is_full() const {
    return memory_.used_bytes() > gathered_bytes_max;
}

write_result transform_output::send() {
    auto sent = writer_.send(records_, 0);
    if (sent) add(setup_.metrics->records_out, result_count_);
    result_count_ = 0;
    records_.clear();
    letters_.clear();
    memory_.clear(8 * gathered_bytes_max);
    return sent;
}

}  // namespace weir::connect::worker
