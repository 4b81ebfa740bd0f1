// tracked: a file that is followed: its position and what is open of it. Owned by the tracker.
#pragma once

#include <algorithm>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>

#include "connectors/file/source/container_line.hpp"
#include "connectors/file/source/content.hpp"
#include "connectors/file/source/disk.hpp"
#include "connectors/file/source/position.hpp"
#include "connectors/file/source/text_encoding.hpp"
#include "connectors/file/source/unfinished.hpp"

namespace weir::connectors::file {

struct tracked {
    position at;
    std::string head;  // its first bytes, while fewer than head_bytes are delivered
    descriptor open;
    std::unique_ptr<inflated_file> inflated;
    std::list<tracked*>::iterator in_use;  // valid while open

    // What is known of it.
    bool here = false;     // there is a file for it: by name, or by the open descriptor
    bool listed = false;   // by name, in a watched directory
    bool current = false;  // at its log's own path
    bool trusted = false;  // its file goes on from the position: compared, or read since
    bool cut_off = false;  // its file was truncated: only a copy can go on
    bool stored = false;   // the host was given a position of it

    // What its first bytes, and the first line that was read, say; see reader::read().
    const text_encoding* text = nullptr;
    std::optional<container_form> form;
    int plain_lines = 0;  // that were no container's, while `form` is undecided

    // Where reading is.
    bool queued = false;
    bool waiting = false;  // for older generations of its log
    bool at_end = false;   // nothing more when last read
    // Truncated, maybe under a writer that goes on at its old place: at least so many zeros at the
    // beginning are a hole, not lines. 0: no such thing.
    std::size_t hole_bytes_min = 0;
    bool in_hole = false;
    bool touched = false;       // its position goes with the next batch: it is among the touched
    bool resting = false;       // has a rest that a timer completes
    bool refused = false;       // it could not be opened or read; told once
    std::string problem;        // why the last attempt to open or read it failed
    std::uint64_t read_to = 0;  // content seen, delivered or not
    bool told_long = false;     // a long line was logged
    bool told_split = false;    // a line that was delivered in pieces was logged
    bool ends_buffer = false;   // its last write looks like a full buffer
    file_rest rest;
    steady_time grown_at = {};
    steady_time gone_since = {};

    // Reads the uncompressed content of the open file; see read_at().
    std::int64_t read(std::uint64_t offset, char* into, std::size_t size) const {
        return inflated ? inflated->read(open, offset, into, size)
                        : read_at(open, offset, into, size);
    }
};

// A file's modification time on the steady clock, at most a day back.
inline steady_time time_of_write(std::int64_t modified_ns, steady_time now) {
    const std::chrono::nanoseconds age(std::max<std::int64_t>(file_clock_ns() - modified_ns, 0));
    return now - std::min<std::chrono::nanoseconds>(age, std::chrono::hours(24));
}

}  // namespace weir::connectors::file
