// Goal: a log behind symbolic links loses and repeats no line when its target is rotated or the
// link is changed.
// Method: real files, changed once under a running source and once while it is stopped. The rescan
// is too rare to help.
#include <gtest/gtest.h>

#include "tests/unit/connectors/file/source_rig.hpp"

namespace weir::test {
namespace {

namespace fs = std::filesystem;
using lines = std::vector<std::string>;

class links : public testing::TestWithParam<bool> {
  protected:
    links() {
        for (const auto* name : {"containers", "pods", "other"})
            fs::create_directories(rig.path(name));
        rig.set("paths", lines{rig.path("containers/*.log").string()});
        rig.set("rescan", 3'600'000);
        write_file(target, "a\n");
    }
    void point(const fs::path& to, const fs::path& from) const {
        fs::create_symlink(to, rig.path("next"));
        fs::rename(rig.path("next"), from);
    }
    void start() {
        ASSERT_TRUE(rig.start()) << rig.error();
        rig.drain();
    }
    void begin() {
        start();
        if (GetParam()) rig.crash();
    }
    void expect(const lines& wanted) {
        if (GetParam()) start();
        rig.wait_for(wanted.size());
        rig.drain();
        EXPECT_EQ(rig.texts(), wanted) << testing::PrintToString(rig.log());
        start();
        EXPECT_EQ(rig.texts(), wanted) << "after one more start";
    }
    // Appends a last line, renames the target and creates it again.
    fs::path rotate(const std::string& last, const std::string& suffix, const std::string& first) {
        append(target, last);
        fs::rename(target, target.string() + suffix);
        write_file(target, first);
        return target.string() + suffix;
    }

    source_rig rig{"links"};
    fs::path link = rig.path("containers/app.log");
    fs::path target = rig.path("pods/0.log");
};

TEST_P(links, a_target_is_rotated_twice_and_compressed) {
    point(target, link);
    begin();
    gzip(rotate("b\n", ".20260101-090000", "c\n"));
    rotate("d\n", ".20260101-100000", "e\n");
    expect({"a", "b", "c", "d", "e"});
}

TEST_P(links, a_chain_of_relative_links_leads_to_a_target_with_counters) {
    target = rig.path("other/123456-json.log");
    write_file(target, "a\n");
    point("../other/123456-json.log", rig.path("pods/0.log"));
    point("../pods/0.log", link);
    start();
    const auto first = rotate("b\n", ".1", "c\n");
    ASSERT_TRUE(rig.wait_for(3));
    begin();
    fs::rename(first, target.string() + ".2");
    gzip(target.string() + ".2");
    rotate("d\n", ".1", "e\n");
    expect({"a", "b", "c", "d", "e"});
}

TEST_P(links, a_target_is_copied_and_truncated) {
    point(target, link);
    begin();
    append(target, "b\n");
    copytruncate(target, rig.path("pods/0.log.1"));
    append(target, "c\n");
    expect({"a", "b", "c"});
}

TEST_P(links, a_link_leads_nowhere_until_the_target_is_created_again) {
    point(target, link);
    begin();
    append(target, "b\n");
    fs::rename(target, rig.path("pods/0.log.1"));
    expect({"a", "b"});
    write_file(target, "c\n");
    expect({"a", "b", "c"});
}

TEST_P(links, a_link_is_pointed_to_another_directory_and_then_removed) {
    point(target, link);
    begin();
    append(target, "b\n");
    gzip(target);
    write_file(rig.path("other/1.log"), "c\n");
    point(rig.path("other/1.log"), link);
    expect({"a", "b", "c"});
    begin();
    append(rig.path("other/1.log"), "d\n");
    fs::remove(link);
    expect({"a", "b", "c", "d"});
}

TEST_P(links, the_days_between_two_dated_targets_are_read) {
    const auto day = [&](const std::string& name, const std::string& text) {
        write_file(rig.path("pods/" + name), text);
        return rig.path("pods/" + name);
    };
    const auto first = day("web-1-20260101.log", "a\n");
    point(first, link);
    begin();
    append(first, "b\n");
    point(day("web-1-20260102.log", "c\n"), link);
    day("web-2-20260102.log", "another log\n");
    point(day("web-1-20260103.log", "d\n"), link);
    expect({"a", "b", "c", "d"});
}

TEST_P(links, a_link_to_a_directory_is_pointed_elsewhere) {
    rig.set("paths", lines{rig.path("current/0.log").string()});
    rig.set("rescan", 20);
    point("pods", rig.path("current"));
    begin();
    append(target, "b\n");
    write_file(rig.path("other/0.log"), "c\n");
    point("other", rig.path("current"));
    expect({"a", "b", "c"});
}

TEST_P(links, a_file_that_was_read_before_its_link_came_is_read_once) {
    rig.set("paths", lines{rig.path("*/*.log").string()});
    start();
    point(target, link);
    rig.drain();
    begin();
    gzip(rotate("b\n", ".1", "c\n"));
    expect({"a", "b", "c"});
}

// It has no target in its positions, and none of the rotated files that it has read.
TEST_P(links, what_an_earlier_release_read_is_not_read_again) {
    point(target, link);
    start();
    write_file(rig.path("pods/0.log.20260101"), "read before\n");
    make_older(rig.path("pods/0.log.20260101"), 60);
    auto& stored = rig.positions();
    ASSERT_EQ(stored.erase(R"json({"paths":"(link targets)"})json"), 1U);
    for (auto& [partition, offset] : stored) {
        const auto at = offset.find("\"target\"");
        if (at != offset.npos) offset.erase(at, offset.find("\"position\"") - at);
        if (partition.contains("paths")) offset = R"({"since_ns":"1"})";
    }
    begin();
    rotate("b\n", ".20260102", "c\n");
    expect({"a", "b", "c"});
}

TEST_P(links, a_target_that_is_gone_without_a_copy_is_reported) {
    point(target, link);
    begin();
    append(target, "b\n");
    fs::rename(target, rig.path("other/elsewhere"));
    write_file(target, "c\n");
    expect(GetParam() ? lines{"a", "c"} : lines{"a", "b", "c"});
    EXPECT_EQ(rig.has_said("any lines after offset 2 are lost"), GetParam());
}

INSTANTIATE_TEST_SUITE_P(source, links, testing::Bool(),
                         [](const auto& each) { return each.param ? "down" : "online"; });

}  // namespace
}  // namespace weir::test
