// Goal: the console's graph, problems and history are right. Method: figures as tasks publish them.
#include <gtest/gtest.h>

#include "cli/client/topic_rights.hpp"
#include "cli/console/pipeline/graph.hpp"
#include "cli/console/pipeline/history.hpp"
#include "cli/console/pipeline/problems.hpp"
#include "connect/pipeline/pipeline.hpp"
#include "connect/worker/core/lasting_problem.hpp"

namespace weir::cli::console {
namespace {

component_reading running(const char* kind, const std::string& figures) {
    component_reading out{.view = {.name = kind, .type = kind}};
    out.view.tasks.push_back({.state = "RUNNING", .worker_id = "w"});
    out.figures.push_back(json::parse(figures).value());
    return out;
}

component_reading source_to(const char* topic, const std::string& figures) {
    auto out = running("source", figures);
    auto defined = std::make_shared<connect::pipeline::component>();
    defined->topic = topic;
    out.definition = defined;
    return out;
}

std::string edges_of(const std::vector<component_reading>& components,
                     const cli::topic_rights& rights = {}) {
    pipeline_graph graph(components);
    graph.restrict_to(rights);
    graph.bundle();
    auto page = json::object();
    graph.write(page);
    std::string out;
    for (const auto& each : page["edges"].items()) {
        out.append(each["kind"].string()).append(" ").append(each["topic"].string());
        out += " " + each["rate"].dump() + ";";
    }
    return out;
}

TEST(console_graph, an_idle_source_gets_the_topics_of_its_pattern_without_another_writer) {
    const auto other =
        running("transform", R"({"details":{"reads":["a.x",9,2,0],"writes":["a.y",9,1,-1]}})");
    EXPECT_EQ(edges_of({source_to("a.{table}", R"({"details":{}})"), other}),
              "writes a.x 0;reads a.x 2;writes a.y 1;");
    EXPECT_EQ(edges_of({source_to("{table}", R"({"details":{}})"), other}),
              "writes * 0;reads a.x 2;writes a.y 1;");
    EXPECT_EQ(edges_of({other}, cli::topic_rights::unknown("down")), "");
}

TEST(console_graph, incomplete_details_leave_rates_unknown_unless_there_is_one_edge) {
    auto source = source_to("a.{table}", R"({"out":7,"details":{"partial":true}})");
    for (int table = 0; table < 30; ++table)
        source.used_topics.push_back("a." + std::to_string(table));
    EXPECT_EQ(edges_of({source}), "writes a.0 7;");
    EXPECT_EQ(edges_of({source, running("sink", R"({"details":{"reads":["a.5",1,1,0]}})")}),
              "writes a.0 null;writes a.5 null;reads a.5 1;");
}

TEST(console_problems, tasks_with_one_reason_are_listed_once_and_the_worst_comes_first) {
    auto sink = running("sink", "{}");
    sink.view.tasks[0].trace = connect::worker::core::lasting_problem().describe(
        "busy (for now, it says)", {.wall_ms = 1'772'442'847'000}, "backlog unknown");
    sink.view.tasks.push_back(sink.view.tasks[0]);
    sink.view.tasks.push_back({.id = 2});
    sink.figures.resize(3);
    problem_list problems;
    EXPECT_EQ(problems.add(sink, 17), "unassigned");
    const auto listed = problems.to_json();
    ASSERT_EQ(listed.items().size(), 2U);
    EXPECT_EQ(listed.items()[0]["since_ms"].dump(), "17");
    EXPECT_EQ(listed.items()[1]["since_ms"].dump(), "1772442847000");
    EXPECT_EQ(listed.items()[1]["reason"].string(), "busy (for now, it says)");
    EXPECT_EQ(listed.items()[1]["backlog"].string(), "backlog unknown");
}

TEST(console_history, includes_bursts_survives_a_move_and_is_bounded) {
    flow_history history;
    std::int64_t now_ms = 0;
    for (const auto* figures :
         {R"({"started_ms":1,"out":0})", R"({"started_ms":1,"out":0,"records_out":500})",
          R"({"started_ms":2,"out":3,"records_out":4})"}) {
        history.add(std::vector{running("source", figures)}, {.steady_ms = now_ms += 5000});
    }
    EXPECT_EQ(history.to_json("")["in"].dump(), "[0,100,3]");
    EXPECT_EQ(history.to_json("source")["lag"].dump(), "[null,null,null]");
    for (int round = 0; round < 100; ++round)
        history.add({}, {.steady_ms = now_ms += 5000});
    EXPECT_EQ(history.to_json("")["in"].items().size(), flow_history::points_max);
    EXPECT_EQ(history.to_json("source")["in"].dump(), "[]");
}

}  // namespace
}  // namespace weir::cli::console
