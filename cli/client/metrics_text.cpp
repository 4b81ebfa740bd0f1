#include "cli/client/metrics_text.hpp"

#include <cstdint>
#include <span>

#include "connectors/prometheus/exposition.hpp"

namespace weir::cli {

std::string_view metric_sample::label(std::string_view of) const {
    for (const auto& [name, value] : labels) {
        if (name == of) return value;
    }
    return {};
}

std::expected<std::vector<metric_sample>, std::string> parse_metrics(std::string_view page) {
    connectors::prometheus::exposition parsed;
    const auto read = parse_exposition(
        page, false, {.samples_max = metric_samples_max, .labels_max = SIZE_MAX}, parsed);
    if (!read) {
        const auto line = read.error().substr(0, read.error().find(':'));
        return std::unexpected(line + " is not in the Prometheus text format");
    }
    std::vector<metric_sample> out;
    for (const auto& each : parsed.samples) {
        auto& added = out.emplace_back(std::string(each.name));
        added.value = each.value;
        for (const auto& label :
             std::span(parsed.labels).subspan(each.label_first, each.label_count))
            added.labels.emplace_back(label.name, label.value);
    }
    return out;
}

}  // namespace weir::cli
