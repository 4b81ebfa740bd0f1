#include "connect/worker/core/partition_lists.hpp"

#include "connect/worker/core/cut_format.hpp"

namespace weir::connect::worker::core {
namespace {

constexpr std::string_view partitions_prefix = "partitions:";

}  // namespace

std::string partitions_key(std::string_view writer) {
    return std::string(partitions_prefix).append(writer);
}

bool is_partitions_key(std::string_view key) {
    return key.starts_with(partitions_prefix);
}

base::json::value json_of(const partition_lists& lists) {
    auto out = base::json::value::object();
    for (const auto& [table, topics] : lists)
        out.set(table, base::json::value::array_of(topics));
    return out;
}

partition_lists partitions_in(const base::json::value& object) {
    partition_lists out;
    for (const auto& [table, topics] : object.members()) {
        auto& into = out[table];
        for (const auto& each : topics.items())
            add_topic(into, each.string());
    }
    return out;
}

// Earlier releases read it as a cut without records.
std::string write_partitions(const partition_lists& lists) {
    return base::json::value::object({{"version", 1}, {"n", 0}, {"partitions", json_of(lists)}})
        .dump();
}

bool take_partitions(partition_lists& lists, std::string_view key, std::string_view value) {
    if (!is_partitions_key(key)) return false;
    const auto parsed = base::json::value::parse(value);
    bool has_changed = false;
    for (auto& [table, topics] :
         parsed ? partitions_in((*parsed)["partitions"]) : partition_lists())
        has_changed |= std::exchange(lists[table], topics) != topics;
    return has_changed;
}

}  // namespace weir::connect::worker::core
