// Goal: partitions that a full disk took offline come back by themselves, with all that was
// acknowledged and nothing that is not durable; those whose disk has failed do not. Method: two
// topics on the fault disk, which refuses writes for a while; the second stands for that of the
// transaction coordinators.
#include "broker/replication/log_reopener.hpp"

#include <gtest/gtest.h>

#include <cerrno>
#include <thread>

#include "base/log.hpp"
#include "tests/support/manual_shard.hpp"
#include "tests/unit/broker/log/log_fixture.hpp"

namespace weir::broker::replication {
namespace {

constexpr topic_id orders{.high = 1, .low = 1};
constexpr topic_id states{.high = 2, .low = 2};
constexpr int partition_count = 4;
constexpr std::uint64_t disk_bytes = std::uint64_t{1} << 30;
constexpr std::uint64_t journal_bytes = 64 * log::commit_journal::block_size;

class log_reopeners : public testing::Test {
  protected:
    log_reopeners() {
        base::configure_log({.level = base::log_level::off});
        open();
    }
    ~log_reopeners() override { stop(); }

    void open() {
        const auto policy = [](const controller::metadata_image&, const std::string&) {
            return topic_policy{};
        };
        manager_ =
            std::make_unique<replica_manager>(shard_, disk_, replica_options{.self = node_id(1)},
                                              policy, std::make_shared<recovered_checkpoints>());
        controller::metadata_image image;
        controller::metadata_delta delta;
        imagine(image, "orders", orders, partition_count);
        imagine(image, "states", states, 1);
        delta.changed_topics = {orders, states};
        manager_->apply(std::make_shared<controller::metadata_image>(image), delta);
        manager_->use_journal(journal_bytes);
        reopener_ = std::make_unique<log_reopener>(
            shard_, disk_, *manager_,
            reopener_options{.last_topic = "states", .on_reopened = [this] { ++calls_; }});
        reopener_->start(journal_bytes);
    }
    static void imagine(controller::metadata_image& image, const std::string& name,
                        const topic_id& id, int partitions) {
        protocol::topic_record topic;
        topic.name = name;
        topic.topic_id = id;
        image.apply(topic);
        for (int index = 0; index < partitions; ++index) {
            protocol::partition_record partition;
            partition.topic_id = id;
            partition.partition_id = partition_index(index);
            partition.replicas = partition.isr = {node_id(1)};
            partition.leader = node_id(1);
            partition.leader_epoch = leader_epoch(0);
            image.apply(partition);
        }
    }
    void stop() {
        if (!reopener_) return;
        const auto stopped = shard_.spawn(reopener_->stop());
        EXPECT_TRUE(shard_.run_until([&] { return *stopped; }));
        reopener_.reset();
    }

    partition_ref part(int index, const topic_id& of = orders) {
        return manager_->find(of, partition_index(index));
    }
    bool append(int index, const std::string& value, const topic_id& of = orders) {
        protocol::batch_builder builder;
        builder.add(1000, std::nullopt, base::as_bytes(value));
        auto batch = builder.finish({});
        const auto to = part(index, of);
        if (!to->append(batch, {}).has_value()) return false;
        manager_->appended(to);
        EXPECT_TRUE(shard_.run_until([&] {
            return to->log().is_offline() || to->high_watermark() == to->log().end_offset();
        }));
        return !to->log().is_offline();
    }
    // Until the journal is in use.
    void fill() {
        for (int round = 0; round < 40; ++round)
            ASSERT_TRUE(append(round % partition_count, "before"));
    }
    std::vector<std::string> values(int index, const topic_id& of = orders) {
        std::vector<std::string> found;
        for (const auto& each : test::read_all(part(index, of)->log(), 0))
            found.push_back(each.value);
        return found;
    }
    // Lets time pass, and the threads that read and sync have theirs.
    bool comes(const std::function<bool()>& condition) {
        const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(20);
        while (!condition()) {
            if (std::chrono::steady_clock::now() > end) return false;
            shard_.advance(std::chrono::milliseconds(50));
            std::this_thread::yield();
        }
        return true;
    }
    void set_usable(std::uint64_t bytes) {
        disk_.set_space({.total_bytes = disk_bytes, .usable_bytes = bytes});
    }
    // The disk is asked for its space before each try, so after the one before.
    void wait_for_tries(int count = 3) {
        const auto until = disk_.space_questions() + count + 1;
        ASSERT_TRUE(comes([&] { return disk_.space_questions() >= until; }));
    }
    bool is_online(int index, const topic_id& of = orders) {
        return !part(index, of)->log().is_offline();
    }

    test::manual_shard shard_;
    test::fault_disk disk_;
    std::unique_ptr<replica_manager> manager_;
    std::unique_ptr<log_reopener> reopener_;
    int calls_ = 0;
};

TEST_F(log_reopeners, bring_back_what_a_full_disk_took_when_it_has_room) {
    ASSERT_TRUE(append(1, "acknowledged"));
    set_usable(4096);
    disk_.fail("write", ENOSPC, "orders-1/");
    EXPECT_FALSE(append(1, "refused"));
    const auto before = part(1);
    disk_.fail("write", 0);
    wait_for_tries();
    EXPECT_FALSE(is_online(1));
    EXPECT_TRUE(is_online(0));
    set_usable(disk_bytes / 2);
    ASSERT_TRUE(comes([&] { return is_online(1); }));
    EXPECT_TRUE(before->is_closed());
    EXPECT_EQ(calls_, 1);
    EXPECT_EQ(values(1), std::vector<std::string>{"acknowledged"});
    EXPECT_TRUE(append(1, "next"));
    EXPECT_EQ(part(1)->high_watermark(), offset(2));
    EXPECT_TRUE(manager_->offline_partitions().empty());
}

TEST_F(log_reopeners, use_a_journal_again_when_the_offline_partition_is_deleted) {
    set_usable(disk_bytes / 2);
    disk_.fail("write", ENOSPC, "states-0/");
    disk_.fail("open", ENOSPC, "states-0/");
    EXPECT_FALSE(append(0, "refused", states));
    wait_for_tries();
    set_usable(4096);  // so that no attempt is running during the deletion
    wait_for_tries();
    ASSERT_FALSE(is_online(0, states));
    controller::metadata_image image;
    imagine(image, "orders", orders, partition_count);
    controller::metadata_delta delta;
    delta.removed_topics = {states};
    manager_->apply(std::make_shared<controller::metadata_image>(image), delta);
    set_usable(disk_bytes / 2);
    EXPECT_TRUE(comes([&] { return append(0, "small") && disk_.has("commit-journal-0"); }));
}

// Small appends are in the journal first, and the log's own file refuses them later.
TEST_F(log_reopeners, take_from_the_journal_what_the_log_could_not_keep) {
    fill();
    disk_.fail("write", ENOSPC, "orders-2/");
    ASSERT_TRUE(append(2, "only in the journal"));
    ASSERT_TRUE(comes([&] { return !is_online(2); }));
    const auto committed = part(2)->high_watermark();
    disk_.fail("write", 0);
    ASSERT_TRUE(comes([&] { return is_online(2); }));
    EXPECT_EQ(part(2)->high_watermark(), committed);
    EXPECT_EQ(values(2).back(), "only in the journal");
    // It is durable without the journal, which is made anew and used again.
    const auto own_file = "orders-2/00000000000000000000.log";
    const auto size = disk_.size_of(own_file);
    EXPECT_EQ(size, part(2)->log().size_bytes());
    for (int tries = 0; disk_.size_of(own_file) == part(2)->log().size_bytes(); ++tries) {
        ASSERT_LT(tries, 100);
        ASSERT_TRUE(append(2, "after"));
    }
}

TEST_F(log_reopeners, leave_those_offline_whose_disk_has_failed) {
    disk_.fail("write", EIO, "orders-1/");
    EXPECT_FALSE(append(1, "refused"));
    disk_.fail("write", 0);
    shard_.advance(std::chrono::minutes(1));
    EXPECT_EQ(disk_.space_questions(), 0);
    EXPECT_FALSE(is_online(1));
    ASSERT_EQ(manager_->offline_partitions().size(), 1U);
    EXPECT_EQ(manager_->offline_partitions()[0].directory, "orders-1");
    EXPECT_EQ(manager_->offline_partitions()[0].reason.code, EIO);
}

TEST_F(log_reopeners, bring_the_coordinators_back_after_all_others) {
    set_usable(0);
    disk_.fail("write", ENOSPC);
    EXPECT_FALSE(append(0, "refused", states));
    EXPECT_FALSE(append(3, "refused"));
    disk_.fail("write", 0);
    disk_.fail("list", ENOSPC, "orders-3");
    set_usable(disk_bytes / 2);
    wait_for_tries();
    EXPECT_FALSE(is_online(0, states));
    disk_.fail("list", 0);
    EXPECT_TRUE(comes([&] { return is_online(0, states) && is_online(3); }));
}

// What was cut off at the start of the node is known to nobody until the others are there.
TEST_F(log_reopeners, hold_the_coordinators_back_when_others_could_not_be_opened) {
    stop();
    disk_.fail("list", ENOSPC, "orders-3");
    open();
    EXPECT_FALSE(is_online(3));
    EXPECT_FALSE(is_online(0, states));
    EXPECT_TRUE(is_online(0));
    disk_.fail("list", 0);
    EXPECT_TRUE(comes([&] { return is_online(0, states) && is_online(3); }));
}

TEST_F(log_reopeners, go_on_with_others_when_one_stays_broken) {
    set_usable(0);
    disk_.fail("write", ENOSPC);
    EXPECT_FALSE(append(0, "refused"));
    EXPECT_FALSE(append(1, "refused"));
    disk_.fail("write", 0);
    disk_.fail("list", EIO, "orders-0");
    set_usable(disk_bytes / 2);
    EXPECT_TRUE(comes([&] { return is_online(1); }));
    disk_.fail("list", 0);
    shard_.advance(std::chrono::minutes(1));
    ASSERT_FALSE(is_online(0));
    EXPECT_EQ(manager_->offline_partitions()[0].reason.code, EIO);
}

}  // namespace
}  // namespace weir::broker::replication
