// Goal: a follower's log is a copy of its leader's, and a truncation survives any crash.
// Method: batches go from one log on a fault disk to another.
#include <gtest/gtest.h>

#include "base/log.hpp"
#include "tests/unit/broker/log/log_fixture.hpp"

namespace weir::broker::log {
namespace {

class followers : public testing::Test {
  protected:
    // Offsets 0 to 11 in pairs, two batches in each of the epochs 1 to 3 and in each segment.
    followers() {
        base::configure_log({.level = base::log_level::off});
        for (int index = 0; index < 6; ++index)
            EXPECT_TRUE(test::append(*leader_, numbered(index * 2), 1 + index / 2).has_value());
    }
    static test::batch_wish numbered(int sequence) {
        return {.count = 2,
                .producer = producer_id(7),
                .epoch = producer_epoch(0),
                .sequence = sequence};
    }
    static std::unique_ptr<partition_log> open(test::fault_disk& disk) {
        return test::open_log(disk, {.config = {.segment_bytes = 200}});
    }
    base::bytes batches(std::int64_t from, std::int64_t until = 12) {
        base::bytes all;
        for (; from < until; from += 2) {
            const auto slice = leader_->read(offset(from), 1, offset(12), true).value();
            all.resize(all.size() + slice.length);
            EXPECT_TRUE(slice.read(std::span(all).last(slice.length)).has_value());
        }
        return all;
    }
    replicated::stop copy(const base::bytes& data, int epoch = 3) {
        const append_context context{.epoch = leader_epoch(epoch), .wall_ms = test::test_now_ms};
        return log_->append_as_follower(data, context).value().why;
    }

    test::fault_disk leaders_disk_;
    std::unique_ptr<test::fault_disk> disk_ = std::make_unique<test::fault_disk>();
    std::unique_ptr<partition_log> leader_ = open(leaders_disk_);
    std::unique_ptr<partition_log> log_ = open(*disk_);
};

TEST_F(followers, keep_offsets_epochs_and_producers) {
    EXPECT_EQ(copy(batches(0)), replicated::stop::at_end);
    EXPECT_EQ(test::read_all(*log_, 0), test::read_all(*leader_, 0));
    EXPECT_EQ(log_->epochs().epoch_of(offset(5)), leader_epoch(2));
    const auto repeated = test::append(*log_, numbered(10), 4).value();
    EXPECT_TRUE(repeated.duplicate);
    EXPECT_EQ(repeated.base_offset, offset(10));
}

TEST_F(followers, take_only_whole_batches_of_the_epoch_that_they_asked_in) {
    auto data = batches(0, 4);
    data.pop_back();
    EXPECT_EQ(copy(data), replicated::stop::at_end);
    EXPECT_EQ(log_->end_offset(), offset(2));
    data = batches(2, 4);
    data.back() ^= std::byte{1};
    EXPECT_EQ(copy(data), replicated::stop::damaged);
    EXPECT_EQ(copy(batches(2), 2), replicated::stop::newer_epoch);
    EXPECT_EQ(log_->end_offset(), offset(8));
}

TEST_F(followers, forget_the_epochs_and_sequence_numbers_of_what_they_cut) {
    copy(batches(0));
    ASSERT_TRUE(log_->truncate_to(offset(7)).has_value());
    EXPECT_EQ(log_->end_offset(), offset(6));
    EXPECT_EQ(log_->epochs().latest(), leader_epoch(2));
    EXPECT_EQ(test::append(*log_, numbered(8), 4).error().code,
              error_code::out_of_order_sequence_number);
    EXPECT_FALSE(test::append(*log_, numbered(6), 4).value().duplicate);
}

TEST_F(followers, have_a_prefix_after_a_crash_at_any_step_of_a_cut) {
    for (int steps = 0, is_cut = 0; is_cut == 0; ++steps) {
        log_.reset();
        disk_ = std::make_unique<test::fault_disk>();
        log_ = open(*disk_);
        copy(batches(0));
        test::flush(*log_, *disk_);
        disk_->stop_after(steps);
        is_cut = log_->truncate_to(offset(2)) ? 1 : 0;
        log_.reset();
        disk_->stop_after(-1);
        disk_->crash_hard();
        log_ = open(*disk_);
        const auto end = log_->end_offset().value();
        ASSERT_TRUE(is_cut ? end == 2 : end >= 2) << steps;
        EXPECT_EQ(log_->epochs().latest(), leader_->epochs().epoch_of(offset(end - 1))) << steps;
        EXPECT_EQ(copy(batches(end)), replicated::stop::at_end);
        EXPECT_EQ(test::read_all(*log_, 0), test::read_all(*leader_, 0));
    }
}

// A replica with a hole would look complete to its leader.
TEST_F(followers, end_before_a_segment_that_a_crash_has_emptied) {
    copy(batches(0));
    test::flush(*log_, *disk_);
    log_.reset();
    disk_->put("t-0/00000000000000000004.log", {});
    EXPECT_EQ(open(*disk_)->end_offset(), offset(4));
}

}  // namespace
}  // namespace weir::broker::log
