// Goal: the producer does what Kafka's protocol asks of it, case by case: it finds leaders and
// coordinators, joins partitions once, sends again what may be sent again, in order, and says what
// an error means for its owner's transaction.
// Method: the core speaks with a cluster in memory; each case prepares one event.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/broker/client/client_world.hpp"

namespace weir::test {
namespace {

using namespace broker::client;
using broker::error_code;

client_settings transactional() {
    client_settings out;
    out.transactional_id = "shop";
    out.linger = 0;
    return out;
}

struct scene {
    explicit scene(std::int16_t version = 2)
        : cluster({.transaction_version = version}), world(cluster, transactional(), {}, 1) {
        cluster.make_topic("events", 3);
        cluster.make_topic("positions", 1);
        world.core.init(world.now);
        EXPECT_TRUE(world.finish());
    }
    fake_cluster cluster;
    client_world world;

    void begin() { ASSERT_TRUE(world.core.begin()); }
    outcome<void> commit() {
        world.core.commit(world.now);
        return world.finish();
    }
    outcome<void> abort() {
        effects out;
        world.core.abort(world.now, out);
        return world.finish();
    }
};

// Of two brokers to begin with the first takes connections and says nothing.
TEST(client_core, gives_up_a_bootstrap_server_that_hangs_after_its_part_of_the_time) {
    fake_cluster cluster({.nodes = 1});
    cluster.make_topic("events", 1);
    auto settings = transactional();
    settings.bootstrap = {fake_cluster::address_of(99), fake_cluster::address_of(0)};
    client_world world(cluster, settings, {}, 1);
    world.silent_node = 99;
    const auto began = world.now;
    world.core.init(world.now);
    ASSERT_TRUE(world.finish());
    const auto took = world.now - began;
    EXPECT_GE(took, settings.setup_timeout / 2);
    EXPECT_LT(took, settings.setup_timeout / 2 + 1'000'000);
    // The link to the one that hangs is let go: nothing is waited for.
    EXPECT_FALSE(world.core.is_under_way());
}

// A driver calls pump() once and then sleeps until wake_at().
TEST(client_core, wakes_up_early_to_notice_a_frozen_broker) {
    fake_cluster cluster({.nodes = 3});
    client_world world(cluster, transactional(), {}, 1);
    world.core.init(world.now);
    ASSERT_TRUE(world.finish());
    // The response to this question ends the use of the bootstrap link.
    world.core.ask_topic(std::nullopt, world.now);
    ASSERT_TRUE(world.run([&] { return world.core.take_answer().has_value(); }));
    world.core.ask_topic("events", world.now);
    world.pump();
    EXPECT_LE(world.core.wake_at(), world.now + 1'000'000);
}

TEST(client_core, commits_what_was_sent_and_nothing_before) {
    scene here;
    here.begin();
    ASSERT_TRUE(here.world.send("events", 0, "a"));
    ASSERT_TRUE(here.world.send("events", 1, "b"));
    ASSERT_TRUE(here.world.send("events", 0, "c"));
    EXPECT_TRUE(here.cluster.committed("events", 0).empty());
    ASSERT_TRUE(here.commit());
    EXPECT_EQ(here.cluster.committed("events", 0), (std::vector<std::string>{"a", "c"}));
    EXPECT_EQ(here.cluster.committed("events", 1), (std::vector<std::string>{"b"}));
    EXPECT_TRUE(here.cluster.faults().empty());
}

TEST(client_core, asks_for_no_partition_where_writing_to_it_joins_it) {
    scene here(2);
    for (int round = 0; round < 5; ++round) {
        here.begin();
        ASSERT_TRUE(here.world.send("events", 0, "x"));
        ASSERT_TRUE(here.commit());
    }
    EXPECT_EQ(here.cluster.joins(), 0);
    EXPECT_EQ(here.cluster.committed("events", 0).size(), 5U);
}

TEST(client_core, commits_with_its_records_where_the_broker_can) {
    auto settings = transactional();
    settings.linger = 1'000'000;
    fake_cluster cluster({.nodes = 1, .commits_with_records = true});
    cluster.make_topic("events", 2);
    client_world world(cluster, settings, {}, 1);
    world.core.init(world.now);
    ASSERT_TRUE(world.finish());
    for (int round = 0; round < 5; ++round) {
        ASSERT_TRUE(world.core.begin());
        ASSERT_TRUE(world.send("events", 0, "x"));
        ASSERT_TRUE(world.send("events", 1, "y"));
        world.core.commit(world.now);
        ASSERT_TRUE(world.finish());
        world.now += 10'000;  // the end of this one is written
    }
    EXPECT_EQ(cluster.ends(), 0);
    EXPECT_EQ(cluster.produces(), 5);
    EXPECT_EQ(cluster.committed("events", 1).size(), 5U);
    EXPECT_EQ(world.reports.size(), 10U);
    EXPECT_TRUE(cluster.faults().empty());
}

TEST(client_core, asks_for_each_partition_once_in_a_transaction_of_the_older_version) {
    scene here(1);
    here.begin();
    for (int count = 0; count < 5; ++count) {
        ASSERT_TRUE(here.world.send("events", 0, "x"));
        here.world.core.set_flushing(true);
        ASSERT_TRUE(here.world.run([&] { return here.world.core.batches_left() == 0; }));
    }
    ASSERT_TRUE(here.commit());
    EXPECT_EQ(here.cluster.joins(), 1);
    EXPECT_EQ(here.cluster.produces(), 5);
    EXPECT_EQ(here.cluster.committed("events", 0).size(), 5U);
}

TEST(client_core, waits_for_the_end_of_the_transaction_before) {
    for (const std::int16_t version : {1, 2}) {
        scene here(version);
        for (int round = 0; round < 20; ++round) {
            here.begin();
            ASSERT_TRUE(here.world.send("events", round % 3, "x"));
            ASSERT_TRUE(here.commit());
        }
        EXPECT_TRUE(here.cluster.faults().empty());
    }
}

TEST(client_core, ends_an_empty_transaction_without_asking) {
    scene here;
    here.begin();
    ASSERT_TRUE(here.commit());
    here.begin();
    ASSERT_TRUE(here.abort());
    EXPECT_EQ(here.cluster.ends(), 0);
}

TEST(client_core, shows_nothing_of_what_it_aborts) {
    for (const std::int16_t version : {1, 2}) {
        scene here(version);
        here.begin();
        ASSERT_TRUE(here.world.send("events", 0, "gone"));
        here.world.core.set_flushing(true);
        ASSERT_TRUE(here.world.run([&] { return here.world.core.batches_left() == 0; }));
        ASSERT_TRUE(here.abort());
        here.begin();
        ASSERT_TRUE(here.world.send("events", 0, "kept"));
        ASSERT_TRUE(here.commit());
        EXPECT_EQ(here.cluster.committed("events", 0), (std::vector<std::string>{"kept"}));
    }
}

TEST(client_core, follows_a_leader_and_a_coordinator_that_move) {
    scene here;
    for (int round = 0; round < 6; ++round) {
        here.cluster.move_leader("events", 0, round % 3);
        here.cluster.move_coordinator((round + 1) % 3);
        here.begin();
        ASSERT_TRUE(here.world.send("events", 0, "x"));
        ASSERT_TRUE(here.commit());
    }
    EXPECT_EQ(here.cluster.committed("events", 0).size(), 6U);
}

TEST(client_core, finds_the_leader_of_a_topic_that_was_created_again_with_a_lower_epoch) {
    scene here;
    here.cluster.move_leader("events", 0, 1);
    for (const auto* value : {"before", "after"}) {
        here.begin();
        ASSERT_TRUE(here.world.send("events", 0, value));
        ASSERT_TRUE(here.commit());
        EXPECT_EQ(here.cluster.committed("events", 0), std::vector<std::string>{value});
        here.cluster.make_topic("events", 3);
    }
}

TEST(client_core, is_fenced_by_another_producer_of_its_id) {
    for (const std::int16_t version : {1, 2}) {
        scene here(version);
        here.begin();
        ASSERT_TRUE(here.world.send("events", 0, "x"));
        here.cluster.fence();
        const auto ended = here.commit();
        ASSERT_FALSE(ended);
        if (ended.error().needs_abort) {
            EXPECT_FALSE(here.abort());
        }
        ASSERT_TRUE(here.world.core.fatal());
        EXPECT_TRUE(here.world.core.fatal()->fenced);
        EXPECT_TRUE(here.cluster.committed("events", 0).empty());
    }
}

TEST(client_core, takes_an_error_that_cannot_heal_as_a_reason_to_abort) {
    for (const auto error : {error_code::message_too_large, error_code::transaction_abortable,
                             error_code::topic_authorization_failed, error_code::invalid_record}) {
        scene here;
        here.begin();
        here.cluster.refuse_once(error);
        ASSERT_TRUE(here.world.send("events", 0, "x"));
        const auto ended = here.commit();
        ASSERT_FALSE(ended);
        EXPECT_TRUE(ended.error().needs_abort);
        EXPECT_FALSE(ended.error().fenced);
        ASSERT_TRUE(here.abort());
        here.begin();
        ASSERT_TRUE(here.world.send("events", 0, "y"));
        ASSERT_TRUE(here.commit());
        EXPECT_EQ(here.cluster.committed("events", 0), (std::vector<std::string>{"y"}));
    }
}

TEST(client_core, sends_again_after_an_error_that_heals) {
    for (const auto error : {error_code::not_leader_or_follower, error_code::not_enough_replicas,
                             error_code::request_timed_out, error_code::kafka_storage_error,
                             error_code::concurrent_transactions}) {
        scene here;
        here.begin();
        here.cluster.refuse_once(error);
        ASSERT_TRUE(here.world.send("events", 0, "x"));
        ASSERT_TRUE(here.commit());
        EXPECT_EQ(here.cluster.committed("events", 0), (std::vector<std::string>{"x"}));
    }
}

TEST(client_core, says_that_a_topic_is_not_there_after_a_while) {
    scene here;
    here.begin();
    std::optional<failure> why;
    append_result how{};
    EXPECT_TRUE(here.world.run([&] {
        how = here.world.core.append({.topic = "absent", .value = base::as_bytes("x")},
                                     here.world.now, why);
        return how != append_result::waits_for_topic;
    }));
    EXPECT_EQ(how, append_result::failed);
    EXPECT_EQ(why->kind, failure_kind::unknown_topic);
}

TEST(client_core, creates_topics_and_tells_of_them) {
    scene here;
    const auto ask = [&] {
        std::optional<outcome<topic_answer>> answer;
        EXPECT_TRUE(here.world.run([&] {
            answer = here.world.core.take_answer();
            return answer.has_value();
        }));
        return *answer;
    };
    here.world.core.create_topic({.name = "made", .partitions = 4}, here.world.now);
    ASSERT_TRUE(ask());
    here.world.core.ask_topic("made", here.world.now);
    EXPECT_EQ(ask()->partitions.size(), 4U);
    here.world.core.ask_topic(std::nullopt, here.world.now);
    EXPECT_EQ(ask()->brokers, 3);
}

TEST(client_link, a_throttle_postpones_the_deadlines_of_pending_requests_once) {
    link throttled{.state = link_state::ready};
    throttled.requests.push_back({.deadline = 30'000});
    throttled.throttle(100, 0);
    throttled.throttle(100, 0);
    EXPECT_EQ(throttled.requests.front().deadline, 130'000);
    EXPECT_FALSE(throttled.is_ready(99'999));
    EXPECT_TRUE(throttled.is_ready(100'000));
}

TEST(client_core, keeps_batches_below_what_a_topic_takes) {
    fake_cluster cluster({.transactional = false, .batch_bytes_max = 500});
    cluster.make_topic("events", 1);
    client_settings settings;
    settings.linger = 1000;
    client_world world(cluster, settings, {}, 1);
    world.core.ask_configs("events", world.now);
    std::optional<outcome<topic_answer>> answer;
    ASSERT_TRUE(world.run([&] {
        answer = world.core.take_answer();
        return answer.has_value();
    }));
    ASSERT_TRUE(answer->has_value());
    EXPECT_EQ((*answer)->configs.front().second, "500");
    for (int count = 0; count < 20; ++count)
        ASSERT_TRUE(world.send("events", 0, std::string(100, 'x')));
    ASSERT_TRUE(world.run([&] { return cluster.committed("events", 0).size() == 20; }));
    EXPECT_TRUE(cluster.faults().empty());
}

TEST(client_core, keeps_requests_small_although_large_records_are_allowed) {
    fake_cluster cluster({.nodes = 1, .transactional = false});
    cluster.make_topic("events", 4);
    client_settings settings;
    settings.record_bytes_max = 32 << 20;
    settings.linger = 1'000'000;
    client_world world(cluster, settings, {}, 1);
    for (int partition = 0; partition < 4; ++partition)
        ASSERT_TRUE(world.send("events", partition, std::string(400'000, 'x')));
    world.now += settings.linger;
    ASSERT_TRUE(world.run([&] { return world.reports.size() == 4; }));
    EXPECT_EQ(cluster.produces(), 2);
}

TEST(client_core, takes_no_more_than_its_memory_has_room_for) {
    fake_cluster cluster({.transactional = false});
    cluster.make_topic("events", 1);
    client_settings settings;
    settings.buffer_bytes = 1000;
    settings.linger = 1'000'000;
    client_world world(cluster, settings, {}, 1);
    ASSERT_TRUE(world.send("events", 0, std::string(300, 'x')));
    std::optional<failure> why;
    auto how = append_result::taken;
    const std::string value(300, 'y');
    for (int count = 0; count < 10 && how == append_result::taken; ++count) {
        how =
            world.core.append({.topic = "events", .value = base::as_bytes(value)}, world.now, why);
    }
    EXPECT_EQ(how, append_result::full);
    EXPECT_TRUE(world.send("events", 0, "there is room again"));
}

TEST(client_core, gives_records_without_a_key_to_one_partition_for_a_while) {
    fake_cluster cluster({.transactional = false});
    cluster.make_topic("events", 3);
    client_settings settings;
    settings.batch_bytes = 1000;
    client_world world(cluster, settings, {}, 1);
    ASSERT_TRUE(world.send("events", 0, "first"));
    std::optional<failure> why;
    const std::string value(100, 'y');
    for (int count = 0; count < 300; ++count) {
        ASSERT_EQ(
            world.core.append({.topic = "events", .value = base::as_bytes(value)}, world.now, why),
            append_result::taken);
    }
    world.core.set_flushing(true);
    ASSERT_TRUE(world.run([&] { return world.core.batches_left() == 0; }));
    std::size_t used = 0;
    for (int index = 0; index < 3; ++index)
        used += cluster.committed("events", index).size() > 20 ? 1 : 0;
    EXPECT_EQ(used, 3U);
    EXPECT_LE(cluster.produces(), 60);
}

TEST(client_core, fails_records_that_no_broker_takes_in_time) {
    fake_cluster cluster({.transactional = false});
    cluster.make_topic("events", 1);
    client_settings settings;
    settings.delivery_timeout = 2'000'000;
    settings.linger = 0;
    client_world world(cluster, settings, {}, 1);
    ASSERT_TRUE(world.send("events", 0, "first"));
    ASSERT_TRUE(world.run([&] { return world.core.batches_left() == 0; }));
    world.rates.lost_requests = 1000;
    ASSERT_TRUE(world.send("events", 0, "lost"));
    ASSERT_TRUE(world.run([&] { return world.core.batches_left() == 0; }));
    ASSERT_FALSE(world.reports.empty());
    ASSERT_TRUE(world.reports.back().error);
    EXPECT_EQ(world.reports.back().error->kind, failure_kind::record_timed_out);
    // It may have arrived: no later record can be sent by this producer.
    EXPECT_TRUE(world.core.fatal());
}

TEST(client_core, closes_a_link_whose_answers_cannot_be_read) {
    scene here;
    base::prng random(5);
    here.begin();
    ASSERT_TRUE(here.world.send("events", 0, "x"));
    here.world.core.commit(here.world.now);
    here.world.pump();
    base::bytes nonsense(40);
    for (auto& each : nonsense)
        each = static_cast<std::byte>(random.below(256));
    effects out;
    here.world.core.received(0, nonsense, here.world.now, out);
    EXPECT_TRUE(std::ranges::any_of(
        out.actions, [](const auto& each) { return std::holds_alternative<close_link>(each); }));
}

}  // namespace
}  // namespace weir::test
