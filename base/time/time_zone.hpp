// time_zone: how far local time is from UTC, by the system's zone files (TZif, RFC 8536) and the
// rules at their end, which are those of POSIX's TZ. Pure but for find().
#pragma once

#include <array>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::base {

class time_zone {
  public:
    // "UTC", "local" (the environment's TZ, or the machine's zone), "Europe/Berlin". The error is a
    // sentence.
    static std::expected<time_zone, std::string> find(const std::string& name);
    // Of the bytes of a zone file; nothing for what is none.
    static std::optional<time_zone> read(std::string_view bytes);
    // "CET-1CEST,M3.5.0,M10.5.0/3"
    static std::optional<time_zone> of_rule(std::string_view text);

    // Within [from_s, until_s), which is around the time that was asked for, local time is UTC and
    // offset_s. Seconds since 1970.
    struct period {
        std::int64_t from_s = INT64_MIN;
        std::int64_t until_s = INT64_MAX;
        std::int32_t offset_s = 0;
    };
    period at(std::int64_t time_s) const;
    // Converts local time to UTC. An ambiguous time gives the later result. A time that a change of
    // the clocks skips uses the offset before the change.
    std::int64_t time_of(std::int64_t local_s) const;

  private:
    // A day of the year and a time of that day.
    struct yearly {
        enum class kind : std::uint8_t { julian, day, weekday };  // J59, 59, M3.5.0
        kind by = kind::weekday;
        int month = 0;
        int week = 0;
        int day = 0;
        std::int32_t time_s = 7200;
    };
    struct change {
        std::int64_t at_s = 0;
        std::int32_t offset_s = 0;  // from then on
    };
    struct rule_reader;
    static std::int64_t day_of(const yearly& when, int year);
    period by_rule(std::int64_t time_s, period within) const;

    std::int32_t first_offset_s_ = 0;
    std::vector<change> changes_;
    // After the last change.
    std::int32_t standard_s_ = 0;
    std::int32_t summer_s_ = 0;
    std::optional<std::array<yearly, 2>> summer_;  // its begin and end
};

}  // namespace weir::base
