#include "cli/console/pipeline/reading.hpp"

#include <cmath>

namespace weir::cli::console {

double component_reading::sum(std::string_view figure, double otherwise) const {
    for (const auto& task : figures)
        add_known(otherwise, task[figure].real().value_or(unknown_figure));
    return otherwise;
}

bool component_reading::is_partial() const {
    for (const auto& task : figures) {
        const auto& details = task["details"];
        if (!task.is_null() && (details.is_null() || details["partial"].is_true())) return true;
    }
    return false;
}

bool component_reading::has_unplaced_task() const {
    for (const auto& task : view.tasks) {
        if (task.worker_id.empty()) return true;
    }
    return false;
}

void add_known(double& sum, double term) {
    if (term >= 0) sum = std::isnan(sum) ? term : sum + term;
}

json figure_json(double figure) {
    if (std::isnan(figure) || figure < 0) return {};
    figure = std::round(figure * 10) / 10;
    if (figure < 1e18 && figure == std::floor(figure)) return static_cast<std::int64_t>(figure);
    return json::of_real(figure);
}

json name_json(std::string_view name) {
    return name.empty() ? json() : json(name);
}

}  // namespace weir::cli::console
