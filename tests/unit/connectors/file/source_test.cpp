// Goal: what the options promise: lines, multiline events, long lines, fields, globs, compressed
// files, where reading begins, bounded descriptors, quick notice.
// Method: real files in a directory of the test; the source through the plugin ABI.
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <thread>

#include "tests/support/tier.hpp"
#include "tests/unit/connectors/file/source_rig.hpp"

namespace weir::test {
namespace {

namespace fs = std::filesystem;
using lines = std::vector<std::string>;

struct file_source : testing::Test {
    source_rig rig{"source"};
    fs::path log = rig.path("app.log");

    void run() {
        ASSERT_TRUE(rig.start()) << rig.error();
        rig.drain();
    }
};

TEST_F(file_source, ends_of_lines_may_be_lf_and_crlf_and_empty_lines_are_lines) {
    write_file(log, "a\r\n\r\n\nb\rc\n\r\r\nd");
    run();
    EXPECT_EQ(rig.texts(), (lines{"a", "", "", "b\rc", "\r"}));
    append(log, "\r");
    rig.drain();
    append(log, "\n");
    ASSERT_TRUE(rig.wait_for(6));
    EXPECT_EQ(rig.texts().back(), "d");
}

TEST_F(file_source, a_line_is_given_when_its_end_comes_and_not_before) {
    run();
    write_file(log, "one\ntw");
    ASSERT_TRUE(rig.wait_for(1));
    rig.drain(std::chrono::milliseconds(80));
    EXPECT_EQ(rig.texts(), lines{"one"});
    append(log, "o\n");
    ASSERT_TRUE(rig.wait_for(2));
    EXPECT_EQ(rig.texts().back(), "two");
}

TEST_F(file_source, what_was_not_committed_comes_again) {
    write_file(log, "a\nb\n");
    ASSERT_TRUE(rig.start());
    rig.poll(std::chrono::milliseconds(50));
    rig.poll(std::chrono::milliseconds(50));
    run();
    EXPECT_EQ(rig.texts(), (lines{"a", "b"}));
}

TEST_F(file_source, long_lines_are_cut_to_their_first_bytes) {
    rig.set("max_line_bytes", 16);
    write_file(log, std::string(16, 'x') + "\n" + std::string(17, 'y') + "\r\nz\n" +
                        std::string(16, 'v') + "\r\n" + std::string(3'000'000, 'w') + "\nend\n");
    run();
    EXPECT_EQ(rig.texts(), (lines{std::string(16, 'x'), std::string(16, 'y'), "z",
                                  std::string(16, 'v'), std::string(16, 'w'), "end"}));
}

TEST_F(file_source, the_rest_of_a_cut_line_is_skipped_after_a_restart_too) {
    rig.set("max_line_bytes", 16);
    write_file(log, std::string(100, 'x'));
    run();
    EXPECT_EQ(rig.texts(), lines{std::string(16, 'x')});
    rig.crash();
    append(log, std::string(100, 'x') + "\nnext\n");
    run();
    EXPECT_EQ(rig.texts(), (lines{std::string(16, 'x'), "next"}));
}

TEST_F(file_source, a_long_line_can_be_a_bad_record_with_path_and_offset) {
    rig.set("max_line_bytes", 16);
    rig.set("long_lines", "dead_letter");
    write_file(log, "a\n" + std::string(20, 'x') + "\nb\n");
    run();
    ASSERT_EQ(rig.records().size(), 3U);
    EXPECT_EQ(rig.records()[1].text, std::string(16, 'x'));
    EXPECT_NE(rig.records()[1].error.find(log.string() + ", offset 2"), std::string::npos);
    EXPECT_TRUE(rig.records()[2].error.empty());
    append(log, "c\nd\n");
    ASSERT_TRUE(rig.wait_for(5));
    EXPECT_TRUE(rig.records()[4].error.empty());
}

TEST_F(file_source, a_long_line_can_be_skipped_and_is_counted) {
    rig.set("max_line_bytes", 16);
    rig.set("long_lines", "skip");
    // NOLINTNEXTLINE(bugprone-string-constructor): the line is meant to be this long
    write_file(log, "a\n" + std::string(9'000'000, 'x') + "\nb\n");
    run();
    EXPECT_EQ(rig.texts(), (lines{"a", "b"}));
    ASSERT_TRUE(rig.start());
    rig.drain();
    EXPECT_EQ(rig.texts(), (lines{"a", "b"}));
}

TEST_F(file_source, events_of_several_lines_begin_where_the_pattern_matches) {
    rig.set("multiline.start", "^\\d{4}");
    rig.set("multiline.timeout", 60'000);
    write_file(log, "2026 a\r\n  b\n\n  c\xff\n2027 d\n");
    run();
    EXPECT_EQ(rig.texts(), lines{"2026 a\r\n  b\n\n  c\xff"});
    append(log, "  e\n2028 f\n");
    ASSERT_TRUE(rig.wait_for(2));
    EXPECT_EQ(rig.texts().back(), "2027 d\n  e");
    // After a crash the event that is not complete begins again.
    rig.crash();
    append(log, "  g\n2029\n");
    run();
    EXPECT_EQ(rig.texts().back(), "2028 f\n  g");
    EXPECT_EQ(rig.texts().size(), 3U);
}

TEST_F(file_source, an_event_is_complete_after_the_timeout_but_half_a_line_is_not) {
    rig.set("multiline.start", "^\\d{4}");
    rig.set("multiline.timeout", 40);
    run();
    write_file(log, "2026 a\n  b\n  ha");
    ASSERT_TRUE(rig.wait_for(1));
    EXPECT_EQ(rig.texts(), lines{"2026 a\n  b"});
    append(log, "lf\n");
    ASSERT_TRUE(rig.wait_for(2));
    EXPECT_EQ(rig.texts().back(), "  half");
}

TEST_F(file_source, events_are_bounded_in_bytes_and_lines) {
    rig.set("multiline.start", "^s");
    rig.set("multiline.timeout", 30);
    rig.set("multiline.max_lines", 3);
    rig.set("max_line_bytes", 20);
    write_file(log, "s\n1\n2\n3\n4\ns 45678901\n123456789012345\n" + std::string(30, 'x') + "\n");
    ASSERT_TRUE(rig.start());
    ASSERT_TRUE(rig.wait_for(5));
    EXPECT_EQ(rig.texts(),
              (lines{"s\n1\n2", "3\n4", "s 45678901", "123456789012345", std::string(20, 'x')}));
}

TEST_F(file_source, fields_go_into_a_struct_or_into_headers) {
    rig.set("fields", lines{"path", "host", "offset"});
    write_file(log, "a\nb\n");
    run();
    ASSERT_EQ(rig.records().size(), 2U);
    EXPECT_EQ(rig.records()[1].text, "b");
    EXPECT_EQ(rig.records()[1].fields.at("path"), log.string());
    EXPECT_EQ(rig.records()[1].fields.at("offset"), "2");
    EXPECT_FALSE(rig.records()[1].fields.at("host").empty());
    rig.set("into", "headers");
    append(log, "c\n");
    run();
    EXPECT_EQ(rig.records().back().text, "c");
    EXPECT_EQ(rig.records().back().fields.at("offset"), "4");
}

TEST_F(file_source, patterns_with_directories_and_excludes) {
    rig.set("paths", lines{rig.path("**/*.log").string(), rig.path("plain.txt").string()});
    rig.set("exclude", lines{"debug*", rig.path("x/**").string()});
    fs::create_directories(rig.path("a/b"));
    fs::create_directories(rig.path("x/y"));
    write_file(rig.path("a/b/deep.log"), "deep\n");
    write_file(rig.path("a/debug.log"), "no\n");
    write_file(rig.path("x/y/z.log"), "no\n");
    write_file(rig.path("plain.txt"), "plain\n");
    write_file(rig.path("other.txt"), "no\n");
    run();
    auto got = rig.texts();
    std::ranges::sort(got);
    EXPECT_EQ(got, (lines{"deep", "plain"}));
    // A directory that comes later is watched as well.
    fs::create_directories(rig.path("later/still"));
    write_file(rig.path("later/still/new.log"), "late\n");
    ASSERT_TRUE(rig.wait_for(3));
    append(rig.path("later/still/new.log"), "more\n");
    ASSERT_TRUE(rig.wait_for(4));
}

TEST_F(file_source, compressed_files_have_members_and_go_on_after_a_restart) {
    rig.set("paths", lines{rig.path("*").string()});
    std::string text;
    for (int each = 0; each < 60'000; ++each)
        text += "line " + std::to_string(each) + " of a compressed file\n";
    const auto half = text.size() / 2;
    write_file(rig.path("a.gz"),
               gzipped(text.substr(0, half)) + gzipped(text.substr(half)) + std::string(512, '\0'));
    write_file(rig.path("b.zst"), zstd_made(text.substr(0, half)) + zstd_made(text.substr(half)));
    std::size_t rounds = 0;
    while (true) {
        ASSERT_TRUE(rig.start());
        const auto before = rig.records().size();
        for (int each = 0; each < 4; ++each)
            rig.poll(std::chrono::milliseconds(10));
        rig.commit();
        if (rig.records().size() == before) break;
        ++rounds;
    }
    EXPECT_GE(rounds, 2U);
    EXPECT_EQ(rig.records().size(), 120'000U);
    auto got = rig.texts();
    std::ranges::sort(got);
    const auto first = std::ranges::unique(got);
    EXPECT_EQ(first.size(), 60'000U);
}

TEST_F(file_source, generations_compressed_by_xz_and_bzip2_are_read) {
    write_file(log, "a\n");
    run();
    rig.crash();
    write_file(rig.path("app.log.2.xz"), xz_made("a\nb\n"));
    write_file(rig.path("app.log.1.bz2"), bzip2_made("c\n"));
    fs::remove(log);
    write_file(log, "d\n");
    run();
    EXPECT_EQ(rig.texts(), (lines{"a", "b", "c", "d"}));
}

TEST_F(file_source, what_is_no_text_is_left_out_with_a_word) {
    rig.set("paths", lines{rig.path("*").string()});
    write_file(rig.path("a.zip"), "PK\3\4 piece\n of an archive\n");
    write_file(rig.path("b.log"), "PK\3\4 whatever\n its name\n");
    write_file(rig.path("c.zip"), "text\n");
    write_file(rig.path("d.tar.gz"), gzipped(std::string(257, '\0') + "ustar\n"));
    // The content comes after the name.
    write_file(rig.path("e"), "");
    run();
    append(rig.path("e"), "\x04\x22\x4d\x18 lz4\n");
    append(rig.path("c.zip"), "more\n");
    ASSERT_TRUE(rig.wait_for(2));
    rig.drain();
    EXPECT_EQ(rig.texts(), (lines{"text", "more"}));
    for (const auto* name : {"a.zip", "b.log", "d.tar.gz", "e"})
        EXPECT_TRUE(rig.has_said(std::string(name) + " is skipped")) << name;
}

TEST_F(file_source, logs_with_similar_names_are_not_asked_for) {
    rig.set("paths", lines{log.string()});
    write_file(log, "mine\n");
    run();
    for (const auto* name : {"app-2fa.log", "app-2.log", "app.1.log", "app-20260101.log",
                             "app.log.swp", "app.log.1234.tmp", "app.log.lock"})
        write_file(rig.path(name), std::string(name) + "\n");
    run();
    rig.drain(std::chrono::milliseconds(60));
    EXPECT_EQ(rig.texts(), lines{"mine"});
}

TEST_F(file_source, logs_whose_names_differ_by_a_number_do_not_tear_each_others_lines) {
    write_file(rig.path("worker.log"), "a\nhal");
    write_file(rig.path("worker-1.log"), "b\nhal");
    write_file(rig.path("worker-2026-01-01.log"), "c\nhal");
    run();
    rig.drain(std::chrono::milliseconds(100));
    auto got = rig.texts();
    std::ranges::sort(got);
    EXPECT_EQ(got, (lines{"a", "b", "c"}));
    for (const auto* name : {"worker.log", "worker-1.log", "worker-2026-01-01.log"})
        append(rig.path(name), "f\n");
    ASSERT_TRUE(rig.wait_for(6));
    EXPECT_EQ(std::ranges::count(rig.texts(), "half"), 3);
}

TEST_F(file_source, a_link_to_the_log_of_the_day_is_a_name_of_it) {
    write_file(rig.path("app-2026-01-01.log"), "a\nhal");
    fs::create_symlink("app-2026-01-01.log", log);
    run();
    rig.drain(std::chrono::milliseconds(100));
    EXPECT_EQ(rig.texts(), lines{"a"});
    append(rig.path("app-2026-01-01.log"), "f\n");
    ASSERT_TRUE(rig.wait_for(2));
    write_file(rig.path("app-2026-01-02.log"), "b\n");
    fs::remove(log);
    fs::create_symlink("app-2026-01-02.log", log);
    ASSERT_TRUE(rig.wait_for(3));
    run();
    EXPECT_EQ(rig.texts(), (lines{"a", "half", "b"}));
}

TEST_F(file_source, positions_that_took_another_log_for_a_generation_go_on) {
    write_file(log, "a\n");
    write_file(rig.path("app-1.log"), "b\n");
    run();
    // As the first release stored them.
    for (auto& [partition, offset] : rig.positions()) {
        const auto at = offset.find("\"log\":\"" + rig.path("app-1.log").string());
        if (at != std::string::npos)
            offset.replace(at, 7 + rig.path("app-1.log").string().size(),
                           "\"log\":\"" + log.string());
    }
    append(rig.path("app-1.log"), "hal");
    run();
    rig.drain(std::chrono::milliseconds(100));
    append(rig.path("app-1.log"), "f\n");
    ASSERT_TRUE(rig.wait_for(3));
    auto got = rig.texts();
    std::ranges::sort(got);
    EXPECT_EQ(got, (lines{"a", "b", "half"}));
}

TEST_F(file_source, what_weir_writes_is_left_out_however_it_is_named) {
    fs::create_directories(rig.path("out/.weir"));
    fs::create_directories(rig.path("state/log"));
    fs::create_directory_symlink(rig.path("out"), rig.path("link"));
    write_file(rig.path("out/0-12.log"), "a sink's\n");
    write_file(rig.path("out/.0-13.log.inprogress"), "a sink's\n");
    write_file(rig.path("out/.weir/0.index"), "a sink's\n");
    write_file(rig.path("state/log/segment"), "the broker's\n");
    write_file(rig.path("weir.log"), "its own\n");
    write_file(rig.path("weir.log.1"), "its own\n");
    write_file(rig.path("out/2fa.log"), "mine\n");
    write_file(rig.path("out/0-12.log.txt"), "mine\n");
    rig.set("paths", lines{rig.path("**").string(), rig.path("./link/../out/*").string()});
    rig.set_own_files(
        {rig.path("link/[0-9]*-[0-9]*.log"), rig.path("state/**"), rig.path("./weir.log")});
    run();
    EXPECT_EQ(rig.texts(), (lines{"mine", "mine"}));
    EXPECT_TRUE(
        rig.has_said("is skipped: it is the output of a sink, " + rig.path("link/").string()));
    EXPECT_TRUE(rig.has_said("state is skipped: it is in Weir's data directory"));
}

TEST_F(file_source, paths_without_a_file_are_reported_and_read_when_it_comes) {
    fs::create_directories(rig.path("nginx"));
    write_file(rig.path("nginx/a.log"), "a\n");
    rig.set("paths", lines{rig.path("nginx").string(), rig.path("ngnix/*.log").string(),
                           rig.path("{x,nginx}/*.log").string(), rig.path("no*").string()});
    run();
    EXPECT_EQ(rig.texts(), lines{"a"});
    EXPECT_TRUE(rig.has_said("nginx matches no file: it is a directory; write"));
    EXPECT_TRUE(
        rig.has_said("matches no file: there is no directory " + rig.path("ngnix").string()));
    EXPECT_TRUE(rig.has_said("no* matches no file: no file name matches"));
    EXPECT_FALSE(rig.has_said("{x,nginx}"));
    fs::create_directories(rig.path("ngnix"));
    write_file(rig.path("ngnix/b.log"), "b\n");
    ASSERT_TRUE(rig.wait_for(2));
}

// Root reads everything: for a while the test is somebody else.
class other_user {
  public:
    other_user() : was_root_(::geteuid() == 0) {
        if (was_root_) become(65534);
    }
    ~other_user() {
        if (was_root_) become(0);
    }
    other_user(const other_user&) = delete;
    other_user& operator=(const other_user&) = delete;

  private:
    static void become(uid_t user) {
        if (::seteuid(user) != 0) std::abort();
    }
    bool was_root_;
};

TEST_F(file_source, a_file_is_read_as_soon_as_that_is_permitted) {
    fs::create_directories(rig.path("deep"));
    write_file(rig.path("deep/a.log"), "a\n");
    write_file(log, "b\n");
    rig.set("paths", lines{rig.path("*.log").string(), rig.path("deep/*.log").string()});
    fs::permissions(rig.path("deep"), fs::perms::none);
    fs::permissions(log, fs::perms::none);
    const auto as_somebody = [&](const auto& act) {
        const other_user somebody;
        act();
    };
    as_somebody([&] { run(); });
    EXPECT_TRUE(rig.has_said("cannot open " + log.string() + ": Permission denied"));
    EXPECT_TRUE(rig.has_said(rig.path("deep").string() + ": Permission denied"));
    fs::permissions(log, fs::perms::all);
    as_somebody([&] { EXPECT_TRUE(rig.wait_for(1)); });
    fs::permissions(rig.path("deep"), fs::perms::all);
    as_somebody([&] { EXPECT_TRUE(rig.wait_for(2)); });
    EXPECT_EQ(rig.texts(), (lines{"b", "a"}));
    // What is known is not read again after it was out of sight, and is not gone.
    fs::permissions(rig.path("deep"), fs::perms::none);
    fs::permissions(log, fs::perms::none);
    as_somebody([&] { run(); });
    fs::permissions(rig.path("deep"), fs::perms::all);
    fs::permissions(log, fs::perms::all);
    append(rig.path("deep/a.log"), "c\n");
    as_somebody([&] { EXPECT_TRUE(rig.wait_for(3)); });
    as_somebody([&] { rig.drain(std::chrono::milliseconds(50)); });
    EXPECT_EQ(rig.texts(), (lines{"b", "a", "c"}));
    EXPECT_FALSE(rig.has_said("disappeared"));
    EXPECT_FALSE(rig.has_said("removed or truncated"));
}

TEST_F(file_source, unreadable_files_are_a_problem_until_they_are_read_or_removed) {
    const auto named = rig.path("named");
    fs::create_directories(named);
    fs::create_directories(rig.path("matched"));
    write_file(log, "a\n");
    write_file(rig.path("other.log"), "b\n");
    rig.set("paths", lines{rig.path("**/*.log").string(), rig.path("named/*.log").string()});
    for (const auto& each : {named, rig.path("matched"), log, rig.path("other.log")})
        fs::permissions(each, fs::perms::none);
    const auto expect_problem = [&](const std::string& wanted) {
        const other_user somebody;
        EXPECT_EQ(rig.await_problem(wanted), wanted);
    };
    rig.set("rescan", 50);
    ASSERT_TRUE(rig.start());
    expect_problem("cannot list " + named.string() +
                   ": Permission denied; 2 more files cannot be read");
    fs::permissions(named, fs::perms::all);
    fs::remove(rig.path("other.log"));
    expect_problem("cannot open " + log.string() + ": Permission denied");
    fs::permissions(log, fs::perms::all);
    expect_problem("");
    EXPECT_EQ(rig.texts(), lines{"a"});
    fs::permissions(rig.path("matched"), fs::perms::all);
}

TEST_F(file_source, a_damaged_compressed_file_gives_what_is_whole_and_is_told) {
    rig.set("paths", lines{rig.path("*").string()});
    auto bytes = gzipped("whole\nlines\n") + gzipped(std::string(10'000, 'x') + "\n");
    bytes[bytes.size() - 12] ^= 0x55;
    bytes[bytes.size() - 2] ^= 0x55;
    write_file(rig.path("a.gz"), bytes);
    run();
    rig.drain(std::chrono::milliseconds(80));
    ASSERT_GE(rig.texts().size(), 2U);
    EXPECT_EQ(rig.texts()[1], "lines");
    EXPECT_TRUE(std::ranges::any_of(rig.log(), [](const std::string& line) {
        return line.find("damaged") != std::string::npos;
    }));
}

TEST_F(file_source, a_truncated_compressed_file_is_a_problem_until_it_is_complete) {
    const auto path = rig.path("a.gz");
    rig.set("paths", lines{path.string()});
    const auto last = gzipped("last\n");
    write_file(path, gzipped("first\n") + last.substr(0, 11));
    make_older(path, 100);
    run();
    const auto problem = path.string() +
                         " ends within its compressed data, so its last lines are missing; "
                         "replace, remove or exclude it";
    EXPECT_EQ(rig.await_problem(problem), problem);
    append(path, last.substr(11));
    ASSERT_TRUE(rig.wait_for(2));
    EXPECT_EQ(rig.texts(), (lines{"first", "last"}));
    EXPECT_EQ(rig.await_problem(""), "");
}

TEST_F(file_source, reading_from_the_end_is_for_files_of_the_very_first_start) {
    rig.set("read_from", "end");
    write_file(log, "before\nhalf");
    run();
    EXPECT_TRUE(rig.texts().empty());
    append(log, " whole\nafter\n");
    ASSERT_TRUE(rig.wait_for(2));
    EXPECT_EQ(rig.texts(), (lines{"half whole", "after"}));
    rig.crash();
    write_file(rig.path("later.log"), "later\n");
    append(log, "x\n");
    run();
    EXPECT_EQ(rig.texts().size(), 4U);
}

TEST_F(file_source, reading_from_the_end_of_nothing_reads_what_comes) {
    rig.set("read_from", "end");
    run();
    write_file(log, "first\n");
    ASSERT_TRUE(rig.wait_for(1));
}

TEST_F(file_source, the_first_poll_gives_positions_before_anything_is_read) {
    write_file(log, "first\n");
    ASSERT_TRUE(rig.start());
    rig.poll(std::chrono::milliseconds(0));
    rig.commit();
    // It is rotated before a line of it was durable: from the first commit on it is known.
    rig.crash();
    fs::rename(log, log.string() + ".1");
    write_file(log, "second\n");
    run();
    EXPECT_EQ(rig.texts(), (lines{"first", "second"}));
}

TEST_F(file_source, rotated_files_that_were_there_before_are_not_read) {
    write_file(rig.path("app.log.1"), "ancient\n");
    make_older(rig.path("app.log.1"), 60);
    write_file(log, "a\n");
    run();
    rig.crash();
    fs::rename(rig.path("app.log.1"), rig.path("app.log.2"));
    fs::rename(log, rig.path("app.log.1"));
    write_file(log, "b\n");
    run();
    gzip(rig.path("app.log.2"));
    rig.drain();
    EXPECT_EQ(rig.texts(), (lines{"a", "b"}));
}

TEST_F(file_source, files_that_are_too_old_wait_until_they_are_written) {
    rig.set("ignore_older", 30'000);
    write_file(log, "old\n");
    make_older(log, 60);
    run();
    EXPECT_TRUE(rig.texts().empty());
    append(log, "young\n");
    ASSERT_TRUE(rig.wait_for(2));
}

TEST_F(file_source, thousands_of_files_with_few_descriptors) {
    rig.set("open_files_max", 16);
    constexpr int count = 3000;
    for (int each = 0; each < count; ++each)
        write_file(rig.path(std::to_string(each) + ".log"),
                   "same head\n" + std::to_string(each) + "\n");
    ASSERT_TRUE(rig.start());
    ASSERT_TRUE(rig.wait_for(2UZ * count));
    for (int each = 0; each < count; ++each)
        append(rig.path(std::to_string(each) + ".log"), std::to_string(count + each) + "\n");
    ASSERT_TRUE(rig.wait_for(3UZ * count));
    rig.drain(std::chrono::milliseconds(1100));
    EXPECT_LE(rig.metric("weir_file_source_open_files"), 16);
    auto got = rig.texts();
    std::erase(got, "same head");
    std::ranges::sort(got);
    EXPECT_TRUE(std::ranges::unique(got).empty());
    EXPECT_EQ(got.size(), 2U * count);
    run();
    EXPECT_EQ(rig.records().size(), 3U * count);
}

TEST_F(file_source, a_file_is_followed_to_an_unrelated_name) {
    rig.set("paths", lines{log});
    write_file(log, "a\n");
    write_file(rig.path("other.log"), "not asked for\n");
    run();
    rig.crash();
    append(log, "b\n");
    fs::rename(log, rig.path("kept"));
    run();
    fs::rename(rig.path("kept"), rig.path("moved"));
    rig.drain();
    append(rig.path("moved"), "c\n");
    ASSERT_TRUE(rig.wait_for(3));
    EXPECT_EQ(rig.texts(), (lines{"a", "b", "c"}));
}

std::set<std::string> noticed_names(connectors::file::watcher& watcher) {
    std::set<std::string> out;
    watcher.drain([&](const auto& each) { out.emplace(each.overflow ? "overflow" : each.name); });
    return out;
}

TEST_F(file_source, watchers_of_one_directory_get_their_own_notices) {
    using names = std::set<std::string>;
    const auto watching = [&](std::string_view prefix) {
        auto made = std::make_unique<connectors::file::watcher>();
        connectors::file::name_filter filter;
        filter.add(prefix);
        made->set_filter(filter);
        EXPECT_GE(made->watch(log.parent_path(), true), 0);
        return made;
    };
    const auto narrow = watching("app");
    auto wide = watching("");
    write_file(log, "a\n");
    write_file(rig.path("other"), "a\n");
    EXPECT_EQ(noticed_names(*narrow), names{"app.log"});
    EXPECT_EQ(noticed_names(*wide), (names{"app.log", "other"}));
    // A watcher that falls behind loses notices, and the other one does not.
    for (int index = 0; index < 1200; ++index)
        append(rig.path(std::string(240 + index % 2, 'x')), "a");
    EXPECT_EQ(noticed_names(*narrow), names());
    EXPECT_TRUE(noticed_names(*wide).contains("overflow"));
    wide.reset();
    append(log, "b\n");
    EXPECT_EQ(noticed_names(*narrow), names{"app.log"});
}

TEST_F(file_source, a_deleted_file_is_read_to_its_end_and_let_go) {
    std::string text;
    for (int each = 0; each < 50'000; ++each)
        text += std::to_string(each) + "\n";
    write_file(log, text);
    ASSERT_TRUE(rig.start());
    rig.poll(std::chrono::milliseconds(50));
    rig.poll(std::chrono::milliseconds(50));
    fs::remove(log);
    ASSERT_TRUE(rig.wait_for(50'000));
    rig.drain(std::chrono::milliseconds(1200));
    EXPECT_EQ(rig.metric("weir_file_source_open_files"), 0);
}

TEST_F(file_source, an_append_is_noticed_at_once_and_a_stop_ends_a_poll) {
    write_file(log, "a\n");
    run();
    std::thread writer([&] { append(log, "b\n"); });
    const auto begin = std::chrono::steady_clock::now();
    rig.poll(std::chrono::hours(1));
    rig.commit();
    EXPECT_SPEED(std::chrono::steady_clock::now() - begin, std::chrono::seconds(5));
    writer.join();
    EXPECT_EQ(rig.texts().size(), 2U);
    std::thread stopper([&] { rig.request_stop(); });
    rig.poll(std::chrono::hours(1));
    stopper.join();
    EXPECT_SPEED(std::chrono::steady_clock::now() - begin, std::chrono::seconds(8));
}

TEST_F(file_source, an_edited_position_is_where_reading_goes_on) {
    write_file(log, "a\nb\nc\n");
    run();
    for (auto& [partition, offset] : rig.positions()) {
        const auto at = offset.find("\"position\":6");
        if (at == std::string::npos) continue;
        const auto inode = offset.find("\"device\"");
        offset = offset.substr(0, at) + "\"position\":2," +
                 offset.substr(inode, offset.find(",\"head_length\"") - inode) + "}";
    }
    run();
    EXPECT_EQ(rig.texts(), (lines{"a", "b", "c", "b", "c"}));
}

TEST_F(file_source, positions_of_a_later_release_are_refused) {
    write_file(log, "a\n");
    run();
    ASSERT_FALSE(rig.positions().empty());
    for (auto& [partition, offset] : rig.positions())
        offset.insert(1, "\"version\":2,");
    EXPECT_FALSE(rig.start());
    EXPECT_NE(rig.error().find("its format has version 2,"), std::string::npos) << rig.error();
}

TEST_F(file_source, a_file_keeps_its_position_while_paths_leaves_it_out) {
    const auto other = rig.path("other/b.log");
    fs::create_directories(other.parent_path());
    write_file(log, "a\n");
    write_file(other, "b\n");
    rig.set("rescan", 10);
    for (const auto& each : {log, other, log}) {
        rig.set("paths", std::vector{each.string()});
        rig.set("forget_after", each == other ? 0 : 3'600'000);
        run();
        rig.drain(std::chrono::milliseconds(100));
        rig.crash();
    }
    EXPECT_EQ(rig.texts(), (lines{"a", "b"})) << testing::PrintToString(rig.log());
}

TEST_F(file_source, positions_of_another_connector_are_refused) {
    rig.positions()["{\"x\":1}"] = "{\"y\":2}";
    EXPECT_FALSE(rig.start());
    EXPECT_FALSE(rig.error().empty());
}

}  // namespace
}  // namespace weir::test
