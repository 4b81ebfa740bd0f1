#include "cli/console/cluster/stop_risks.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace weir::cli::console::cluster {
namespace {

struct partition_risk {
    const char* consequence;
    std::int64_t count = 0;
    std::string example = {};
};

void add_quorum_risk(const survey& state, node_id stopped, std::vector<std::string>& into) {
    std::int64_t voters = 0;
    std::int64_t remaining = 0;
    for (const auto& each : state.nodes) {
        voters += each.is_voter ? 1 : 0;
        remaining += each.follows_quorum && each.id != stopped ? 1 : 0;
    }
    if (remaining > voters / 2) return;
    into.push_back(voters == 1 ? "It is the only controller."
                               : fmt::format("The quorum needs {} of {} controllers and would "
                                             "have {}.",
                                             voters / 2 + 1, voters, remaining));
}

}  // namespace

std::vector<std::string> stop_risks(const survey& state, const node_state& node,
                                    const cli::topic_rights& rights) {
    partition_risk offline{"would be offline, because no other replica is in sync"};
    partition_risk read_only{"would fall below min.insync.replicas and reject writes"};
    partition_risk weakened{"would lose a further replica"};
    for (const auto& [name, topic] : state.topics) {
        for (const auto& each : topic.partitions) {
            if (std::ranges::count(each.in_sync, node.id) == 0) continue;
            const auto remaining = std::ssize(each.in_sync) - 1;
            auto* risk = each.is_under_replicated() ? &weakened : nullptr;
            if (remaining < topic.in_sync_min) risk = &read_only;
            if (remaining == 0) risk = &offline;
            if (risk == nullptr) continue;
            risk->count += 1;
            // Users know their topics better than the internal ones, which sort first.
            const bool wants_example = risk->example.empty() || risk->example.starts_with('_');
            if (wants_example && rights.may_describe(name))
                risk->example = fmt::format("{}-{}", name, each.index);
        }
    }
    std::vector<std::string> out;
    if (node.is_voter) add_quorum_risk(state, node.id, out);
    for (const auto* risk : {&offline, &read_only, &weakened}) {
        if (risk->count == 0) continue;
        const bool is_one = risk->count == 1;
        auto text = fmt::format("{} partition{}", risk->count, is_one ? "" : "s");
        if (!risk->example.empty())
            text += fmt::format(" ({}{})", is_one ? "" : "such as ", risk->example);
        out.push_back(fmt::format("{} {}.", text, risk->consequence));
    }
    return out;
}

}  // namespace weir::cli::console::cluster
