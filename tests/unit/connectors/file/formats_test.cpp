// Goal: lines in other encodings, lines that are JSON objects and what container runtimes write
// become the records that people expect, also over restarts and rotations in the middle of them.
// Method: real files in a directory of the test; the source through the plugin ABI.
#include <gtest/gtest.h>

#include "tests/unit/connectors/file/source_rig.hpp"

namespace weir::test {
namespace {

using lines = std::vector<std::string>;
using namespace std::chrono_literals;

constexpr std::int64_t noon_ms = 1'767'268'800'000;  // 2026-01-01T12:00:00Z

std::string utf16(const std::string& ascii) {
    std::string out;
    for (const auto each : ascii)
        out.append({each, '\0'});
    return out;
}
// A line of each runtime, `second` after noon.
std::string docker(const std::string& escaped, const std::string& stream = "stdout",
                   int second = 0) {
    return "{\"log\":\"" + escaped + "\",\"stream\":\"" + stream +
           "\",\"time\":\"2026-01-01T12:00:0" + std::to_string(second) + ".000000001Z\"}\n";
}
std::string cri(const std::string& text, const std::string& stream = "stdout", char tag = 'F',
                int second = 0) {
    return "2026-01-01T12:00:0" + std::to_string(second) + ".000000001Z " + stream + " " + tag +
           " " + text + "\n";
}

struct formats : testing::Test {
    source_rig rig{"formats"};
    std::filesystem::path log = rig.path("app.log");

    void run(const std::string& content) {
        write_file(log, content);
        start();
    }
    void start() {
        ASSERT_TRUE(rig.start()) << rig.error();
        rig.drain();
    }
    void with_fields() { rig.set("fields", lines{"path"}); }
};

TEST_F(formats, a_byte_order_mark_is_no_text_and_says_the_encoding) {
    run("\xef\xbb\xbf");
    append(log, "a\n\xef\xbb\xbfz\n");
    rig.drain();
    EXPECT_EQ(rig.texts(), (lines{"a", "\xef\xbb\xbfz"}));
    write_file(rig.path("wide.log"), "\xff\xfe" + utf16("a\r\nb\n"));
    ASSERT_TRUE(rig.wait_for(4));
    EXPECT_EQ(rig.records()[2].text, "a");
    EXPECT_EQ(rig.records()[3].text, "b");
}

TEST_F(formats, a_wide_file_goes_on_after_a_restart_and_a_rotation) {
    run("\xff\xfe" + utf16("one\ntwo"));
    EXPECT_EQ(rig.texts(), lines{"one"});
    rig.crash();
    append(log, utf16(" and\nthree\n") + "\n");  // half a character at the end
    start();
    EXPECT_EQ(rig.texts(), (lines{"one", "two and", "three"}));
    append(log, std::string("\0", 1) + utf16("four\n"));
    copytruncate(log, rig.path("app.log.1"));
    append(log, utf16("five\n"));
    ASSERT_TRUE(rig.wait_for(6));
    EXPECT_EQ(rig.texts(), (lines{"one", "two and", "three", "", "four", "five"}));
    rig.crash();
    gzip(rig.path("app.log.1"));
    append(log, utf16("six\n"));
    start();
    EXPECT_EQ(rig.texts().back(), "six");
}

TEST_F(formats, an_encoding_is_that_of_files_without_a_mark) {
    rig.set("encoding", "windows-1252");
    rig.set("max_line_bytes", 16);
    run("caf\xe9\n" + std::string(16, '\xe9') + "\n");
    EXPECT_EQ(rig.texts(), (lines{"café", "éééééééé"}));
    EXPECT_EQ(rig.metric("weir_file_source_long_lines_total"), 1);
    rig.set("encoding", "klingon");
    EXPECT_FALSE(rig.start());
    EXPECT_NE(rig.error().find("encoding: \"klingon\""), std::string::npos) << rig.error();
}

TEST_F(formats, events_of_wide_lines_are_joined_by_their_text) {
    rig.set("multiline.start", "^\\d");
    rig.set("multiline.timeout", 20);
    run("\xff\xfe" + utf16("1 a\n b\n2 c\n"));
    ASSERT_TRUE(rig.wait_for(2));
    EXPECT_EQ(rig.texts(), (lines{"1 a\n b", "2 c"}));
}

TEST_F(formats, members_of_json_stand_beside_the_fields) {
    with_fields();
    run("{\"level\":\"info\",\"time\":\"2026-01-01T12:00:00Z\",\"path\":\"/\"}\n"
        "{\"a\":\"caf\xe9\"}\ntext\n{}\n");
    ASSERT_EQ(rig.records().size(), 4U);
    const auto path = "\"path\":\"" + log.string() + "\"}";
    EXPECT_EQ(rig.texts(), (lines{"{\"level\":\"info\",\"time\":\"2026-01-01T12:00:00Z\"," + path,
                                  "{\"a\":\"caf\xef\xbf\xbd\"," + path, "text", "{" + path}));
    EXPECT_EQ(rig.records()[0].time_ms, noon_ms);
    EXPECT_EQ(rig.records()[1].time_ms, -1);
    EXPECT_EQ(rig.records()[2].fields.at("path"), log.string());
}

TEST_F(formats, json_is_text_without_fields_and_where_they_are_headers) {
    const std::string line = R"({"time":1767268800})";
    run(line + "\n");
    EXPECT_EQ(rig.records()[0].text, line);
    EXPECT_EQ(rig.records()[0].time_ms, -1);
    rig.positions().clear();
    with_fields();
    rig.set("into", "headers");
    start();
    EXPECT_EQ(rig.records()[1].text, line);
    EXPECT_EQ(rig.records()[1].time_ms, noon_ms);
    rig.positions().clear();
    rig.set("into", "value");
    rig.set("format", "text");
    start();
    EXPECT_EQ(rig.records()[2].text, line);
    EXPECT_EQ(rig.records()[2].fields.size(), 1U);
}

TEST_F(formats, a_time_from_the_future_is_none) {
    with_fields();
    run("{\"time\":\"2999-01-01T12:00:00Z\"}\n");
    EXPECT_EQ(rig.records()[0].time_ms, -1);
}

TEST_F(formats, parts_of_a_container_s_line_are_joined_in_its_form) {
    run(docker("whole\\n") + docker("a \\\"") + docker("b\\n", "stderr") + docker("c\\\\n") +
        docker("d\\n", "stdout", 1));
    ASSERT_EQ(rig.records().size(), 3U);
    EXPECT_EQ(rig.texts()[0] + "\n", docker("whole\\n"));
    EXPECT_EQ(rig.texts()[1] + "\n", docker("b\\n", "stderr"));
    EXPECT_EQ(rig.texts()[2] + "\n", docker("a \\\"c\\\\nd\\n"));
}

TEST_F(formats, docker_s_lines_may_have_blanks_between_their_members) {
    const std::string end = R"(", "stream": "stdout", "time": "2026-01-01T12:00:00.5Z" })";
    run(R"({ "log" : "a )" + end + "\n" + R"({"log": "b\n)" + end + "\n");
    EXPECT_EQ(rig.texts(), lines{R"({ "log" : "a b\n)" + end});
    rig.positions().clear();
    with_fields();
    start();
    ASSERT_EQ(rig.records().size(), 2U);
    EXPECT_EQ(rig.records()[1].text, "a b");
    EXPECT_EQ(rig.records()[1].fields.at("stream"), "stdout");
}

TEST_F(formats, with_fields_a_container_s_line_is_its_text) {
    with_fields();
    run(docker("a\\tb") + docker("c\\n") + docker("{\\\"level\\\":1}\\n", "stderr"));
    write_file(rig.path("cri.log"), cri("a ", "stderr", 'P') + cri("b", "stderr") + cri("") +
                                        "2026-01-01T12:00:00Z stdout F:x c\nno line of one\n");
    ASSERT_TRUE(rig.wait_for(6));
    const auto& all = rig.records();
    EXPECT_EQ(all[0].text, "a\tbc");
    EXPECT_EQ(all[0].fields.at("stream"), "stdout");
    EXPECT_EQ(all[0].time_ms, noon_ms);
    EXPECT_EQ(all[1].text, "{\"level\":1,\"path\":\"" + log.string() + "\",\"stream\":\"stderr\"}");
    EXPECT_EQ(all[2].text, "a b");
    EXPECT_EQ(all[2].fields.at("stream"), "stderr");
    EXPECT_EQ(all[3].text, "");
    EXPECT_EQ(all[4].text, "c");
    EXPECT_EQ(all[5].text, "no line of one");
}

// Both streams write events of several lines, and each record is one, whenever the source is
// stopped: the stream that is ahead is not given twice.
TEST_F(formats, events_of_two_streams_are_joined_and_given_once) {
    with_fields();
    rig.set("multiline.start", "^!");
    rig.set("multiline.timeout", 2000);
    std::string content;
    const auto step = [&](const std::string& text) {
        content += text;
        write_file(log, content);
        start();
        rig.crash();
    };
    step(cri("!1") + cri("!a", "stderr") + cri(" 2", "stdout", 'P'));
    step(cri("+") + cri(" b", "stderr"));
    step(cri("!3"));
    step(cri(" c", "stderr") + cri(" 4"));
    step(cri("!d", "stderr") + cri("!5"));
    step(cri("!6") + cri("!e", "stderr"));
    EXPECT_EQ(rig.texts(), (lines{"!1\n 2+", "!a\n b\n c", "!3\n 4", "!5", "!d"}));
    // A stream that says nothing more does not wait for its next event.
    step(cri("!7", "stdout", 'F', 9));
    EXPECT_EQ(rig.texts().size(), 7U);
}

TEST_F(formats, a_container_s_line_is_cut_and_its_other_parts_are_skipped) {
    rig.set("max_line_bytes", 100);
    const std::string part(60, 'x');
    run(cri(part, "stdout", 'P') + cri(part, "stdout", 'P') + cri("y", "stderr"));
    rig.crash();
    append(log, cri(part, "stdout", 'P') + cri(part) + cri("z"));
    start();
    ASSERT_EQ(rig.records().size(), 3U);
    EXPECT_TRUE(rig.texts()[0].ends_with(std::string(100, 'x'))) << rig.texts()[0];
    EXPECT_TRUE(rig.texts()[1].ends_with(" y"));
    EXPECT_TRUE(rig.texts()[2].ends_with(" z"));
}

TEST_F(formats, a_part_without_its_end_is_given_when_the_file_is_silent) {
    rig.set("multiline.timeout", 20);
    run(cri("a", "stdout", 'P'));
    ASSERT_TRUE(rig.wait_for(1));
    EXPECT_TRUE(rig.texts()[0].ends_with(" stdout P a"));
    EXPECT_TRUE(rig.has_said("before its end was written"));
}

TEST_F(formats, a_time_before_1970_is_none) {
    with_fields();
    run("{\"time\":\"1969-12-31T23:59:50Z\"}\n");
    EXPECT_EQ(rig.records()[0].time_ms, -1);
}

TEST_F(formats, broken_lines_of_a_container_are_records_of_their_own) {
    with_fields();
    run("\nof a line\n" + cri("a", "stdout", 'P') + cri("b") + cri("c", "stdout", 'P') + "2026\n");
    EXPECT_EQ(rig.texts(), (lines{"", "of a line", "ab", "c", "2026"}));
}

TEST_F(formats, a_part_without_its_end_does_not_hold_up_the_other_stream) {
    rig.set("multiline.timeout", 60'000);
    run(cri("a", "stdout", 'P') + cri("b", "stderr"));
    start();
    EXPECT_EQ(rig.records().size(), 1U);
    for (int each = 0; each < 60; ++each)
        append(log, cri(std::string(100'000, 'x'), "stderr"));
    EXPECT_TRUE(rig.wait_for(62));
}

struct torn_log {
    std::string start_pattern;
    lines generations;
    lines records;
};

// The source is restarted never, after each rotation, or after each compression.
TEST(formats_and_rotation, a_line_or_event_continues_in_the_next_generations) {
    const auto part = [](const std::string& text) { return cri(text, "stdout", 'P'); };
    const torn_log logs[] = {
        {"", {cri("a") + part("b"), cri("c") + cri("d")}, {"a", "bc", "d"}},
        {"", {docker("a"), docker("b"), docker("c\\n")}, {"abc"}},
        {"", {part("a"), cri("x", "stderr") + cri("b") + cri("c")}, {"ab", "x", "c"}},
        {"",
         {part("a") + cri("x", "stderr", 'P'), cri("b") + cri("c"), cri("y", "stderr")},
         {"ab", "xy", "c"}},
        {"^!",
         {cri("!a") + part(" b"), cri("c") + cri(" d") + cri("!e") + cri("!")},
         {"!a\n bc\n d", "!e"}},
        {"^!", {"!a\n b\n", " c\n", " d\n!e\n", "!f\n!\n"}, {"!a\n b\n c\n d", "!e", "!f"}},
        {"^!", {"header\n!a\n", "header\n!b\n!\n"}, {"header", "!a", "header", "!b"}},
    };
    for (const auto& each : logs) {
        for (const std::string_view restarts : {"never", "after", "compressed"}) {
            SCOPED_TRACE(each.records.front() + ", " + std::string(restarts));
            source_rig rig("torn");
            rig.set("fields", lines{"path"});
            rig.set("multiline.start", each.start_pattern);
            rig.set("multiline.timeout", 60'000);
            rig.set("rotate_wait", 1);
            const auto log = rig.path("app.log");
            int day = 20260100;
            for (const auto& content : each.generations) {
                const auto rotated = log.string() + "-" + std::to_string(day);
                const bool is_first = day++ == 20260100;
                if (!is_first) rename_file(log, rotated);
                if (!is_first && restarts == "compressed") gzip(rotated);
                write_file(log, content);
                if (is_first || restarts != "never") ASSERT_TRUE(rig.start());
                rig.drain(5ms);
            }
            rig.wait_for(each.records.size());
            ASSERT_TRUE(rig.start());
            rig.drain(5ms);
            EXPECT_EQ(rig.texts(), each.records);
        }
    }
}

TEST_F(formats, an_event_that_crosses_a_rotation_ends_after_the_timeout) {
    rig.set("multiline.start", "^!");
    rig.set("multiline.timeout", 60'000);
    run("!first\n!a\n");
    copytruncate(log, rig.path("app.log.1"));
    append(log, " b\n");
    rig.set("multiline.timeout", 10);
    start();
    ASSERT_TRUE(rig.wait_for(2));
    start();
    EXPECT_EQ(rig.texts(), (lines{"!first", "!a\n b"}));
}

}  // namespace
}  // namespace weir::test
