#include "connect/herder/offsets/offsets_json.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/numbers.hpp"
#include "connect/stores/position_json.hpp"

namespace weir::connect::offsets {
namespace {

using json = base::json::value;

constexpr std::size_t entries_max = 10'000;

// Where Kafka Connect has a message for a mistake, this file uses its words.
result<void> check_entries(const json& request) {
    const auto& list = request["offsets"];
    if (!list.is_null() && !list.is_array()) return invalid("'offsets' must be an array");
    if (list.items().empty())
        return invalid("Partitions / offsets need to be provided for an alter offsets request");
    if (list.items().size() > entries_max)
        return invalid("A request may alter the offsets of at most 10000 partitions");
    for (const auto& each : list.items()) {
        // A misspelled key must not delete an offset.
        for (const auto& member : each.members()) {
            if (member.name != "partition" && member.name != "offset")
                return invalid("An entry of 'offsets' may have only 'partition' and 'offset'");
        }
        if (!each["offset"].is_null() && !each["offset"].is_object())
            return invalid("An offset must be an object, or null to delete it");
    }
    return {};
}

struct number_kind {
    const char* noun;
    const char* title;
    std::int64_t most;
};

result<std::int64_t> number_in(const json& given, const number_kind& kind) {
    const auto text = given.is_string() ? std::string(given.string()) : given.dump();
    const auto number = base::parse_number<std::int64_t>(text);
    if (number && *number >= 0 && *number <= kind.most) return *number;
    return invalid(fmt::format(
        "Failed to parse the following Kafka {} value in the provided offsets: '{:.64}'. "
        "{} values for sink connectors need to be {}integers.",
        kind.noun, text, kind.title, number.value_or(0) < 0 ? "non-negative " : ""));
}

result<void> add_group_offset(const json& entry, offset_list& sorted) {
    const auto& partition = entry["partition"];
    if (partition.is_null())
        return invalid("The partition for a sink connector offset cannot be null or missing");
    if (!partition["kafka_topic"].is_string() || partition["kafka_partition"].is_null()) {
        return invalid(
            "The partition for a sink connector offset must contain the keys 'kafka_topic' and "
            "'kafka_partition'");
    }
    const auto index =
        number_in(partition["kafka_partition"], {"partition", "Partition", INT32_MAX});
    if (!index) return std::unexpected(index.error());
    kafka::group_offset added{.topic = std::string(partition["kafka_topic"].string()),
                              .partition = static_cast<std::int32_t>(*index)};
    if (!entry["offset"].is_null()) {
        const auto* given = entry["offset"].find("kafka_offset");
        if (given == nullptr) {
            return invalid(
                "The offset for a sink connector should either be null or contain the key "
                "'kafka_offset'");
        }
        const auto offset = number_in(*given, {"offset", "Offset", INT64_MAX});
        if (!offset) return std::unexpected(offset.error());
        added.offset = *offset;
    }
    put_offset(sorted, std::move(added));
    return {};
}

json parsed(std::string_view text) {
    return json::parse(text).value_or(json());
}

// The same text for any order of the members.
std::string identity_of(std::string_view partition) {
    const auto object = parsed(partition);
    position_map members;
    for (const auto& each : object.members())
        members[json(each.name).dump()] = each.content.dump();
    std::string out;
    for (const auto& [name, content] : members)
        out.append(name).append(content);
    return out;
}

json entry_of(json partition, json offset) {
    return json::object({{"partition", std::move(partition)}, {"offset", std::move(offset)}});
}

}  // namespace

bool is_before(const kafka::group_offset& left, const kafka::group_offset& right) {
    return left.topic != right.topic ? left.topic < right.topic : left.partition < right.partition;
}

void put_offset(offset_list& sorted, kafka::group_offset added) {
    const auto at = std::ranges::lower_bound(sorted, added, is_before);
    if (at != sorted.end() && !is_before(added, *at)) {
        at->offset = added.offset;
    } else {
        sorted.insert(at, std::move(added));
    }
}

result<position_map> parse_positions(const json& request) {
    if (auto checked = check_entries(request); !checked) return std::unexpected(checked.error());
    position_map out;
    for (const auto& each : request["offsets"].items()) {
        if (!each["partition"].is_object()) return invalid("A partition must be an object");
        const auto partition = each["partition"].dump();
        // A position that could not be read again would be lost silently.
        if (!stores::compact_object(each.dump()))
            return invalid("A partition or an offset is too large, or nested too deeply");
        out[partition] = each["offset"].is_null() ? "" : each["offset"].dump();
    }
    return out;
}

result<offset_list> parse_group_offsets(const json& request) {
    auto done = check_entries(request);
    offset_list out;
    for (const auto& each : request["offsets"].items()) {
        if (done) done = add_group_offset(each, out);
    }
    if (!done) return std::unexpected(done.error());
    return out;
}

position_map with_stored_keys(const position_map& wanted, const position_map& stored) {
    position_map spellings;
    for (const auto& each : stored)
        spellings[identity_of(each.first)] = each.first;
    position_map out;
    for (const auto& [partition, offset] : wanted) {
        auto& spelling = spellings[identity_of(partition)];
        if (spelling.empty()) spelling = partition;
        out[spelling] = offset;
    }
    return out;
}

json positions_json(const position_map& positions) {
    auto list = json::array();
    for (const auto& [partition, offset] : positions) {
        if (!offset.empty()) list.push_back(entry_of(parsed(partition), parsed(offset)));
    }
    return json::object({{"offsets", std::move(list)}});
}

json group_offsets_json(const offset_list& offsets) {
    auto list = json::array();
    for (const auto& each : offsets) {
        if (each.offset < 0) continue;
        list.push_back(entry_of(
            json::object({{"kafka_partition", each.partition}, {"kafka_topic", each.topic}}),
            json::object({{"kafka_offset", each.offset}})));
    }
    return json::object({{"offsets", std::move(list)}});
}

}  // namespace weir::connect::offsets
