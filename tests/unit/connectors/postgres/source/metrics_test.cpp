// Goal: dashboards of Debezium find their metrics, and the slot's state is there without a query on
// poll's way. Method: a host that keeps samples; a Postgres of our own for the slot.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <condition_variable>
#include <map>
#include <mutex>

#include "connectors/postgres/source/metrics.hpp"
#include "connectors/postgres/source/server_watch.hpp"
#include "tests/unit/connectors/postgres/private_server.hpp"

namespace weir::connectors::postgres {
namespace {

using namespace std::chrono_literals;

// Samples as "name{label=value,...}".
struct sample_host {
    std::mutex mutex;
    std::condition_variable changed;
    std::map<std::string, double> samples;
    weir_host abi = {sizeof(weir_host), WEIR_ABI_VERSION, this, [](void*, uint32_t, weir_text) {},
                     [](void* context, const weir_metric* sample) {
                         static_cast<sample_host*>(context)->take(*sample);
                     }};

    void take(const weir_metric& sample) {
        std::string name = std::string(sdk::view(sample.name)) + "{";
        for (uint32_t index = 0; index < sample.label_count; ++index) {
            const auto& each = sample.labels[index];
            name += std::string(index == 0 ? "" : ",") + std::string(sdk::view(each.key)) + "=" +
                    std::string(sdk::view(each.value));
        }
        const std::scoped_lock lock(mutex);
        samples[name + "}"] = sample.value;
        changed.notify_all();
    }
    double value(const std::string& name) {
        const std::scoped_lock lock(mutex);
        EXPECT_TRUE(samples.contains(name)) << name;
        return samples[name];
    }
    bool wait_for(const std::string& name) {
        std::unique_lock lock(mutex);
        return changed.wait_for(lock, 30s, [&] { return samples.contains(name); });
    }
};

constexpr std::string_view streaming = "{context=streaming,name=shop,plugin=postgres}";

TEST(metrics, has_debeziums_names_of_the_stream) {
    sample_host host;
    metrics of(sdk::host(&host.abi), "shop");
    of.counts() = {.events = 7,
                   .transactions = 3,
                   .last_event_us = 9'000'000,
                   .last_commit_us = 8'000'000,
                   .connected = true,
                   .queue_bytes = 10,
                   .queue_bytes_max = 100};
    of.table_count("public", "orders") = 5;
    of.publish(10'000'000);
    const auto value = [&](const std::string& name) {
        return host.value("debezium_metrics_" + name + std::string(streaming));
    };
    EXPECT_EQ(value("MilliSecondsBehindSource"), 2000);
    EXPECT_EQ(value("MilliSecondsSinceLastEvent"), 1000);
    EXPECT_EQ(value("TotalNumberOfEventsSeen"), 7);
    EXPECT_EQ(value("NumberOfCommittedTransactions"), 3);
    EXPECT_EQ(value("Connected"), 1);
    EXPECT_EQ(value("QueueRemainingCapacity"), 90);
    EXPECT_EQ(host.value("weir_postgres_table_changes_total{name=shop,table=public.orders}"), 5);
    // Not more than once a second.
    of.counts().events = 8;
    of.publish(10'500'000);
    EXPECT_EQ(value("TotalNumberOfEventsSeen"), 7);
    of.counts().caught_up = true;
    of.publish(11'500'000);
    EXPECT_EQ(value("TotalNumberOfEventsSeen"), 8);
    EXPECT_EQ(value("MilliSecondsBehindSource"), 0);
}

TEST(metrics, tell_of_an_outage_at_once_and_how_long_it_lasts) {
    sample_host host;
    metrics of(sdk::host(&host.abi), "shop");
    const auto value = [&](const std::string& name) {
        return host.value("debezium_metrics_" + name + std::string(streaming));
    };
    of.counts() = {.last_commit_us = 1'000'000, .caught_up = true, .connected = true};
    of.publish(60'000'000);
    EXPECT_EQ(value("Connected"), 1);
    EXPECT_EQ(value("MilliSecondsBehindSource"), 0);
    of.counts().connected = false;
    of.counts().caught_up = false;
    of.publish(60'100'000);
    EXPECT_EQ(value("Connected"), 0);
    of.publish(90'000'000);
    // Not since the last commit: until the outage there was nothing to come.
    EXPECT_EQ(value("MilliSecondsBehindSource"), 30'000);
}

TEST(metrics, are_behind_while_the_server_has_more_though_nothing_is_at_hand) {
    sample_host host;
    metrics of(sdk::host(&host.abi), "shop");
    of.counts() = {.last_commit_us = 1'000'000,
                   .caught_up = true,
                   .connected = true,
                   .received = {1 << 20},
                   .log_end = {64 << 20}};
    of.publish(5'000'000);
    const auto name = "debezium_metrics_MilliSecondsBehindSource" + std::string(streaming);
    EXPECT_EQ(host.value(name), 4000);
    of.counts().received = {64 << 20};
    of.publish(6'000'000);
    EXPECT_EQ(host.value(name), 0);
}

TEST(metrics, have_debeziums_names_of_chunks_where_keys_are_numbers) {
    sample_host host;
    metrics of(sdk::host(&host.abi), "shop");
    of.publish_backfill({.table = "public.a",
                         .rows = 20,
                         .chunks = 2,
                         .tables_left = 1,
                         .chunk_from = 10,
                         .chunk_to = 20});
    const std::string rest = "{context=snapshot,name=shop,plugin=postgres}";
    EXPECT_EQ(host.value("debezium_metrics_ChunkId" + rest), 2);
    EXPECT_EQ(host.value("debezium_metrics_ChunkFrom" + rest), 10);
    EXPECT_EQ(host.value("debezium_metrics_ChunkTo" + rest), 20);
}

TEST(metrics, has_debeziums_names_of_a_snapshot) {
    sample_host host;
    metrics of(sdk::host(&host.abi), "shop");
    snapshot_progress now;
    now.running = true;
    now.duration_ms = 2500;
    now.tables = {{.name = "public.a", .rows_estimated = 9, .rows = 4},
                  {.name = "public.b", .rows = 6, .ended = true}};
    of.publish_snapshot(now);
    const std::string rest = "{context=snapshot,name=shop,plugin=postgres}";
    EXPECT_EQ(host.value("debezium_metrics_SnapshotRunning" + rest), 1);
    EXPECT_EQ(host.value("debezium_metrics_RemainingTableCount" + rest), 1);
    EXPECT_EQ(host.value("debezium_metrics_TotalTableCount" + rest), 2);
    EXPECT_EQ(host.value("debezium_metrics_SnapshotDurationInSeconds" + rest), 2.5);
    EXPECT_EQ(host.value("debezium_metrics_RowsScanned{context=snapshot,name=shop,plugin=postgres,"
                         "table=public.a}"),
              4);
}

TEST(server_watch, tells_of_the_slot_from_a_thread_of_its_own) {
    auto* server = private_server::get();
    if (server == nullptr) GTEST_SKIP() << "no Postgres is installed";
    server->make_database("metered");
    auto session = server->connect("metered");
    must(*session, "SELECT pg_create_logical_replication_slot('watched', 'pgoutput')");
    sample_host host;
    source_settings settings;
    settings.dsn = server->dsn("metered");
    settings.events.prefix = "shop";
    settings.slot.name = "watched";
    {
        server_watch of(sdk::host(&host.abi), settings);
        of.start(session->place());
        const std::string rest = "{name=shop,slot=watched}";
        ASSERT_TRUE(host.wait_for("weir_postgres_slot_spilled_bytes_total" + rest));
        EXPECT_EQ(host.value("weir_postgres_slot_safe_wal_bytes" + rest), -1);
        EXPECT_EQ(host.value("weir_postgres_slot_active" + rest), 0);
        EXPECT_EQ(host.value("weir_postgres_slot_wal_status{name=shop,slot=watched,"
                             "status=reserved}"),
                  1);
        ASSERT_TRUE(of.slot());
        EXPECT_EQ(of.slot()->plugin, "pgoutput");
        EXPECT_TRUE(of.log_end().is_set());
        EXPECT_FALSE(of.ended());
    }
    must(*session, "SELECT pg_drop_replication_slot('watched')");
}

}  // namespace
}  // namespace weir::connectors::postgres
