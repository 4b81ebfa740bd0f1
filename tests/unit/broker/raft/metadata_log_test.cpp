// Goal: what the metadata log says is committed survives a crash, each start is a new epoch, and
// after a failed write or sync nothing is committed any more. Method: the log of a single voter
// on the fault disk, driven on a manual shard, crashed and opened again.
#include "broker/raft/metadata_log.hpp"

#include <gtest/gtest.h>

#include <cerrno>

#include "base/log.hpp"
#include "broker/raft/quorum.hpp"
#include "tests/support/fault_disk.hpp"
#include "tests/support/manual_shard.hpp"

namespace weir::broker::raft {
namespace {

constexpr const char* first_segment = "__cluster_metadata-0/00000000000000000000.log";

class metadata_logs : public testing::Test {
  protected:
    metadata_logs() { base::configure_log({.level = base::log_level::off}); }

    ~metadata_logs() override { close(); }

    void close() {
        quorum_.reset();
        if (log_) log_->on_change([] {});
        if (log_) shard_.run_until([this] { return !log_->is_syncing(); });
        log_.reset();
    }
    void open(offset recovery_point = offset(0)) {
        close();
        auto opened = metadata_log::open(disk_, shard_, recovery_point);
        ASSERT_TRUE(opened.has_value()) << opened.error();
        log_ = std::move(*opened);
    }
    void lead() {
        quorum_.emplace(shard_, *log_,
                        quorum_settings{.self = node_id(1), .voters = {{node_id(1), {}}}}, 1);
    }
    std::vector<std::string> replayed() {
        std::vector<std::string> values;
        const auto keep = [&](base::bytes_view value) {
            values.emplace_back(base::as_text(value));
            return std::expected<void, std::string>{};
        };
        const auto end = log_->tip().end;
        if (end > offset(0)) EXPECT_EQ(log_->replay(offset(0), end, keep), end);
        return values;
    }
    // Opens the log and leads; gives what is in it.
    std::vector<std::string> start() {
        open();
        lead();
        EXPECT_TRUE(quorum_->is_leader());
        EXPECT_TRUE(await(log_->tip().end).has_value());
        return replayed();
    }
    using outcome = std::expected<offset, append_errc>;
    outcome append(const std::vector<std::string>& values) {
        std::vector<base::bytes> copies;
        copies.reserve(values.size());
        for (const auto& each : values)
            copies.push_back(base::to_bytes(std::string_view(each)));
        return quorum_->append(quorum_->epoch(), copies);
    }
    outcome await(offset end) {
        EXPECT_TRUE(shard_.run_until(
            [&] { return log_->is_offline() || quorum_->high_watermark() >= end; }));
        if (quorum_->high_watermark() < end) return std::unexpected(append_errc::offline);
        return end;
    }
    outcome committed_now(const std::vector<std::string>& values) {
        const auto end = append(values);
        return end ? await(*end) : end;
    }
    // The quorum tries to reopen an offline log every second.
    bool comes_back() {
        shard_.advance(std::chrono::seconds(1));
        return !log_->is_offline() && await(log_->tip().end).has_value();
    }

    test::manual_shard shard_;
    test::fault_disk disk_;
    std::unique_ptr<metadata_log> log_;
    std::optional<quorum> quorum_;
};

TEST_F(metadata_logs, what_is_committed_survives_a_crash) {
    EXPECT_TRUE(start().empty());
    ASSERT_TRUE(committed_now({"a", "b"}).has_value());
    const auto last = committed_now({"c"});
    ASSERT_TRUE(last.has_value());
    EXPECT_EQ(log_->tip().last_epoch, quorum_->epoch());
    EXPECT_EQ(quorum_->high_watermark(), *last);
    close();
    disk_.crash_hard();
    EXPECT_EQ(start(), (std::vector<std::string>{"a", "b", "c"}));
}

TEST_F(metadata_logs, each_start_is_a_new_epoch_that_is_on_disk_before_anything_else) {
    start();
    EXPECT_EQ(quorum_->epoch(), leader_epoch(1));
    for (int epoch = 2; epoch < 5; ++epoch) {
        close();
        disk_.crash_hard();
        start();
        EXPECT_EQ(quorum_->epoch(), leader_epoch(epoch));
        const auto state = disk_.content_of("__cluster_metadata-0/quorum-state");
        EXPECT_NE(base::as_text(state).find("\"leaderEpoch\":" + std::to_string(epoch)),
                  std::string_view::npos);
    }
}

TEST_F(metadata_logs, values_of_one_append_are_there_together_or_not_at_all) {
    start();
    ASSERT_TRUE(committed_now({"a"}).has_value());
    const auto before = disk_.size_of(first_segment);
    ASSERT_TRUE(committed_now({"b", "c", "d"}).has_value());
    const auto whole = disk_.content_of(first_segment);
    close();
    for (auto size = before; size < whole.size(); ++size) {
        disk_.put(first_segment,
                  {whole.begin(), whole.begin() + static_cast<std::ptrdiff_t>(size)});
        EXPECT_EQ(start(), std::vector<std::string>{"a"}) << size;
        close();
    }
}

TEST_F(metadata_logs, appends_are_committed_in_their_order_by_as_few_syncs_as_there_can_be) {
    start();
    std::atomic<int> syncs = 0;
    disk_.on_sync([&](const std::string&) { ++syncs; });
    // The shard does not run: all of them are written before the first sync is done.
    for (int index = 0; index < 20; ++index)
        EXPECT_EQ(append({std::to_string(index)}), offset(index + 2));
    ASSERT_TRUE(await(offset(21)).has_value());
    EXPECT_LE(syncs, 2);
    disk_.on_sync({});
}

TEST_F(metadata_logs, after_a_failed_sync_nothing_is_committed_any_more) {
    start();
    ASSERT_TRUE(committed_now({"a"}).has_value());
    disk_.fail_syncs(EIO);
    const auto failed = committed_now({"b"});
    ASSERT_FALSE(failed.has_value());
    EXPECT_TRUE(log_->is_offline());
    EXPECT_EQ(append({"x"}).error(), append_errc::offline);
    // The next sync would succeed, and prove nothing.
    disk_.fail_syncs(0);
    EXPECT_FALSE(committed_now({"c"}).has_value());
    close();
    disk_.crash_hard();
    EXPECT_EQ(start(), std::vector<std::string>{"a"});
    EXPECT_TRUE(committed_now({"d"}).has_value());
}

TEST_F(metadata_logs, a_failed_write_takes_it_offline) {
    start();
    disk_.fail_writes(ENOSPC);
    EXPECT_FALSE(committed_now({"a"}).has_value());
    disk_.fail_writes(0);
    EXPECT_FALSE(committed_now({"b"}).has_value());
}

TEST_F(metadata_logs, what_a_full_disk_refused_can_be_written_when_there_is_room) {
    start();
    ASSERT_TRUE(committed_now({"a"}).has_value());
    const auto epoch = quorum_->epoch();
    disk_.fail_writes(ENOSPC);
    EXPECT_FALSE(committed_now({"b"}).has_value());
    EXPECT_FALSE(comes_back());
    disk_.fail_writes(0);
    EXPECT_TRUE(comes_back());
    EXPECT_EQ(replayed(), std::vector<std::string>{"a"});
    EXPECT_GT(quorum_->epoch(), epoch);
    ASSERT_TRUE(committed_now({"c"}).has_value());
    close();
    disk_.crash_hard();
    EXPECT_EQ(start(), (std::vector<std::string>{"a", "c"}));
}

// A sync that fails for want of space leaves the record in the file.
TEST_F(metadata_logs, what_is_there_after_all_is_told_when_it_comes_back) {
    start();
    ASSERT_TRUE(committed_now({"a"}).has_value());
    disk_.fail_syncs(ENOSPC);
    EXPECT_FALSE(committed_now({"b"}).has_value());
    disk_.fail_syncs(0);
    // As if the disk had it: a failed sync says nothing of that.
    disk_.put(first_segment, disk_.content_of(first_segment));
    ASSERT_TRUE(comes_back());
    EXPECT_EQ(replayed(), (std::vector<std::string>{"a", "b"}));
    ASSERT_TRUE(committed_now({"c"}).has_value());
    close();
    disk_.crash_hard();
    EXPECT_EQ(start(), (std::vector<std::string>{"a", "b", "c"}));
}

TEST_F(metadata_logs, a_disk_that_has_failed_keeps_it_offline) {
    start();
    disk_.fail_syncs(EIO);
    EXPECT_FALSE(committed_now({"a"}).has_value());
    disk_.fail_syncs(0);
    EXPECT_FALSE(comes_back());
}

// The file of a log that was idle is opened anew for its next sync.
TEST_F(metadata_logs, a_file_that_cannot_be_opened_takes_it_offline) {
    start();
    disk_.fail("open", EMFILE);
    disk_.fail_writes(EIO);
    EXPECT_FALSE(committed_now({"a"}).has_value());
    EXPECT_TRUE(log_->is_offline());
}

TEST_F(metadata_logs, it_does_not_lead_when_its_epoch_cannot_be_stored) {
    open();
    disk_.fail_syncs(EIO);
    lead();
    EXPECT_FALSE(quorum_->is_leader());
    EXPECT_EQ(log_->tip().end, offset(0));
}

TEST_F(metadata_logs, an_append_of_another_epoch_is_refused) {
    start();
    EXPECT_EQ(quorum_->append(quorum_->epoch() - 1, {}).error(), append_errc::not_leader);
}

TEST_F(metadata_logs, damage_below_the_recovery_point_is_refused_with_the_file) {
    start();
    ASSERT_TRUE(committed_now({"a"}).has_value());
    ASSERT_TRUE(committed_now({"b"}).has_value());
    const auto end = quorum_->high_watermark();
    close();
    disk_.rot(first_segment, disk_.size_of(first_segment) - 3);
    const auto opened = metadata_log::open(disk_, shard_, end);
    ASSERT_FALSE(opened.has_value());
    EXPECT_NE(opened.error().find(first_segment), std::string::npos) << opened.error();
}

TEST_F(metadata_logs, bytes_that_rot_between_opening_and_replay_end_the_replay) {
    start();
    ASSERT_TRUE(committed_now({"a"}).has_value());
    close();
    auto opened = metadata_log::open(disk_, shard_, offset(0));
    ASSERT_TRUE(opened.has_value());
    disk_.rot(first_segment, disk_.size_of(first_segment) - 3);
    const auto replayed = (*opened)->replay(
        offset(0), offset(2), [](base::bytes_view) { return std::expected<void, std::string>{}; });
    ASSERT_FALSE(replayed.has_value());
    EXPECT_NE(replayed.error().find("__cluster_metadata-0"), std::string::npos);
}

TEST_F(metadata_logs, the_replay_stops_at_the_first_value_that_is_refused) {
    start();
    ASSERT_TRUE(committed_now({"a", "b"}).has_value());
    close();
    auto opened = metadata_log::open(disk_, shard_, offset(0));
    int seen = 0;
    const auto replayed = (*opened)->replay(
        offset(0), offset(3), [&seen](base::bytes_view) -> std::expected<void, std::string> {
            ++seen;
            return std::unexpected("not this one");
        });
    EXPECT_EQ(replayed.error(), "not this one");
    EXPECT_EQ(seen, 1);
}

TEST_F(metadata_logs, stopping_waits_for_the_sync_under_way) {
    start();
    const auto end = append({"a"});
    quorum_->stop();
    const auto stopped = shard_.spawn(log_->stop());
    ASSERT_TRUE(shard_.run_until([&] { return *stopped; }));
    EXPECT_EQ(log_->tip().durable, end);
}

}  // namespace
}  // namespace weir::broker::raft
