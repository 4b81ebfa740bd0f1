// segment: the state of one call of reader::read().
#pragma once

#include <algorithm>

#include "connectors/file/source/join.hpp"
#include "connectors/file/source/reader.hpp"

namespace weir::connectors::file {

// What a container runtime may write around a part of a line, escapes included.
constexpr std::size_t around_bytes_max = 128 * 1024;

// The bytes of the file from `offset` on, in the batch's buffer.
struct reader::segment {
    char* data = nullptr;
    std::size_t filled = 0;
    std::size_t borrowed = 0;  // bytes of later generations behind `filled`; records may view them
    std::uint64_t offset = 0;
    split_state lines;
    joiner events;
    bool joined = false;
    bool ended = false;           // the last read reached the end of the file
    bool continues_line = false;  // its first line is the rest of one that was delivered
    const text_encoding* text = nullptr;
    container_form form = container_form::none;
    std::optional<container_joiner> containers;

    std::string_view view() const { return {data, filled}; }
    // Before it everything is delivered.
    std::size_t done() const {
        if (containers)
            return std::min(containers->given(0, lines.taken), containers->given(1, lines.taken));
        return joined && events.pending() ? events.begin() : lines.taken;
    }
    bool has_pending() const {
        return containers ? containers->pending() : joined && events.pending();
    }
};

}  // namespace weir::connectors::file
