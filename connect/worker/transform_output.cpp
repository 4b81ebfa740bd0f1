#include "connect/worker/transform_output.hpp"

#include <fmt/format.h>

#include "base/time/clock.hpp"
#include "connect/errors/verdict.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/worker/record_failure.hpp"

namespace weir::connect::worker {
namespace {

// A topic computed from the wrong column must not fill the cluster with topics.
constexpr std::size_t topics_max = 1000;
// Small enough that results and their keys are still in the cache when they are sent.
constexpr std::size_t gathered_bytes_max = std::size_t{128} << 10;

}  // namespace

write_result transform_output::take(const kafka::message& input, std::int64_t now_ms) {
    results_.clear();
    auto applied =
        transform_.apply(kafka::topic_record_of(input, memory_), now_ms * 1000, memory_, results_);
    if (!applied) {
        auto reason = setup_.component->describe(applied.error().problem);
        if (applied.error().is_of_statement) return std::unexpected(cannot_heal(std::move(reason)));
        return reject(input, errors::stage::transformation, std::move(reason));
    }
    const auto first = records_.size();
    for (const auto& each : results_) {
        records_.push_back(kafka::record_to_send(each, memory_));
        auto reason = check_topic(each.topic);
        if (reason.empty()) {
            auto& record = records_.back();
            writer_.adapt(record, now_ms, memory_);
            reason = refusal_of(record, writer_.limits_of(record), now_ms);
        }
        if (reason.empty()) continue;
        records_.resize(first);
        return reject(input, errors::stage::kafka_produce, std::move(reason));
    }
    return {};
}

// Why the transform may not write there; empty if it may.
std::string transform_output::check_topic(std::string_view topic) {
    if (topics_.contains(topic)) return {};
    auto reason = pipeline::check_output_topic(topic);
    if (!reason.empty()) return reason;
    if (topics_.size() >= topics_max)
        return fmt::format("cannot write to {}: a task writes to at most {} topics", topic,
                           topics_max);
    topics_.emplace(topic);
    return {};
}

write_result transform_output::reject(const kafka::message& input, errors::stage at,
                                      std::string reason) {
    const auto& policy = setup_.component->errors;
    auto& counts = setup_.metrics->errors;
    const auto from = origin_of(setup_, input);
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
    kafka::record letter{.topic = policy.dead_letter_topic, .key = input.key, .value = input.value};
    const auto& limits = writer_.limits_of(letter);
    letters_.emplace_back(from, why, input.headers()).complete(letter, limits.bytes_max);
    if (input.timestamp_ms >= 0) letter.timestamp_ms = input.timestamp_ms;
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
    if (sent) add(setup_.metrics->records_out, records_.size() - letters_.size());
    records_.clear();
    letters_.clear();
    memory_.clear(8 * gathered_bytes_max);
    return sent;
}

}  // namespace weir::connect::worker
