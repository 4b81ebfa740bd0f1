// progress: how far a snapshot is, for the log and /metrics. Pure; times are given.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace weir::connectors::postgres {

struct table_progress {
    std::string name;  // schema.table
    double rows_estimated = -1;
    std::uint64_t rows = 0;  // given to the source
    bool ended = false;
};

struct snapshot_progress {
    std::vector<table_progress> tables;
    bool running = false;
    bool completed = false;
    bool aborted = false;
    std::int64_t duration_ms = 0;

    std::uint64_t rows() const;
    std::size_t tables_left() const;
    double rows_per_second() const;
    // By the estimates; nothing when they say nothing.
    std::optional<std::int64_t> seconds_left() const;
    // "snapshot: 1200000 of about 5000000 rows (24 %), 510000 rows/s, about 8 s left; 1 of 3
    // tables"
    std::string line() const;
};

}  // namespace weir::connectors::postgres
