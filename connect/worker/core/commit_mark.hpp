// commit_mark: the metadata that a sink commits with an offset (../FORMAT.md). It says which of the
// earlier records the sink itself has delivered. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir::connect::worker::core {

struct commit_mark {
    bool has_origin = false;          // see sink_origin.hpp
    std::int64_t delivered_from = 0;  // the sink may have skipped the records below this offset
    std::int64_t rejected_below = 0;  // it may have written dead letters for those below this one
    std::string fields = {};          // see field_history

    bool operator==(const commit_mark&) const = default;
};

std::string write_mark(const commit_mark& mark);
// Any other metadata means that somebody else has committed `offset`, so nothing below it counts
// as delivered.
commit_mark read_mark(std::string_view metadata, std::int64_t offset);
// Whether write_mark() has made it.
bool is_mark(std::string_view metadata);
bool has_origin_mark(std::string_view metadata);
bool has_word(std::string_view metadata, std::string_view word);

}  // namespace weir::connect::worker::core
