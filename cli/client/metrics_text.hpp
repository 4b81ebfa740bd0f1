// metrics_text: parses the Prometheus text format. Pure; the input is untrusted.
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace weir::cli {

struct metric_sample {
    std::string name;
    std::vector<std::pair<std::string, std::string>> labels;
    double value = 0;

    // The label's value; empty when there is none.
    std::string_view label(std::string_view of) const;
};

inline constexpr std::size_t metric_samples_max = 1'000'000;

// The samples of a page, in its order; comments and timestamps are left out. A sentence with the
// line's number when a line is none.
std::expected<std::vector<metric_sample>, std::string> parse_metrics(std::string_view page);

}  // namespace weir::cli
