// Goal: what was committed through the journal is there after the machine crashed, once and in
// order, whatever of the logs' own files was written by then. Method: seeded histories of appends
// to many partitions on the fault disk, with a journal that fills after a few rounds, segments that
// roll, disks that fail, and crashes; a model of what was appended and what was committed.
#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <thread>

#include "base/log.hpp"
#include "broker/replication/replica_manager.hpp"
#include "tests/support/manual_shard.hpp"
#include "tests/unit/broker/log/log_fixture.hpp"

namespace weir::broker::replication {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr topic_id orders{.high = 1, .low = 1};
constexpr std::size_t partition_count = 5;
constexpr const char* journal_path = "commit-journal-0";

class history {
  public:
    explicit history(std::uint64_t seed) : random_(seed) {
        base::configure_log({.level = base::log_level::off});
        start();
    }

    void append(std::size_t index, std::size_t size, bool is_synced = true) {
        auto to = part(index);
        auto& values = appended_[index];
        const std::string value =
            std::to_string(index) + ":" + std::to_string(values.size()) + std::string(size, 'x');
        protocol::batch_builder builder;
        builder.add(1000, std::nullopt, base::as_bytes(value));
        auto batch = builder.finish({});
        if (!to->append(batch, {}).has_value()) return;
        values.push_back(value);
        if (is_synced) manager_->appended(to);
    }
    void append_somewhere() {
        const bool is_large = random_.below(20) == 0;
        append(random_.below(partition_count), random_.below(is_large ? 40'000 : 300));
    }
    // To the first two in one piece, if that can be now.
    bool can_append_together() {
        const std::array parts = {part(0), part(1)};
        return manager_->can_commit_now(parts);
    }
    void append_together(int failing = -1) {
        for (std::size_t index = 0; index < 2; ++index) {
            append(index, 50, false);
            manager_->appended_unhurried(part(index));
        }
        if (failing >= 0) {
            const io::disk_error full{.code = ENOSPC, .message = "the disk is full"};
            part(static_cast<std::size_t>(failing))->flush_failed(full);
        }
        manager_->commit_now();
    }
    // As DeleteRecords: the new start is in the checkpoint before the client has the answer.
    void delete_some(std::size_t index) {
        const auto from = part(index);
        const auto committed = from->high_watermark();
        const offset before(static_cast<std::int64_t>(
            random_.below(static_cast<std::uint64_t>(committed.value()) + 1)));
        ASSERT_EQ(from->log().delete_records(before, committed), error_code::none);
        starts_[index] = from->log().start_offset().value();
        rows_ = manager_->checkpoint_rows();
    }
    // Until all that can be committed is.
    void settle() {
        ASSERT_TRUE(shard_.run_until([&] {
            for (std::size_t index = 0; index < partition_count; ++index) {
                const auto each = part(index);
                const bool done =
                    each->log().is_offline() || each->high_watermark() == each->log().end_offset();
                if (!done) return false;
            }
            return true;
        }));
    }
    // The machine loses what was not synced, or some of it.
    void crash() {
        settle();
        for (auto count = random_.below(4); count > 0; --count)
            append(random_.below(partition_count), 20, false);
        if (random_.below(2) == 0) rows_ = manager_->checkpoint_rows();
        std::vector<std::int64_t> committed;
        committed.reserve(partition_count);
        for (std::size_t index = 0; index < partition_count; ++index)
            committed.push_back(part(index)->high_watermark().value());
        manager_.reset();
        disk_.fail("sync", 0);
        disk_.fail("write", 0);
        random_.below(2) == 0 ? disk_.crash_hard() : disk_.crash(random_);
        for (const auto& each : unsynced_directories_)
            ASSERT_TRUE(disk_.remove_tree(each).has_value());
        unsynced_directories_.clear();
        start();
        for (std::size_t index = 0; index < partition_count; ++index)
            check(index, committed[index]);
    }

    // The next crash takes all of it: no sync of its files is to have been needed until then.
    void expect_unsynced(const std::string& directory) {
        unsynced_directories_.push_back(directory);
    }

    partition_ref part(std::size_t index) {
        return manager_->find(orders, partition_index(static_cast<std::int32_t>(index)));
    }
    void pass(io::duration time) { shard_.advance(time); }
    bool wait_until(const std::function<bool()>& condition) { return shard_.run_until(condition); }
    test::fault_disk& disk() { return disk_; }
    base::prng& random() { return random_; }
    std::uint64_t rounds() const { return manager_->flush_stats().rounds; }

  private:
    void check(std::size_t index, std::int64_t committed) {
        auto& values = appended_[index];
        auto& log = part(index)->log();
        ASSERT_FALSE(log.is_offline());
        const auto end = log.end_offset().value();
        ASSERT_GE(end, committed) << "partition " << index;
        ASSERT_LE(end, static_cast<std::int64_t>(values.size()));
        auto at = starts_[index];
        ASSERT_EQ(log.start_offset().value(), at) << "partition " << index;
        for (const auto& each : test::read_all(log, at)) {
            ASSERT_EQ(each, (test::read_record{at, values.at(static_cast<std::size_t>(at))}));
            ++at;
        }
        ASSERT_EQ(at, end);
        values.resize(static_cast<std::size_t>(end));
    }

    void start() {
        auto checkpoints = std::make_shared<recovered_checkpoints>();
        for (const auto& row : rows_) {
            const auto directory = directory_of(row.topic, row.index);
            checkpoints->recovery_points[directory] = row.recovery_point;
            checkpoints->log_starts[directory] = row.log_start;
        }
        const auto policy = [](const controller::metadata_image&, const std::string&) {
            topic_policy out;
            out.log.segment_bytes = 100'000;
            return out;
        };
        manager_ = std::make_unique<replica_manager>(
            shard_, disk_, replica_options{.self = node_id(1)}, policy, std::move(checkpoints));
        auto journaled = log::read_journals(disk_);
        ASSERT_TRUE(journaled.has_value());
        manager_->restore_from(std::make_shared<const log::journal_content>(std::move(*journaled)));
        open_partitions();
        ASSERT_TRUE(manager_->has_restored_all());
        ASSERT_TRUE(disk_.sync_all().has_value());
        ASSERT_TRUE(log::remove_journals(disk_).has_value());
        manager_->use_journal(32 * log::commit_journal::block_size);
    }
    void open_partitions() {
        controller::metadata_image image;
        protocol::topic_record topic;
        topic.name = "orders";
        topic.topic_id = orders;
        image.apply(topic);
        for (std::size_t index = 0; index < partition_count; ++index) {
            protocol::partition_record partition;
            partition.topic_id = orders;
            partition.partition_id = partition_index(static_cast<std::int32_t>(index));
            partition.replicas = partition.isr = {node_id(1)};
            partition.leader = node_id(1);
            partition.leader_epoch = leader_epoch(0);
            image.apply(partition);
        }
        controller::metadata_delta delta;
        delta.changed_topics.insert(orders);
        manager_->apply(std::make_shared<controller::metadata_image>(image), delta);
    }

    base::prng random_;
    test::manual_shard shard_;
    test::fault_disk disk_;
    std::array<std::vector<std::string>, partition_count> appended_;
    std::array<std::int64_t, partition_count> starts_ = {};
    std::vector<replica_manager::checkpoint_row> rows_;
    std::vector<std::string> unsynced_directories_;
    std::unique_ptr<replica_manager> manager_;
};

void fill(history& of, int rounds) {
    for (int round = 0; round < rounds; ++round) {
        of.append(static_cast<std::size_t>(round) % partition_count, 50);
        of.settle();
    }
}

TEST(journal, keeps_what_the_logs_have_not_synced) {
    history of(1);
    std::atomic<int> syncs = 0;
    of.disk().on_sync([&](const std::string& path) { syncs += path == journal_path ? 0 : 1; });
    fill(of, partition_count);
    // It is made after some rounds.
    for (int before = -1; before != syncs;) {
        before = syncs;
        fill(of, 1);
    }
    syncs = 0;
    fill(of, 10);
    of.disk().on_sync({});
    EXPECT_LE(syncs, 1);  // when it was full
    of.crash();
}

// Short rounds need no other thread, unless the disk is slow.
TEST(journal, gets_short_rounds_from_the_shard) {
    history of(9);
    fill(of, 40);
    std::thread::id writer;
    milliseconds delay{0};
    of.disk().on_sync([&](const std::string& path) {
        if (path != journal_path) return;
        writer = std::this_thread::get_id();
        const auto until = std::chrono::steady_clock::now() + delay;
        while (std::chrono::steady_clock::now() < until)
            std::this_thread::yield();
    });
    const auto writes_here = [&] {
        fill(of, 1);
        return writer == std::this_thread::get_id();
    };
    // On a busy machine some may take long.
    const auto does_so_soon = [&] {
        for (int round = 0; round < 1000; ++round) {
            of.pass(seconds(10));
            if (writes_here()) return true;
        }
        return false;
    };
    EXPECT_TRUE(does_so_soon());
    delay = milliseconds(5);
    (void)writes_here();
    for (int round = 0; round < 5; ++round) {
        of.pass(seconds(10));
        EXPECT_FALSE(writes_here());
    }
    delay = milliseconds(0);
    EXPECT_TRUE(does_so_soon());
    of.disk().on_sync({});
}

std::uint64_t bytes_of(history& of, std::size_t index) {
    return of.disk().size_of("orders-" + std::to_string(index) + "/00000000000000000000.log");
}

// When the journal is not full, the disk not slow, and nobody writes the logs' own files.
void wait_until_together(history& of) {
    for (int tries = 0; !of.can_append_together(); ++tries) {
        ASSERT_LT(tries, 1000);
        fill(of, 1);
        of.pass(milliseconds(200));
    }
}

bool is_committed(history& of, std::size_t index) {
    return of.part(index)->high_watermark() == of.part(index)->log().end_offset();
}

// All of it is there after a crash or nothing: one write has all, and no log's own file has any of
// it before.
TEST(journal, takes_several_logs_in_one_piece) {
    history of(10);
    EXPECT_FALSE(of.can_append_together()) << "there is no journal yet";
    wait_until_together(of);
    std::vector<std::string> synced;
    const auto before = bytes_of(of, 0) + bytes_of(of, 1);
    std::uint64_t meanwhile = 0;
    of.disk().on_sync([&](const std::string& path) {
        synced.push_back(path);
        meanwhile = bytes_of(of, 0) + bytes_of(of, 1);
    });
    of.append_together();
    of.disk().on_sync({});
    EXPECT_TRUE(is_committed(of, 0) && is_committed(of, 1));
    EXPECT_EQ(synced, std::vector<std::string>{journal_path});
    EXPECT_EQ(meanwhile, before);
    of.crash();
}

// Nobody can say what of it a disk has that fails then: the logs go offline, with nothing of it.
TEST(journal, that_fails_takes_with_it_what_was_to_be_one_piece) {
    history of(11);
    wait_until_together(of);
    const std::array committed = {of.part(0)->high_watermark(), of.part(1)->high_watermark()};
    of.disk().fail("write", EIO, journal_path);
    of.append_together();
    EXPECT_TRUE(of.part(0)->log().is_offline() && of.part(1)->log().is_offline());
    EXPECT_FALSE(of.part(2)->log().is_offline());
    of.crash();
    EXPECT_EQ(of.part(0)->high_watermark(), committed[0]);
    EXPECT_EQ(of.part(1)->high_watermark(), committed[1]);
}

// A log that cannot be written any more has lost its part: the others must not keep theirs.
TEST(journal, takes_nothing_of_one_piece_that_lacks_a_part) {
    for (const int failing : {0, 1}) {
        history of(12);
        wait_until_together(of);
        const std::array committed = {of.part(0)->high_watermark(), of.part(1)->high_watermark()};
        of.append_together(failing);
        EXPECT_TRUE(of.part(0)->log().is_offline() && of.part(1)->log().is_offline());
        of.crash();
        EXPECT_EQ(of.part(0)->high_watermark(), committed[0]) << failing;
        EXPECT_EQ(of.part(1)->high_watermark(), committed[1]) << failing;
    }
}

// A thousand new partitions are not a thousand directories to sync before the first answer.
TEST(journal, has_all_of_a_new_log) {
    history of(6);
    for (int round = 0; round < 33; ++round) {
        of.append(0, 50);
        of.settle();
    }
    std::atomic<int> syncs = 0;
    of.disk().on_sync([&](const std::string& path) { syncs += path == journal_path ? 0 : 1; });
    for (int round = 0; round < 3; ++round) {
        of.append(1, 50);
        of.append(2, 50);
        of.settle();
    }
    of.disk().on_sync({});
    EXPECT_EQ(syncs, 0);
    of.expect_unsynced("orders-1");
    of.expect_unsynced("orders-2");
    of.crash();
}

TEST(journal, histories_with_crashes_lose_nothing) {
    for (std::uint64_t seed = 1; seed <= 30; ++seed) {
        SCOPED_TRACE(seed);
        history of(seed);
        for (int life = 0; life < 4; ++life) {
            for (std::uint64_t step = of.random().below(400); step > 0; --step) {
                of.append_somewhere();
                if (of.random().below(3) > 0) of.settle();
                if (testing::Test::HasFatalFailure()) return;
            }
            of.crash();
            if (testing::Test::HasFatalFailure()) return;
        }
    }
}

TEST(journal, brings_no_deleted_records_back) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        history of(seed);
        for (int crashes = 0; crashes < 3; ++crashes) {
            fill(of, 40);
            for (std::size_t index = 0; index < partition_count; ++index)
                of.delete_some(index);
            ASSERT_NO_FATAL_FAILURE(of.crash()) << "seed " << seed;
        }
    }
}

// What a file could not keep is still in the journal: the next start has it.
TEST(journal, outlives_a_log_whose_sync_failed) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        SCOPED_TRACE(seed);
        history of(seed);
        const auto fill_one = [&of](std::uint64_t rounds) {
            for (; rounds > 0; --rounds) {
                of.append(2, 50);
                of.settle();
            }
        };
        fill_one(40 + of.random().below(20));
        of.disk().fail("sync", EIO, "orders-2/");
        fill_one(40);
        EXPECT_TRUE(of.part(2)->log().is_offline());
        of.crash();
        if (testing::Test::HasFatalFailure()) return;
    }
}

// Others may look into the log's own file: it has everything soon.
TEST(journal, does_not_keep_records_from_the_logs_for_long) {
    history of(4);
    fill(of, 60);
    const auto lacks = [&of] { return bytes_of(of, 0) < of.part(0)->log().size_bytes(); };
    bool has_waited = false;
    // While another thread empties a full journal, appends are written out at once.
    for (int append = 0; append < 1000 && !has_waited; ++append) {
        of.append(0, 50);
        of.settle();
        has_waited = lacks();
    }
    EXPECT_TRUE(has_waited);
    of.pass(std::chrono::seconds(2));
    EXPECT_TRUE(of.wait_until([&] { return !lacks(); }));
    of.crash();
}

TEST(journal, has_what_the_disk_refused_later) {
    history of(5);
    wait_until_together(of);
    of.disk().fail("write", ENOSPC, "orders-2/");
    of.append(2, 50);
    of.settle();
    EXPECT_FALSE(of.part(2)->log().is_offline());
    of.pass(std::chrono::seconds(2));
    EXPECT_TRUE(of.wait_until([&] { return of.part(2)->log().is_offline(); }));
    of.crash();
}

TEST(journal, that_fails_is_done_without) {
    history of(3);
    fill(of, 60);
    of.disk().fail("write", EIO, journal_path);
    fill(of, 20);
    for (std::size_t index = 0; index < partition_count; ++index)
        EXPECT_FALSE(of.part(index)->log().is_offline());
    of.crash();
}

TEST(journal, that_is_damaged_gives_what_comes_before) {
    test::fault_disk disk;
    constexpr auto half = 8 * log::commit_journal::block_size;
    auto made = log::commit_journal::make(disk, 0, 2 * half);
    ASSERT_TRUE(made.has_value());
    auto& [journal, other] = *made;
    disk.put("a", base::to_bytes("the first, the second"));
    const std::shared_ptr<const io::file> from = *disk.open("a", io::open_mode::read);
    const log::journal_piece first{.topic = orders,
                                   .appended = {.from = from, .position = 0, .length = 9}};
    const log::journal_piece second{.topic = orders,
                                    .appended = {.from = from, .position = 11, .length = 10}};
    ASSERT_TRUE(journal->append({&first, 1}).has_value());
    ASSERT_TRUE(journal->append({&second, 1}).has_value());
    const auto texts = [&disk] {
        std::string all;
        const auto read = log::read_journals(disk);
        for (const auto& [place, batches] : *read) {
            for (const auto& each : batches) {
                std::string text(each.at.length, ' ');
                EXPECT_TRUE(each.at.read(std::as_writable_bytes(std::span(text))).has_value());
                all += text + ";";
            }
        }
        return all;
    };
    EXPECT_EQ(texts(), "the first;the second;");
    disk.rot(journal_path, log::commit_journal::block_size + 50);
    EXPECT_EQ(texts(), "the first;");
    disk.rot(journal_path, 8);
    EXPECT_EQ(texts(), "");
    // What was there before it began again is not of this life.
    journal->start_over();
    ASSERT_TRUE(journal->append({&second, 1}).has_value());
    disk.rot(journal_path, log::commit_journal::block_size + 50);
    EXPECT_EQ(texts(), "the second;");
    // The half that began first is the older one.
    ASSERT_TRUE(other->append({&first, 1}).has_value());
    EXPECT_EQ(texts(), "the first;the second;");
    other->start_over();
    ASSERT_TRUE(other->append({&first, 1}).has_value());
    EXPECT_EQ(texts(), "the second;the first;");
}

}  // namespace
}  // namespace weir::broker::replication
