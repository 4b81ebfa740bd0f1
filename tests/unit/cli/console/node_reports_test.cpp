// Goal: a node may be stopped only if nothing is at risk.
// Method: reports of surveys with five nodes and one partition.
#include <gtest/gtest.h>

#include "cli/console/cluster/reports.hpp"

namespace weir::cli::console::cluster {
namespace {

survey five_nodes() {
    survey state;
    for (int id = 1; id <= 5; ++id) {
        state.nodes.push_back(
            {.id = node_id(id), .is_voter = true, .is_running = true, .follows_quorum = true});
    }
    const std::vector replicas{node_id(1), node_id(2), node_id(3)};
    state.topics["orders"] = {.partitions = {{0, node_id(1), replicas, replicas}},
                              .in_sync_min = 1};
    return state;
}

// A letter for each node: true, false or null.
std::string verdicts(const survey& state, const topic_rights& rights = {}) {
    std::string out;
    const auto body = nodes_report(state, rights);
    for (const auto& each : body["nodes"].items())
        out += each["may_stop"].dump().front();
    return out;
}

TEST(node_reports, replicas_that_a_partition_needs_may_not_stop) {
    auto state = five_nodes();
    EXPECT_EQ(verdicts(state), "ttttt");
    state.topics["orders"].in_sync_min = 3;
    EXPECT_EQ(verdicts(state), "ffftt");
    state.topics["orders"].in_sync_min = 1;
    state.topics["orders"].partitions[0].in_sync.pop_back();
    EXPECT_EQ(verdicts(state), "ffttt");
    EXPECT_EQ(verdicts(state, topic_rights::unknown("all topics are hidden")), "ffttt");
}

TEST(node_reports, only_voters_that_keep_up_count_for_the_majority) {
    auto state = five_nodes();
    state.nodes[4].is_running = state.nodes[4].follows_quorum = false;
    EXPECT_EQ(verdicts(state), "ttttn");
    state.nodes[3].follows_quorum = false;
    EXPECT_EQ(verdicts(state), "ffftn");
}

TEST(node_reports, an_incomplete_survey_allows_no_stop) {
    auto state = five_nodes();
    state.topics["orders"].partitions[0].in_sync.resize(1);
    state.problems.emplace_back("Cannot read the quorum");
    EXPECT_EQ(verdicts(state), "fnnnn");
}

}  // namespace
}  // namespace weir::cli::console::cluster
