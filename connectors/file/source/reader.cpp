#include "connectors/file/source/reader.hpp"

#include <algorithm>

#include "base/json/escape.hpp"
#include "base/text/utf8.hpp"
#include "connectors/file/source/content_hash.hpp"
#include "connectors/file/source/segment.hpp"

namespace weir::connectors::file {
namespace {

constexpr std::size_t read_bytes_max = std::size_t{512} << 10;
// The first read of a file must suffice to recognize a hole.
constexpr std::size_t read_bytes_min = std::size_t{64} << 10;
// After so many bytes of one file others have their turn.
constexpr std::size_t slice_bytes = 2 * 1024 * 1024;

// An event and the line that may be too much for it.
std::size_t joined_bytes_max(const settings_of_source& settings) {
    return 2 * settings.line_bytes_max + 4 * around_bytes_max;
}

}  // namespace

reader::reader(const settings_of_source& settings, batch& into) : settings_(settings), into_(into) {
    if (!settings.start_pattern.empty()) starts_.emplace(settings.start_pattern);
}

// False if the file cannot be read.
bool reader::fill(tracked& file, segment& at) {
    const auto read_bytes = std::clamp(into_.bytes_limit(), read_bytes_min, read_bytes_max);
    const auto wanted = std::min(into_.room_size() - at.filled, read_bytes);
    auto* into = at.data + at.filled;
    const auto from = at.offset + at.filled;
    const auto got = file.read(from, into, wanted);
    if (got < 0) return false;
    at.ended = static_cast<std::size_t>(got) < wanted;
    at.filled += static_cast<std::size_t>(got);
    counts_.bytes += static_cast<std::uint64_t>(got);
    return true;
}

// As UTF-8. What is not in the buffer lives until the next call.
std::string_view reader::text_of(const segment& at, std::string_view line) {
    if (at.text->is_utf8()) return line;
    scratch_.clear();
    at.text->append(scratch_, line);
    return scratch_;
}

bool reader::give_text(std::string_view text, std::uint64_t offset, bool cut,
                       const line_origin& from) {
    // A long line of zeros is a hole; it is counted, but makes no record.
    if (!cut ||
        (settings_.long_lines == long_line::cut && text.find_first_not_of('\0') != text.npos)) {
        if (!into_.add(text, offset, from)) return false;
    } else if (settings_.long_lines == long_line::dead_letter) {
        if (!into_.add_bad(text, offset)) return false;
    } else {
        counts_.skipped_bytes += text.size();
    }
    if (cut) ++counts_.long_lines;
    ++counts_.lines;
    return true;
}

bool reader::give(segment& at, const line_span& span) {
    auto line = at.view().substr(span.begin, span.end - span.begin);
    auto cut = span.cut;
    if (!at.text->is_utf8()) [[unlikely]] {
        if (into_.is_full()) return false;
        line = text_of(at, line);
        // It may be longer as UTF-8.
        const bool longer = line.size() > settings_.line_bytes_max;
        if (longer) line = base::first_characters(line, settings_.line_bytes_max);
        cut = cut || longer;
        line = into_.keep(line);
    } else if (cut) {
        const auto all = at.view().substr(span.begin);
        if (all.size() > line.size()) line = base::first_characters(all, line.size());
    }
    return give_text(line, at.offset + span.begin, cut, {});
}

bool reader::begins(const segment& at, std::string_view line) {
    return starts_->matches(text_of(at, line));
}

bool reader::begins(const container_line& line) {
    if (!starts_) return true;
    if (!line.before.starts_with('{')) return starts_->matches(line.text);
    scratch_.clear();
    base::json::append_unescaped(scratch_, line.text);
    return starts_->matches(scratch_);
}

// False when the batch is full.
template <class Ends>
bool reader::deliver_lines(const Ends& ends, segment& at, bool last) {
    const auto event = [&](const line_span& span) { return give(at, span); };
    if (!at.joined) return split(ends, at.view(), last, settings_.line_bytes_max, at.lines, event);
    return split(ends, at.view(), last, settings_.line_bytes_max, at.lines,
                 [&](const line_span& span) {
                     const auto line = at.view().substr(span.begin, span.end - span.begin);
                     return at.events.add(span, begins(at, line), event);
                 });
}

// The text of an event in the form that the file has; with fields, as the program wrote it.
std::string_view reader::container_text(const container_event& event) {
    const bool escaped = event.first.before.starts_with('{');
    const bool plain = into_.has_fields();
    const bool alone = event.parts.size() == 1;
    const auto first = event.parts[0];
    if (plain && alone && (!escaped || first.find('\\') == first.npos)) return first;
    scratch_.clear();
    if (!plain && escaped) {
        scratch_ += event.first.before;
    } else if (!plain && !event.first.time.empty()) {
        scratch_.append(event.first.time).append(" ");
        scratch_.append(stream_names[event.first.stream]).append(event.whole ? " F " : " P ");
    }
    for (const auto part : event.parts) {
        if (plain && escaped) {
            base::json::append_unescaped(scratch_, part);
        } else {
            scratch_ += !plain && escaped && part == "\n" ? std::string_view("\\n") : part;
        }
    }
    if (!plain && escaped) {
        if (event.whole) scratch_ += "\\n";
        scratch_ += event.first.behind;
    }
    return into_.keep(scratch_);
}

bool reader::give_event(segment& at, const container_event& event) {
    if (into_.is_full()) return false;
    const auto offset = at.offset + event.span.begin;
    const auto& first = event.first;
    const bool as_it_is = !into_.has_fields() && event.parts.size() == 1 && !event.cut;
    const auto text = as_it_is
                          ? at.view().substr(event.span.begin, event.span.end - event.span.begin)
                          : container_text(event);
    line_origin from;
    if (into_.has_fields()) {
        from = {.stream = stream_names[first.stream],
                .time_ms = rfc3339_ms(first.time).value_or(-1)};
    }
    if (!event.whole && !event.cut) ++counts_.split_lines;
    return give_text(text, offset, event.cut, from);
}

bool reader::deliver_container(segment& at, bool last) {
    auto& joined = *at.containers;
    const auto event = [&](const container_event& each) { return give_event(at, each); };
    const auto starts = [&](const container_line& line) { return begins(line); };
    const auto longest = settings_.line_bytes_max + around_bytes_max;
    return split(at.view(), last, longest, at.lines, [&](const line_span& span) {
        const auto raw = at.view().substr(span.begin, span.end - span.begin);
        // What is none is given as it stands.
        const auto line = span.cut ? std::nullopt : read_container_line(at.form, raw);
        if (!joined.add(span, line.value_or(container_line{.text = raw}), starts, event))
            return false;
        return starts_ || joined.flush_whole(event);
    });
}

bool reader::deliver(segment& at, bool last) {
    if (at.containers) return deliver_container(at, last);
    const auto ends = at.text->ends();
    if (ends == line_ends::bytes) return deliver_lines(byte_ends(), at, last);
    const wide_ends wide{.big = ends == line_ends::utf16be, .odd = at.offset % 2 == 1};
    return deliver_lines(wide, at, last);
}

bool reader::flush(segment& at) {
    if (at.containers)
        return at.containers->flush(
            [&](const container_event& each) { return give_event(at, each); });
    return !at.joined || at.events.flush([&](const line_span& span) { return give(at, span); });
}

// Moves the position to what was delivered, with what it will be known by.
void reader::finish(tracked& file, segment& at) {
    const auto done = at.done();
    const auto before = file.at.offset;
    file.at.offset = at.offset + done;
    file.at.inside = at.lines.inside;
    if (at.containers) {
        for (std::size_t each = 0; each < 2; ++each) {
            const auto given = at.containers->given(each, at.lines.taken);
            file.at.given[each] = given > done ? at.offset + given : 0;
            file.at.skips[each] = at.containers->skips(each);
        }
    }
    file.rest.bytes = at.filled - done;
    file.rest.has_lines = at.has_pending();
    file.rest.has_partial = at.containers && at.containers->has_partial();
    const auto half = at.view().substr(at.lines.taken);
    const bool is_wide = at.text->ends() != line_ends::bytes;
    file.rest.half = is_wide && !half.empty() ? half_line::plain : half_line_of(half);
    if (at.continues_line && file.at.offset != before) ++counts_.split_lines;
    counts_.skipped_bytes += at.lines.skipped;
    if (file.at.offset != before) {
        const auto bytes = at.view();
        if (file.at.head_length < head_bytes) {
            const auto begin = static_cast<std::size_t>(file.at.head_length - at.offset);
            const auto end = static_cast<std::size_t>(
                std::min<std::uint64_t>(head_bytes, file.at.offset) - at.offset);
            file.head.append(bytes.substr(begin, end - begin));
            file.at.head_length = static_cast<std::uint32_t>(file.head.size());
            file.at.head_hash = content_hash(file.head);
            if (file.at.head_length == head_bytes) file.head = std::string();
        }
        const auto tail = std::min<std::size_t>(tail_bytes, done);
        file.at.tail_length = static_cast<std::uint32_t>(tail);
        file.at.tail_hash = content_hash(bytes.substr(done - tail, tail));
    }
    // What is given may be behind what is done: a stream that is ahead of the other one.
    into_.keep(at.containers ? at.lines.taken : file.at.offset != before ? done : 0);
    if (file.at.offset != before) into_.keep(at.borrowed);
    // Inflated bytes are given again from what was given back; the tail must be among them.
    if (file.inflated && done >= file.at.tail_length) {
        const auto begin = done - file.at.tail_length;
        file.inflated->give_back(at.offset + begin, at.view().substr(begin));
    }
}

// At the end of the file. False when the batch is full.
bool reader::flush_rest(tracked& file, segment& at, unfinished rest,
                        std::span<tracked* const> next) {
    if (rest == unfinished::wait || !at.has_pending()) return true;
    if (rest == unfinished::give_events || rest == unfinished::give_all) return flush(at);
    return join_next(file, at, next, rest == unfinished::give_joined);
}

read_result reader::read_segment(tracked& file, segment& at, unfinished rest,
                                 std::span<tracked* const> next) {
    while (true) {
        know_form(file, at);
        // These lines ended an event of the previous generation.
        if (at.joined && !at.containers && file.at.given[0] > at.offset + at.lines.taken)
            at.lines.taken = std::min<std::uint64_t>(file.at.given[0] - at.offset, at.filled);
        // What has just come is not silent.
        if (at.offset + at.filled > file.read_to) rest = unfinished::wait;
        if (!deliver(at, at.ended && rest == unfinished::give_all)) return read_result::full;
        if (at.ended)
            return flush_rest(file, at, rest, next) ? read_result::at_end : read_result::full;
        if (at.filled == into_.room_size()) {
            // An event that no batch could hold would stop the file for ever.
            if (at.filled - at.done() > joined_bytes_max(settings_)) flush(at);
            return read_result::full;
        }
        if (at.done() >= std::min(slice_bytes, into_.bytes_limit())) return read_result::slice;
        if (!fill(file, at)) return read_result::failed;
        skip_hole(file, at);
    }
}

read_result reader::read(tracked& file, unfinished rest, std::span<tracked* const> next) {
    segment at{.data = into_.room(),
               .offset = file.at.offset - file.at.tail_length,
               .events = joiner({settings_.line_bytes_max, settings_.join_lines_max}),
               .joined = starts_.has_value()};
    at.lines.taken = at.lines.scanned = file.at.tail_length;
    at.lines.inside = file.at.inside;
    const bool joins =
        at.joined || file.form.value_or(container_form::none) != container_form::none;
    const auto needed = joined_bytes_max(settings_) - (joins ? 0 : settings_.line_bytes_max);
    if (into_.is_full() || into_.has_reached_limit() || into_.room_size() < needed)
        return read_result::full;
    into_.begin_file(file.at.path);
    if (file.text == nullptr && file.at.offset > 0) remember_text(file);
    if (!fill(file, at)) return read_result::failed;
    const auto tail = at.view().substr(0, file.at.tail_length);
    const bool known = tail.size() == file.at.tail_length &&
                       (tail.empty() || content_hash(tail) == file.at.tail_hash);
    if (!known) return read_result::truncated;
    find_first_line(file, at);
    const auto result = read_segment(file, at, rest, next);
    finish(file, at);
    if (result != read_result::at_end) jump_hole(file, at);
    return result;
}

}  // namespace weir::connectors::file
