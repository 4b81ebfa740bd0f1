// join: several lines to one event, which begins with a line that the start pattern matches. Pure.
// An event is contiguous in the buffer, with the line ends between its lines as they are; so
// nothing is copied here either.
#pragma once

#include <cstddef>

#include "connectors/file/source/split.hpp"

namespace weir::connectors::file {

struct join_limits {
    std::size_t event_bytes_max = 1024 * 1024;
    std::size_t event_lines_max = 1000;
};

class joiner {
  public:
    explicit joiner(join_limits limits) : limits_(limits) {}

    bool pending() const { return lines_ > 0; }
    // Where reading would have to begin again: what is before it was given.
    std::size_t begin() const { return span_.begin; }

    // The next line; `starts`: it begins an event. Calls event(span) -> bool for each event that is
    // complete. False when `event` said so: then the line was not taken.
    template <class Event>
    bool add(const line_span& line, bool starts, Event&& event) {
        if (pending() && (starts || !has_room_for(line))) {
            if (!flush(event)) return false;
        }
        if (line.cut) return event(line);
        append(line);
        return true;
    }
    // Whether the pending event can take the line.
    bool has_room_for(const line_span& line) const {
        return !line.cut && lines_ < limits_.event_lines_max &&
               line.end - span_.begin <= limits_.event_bytes_max;
    }
    void append(const line_span& line) {
        if (!pending()) span_ = line;
        span_.end = line.end;
        span_.next = line.next;
        ++lines_;
    }
    // Gives what is pending.
    template <class Event>
    bool flush(Event&& event) {
        if (!pending()) return true;
        if (!event(span_)) return false;
        lines_ = 0;
        return true;
    }

  private:
    join_limits limits_;
    line_span span_;
    std::size_t lines_ = 0;
};

}  // namespace weir::connectors::file
