// Goal: the herder's core in the cases that its simulation (tests/sim/herder) does not reach.
// Method: the fixture herder_cores.
#include <gmock/gmock.h>

#include <algorithm>

#include "base/prng.hpp"
#include "connect/herder/core/placement.hpp"
#include "connect/herder/core/record_format.hpp"
#include "tests/unit/connect/herder/herder_cores.hpp"

namespace weir::connect::herder::core {
namespace {

TEST_F(herder_cores, stored_records_keep_their_format) {
    start("a", {in_file("f")});
    auto request = creation("x/y");
    request.target = target_state::stopped;
    ASSERT_TRUE(ask(request) && ask({.kind = restart, .name = "f"}));
    std::string text = "\n";
    for (const auto& each : configs)
        text += each.key + " " + *each.value + "\n";
    EXPECT_EQ(text + statuses.back().key + " " + *statuses.back().value,
              R"(
history/f {"version":1,"editions":[["source",""]],"modified_ms":0,"kind":"source"}
offer/a/f {"version":1,"kind":"source","type":"","tasks":1,"config":[],)"
              R"("file":"/etc/p.toml","checksum":"source"}
member/a {"version":1,"incarnation":"a","address":"a","present":true,"drained":false,"history":true}
assignment/f {"version":1,"tasks":[["a","a"]]}
balance {"version":1}
target/x/y {"version":1,"state":"STOPPED"}
connector/x/y {"version":1,"kind":"sink","type":"","tasks":1,"config":[["k","v"]]}
assignment/x/y {"version":1,"tasks":[["a","a"]]}
restart/f {"version":1,"counts":[1]}
report/a/f {"version":1,"performed":9,"tasks":[{"task":0,"state":"RUNNING","problem":"",)"
              R"("figures":""}]})");
}

TEST_F(herder_cores, each_mistake_has_its_code) {
    start("a");
    start("b", {in_file("f")});
    EXPECT_TRUE(ask(creation("c"))->is_created);
    EXPECT_EQ(refusal_of(creation("c")), errc::already_exists);
    EXPECT_EQ(refusal_of(pausing("missing")), errc::not_found);
    EXPECT_EQ(refusal_of({.kind = restart, .name = "c", .task = 1}), errc::task_not_found);
    EXPECT_EQ(refusal_of({.kind = restart, .name = "c", .task = -1}), errc::task_not_found);
    EXPECT_EQ(refusal_of({.kind = put, .name = "c", .expected_revision = 1}), errc::conflict);
    EXPECT_EQ(refusal_of({.kind = remove, .name = "f"}), errc::read_only);
    EXPECT_THAT(ask(creation("f")).error().message, HasSubstr("/etc/p.toml of another worker"));
    EXPECT_EQ(refusal_of(creation("a\nb")), errc::invalid);
    EXPECT_EQ(refusal_of(creation("d", tasks_max + 1)), errc::invalid);
    for (const auto& value : {std::string("\xff"), std::string(value_bytes_max, 'x')}) {
        auto request = creation("d");
        request.connector.config[0].second = value;
        EXPECT_EQ(refusal_of(request), errc::invalid);
    }
}

TEST_F(herder_cores, a_request_that_changes_nothing_writes_nothing) {
    start("a");
    auto request = creation("c");
    request.kind = put;
    ASSERT_TRUE(ask(request) && ask(pausing("c")));
    for (const auto& each : {request, pausing("c"), change{.kind = forget, .name = "c"},
                             change{.kind = restart, .name = "c", .only_failed = true}})
        EXPECT_TRUE(ask(each)->writes.empty());
}

TEST_F(herder_cores, a_lone_worker_pauses_without_a_topic_and_can_grow_into_a_cluster) {
    mode = group_mode::alone;
    auto& lone = start("a", {in_file("f")});
    lone.apply_unstored(lone.decide(pausing("f"))->writes.at(0));
    run();
    EXPECT_EQ(lone.last_order.target, target_state::paused);
    EXPECT_TRUE(configs.empty() && statuses.empty());
    ASSERT_TRUE(ask(pausing("f")) && ask(creation("c", 2)));
    kill_last();
    mode = group_mode::brokers;
    const auto& first = start("a", {in_file("f")});
    const auto& second = start("b");
    EXPECT_TRUE(first.owns("c", 0) && second.owns("c", 1));
    EXPECT_EQ(second.status_of("f")->state, "PAUSED");
}

TEST_F(herder_cores, a_file_replaces_a_connector_of_the_same_name) {
    const auto& first = start("a");
    ASSERT_TRUE(ask(creation("c")));
    const auto& second = start("b", {in_file("c")});
    EXPECT_TRUE(!first.owns("c", 0) && second.owns("c", 0));
    EXPECT_THAT(second.warnings, HasSubstr("replaces the connector that was made by REST"));
    EXPECT_TRUE(ask({.kind = remove, .name = "c"}));
    EXPECT_EQ(second.last_order.sequence, 1);
    EXPECT_EQ(refusal_of({.kind = remove, .name = "c"}), errc::read_only);
}

TEST_F(herder_cores, differing_files_are_reported) {
    const auto& first = start("a", {in_file("f"), in_file("g"), in_file("h")});
    start("b", {in_file("f"), in_file("g", "sink")});
    const auto status = first.status();
    EXPECT_EQ(status.cluster.differing, (texts{"g", "h"}));
    EXPECT_NE(status.cluster.members[0].checksum, status.cluster.members[1].checksum);
    EXPECT_THAT(status.problems.at(0), HasSubstr("g: the workers' files use this name"));
}

TEST_F(herder_cores, a_connector_runs_on_the_members_that_can_load_it) {
    auto& first = start("a");
    auto& second = start("b");
    ASSERT_TRUE(ask(creation("c", 2)));
    for (auto* refusing : {&second, &first}) {
        refusing->set_refused("c", true);
        run();
        EXPECT_TRUE(first.owns("c", 0) && first.owns("c", 1));
    }
    second.set_refused("c", false);
    run();
    EXPECT_TRUE(second.owns("c", 0) && second.owns("c", 1));
}

TEST_F(herder_cores, a_member_is_judged_by_its_own_session_timeout) {
    mode = group_mode::heartbeats;
    start("a");
    start_as({.mode = mode, .id = "b", .incarnation = "b", .session_timeout_ms = 200'000});
    const auto written = configs.size();
    run(300);
    EXPECT_EQ(configs.size(), written);
}

TEST_F(herder_cores, hazards_are_reported) {
    const auto& first = start("a", {in_file("f")});
    auto edited = in_file("f");
    edited.checksum = "masked";
    start_as({.mode = mode, .id = "b", .incarnation = "b", .converters = "x"},
             {edited, in_file("g")});
    EXPECT_THAT(first.hazards().at(0), HasSubstr("other converters"));
    kill_last();
    EXPECT_THAT(first.hazards().at(0), HasSubstr("f: it does not run"));
    EXPECT_THAT(first.hazards().at(1), HasSubstr("g: no running worker"));
    const auto& lone = start_as({.id = "c", .incarnation = "c"});
    EXPECT_TRUE(lone.hazards().empty());
    start("d");
    EXPECT_THAT(lone.hazards().at(0), HasSubstr("tasks run twice"));
}

TEST_F(herder_cores, an_absent_members_file_counts_for_an_hour_or_until_a_deletion) {
    const auto& first = start("a");
    start("b", {in_file("f"), in_file("g")});
    ASSERT_TRUE(ask(pausing("f")));
    kill_last();
    EXPECT_THAT(first.status_of("f")->trace, HasSubstr("no running worker"));
    ASSERT_TRUE(ask({.kind = remove, .name = "g"}));
    EXPECT_TRUE(!first.is_unused("f") && first.is_unused("g"));
    now += 3'600'000;
    run();
    EXPECT_TRUE(first.is_unused("f"));
    EXPECT_EQ(first.target_of("f"), target_state::paused);
    ASSERT_TRUE(ask({.kind = forget, .name = "f"}));
    EXPECT_EQ(first.target_of("f"), target_state::running);
}

TEST_F(herder_cores, absent_members_are_limited) {
    const auto& first = start("a");
    for (int count = 0; count < 70; ++count) {
        start("b" + std::to_string(count));
        kill_last();
    }
    EXPECT_EQ(first.status().cluster.members.size(), 65U);
}

TEST_F(herder_cores, labels_decide_while_a_node_of_an_earlier_release_offers_a_component) {
    auto& first = start("a", {in_file("f")});
    const auto& second = start("b", {in_file("f")});
    brokers.pinned = {{"f", "earlier"}};
    first.set_brokers(brokers);
    EXPECT_FALSE(first.owns("f", 0));
    EXPECT_EQ(refusal_of(pausing("f")), errc::conflict);
    EXPECT_FALSE(second.owns("f", 0));
    EXPECT_THAT(second.status_of("f")->trace, HasSubstr("earlier release"));
    for (const auto& pinned : {text_pairs{{"f", "b"}}, text_pairs{}}) {
        brokers.pinned = pinned;
        run();
        EXPECT_TRUE(!first.owns("f", 0) && second.owns("f", 0));
    }
}

TEST_F(herder_cores, of_two_processes_with_one_id_the_earlier_waits) {
    mode = group_mode::heartbeats;
    const auto& first = start("a", {in_file("f")});
    start_as({.mode = mode, .id = "a", .incarnation = "copy"}, {in_file("f")});
    const auto size = configs.size();
    run(200);
    EXPECT_EQ(configs.size(), size);
    EXPECT_THAT(first.warnings, HasSubstr("same id"));
    EXPECT_FALSE(first.owns("f", 0));
    kill_last();
    run(50);
    EXPECT_TRUE(first.owns("f", 0));
}

TEST_F(herder_cores, unreadable_records_affect_only_their_component) {
    const auto& first = start("a", {in_file("f"), in_file("g")});
    for (const auto* key : {"connector/c", "target/f", "assignment/g", "member/a", "offer/a/g", ""})
        configs.push_back({.key = key, .value = R"({"version":2,"password":"hunter2"})"});
    run();
    EXPECT_THAT(first.warnings, HasSubstr(R"("connector/c" in the config topic)"));
    EXPECT_FALSE(first.warnings.contains("hunter2"));
    EXPECT_EQ(first.status_of("c")->state, "FAILED");
    EXPECT_EQ(first.status_of("f")->state, "PAUSED");
    EXPECT_TRUE(first.owns("g", 0));
    ASSERT_TRUE(ask({.kind = remove, .name = "c"}));
    EXPECT_TRUE(first.status().problems.empty());
}

TEST_F(herder_cores, a_member_record_under_a_wrong_id_is_removed) {
    const auto& first = start("a");
    configs.push_back({.key = "member/wrong", .value = configs.front().value});
    ASSERT_TRUE(ask(creation("c", 2)));
    EXPECT_TRUE(first.owns("c", 0) && first.owns("c", 1));
}

TEST_F(herder_cores, the_files_components_survive_the_loss_of_the_config_topic) {
    auto& first = start("a", {in_file("f")});
    ASSERT_TRUE(ask(creation("c")));
    configs.clear();
    first.configs_read = 0;
    first.reset_config();
    EXPECT_TRUE(first.step(now).orders.empty());
    EXPECT_EQ(refusal_of(creation("d")), errc::unavailable);
    EXPECT_EQ(first.names(), texts{"f"});
    EXPECT_TRUE(first.owns("f", 0) && first.is_unused("c"));
}

TEST_F(herder_cores, a_log_level_reaches_only_the_running_members) {
    start("a");
    const auto& second = start("b");
    ASSERT_TRUE(ask({.kind = set_log_level, .name = "root", .level = "DEBUG"}));
    EXPECT_EQ(second.log_levels, (text_pairs{{"root", "DEBUG"}}));
    EXPECT_TRUE(start("c").log_levels.empty());
}

TEST_F(herder_cores, a_call_reaches_the_owner_once_and_its_record_is_deleted) {
    auto& owner = start("a", {in_file("f")});
    auto& other = start("b");
    EXPECT_FALSE(other.start_call("missing", ""));
    EXPECT_FALSE(other.start_call("f", std::string(value_bytes_max, 'x')));
    for (auto* caller : {&owner, &other}) {
        const auto id = caller->start_call("f", "request");
        run();
        statuses.push_back(statuses.back());
        run();
        EXPECT_EQ(owner.calls.back().body, "request");
        owner.answer_call({.id = owner.calls.back().id, .name = "f", .body = "answer"});
        run();
        EXPECT_EQ(caller->answers.at(0).id + caller->answers[0].body, *id + "answer");
    }
    EXPECT_EQ(owner.calls.size(), 2U);
    run(110);
    EXPECT_TRUE(statuses.back().key.starts_with("call/") && !statuses.back().value);
}

TEST_F(herder_cores, any_member_lists_and_resets_the_used_topics) {
    auto& owner = start("a", {in_file("f")});
    auto& other = start("b");
    for (int round = 0; round < 2; ++round) {
        owner.use_topic("f", "t");
        run();
        EXPECT_EQ(other.topics_of("f"), texts{"t"});
        other.reset_topics("f");
        run();
        EXPECT_TRUE(owner.topics_of("f").empty());
    }
}

TEST_F(herder_cores, figures_are_published_once_a_second) {
    auto& owner = start("a", {in_file("f")});
    const auto& other = start("b");
    const auto size = statuses.size();
    for (int count = 1; count <= 50; ++count) {
        owner.observe("f", 1, {{.state = task_state::running, .figures = std::to_string(count)}});
        run(1);
    }
    run();
    EXPECT_LE(statuses.size() - size, 11U);
    EXPECT_EQ(other.status_of("f")->tasks[0].figures, "50");
}

TEST(herder_lease, missing_heartbeats_are_reported_only_after_the_first_session) {
    herder_core member({.mode = group_mode::heartbeats, .id = "a", .incarnation = "a"});
    member.config_loaded();
    (void)member.step(50'000);
    EXPECT_THAT(member.status().cluster.problem, HasSubstr("until it has joined"));
    (void)member.step(60'000);
    EXPECT_THAT(member.status().cluster.problem, HasSubstr("heartbeats do not return"));
}

TEST(herder_records, a_report_with_long_problems_still_fits_a_record) {
    component_report report;
    for (std::int32_t task = 0; task < tasks_max; ++task)
        report.tasks.push_back({.task = task, .problem = std::string(1000, '"')});
    const auto read = read_report(write_report(report));
    ASSERT_TRUE(read);
    EXPECT_FALSE(read->tasks.at(tasks_max - 1).problem.empty());
}

TEST(herder_placement, a_joining_member_takes_its_share_and_nothing_else_moves) {
    base::prng random(1);
    for (int round = 0; round < 30; ++round) {
        std::vector<job> jobs(1 + random.below(200), job{.is_movable = true});
        for (std::int32_t joiner = 0; joiner < 7; ++joiner) {
            const auto before = jobs;
            for (auto& each : jobs)
                each.candidates.push_back({.member = joiner});
            std::vector<std::int32_t> loads(joiner + 1);
            place(jobs, loads);
            for (std::size_t index = 0; index < jobs.size(); ++index) {
                const auto member = jobs[index].members.at(0);
                ASSERT_TRUE(member == joiner || member == before[index].members.at(0));
                ++loads[member];
            }
            ASSERT_LE(std::ranges::max(loads) - std::ranges::min(loads), 1);
        }
    }
}

TEST(herder_placement, the_member_with_most_tasks_of_a_component_gives_first) {
    const auto placed = [](task_numbers members, const task_numbers& loads) {
        job spread{.members = std::move(members), .is_movable = true};
        const auto tasks = static_cast<std::int32_t>(spread.members.size());
        for (const auto member : {0, 1, 2})
            spread.candidates.push_back({.member = member, .tasks = tasks});
        place({&spread, 1}, loads);
        return spread.members;
    };
    EXPECT_EQ(placed({1, 1, 2}, {0, 2, 3}), (task_numbers{1, 0, 2}));
    EXPECT_EQ(placed({0, 0, 0, 1, 1}, {1, 1, 1}), (task_numbers{0, 0, 2, 1, 1}));
}

}  // namespace
}  // namespace weir::connect::herder::core
