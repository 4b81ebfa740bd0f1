// Goal: a reload changes what is another, and tells it without secrets. Method: pairs of pipelines
// as texts, and the lines of their difference.
#include "connect/pipeline/difference.hpp"

#include <gmock/gmock.h>

#include "tests/unit/connect/pipeline/reading.hpp"

namespace weir::connect::pipeline {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

difference between(const std::string& before, const std::string& now) {
    const auto left = read_texts({before});
    const auto right = read_texts({now});
    EXPECT_THAT(texts_of(left.errors), IsEmpty());
    EXPECT_THAT(texts_of(right.errors), IsEmpty());
    return difference_of(left.result, right.result);
}

std::vector<std::string> lines_of(const difference& of) {
    std::vector<std::string> out;
    out.reserve(of.components.size());
    for (const auto& each : of.components)
        out.push_back(each.text());
    return out;
}

const std::string source = "[source.a]\ntype = \"ticks\"\ntopic = \"t\"\n";
const std::string sink = "[sink.b]\ntype = \"swallow\"\nfrom = \"t\"\nurl = \"u\"\n";

TEST(difference, nothing_changes_when_only_places_and_spellings_do) {
    const auto found =
        between(source + "pause = \"1s\"\n", "\n\n" + source + "pause = \"1000ms\"\n");
    EXPECT_TRUE(found.nothing());
    EXPECT_THAT(lines_of(found), ElementsAre("= source.a"));
}

std::string named(const std::string& name, const std::string& was = "") {
    const auto option = was.empty() ? was : "was = '" + was + "'\n";
    return "[sink." + name + "]\ntype = 'swallow'\nfrom = 't'\nurl = 'u'\n" + option;
}

TEST(difference, a_component_with_was_continues_the_one_of_that_name) {
    EXPECT_THAT(lines_of(between(named("a"), named("b"))), ElementsAre("- sink.a", "+ sink.b"));
    EXPECT_THAT(lines_of(between(named("a"), named("b", "a"))),
                ElementsAre("~ sink.b: name: a -> b; was: - -> a"));
    EXPECT_THAT(lines_of(between(named("b", "a"), named("c", "a"))),
                ElementsAre("~ sink.c: name: b -> c"));
    EXPECT_THAT(lines_of(between(named("b", "a"), named("a"))),
                ElementsAre("~ sink.a: name: b -> a; was: a -> -"));
    EXPECT_TRUE(between(named("a"), named("a", "a")).nothing());
}

TEST(difference, a_renamed_component_must_keep_its_first_name) {
    const auto is_refused = [](const std::string& now) {
        return !check_former_name("a", read_texts({now}).result.components.at(0)).empty();
    };
    EXPECT_TRUE(is_refused(named("b")));
    EXPECT_TRUE(is_refused(named("c", "b")));
    EXPECT_FALSE(is_refused(named("c", "a")));
    EXPECT_FALSE(is_refused(named("a")));
    EXPECT_TRUE(is_refused(named("b", "aa")));
}

TEST(difference, lists_the_options_of_a_stateful_transform) {
    const std::string view = "[transform.v]\nsql = 'SELECT count(*) FROM t'\n";
    const std::string options =
        "emit = 'final'\ngrace = '1m'\nidle = '0s'\nlate = 'l'\non_gap = 'accept'\n"
        "state_max = '1KiB'\n";
    EXPECT_THAT(lines_of(between(view, view + options)),
                ElementsAre("~ transform.v: emit: changes -> final; grace: 10000ms -> 60000ms; "
                            "idle: 10000ms -> 0ms; late: - -> l; on_gap: refuse -> accept; "
                            "state_max: 17179869184 -> 1024"));
}

TEST(difference, components_come_and_go) {
    EXPECT_THAT(lines_of(between(source, source + sink)), ElementsAre("= source.a", "+ sink.b"));
    EXPECT_THAT(lines_of(between(source + sink, source)), ElementsAre("- sink.b", "= source.a"));
}

TEST(difference, changed_keys_are_told_with_both_values) {
    EXPECT_THAT(lines_of(between(source + "rate = 1\n", source + "rate = 2\ndlq = \"x\"\n")),
                ElementsAre("~ source.a: dlq: - -> x; rate: 1 -> 2; tolerance: none -> all"));
}

TEST(difference, secrets_are_not_told) {
    const auto found = between(source + "token = \"first-secret\"\nword = \"${env:SECRET}\"\n",
                               source + "token = \"other-secret\"\nword = \"w\"\n");
    EXPECT_THAT(lines_of(found), ElementsAre("~ source.a: token: **** (changed); word: "
                                             "${env:SECRET} -> w"));
}

TEST(difference, steps_are_told_by_their_types) {
    const auto found =
        between(source + "smt = [ { type = \"A\", x = \"${env:SECRET}\" } ]\n",
                source + "smt = [ { type = \"A\", x = \"1\" }, { type = \"B\" } ]\n");
    EXPECT_THAT(lines_of(found), ElementsAre("~ source.a: smt: [A] -> [A, B]"));
}

TEST(difference, the_node_and_its_broker_need_a_restart) {
    const auto found = between("[node]\nhttp = \"127.0.0.1:1\"\n[broker]\nshards = 1\n" + source,
                               "[node]\nhttp = \"127.0.0.1:2\"\n[broker]\nshards = 2\n" + source);
    EXPECT_THAT(found.needs_restart, ElementsAre("node.http", "broker.weir.shards"));
    EXPECT_FALSE(found.nothing());
}

}  // namespace
}  // namespace weir::connect::pipeline
