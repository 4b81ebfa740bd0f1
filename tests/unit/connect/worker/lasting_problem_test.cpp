// Goal: a problem is logged once it lasts, less often as it ages, and keeps its start across short
// gaps. Method: observations at chosen times.
#include "connect/worker/core/lasting_problem.hpp"

#include <gtest/gtest.h>

namespace weir::connect::worker::core {
namespace {

using report = lasting_problem::report;

lasting_problem::moment at_second(time_ms second) {
    return {.steady_ms = second * 1000, .wall_ms = 1'767'225'600'000 + second * 1000};
}

TEST(lasting_problem, a_brief_problem_is_not_logged) {
    lasting_problem problem;
    for (time_ms second = 0; second < 60; ++second)
        EXPECT_EQ(problem.observe(second % 10 < 2, at_second(second)), report::none);
}

TEST(lasting_problem, is_logged_at_growing_intervals_and_when_it_ends) {
    lasting_problem problem;
    std::vector<time_ms> logged;
    for (time_ms second = 0; second <= 2000; ++second) {
        if (problem.observe(true, at_second(second)) == report::continues) logged.push_back(second);
    }
    EXPECT_EQ(logged, (std::vector<time_ms>{3, 33, 66, 132, 264, 528, 1056, 1656}));
    EXPECT_EQ(problem.observe(false, at_second(2003)), report::ended);
    EXPECT_EQ(problem.duration_text(), "33m20s");
    EXPECT_EQ(problem.observe(false, at_second(2004)), report::none);
}

TEST(lasting_problem, keeps_its_start_across_a_short_gap_only) {
    lasting_problem problem;
    problem.observe(true, at_second(5));
    problem.observe(false, at_second(6));
    problem.observe(true, at_second(7));
    EXPECT_EQ(problem.describe("refused", at_second(3725), "9 records waiting"),
              "refused (for 1h02m, since 2026-01-01T00:00:05Z; 9 records waiting)");
    problem.observe(false, at_second(3726));
    problem.observe(true, at_second(3727));
    EXPECT_EQ(problem.describe("refused", at_second(3729), "backlog unknown"),
              "refused (for 2s, since 2026-01-01T01:02:07Z; backlog unknown)");
}

}  // namespace
}  // namespace weir::connect::worker::core
