// history_format: reads and writes the records of __weir-history (../FORMAT.md). Pure.
#pragma once

#include <optional>

#include "connect/worker/core/cut_format.hpp"
#include "connect/worker/core/partition_lists.hpp"

namespace weir::connect::worker::core {

inline constexpr std::string_view history_topic = "__weir-history";
inline constexpr std::string_view history_header = "cuts";

struct placed_cut {
    std::int64_t offset = 0;  // in weir-cuts
    cut content = {};

    bool operator==(const placed_cut&) const = default;
};

// The value of a record.
struct history_head {
    placed_cut last = {};  // with the ends of all partitions of the writer
    std::map<std::string, std::uint32_t, std::less<>> topic_ids = {};  // 0: not known
    topic_list reloading = {};  // the loading topics that get all rows of their table
    partition_lists partitions = {};
    bool hides_truncates = false;

    bool operator==(const history_head&) const = default;
};

void append_cut_line(std::string& lines, const placed_cut& added);
std::string pack_head(const history_head& head);
std::string pack_lines(std::string_view lines);

// Both return nothing for damaged data, and for a later version.
std::optional<history_head> unpack_head(std::string_view value);
std::optional<std::vector<placed_cut>> unpack_cuts(std::string_view header);

}  // namespace weir::connect::worker::core
