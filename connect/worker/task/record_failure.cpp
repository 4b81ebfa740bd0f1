#include "connect/worker/task/record_failure.hpp"

#include "base/log.hpp"
#include "base/time/clock.hpp"

namespace weir::connect::worker {

errors::origin origin_of(const task_setup& setup, const kafka::message& record) {
    return {.topic = record.topic,
            .partition = record.partition,
            .offset = record.offset,
            .connector = setup.component->name,
            .task = setup.task,
            .timestamp_ms = record.timestamp_ms};
}

errors::failure put_failure(const task_setup& setup, const weir_result& result) {
    return {.at = errors::stage::task_put,
            .class_name = std::string(data::view(setup.connector->type)),
            .reason = std::string(data::view(result.reason))};
}

errors::failure tell_failure(const task_setup& setup, const errors::origin& from,
                             errors::failure why) {
    auto& counts = setup.metrics->errors;
    ++counts.record_failures;
    ++counts.record_errors;
    counts.last_error_ms = base::wall_ms();
    if (const auto& hide = setup.options->without_secrets) why.reason = hide(std::move(why.reason));
    const auto& policy = setup.component->errors;
    if (!policy.log) return why;
    base::log_warn("{}: {}{}", task_name(setup), errors::place_and_reason(from, why),
                   policy.log_with_message ? errors::record_details(from) : "");
    return why;
}

}  // namespace weir::connect::worker
