// Goal: the budget bounds what tasks hold, and no task can make another wait for ever.
// Method: examples, and seeded histories in which some tasks never return what they hold.
#include "connect/worker/core/memory_ledger.hpp"

#include <gtest/gtest.h>

#include <deque>

#include "base/prng.hpp"

namespace weir::connect::worker::core {
namespace {

using loans = std::vector<memory_ledger::loan_id>;

constexpr std::size_t mib = std::size_t{1} << 20;
constexpr std::size_t budget = 128 * mib;

memory_ledger ledger_of(std::size_t tasks) {
    memory_ledger ledger(budget);
    for (std::size_t index = 0; index < tasks; ++index)
        ledger.add_task();
    return ledger;
}

TEST(memory_ledger, four_tasks_with_a_backlog_keep_the_full_buffers) {
    auto ledger = ledger_of(4);
    std::vector<memory_ledger::account> runs(4);
    for (auto& each : runs) {
        const auto limits = limits_of_share(ledger.update(each, true));
        EXPECT_EQ(limits.fetch_bytes, SIZE_MAX);
        EXPECT_EQ(limits.produce_bytes, SIZE_MAX);
    }
    EXPECT_EQ(ledger.used_bytes(), budget);
}

TEST(memory_ledger, one_backlog_among_idle_tasks_gets_the_full_buffers) {
    auto ledger = ledger_of(512);
    memory_ledger::account run;
    EXPECT_EQ(ledger.update(run, true), share_bytes_max);
    EXPECT_EQ(ledger.update(run, false), budget / 2 / 512);
    EXPECT_EQ(ledger.used_bytes(), 0U);
}

TEST(memory_ledger, tasks_with_a_backlog_arrive_at_equal_shares) {
    auto ledger = ledger_of(512);
    std::vector<memory_ledger::account> runs(512);
    for (int round = 0; round < 2; ++round) {
        for (auto& each : runs)
            ledger.update(each, true);
    }
    for (auto& each : runs)
        EXPECT_EQ(ledger.update(each, true), ledger.even_share());
    EXPECT_EQ(ledger.used_bytes(), budget);
}

TEST(memory_ledger, blocked_tasks_that_hold_the_reserve_leave_an_extra_and_room_for_loans) {
    auto ledger = ledger_of(512);
    std::vector<memory_ledger::account> blocked(3);
    for (auto& each : blocked)
        ledger.update(each, true);
    memory_ledger::account run;
    EXPECT_GE(ledger.update(run, true), 2 * mib);
    for (int index = 0; index < 20; ++index)
        ledger.request(mib);
    EXPECT_EQ(ledger.grant(0).size(), 16U);
    EXPECT_EQ(ledger.update(run, true), ledger.base_share());
}

TEST(memory_ledger, a_loan_above_the_budget_is_granted_alone_and_in_its_turn) {
    auto ledger = ledger_of(10);
    const auto first = ledger.request(mib);
    const auto huge = ledger.request(4 * budget);
    const auto withdrawn = ledger.request(mib);
    const auto last = ledger.request(mib);
    EXPECT_EQ(ledger.grant(0), loans{first});
    ledger.repay(withdrawn);
    ledger.repay(first);
    EXPECT_EQ(ledger.grant(1), loans{huge});
    EXPECT_EQ(ledger.grant(loan_term_ms), loans{});
    EXPECT_EQ(ledger.grant(loan_term_ms + 1), loans{last});
    ledger.repay(huge);
    ledger.repay(last);
    EXPECT_EQ(ledger.used_bytes(), 0U);
}

TEST(memory_ledger, every_request_is_granted_in_order_although_some_loans_are_never_repaid) {
    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        base::prng random(seed);
        auto ledger = ledger_of(100);
        std::vector<memory_ledger::account> runs(100);
        std::deque<memory_ledger::loan_id> waiting;
        std::int64_t progress_at_ms = 0;
        for (std::int64_t now_ms = 0; now_ms < 20'000 || !waiting.empty(); now_ms += 50) {
            if (waiting.empty()) progress_at_ms = now_ms;
            if (now_ms < 20'000) waiting.push_back(ledger.request(random.below(40 * mib)));
            const auto share = ledger.update(runs[random.below(100)], random.below(2) == 0);
            ASSERT_GE(share, ledger.base_share());
            for (const auto each : ledger.grant(now_ms)) {
                ASSERT_EQ(each, waiting.front()) << seed;
                waiting.pop_front();
                progress_at_ms = now_ms;
                if (random.below(3) > 0) ledger.repay(each);
            }
            ASSERT_LT(now_ms - progress_at_ms, loan_term_ms) << seed;
        }
    }
}

TEST(memory_ledger, the_default_is_a_quarter_of_a_small_cgroup) {
    EXPECT_EQ(default_budget(std::nullopt), budget);
    EXPECT_EQ(default_budget(4096 * mib), budget);
    EXPECT_EQ(default_budget(256 * mib), 64 * mib);
    EXPECT_EQ(default_budget(32 * mib), 16 * mib);
}

TEST(memory_ledger, the_buffers_of_a_small_share_leave_room_for_their_overhead) {
    const auto limits = limits_of_share(mib);
    EXPECT_LE(2 * (limits.batch_bytes + limits.produce_bytes), mib);
    EXPECT_LE(2 * (limits.batch_bytes + limits.fetch_bytes), mib);
}

}  // namespace
}  // namespace weir::connect::worker::core
