// Goal: what happens to partitions when brokers come, fail, stop and return, and in a reassignment.
// Method: the requests of four brokers go into the pure core.
#include <gtest/gtest.h>

#include "broker/controller/core/partial_loss.hpp"
#include "tests/support/joining.hpp"

namespace weir::broker::controller {
namespace {

node_list ids(std::initializer_list<int> numbers) {
    node_list made;
    for (const int each : numbers)
        made.emplace_back(each);
    return made;
}

class clusters : public testing::Test {
  protected:
    clusters() : core_({.min_insync_replicas = 2, .expects_replicas = true}, 1) {
        core_.initial_features();
        for (int id = 1; id <= 4; ++id)
            test::join(core_, {.id = id, .epoch = id, .rack = id <= 2 ? "a" : "b"});
        protocol::create_topics_request request;
        request.topics.push_back({.name = "t", .num_partitions = -1, .replication_factor = -1});
        request.topics[0].assignments.push_back({.broker_ids = ids({1, 2, 3})});
        core_.create_topics(request);
    }
    const topic_image& topic(const std::string& name = "t") const {
        return *core_.image().topic(name);
    }
    const partition_image& partition() const { return topic().partitions[0]; }
    std::int64_t epoch_of(node_id id) const { return core_.image().broker(id)->epoch; }
    void fence(std::initializer_list<int> brokers) {
        for (const auto id : ids(brokers))
            EXPECT_FALSE(core_.fence(id, epoch_of(id)).empty());
    }
    auto beat(int id, std::int64_t applied, bool wants_to_stop = false) {
        const protocol::broker_heartbeat_request request{.broker_id = node_id(id),
                                                         .broker_epoch = epoch_of(node_id(id)),
                                                         .current_metadata_offset = offset(applied),
                                                         .want_shut_down = wants_to_stop};
        return core_.broker_heartbeat(request).response;
    }
    error_code set_isr(const node_list& isr, std::int32_t epochs_behind = 0) {
        const auto leader = partition().leader;
        protocol::alter_partition_request request{.broker_id = leader,
                                                  .broker_epoch = epoch_of(leader)};
        request.topics.push_back({.topic_id = topic().id});
        auto& wish = request.topics[0].partitions.emplace_back();
        wish.leader_epoch = partition().leader_epoch;
        wish.partition_epoch = partition().partition_epoch - epochs_behind;
        wish.new_isr = isr;
        return core_.alter_partition(request).response.topics[0].partitions[0].error_code;
    }
    error_code reassign(std::optional<node_list> replicas) {
        protocol::alter_partition_reassignments_request request;
        request.topics.push_back({.name = "t"});
        request.topics[0].partitions.push_back({.replicas = std::move(replicas)});
        const auto plan = core_.alter_partition_reassignments(request);
        return plan.response.responses[0].partitions[0].error_code;
    }

    void set_min_isr(const char* value) {
        core_.change_configs({.name = "t"}, {{.name = "min.insync.replicas", .value = value}});
    }

    controller_core core_;
};

TEST_F(clusters, spread_leaders_over_brokers_and_replicas_over_racks) {
    protocol::create_topics_request request;
    request.topics.push_back({.name = "u", .num_partitions = 12, .replication_factor = 2});
    core_.create_topics(request);
    std::map<node_id, int> led;
    for (const auto& each : topic("u").partitions) {
        ++led[each.leader];
        EXPECT_NE(each.replicas[0] <= node_id(2), each.replicas[1] <= node_id(2));
    }
    for (const auto id : ids({1, 2, 3, 4}))
        EXPECT_EQ(led[id], 3);
}

TEST_F(clusters, elect_from_the_isr_and_return_to_the_first_replica) {
    fence({1});
    EXPECT_EQ(partition().leader, node_id(2));
    EXPECT_EQ(set_isr(ids({1, 2, 3})), error_code::ineligible_replica);
    test::join(core_, {.id = 1, .epoch = 20});
    EXPECT_TRUE(core_.review_leaders(true).empty());
    EXPECT_EQ(set_isr(ids({1, 2, 3}), 1), error_code::invalid_update_version);
    EXPECT_EQ(set_isr(ids({1, 2, 3})), error_code::none);
    core_.review_leaders(true);
    EXPECT_EQ(partition().leader, node_id(1));
}

TEST_F(clusters, fence_brokers_whose_session_ends) {
    core_.set_position(8999, offset(30));
    EXPECT_TRUE(core_.expired_brokers().empty());
    for (const int id : {1, 2, 4})
        beat(id, 29);
    core_.set_position(9000, offset(30));
    EXPECT_EQ(core_.expired_brokers(), (std::vector{std::pair(node_id(3), std::int64_t{3})}));
}

TEST_F(clusters, let_a_broker_stop_when_the_others_know_the_new_leaders) {
    core_.set_position(0, offset(30));
    EXPECT_FALSE(beat(1, 29, true).should_shut_down);
    EXPECT_EQ(partition().leader, node_id(2));
    beat(2, 40);
    beat(3, 40);
    EXPECT_FALSE(beat(1, 40, true).should_shut_down);
    beat(4, 40);
    EXPECT_TRUE(beat(1, 40, true).should_shut_down);
}

TEST_F(clusters, refuse_a_second_broker_with_a_live_id_but_not_a_restart) {
    auto other = test::registration_of({.id = 2, .epoch = 20});
    other.log_dirs = {{.high = 7, .low = 7}};
    EXPECT_EQ(core_.broker_registration(other).response.error_code,
              error_code::duplicate_broker_registration);
    test::join(core_, {.id = 2, .epoch = 20});
    EXPECT_EQ(epoch_of(node_id(2)), 20);
    EXPECT_EQ(partition().isr, ids({1, 3}));
}

TEST_F(clusters, elect_an_eligible_replica_only_if_it_has_kept_its_data) {
    fence({3, 2, 1});
    EXPECT_EQ(partition().elr, ids({2, 1}));
    test::join(core_, {.id = 3, .epoch = 20, .previous_epoch = 3});
    test::join(core_, {.id = 1, .epoch = 21});
    EXPECT_EQ(partition().leader, no_node);
    test::join(core_, {.id = 2, .epoch = 22, .previous_epoch = 2});
    EXPECT_EQ(partition().leader, node_id(2));
    EXPECT_FALSE(partition().is_recovering);
}

TEST_F(clusters, take_the_eligibility_only_for_the_partitions_that_a_broker_has_lost) {
    protocol::create_topics_request creation;
    creation.topics.push_back({.name = "u", .num_partitions = -1, .replication_factor = -1});
    creation.topics[0].assignments.push_back({.broker_ids = ids({1, 2, 3})});
    core_.create_topics(creation);
    fence({3, 2, 1});
    auto request = test::registration_of({.id = 2, .epoch = 40});
    write_loss({.previous_epoch = 2, .partitions = {{topic().id, partition_index(0)}}}, request);
    EXPECT_EQ(request.previous_broker_epoch, -1);  // for Kafka's controller
    core_.set_position(0, offset(40));
    core_.broker_registration(request);
    beat(2, 40);
    EXPECT_EQ(partition().elr, ids({1}));
    EXPECT_EQ(partition().leader, no_node);
    EXPECT_EQ(topic("u").partitions[0].leader, node_id(2));
    EXPECT_FALSE(topic("u").partitions[0].is_recovering);
}

TEST_F(clusters, take_a_loss_that_a_running_broker_finds_later_only_once) {
    auto request = test::registration_of({.id = 2, .epoch = 2});
    write_loss({.partitions = {{topic().id, partition_index(0)}}}, request);
    core_.broker_registration(request);
    EXPECT_EQ(partition().isr, ids({1, 3}));
    EXPECT_EQ(set_isr(ids({1, 2, 3})), error_code::none);
    EXPECT_TRUE(core_.broker_registration(request).records.empty());
}

TEST_F(clusters, keep_a_replica_eligible_across_a_registration_that_was_never_unfenced) {
    fence({3, 2, 1});
    core_.set_position(0, offset(20));
    core_.broker_registration(test::registration_of({.id = 2, .epoch = 20, .previous_epoch = 2}));
    test::join(core_, {.id = 2, .epoch = 21, .previous_epoch = 2});
    EXPECT_EQ(partition().leader, node_id(2));
    EXPECT_FALSE(partition().is_recovering);
    // It has served in epoch 21, so epoch 2 no longer proves anything.
    fence({2});
    test::join(core_, {.id = 2, .epoch = 22, .previous_epoch = 2});
    EXPECT_EQ(partition().leader, no_node);
    EXPECT_EQ(partition().elr, ids({1}));
}

TEST_F(clusters, elect_uncleanly_when_the_topic_allows_it) {
    fence({3, 2, 1});
    test::join(core_, {.id = 3, .epoch = 20});
    core_.review_leaders(false);
    EXPECT_EQ(partition().leader, no_node);
    core_.change_configs({.name = "t"},
                         {{.name = "unclean.leader.election.enable", .value = "true"}});
    core_.review_leaders(false);
    EXPECT_EQ(partition().leader, node_id(3));
    EXPECT_EQ(core_.elections().unclean, 1);
}

TEST_F(clusters, drop_the_old_replicas_when_the_new_ones_are_in_sync) {
    EXPECT_EQ(reassign(ids({2, 9})), error_code::invalid_replica_assignment);
    EXPECT_EQ(reassign(ids({4, 2, 3})), error_code::none);
    EXPECT_EQ(partition().replicas, ids({4, 2, 3, 1}));
    EXPECT_EQ(partition().leader, node_id(1));
    EXPECT_EQ(set_isr(ids({1, 2, 3, 4})), error_code::new_leader_elected);
    EXPECT_EQ(partition().replicas, ids({4, 2, 3}));
    EXPECT_EQ(partition().leader, node_id(4));
}

TEST_F(clusters, cancel_a_reassignment) {
    EXPECT_EQ(reassign(std::nullopt), error_code::no_reassignment_in_progress);
    reassign(ids({1, 2, 4}));
    EXPECT_EQ(reassign(std::nullopt), error_code::none);
    EXPECT_EQ(partition().replicas, ids({1, 2, 3}));
    EXPECT_FALSE(partition().is_reassigning());
}

TEST_F(clusters, keep_the_only_eligible_replica_when_a_reassignment_is_replaced) {
    set_min_isr("1");
    fence({2, 3});
    reassign(ids({4, 2}));
    ASSERT_EQ(set_isr(ids({1, 4})), error_code::none);
    fence({1, 4});
    ASSERT_EQ(partition().elr, ids({4}));
    EXPECT_EQ(reassign(ids({1})), error_code::none);
    test::join(core_, {.id = 1, .epoch = 20, .previous_epoch = 1});
    EXPECT_EQ(partition().leader, no_node);
    test::join(core_, {.id = 4, .epoch = 21, .previous_epoch = 4});
    EXPECT_EQ(partition().leader, node_id(4));
    EXPECT_EQ(core_.elections().unclean, 0);
}

TEST_F(clusters, keep_eligible_replicas_until_a_lower_minimum_lets_records_pass_them) {
    fence({3, 2});
    for (const auto* value : {"2", "3", "2"}) {
        set_min_isr(value);
        EXPECT_EQ(partition().elr, ids({2})) << value;
    }
    fence({1});
    set_min_isr("1");
    EXPECT_EQ(partition().elr, ids({2, 1}));
    test::join(core_, {.id = 2, .epoch = 20, .previous_epoch = 2});
    EXPECT_EQ(partition().leader, node_id(2));
    EXPECT_TRUE(partition().elr.empty());
}

TEST_F(clusters, end_the_eligibility_of_a_replica_when_the_leader_may_go_on_alone) {
    fence({3, 2});
    set_min_isr("1");
    EXPECT_TRUE(partition().elr.empty());
}

}  // namespace
}  // namespace weir::broker::controller
