// Goal: who counts for the high watermark, and when the ISR changes. Method: fetches and answers of
// the controller go into the pure core of leader 1. tests/sim has whole histories.
#include "broker/replication/core/leader_core.hpp"

#include <gtest/gtest.h>

namespace weir::broker::replication {
namespace {

constexpr node_id one(1);
constexpr node_id two(2);
constexpr node_id three(3);
using nodes = std::vector<node_id>;

class leaders : public testing::Test, protected leader_view {
  protected:
    leaders() {
        end = offset(20);
        high_watermark = offset(8);
        core_.assign({one, two, three}, {.isr = {one, two}}, now);
    }
    bool is_active(node_id /*broker*/, std::int64_t epoch) const override { return epoch != 13; }

    void fetch(node_id follower, std::int64_t from, std::int64_t epoch = 1) {
        EXPECT_TRUE(core_.on_fetch(
            {.follower = follower, .broker_epoch = epoch, .from = offset(from)}, *this));
    }
    offset committable(std::int64_t durable = 20, std::size_t min_isr = 2) {
        return core_.committable(offset(durable), min_isr, *this);
    }
    nodes proposal() {
        (void)core_.review(*this);
        return core_.pending().value_or(isr_change()).wanted.isr;
    }

    leader_core core_{one, offset(10)};
};

TEST_F(leaders, commit_what_every_member_has_durably) {
    EXPECT_EQ(committable(), no_offset);
    fetch(two, 15);
    EXPECT_EQ(committable(), offset(15));
    EXPECT_EQ(committable(12), offset(12));
    EXPECT_EQ(committable(20, 3), no_offset);
    EXPECT_FALSE(core_.on_fetch({.follower = node_id(4)}, *this));
}

TEST_F(leaders, admit_a_live_follower_that_has_reached_their_epoch) {
    fetch(two, 20);
    fetch(three, 9);
    EXPECT_EQ(proposal(), nodes());
    fetch(three, 10, 13);
    EXPECT_EQ(proposal(), nodes());
    fetch(three, 10);
    EXPECT_EQ(proposal(), (nodes{one, two, three}));
    EXPECT_EQ(committable(), offset(10));
}

TEST_F(leaders, admit_a_follower_only_after_it_has_deleted_the_same_records) {
    log_start = offset(7);
    fetch(two, 20);
    core_.on_fetch({.follower = three, .from = offset(20), .log_start = offset(6)}, *this);
    EXPECT_EQ(proposal(), nodes());
    core_.on_fetch({.follower = three, .from = offset(20), .log_start = offset(7)}, *this);
    EXPECT_EQ(proposal(), (nodes{one, two, three}));
}

TEST_F(leaders, wait_for_a_lagging_member_until_the_controller_has_removed_it) {
    fetch(two, 15);
    now += lag_ms_max + 1;
    EXPECT_EQ(proposal(), nodes{one});
    EXPECT_EQ(committable(20, 1), offset(15));
    core_.on_answer(error_code::none, {.isr = {one}, .partition_epoch = 1}, false, now);
    EXPECT_EQ(committable(20, 1), offset(20));
}

TEST_F(leaders, keep_a_member_that_is_always_one_fetch_behind) {
    for (int round = 0; round < 10; ++round, now += lag_ms_max / 3, end = end + 5) {
        fetch(two, end.value() - 5);
        EXPECT_EQ(proposal(), nodes());
    }
}

TEST_F(leaders, wait_for_a_refused_follower_while_an_earlier_attempt_may_arrive) {
    fetch(two, 20);
    fetch(three, 10);
    ASSERT_EQ(proposal().size(), 3);
    core_.on_answer(error_code::ineligible_replica, {}, true, now);
    EXPECT_EQ(proposal(), (nodes{one, two}));
    EXPECT_EQ(committable(), offset(10));
    core_.on_answer(error_code::none, {.isr = {one, two}, .partition_epoch = 1}, false, now);
    EXPECT_EQ(committable(), offset(20));
}

}  // namespace
}  // namespace weir::broker::replication
