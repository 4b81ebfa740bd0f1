// Goal: a follower's log is a copy of its leader's, and a truncation survives any crash.
// Method: batches go from one log on a fault disk to another.
#include <gtest/gtest.h>

#include "base/log.hpp"
#include "broker/log/topic_directory.hpp"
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

TEST_F(followers, keep_the_gaps_that_they_have_copied_across_a_crash) {
    copy(batches(0, 2));
    copy(batches(6));
    test::flush(*log_, *disk_);
    const auto copied = test::read_all(*log_, 0);
    log_.reset();
    disk_->crash_hard();
    log_ = open(*disk_);
    EXPECT_EQ(test::read_all(*log_, 0), copied);
    EXPECT_FALSE(log_->has_lost_records());
}

TEST_F(followers, end_before_a_missing_segment_even_after_a_clean_stop) {
    copy(batches(0));
    test::flush(*log_, *disk_);
    ASSERT_TRUE(log_->close().has_value());
    log_.reset();
    ASSERT_TRUE(disk_->remove("t-0/00000000000000000004.log").has_value());
    open_options options{.recovery_point = offset(12), .clean = true};
    EXPECT_EQ(test::open_log(*disk_, options)->end_offset(), offset(12));  // the only copy
    options.is_replicated = true;
    log_ = test::open_log(*disk_, options);
    EXPECT_EQ(log_->end_offset(), offset(4));
    EXPECT_TRUE(log_->has_lost_records());
    EXPECT_EQ(copy(batches(4)), replicated::stop::at_end);
    EXPECT_EQ(test::read_all(*log_, 0), test::read_all(*leader_, 0));
}

TEST_F(followers, stay_incomplete_without_their_first_segment_until_they_start_again) {
    copy(batches(0));
    test::flush(*log_, *disk_);
    ASSERT_TRUE(log_->close().has_value());
    open_options options{.recovery_point = offset(12),
                         .clean = true,
                         .size_at_stop = {.bytes = static_cast<std::int64_t>(log_->size_bytes())},
                         .is_replicated = true};
    log_.reset();
    EXPECT_FALSE(test::open_log(*disk_, options)->has_lost_records());
    ASSERT_TRUE(disk_->remove("t-0/00000000000000000000.log").has_value());
    EXPECT_TRUE(test::open_log(*disk_, options)->has_lost_records());
    disk_->crash_hard();
    log_ = open(*disk_);
    EXPECT_TRUE(log_->is_incomplete());
    EXPECT_EQ(log_->end_offset(), offset(12));
    ASSERT_TRUE(log_->restart_at(offset(0)).has_value());
    EXPECT_FALSE(open(*disk_)->is_incomplete());
    // No record is left, and this follower had not learned that they were committed.
    options.recovery_point = offset(0);
    EXPECT_TRUE(test::open_log(*disk_, options)->is_incomplete());
}

TEST_F(followers, tell_lost_segments_from_deleted_ones_after_a_crash) {
    const auto is_incomplete = [this](std::string_view lost, std::string_view as, bool compacts) {
        disk_ = std::make_unique<test::fault_disk>();
        log_ = open(*disk_);
        copy(batches(0));
        test::flush(*log_, *disk_);
        log_.reset();
        const auto path = "t-0/0000000000000000000" + std::string(lost);
        EXPECT_TRUE(disk_->rename(path, path + std::string(as)).has_value());
        open_options options{.recovery_point = offset(12), .is_replicated = true};
        options.config.compacted = compacts;
        (void)test::open_log(*disk_, options);
        return test::open_log(*disk_, options)->is_incomplete();
    };
    EXPECT_TRUE(is_incomplete("0.log", ".gone", false));
    EXPECT_FALSE(is_incomplete("0.log", ".deleted", false));
    EXPECT_TRUE(is_incomplete("4.log", ".gone", true));
}

TEST_F(followers, end_in_a_sealed_segment_that_has_become_shorter) {
    for (const std::size_t kept : {0U, 30U}) {
        copy(batches(log_->end_offset().value()));
        test::flush(*log_, *disk_);
        log_.reset();
        const std::string path = "t-0/00000000000000000004.log";
        auto content = disk_->content_of(path);
        content.resize(kept);
        disk_->put(path, content);
        log_ = test::open_log(*disk_, {.config = {.segment_bytes = 200},
                                       .recovery_point = offset(12),
                                       .is_replicated = true});
        EXPECT_EQ(log_->end_offset(), offset(4)) << kept;
    }
}

TEST_F(followers, know_that_they_lack_records_after_damage_above_the_recovery_point) {
    copy(batches(0));
    test::flush(*log_, *disk_);
    log_.reset();
    disk_->rot("t-0/00000000000000000008.log", 70);
    log_ = open(*disk_);
    EXPECT_EQ(log_->end_offset(), offset(8));
    EXPECT_TRUE(log_->has_lost_records());
}

TEST_F(followers, overwrite_a_damaged_batch_with_that_of_another_replica) {
    copy(batches(0));
    test::flush(*log_, *disk_);
    const std::string path = "t-0/00000000000000000004.log";
    const auto whole = disk_->content_of(path);
    // The base offset, the length, the magic byte, the checksum and a record of the second batch.
    for (const std::size_t within : {5U, 7U, 11U, 16U, 18U, 70U}) {
        EXPECT_FALSE(log_->find_damage(offset(4)));
        disk_->rot(path, whole.size() / 2 + within);
        ASSERT_EQ(log_->find_damage(offset(4)), offset(6)) << within;
        EXPECT_EQ(log_->repair(offset(6), batches(8)).value(), offset(6));
        EXPECT_EQ(log_->repair(offset(6), batches(6)).value(), offset(8));
        EXPECT_EQ(disk_->content_of(path), whole);
    }
}

TEST_F(followers, end_a_transaction_whose_marker_is_below_the_log_start) {
    auto open_batch = numbered(0);
    open_batch.transactional = true;
    for (; open_batch.sequence < 6; open_batch.sequence += 2)
        ASSERT_TRUE(test::append(*log_, open_batch).has_value());
    const marker_wish commit{
        .producer = open_batch.producer, .epoch = open_batch.epoch, .marker = {.commits = true}};
    ASSERT_TRUE(log_->append_marker(commit, {.epoch = leader_epoch(1)}).has_value());
    test::flush(*log_, *disk_);
    log_.reset();
    log_ = test::open_log(*disk_, {.recovery_point = offset(7), .start_offset = offset(7)});
    EXPECT_EQ(log_->producers().first_open(), no_offset);
}

TEST(directories, of_deleted_topics_have_valid_names) {
    const topic_id id{.high = 1, .low = 2};
    const auto name = deleted_directory(std::string(249, 'x') + "-12345", id);
    EXPECT_EQ(name.size(), 255U);
    EXPECT_TRUE(name.ends_with("x-12345." + id.to_text() + "-delete")) << name;
    EXPECT_EQ(deleted_directory("t-0", id), "t-0." + id.to_text() + "-delete");
}

}  // namespace
}  // namespace weir::broker::log
