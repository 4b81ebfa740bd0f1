// history: the rates and the lag of the last minutes, for each component and in total. Pure.
#pragma once

#include <array>
#include <map>

#include "cli/console/pipeline/reading.hpp"

namespace weir::cli::console {

// Records in and out per second, and the lag.
using flow_point = std::array<double, 3>;
inline constexpr flow_point empty_total = {0, 0, unknown_figure};

flow_point point_of(const component_reading& component);
// Counts what sources write as `in`, and what sinks deliver as `out`.
void add_to_total(flow_point& total, const component_reading& component, const flow_point& point);
void set_point(json& object, const flow_point& point);

class flow_history {
  public:
    static constexpr std::int64_t step_ms = 5000;
    static constexpr std::size_t points_max = 60;

    struct moment {
        std::int64_t steady_ms = 0;
        std::int64_t wall_ms = 0;
    };

    // Call it every step_ms, with all components.
    void add(component_readings components, moment now);
    // The empty name stands for the total.
    json to_json(const std::string& name) const;
    // Since when a task of the component has had no worker, or 0.
    std::int64_t unplaced_since_ms(const std::string& name) const;

  private:
    struct series {
        std::array<flow_point, points_max> ring = {};
        std::size_t count = 0;
        std::array<double, 2> records = {};
        double starts = 0;  // changes when a task restarts or moves
        std::int64_t unplaced_since_ms = 0;
        std::int64_t added_at_ms = 0;
    };

    void push(series& to, const flow_point& point) const;

    std::map<std::string, series> series_;
    moment latest_;
};

}  // namespace weir::cli::console
