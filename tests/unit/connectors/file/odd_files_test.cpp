// Goal: no file keeps the source from reading the others, and a last line arrives without its end.
// Method: real files in a directory of the test; the source through the plugin ABI.
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <algorithm>

#include "tests/unit/connectors/file/source_rig.hpp"

namespace weir::test {
namespace {

namespace fs = std::filesystem;
using lines = std::vector<std::string>;
using namespace std::chrono_literals;

constexpr std::uint64_t sparse_bytes = std::uint64_t{41} << 30;

struct odd_files : testing::Test {
    source_rig rig{"odd"};
    fs::path log = rig.path("app.log");

    void start() {
        ASSERT_TRUE(rig.start()) << rig.error();
        rig.drain();
    }
};

TEST_F(odd_files, login_databases_pipes_and_devices_are_skipped_with_a_warning) {
    rig.set("paths", lines{rig.path("*log").string()});
    write_file(rig.path("lastlog"), "");
    fs::resize_file(rig.path("lastlog"), sparse_bytes);
    ASSERT_EQ(::mkfifo(rig.path("pipe.log").c_str(), 0600), 0);
    fs::create_symlink("/dev/zero", rig.path("zero.log"));
    write_file(rig.path("faillog"), "text\n");
    start();
    EXPECT_EQ(rig.texts(), lines{"text"});
    for (const std::string name : {"lastlog", "pipe.log", "zero.log"})
        EXPECT_TRUE(rig.has_said(name + " is skipped")) << name;
}

TEST_F(odd_files, holes_are_not_read_and_the_lines_after_them_are) {
    write_file(log, "");
    fs::resize_file(log, sparse_bytes);
    start();
    append(log, "a\n");
    fs::resize_file(log, 2 * sparse_bytes + 100);
    append(log, "b\n");
    start();
    ASSERT_EQ(rig.records().size(), 2U);
    EXPECT_EQ(rig.records()[0].text, "a");
    EXPECT_EQ(rig.records()[1].text, "b");
    EXPECT_TRUE(rig.has_said("has lines longer than"));
}

TEST_F(odd_files, a_file_with_a_backlog_gives_the_others_their_turn) {
    for (const auto letter : {'\n', 'x'}) {
        // NOLINTNEXTLINE(bugprone-string-constructor): the backlog is meant to be this long
        write_file(rig.path("a.log"), std::string(12'000'000, letter));
        write_file(rig.path("b.log"), "quiet\n");
        ASSERT_TRUE(rig.start());
        bool found = false;
        for (int turn = 0; turn < 2; ++turn)
            found = found || std::ranges::count(rig.poll(0ms), "quiet", &taken::text) > 0;
        EXPECT_TRUE(found) << int{letter};
    }
}

TEST_F(odd_files, an_event_may_be_longer_than_a_turn) {
    rig.set("max_line_bytes", 8'000'000);
    rig.set("multiline.start", "^!");
    const std::string line(1'000'000, 'x');
    const auto event = "!\n" + line + "\n" + line + "\n" + line;
    write_file(log, event + "\n!\n");
    start();
    ASSERT_FALSE(rig.records().empty());
    EXPECT_TRUE(rig.records()[0].text == event);
}

TEST_F(odd_files, a_last_line_arrives_once_and_its_late_end_is_no_line) {
    rig.set("line_wait", 10);
    write_file(log, "a\nb");
    start();
    ASSERT_TRUE(rig.wait_for(2));
    start();
    append(log, "\r\n\nc");
    ASSERT_TRUE(rig.wait_for(4));
    EXPECT_FALSE(rig.has_said("before its end was written"));
    append(log, "d\n");
    ASSERT_TRUE(rig.wait_for(5));
    EXPECT_EQ(rig.texts(), (lines{"a", "b", "", "c", "d"}));
    EXPECT_TRUE(rig.has_said("before its end was written"));
}

TEST_F(odd_files, a_last_line_arrives_in_every_form) {
    rig.set("line_wait", 10);
    rig.set("multiline.start", "^!");
    rig.set("multiline.timeout", 5);
    write_file(log, "!a\n b");
    write_file(rig.path("packed.log"), gzipped("!c"));
    write_file(rig.path("wide.log"), std::string("\xff\xfe!\0d\0", 6));
    start();
    ASSERT_TRUE(rig.wait_for(3));
    append(rig.path("wide.log"), std::string("\n\0!\0e\0\n\0", 8));
    ASSERT_TRUE(rig.wait_for(4));
    auto got = rig.texts();
    std::ranges::sort(got);
    EXPECT_EQ(got, (lines{"!a\n b", "!c", "!d", "!e"}));
}

TEST_F(odd_files, the_wait_for_a_line_end_does_not_depend_on_the_time_of_the_file) {
    rig.set("line_wait", 60'000);
    write_file(log, "hal");
    make_older(log, 3600);
    start();
    append(log, "f\n");
    ASSERT_TRUE(rig.wait_for(1));
    EXPECT_EQ(rig.texts(), lines{"half"});
}

}  // namespace
}  // namespace weir::test
