// age_name: what the name of a rotated file says of its age among the generations of its log: a
// counter (app.log.3), a date that stays (app.log-20260101.gz), or both (app-2026-01-01-3.log).
// Whether a higher counter is older or younger differs: see generations. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace weir::connectors::file {

enum class naming : std::uint8_t {
    current,  // it is the log itself
    counter,
    date,
    other  // app.log.old: the name says nothing
};

struct age_name {
    naming style = naming::other;
    std::uint64_t date = 0;
    std::size_t digits = 0;  // of the date: those of different lengths cannot be compared
    std::uint64_t counter = 0;
};

age_name age_name_of(std::string_view path, std::string_view log);

// For a file that may be named after the target of the log's link. `target` may be empty.
age_name age_name_of(std::string_view path, std::string_view log, std::string_view target);

// A name with a date, such as app-20260101.log. All dates give the same `kind`.
struct dated_name {
    std::string kind;
    std::pair<std::uint64_t, std::uint64_t> age;  // date and counter
};
std::optional<dated_name> dated_name_of(std::string_view name);

// What a rotation puts into a name: ".3", "-20260101", "-2026-01-01T10-00-00.000". Nothing: it is
// no counter and no date.
std::optional<age_name> read_age(std::string_view text);

// Names of one kind are alike in it: "-2026-01-01" and "-2026-01-02", but not "-2" and ".2".
std::string kind_of_age(std::string_view text);

}  // namespace weir::connectors::file
