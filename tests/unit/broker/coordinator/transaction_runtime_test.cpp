// Goal: a marker that failed is written again, but not to a later topic of the same name.
// Method: the runtime of one partition, with a marker writer whose first attempt fails.
#include "broker/coordinator/transaction_runtime.hpp"

#include <gtest/gtest.h>

#include "base/log.hpp"
#include "tests/support/fault_disk.hpp"
#include "tests/support/manual_shard.hpp"
#include "tests/unit/broker/coordinator/single_node.hpp"

namespace weir::broker::coordinator {
namespace {

io::task<std::vector<topic_partition>> left_to_mark(std::vector<topic_partition> partitions) {
    co_return partitions;
}

TEST(transaction_runtime, does_not_repeat_a_marker_in_a_topic_that_was_created_again) {
    base::configure_log({.level = base::log_level::off});
    test::manual_shard shard;
    test::fault_disk disk;
    const auto replicas = single_node(shard, disk);
    create_topic(*replicas, "__transaction_state", {.high = 1, .low = 1});
    create_topic(*replicas, "kept", {.high = 1, .low = 2});
    create_topic(*replicas, "replaced", {.high = 1, .low = 3});
    std::vector<std::vector<topic_partition>> attempts;
    const auto write = [&](transaction::marker_work work, std::int32_t) {
        attempts.push_back(work.partitions);
        if (attempts.size() > 1) work.partitions.clear();
        return left_to_mark(std::move(work.partitions));
    };
    io::task_group tasks(shard);
    const auto runtime = std::make_shared<transaction_runtime>(
        shard, *replicas, replicas->find({.high = 1, .low = 1}, partition_index(0)),
        transaction::core_options{}, write, tasks);
    while (runtime->load_some() == false) {
    }
    const auto ask = [&](auto step, const auto& wish) {
        return shard
            .result_of(runtime->ask([&](auto& core, auto token, auto now, auto& out) {
                (core.*step)(token, wish, now, out);
            }))
            ->value();
    };
    using namespace transaction;
    const init_wish init = {.transactional_id = "a", .timeout_ms = 60'000, .fresh = producer_id(7)};
    const auto producer = ask(&transaction_core::init, init).producer;
    const topic_partition kept = {.topic = "kept", .partition = partition_index(0)};
    const topic_partition replaced = {.topic = "replaced", .partition = partition_index(0)};
    ask(&transaction_core::add_partitions,
        add_wish{.transactional_id = "a", .producer = producer, .partitions = {kept, replaced}});
    ask(&transaction_core::end,
        end_wish{.transactional_id = "a", .producer = producer, .commits = true});
    ASSERT_TRUE(shard.run_until([&] { return !attempts.empty(); }));

    create_topic(*replicas, "replaced", {.high = 1, .low = 4});
    shard.advance(std::chrono::seconds(1));
    ASSERT_TRUE(shard.run_until([&] { return runtime->core().find("a")->is_complete(); }));
    EXPECT_EQ(attempts, (std::vector<std::vector<topic_partition>>{{kept, replaced}, {kept}}));
    shard.result_of(runtime->read([](const transaction_core&) {}));
    const auto stopped = shard.spawn(replicas->stop());
    ASSERT_TRUE(shard.run_until([&] { return *stopped; }));
}

}  // namespace
}  // namespace weir::broker::coordinator
