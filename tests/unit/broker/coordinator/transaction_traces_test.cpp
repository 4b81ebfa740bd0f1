// Goal: a coordinator whose log has come back without its end decides as its partitions have it: a
// commit that had begun goes on, and what was written belongs to its transaction. Method: a core
// that knows less than the partitions of its shard, on the fault disk.
#include "broker/coordinator/transaction_traces.hpp"

#include <gtest/gtest.h>

#include <cerrno>

#include "base/log.hpp"
#include "broker/protocol/batch_builder.hpp"
#include "tests/support/fault_disk.hpp"
#include "tests/support/manual_shard.hpp"

namespace weir::broker::coordinator {
namespace {

constexpr topic_id topic{.high = 1, .low = 1};
constexpr int partition_count = 3;
constexpr transaction::time_ms now = 1000;
constexpr const char* id = "shop";

class transaction_traces : public testing::Test {
  protected:
    transaction_traces() {
        base::configure_log({.level = base::log_level::off});
        const auto policy = [](const controller::metadata_image&, const std::string&) {
            return replication::topic_policy{};
        };
        replicas_ = std::make_unique<replication::replica_manager>(
            shard_, disk_, replication::replica_options{.self = node_id(1)}, policy,
            std::make_shared<replication::recovered_checkpoints>());
        auto image = std::make_shared<controller::metadata_image>();
        protocol::topic_record record;
        record.name = "t";
        record.topic_id = topic;
        image->apply(record);
        for (int index = 0; index < partition_count; ++index) {
            protocol::partition_record partition;
            partition.topic_id = topic;
            partition.partition_id = partition_index(index);
            partition.replicas = partition.isr = {node_id(1)};
            partition.leader = node_id(1);
            image->apply(partition);
        }
        controller::metadata_delta delta;
        delta.changed_topics.insert(topic);
        replicas_->apply(image, delta);
        transaction::effects out;
        core_.init(1, {.transactional_id = id, .timeout_ms = 1000, .fresh = producer_id(7)}, now,
                   out);
        producer_ = out.replies.at(0).what.producer;
    }

    replication::partition_ref part(int index) {
        return replicas_->find(topic, partition_index(index));
    }
    static transaction::topic_partition at(int index) {
        return {.topic = "t", .partition = partition_index(index)};
    }
    void write(int index) {
        protocol::batch_builder builder;
        builder.add(now, std::nullopt, base::as_bytes("value"));
        auto batch = builder.finish({.producer_id = producer_.id,
                                     .producer_epoch = producer_.epoch,
                                     .base_sequence = 0,
                                     .transactional = true});
        ASSERT_TRUE(part(index)->append(batch, {.transactional = true}).has_value());
    }
    void mark(int index) {
        const log::marker_wish wish{.producer = producer_.id,
                                    .epoch = producer_.epoch + 1,
                                    .marker = {.commits = true},
                                    .above_epoch = true};
        ASSERT_TRUE(part(index)->append_marker(wish).has_value());
    }
    // What the coordinator's log has kept of it.
    void know(int index) {
        transaction::effects out;
        core_.add_partitions(1,
                             {.transactional_id = id,
                              .producer = producer_,
                              .partitions = {at(index)},
                              .client_version = transaction::version_with_epochs},
                             now, out);
    }
    transaction::effects catch_up_now() {
        transaction::effects out;
        catch_up(core_, *replicas_, now, out);
        return out;
    }
    const transaction::transaction& known() { return *core_.find(id); }

    test::manual_shard shard_;
    test::fault_disk disk_;
    std::unique_ptr<replication::replica_manager> replicas_;
    transaction::transaction_core core_{transaction::core_options{}};
    transaction::producer_identity producer_;
};

TEST_F(transaction_traces, of_a_marker_make_the_commit_go_on) {
    write(0);
    write(1);
    know(0);
    know(1);
    mark(0);
    const auto out = catch_up_now();
    EXPECT_EQ(known().state, transaction::transaction_state::prepare_commit);
    ASSERT_EQ(out.markers.size(), 1U);
    EXPECT_EQ(out.markers[0].partitions.size(), 2U);
    EXPECT_EQ(out.records.size(), 1U);
}

TEST_F(transaction_traces, of_records_make_their_partitions_part_of_the_transaction) {
    write(0);
    write(2);
    know(0);
    const auto out = catch_up_now();
    EXPECT_EQ(known().state, transaction::transaction_state::ongoing);
    EXPECT_EQ(known().partitions, (std::set<transaction::topic_partition>{at(0), at(2)}));
    EXPECT_EQ(out.records.size(), 1U);
}

// Its log may come back without the marker.
TEST_F(transaction_traces, of_a_log_that_is_offline_decide_nothing) {
    write(0);
    know(0);
    mark(0);
    part(0)->flush_failed({.code = ENOSPC, .message = "full"});
    const auto out = catch_up_now();
    EXPECT_EQ(known().state, transaction::transaction_state::ongoing);
    EXPECT_TRUE(out.markers.empty());
}

TEST_F(transaction_traces, that_tell_nothing_new_change_nothing) {
    write(0);
    know(0);
    const auto out = catch_up_now();
    EXPECT_TRUE(out.records.empty() && out.markers.empty());
}

}  // namespace
}  // namespace weir::broker::coordinator
