#include "base/text/nearest_name.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "base/text/ascii.hpp"

namespace weir::base {
namespace {

// Leading underscores stay, because they mark the fields that a tool adds.
std::string without_separators(std::string_view name) {
    const auto start = std::min(name.find_first_not_of('_'), name.size());
    auto rest = lower(name.substr(start));
    std::erase_if(rest, [](char each) { return each == '_' || each == '-' || each == ' '; });
    return std::string(start, '_') + rest;
}

}  // namespace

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

bool is_misspelling(std::string_view a, std::string_view b) {
    constexpr std::size_t letters_min = 4;
    auto shorter = without_separators(a);
    auto longer = without_separators(b);
    if (shorter.size() > longer.size()) shorter.swap(longer);
    if (shorter == longer) return a != b && !shorter.empty();
    if (shorter.size() < letters_min) return false;
    const auto at =
        static_cast<std::size_t>(std::ranges::mismatch(shorter, longer).in1 - shorter.begin());
    if (at + 1 >= longer.size() || !is_letter(longer[at])) return false;
    if (shorter.size() < longer.size()) return at > 0 && shorter == longer.erase(at, 1);
    std::swap(longer[at], longer[at + 1]);
    return shorter == longer;
}

}  // namespace weir::base
