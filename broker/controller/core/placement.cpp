#include "broker/controller/core/placement.hpp"

namespace weir::broker::controller {

placement::placement(const std::vector<const broker_image*>& usable) {
    std::map<std::optional<std::string>, std::size_t> seen;
    std::map<node_id, std::size_t> place_in_rack;
    for (const auto* each : usable) {
        (each->fenced ? fenced_ : unfenced_).push_back(each);
        if (!each->fenced) place_in_rack[each->id] = seen[each->rack]++;
    }
    std::ranges::sort(unfenced_, {}, [&](const broker_image* each) {
        return std::pair(place_in_rack[each->id], each->rack);
    });
}

node_list placement::place(std::size_t turn, std::size_t factor) const {
    const auto count = unfenced_.size();
    const auto* leader = unfenced_[turn % count];
    std::vector<const broker_image*> others;
    others.reserve(broker_count());
    for (std::size_t step = 0; step + 1 < count; ++step)
        others.push_back(unfenced_[(turn + 1 + (turn / count + step) % (count - 1)) % count]);
    others.insert(others.end(), fenced_.begin(), fenced_.end());
    node_list replicas = {leader->id};
    std::map<std::optional<std::string>, std::size_t> in_rack = {{leader->rack, 1}};
    while (replicas.size() < factor) {
        const auto best = std::ranges::min_element(others, {}, [&](const broker_image* each) {
            return std::pair(each->fenced, in_rack[each->rack]);
        });
        replicas.push_back((*best)->id);
        ++in_rack[(*best)->rack];
        others.erase(best);
    }
    return replicas;
}

}  // namespace weir::broker::controller
