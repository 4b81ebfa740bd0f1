// offset_note: the words that a sink which follows cuts adds to its commit_mark (../FORMAT.md).
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace weir::connect::worker::core {

struct offset_note {
    // The sink has read all that the partition had at this time, or began at it; 0: unknown.
    std::int64_t read_at_ms = 0;
    bool may_lack_deletes = false;
    // Identifies the options with which it has left out data; 0: it has left out none.
    std::uint32_t filters = 0;
    // Identifies the topic that its steps have given to the changes; 0: it has read none.
    std::uint32_t route = 0;
    bool is_rerouted = false;  // they have gone to several tables
    // Identifies the options with which it has skipped a bad record; 0: it has skipped none.
    std::uint32_t decoding = 0;
    bool lacks_tombstone = false;  // of a delete event that its steps have dropped
    // The destination's offset when that was beyond the partition's end; otherwise 0.
    std::int64_t ahead = 0;

    static offset_note parse(std::string_view metadata);
    // With a space before each word.
    std::string text() const;

    bool operator==(const offset_note&) const = default;
};

// Follows how far in time a sink has read one partition.
class reading_clock {
  public:
    reading_clock() = default;
    explicit reading_clock(offset_note note) : note_(note) {}

    struct progress {
        std::int64_t offset = 0;
        std::int64_t end = 0;
        std::int64_t now_ms = 0;
    };
    void advance(const progress& now);
    // Whether an unread tombstone could have been written before this time.
    bool is_behind(std::int64_t time_ms) const {
        return !note_.may_lack_deletes && note_.read_at_ms != 0 && note_.read_at_ms < time_ms;
    }
    void note_missed_deletes() { note_.may_lack_deletes = true; }
    void note_filtered(std::uint32_t filters) { add_checksum(filters, note_.filters); }
    void note_bad_record(std::uint32_t decoding) { add_checksum(decoding, note_.decoding); }
    void note_missing_tombstone() { note_.lacks_tombstone = true; }
    void note_route(std::uint32_t route, bool names_table) {
        note_.is_rerouted |= names_table && note_.route != 0 && note_.route != route;
        note_.route = route;
    }
    const offset_note& note() const { return note_; }

  private:
    static void add_checksum(std::uint32_t checksum, std::uint32_t& to) {
        constexpr std::uint32_t several = 2;  // checksums are odd
        if (checksum != 0 && checksum != to) to = to == 0 ? checksum : several;
    }

    offset_note note_;
    std::optional<progress> goal_;  // the partition's end at some moment
};

}  // namespace weir::connect::worker::core
