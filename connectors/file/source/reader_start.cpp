// reader_start: the part of the reader that finds out how a file is written and where its next line
// begins: after a byte order mark, a hole, or a line end that came late.
#include <algorithm>

#include "connectors/file/source/segment.hpp"

namespace weir::connectors::file {
namespace {

constexpr std::size_t mark_bytes = 4;
// So many zeros at the beginning of any file are a hole.
constexpr std::size_t leading_hole_bytes_min = 64 * 1024;
// A container's log may begin with a few broken lines.
constexpr int plain_lines_max = 8;

bool ends_in_hole(std::string_view bytes) {
    return bytes.size() >= tail_bytes &&
           bytes.find_first_not_of('\0', bytes.size() - tail_bytes) == bytes.npos;
}

std::string encoded_letter(char letter, line_ends ends) {
    if (ends == line_ends::bytes) return {letter};
    return ends == line_ends::utf16le ? std::string{letter, '\0'} : std::string{'\0', letter};
}

}  // namespace

// The encoding of a file is that of its byte order mark, which is no text; else the option's. Its
// first bytes are looked at while nothing of it is delivered, and once after a restart.
void reader::know_text(tracked& file, std::string_view first_bytes) {
    const auto mark = mark_of(first_bytes);
    const std::string name(mark.encoding.empty() ? settings_.encoding : mark.encoding);
    file.text = &encodings_.try_emplace(name, name).first->second;
}

void reader::remember_text(tracked& file) {
    char first[mark_bytes];
    const auto got = file.read(0, first, mark_bytes);
    know_text(file, {first, static_cast<std::size_t>(std::max<std::int64_t>(got, 0))});
}

// Whether a container runtime writes the file, judging by the first lines that are read.
void reader::know_form(tracked& file, segment& at) {
    auto rest = at.view().substr(at.lines.taken);
    while (!file.form && !at.lines.inside && !at.has_pending()) {
        const auto end = rest.find('\n');
        if (end == rest.npos) break;
        const auto form = at.text->is_utf8() ? form_of(rest.substr(0, end)) : container_form::none;
        const bool wanted =
            form == container_form::docker ? settings_.formats.docker : settings_.formats.cri;
        if (form != container_form::none && wanted) {
            file.form = form;
        } else if (end > 0 && ++file.plain_lines >= plain_lines_max) {
            file.form = container_form::none;
        }
        rest.remove_prefix(end + 1);
    }
    at.form = file.form.value_or(container_form::none);
    if (at.form == container_form::none || at.containers) return;
    const auto place = [&](std::size_t stream) {
        const auto given = file.at.given[stream];
        return given > at.offset ? static_cast<std::size_t>(given - at.offset) : 0;
    };
    at.containers.emplace(
        container_limits{.text_bytes_max = settings_.line_bytes_max,
                         .lines_max = settings_.join_lines_max,
                         .distance_max = 2 * settings_.line_bytes_max + 2 * around_bytes_max,
                         .silence_ms_max = settings_.join_timeout.count(),
                         .partial_silence_ms_max = settings_.line_wait.count()},
        std::array{place(0), place(1)}, file.at.skips);
}

// After the first bytes of a segment were read.
void reader::find_first_line(tracked& file, segment& at) {
    if (file.at.offset == 0 && file.hole_bytes_min == 0)
        file.hole_bytes_min = leading_hole_bytes_min;
    if (!file.at.inside && ends_in_hole(at.view().substr(0, file.at.tail_length))) {
        file.hole_bytes_min = tail_bytes;
        file.in_hole = true;
    }
    const bool after_line = !file.at.inside && !file.in_hole && file.at.tail_length > 0;
    skip_hole(file, at);
    if (file.at.offset == 0) {
        const auto begin = at.view().substr(at.lines.taken, mark_bytes);
        know_text(file, begin);
        at.lines.taken += mark_of(begin).size;
    }
    at.text = file.text;
    if (at.lines.taken == at.filled) return;
    // Who begins at the end of a file has looked for a byte, not for a character.
    const bool is_wide = at.text->ends() != line_ends::bytes;
    if (is_wide && (at.offset + at.lines.taken) % 2 == 1) ++at.lines.taken;
    if (after_line) skip_late_line_end(file, at);
}

// If the last line was delivered without its line end, that end does not make an empty line.
void reader::skip_late_line_end(const tracked& file, segment& at) {
    const auto line_feed = encoded_letter('\n', at.text->ends());
    const auto before = at.view().substr(0, at.lines.taken);
    if (before.ends_with(line_feed) || mark_of(before).size == file.at.offset) return;
    const auto rest = at.view().substr(at.lines.taken);
    for (const auto& end : {line_feed, encoded_letter('\r', at.text->ends()) + line_feed}) {
        if (!rest.starts_with(end)) continue;
        at.lines.taken += end.size();
        return;
    }
    at.continues_line = true;
}

void reader::skip_hole(tracked& file, segment& at) {
    if (file.hole_bytes_min == 0) return;
    const auto zeros = std::min(at.view().find_first_not_of('\0', at.lines.taken), at.filled);
    if (!file.in_hole) file.in_hole = zeros - at.lines.taken >= file.hole_bytes_min;
    if (file.in_hole) at.lines.taken = zeros;
    if (zeros == at.filled) return;
    file.hole_bytes_min = 0;
    file.in_hole = false;
}

// Moves the position over a hole of a sparse file without reading it. The tail stays all zeros, and
// the text after the hole begins a new line.
void reader::jump_hole(tracked& file, const segment& at) {
    const bool is_skipping = file.at.inside || file.in_hole;
    if (!is_skipping || file.inflated || file.rest.bytes > 0) return;
    if (file.at.head_length < head_bytes || !ends_in_hole(at.view())) return;
    const auto data = next_data(file.open, file.at.offset);
    if (data <= file.at.offset) return;
    file.at.offset = data;
    file.at.inside = false;
}

}  // namespace weir::connectors::file
