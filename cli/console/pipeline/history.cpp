#include "cli/console/pipeline/history.hpp"

#include <algorithm>

namespace weir::cli::console {
namespace {

constexpr const char* point_names[] = {"in", "out", "lag"};

}  // namespace

flow_point point_of(const component_reading& component) {
    return {component.sum("in"), component.sum("out"), component.sum("lag")};
}

void add_to_total(flow_point& total, const component_reading& component, const flow_point& point) {
    auto& [total_in, total_out, total_lag] = total;
    const auto [in, out, lag] = point;
    if (component.view.type == "source") add_known(total_in, out);
    if (component.view.type == "sink") add_known(total_out, out);
    add_known(total_lag, lag);
}

void set_point(json& object, const flow_point& point) {
    for (std::size_t index = 0; index < point.size(); ++index)
        object.set(point_names[index], figure_json(point[index]));
}

void flow_history::push(series& to, const flow_point& point) const {
    to.ring[to.count++ % points_max] = point;
    to.added_at_ms = latest_.steady_ms;
}

void flow_history::add(component_readings components, moment now) {
    const auto seconds = static_cast<double>(now.steady_ms - latest_.steady_ms) / 1000;
    latest_ = now;
    auto total = empty_total;
    for (const auto& component : components) {
        auto& kept = series_[component.view.name];
        auto point = point_of(component);
        const std::array records = {component.sum("records_in", 0),
                                    component.sum("records_out", 0)};
        const auto starts = component.sum("started_ms");
        // Unlike the current rates, the counters include a burst between two points.
        if (starts == kept.starts) {
            for (std::size_t side = 0; side < records.size(); ++side)
                point[side] = (records[side] - kept.records[side]) / seconds;
        }
        kept.records = records;
        kept.starts = starts;
        if (kept.unplaced_since_ms == 0) kept.unplaced_since_ms = now.wall_ms;
        if (!component.has_unplaced_task()) kept.unplaced_since_ms = 0;
        push(kept, point);
        add_to_total(total, component, point);
    }
    push(series_[std::string()], total);
    std::erase_if(series_,
                  [&](const auto& each) { return each.second.added_at_ms != now.steady_ms; });
}

json flow_history::to_json(const std::string& name) const {
    auto out = json::object();
    out.set("end_ms", latest_.wall_ms);
    out.set("step_ms", step_ms);
    const auto found = series_.find(name);
    const auto count = found == series_.end() ? 0 : found->second.count;
    for (std::size_t figure = 0; figure < std::size(point_names); ++figure) {
        auto values = json::array();
        for (auto index = count - std::min(count, points_max); index < count; ++index)
            values.push_back(figure_json(found->second.ring[index % points_max][figure]));
        out.set(point_names[figure], std::move(values));
    }
    return out;
}

std::int64_t flow_history::unplaced_since_ms(const std::string& name) const {
    const auto found = series_.find(name);
    return found == series_.end() ? 0 : found->second.unplaced_since_ms;
}

}  // namespace weir::cli::console
