// Goal: workers share the tasks of a component, and a former owner changes nothing. Method: two
// workers on a broker in this process; the test plays the herder.
#include <gtest/gtest.h>

#include <atomic>
#include <future>

#include "connect/stores/position_store.hpp"
#include "connect/worker/topics/topic_writer.hpp"
#include "tests/unit/connect/worker/worker_fixture.hpp"

namespace weir::connect::worker {
namespace {

class deployments : public worker_test {
  protected:
    worker_options member_options(const std::string& name) const {
        auto out = options();
        out.is_clustered = true;
        out.data_dir = root_ / name;
        return out;
    }
    static deployment part_of(pipeline::component component, std::vector<std::int32_t> tasks) {
        const bool is_source = component.kind == pipeline::component_kind::source;
        component.tasks = is_source ? 1 : 3;
        return {.component = std::make_shared<pipeline::component>(std::move(component)),
                .connector = is_source ? counting_connector() : recording_connector(),
                .tasks = std::move(tasks)};
    }
    static std::uint64_t figure(const std::string& name, std::uint64_t counting_stage::* which) {
        const auto stage = counting_stage_of(name);
        const std::lock_guard lock(stage->mutex);
        return (*stage).*which;
    }
    // Blocks the source's first poll until `release_` is set.
    void freeze_first_poll(const std::string& name) {
        counting_stage_of(name)->interfere = [this](std::uint64_t) {
            if (!is_frozen_.exchange(true)) release_.get_future().wait();
            return std::nullopt;
        };
    }

    std::atomic<bool> is_frozen_ = false;
    std::promise<void> release_;
};

TEST_F(deployments, change_only_the_tasks_that_differ) {
    create("in");
    produce("in", {"a"});
    const auto running = make_worker();
    auto& real = *running->real;
    auto wanted = part_of(sink("spread", {"in"}), {2});
    ASSERT_TRUE(real.deploy(wanted));
    ASSERT_TRUE(eventually([&] { return lag_of(*running, "spread") == 0; }));
    wanted.tasks = {2, 0};
    ASSERT_TRUE(real.deploy(wanted));
    EXPECT_EQ(status_of(*running, "spread", 1).records_in, 1U);
    wanted.tasks = {0};
    ASSERT_TRUE(real.deploy(wanted));
    ASSERT_TRUE(eventually([&] { return real.status(sink_id("spread")).tasks.size() == 1; }));
    EXPECT_EQ(status_of(*running, "spread").task, 0);
    wanted.tasks = {3};
    EXPECT_FALSE(real.deploy(wanted));
}

TEST_F(deployments, begin_in_their_target_state_and_report_changes) {
    std::atomic<bool> is_notified = false;
    auto notifying = options();
    notifying.on_change = [&] { is_notified = true; };
    const auto running = make_worker(notifying);
    auto wanted = part_of(source("resting"), {0});
    for (const auto goal : {task_state::paused, task_state::stopped}) {
        wanted.goal = goal;
        ASSERT_TRUE(running->real->deploy(wanted));
        EXPECT_TRUE(eventually([&] { return is_notified.exchange(false); }));
        EXPECT_EQ(running->real->take_changes().at(0).tasks.at(0).state, goal);
        ASSERT_TRUE(running->real->deploy(wanted));
        EXPECT_TRUE(running->real->take_changes().empty());
        running->real->withdraw(source_id("resting"));
        EXPECT_TRUE(running->real->take_changes().at(0).tasks.empty());
    }
    EXPECT_EQ(figure("resting", &counting_stage::tasks), 0U);
}

TEST_F(deployments, start_after_the_previous_revision_and_its_removal_have_ended) {
    freeze_first_poll("replaced");
    const auto running = make_worker();
    ASSERT_TRUE(running->start(source("replaced"), counting_connector()));
    ASSERT_TRUE(eventually([&] { return is_frozen_.load(); }));
    auto last = std::make_shared<pipeline::component>(source("replaced"));
    last->settings = {"replaced", "", {{.name = "word", .text = "last", .written = "last"}}};
    running->real->remove({source_id("replaced"), counting_connector(), last});
    ASSERT_TRUE(running->start(source("replaced"), counting_connector()));
    EXPECT_TRUE(status_of(*running, "replaced").is_leaving);
    release_.set_value();
    ASSERT_TRUE(eventually([&] { return figure("replaced", &counting_stage::tasks) == 2; }));
    EXPECT_EQ(status_of(*running, "replaced").revision, 2);
    EXPECT_TRUE(running->remove({.id = source_id("replaced"), .is_local = true}));
    EXPECT_EQ(counting_stage_of("replaced")->hooks,
              (std::vector<std::string>{"created ", "deleted last", "created "}));
}

TEST_F(deployments, touch_nothing_if_the_task_moves_while_it_takes_its_id) {
    std::atomic<int> questions = 0;
    std::atomic<bool> is_owner = false;
    auto late = member_options("late");
    late.confirm_owner = [&](const task_claim&) {
        return ++questions == 1 || is_owner ? worker::outcome() : std::unexpected("it has moved");
    };
    counting_stage_of("moved")->limit = 10;
    const auto running = make_worker(late);
    ASSERT_TRUE(running->start(source("moved"), counting_connector()));
    ASSERT_TRUE(eventually([&] { return questions > 3; }));
    EXPECT_EQ(status_of(*running, "moved").reason, "it has moved");
    EXPECT_EQ(figure("moved", &counting_stage::tasks), 0U);
    is_owner = true;
    expect_count("moved", 10);
}

TEST_F(deployments, reject_the_positions_of_a_former_owner_with_at_least_once) {
    std::atomic<bool> has_asked_again = false;
    auto former = member_options("former");
    former.confirm_owner = [&](const task_claim&) {
        has_asked_again = is_frozen_.load();
        return is_frozen_ ? std::unexpected("it has moved") : worker::outcome();
    };
    auto component = source("thawed");
    component.delivery = pipeline::delivery_mode::at_least_once;
    counting_stage_of("thawed")->limit = 10;
    freeze_first_poll("thawed");
    const auto first = make_worker(former);
    ASSERT_TRUE(first->start(component, counting_connector()));
    ASSERT_TRUE(eventually([&] { return is_frozen_.load(); }));
    const auto second = make_worker(member_options("next"));
    ASSERT_TRUE(second->start(component, counting_connector()));
    EXPECT_TRUE(eventually([&] { return figure("thawed", &counting_stage::committed) == 10; }));
    release_.set_value();
    ASSERT_TRUE(eventually([&] { return has_asked_again.load(); }));
    EXPECT_EQ(read("connect-offsets", 1).size(), 1U);
}

TEST_F(deployments, start_once_the_transaction_of_an_orphan_is_aborted) {
    const task_setup dead{.options = std::make_shared<worker_options>(options()),
                          .component = std::make_shared<pipeline::component>(source("orphan")),
                          .metrics = std::make_shared<task_metrics>(),
                          .control = std::make_shared<run_control>()};
    topic_writer writer(dead);
    ASSERT_TRUE(writer.open({source_transactional_id("orphan"), long_transaction_timeout}));
    const kafka::record position{.topic = stores::positions_topic, .key = base::bytes_view()};
    ASSERT_TRUE(writer.send({&position, 1}, 0) && writer.await_deliveries());
    counting_stage_of("heir")->limit = 10;
    const auto running = make_worker();
    ASSERT_TRUE(running->start(source("heir"), counting_connector()));
    running->real->fence(source_id("orphan"));
    expect_count("heir", 10);
    EXPECT_FALSE(writer.commit());
}

}  // namespace
}  // namespace weir::connect::worker
