#include "connect/cdc/events/written_truncates.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "connect/sdk/outcome.hpp"

namespace weir::connect::cdc {

void truncate_list::add(written_truncate truncate, std::span<const weir_record> earlier) {
    const auto is_of_topic = [&](const weir_record& each) {
        return sdk::view(each.topic) == truncate.topic;
    };
    truncate.topic_run = truncate.run;
    if (const auto found = last_.find(truncate.topic); found != last_.end()) {
        const auto& last = truncates_[found->second.truncate];
        if (last.run == truncate.run ||
            std::ranges::none_of(earlier.subspan(found->second.record + 1), is_of_topic))
            truncate.topic_run = last.topic_run;
    }
    last_[truncate.topic] = {truncates_.size(), earlier.size()};
    truncates_.push_back(std::move(truncate));
}

std::vector<base::json::value> describe_truncates(std::span<const written_truncate> truncates,
                                                  const topic_tables& tables) {
    struct truncated_tables {
        std::set<std::string_view> names;
        std::set<std::uint32_t> ids;
    };
    std::map<std::pair<std::string, std::int64_t>, truncated_tables> runs;
    for (const auto& each : truncates) {
        auto& run = runs[{each.topic, each.topic_run}];
        run.names.insert(each.table.name);
        run.ids.insert(each.table.id);
    }
    std::vector<base::json::value> out;
    for (const auto& each : truncates) {
        const auto found = tables.find(each.topic);
        const auto& run = runs[{each.topic, each.topic_run}];
        const auto is_spared = [&](const table_label& table) {
            return !run.names.contains(table.name) && !run.ids.contains(table.id);
        };
        const bool spares = found != tables.end() && std::ranges::any_of(found->second, is_spared);
        out.push_back(base::json::value::object(
            {{"topic", each.topic}, {"run", each.run}, {"spares", spares}}));
    }
    return out;
}

}  // namespace weir::connect::cdc
