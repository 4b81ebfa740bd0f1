// Goal: a follower names only the partitions whose position has changed, and the leader still has
// them all. Method: its requests go into the leader's session cache.
#include "broker/replication/core/follower_session.hpp"

#include <gtest/gtest.h>

#include "broker/api/fetch_session.hpp"

namespace weir::broker::replication {
namespace {

using positions = std::map<int, int>;  // offsets by partition

class follower_sessions : public testing::Test {
  protected:
    // Returns the number of partitions in the request.
    std::size_t fetch(const positions& wanted) {
        protocol::fetch_request request;
        request.topics.emplace_back().topic_id = {.high = 1, .low = 1};
        for (const auto& [index, at] : wanted) {
            request.topics[0].partitions.push_back(
                {.partition = partition_index(index), .fetch_offset = offset(at)});
        }
        session_.shorten(request);
        const auto opened = leader_.open(request, 17, {}).value();
        session_.on_response(opened.session_id);
        positions known;
        for (const auto& each : opened.session->partitions())
            known[each.key.partition.value()] = static_cast<int>(each.fetch_offset.value());
        EXPECT_EQ(known, wanted);
        return request.topics.empty() ? 0 : request.topics[0].partitions.size();
    }

    follower_session session_;
    api::fetch_session_cache leader_{1, 1};
};

TEST_F(follower_sessions, send_only_changes) {
    EXPECT_EQ(fetch({{0, 5}, {1, 5}, {2, 5}}), 3U);
    EXPECT_EQ(fetch({{0, 5}, {1, 5}, {2, 5}}), 0U);
    EXPECT_EQ(fetch({{0, 5}, {1, 6}}), 1U);
    EXPECT_EQ(fetch({{0, 5}, {1, 6}, {2, 5}}), 1U);
}

TEST_F(follower_sessions, replace_themselves_after_a_failure) {
    fetch({{0, 5}, {1, 5}});
    session_.restart();
    EXPECT_EQ(fetch({{0, 5}, {1, 5}}), 2U);
    EXPECT_EQ(fetch({{0, 5}, {1, 5}}), 0U);
    EXPECT_EQ(leader_.size(), 1U);
}

TEST_F(follower_sessions, send_everything_to_a_leader_without_room) {
    leader_ = api::fetch_session_cache(0, 1);
    fetch({{0, 5}, {1, 5}});
    EXPECT_EQ(fetch({{0, 5}, {1, 5}}), 2U);
}

}  // namespace
}  // namespace weir::broker::replication
