// reading: one component at one moment. Pure. The figures may come from the status topic, so they
// are untrusted; connect/worker/FORMAT.md describes them.
#pragma once

#include <limits>
#include <memory>

#include "base/json/value.hpp"
#include "connect/herder/views.hpp"
#include "connect/pipeline/pipeline.hpp"

namespace weir::cli::console {

using json = base::json::value;

inline constexpr double unknown_figure = std::numeric_limits<double>::quiet_NaN();

struct component_reading {
    connect::herder::connector_view view;
    std::string type;
    connect::plugin::connector_traits traits;
    // Null if only the files of other workers have the component.
    std::shared_ptr<const connect::pipeline::component> definition;
    std::vector<json> figures;  // one for each task of the view
    std::vector<std::string> used_topics;

    // The sum over the tasks that have the figure.
    double sum(std::string_view figure, double otherwise = unknown_figure) const;
    // Whether the details of a task are incomplete.
    bool is_partial() const;
    bool has_unplaced_task() const;
};
using component_readings = std::span<const component_reading>;

// Ignores an unknown term; an unknown sum counts as 0.
void add_known(double& sum, double term);
// Rounded to tenths; null if it is unknown or negative.
json figure_json(double figure);
// Null if it is empty.
json name_json(std::string_view name);

}  // namespace weir::cli::console
