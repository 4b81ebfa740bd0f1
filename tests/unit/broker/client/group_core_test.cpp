// Goal: a member follows the classic group protocol, never holds partitions that the group may have
// given to another, and recovers from every error. Method: the test plays the coordinator.
#include "broker/client/core/group_core.hpp"

#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "broker/protocol/consumer_protocol.hpp"
#include "broker/protocol/messages/find_coordinator_response.hpp"
#include "broker/protocol/messages/heartbeat_response.hpp"
#include "broker/protocol/messages/join_group_request.hpp"
#include "broker/protocol/messages/join_group_response.hpp"
#include "broker/protocol/messages/leave_group_response.hpp"
#include "broker/protocol/messages/offset_commit_request.hpp"
#include "broker/protocol/messages/offset_commit_response.hpp"
#include "broker/protocol/messages/offset_fetch_request.hpp"
#include "broker/protocol/messages/offset_fetch_response.hpp"
#include "broker/protocol/messages/sync_group_request.hpp"
#include "broker/protocol/messages/sync_group_response.hpp"
#include "tests/unit/broker/client/scripted_brokers.hpp"

namespace weir::broker::client {
namespace {

using protocol::api_key;
using change = group_change::kind;

constexpr time_us one_second = 1000 * us_per_ms;

class group_members : public testing::Test, protected scripted_brokers<group_core> {
  protected:
    group_members()
        : scripted_brokers(
              client_settings{.bootstrap = {{"first", 1}}, .metadata_max_age = one_second},
              group_settings{.group = "g",
                             .session_timeout = 6 * one_second,
                             .heartbeat_interval = 2 * one_second},
              start_time) {
        keys_ = {api_key::metadata,      api_key::find_coordinator, api_key::join_group,
                 api_key::sync_group,    api_key::heartbeat,        api_key::leave_group,
                 api_key::offset_commit, api_key::offset_fetch};
        version_max_ = 7;
        core_.subscribe({"a", "b"});
    }

    void describe_topics(const sent_request& to) {
        protocol::metadata_response response;
        response.brokers.push_back({.node_id = node_id(7), .host = "seven", .port = 7});
        const auto request = to.as<protocol::metadata_request>();
        for (const auto& wanted : request.topics.value()) {
            auto& topic = response.topics.emplace_back();
            topic.name = wanted.name;
            topic.partitions.resize(topics_[wanted.name.value()]);
            if (topic.partitions.empty()) topic.error_code = error_code::unknown_topic_or_partition;
        }
        respond(to, response);
    }

    // Answers Metadata and FindCoordinator while time passes. Returns the first other request.
    std::optional<sent_request> request_within(time_us duration) {
        for (const auto end = now_ + duration;;) {
            auto sent = next_request();
            if (!sent && core_.wake_at() > end) {
                now_ = end;
                return std::nullopt;
            }
            if (!sent) {
                EXPECT_GT(core_.wake_at(), now_);
                now_ = core_.wake_at();
            } else if (sent->key == api_key::metadata) {
                describe_topics(*sent);
            } else if (sent->key == api_key::find_coordinator) {
                respond(*sent, protocol::find_coordinator_response{
                                   .coordinators = {{"g", node_id(7), "seven", 7}}});
            } else {
                return sent;
            }
        }
    }

    sent_request expect(api_key key) {
        auto sent = request_within(3 * one_second).value();
        EXPECT_EQ(sent.key, key);
        return sent;
    }

    // Makes the member the leader, beside the member "other" if that has topics.
    void accept_join(const sent_request& to, const std::vector<std::string>& other = {}) {
        protocol::join_group_response response{.generation_id = generation_id(++generation_),
                                               .protocol_name = "range",
                                               .leader = "me",
                                               .member_id = "me"};
        const auto request = to.as<protocol::join_group_request>();
        response.members.push_back({.member_id = "me", .metadata = request.protocols[0].metadata});
        const protocol::consumer_protocol_subscription wanted{.topics = other};
        if (!other.empty())
            response.members.push_back({"other", {}, protocol::write_versioned(wanted, 1)});
        respond(to, response);
    }

    void accept_sync(const sent_request& to) {
        const auto request = to.as<protocol::sync_group_request>();
        respond(to, protocol::sync_group_response{.assignment = request.assignments[0].assignment});
    }

    topic_partitions join(const std::vector<std::string>& other = {}) {
        accept_join(expect(api_key::join_group), other);
        accept_sync(expect(api_key::sync_group));
        const auto taken = core_.take_change().value();
        EXPECT_EQ(taken.what, change::assigned);
        return taken.partitions;
    }

    void heartbeat(error_code error) {
        respond(expect(api_key::heartbeat), protocol::heartbeat_response{.error_code = error});
    }

    void answer_commit(const sent_request& to, error_code error) {
        respond(to, protocol::offset_commit_response{
                        .topics = {{.name = "a", .partitions = {{partition_index(0), error}}}}});
    }

    // Fails a request of the member, or answers it as a coordinator would.
    void answer(const sent_request& to, error_code error) {
        const bool fails = error != error_code::none;
        if (to.key == api_key::join_group && !fails) return accept_join(to);
        if (to.key == api_key::sync_group && !fails) return accept_sync(to);
        if (to.key == api_key::join_group)
            return respond(to, protocol::join_group_response{.error_code = error});
        if (to.key == api_key::sync_group)
            return respond(to, protocol::sync_group_response{.error_code = error});
        if (to.key == api_key::heartbeat)
            return respond(to, protocol::heartbeat_response{.error_code = error});
        respond(to, protocol::leave_group_response{.error_code = error});
    }

    std::map<std::string, std::size_t> topics_ = {{"a", 2}};
    std::int32_t generation_ = 0;
};

TEST_F(group_members, join_with_the_id_that_they_are_given_and_report_a_missing_topic_once) {
    respond(expect(api_key::join_group),
            protocol::join_group_response{.error_code = error_code::member_id_required,
                                          .member_id = "me"});
    const auto second = expect(api_key::join_group);
    EXPECT_EQ(second.as<protocol::join_group_request>().member_id, "me");
    accept_join(second);
    accept_sync(expect(api_key::sync_group));
    EXPECT_EQ(core_.take_change().value().partitions, (topic_partitions{{"a", {0, 1}}}));
    EXPECT_FALSE(core_.take_change());
    heartbeat(error_code::none);
    const auto problems = core_.take_problems();
    ASSERT_EQ(problems.size(), 1U);
    EXPECT_EQ(problems[0].topic, "b");
}

TEST_F(group_members, keep_their_partitions_and_generation_until_they_have_released_them) {
    join();
    for (int turn = 0; turn < 5; ++turn)
        heartbeat(error_code::rebalance_in_progress);
    EXPECT_EQ(core_.take_change().value().what, change::revoked);
    core_.commit({{"a", 0, 5, "note"}});
    const auto sent = expect(api_key::offset_commit);
    const auto request = sent.as<protocol::offset_commit_request>();
    EXPECT_EQ(request.generation_id_or_member_epoch.value(), 1);
    EXPECT_EQ(request.member_id, "me");
    answer_commit(sent, error_code::none);
    EXPECT_TRUE(core_.result().value().has_value());
    core_.release();
    EXPECT_EQ(join({"a"}), (topic_partitions{{"a", {0}}}));
}

TEST_F(group_members, follow_new_partitions_and_topics_also_of_those_that_they_lead) {
    topics_["c"] = 1;
    join({"c"});
    for (const auto* topic : {"a", "b", "c"}) {
        ++topics_[topic];
        heartbeat(error_code::none);
        (void)request_within(0);
        EXPECT_EQ(core_.take_change().value().what, change::revoked) << topic;
        core_.release();
        EXPECT_EQ(join({"c"}).at("a").size(), 3U);
    }
}

TEST_F(group_members, leave_while_none_of_their_topics_exists) {
    join();
    topics_.clear();
    heartbeat(error_code::none);
    core_.release();
    answer(expect(api_key::leave_group), error_code::none);
    EXPECT_FALSE(request_within(60 * one_second));
    topics_["b"] = 1;
    EXPECT_EQ(join(), (topic_partitions{{"b", {0}}}));
}

TEST_F(group_members, commit_nothing_once_their_partitions_are_lost) {
    join();
    heartbeat(error_code::unknown_member_id);
    EXPECT_EQ(core_.take_change().value().what, change::lost);
    core_.commit({{"a", 0, 5, ""}});
    EXPECT_FALSE(request_within(3 * one_second));
    EXPECT_FALSE(core_.result().value().has_value());
    core_.release();
    EXPECT_EQ(expect(api_key::join_group).as<protocol::join_group_request>().member_id, "");
}

TEST_F(group_members, lose_their_partitions_if_a_response_has_waited_for_a_whole_session) {
    join();
    const auto sent = expect(api_key::heartbeat);
    now_ += 6 * one_second;
    answer(sent, error_code::none);
    (void)request_within(0);
    EXPECT_EQ(core_.take_change().value().what, change::lost);
}

TEST_F(group_members, leave_when_their_owner_stops_polling_and_return_with_it) {
    join();
    auto sent = request_within(3 * one_second).value();
    for (; sent.key == api_key::heartbeat; sent = request_within(3 * one_second).value())
        answer(sent, error_code::none);
    EXPECT_EQ(sent.key, api_key::leave_group);
    EXPECT_EQ(now_, start_time + 300 * one_second);
    answer(sent, error_code::none);
    EXPECT_EQ(core_.take_change().value().what, change::lost);
    core_.release();
    EXPECT_FALSE(request_within(60 * one_second));
    core_.note_poll(now_);
    join();
}

TEST_F(group_members, wait_for_a_long_rebalance_but_not_when_they_leave) {
    join();
    heartbeat(error_code::rebalance_in_progress);
    core_.release();
    expect(api_key::join_group);
    now_ += 100 * one_second;
    const auto connections = opened_.size();
    EXPECT_EQ(next_request().value().key, api_key::metadata);
    EXPECT_EQ(opened_.size(), connections);
    core_.leave();
    const auto sent = expect(api_key::leave_group);
    EXPECT_GT(opened_.size(), connections);
    EXPECT_FALSE(core_.has_left());
    answer(sent, error_code::none);
    EXPECT_TRUE(core_.has_left());
}

TEST_F(group_members, repeat_a_commit_at_the_next_coordinator_but_not_for_a_deleted_topic) {
    join();
    core_.commit({{"a", 0, 5, ""}});
    answer_commit(expect(api_key::offset_commit), error_code::not_coordinator);
    core_.closed(expect(api_key::offset_commit).link, "reset", now_, out_);
    EXPECT_FALSE(core_.result());
    answer_commit(expect(api_key::offset_commit), error_code::unknown_topic_or_partition);
    EXPECT_EQ(core_.result().value().error().code, error_code::unknown_topic_or_partition);
    EXPECT_FALSE(core_.take_change());
}

TEST_F(group_members, wait_for_the_offsets_of_an_open_transaction) {
    join();
    core_.fetch_offsets({{"a", 0, -1, ""}});
    for (const auto error : {error_code::unstable_offset_commit, error_code::none}) {
        EXPECT_FALSE(core_.result());
        const auto sent = expect(api_key::offset_fetch);
        EXPECT_TRUE(sent.as<protocol::offset_fetch_request>().require_stable);
        protocol::offset_fetch_response response;
        response.topics.push_back(
            {"a", {{.committed_offset = offset(9), .metadata = "", .error_code = error}}});
        respond(sent, response);
    }
    EXPECT_EQ(core_.result().value().value().at(0).offset, 9);
}

TEST_F(group_members, try_again_soon_if_a_connection_fails_as_it_is_opened) {
    core_.pump(now_, out_);
    core_.closed(-1, "no such host", now_, out_);
    EXPECT_LE(core_.wake_at(), now_ + 20 * us_per_ms);
    EXPECT_EQ(core_.take_problems().at(0).error.kind, failure_kind::unreachable);
}

TEST_F(group_members, get_their_partitions_back_after_any_errors) {
    constexpr std::array errors{
        error_code::rebalance_in_progress, error_code::unknown_member_id,
        error_code::illegal_generation,    error_code::coordinator_load_in_progress,
        error_code::not_coordinator,       error_code::group_authorization_failed};
    base::prng random(52);
    bool has_partitions = false;
    for (int step = 0; step < 10'000; ++step) {
        const bool is_calm = step % 50 >= 40;
        core_.note_poll(now_);
        if (const auto sent = request_within(2 * one_second)) {
            ASSERT_FALSE(has_partitions && sent->key == api_key::join_group) << step;
            const auto choice = is_calm ? SIZE_MAX : random.below(3 * errors.size());
            if (choice == errors.size()) {
                core_.closed(sent->link, "reset", now_, out_);
            } else {
                answer(*sent, choice < errors.size() ? errors.at(choice) : error_code::none);
            }
        }
        if (const auto taken = core_.take_change()) {
            ASSERT_NE(has_partitions, taken->what == change::assigned) << step;
            has_partitions = !has_partitions;
            if (!has_partitions) core_.release();
        }
        ASSERT_TRUE(step % 50 < 49 || has_partitions) << step;
    }
}

// The examples in the documentation of Kafka's RangeAssignor and RoundRobinAssignor.
TEST(assignors, divide_partitions_as_kafka_does) {
    using assignment = std::map<std::string, topic_partitions>;
    const member_subscriptions equal = {{"c0", {"t0", "t1"}}, {"c1", {"t0", "t1"}}};
    EXPECT_EQ(
        assign_partitions(assignor::range, equal, {{"t0", 3}, {"t1", 3}}),
        (assignment{{"c0", {{"t0", {0, 1}}, {"t1", {0, 1}}}}, {"c1", {{"t0", {2}}, {"t1", {2}}}}}));
    EXPECT_EQ(
        assign_partitions(assignor::roundrobin, equal, {{"t0", 3}, {"t1", 3}}),
        (assignment{{"c0", {{"t0", {0, 2}}, {"t1", {1}}}}, {"c1", {{"t0", {1}}, {"t1", {0, 2}}}}}));
    const member_subscriptions unequal = {
        {"c0", {"t0"}}, {"c1", {"t0", "t1"}}, {"c2", {"t0", "t1", "t2"}}};
    EXPECT_EQ(assign_partitions(assignor::roundrobin, unequal, {{"t0", 1}, {"t1", 2}, {"t2", 3}}),
              (assignment{{"c0", {{"t0", {0}}}},
                          {"c1", {{"t1", {0}}}},
                          {"c2", {{"t1", {1}}, {"t2", {0, 1, 2}}}}}));
    EXPECT_EQ(assign_partitions(assignor::range, equal, {{"t0", 1}}),
              (assignment{{"c0", {{"t0", {0}}}}, {"c1", {}}}));
}

}  // namespace
}  // namespace weir::broker::client
