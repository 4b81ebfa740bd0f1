// reader_rotation: the part of the reader that completes an event whose end is in the next
// generations of its log. Their first bytes are read behind the rest of the rotated file. The
// record and all positions change in one batch: the rotated file's position passes the event, and
// `given` of the later files tells how much of them it took.
#include <algorithm>
#include <array>
#include <vector>

#include "connectors/file/source/segment.hpp"

namespace weir::connectors::file {
namespace {

// Whether a file begins with the same line as `next`. That line is then a header.
bool has_first_line_of(const tracked& file, std::string_view next) {
    std::array<char, 128> bytes = {};
    const auto got = std::max<std::int64_t>(file.read(0, bytes.data(), bytes.size()), 0);
    const std::string_view begin(bytes.data(), static_cast<std::size_t>(got));
    const auto end = begin.find('\n');
    return next.starts_with(begin.substr(0, end == begin.npos ? end : end + 1));
}

}  // namespace

// All places are in the segment.
struct reader::borrowed {
    std::vector<std::size_t> bounds;  // where each file begins, and where the last one ends
    std::array<std::size_t, 2> taken_to = {};  // the end of each stream's event
    bool is_over = false;                      // no later line can continue an event
};

reader::borrowed reader::borrow(segment& at, std::span<tracked* const> next) {
    borrowed more{.bounds = {at.filled}, .is_over = at.text->ends() != line_ends::bytes};
    for (const auto* each : next) {
        if (more.is_over || !each->open.is_open() || !at.view().ends_with('\n')) break;
        const auto got = each->read(0, at.data + at.filled, into_.room_size() - at.filled);
        if (got < 0) break;
        const std::string_view bytes(at.data + at.filled, static_cast<std::size_t>(got));
        more.is_over = bytes.starts_with('\0') || mark_of(bytes).size > 0;
        if (more.is_over) break;
        at.filled += bytes.size();
        more.bounds.push_back(at.filled);
        more.is_over = at.filled == into_.room_size();
    }
    return more;
}

void reader::extend_event(tracked& file, segment& at, borrowed& more) {
    split_state lines{.taken = more.bounds.front()};
    split(at.view(), false, settings_.line_bytes_max, lines, [&](const line_span& span) {
        const auto rest = at.view().substr(span.begin);
        const bool is_first = std::ranges::binary_search(more.bounds, span.begin);
        const bool continues = at.events.has_room_for(span) &&
                               !begins(at, rest.substr(0, span.end - span.begin)) &&
                               !(is_first && has_first_line_of(file, rest));
        more.is_over = more.is_over || !continues;
        if (continues) at.events.append(span);
        return continues;
    });
    more.taken_to[0] = lines.taken;
}

// False when the batch is full. A trial delivers nothing and leaves the events as they are.
bool reader::extend_container_events(segment& at, borrowed& more, bool is_trial) {
    auto copy = is_trial ? at.containers : std::nullopt;
    auto& joined = is_trial ? *copy : *at.containers;
    const auto event = [&](const container_event& each) {
        return is_trial || give_event(at, each);
    };
    const auto starts = [&](const container_line& line) { return begins(line); };
    const auto longest = settings_.line_bytes_max + around_bytes_max;
    bool has_room = true;
    split_state lines{.taken = more.bounds.front()};
    split(at.view(), false, longest, lines, [&](const line_span& span) {
        const auto raw = at.view().substr(span.begin, span.end - span.begin);
        const auto line = span.cut ? std::nullopt : read_container_line(at.form, raw);
        more.is_over = more.is_over || !line;
        if (!line) return false;
        has_room =
            joined.extend(span, *line, starts, event) && (starts_ || joined.flush_whole(event));
        return has_room && joined.pending();
    });
    more.taken_to = {joined.end(0), joined.end(1)};
    if (is_trial) more.is_over = more.is_over || !joined.pending();
    return has_room;
}

// False when the batch is full.
bool reader::join_next(tracked& file, segment& at, std::span<tracked* const> next,
                       bool is_last_try) {
    auto more = borrow(at, next);
    const auto own_end = more.bounds.front();
    if (at.containers) {
        extend_container_events(at, more, true);
    } else {
        extend_event(file, at, more);
    }
    const auto taken = std::max({own_end, more.taken_to[0], more.taken_to[1]}) - own_end;
    // An event that has grown since the last try is not silent.
    const bool has_grown = taken > std::exchange(file.rest.borrowed, taken);
    bool has_room = true;
    // Both streams are delivered together, so that the later files can be read in the same batch.
    if (more.is_over || (is_last_try && !has_grown))
        has_room = (!at.containers || extend_container_events(at, more, false)) && flush(at);
    for (std::size_t stream = 0; stream < 2; ++stream) {
        if (at.containers ? at.containers->pending(stream) : at.events.pending()) continue;
        for (std::size_t index = 0; index + 1 < more.bounds.size(); ++index) {
            const auto begin = more.bounds[index];
            const auto end = std::clamp(more.taken_to[stream], begin, more.bounds[index + 1]);
            auto& given = next[index]->at.given[stream];
            given = std::max<std::uint64_t>(given, end - begin);
        }
    }
    at.filled = own_end;
    at.borrowed = taken;
    return has_room;
}

}  // namespace weir::connectors::file
