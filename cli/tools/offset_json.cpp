#include "cli/tools/offset_json.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json/value.hpp"

namespace weir::cli::tools {
namespace {

using json_value = base::json::value;

constexpr std::size_t json_depth_max = 1000;  // as in Jackson

tool_error wrong_operation(std::string message) {
    return {.exception = "org.apache.kafka.tools.AdminOperationException",
            .message = std::move(message)};
}

tool_error mapping_error(std::string message) {
    return {.exception = "com.fasterxml.jackson.databind.JsonMappingException",
            .message = std::move(message)};
}

tool_result<const json_value*> field(const json_value& of, const char* name) {
    if (!of.is_object()) {
        return std::unexpected(
            mapping_error(fmt::format("Expected JSON object, received {}", of.dump())));
    }
    if (const auto* found = of.find(name)) return found;
    return std::unexpected(mapping_error(fmt::format("No such field exists: `{}`", name)));
}

tool_error expected_type(const char* type, const json_value& received) {
    return mapping_error(fmt::format("Expected `{}` value, received {}", type, received.dump()));
}

tool_result<std::int64_t> integer(const json_value& of, const char* name, bool wide) {
    const auto found = field(of, name);
    if (!found) return std::unexpected(found.error());
    const char* type = wide ? "Long" : "Integer";
    const auto value = (*found)->integer();
    const bool fits = value && (wide || std::in_range<std::int32_t>(*value));
    if (!fits) return std::unexpected(expected_type(type, **found));
    return *value;
}

tool_error no_array(const json_value& received) {
    return mapping_error(fmt::format("Expected JSON array, received {}", received.dump()));
}

tool_result<topic_partition> partition_of(const json_value& each) {
    const auto topic = field(each, "topic");
    if (!topic) return std::unexpected(topic.error());
    if (!(*topic)->is_string()) return std::unexpected(expected_type("String", **topic));
    const auto partition = integer(each, "partition", false);
    if (!partition) return std::unexpected(partition.error());
    return topic_partition{.topic = std::string((*topic)->string()),
                           .partition = static_cast<std::int32_t>(*partition)};
}

tool_result<json_value> versioned_document(std::string_view text) {
    auto document = json_value::parse(text, json_depth_max);
    if (!document) return std::unexpected(wrong_operation("The input string is not a valid JSON"));
    if (!document->is_object()) {
        return std::unexpected(
            mapping_error(fmt::format("Expected JSON object, received {}", document->dump())));
    }
    if (document->find("version") != nullptr) {
        const auto version = integer(*document, "version", false);
        if (!version) return std::unexpected(version.error());
        if (*version != 1) {
            return std::unexpected(
                wrong_operation(fmt::format("Not supported version field value {}", *version)));
        }
    }
    return std::move(*document);
}

// Reads each element of an array that may be absent.
template <class T, class Read>
tool_result<std::vector<T>> list_of(const json_value& of, const char* name, Read read) {
    std::vector<T> all;
    const auto* found = of.find(name);
    if (found == nullptr) return all;
    if (!found->is_array()) return std::unexpected(no_array(*found));
    for (const auto& each : found->items()) {
        auto one = read(each);
        if (!one) return std::unexpected(one.error());
        all.push_back(std::move(*one));
    }
    return all;
}

tool_result<std::string> text_of(const json_value& value) {
    if (!value.is_string()) return std::unexpected(expected_type("String", value));
    return std::string(value.string());
}

tool_result<broker::node_id> node_of(const json_value& value) {
    const auto id = value.integer();
    if (!id || !std::in_range<std::int32_t>(*id)) {
        return std::unexpected(expected_type("Integer", value));
    }
    return broker::node_id(static_cast<std::int32_t>(*id));
}

tool_result<assignment> assignment_of(const json_value& each) {
    auto which = partition_of(each);
    if (!which) return std::unexpected(which.error());
    if (const auto found = field(each, "replicas"); !found) return std::unexpected(found.error());
    auto replicas = list_of<broker::node_id>(each, "replicas", node_of);
    if (!replicas) return std::unexpected(replicas.error());
    auto dirs = list_of<std::string>(each, "log_dirs", text_of);
    if (!dirs) return std::unexpected(dirs.error());
    if (each.find("log_dirs") == nullptr) dirs->assign(replicas->size(), "any");
    if (dirs->size() != replicas->size()) {
        return std::unexpected(wrong_operation(fmt::format(
            "Size of replicas list {} is different from size of log dirs list {} for partition {}",
            each["replicas"].dump(), each["log_dirs"].dump(), to_text(*which))));
    }
    return assignment{.partition = std::move(*which),
                      .replicas = std::move(*replicas),
                      .log_dirs = std::move(*dirs)};
}

}  // namespace

tool_result<std::vector<assignment>> parse_assignment_json(std::string_view text) {
    const auto document = versioned_document(text);
    if (!document) return std::unexpected(document.error());
    return list_of<assignment>(*document, "partitions", assignment_of);
}

std::string assignment_json(std::span<const assignment> assignments) {
    auto partitions = json_value::array();
    for (const auto& each : assignments) {
        auto replicas = json_value::array();
        for (const auto id : each.replicas)
            replicas.push_back(id.value());
        partitions.push_back(
            json_value::object({{"topic", each.partition.topic},
                                {"partition", each.partition.partition},
                                {"replicas", std::move(replicas)},
                                {"log_dirs", json_value::array_of(each.log_dirs)}}));
    }
    return json_value::object({{"version", 1}, {"partitions", std::move(partitions)}}).dump();
}

tool_result<std::vector<std::string>> parse_topics_json(std::string_view text) {
    const auto document = versioned_document(text);
    if (!document) return std::unexpected(document.error());
    return list_of<std::string>(*document, "topics", [](const json_value& each) {
        const auto name = field(each, "topic");
        return name ? text_of(**name) : std::unexpected(name.error());
    });
}

tool_result<std::vector<topic_partition>> parse_partition_json(std::string_view text) {
    const auto document = json_value::parse(text, json_depth_max);
    if (!document) return std::unexpected(wrong_operation("Replica election data is empty"));
    const auto* partitions = document->find("partitions");
    if (partitions == nullptr) {
        return std::unexpected(
            wrong_operation("Replica election data is missing \"partitions\" field"));
    }
    if (!partitions->is_array()) return std::unexpected(no_array(*partitions));
    std::vector<topic_partition> parsed;
    std::string repeated;
    for (const auto& each : partitions->items()) {
        const auto which = partition_of(each);
        if (!which) return std::unexpected(which.error());
        const auto& known = std::ranges::find(parsed, *which) != parsed.end();
        if (known) repeated += (repeated.empty() ? "" : ", ") + to_text(*which);
        if (!known) parsed.push_back(*which);
    }
    if (repeated.empty()) return parsed;
    return std::unexpected(
        wrong_operation("Replica election data contains duplicate partitions: [" + repeated + "]"));
}

tool_result<std::vector<std::pair<topic_partition, std::int64_t>>> parse_offset_json(
    std::string_view text) {
    const auto document = versioned_document(text);
    if (!document) return std::unexpected(document.error());
    const auto* partitions = document->find("partitions");
    if (partitions == nullptr) {
        return std::unexpected(wrong_operation("Missing partitions field"));
    }
    if (!partitions->is_array()) return std::unexpected(no_array(*partitions));
    std::vector<std::pair<topic_partition, std::int64_t>> parsed;
    for (const auto& each : partitions->items()) {
        const auto which = partition_of(each);
        if (!which) return std::unexpected(which.error());
        const auto offset = integer(each, "offset", true);
        if (!offset) return std::unexpected(offset.error());
        parsed.emplace_back(*which, *offset);
    }
    return parsed;
}

}  // namespace weir::cli::tools
