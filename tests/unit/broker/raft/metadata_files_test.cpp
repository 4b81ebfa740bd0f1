// Goal: metadata is read from a snapshot and from the log behind it, before the log is opened, and
// nothing is changed by that. Method: files as Kafka leaves them, on a disk in memory.
#include "broker/raft/metadata_files.hpp"

#include <gtest/gtest.h>

#include "base/log.hpp"
#include "broker/protocol/batch_builder.hpp"
#include "broker/raft/metadata_log.hpp"
#include "tests/support/fault_disk.hpp"
#include "tests/support/manual_shard.hpp"

namespace weir::broker::raft {
namespace {

using texts = std::vector<std::string>;

class metadata_files : public testing::Test {
  protected:
    metadata_files() {
        base::configure_log({.level = base::log_level::off});
        (void)disk_.make_directory(metadata_directory);
    }

    // A file of batches with one value each, from offset `base` on.
    void put(const std::string& name, std::int64_t base, const texts& values) {
        base::bytes all;
        for (const auto& each : values) {
            protocol::batch_builder builder;
            builder.add(1000, std::nullopt, base::as_bytes(each));
            auto batch = builder.finish(
                {.base_offset = offset(base++), .partition_leader_epoch = leader_epoch(1)});
            all.insert(all.end(), batch.begin(), batch.end());
        }
        disk_.put(std::string(metadata_directory) + "/" + name, std::move(all));
    }
    texts read() {
        texts out;
        const auto done = read_metadata(disk_, [&out](base::bytes_view value) {
            out.emplace_back(base::as_text(value));
            return std::expected<void, std::string>();
        });
        EXPECT_TRUE(done.has_value()) << done.error();
        return out;
    }

    test::fault_disk disk_;
};

TEST_F(metadata_files, that_are_not_there_say_nothing) {
    EXPECT_TRUE(read().empty());
    test::fault_disk empty;
    EXPECT_TRUE(read_metadata(empty, {}).has_value());
}

TEST_F(metadata_files, go_on_behind_the_newest_snapshot) {
    put("00000000000000000000-0000000000.checkpoint", 0, {"bootstrap"});
    put("00000000000000000002.log", 2, {"c", "d", "e"});
    put("00000000000000000005.log", 5, {"f"});
    put("00000000000000000003-0000000001.checkpoint", 0, {"older"});
    put("00000000000000000004-0000000001.checkpoint", 0, {"a to d"});
    put("00000000000000000006-0000000001.checkpoint.part", 0, {"unfinished"});
    const auto changes = disk_.changes();
    EXPECT_EQ(read(), (texts{"a to d", "e", "f"}));
    EXPECT_EQ(disk_.changes(), changes);
}

TEST_F(metadata_files, are_the_same_once_the_log_is_open) {
    put("00000000000000000002.log", 2, {"c", "d", "e"});
    put("00000000000000000004-0000000001.checkpoint", 0, {"a to d"});
    test::manual_shard shard;
    auto log = metadata_log::open(disk_, shard, offset(0));
    ASSERT_TRUE(log.has_value()) << log.error();
    texts replayed;
    const auto keep = [&replayed](base::bytes_view value) {
        replayed.emplace_back(base::as_text(value));
        return std::expected<void, std::string>();
    };
    ASSERT_EQ((*log)->replay_snapshot(keep), offset(4));
    ASSERT_EQ((*log)->replay(offset(4), offset(5), keep), offset(5));
    EXPECT_EQ(replayed, (texts{"a to d", "e"}));
}

TEST_F(metadata_files, without_their_beginning_are_refused) {
    put("00000000000000000002.log", 2, {"c"});
    test::manual_shard shard;
    const auto log = metadata_log::open(disk_, shard, offset(0));
    ASSERT_FALSE(log.has_value());
    EXPECT_NE(log.error().find("begins at offset 2"), std::string::npos);
}

TEST_F(metadata_files, end_at_damage_and_damaged_snapshots_are_refused) {
    put("00000000000000000000.log", 0, {"a", "b"});
    const std::string log = "__cluster_metadata-0/00000000000000000000.log";
    disk_.rot(log, disk_.size_of(log) - 1);
    EXPECT_EQ(read(), texts{"a"});
    put("00000000000000000001-0000000001.checkpoint", 0, {"a"});
    const std::string snapshot = "__cluster_metadata-0/00000000000000000001-0000000001.checkpoint";
    disk_.rot(snapshot, disk_.size_of(snapshot) - 1);
    const auto skip = [](base::bytes_view) { return std::expected<void, std::string>(); };
    EXPECT_FALSE(read_metadata(disk_, skip).has_value());
}

}  // namespace
}  // namespace weir::broker::raft
