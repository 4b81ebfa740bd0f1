// Goal: `weir verify` tells wrong rows from late ones. Method: histories of observations.
#include "connect/cdc/suspect.hpp"

#include <gtest/gtest.h>

namespace weir::connect::cdc {
namespace {

row_verdict verdict_of(observation (*at)(std::uint64_t round), bool has_key = true) {
    suspect row(has_key);
    auto verdict = row_verdict::open;
    for (std::uint64_t round = 1; verdict == row_verdict::open; ++round)
        verdict = row.observe(at(round));
    return verdict;
}

TEST(verify_suspect, differs_only_after_the_sink_has_caught_up) {
    for (const auto& each : {observation{{1, 7, 1}, {}}, {{}, {1, 7, 1}}, {{1, 7, 1}, {1, 8, 1}}}) {
        suspect row(true);
        EXPECT_EQ(row.observe(each), row_verdict::open);
        EXPECT_EQ(row.observe(each), row_verdict::differs);
    }
}

TEST(verify_suspect, is_equal_if_the_copy_follows_late) {
    const auto late = [](std::uint64_t n) { return observation{{1, n + 1, n}, {1, n, n}}; };
    EXPECT_EQ(verdict_of(late), row_verdict::equal);
}

TEST(verify_suspect, is_undecided_if_it_may_have_changed_back_and_forth) {
    const auto toggled = [](std::uint64_t n) { return observation{{1, 7, n}, {1, 8, n}}; };
    const auto only_in_copy = [](std::uint64_t n) { return observation{{}, {1, 8, n}}; };
    const auto only_in_source = [](std::uint64_t n) { return observation{{1, 8, n}, {}}; };
    EXPECT_EQ(verdict_of(toggled), row_verdict::undecided);
    EXPECT_EQ(verdict_of(only_in_copy), row_verdict::undecided);
    EXPECT_EQ(verdict_of(only_in_source), row_verdict::undecided);
}

TEST(verify_suspect, differs_if_only_the_source_keeps_changing) {
    const auto frozen = [](std::uint64_t n) { return observation{{1, n, n}, {1, 99, 1}}; };
    EXPECT_EQ(verdict_of(frozen), row_verdict::differs);
    EXPECT_EQ(verdict_of(frozen, false), row_verdict::undecided);
}

}  // namespace
}  // namespace weir::connect::cdc
