#include "broker/client/core/assignors.hpp"

#include <algorithm>

namespace weir::broker::client {
namespace {

using member_list = std::vector<std::string_view>;  // sorted

// The first members get one partition more than the others.
std::string_view range_owner(const member_list& members, std::int32_t index, std::int32_t count) {
    const auto size = static_cast<std::int32_t>(members.size());
    const auto share = count / size;
    const auto in_larger_shares = count % size * (share + 1);
    const auto place = index < in_larger_shares ? index / (share + 1)
                                                : count % size + (index - in_larger_shares) / share;
    return members[static_cast<std::size_t>(place)];
}

std::string_view member_after(const member_list& members, std::string_view last) {
    const auto next = std::ranges::upper_bound(members, last);
    return next == members.end() ? members.front() : *next;
}

}  // namespace

std::string_view name_of(assignor strategy) {
    return strategy == assignor::range ? "range" : "roundrobin";
}

std::map<std::string, topic_partitions> assign_partitions(assignor strategy,
                                                          const member_subscriptions& members,
                                                          const partition_counts& topics) {
    std::map<std::string, topic_partitions> out;
    for (const auto& each : members)
        out.try_emplace(each.first);
    std::string_view owner;
    for (const auto& [topic, count] : topics) {
        member_list subscribers;
        for (const auto& [id, wanted] : members) {
            if (wanted.contains(topic)) subscribers.emplace_back(id);
        }
        if (subscribers.empty()) continue;
        for (std::int32_t index = 0; index < count; ++index) {
            owner = strategy == assignor::range ? range_owner(subscribers, index, count)
                                                : member_after(subscribers, owner);
            out[std::string(owner)][topic].push_back(index);
        }
    }
    return out;
}

}  // namespace weir::broker::client
