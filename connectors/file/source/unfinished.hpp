// unfinished: decides when the end of a file is delivered although more may follow: a line without
// its line end, a container's partial line, or a multiline event. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

namespace weir::connectors::file {

enum class unfinished : std::uint8_t {
    wait,
    give_events,  // deliver the whole lines, although their event may continue
    give_all,     // deliver the last line too
    join_next,    // deliver the events that end in the log's next generation
    give_joined   // deliver them even if no end is found there
};

// What the bytes after the last line end look like.
enum class half_line : std::uint8_t {
    none,
    plain,
    buffered,  // ends where a writer's buffer would, so the rest may come much later
    open       // cannot be a whole line
};

// `text` has no line end, and is in an encoding that includes ASCII.
half_line half_line_of(std::string_view text);
// Whether a writer that flushes only full buffers would have written this many bytes.
constexpr bool is_buffer_multiple(std::uint64_t bytes) {
    return bytes % 4096 == 0;
}

// The bytes after a file's position that were read but not delivered.
struct file_rest {
    using time = std::chrono::steady_clock::time_point;

    std::uint64_t bytes = 0;
    bool has_lines = false;    // whole lines of an event that may continue
    bool has_partial = false;  // one of them is a container's partial line
    half_line half = half_line::none;
    std::uint64_t borrowed = 0;  // bytes of later generations that continue the event
    time seen_at = {};           // when this task last saw it grow
    time retry_at = {};          // of the next join_next
};

struct rest_context {
    bool is_current = false;   // the file is not rotated
    bool is_complete = false;  // a compressed file that has its trailer
    file_rest::time grown_at = {};
    std::chrono::milliseconds line_wait{0};  // 0: wait for the line end
    std::chrono::milliseconds join_timeout{0};
    std::chrono::milliseconds rotate_wait{0};
};

struct rest_plan {
    unfinished action = unfinished::wait;
    file_rest::time due = file_rest::time::max();
};

rest_plan plan_for(const file_rest& rest, const rest_context& file, file_rest::time now);

}  // namespace weir::connectors::file
