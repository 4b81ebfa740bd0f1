#include "connectors/postgres/source/snapshot/progress.hpp"

#include <algorithm>
#include <cstdio>

namespace weir::connectors::postgres {

std::uint64_t snapshot_progress::rows() const {
    std::uint64_t out = 0;
    for (const auto& each : tables)
        out += each.rows;
    return out;
}

std::size_t snapshot_progress::tables_left() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(tables, [](const auto& each) { return !each.ended; }));
}

double snapshot_progress::rows_per_second() const {
    if (duration_ms <= 0) return 0;
    return static_cast<double>(rows()) * 1000.0 / static_cast<double>(duration_ms);
}

std::optional<std::int64_t> snapshot_progress::seconds_left() const {
    double left = 0;
    for (const auto& each : tables) {
        if (each.ended) continue;
        if (each.rows_estimated < 0) return std::nullopt;
        left += std::max(0.0, each.rows_estimated - static_cast<double>(each.rows));
    }
    const double rate = rows_per_second();
    if (rate <= 0) return std::nullopt;
    return static_cast<std::int64_t>(left / rate + 0.5);
}

std::string snapshot_progress::line() const {
    double expected = 0;
    for (const auto& each : tables) {
        const auto rows = static_cast<double>(each.rows);
        // An estimate that was too low is what was read.
        expected += each.ended ? rows : std::max(rows, each.rows_estimated);
    }
    char room[256];
    const auto read = rows();
    std::string out = "snapshot: " + std::to_string(read);
    if (running && expected > 0) {
        std::snprintf(room, sizeof room, " of about %.0f rows (%.0f %%)", expected,
                      100.0 * static_cast<double>(read) / expected);
        out += room;
    } else {
        out += " rows";
    }
    std::snprintf(room, sizeof room, ", %.0f rows/s", rows_per_second());
    out += room;
    if (const auto left = seconds_left(); running && left)
        out += ", about " + std::to_string(*left) + " s left";
    const auto done = tables.size() - tables_left();
    return out + "; " + std::to_string(done) + " of " + std::to_string(tables.size()) + " tables";
}

}  // namespace weir::connectors::postgres
