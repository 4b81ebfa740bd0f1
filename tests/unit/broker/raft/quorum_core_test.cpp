// Goal: the rules of elections and of the high watermark, one by one. Method: events go into the
// pure core of voter 1. tests/sim has whole histories.
#include "broker/raft/core/quorum_core.hpp"

#include <gtest/gtest.h>

namespace weir::broker::raft {
namespace {

constexpr node_id one(1);
constexpr node_id two(2);
constexpr node_id three(3);
constexpr log_tip own_log{.end = offset(10), .last_epoch = leader_epoch(4), .durable = offset(10)};

class voters : public testing::Test {
  protected:
    static quorum_core restarted(ballot stored) {
        return {{.self = one, .voters = {one, two, three}}, stored, own_log, 0, 1};
    }
    void time_out() { core_.tick(now_ = core_.deadline()); }
    void answer(node_id peer, bool is_granted) {
        const auto sent = core_.message_for(peer, now_);
        if (!sent) FAIL() << "nothing was sent";
        core_.on_response(peer, *sent, {.epoch = core_.stored().epoch, .is_granted = is_granted},
                          now_);
    }
    void win() {
        time_out();
        answer(two, true);
        answer(two, true);
        ASSERT_EQ(core_.role(), role::leader);
    }
    bool grants(node_id candidate, int epoch, log_tip log = own_log, bool is_pre_vote = false) {
        const vote_wish wish{.candidate = candidate,
                             .epoch = leader_epoch(epoch),
                             .log = log,
                             .is_pre_vote = is_pre_vote};
        return core_.on_vote(wish, now_).is_granted;
    }

    time_ms now_ = 0;
    quorum_core core_ = restarted({.epoch = leader_epoch(4)});
};

TEST_F(voters, vote_once_in_an_epoch_even_across_a_restart) {
    EXPECT_TRUE(grants(two, 5));
    EXPECT_FALSE(grants(three, 5));
    core_ = restarted(core_.stored());
    EXPECT_FALSE(grants(three, 5));
    EXPECT_TRUE(grants(two, 5));
    EXPECT_TRUE(grants(three, 6));
}

TEST_F(voters, do_not_vote_for_a_shorter_or_older_log) {
    EXPECT_FALSE(grants(two, 5, {.end = offset(9), .last_epoch = leader_epoch(4)}));
    EXPECT_FALSE(grants(two, 5, {.end = offset(99), .last_epoch = leader_epoch(3)}));
    EXPECT_TRUE(grants(two, 6, {.end = offset(2), .last_epoch = leader_epoch(5)}));
}

TEST_F(voters, keep_their_epoch_while_nobody_would_vote_for_them) {
    for (int round = 0; round < 20; ++round)
        time_out();
    EXPECT_EQ(core_.stored().epoch, leader_epoch(4));
}

TEST_F(voters, refuse_a_pre_vote_only_while_their_leader_answers) {
    (void)core_.on_begin_epoch(two, leader_epoch(5), now_);
    const verdict fetched{.epoch = leader_epoch(5), .leader = two};
    ASSERT_TRUE(core_.on_fetch_response(two, leader_epoch(5), fetched, now_));
    EXPECT_FALSE(grants(three, 5, own_log, true));
    core_.on_peer_gone(two, now_);
    EXPECT_EQ(core_.role(), role::prospective);
    EXPECT_TRUE(grants(three, 5, own_log, true));
    EXPECT_EQ(core_.stored().voted, no_node);
}

TEST_F(voters, commit_earlier_epochs_only_with_a_durable_record_of_their_own) {
    win();
    core_.log_changed({.end = offset(11), .last_epoch = leader_epoch(5), .durable = offset(10)});
    core_.on_fetch(two, offset(10), now_);
    core_.on_fetch(node_id(9), offset(11), now_);  // an observer
    EXPECT_EQ(core_.high_watermark(), offset(0));
    core_.on_fetch(two, offset(11), now_);
    EXPECT_EQ(core_.high_watermark(), offset(0));
    core_.log_changed({.end = offset(11), .last_epoch = leader_epoch(5), .durable = offset(11)});
    EXPECT_EQ(core_.high_watermark(), offset(11));
}

TEST_F(voters, resign_when_no_majority_fetches) {
    win();
    core_.on_fetch(three, offset(10), now_ += 1000);
    EXPECT_EQ(core_.deadline(), now_ + 3000);
    time_out();
    EXPECT_EQ(core_.role(), role::resigned);
    EXPECT_EQ(core_.leader(), no_node);
}

TEST_F(voters, do_not_continue_their_epoch_after_a_restart) {
    win();
    core_ = restarted(core_.stored());
    EXPECT_EQ(core_.role(), role::resigned);
    EXPECT_EQ(core_.admit_fetch(leader_epoch(5)).error, error_code::not_leader_or_follower);
}

}  // namespace
}  // namespace weir::broker::raft
