#include "broker/controller/core/topic_guards.hpp"

#include <fmt/format.h>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "broker/protocol/own_topics.hpp"

namespace weir::broker::controller {
namespace {

std::string_view contents_of(std::string_view internal_topic) {
    return internal_topic == "__consumer_offsets" ? "the offsets of all consumer groups"
                                                  : "the state of all transactions";
}

failure guard_stray_topic(std::string_view topic) {
    if (!is_metadata_log(topic, partition_index(0))) return {};
    return {.code = error_code::invalid_request,
            .message = fmt::format("The topic {} is not served and can only be deleted.", topic)};
}

}  // namespace

failure guard_creation(std::string_view topic) {
    // Some file systems ignore case.
    if (!is_reserved_name(base::lower(topic))) return {};
    return {.code = error_code::invalid_request,
            .message = fmt::format("Creation of internal topic {} is prohibited.", topic)};
}

failure guard_deletion(std::string_view topic) {
    if (!is_internal_topic(topic)) return {};
    return {.code = error_code::invalid_request,
            .message = fmt::format("Deletion of internal topic {} is prohibited: it holds {}.",
                                   topic, contents_of(topic))};
}

// A coordinator is chosen by a hash modulo the number of partitions.
failure guard_added_partitions(std::string_view topic) {
    if (!is_internal_topic(topic)) return guard_stray_topic(topic);
    return {.code = error_code::invalid_request,
            .message = fmt::format("Adding partitions to internal topic {} is prohibited: {} "
                                   "would no longer be found.",
                                   topic, contents_of(topic))};
}

// It would never finish, because no replica fetches the partition.
failure guard_reassignment(std::string_view topic) {
    return guard_stray_topic(topic);
}

failure guard_config(std::string_view topic, const config_change& change) {
    if (!is_internal_topic(topic)) return {};
    const auto value = change.value ? base::java_trim(*change.value) : std::string_view();
    if (change.name == "cleanup.policy" && value != "compact") {
        return {.code = error_code::invalid_config,
                .message = fmt::format("The cleanup.policy of internal topic {} must be compact: "
                                       "it holds {}.",
                                       topic, contents_of(topic))};
    }
    if (change.name != "max.message.bytes") return {};
    const auto bytes = base::parse_number<std::int64_t>(value);
    if (!bytes || *bytes >= internal_message_bytes_min) return {};
    return {
        .code = error_code::invalid_config,
        .message = fmt::format("The max.message.bytes of internal topic {} must be at least {}.",
                               topic, internal_message_bytes_min)};
}

}  // namespace weir::broker::controller
