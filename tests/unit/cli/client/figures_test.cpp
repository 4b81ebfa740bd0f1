// Goal: `weir top` shows what the metrics say. Method: two pages of metrics by hand, a second or
// two apart, and the figures and the table that come out of them.
#include "cli/client/figures.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "cli/client/cluster_figures.hpp"

namespace weir::cli {
namespace {

reading read(std::string_view page, double seconds) {
    auto parsed = parse_metrics(page);
    EXPECT_TRUE(parsed) << parsed.error();
    return {.samples = std::move(*parsed), .seconds = seconds};
}

constexpr std::string_view first_page = R"(
kafka_connect_connector_status{connector="shop",status="RUNNING"} 1
kafka_connect_connector_status{connector="shop",status="PAUSED"} 0
kafka_connect_source_task_source_record_poll_total{connector="shop",task="0"} 100
kafka_connect_source_task_source_record_write_total{connector="shop",task="0"} 90
kafka_connect_sink_task_sink_record_read_total{connector="lake",task="0"} 50
kafka_connect_sink_task_sink_record_read_total{connector="lake",task="1"} 70
kafka_log_log_end_offset{topic="orders",partition="0"} 10
kafka_server_broker_topic_metrics_bytes_in_total 1000
)";

constexpr std::string_view second_page = R"(
kafka_connect_connector_status{connector="shop",status="RUNNING"} 1
kafka_connect_connector_status{connector="shop",status="PAUSED"} 0
kafka_connect_connector_status{connector="lake",status="running"} 1
kafka_connect_connector_task_status{connector="lake",task="0",status="running"} 1
kafka_connect_connector_task_status{connector="lake",task="1",status="failed"} 1
kafka_connect_source_task_source_record_poll_total{connector="shop",task="0"} 300
kafka_connect_source_task_source_record_write_total{connector="shop",task="0"} 10
kafka_connect_source_task_poll_batch_avg_time_ms{connector="shop",task="0"} 1.5
kafka_connect_sink_task_sink_record_read_total{connector="lake",task="0"} 150
kafka_connect_sink_task_sink_record_read_total{connector="lake",task="1"} 170
kafka_connect_task_error_total_record_errors{connector="lake",task="1"} 4
kafka_connect_task_error_total_retries{connector="lake",task="1"} 9
kafka_connect_task_error_deadletterqueue_produce_requests{connector="lake",task="1"} 3
kafka_consumer_group_lag{group="connect-lake",topic="orders",partition="0"} 5
kafka_consumer_group_lag{group="connect-lake",topic="orders",partition="1"} 6
kafka_consumer_group_lag{group="others",topic="orders",partition="1"} 1000
kafka_log_log_end_offset{topic="orders",partition="0"} 50
kafka_log_log_end_offset{topic="orders",partition="1"} 20
kafka_log_log_end_offset{topic="idle",partition="0"} 7
kafka_log_log_size_bytes{topic="orders",partition="0"} 4096
kafka_server_broker_topic_metrics_bytes_in_total 5000
)";

TEST(figures, rates_come_of_two_readings) {
    const auto before = read(first_page, 10);
    const auto now = figures_of(read(second_page, 12), &before);
    ASSERT_EQ(now.connectors.size(), 2U);
    const auto& lake = now.connectors[0];
    EXPECT_EQ(lake.name, "lake");
    EXPECT_EQ(lake.kind, "sink");
    EXPECT_EQ(lake.state, "RUNNING");
    EXPECT_EQ(lake.tasks, 2);
    EXPECT_EQ(lake.tasks_failed, 1);
    EXPECT_EQ(lake.records_in, 100);
    EXPECT_EQ(lake.records_out, std::nullopt);
    EXPECT_EQ(lake.lag, 11);
    EXPECT_EQ(lake.errors, 4);
    EXPECT_EQ(lake.retries, 9);
    EXPECT_EQ(lake.dead_letters, 3);
    const auto& shop = now.connectors[1];
    EXPECT_EQ(shop.kind, "source");
    EXPECT_EQ(shop.records_in, 100);
    EXPECT_EQ(shop.records_out, 5) << "a counter that went down counts from 0";
    EXPECT_EQ(shop.batch_ms, 1.5);
    EXPECT_EQ(now.total.records_in, 200);
    ASSERT_EQ(now.topics.size(), 2U);
    EXPECT_EQ(now.topics[0].name, "orders");
    EXPECT_EQ(now.topics[0].partitions, 2);
    EXPECT_EQ(now.topics[0].records_in, 30);
    EXPECT_EQ(now.topics[0].bytes, 4096);
    EXPECT_EQ(now.bytes_in, 2000);
    EXPECT_EQ(now.bytes_out, std::nullopt);
}

TEST(figures, one_reading_has_no_rates) {
    const auto now = figures_of(read(second_page, 12), nullptr);
    EXPECT_EQ(now.connectors[0].records_in, std::nullopt);
    EXPECT_EQ(now.connectors[0].lag, 11);
    EXPECT_EQ(now.bytes_in, std::nullopt);
}

TEST(figures, the_lag_that_the_worker_tells_counts_before_the_brokers) {
    const auto page = std::string(second_page) +
                      "kafka_connect_sink_task_lag{connector=\"lake\",topic=\"orders\"} 3\n";
    EXPECT_EQ(figures_of(read(page, 12), nullptr).connectors[0].lag, 3);
}

TEST(figures, the_table_has_a_row_for_each_and_no_control_characters_of_names) {
    auto page = std::string(second_page);
    page += "kafka_connect_connector_status{connector=\"\x1b[2Jbad\",status=\"RUNNING\"} 1\n";
    const auto before = read(first_page, 10);
    const auto what = figures_of(read(page, 12), &before);
    const auto table = table_of(what, {.topics_max = 1});
    EXPECT_EQ(table.find('\x1b'), std::string::npos);
    EXPECT_NE(table.find("\\x1b[2Jbad"), std::string::npos) << table;
    EXPECT_NE(table.find("2 (1!)"), std::string::npos) << table;
    EXPECT_NE(table.find("total"), std::string::npos) << table;
    EXPECT_NE(table.find("and 1 more"), std::string::npos) << table;
    EXPECT_EQ(table_of({}, {}), "no connectors and no topics\n");
}

TEST(figures, a_group_replaces_the_connectors_of_one_node) {
    auto now = read(first_page, 1);
    now.problems = {"sink.a:b-0: busy", "the disk is full"};
    add_cluster(*base::json::value::parse(R"({"group":"g","files_agree":false,"workers":[
        {"worker_id":"one"},{"worker_id":"one"},{"worker_id":"two"},
        {"worker_id":"two","live":true}],"connectors":[
        {"name":"a:b","type":"sink","connector":{"state":"RUNNING"},"tasks":[
          {"id":0,"worker_id":"two","trace":"busy","figures":{"in":2,"lag":5,"batch_ms":9}},
          {"id":1,"worker_id":"two","figures":{"in":3.5,"batch_ms":1}},{"id":2}]},
        {"name":"v","type":"transform","tasks":[{"id":0,"figures":{"samples":[
          {"name":"weir_transform_state_keys","operator":"join 1","value":7}]}}]}]})"),
                now);
    const auto shown = figures_of(now, nullptr);
    ASSERT_EQ(shown.connectors.size(), 2U);
    EXPECT_EQ(shown.connectors[0].records_in, 5.5);
    EXPECT_EQ(shown.connectors[0].batch_ms, 9);
    EXPECT_EQ(shown.connectors[0].lag, 5);
    EXPECT_EQ(shown.problems, (std::vector<std::string>{"the disk is full", "sink.a:b-0: busy"}));
    const auto table = table_of(shown, {});
    for (const auto* part : {"RETRYING", "2,2,-", "1 one  DOWN", "files differ", "v: join 1"})
        EXPECT_TRUE(table.contains(part)) << part << '\n' << table;
}

TEST(figures, the_table_fits_its_width_and_shows_problems_in_full) {
    const std::string name(90, 'n');
    auto now =
        read(std::string(second_page) + "kafka_connect_connector_status{connector=\"" + name +
                 "\",status=\"running\"} 1\nkafka_log_log_end_offset{topic=\"" + name + "\"} 1\n",
             12);
    now.problems = {"source.shop-0: \x1b[2J " + std::string(200, '#') + " refused"};
    const auto what = figures_of(now, nullptr);
    for (const std::size_t columns : {1, 40, 80, 200}) {
        std::istringstream lines(table_of(what, {.columns = columns}));
        for (std::string line; std::getline(lines, line);)
            EXPECT_LE(line.size(), columns) << line;
    }
    const auto table = table_of(what, {});
    for (const auto* each : {"RETRIES\n", "FAILED", "RETRYING", "n~ ", " refused\n"})
        EXPECT_TRUE(table.contains(each)) << each << "\n" << table;
    EXPECT_EQ(std::ranges::count(table, '#'), 200);
    EXPECT_FALSE(table.contains('\x1b'));
    EXPECT_TRUE(table_of(what, {.columns = 200}).contains("BATCH ms"));
}

TEST(figures, internal_topics_come_last_even_when_they_are_busiest) {
    const auto before = read(first_page, 10);
    const auto page = std::string(second_page) + R"(
kafka_log_log_end_offset{topic="__transaction_state",partition="0"} 9000
kafka_log_log_end_offset{topic="connect-offsets",partition="0"} 8000
)";
    const auto topics = figures_of(read(page, 12), &before).topics;
    ASSERT_EQ(topics.size(), 4U);
    EXPECT_EQ(topics[0].name, "orders");
    EXPECT_EQ(topics[1].name, "idle");
}

TEST(figures, a_capture_has_its_slot_and_its_snapshot) {
    const auto page = std::string(second_page) + R"(
debezium_metrics_MilliSecondsBehindSource{connector="shop",task="0",context="streaming"} 40
debezium_metrics_SnapshotRunning{connector="shop",task="0",context="snapshot"} 1
debezium_metrics_RowsScanned{connector="shop",task="0",context="snapshot",table="a"} 100
debezium_metrics_RowsScanned{connector="shop",task="0",context="snapshot",table="b"} 200
weir_postgres_snapshot_rows_estimated{connector="shop",task="0",table="a"} 400
weir_postgres_snapshot_rows_estimated{connector="shop",task="0",table="b"} 200
weir_postgres_slot_lag_bytes{connector="shop",task="0"} 1500000
weir_postgres_slot_safe_wal_bytes{connector="shop",task="0"} -1
)";
    const auto what = figures_of(read(page, 12), nullptr);
    ASSERT_EQ(what.captures.size(), 1U);
    EXPECT_EQ(what.captures[0].behind_ms, 40);
    EXPECT_EQ(what.captures[0].slot_lag_bytes, 1500000);
    EXPECT_EQ(what.captures[0].safe_wal_bytes, std::nullopt) << "there is no limit";
    const auto table = table_of(what, {});
    EXPECT_NE(table.find("50 % of 600 rows"), std::string::npos) << table;
    EXPECT_NE(table.find("1.5M"), std::string::npos) << table;
    EXPECT_NE(json_of(what).find(R"("captures":[{"name":"shop","behind_ms":40,)"),
              std::string::npos);
}

TEST(figures, the_json_says_null_where_nothing_is_known) {
    const auto text = json_of(figures_of(read(second_page, 12), nullptr));
    EXPECT_NE(text.find(R"({"name":"lake","type":"sink","state":"RUNNING","tasks":2,)"),
              std::string::npos)
        << text;
    EXPECT_NE(text.find(R"("records_in_per_second":null)"), std::string::npos) << text;
    EXPECT_TRUE(text.ends_with("}\n"));
}

TEST(figures, show_the_state_and_the_watermark_of_a_transform) {
    const auto page = read(R"(
weir_transform_state_bytes{connector="pages",task="0",operator="aggregate 1"} 25000
weir_transform_state_keys{connector="pages",task="0",operator="aggregate 1"} 300
weir_transform_watermark_seconds{connector="pages",task="0"} 1772359200.5
weir_transform_watermark_holder{connector="pages",task="0",topic="clicks",partition="2"} 1
weir_transform_watermark_holder{connector="pages",task="0",topic="clicks",partition="3"} 0
weir_transform_late_records_total{connector="pages",task="0"} 7
weir_transform_rebuilds_total{connector="spent",task="0"} 1
)",
                           0);
    const auto made = figures_of(page, nullptr);
    EXPECT_EQ(table_of(made, {}),
              "WINDOWS WATERMARK                HELD BY    LATE\n"
              "pages   2026-03-01T10:00:00.500Z clicks-2      7\n\n"
              "STATE                KEYS  BYTES\n"
              "pages: aggregate 1    300  25.0k\n");
    EXPECT_TRUE(json_of(made).contains(
        R"("states":[{"name":"pages","operators":[{"name":"aggregate 1","keys":300,)"
        R"("bytes":25000}],"watermark_seconds":1772359200.5,"watermark_holder":"clicks-2",)"
        R"("late_records":7,"rebuilds":0},{"name":"spent","operators":[],)"
        R"("watermark_seconds":null,"watermark_holder":null,"late_records":0,"rebuilds":1}])"));
}

}  // namespace
}  // namespace weir::cli
