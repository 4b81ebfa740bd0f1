// Reads [kafka]: bootstrap, the workers' group, and client settings under their librdkafka or Java
// names.
#include <fmt/format.h>

#include "connect/kafka/java_settings.hpp"
#include "connect/pipeline/reader.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/plugin/option_row.hpp"

namespace weir::connect::pipeline {
namespace {

// The name is part of the names of the group's topics.
constexpr std::size_t worker_group_size_max = 200;

// These two return the error, which is empty if there is none.
std::string read_worker_group(const std::string& name, pipeline& into) {
    into.group = name;
    if (is_topic_name(name) && name.size() <= worker_group_size_max) return {};
    return "must be 1 to 200 letters, digits, '.', '_' or '-'";
}

std::string read_session_timeout(const config::document_value& value, pipeline& into) {
    const auto read = plugin::read_value(
        {.name = "session_timeout", .type = WEIR_OPTION_DURATION, .valid = "1s..10m"}, value);
    if (!read) return read.error();
    into.session_timeout = milliseconds(read->integer);
    return {};
}

}  // namespace

void read_cluster(const config::document_value& from, reading& into) {
    for (const auto& each : config::flattened(from)) {
        const auto text = config::text_of(*each.value);
        const auto key = "kafka." + each.name;
        if (!text) {
            into.errors.push_back({.place = each.value->place,
                                   .key = key,
                                   .reason = "must be a string, number, boolean or list"});
            continue;
        }
        if (each.name == "bootstrap" || each.name == "bootstrap.servers") {
            into.result.bootstrap = *text;
            continue;
        }
        // Files of earlier releases may have this client setting, and must not form a group.
        if (each.name == "group.id") {
            into.warnings.push_back(
                {.place = each.value->place,
                 .key = key,
                 .reason = "has no effect; to share tasks with other workers, set kafka.group"});
            continue;
        }
        const bool is_group = each.name == "group";
        if (is_group || each.name == "session_timeout") {
            auto why = is_group ? read_worker_group(*text, into.result)
                                : read_session_timeout(*each.value, into.result);
            if (why.empty()) continue;
            into.errors.push_back(
                {.place = each.value->place, .key = key, .reason = std::move(why)});
            continue;
        }
        if (auto why = config::unencoded_password(*text)) {
            into.errors.push_back(
                {.place = each.value->place, .key = key, .reason = std::move(*why)});
        }
        const auto made = kafka::translate_setting(each.name, *text);
        if (each.name == "partition.assignment.strategy") {
            into.warnings.push_back(
                {.place = each.value->place,
                 .key = key,
                 .reason = "has no effect; set `assignment` in a sink or a transform"});
        } else if (!made.not_served.empty()) {
            into.warnings.push_back({.place = each.value->place,
                                     .key = key,
                                     .reason = "is not supported and has no effect"});
        }
        into.result.client_settings.insert(into.result.client_settings.end(), made.settings.begin(),
                                           made.settings.end());
    }
    const auto* timeout = config::find_entry(from, "session_timeout");
    if (timeout != nullptr && into.result.group.empty()) {
        into.warnings.push_back({.place = timeout->place,
                                 .key = "kafka.session_timeout",
                                 .reason = "has no effect without kafka.group"});
    }
    if (into.result.bootstrap.empty()) {
        into.errors.push_back(
            {.place = from.place,
             .key = "kafka.bootstrap",
             .reason =
                 "is required: the addresses of the cluster's brokers, such as \"host:9092\""});
    }
}

}  // namespace weir::connect::pipeline
