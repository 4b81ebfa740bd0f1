#include "connect/worker/errors/dead_letter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace weir::connect::errors {
namespace {

constexpr std::string_view prefix = "__connect.errors.";
constexpr std::string_view value_size_name = "__connect.errors.value.size";
// A reason may quote what is wrong.
constexpr std::size_t reason_bytes_max = 16384;
// Of the header of a batch, and what a record has besides its parts.
constexpr std::size_t record_overhead = 128;
constexpr std::size_t header_overhead = 10;
constexpr std::array<std::string_view, 10> names = {
    "__connect.errors.topic",
    "__connect.errors.partition",
    "__connect.errors.offset",
    "__connect.errors.connector.name",
    "__connect.errors.task.id",
    "__connect.errors.stage",
    "__connect.errors.class.name",
    "__connect.errors.exception.class.name",
    "__connect.errors.exception.message",
    "__connect.errors.exception.stacktrace",
};

// What Connect would have thrown: readers of dead letters look for these.
std::string_view exception_of(stage at) {
    switch (at) {
        case stage::key_converter:
        case stage::value_converter:
        case stage::header_converter:
        case stage::transformation:
            return "org.apache.kafka.connect.errors.DataException";
        default:
            return "org.apache.kafka.connect.errors.ConnectException";
    }
}

}  // namespace

std::string_view stage_name(stage of) {
    switch (of) {
        case stage::task_put:
            return "TASK_PUT";
        case stage::task_poll:
            return "TASK_POLL";
        case stage::transformation:
            return "TRANSFORMATION";
        case stage::key_converter:
            return "KEY_CONVERTER";
        case stage::value_converter:
            return "VALUE_CONVERTER";
        case stage::header_converter:
            return "HEADER_CONVERTER";
        case stage::kafka_produce:
            return "KAFKA_PRODUCE";
        case stage::kafka_consume:
            return "KAFKA_CONSUME";
    }
    return "TASK_PUT";
}

dead_letter::dead_letter(const origin& from, const failure& why,
                         std::span<const kafka::header> headers) {
    const auto exception = exception_of(why.at);
    const auto reason = why.reason.substr(0, reason_bytes_max);
    texts_ = {std::string(from.topic),
              fmt::format("{}", from.partition),
              fmt::format("{}", from.offset),
              std::string(from.connector),
              fmt::format("{}", from.task),
              std::string(stage_name(why.at)),
              why.class_name,
              std::string(exception),
              reason,
              fmt::format("{}: {}\n", exception, reason)};
    for (const auto& each : headers) {
        const bool replaced =
            each.key.starts_with(prefix) &&
            (each.key == value_size_name || std::ranges::find(names, each.key) != names.end());
        if (!replaced) headers_.push_back(each);
    }
    for (std::size_t index = 0; index < names.size(); ++index)
        headers_.push_back({.key = names[index], .value = base::as_bytes(texts_[index])});
}

void dead_letter::complete(kafka::record& into, std::size_t bytes_max) {
    into.headers = headers_;
    if (size_of(into) <= bytes_max) return;
    value_size_ = fmt::format("{}", into.value ? into.value->size() : 0);
    headers_.push_back({.key = value_size_name, .value = base::as_bytes(value_size_)});
    into.headers = headers_;
    for (auto* part : {&into.value, &into.key}) {
        const auto size = size_of(into);
        if (size <= bytes_max || !*part) continue;
        *part = (*part)->first((*part)->size() - std::min((*part)->size(), size - bytes_max));
    }
    if (size_of(into) > bytes_max) into.headers = into.headers.last(names.size() + 1);
}

std::size_t size_of(const kafka::record& what) {
    auto out =
        record_overhead + (what.key ? what.key->size() : 0) + (what.value ? what.value->size() : 0);
    for (const auto& each : what.headers)
        out += header_overhead + each.key.size() + (each.value ? each.value->size() : 0);
    return out;
}

std::string place_and_reason(const origin& from, const failure& why) {
    auto reason = why.reason;
    // The reason itself must stay that of Kafka's transforms, because dead letters carry it.
    if (why.at == stage::transformation && !why.class_name.ends_with("$Key") &&
        reason.ends_with("], found: null"))
        reason += "; to let deletes pass, give the step a negated RecordIsTombstone predicate";
    if (from.offset < 0) return fmt::format("{}: {}: {}", from.topic, stage_name(why.at), reason);
    return fmt::format("{}-{}@{}: {}: {}", from.topic, from.partition, from.offset,
                       stage_name(why.at), reason);
}

std::string record_details(const origin& from) {
    auto out = fmt::format(" {{topic='{}'", from.topic);
    if (from.partition >= 0) out += fmt::format(", partition={}", from.partition);
    if (from.offset >= 0) out += fmt::format(", offset={}", from.offset);
    if (from.timestamp_ms >= 0) out += fmt::format(", timestamp={}", from.timestamp_ms);
    return out + "}";
}

}  // namespace weir::connect::errors
