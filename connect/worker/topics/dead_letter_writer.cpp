#include "connect/worker/topics/dead_letter_writer.hpp"

#include <fmt/format.h>

#include "connect/worker/errors/verdict.hpp"
#include "connect/worker/task/record_failure.hpp"
#include "connect/worker/task/task_memory.hpp"

namespace weir::connect::worker {
namespace {

// Larger than any record that was read.
constexpr std::size_t record_bytes_max = 100'000'000;

}  // namespace

kafka::client_result<void> dead_letter_writer::open() {
    if (producer_) return {};
    const auto& topic = setup_.component->errors.dead_letter_topic;
    if (auto made = make_producer(0); !made) return made;
    if (auto ready = topics_.create(*producer_, {.name = topic}); !ready) return ready;
    // As large as the topic's batches may be; librdkafka makes none smaller that is refused.
    constexpr std::int64_t batch_bytes = 1000000;
    const auto most = topics_.rules_of(topic).batch_bytes_max;
    return most > 0 && most < batch_bytes ? make_producer(most) : kafka::client_result<void>{};
}

// `batch_bytes` 0: as the client has them.
kafka::client_result<void> dead_letter_writer::make_producer(std::int64_t batch_bytes) {
    auto options = client_options_of(setup_, "dlq");
    options.settings.insert(options.settings.begin(),
                            {{"queue.buffering.max.kbytes", "16384"},
                             {"message.max.bytes", fmt::to_string(record_bytes_max)},
                             {"linger.ms", "1"}});
    options.settings.emplace_back("enable.idempotence", "true");
    options.settings.emplace_back("acks", "all");
    if (batch_bytes > 0) options.settings.emplace_back("batch.size", fmt::to_string(batch_bytes));
    auto made = kafka::producer::create(std::move(options), [this](const kafka::delivery& what) {
        --waiting_;
        if (what.error && !failed_) failed_ = what.error;
    });
    if (!made) return std::unexpected(made.error());
    producer_ = std::move(*made);
    return {};
}

kafka::client_result<void> dead_letter_writer::write(const kafka::message& what,
                                                     const errors::failure& why) {
    if (auto opened = open(); !opened) return opened;
    const auto headers = what.headers();
    errors::dead_letter letter({.topic = what.topic,
                                .partition = what.partition,
                                .offset = what.offset,
                                .connector = setup_.component->name,
                                .task = setup_.task},
                               why, headers);
    kafka::record record{
        .topic = setup_.component->errors.dead_letter_topic, .key = what.key, .value = what.value};
    const auto most = topics_.rules_of(record.topic).batch_bytes_max;
    letter.complete(record, most > 0 ? static_cast<std::size_t>(most) : record_bytes_max);
    if (what.timestamp_ms >= 0) record.timestamp_ms = what.timestamp_ms;
    producer_->limit_memory(setup_.memory->limits().produce_bytes);
    for (;;) {
        auto sent = producer_->send(record, 0);
        if (sent) break;
        if (sent.error().kind != kafka::client_errc::queue_full) return sent;
        producer_->poll(milliseconds(20));
        if (setup_.control->is_given_up()) return sent;
    }
    ++waiting_;
    return {};
}

std::expected<void, run_end> dead_letter_writer::settle(const kafka::message& message,
                                                        errors::failure failed) {
    auto& counts = setup_.metrics->errors;
    const auto from = origin_of(setup_, message);
    const auto why = tell_failure(setup_, from, std::move(failed));
    switch (errors::verdict_of(setup_.component->errors)) {
        case errors::verdict::skip:
            ++counts.records_skipped;
            return {};
        case errors::verdict::dead_letter: {
            ++counts.dead_letter_requests;
            auto written = write(message, why);
            if (written) return {};
            ++counts.dead_letter_failures;
            return std::unexpected(may_heal("cannot write dead letters: " + written.error().text));
        }
        case errors::verdict::fail:
            break;
    }
    return std::unexpected(cannot_heal(errors::place_and_reason(from, why)));
}

kafka::client_result<void> dead_letter_writer::flush() {
    if (!producer_ || (waiting_ == 0 && !failed_)) return {};
    const bool flushed = producer_->flush(setup_.options->request_timeout);
    if (failed_) return std::unexpected(*failed_);
    if (flushed) return {};
    return std::unexpected(
        kafka::client_error{.kind = kafka::client_errc::timed_out,
                            .text = "timed out writing to the dead letter topic"});
}

}  // namespace weir::connect::worker
