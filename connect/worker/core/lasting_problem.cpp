#include "connect/worker/core/lasting_problem.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/glob.hpp"
#include "base/text/numbers.hpp"
#include "base/time/calendar.hpp"
#include "base/time/time_text.hpp"

namespace weir::connect::worker::core {
namespace {

constexpr time_ms first_report_ms = 3000;
constexpr time_ms gap_ms_max = 2500;
constexpr time_ms repeat_ms_min = 30'000;
constexpr time_ms repeat_ms_max = 600'000;

std::string elapsed_text(time_ms elapsed_ms) {
    const auto seconds = elapsed_ms / 1000;
    if (seconds < 60) return fmt::format("{}s", seconds);
    if (seconds < 3600) return fmt::format("{}m{:02}s", seconds / 60, seconds % 60);
    return fmt::format("{}h{:02}m", seconds / 3600, seconds / 60 % 60);
}

}  // namespace

lasting_problem::report lasting_problem::observe(bool has_problem, moment now) {
    if (!has_problem) {
        if (!is_open_ || now.steady_ms - last_seen_ms_ <= gap_ms_max) return report::none;
        is_open_ = false;
        return reported_ms_ ? report::ended : report::none;
    }
    if (!is_open_) {
        is_open_ = true;
        since_ = now;
        reported_ms_.reset();
    }
    last_seen_ms_ = now.steady_ms;
    auto due_ms = since_.steady_ms + first_report_ms;
    if (reported_ms_) {
        const auto age_ms = *reported_ms_ - since_.steady_ms;
        due_ms = *reported_ms_ + std::clamp(age_ms, repeat_ms_min, repeat_ms_max);
    }
    if (now.steady_ms < due_ms) return report::none;
    reported_ms_ = now.steady_ms;
    return report::continues;
}

std::string lasting_problem::describe(const std::string& reason, moment now,
                                      std::string_view backlog) const {
    const auto since = is_open_ ? since_ : now;
    std::string since_text;
    base::append_strftime(since_text, "%FT%H:%M:%SZ", since.wall_ms);
    return fmt::format("{} (for {}, since {}; {})", reason,
                       elapsed_text(now.steady_ms - since.steady_ms), since_text, backlog);
}

std::string lasting_problem::duration_text() const {
    return elapsed_text(last_seen_ms_ - since_.steady_ms);
}

problem_parts split_problem(std::string_view text) {
    const auto end = std::min(text.rfind(" (for "), text.size());
    const auto rest = text.substr(std::min(text.find(',', end), text.size()));
    if (!base::glob_matches(R"(, since ????-??-??T??:??:??Z; *))", rest)) return {.reason = text};
    const auto time = rest.substr(8, 20);
    const auto number = [time](std::size_t at, std::size_t digits = 2) {
        return base::parse_number<time_ms>(time.substr(at, digits)).value_or(0);
    };
    if (!base::is_date(number(0, 4), number(5), number(8))) return {.reason = text};
    const auto days = base::days_of_date(number(0, 4), number(5), number(8));
    const auto seconds = (number(11) * 60 + number(14)) * 60 + number(17);
    return {.reason = text.substr(0, end),
            .since_ms = base::ms_of_days(days) + seconds * 1000,
            .backlog = {time.end() + 2, rest.end() - 1}};
}

}  // namespace weir::connect::worker::core
