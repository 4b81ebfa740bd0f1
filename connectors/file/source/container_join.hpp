// container_join: whole lines, and events of several lines, out of what a container runtime wrote:
// the parts of a line stand apart, and the lines of two streams between each other. Pure.
//
// Invariant: of each stream everything before given() was given or is skipped. The lines of a
// stream that is ahead of the other one come again with the next read, and are known by that.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "connectors/file/source/container_line.hpp"
#include "connectors/file/source/log_time.hpp"
#include "connectors/file/source/split.hpp"

namespace weir::connectors::file {

struct container_limits {
    std::size_t text_bytes_max = 1024 * 1024;
    std::size_t lines_max = 1000;
    std::size_t distance_max = 3 * 1024 * 1024;  // from the first byte of an event to its last
    std::int64_t silence_ms_max = 1000;          // of a stream while the other one goes on
    std::int64_t partial_silence_ms_max = 0;     // the same within a line, if that is longer
};

// What is given: a line, or lines with a line break between them.
struct container_event {
    container_line first;
    std::vector<std::string_view> parts;
    line_span span;  // its first line, with all that is written around the text
    bool cut = false;
    bool whole = true;  // it ended with a line break
};

class container_joiner {
  public:
    // Places in the buffer up to which the streams were given before.
    container_joiner(container_limits limits, std::array<std::size_t, 2> given,
                     std::array<bool, 2> skipping)
        : limits_(limits) {
        for (std::size_t each = 0; each < 2; ++each) {
            streams_[each].given = given[each];
            streams_[each].skips = skipping[each];
        }
    }

    bool pending() const { return streams_[0].active || streams_[1].active; }
    bool pending(std::size_t stream) const { return streams_[stream].active; }
    bool has_partial() const { return streams_[0].partial || streams_[1].partial; }
    // The end of the last line that joined an event of the stream.
    std::size_t end(std::size_t stream) const { return streams_[stream].end; }
    // Up to where a stream was given; `taken`: where the next line begins.
    std::size_t given(std::size_t stream, std::size_t taken) const {
        const auto& of = streams_[stream];
        return of.active ? of.event.span.begin : std::max(taken, of.given);
    }
    // Within the parts of a line that was too long.
    bool skips(std::size_t stream) const { return streams_[stream].skips; }

    // The next line; `starts` -> bool: it begins an event. Calls event(container_event) -> bool for
    // each that is complete. False when that said so: then the line was not taken.
    template <class Starts, class Event>
    bool add(const line_span& span, const container_line& line, Starts&& starts, Event&& event) {
        auto& here = streams_[line.stream];
        if (span.begin < here.given) return true;
        if (!give_silent(streams_[1 - line.stream], span, line, event)) return false;
        if (here.skips) {
            here.skips = line.partial;
            return true;
        }
        if (here.active && !continues(here, span, line, starts) && !give(here, event)) return false;
        if (!here.active) begin(here, span, line);
        return append(here, span, line, event);
    }
    // As add(), but ignores a line that would begin an event.
    template <class Starts, class Event>
    bool extend(const line_span& span, const container_line& line, Starts&& starts, Event&& event) {
        auto& here = streams_[line.stream];
        if (!here.active) return true;
        if (!continues(here, span, line, starts)) return give(here, event);
        return append(here, span, line, event);
    }
    // Gives what is pending.
    template <class Event>
    bool flush(Event&& event) {
        for (auto* each : in_order()) {
            if (each->active && !give(*each, event)) return false;
        }
        return true;
    }
    // What is complete without the next line: for those who do not join lines.
    template <class Event>
    bool flush_whole(Event&& event) {
        for (auto& each : streams_) {
            if (each.active && !each.partial && !give(each, event)) return false;
        }
        return true;
    }

  private:
    struct stream {
        container_event event;
        std::size_t given = 0;
        std::size_t end = 0;
        std::size_t bytes = 0;
        std::size_t lines = 0;
        std::string_view time;  // of its last line
        bool active = false;
        bool partial = false;  // its last line goes on
        bool skips = false;
    };

    std::array<stream*, 2> in_order() {
        const bool second = streams_[1].event.span.begin < streams_[0].event.span.begin;
        return {&streams_[second ? 1 : 0], &streams_[second ? 0 : 1]};
    }
    template <class Starts>
    bool continues(const stream& here, const line_span& span, const container_line& line,
                   Starts&& starts) const {
        // A line without a time is broken, so it is no part of another line.
        if (here.partial) return !line.time.empty();
        return !starts(line) && fits(here, span, line);
    }
    bool fits(const stream& here, const line_span& span, const container_line& line) const {
        return here.lines < limits_.lines_max &&
               here.bytes + line.text.size() < limits_.text_bytes_max && is_near(here, span);
    }
    bool is_near(const stream& here, const line_span& span) const {
        return span.next - here.event.span.begin <= limits_.distance_max;
    }
    static void begin(stream& here, const line_span& span, const container_line& line) {
        here.event.first = line;
        here.event.parts.clear();
        here.event.span = span;
        here.event.cut = false;
        here.bytes = 0;
        here.lines = 0;
        here.active = true;
    }

    template <class Event>
    bool append(stream& here, const line_span& span, const container_line& line, Event&& event) {
        const bool goes_on = here.partial;
        const auto parts = here.event.parts.size();
        const auto room = limits_.text_bytes_max - std::min(here.bytes, limits_.text_bytes_max);
        const bool cut = line.text.size() > room || !is_near(here, span);
        if (!goes_on && here.lines > 0) here.event.parts.emplace_back("\n");
        here.event.parts.push_back(line.text.substr(0, room));
        here.event.whole = !line.partial;
        if (cut) {
            here.event.cut = true;
            if (!give(here, event)) {
                here.event.parts.resize(parts);
                here.event.cut = false;
                here.active = parts > 0;
                return false;
            }
            here.skips = line.partial;
            here.end = span.next;
            return true;
        }
        here.end = span.next;
        here.bytes += line.text.size() + (goes_on || here.lines == 0 ? 0 : 1);
        here.lines += goes_on ? 0 : 1;
        here.partial = line.partial;
        here.time = line.time;
        return true;
    }
    template <class Event>
    static bool give(stream& here, Event&& event) {
        if (!event(here.event)) return false;
        here.active = false;
        here.partial = false;
        return true;
    }
    // A stream that says nothing more must not hold up the position of the file.
    template <class Event>
    bool give_silent(stream& other, const line_span& span, const container_line& line,
                     Event&& event) {
        if (!other.active) return true;
        const auto last = rfc3339_ms(other.time);
        const auto now = rfc3339_ms(line.time);
        const auto silence_ms_max =
            std::max(limits_.silence_ms_max, other.partial ? limits_.partial_silence_ms_max : 0);
        const bool silent = last && now && *now - *last > silence_ms_max;
        return (!silent && is_near(other, span)) || give(other, event);
    }

    container_limits limits_;
    std::array<stream, 2> streams_;
};

}  // namespace weir::connectors::file
