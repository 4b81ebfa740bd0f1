// Goal: the offsets of a connector without hooks can be changed, and a task that still runs cannot
// undo that. Method: the fixture's source, whose worker does not know of the change.
#include "connect/herder/offsets/offsets.hpp"

#include "connect/herder/offsets/offsets_json.hpp"
#include "tests/unit/connect/worker/worker_fixture.hpp"

namespace weir::connect::worker {
namespace {

TEST_F(worker_test, changing_the_offsets_of_a_source_fences_its_task) {
    using base::json::value;
    auto builtin = options();
    builtin.producer = kafka::client_choice::builtin;
    const offsets::target target{
        .options = std::make_shared<worker_options>(builtin),
        .component = std::make_shared<pipeline::component>(source("moved")),
        .connector = counting_connector(),
        .deadline = std::chrono::steady_clock::now() + 120s};
    const auto shown = [&] { return offsets::read(target).value_or(value()); };
    EXPECT_EQ(shown().dump(), R"({"offsets":[]})");
    const auto stage = counting_stage_of("moved");
    stage->limit = 10;
    const auto zombie = make_worker(builtin);
    ASSERT_TRUE(zombie->start(*target.component, target.connector));
    ASSERT_TRUE(eventually([&] { return shown().dump().contains(R"({"n":10})"); }));

    auto text = shown().dump();
    text.replace(text.find(R"({"n":10})"), 8, R"({"n":3})");
    EXPECT_TRUE(
        offsets::alter(target, *value::parse(text)).value_or("").contains("another system"));
    {
        const std::lock_guard lock(stage->mutex);
        stage->limit = 20;
    }
    ASSERT_TRUE(eventually([&] { return is_in(*zombie, "moved", task_state::failed); }));
    EXPECT_EQ(shown().dump(), text);
    EXPECT_TRUE(offsets::reset(target));
    EXPECT_EQ(shown().dump(), R"({"offsets":[]})");
}

TEST(offsets_json, a_partition_is_found_in_any_order_of_its_members) {
    const offsets::position_map stored = {{R"({"b":1,"a":2})", "{}"}};
    EXPECT_EQ(offsets::with_stored_keys({{R"({"a":2,"b":1})", "{}"}}, stored), stored);
    EXPECT_NE(offsets::with_stored_keys({{R"({"a":1,"b":2})", "{}"}}, stored), stored);
}

}  // namespace
}  // namespace weir::connect::worker
