// Goal: which log a file belongs to, and in which order the files are read, when their names do not
// say so. Method: short histories on the simulated disk, where times are exact.
#include <gtest/gtest.h>

#include <chrono>
#include <tuple>

#include "connectors/file/source/disk.hpp"
#include "tests/unit/connectors/file/source_rig.hpp"

namespace weir::test {
namespace {

using namespace std::chrono_literals;
using lines = std::vector<std::string>;

struct stopped_source {
    stopped_source() {
        constexpr std::uint64_t seed_with_ticks_of_10_ms = 159;
        restart_machine(seed_with_ticks_of_10_ms);
    }
    // Returns everything that has been delivered.
    lines run() {
        let_pass(1s);
        EXPECT_TRUE(rig.start()) << rig.error();
        rig.drain(100ms);
        rig.crash();
        let_pass(1s);
        return rig.texts();
    }
    void rename(const std::string& from, const std::string& to) const {
        rename_file(rig.path(from), rig.path(to));
    }
    // All that a reader can learn about the files.
    auto disk() const {
        std::vector<std::tuple<std::string, std::string, std::uint64_t, std::int64_t, std::int64_t,
                               std::int64_t>>
            out;
        for (const auto& each : list_files(rig.path(""))) {
            const auto path = rig.path(each.name);
            out.emplace_back(each.name, read_file(path), each.inode, each.born_ns, each.modified_ns,
                             connectors::file::facts_of(path.string())->changed_ns);
        }
        return out;
    }

    source_rig rig{"lineage"};
    std::filesystem::path log = rig.path("app.log");
};

struct file_lineage : testing::Test, stopped_source {};

TEST_F(file_lineage, a_compressed_file_continues_a_log_of_which_only_the_header_was_read) {
    write_file(log, "head\n");
    run();
    append(log, "a\n");
    rename("app.log", "app-1.log");
    write_file(log, "head\nb\n");
    gzip(rig.path("app-1.log"));
    EXPECT_EQ(run(), (lines{"head", "a", "head", "b"}));
}

TEST_F(file_lineage, files_between_a_deleted_log_and_its_successor_are_read_in_order) {
    for (const auto pause : {0s, 1s}) {
        write_file(log, "a\n");
        const auto before = run().size();
        remove_file(log);
        // Without a pause, nothing shows that the files were renamed.
        const std::string stem = pause == 0s ? "app-" : "app.";
        write_file(log, "b\n");
        let_pass(pause);
        rename("app.log", stem + "2.log");
        write_file(log, "c\n");
        let_pass(pause);
        rename("app.log", stem + "1.log");
        write_file(log, "d\n");
        auto got = run();
        got.erase(got.begin(), got.begin() + static_cast<std::ptrdiff_t>(before));
        EXPECT_EQ(got, (lines{"b", "c", "d"}));
    }
}

TEST_F(file_lineage, files_read_as_separate_logs_are_not_repeated_when_a_rotation_takes_them) {
    write_file(rig.path("app-2.log"), "a\n");
    write_file(rig.path("app-1.log"), "b\n");
    write_file(log, "c\n");
    auto expected = run();
    ASSERT_EQ(expected.size(), 3U);
    rename("app-2.log", "app-3.log");
    rename("app-1.log", "app-2.log");
    rename("app.log", "app-1.log");
    write_file(log, "d\n");
    gzip(rig.path("app-3.log"));
    gzip(rig.path("app-2.log"));
    expected.emplace_back("d");
    EXPECT_EQ(run(), expected);
    EXPECT_EQ(run(), expected);
}

// A rotated file's incomplete line would be delivered after rotate_wait.
TEST_F(file_lineage, a_new_instance_beside_a_recreated_log_is_a_separate_log) {
    write_file(log, "a\n");
    run();
    remove_file(log);
    write_file(rig.path("app-1.log"), "hal");
    let_pass(1s);
    write_file(log, "b\n");
    run();
    append(rig.path("app-1.log"), "f\n");
    EXPECT_EQ(run(), (lines{"a", "b", "half"}));
}

TEST_F(file_lineage, content_shows_the_direction_of_counters_when_times_do_not) {
    write_file(log, "a\n");
    run();
    append(log, "b\n");
    copytruncate(log, rig.path("app.log.1"));
    let_pass(1s);
    append(log, "c\n");
    copytruncate(log, rig.path("app.log.2"));
    gzip(rig.path("app.log.2"));
    append(log, "d\n");
    EXPECT_EQ(run(), (lines{"a", "b", "c", "d"}));
}

TEST_F(file_lineage, no_copy_counts_as_a_new_file_while_descriptors_are_lacking) {
    write_file(log, "a\n");
    run();
    for (const bool is_compressed : {false, true}) {
        append(log, "b\n");
        const auto copy = rig.path(is_compressed ? "app.log-20260102" : "app.log-20260101");
        copytruncate(log, copy);
        if (is_compressed) gzip(copy);
        append(log, "c\n");
        limit_descriptors(0);
        ASSERT_TRUE(rig.start());
        rig.drain(100ms);
        limit_descriptors(100);
        rig.drain(1s);
        rig.crash();
    }
    EXPECT_EQ(run(), (lines{"a", "b", "c", "b", "c"}));
}

TEST_F(file_lineage, a_start_at_the_end_waits_for_descriptors) {
    write_file(log, "old\n");
    rig.set("read_from", "end");
    limit_descriptors(2);
    ASSERT_TRUE(rig.start());
    rig.drain(100ms);
    limit_descriptors(100);
    rig.drain(1s);
    append(log, "new\n");
    rig.drain(1s);
    EXPECT_EQ(rig.texts(), lines{"new"});
}

TEST_F(file_lineage, more_logs_than_descriptors_are_all_read) {
    for (char name = 'a'; name <= 'z'; ++name)
        write_file(rig.path(name + std::string(".log")), "line\n");
    limit_descriptors(10);
    EXPECT_EQ(run().size(), 26U);
    EXPECT_TRUE(rig.has_said("short of file descriptors"));
}

// Returns the disk, and what the source delivers from it.
template <class History>
auto outcome_of(const History& history) {
    stopped_source source;
    write_file(source.log, "");
    source.run();
    history(source.rig, source.log);
    let_pass(1s);
    append(source.log, "c\n");
    const auto disk = source.disk();
    return std::pair(disk, source.run());
}

TEST(file_order, two_histories_with_different_orders_can_leave_the_same_disk) {
    // Counters rise, and the compressor keeps the time. The lines were written as a, b, c.
    const auto rising = outcome_of([](const source_rig& rig, const std::filesystem::path& log) {
        append(log, "a\n");
        copytruncate(log, rig.path("app.log.1"));
        let_pass(1s);
        append(log, "b\n");
        copytruncate(log, rig.path("app.log.2"));
        gzip(rig.path("app.log.2"));
    });
    // Counters fall, and the compressor sets its own time. The lines were written as b, a, c.
    const auto falling = outcome_of([](const source_rig& rig, const std::filesystem::path& log) {
        write_file(rig.path("holds-an-inode"), "");
        append(log, "b\n");
        copytruncate(log, rig.path("app.log.1"));
        remove_file(rig.path("holds-an-inode"));
        append(log, "a\n");
        rename_file(rig.path("app.log.1"), rig.path("app.log.2"));
        copytruncate(log, rig.path("app.log.1"));
        let_pass(1s);
        write_file(rig.path("app.log.2.gz"), gzipped(read_file(rig.path("app.log.2"))));
        remove_file(rig.path("app.log.2"));
    });
    EXPECT_EQ(rising, falling);
    EXPECT_EQ(falling.second, (lines{"b", "a", "c"}));
}

}  // namespace
}  // namespace weir::test
