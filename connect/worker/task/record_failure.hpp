// record_failure: counts and logs a record that cannot be processed, under any error policy. Called
// by the thread of a run.
#pragma once

#include "connect/kafka/consumer.hpp"
#include "connect/worker/errors/dead_letter.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

inline constexpr const char* how_to_skip = "; to skip such records, set dlq or tolerance = \"all\"";

inline std::unexpected<errors::failure> failed_at(errors::stage at, std::string class_name,
                                                  std::string reason) {
    return std::unexpected(errors::failure{
        .at = at, .class_name = std::move(class_name), .reason = std::move(reason)});
}

errors::origin origin_of(const task_setup& setup, const kafka::message& record);
errors::failure put_failure(const task_setup& setup, const weir_result& result);

// Counts and logs it. Gives it back as anybody may read it: a connector may put a secret into its
// reason, and the dead letter topic is open to more people than the settings are.
errors::failure tell_failure(const task_setup& setup, const errors::origin& from,
                             errors::failure why);

}  // namespace weir::connect::worker
