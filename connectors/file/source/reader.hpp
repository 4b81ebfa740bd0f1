// reader: reads the lines of one open file into a batch and moves its position. Few large reads;
// each begins with the bytes before the position, by which a truncation is noticed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>

#include "connectors/file/source/batch.hpp"
#include "connectors/file/source/container_join.hpp"
#include "connectors/file/source/line_start.hpp"
#include "connectors/file/source/split.hpp"
#include "connectors/file/source/text_encoding.hpp"
#include "connectors/file/source/tracked.hpp"

namespace weir::connectors::file {

enum class read_result : std::uint8_t {
    full,   // the batch has no room
    slice,  // there is more, but it is the turn of others
    at_end,
    truncated,  // what was delivered is not there any more
    failed
};

struct read_counts {
    std::uint64_t bytes = 0;
    std::uint64_t lines = 0;
    std::uint64_t long_lines = 0;
    std::uint64_t skipped_bytes = 0;  // of long lines
    std::uint64_t split_lines = 0;    // pieces of a line that became records of their own
};

class reader {
  public:
    reader(const settings_of_source& settings, batch& into);

    // `next`: the open, unread generations after the file, for join_next and give_joined.
    read_result read(tracked& file, unfinished rest, std::span<tracked* const> next);
    const read_counts& counts() const { return counts_; }

  private:
    struct segment;
    bool fill(tracked& file, segment& at);
    template <class Ends>
    bool deliver_lines(const Ends& ends, segment& at, bool last);
    bool deliver_container(segment& at, bool last);
    bool deliver(segment& at, bool last);
    bool flush(segment& at);
    void finish(tracked& file, segment& at);
    std::string_view text_of(const segment& at, std::string_view line);
    bool begins(const segment& at, std::string_view line);
    bool give(segment& at, const line_span& span);
    bool give_event(segment& at, const container_event& event);
    bool give_text(std::string_view text, std::uint64_t offset, bool cut, const line_origin& from);
    std::string_view container_text(const container_event& event);
    bool begins(const container_line& line);
    bool flush_rest(tracked& file, segment& at, unfinished rest, std::span<tracked* const> next);
    read_result read_segment(tracked& file, segment& at, unfinished rest,
                             std::span<tracked* const> next);

    // reader_start.cpp
    void know_text(tracked& file, std::string_view first_bytes);
    void remember_text(tracked& file);
    void know_form(tracked& file, segment& at);
    void find_first_line(tracked& file, segment& at);
    void skip_late_line_end(const tracked& file, segment& at);
    void skip_hole(tracked& file, segment& at);
    void jump_hole(tracked& file, const segment& at);

    // reader_rotation.cpp
    struct borrowed;
    borrowed borrow(segment& at, std::span<tracked* const> next);
    void extend_event(tracked& file, segment& at, borrowed& more);
    bool extend_container_events(segment& at, borrowed& more, bool is_trial);
    bool join_next(tracked& file, segment& at, std::span<tracked* const> next, bool is_last_try);

    const settings_of_source& settings_;
    batch& into_;
    std::optional<line_start> starts_;
    std::map<std::string, text_encoding, std::less<>> encodings_;
    std::string scratch_;
    read_counts counts_;
};

}  // namespace weir::connectors::file
