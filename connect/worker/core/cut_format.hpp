// cut_format: reads and writes cuts and order headers, as ../FORMAT.md specifies them. Pure.
#pragma once

#include <array>
#include <expected>
#include <string_view>

#include "connect/worker/core/sink_progress.hpp"

namespace weir::connect::worker::core {

inline constexpr std::string_view cuts_topic = "weir-cuts";

using partition_offsets = std::map<partition_name, std::int64_t>;
using topic_list = std::vector<std::string>;

// 0 for a partition that is not listed.
std::int64_t offset_in(const partition_offsets& offsets, const partition_name& partition);
// Both keep an offset that is higher already.
void raise_offset(partition_offsets& offsets, const partition_name& partition, std::int64_t offset);
void raise_offsets(partition_offsets& offsets, const partition_offsets& others);
// Keeps the list sorted and free of duplicates.
void add_topic(topic_list& topics, std::string_view topic);
topic_list topics_of(const partition_offsets& offsets);

// What a source that unwraps rows has captured besides inserts. Both lists are sorted.
struct unwrapped_changes {
    topic_list changed = {};  // by an update or a delete, which the records do not show
    topic_list deleted = {};

    bool operator==(const unwrapped_changes&) const = default;
};

inline constexpr std::int64_t unknown_moment = -1;

// What the results of a transform show.
struct cut_moment {
    std::int64_t offset = unknown_moment;  // they follow from the cuts of sources below it
    topic_list inputs = {};                // sorted; empty if they follow no source
    bool is_partial = false;               // they end within a transaction

    bool operator==(const cut_moment&) const = default;
};

struct cut {
    std::int64_t n = 0;
    partition_offsets ends = {};
    topic_list loading = {};  // sorted
    topic_list tables = {};   // sorted; results that are tables although they are not compacted
    unwrapped_changes unwrapped = {};
    topic_list unfinished = {};  // sorted; their latest load was stopped or paused
    topic_list unsettled = {};   // sorted; tables whose list of partitions may be newer than this
    std::int64_t time_us = 0;    // 0: not known
    // Only a transform has these.
    std::string by = {};
    topic_list outputs = {};  // sorted
    cut_moment moment = {};

    bool is_of_source() const { return outputs.empty(); }
    bool operator==(const cut&) const = default;
};

enum class cut_error : std::uint8_t { invalid, later_version };

std::string write_cut(const cut& what);
std::expected<cut, cut_error> read_cut(std::string_view text);

struct record_order {
    std::uint64_t n = 0;  // 0: the record has no order
    std::uint64_t counter = 0;

    auto operator<=>(const record_order&) const = default;
};

using order_buffer = std::array<char, 41>;
std::string_view write_order(record_order order, order_buffer& buffer);
record_order read_order(std::string_view text);
// Begins an order header that is a barrier.
inline constexpr char barrier_mark = 'b';

}  // namespace weir::connect::worker::core
