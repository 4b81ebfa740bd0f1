// Goal: components come, change and go, their connectors are told, and one that never returns holds
// up nobody. Method: a broker in this process, connectors that block, workers that are made anew on
// the same data directory.
#include <gtest/gtest.h>

#include <atomic>
#include <future>

#include "base/log_levels.hpp"
#include "connect/stores/component_store.hpp"
#include "tests/unit/connect/worker/worker_fixture.hpp"

namespace weir::connect::worker {
namespace {

class components : public worker_test {
  protected:
    pipeline::component with_word(const std::string& name, const std::string& word) const {
        auto out = source(name);
        out.settings = {
            name, (root_ / name).string(), {{.name = "word", .text = word, .written = word}}};
        return out;
    }
    static std::vector<std::string> hooks(const std::string& name) {
        const auto stage = counting_stage_of(name);
        const std::lock_guard lock(stage->mutex);
        return stage->hooks;
    }
};

TEST_F(components, are_announced_to_their_connectors_once_each_change) {
    const auto told = [](std::size_t count) {
        return eventually([count] { return hooks("told").size() == count; });
    };
    {
        const auto running = make_worker();
        ASSERT_TRUE(running->start(with_word("told", "a"), counting_connector()).has_value());
        ASSERT_TRUE(eventually([&] { return is_in(*running, "told", task_state::running); }));
    }
    EXPECT_EQ(hooks("told"), (std::vector<std::string>{"created a"}));
    {
        const auto running = make_worker();
        auto moved = with_word("told", "a");
        moved.file = "/b.toml";
        ASSERT_TRUE(running->start(std::move(moved), counting_connector()).has_value());
        ASSERT_TRUE(eventually([&] { return is_in(*running, "told", task_state::running); }));
        EXPECT_EQ(hooks("told").size(), 1U);
        EXPECT_EQ(running->real->seen()[0].file, "/b.toml");
        ASSERT_TRUE(running->real->assign(source_id("told"), "/c.toml").has_value());
        EXPECT_EQ(running->real->seen()[0].file, "/c.toml");
        ASSERT_TRUE(running->start(with_word("told", "b"), counting_connector()).has_value());
        ASSERT_TRUE(told(2));
        EXPECT_EQ(hooks("told")[1], "updated a to b");
    }
    const auto running = make_worker();
    ASSERT_EQ(running->real->seen().size(), 1U);
    EXPECT_EQ(running->real->seen()[0].id, source_id("told"));
    EXPECT_EQ(running->real->seen()[0].type, "count");
    ASSERT_TRUE(running->remove({source_id("told"), counting_connector()}));
    EXPECT_EQ(hooks("told").back(), "deleted b");
    EXPECT_TRUE(running->real->seen().empty());
}

TEST_F(components, that_block_for_ever_are_given_up) {
    const auto stage = counting_stage_of("stuck");
    std::promise<void> release;
    const auto released = release.get_future().share();
    std::promise<void> entered;
    std::atomic<bool> first = true;
    stage->limit = 10;
    stage->interfere = [&, released](std::uint64_t next) -> std::optional<sdk::outcome> {
        if (next < 10) return std::nullopt;
        if (first.exchange(false)) entered.set_value();
        released.wait();
        return sdk::ok();
    };
    auto short_time = options();
    short_time.stop_timeout = 200ms;
    {
        const auto running = make_worker(short_time);
        ASSERT_TRUE(running->start(source("stuck"), counting_connector()).has_value());
        ASSERT_EQ(entered.get_future().wait_for(30s), std::future_status::ready);
        running->real->stop_all();
        EXPECT_TRUE(is_in(*running, "stuck", task_state::failed));
        EXPECT_NE(status_of(*running, "stuck").reason.find("did not return"), std::string::npos);
    }
    expect_count("stuck", 10);
    release.set_value();
}

TEST_F(components, whose_stop_blocks_are_given_up_too) {
    const auto stage = counting_stage_of("deaf");
    std::promise<void> release;
    const auto released = release.get_future().share();
    // The poll waits for request_stop(); otherwise the run could end before it is called.
    const auto polling = std::make_shared<std::atomic<bool>>();
    const auto stopping = std::make_shared<std::atomic<bool>>();
    stage->interfere = [polling, stopping](std::uint64_t) {
        *polling = true;
        stopping->wait(false);
        return sdk::ok();
    };
    stage->on_stop = [released, stopping] {
        *stopping = true;
        stopping->notify_all();
        released.wait();
    };
    auto short_time = options();
    short_time.stop_timeout = 200ms;
    {
        const auto running = make_worker(short_time);
        ASSERT_TRUE(running->start(source("deaf"), counting_connector()).has_value());
        ASSERT_TRUE(
            eventually([&] { return *polling && is_in(*running, "deaf", task_state::running); }));
        running->real->stop_all();
        EXPECT_TRUE(is_in(*running, "deaf", task_state::failed));
    }
    release.set_value();
}

TEST_F(components, whose_hooks_block_hold_up_nobody_else) {
    std::promise<void> release;
    const auto released = release.get_future().share();
    std::promise<void> entered;
    counting_stage_of("mute")->on_hook = [&entered, released](const std::string&) {
        entered.set_value();
        released.wait();
    };
    auto short_time = options();
    short_time.stop_timeout = 200ms;
    {
        const auto running = make_worker(short_time);
        ASSERT_TRUE(running->start(source("mute"), counting_connector()).has_value());
        ASSERT_EQ(entered.get_future().wait_for(30s), std::future_status::ready);
        ASSERT_TRUE(running->start(source("lively"), counting_connector()).has_value());
        ASSERT_TRUE(eventually([&] { return is_in(*running, "lively", task_state::running); }));
        EXPECT_TRUE(running->remove({source_id("lively"), counting_connector()}));
        EXPECT_EQ(hooks("lively").back(), "deleted ");
        EXPECT_FALSE(running->real->has_abandoned());
        running->real->stop_all();
        EXPECT_TRUE(is_in(*running, "mute", task_state::failed));
        EXPECT_TRUE(running->real->has_abandoned());
    }
    release.set_value();
}

TEST_F(components, that_do_not_return_from_deleted_are_given_up) {
    const auto stage = counting_stage_of("clinging");
    std::promise<void> release;
    const auto released = release.get_future().share();
    stage->on_hook = [released](const std::string& what) {
        if (what == "deleted") released.wait();
    };
    auto short_time = options();
    short_time.stop_timeout = 200ms;
    const auto running = make_worker(short_time);
    ASSERT_TRUE(running->start(source("clinging"), counting_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return is_in(*running, "clinging", task_state::running); }));
    base::set_logger({"root", "ERROR"});
    testing::internal::CaptureStderr();
    EXPECT_FALSE(running->remove({source_id("clinging"), counting_connector()}));
    EXPECT_TRUE(testing::internal::GetCapturedStderr().contains("did not return"));
    EXPECT_TRUE(running->real->has_abandoned());
    // It is told again by the next worker, unless it comes to an end after all.
    EXPECT_EQ(running->real->seen().size(), 1U);
    release.set_value();
    EXPECT_TRUE(eventually([&] { return running->real->seen().empty(); }));
}

TEST_F(components, fail_on_an_exception_and_run_again_if_memory_was_short) {
    const auto calls = std::make_shared<std::atomic<int>>(0);
    auto throwing = options();
    throwing.transforms = [calls](const auto&) -> data::transform_factory::result_type {
        if (++*calls == 1) throw std::bad_alloc();
        throw std::length_error("too long");
    };
    const auto running = make_worker(throwing);
    auto thrower = source("thrower");
    thrower.smt.emplace_back();
    ASSERT_TRUE(running->start(thrower, counting_connector()).has_value());
    ASSERT_TRUE(eventually(
        [&] { return status_of(*running, "thrower").reason == "unexpected exception: too long"; }));
    EXPECT_TRUE(is_in(*running, "thrower", task_state::failed));
    EXPECT_EQ(*calls, 2);
}

TEST_F(components, that_hang_are_reported_and_leave_few_threads) {
    std::promise<void> release;
    counting_stage_of("hanging")->on_hook =
        [released = release.get_future().share()](const std::string&) { released.wait(); };
    auto short_time = options();
    short_time.stop_timeout = 100ms;
    short_time.request_timeout = 500ms;
    const auto running = make_worker(short_time);
    const auto reports = [&](std::string_view text) {
        return eventually([&] { return status_of(*running, "hanging").reason.contains(text); });
    };
    ASSERT_TRUE(running->start(source("hanging"), counting_connector()).has_value());
    for (int run = 1; run <= 3; ++run) {
        ASSERT_TRUE(reports("does not respond"));
        ASSERT_TRUE(running->real->restart(source_id("hanging")).has_value());
        ASSERT_TRUE(reports("abandoned"));
        ASSERT_TRUE(running->real->restart(source_id("hanging")).has_value());
    }
    EXPECT_TRUE(reports("3 earlier runs of this task still hang"));
    release.set_value();
    EXPECT_TRUE(eventually([&] { return is_in(*running, "hanging", task_state::running); }));
}

TEST_F(components, stop_and_start_on_demand) {
    const auto stage = counting_stage_of("toggled");
    stage->limit = 10;
    const auto running = make_worker();
    const auto id = source_id("toggled");
    ASSERT_TRUE(running->start(source("toggled"), counting_connector()).has_value());
    expect_count("toggled", 10);
    ASSERT_TRUE(running->set_goal(id, task_state::stopped).has_value());
    ASSERT_TRUE(eventually([&] { return is_in(*running, "toggled", task_state::stopped); }));
    EXPECT_EQ(running->real->status()[0].state, task_state::stopped);
    stage->limit = 20;
    ASSERT_TRUE(running->set_goal(id, task_state::running).has_value());
    expect_count("toggled", 20);
    ASSERT_TRUE(running->real->restart_task(id, 0).has_value());
    EXPECT_FALSE(running->real->restart_task(id, 1).has_value());
    EXPECT_FALSE(running->real->restart(source_id("nobody")).has_value());
    ASSERT_TRUE(eventually([&] { return is_in(*running, "toggled", task_state::running); }));
    ASSERT_TRUE(running->forget(id));
    EXPECT_TRUE(running->real->status().empty());
}

TEST_F(components, of_another_kind_than_their_connector_are_refused) {
    const auto running = make_worker();
    const auto refused = running->start(sink("wrong", {"in"}), counting_connector());
    ASSERT_FALSE(refused.has_value());
    EXPECT_EQ(refused.error(), "type record is not a sink");
}

TEST_F(components, without_their_converter_fail_and_say_so) {
    const auto running = make_worker();
    auto component = source("converted");
    component.value_converter.name = "no_such_converter";
    ASSERT_TRUE(running->start(component, counting_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return is_in(*running, "converted", task_state::failed); }));
    EXPECT_NE(status_of(*running, "converted").reason.find("value converter"), std::string::npos);
}

TEST_F(components, wait_for_a_cluster_that_is_not_there_yet) {
    auto nowhere = options();
    nowhere.bootstrap = "127.0.0.1:1";
    nowhere.request_timeout = 200ms;
    const auto running = make_worker(nowhere);
    ASSERT_TRUE(running->start(source("early"), counting_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return is_in(*running, "early", task_state::restarting); }));
    EXPECT_FALSE(status_of(*running, "early").reason.empty());
    running->real->stop_all();
    EXPECT_TRUE(is_in(*running, "early", task_state::stopped));
}

}  // namespace
}  // namespace weir::connect::worker
