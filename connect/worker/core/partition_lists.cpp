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

void partition_listing::take(std::string_view key, std::string_view value) {
    if (!is_partitions_key(key)) return;
    std::erase_if(by_key_, [&](const auto& each) { return each.first == key; });
    if (const auto parsed = base::json::value::parse(value))
        by_key_.emplace(by_key_.begin(), key, partitions_in((*parsed)["partitions"]));
}

partition_lists partition_listing::lists() const {
    partition_lists out;
    for (const auto& [key, lists] : by_key_)
        out.insert(lists.begin(), lists.end());
    return out;
}

}  // namespace weir::connect::worker::core
