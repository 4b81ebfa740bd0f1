#include "connect/cdc/events/written_truncates.hpp"

#include <algorithm>

namespace weir::connect::cdc {

std::vector<base::json::value> describe_truncates(std::span<const written_truncate> truncates,
                                                  const topic_tables& tables) {
    std::map<std::pair<std::string, std::int64_t>, std::set<std::string>> runs;
    for (const auto& each : truncates)
        runs[{each.topic, each.run}].insert(each.table);
    std::vector<base::json::value> out;
    for (const auto& each : truncates) {
        const auto found = tables.find(each.topic);
        const bool spares = found != tables.end() &&
                            !std::ranges::includes(runs[{each.topic, each.run}], found->second);
        out.push_back(base::json::value::object(
            {{"topic", each.topic}, {"run", each.run}, {"spares", spares}}));
    }
    return out;
}

}  // namespace weir::connect::cdc
