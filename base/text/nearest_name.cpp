#include "base/text/nearest_name.hpp"

#include <algorithm>
#include <vector>

namespace weir::base {

std::size_t edit_distance(std::string_view a, std::string_view b) {
    std::vector<std::size_t> row(b.size() + 1);
    for (std::size_t j = 0; j <= b.size(); ++j)
        row[j] = j;
    for (std::size_t i = 1; i <= a.size(); ++i) {
        std::size_t diagonal = row[0];
        row[0] = i;
        for (std::size_t j = 1; j <= b.size(); ++j) {
            const auto above = row[j];
            const auto replace = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
            row[j] = std::min({above + 1, row[j - 1] + 1, replace});
            diagonal = above;
        }
    }
    return row[b.size()];
}

std::string_view nearest_of(std::span<const std::string_view> names, std::string_view name) {
    // Short names are near to everything.
    const auto near = std::clamp<std::size_t>(name.size() / 2, 1, 3);
    std::string_view nearest;
    std::size_t least = near + 1;
    for (const auto& each : names) {
        // A length that differs by more is farther away than that: no need to compare.
        const auto [shorter, longer] = std::minmax({each.size(), name.size()});
        if (longer - shorter > near) continue;
        const auto away = edit_distance(each, name);
        if (away >= least) continue;
        least = away;
        nearest = each;
    }
    return nearest;
}

}  // namespace weir::base
