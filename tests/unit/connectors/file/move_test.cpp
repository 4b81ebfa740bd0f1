// Goal: when logs are copied to another place with the data directory, nothing is read again,
// however short the files are; a new file with the content of its predecessor is still read.
// Method: on real files. A move replaces each file by a copy while the source is stopped, and
// treats times as the usual tools do.
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <thread>

#include "connectors/file/source/disk.hpp"
#include "tests/unit/connectors/file/source_rig.hpp"

namespace weir::test {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using lines = std::vector<std::string>;

// cp -a, Python's tarfile, tar, cp -r.
enum class times { exact, rounded, seconds, lost };

// The clock of files is coarse, and some of their times are up to one tick ahead of it.
void await_later_file_time() {
    const auto later = connectors::file::file_clock_ns() + std::chrono::nanoseconds(11ms).count();
    while (connectors::file::file_clock_ns() < later)
        std::this_thread::yield();
}

class moved_logs : public testing::TestWithParam<times> {
  protected:
    void SetUp() override {
        fs::create_directory(logs);
        rig.set("paths", lines{(logs / "*.log").string()});
        fs::create_directories(rig.data_directory() / "worker");
        if (connectors::file::facts_of(rig.data_directory().string())->file.born_ns == 0)
            GTEST_SKIP() << "the file system has no birth times";
        await_later_file_time();
    }
    void run() {
        ASSERT_TRUE(rig.start()) << rig.error();
        rig.drain(50ms);
        rig.crash();
        await_later_file_time();
    }
    void move_data() {
        fs::remove(rig.data_directory() / "worker");
        fs::create_directories(rig.data_directory() / "worker");
    }
    void move_logs() {
        const auto old = rig.path("old");
        fs::rename(logs, old);
        fs::create_directory(logs);
        for (const auto& each : list_files(old)) {
            const auto path = logs / each.name;
            auto time = fs::last_write_time(old / each.name);
            if (GetParam() == times::rounded) time -= 200ns;
            if (GetParam() == times::seconds) time = std::chrono::floor<std::chrono::seconds>(time);
            write_file(path, read_file(old / each.name));
            if (GetParam() != times::lost) fs::last_write_time(path, time);
        }
        fs::remove_all(old);
    }
    void move() {
        await_later_file_time();
        move_data();
        move_logs();
    }
    void replace(const fs::path& path, const std::string& content) {
        write_file(logs / "copy", content);
        rename_file(logs / "copy", path);
    }

    source_rig rig{"move"};
    fs::path logs = rig.path("logs");
    fs::path log = logs / "app.log";
};

TEST_P(moved_logs, a_short_file_continues_after_each_move) {
    write_file(log, "a\n");
    run();
    move();
    run();
    EXPECT_EQ(rig.texts(), lines{"a"});
    EXPECT_EQ(rig.has_said("may be a new file"), GetParam() == times::lost);
    append(log, "b\n");
    move();
    append(log, "c\n");
    run();
    run();
    EXPECT_EQ(rig.texts(), (lines{"a", "b", "c"}));
}

TEST_P(moved_logs, generations_that_share_a_header_keep_their_positions) {
    write_file(log, "head\n");
    run();
    rename_file(log, logs / "app.log.3");
    write_file(logs / "app.log.2", "head\na\n");
    write_file(logs / "app.log.1", "head\n");
    write_file(log, "head\n");
    gzip(logs / "app.log.3");
    // Old enough not to be a copy in progress.
    rig.set("rotate_wait", 1);
    run();
    const auto before = rig.texts();
    ASSERT_EQ(before, (lines{"head", "head", "a", "head", "head"}));
    move();
    run();
    EXPECT_EQ(rig.texts(), before);
    EXPECT_FALSE(rig.has_said("removed or truncated"));
}

TEST_P(moved_logs, a_log_may_be_rotated_between_the_stop_and_the_move) {
    for (const auto* name : {"app.log.1", "app-1.log"}) {
        write_file(log, std::string(name) + "\n");
        run();
        append(log, "unread\n");
        rename_file(log, logs / name);
        write_file(log, "");
        move();
        run();
    }
    EXPECT_EQ(rig.texts(), (lines{"app.log.1", "unread", "app-1.log", "unread"}));
}

TEST_P(moved_logs, without_the_data_directory_only_a_kept_time_shows_a_move) {
    write_file(log, "a\n");
    run();
    move_logs();
    run();
    EXPECT_EQ(rig.texts(), GetParam() == times::lost ? lines(2, "a") : lines{"a"});
}

TEST_P(moved_logs, a_compressed_file_that_paths_matches_is_not_read_again) {
    rig.set("paths", lines{(logs / "*.gz").string()});
    write_file(logs / "old.gz", gzipped("a\n"));
    run();
    if (GetParam() == times::lost) move_data();
    move_logs();
    run();
    EXPECT_EQ(rig.texts(), lines{"a"});
}

TEST_P(moved_logs, a_new_file_with_equal_content_is_read_before_and_after_a_move) {
    write_file(log, "a\n");
    run();
    replace(log, "a\n");
    run();
    EXPECT_EQ(rig.texts(), lines(2, "a"));
    move();
    run();
    replace(log, "a\n");
    run();
    EXPECT_EQ(rig.texts(), lines(3, "a"));
}

TEST_P(moved_logs, a_new_file_is_read_if_its_directory_has_not_moved) {
    write_file(log, "a\n");
    run();
    move_data();
    replace(log, "a\n");
    run();
    EXPECT_EQ(rig.texts(), lines(2, "a"));
}

TEST_P(moved_logs, a_file_with_other_content_is_read_from_its_beginning) {
    write_file(log, "a\n");
    run();
    replace(log, "b\nc\n");
    move();
    run();
    EXPECT_EQ(rig.texts(), (lines{"a", "b", "c"}));
}

INSTANTIATE_TEST_SUITE_P(file_source, moved_logs,
                         testing::Values(times::exact, times::rounded, times::seconds,
                                         times::lost));

}  // namespace
}  // namespace weir::test
