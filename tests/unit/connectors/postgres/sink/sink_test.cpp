// Goal: the task handles the boundaries of batches and commits, which a running pipeline meets only
// by chance. Method: it receives single records and writes to a real server.
#include "connectors/postgres/sink/sink.hpp"

#include <gtest/gtest.h>

#include "connect/converters/row_converter.hpp"
#include "tests/conformance/connector_suite.hpp"
#include "tests/unit/connectors/postgres/private_server.hpp"

namespace weir::connectors::postgres {
namespace {

struct test_event {
    char op;
    int id;
    std::string members = {};  // of the row, after the id; of a definition, its columns
    std::string header = {};
    int row = 0;  // in its binlog event
};

class sink_on_server : public testing::Test {
  protected:
    void SetUp() override {
        if (private_server::get() == nullptr) GTEST_SKIP() << "Postgres is not installed";
        private_server::get()->make_database("copy");
        dsn_ = private_server::get()->dsn("copy");
        reader_ = private_server::get()->open_session("copy");
    }

    // Returns the offset to read from.
    std::int64_t start(conformance::texts options = {}) {
        options.emplace_back("dsn", dsn_);
        const auto* connector =
            sdk::sink_of<postgres_sink>("postgres", "1", "", sink_option_table());
        task_ = conformance::settings_of(*connector, options, "").with_abi([](weir_settings given) {
            given.tolerates = 1;
            return std::make_unique<postgres_sink>(sdk::host(), sdk::settings(given));
        });
        weir_partition partition = {sdk::text("topic"), 0, 1, 0};
        EXPECT_EQ(task_->resume({&partition, 1}).reason, "");
        offset_ = std::max(partition.offset, std::int64_t{0});
        return partition.offset;
    }

    // A dot for each accepted record and an x for each bad one, or the error.
    std::string put(const std::vector<test_event>& events) {
        connect::data::arena memory;
        std::vector<weir_record> records;
        for (const auto& each : events) {
            const auto row = R"({"id":)" + std::to_string(each.id);
            auto value = R"({"source":{"connector":"x","schema":"public","table":"t","row":)" +
                         std::to_string(each.row) + R"(},"op":")" + each.op + "\",";
            if (each.op == 's')
                value += R"("after":null,"definition":{"version":1,"key":["id"],)"
                         R"("columns":[{"name":"id","attnum":1,"type":"integer"},)" +
                         each.members + "]}}";
            else
                value.append(each.op == 'd' ? "\"before\":" : "\"after\":")
                    .append(row)
                    .append(each.members)
                    .append("}}");
            const auto header = memory.take_array<weir_header>(1);
            header[0] = {.key = sdk::text(each.header)};
            records.push_back({.topic = sdk::text("topic"),
                               .header_count = 1,
                               .offset = offset_++,
                               .key = rows_.convert({.value = memory.copy(row + "}")}, memory),
                               .value = rows_.convert({.value = memory.copy(value)}, memory),
                               .headers = header.data()});
        }
        std::vector<weir_result> results(records.size());
        auto out = task_->put(records, results).reason;
        if (!out.empty()) return out;
        for (const auto& each : results)
            out += each.status == WEIR_OK ? '.' : 'x';
        return out;
    }

    std::string commit() {
        const weir_partition partition = {sdk::text("topic"), 0, 1, offset_};
        return task_
            ->commit({.size = sizeof(weir_cut), .partitions = &partition, .partition_count = 1})
            .reason;
    }
    std::string table() {
        return reader_
            ->query_row("SELECT string_agg(t::text, '' ORDER BY id) AS rows FROM public.t")
            ->string("rows");
    }
    void run(const std::string& sql) {
        ASSERT_TRUE(reader_->execute("SET search_path = public; " + sql));
    }

    std::string dsn_;
    std::unique_ptr<sql_session> reader_;
    connect::converters::row_converter rows_;
    std::unique_ptr<postgres_sink> task_;
    std::int64_t offset_ = 0;
};

TEST_F(sink_on_server, it_keeps_the_contract_of_connectors) {
    conformance::check_connector({.plugin = WEIR_POSTGRES_PLUGIN,
                                  .type = "postgres",
                                  .as = conformance::role::sink,
                                  .settings = {{"dsn", dsn_}}});
}

TEST_F(sink_on_server, a_key_change_survives_a_commit_and_a_restart_between_its_events) {
    run("CREATE TABLE t (id int PRIMARY KEY, doc text NOT NULL, own text); INSERT INTO t VALUES "
        "(1, 'large', 'mine')");
    const test_event removal = {'d', 1, "", "__debezium.newkey"};
    EXPECT_EQ(start(), -1);
    EXPECT_EQ(put({{'c', 5, R"(,"doc":"five")"}, removal}), "..");
    EXPECT_EQ(commit(), "");
    EXPECT_EQ(start(), 1);
    EXPECT_EQ(put({removal}), ".");
    EXPECT_EQ(commit(), "");
    EXPECT_EQ(put({{'c', 2, R"(,"doc":"__debezium_unavailable_value")", "__debezium.oldkey"}}),
              ".");
    EXPECT_EQ(commit(), "");
    EXPECT_EQ(table(), "(2,large,mine)(5,five,)");
}

TEST_F(sink_on_server, the_halves_of_two_key_changes_are_no_pair) {
    run("CREATE TABLE t (id int PRIMARY KEY, own text); INSERT INTO t VALUES (1, 'mine')");
    start();
    EXPECT_EQ(put({{'d', 1, "", "__debezium.newkey", 0}, {'c', 102, "", "__debezium.oldkey", 1}}),
              "..");
    EXPECT_EQ(commit(), "");
    EXPECT_EQ(table(), "(102,)");
}

TEST_F(sink_on_server, the_second_of_two_writers_is_refused) {
    run("CREATE TABLE t (id int PRIMARY KEY)");
    start();
    EXPECT_EQ(put({{'c', 1}}), ".");
    auto first = std::move(task_);
    start();
    offset_ = 1;
    EXPECT_EQ(commit(), "");
    task_ = std::move(first);
    EXPECT_TRUE(commit().contains("offsets in the target have changed"));
    EXPECT_EQ(table(), "");
}

TEST_F(sink_on_server, bad_rows_are_found_beside_exchanged_values_and_in_a_copy) {
    run("CREATE TABLE t (id int PRIMARY KEY, n int2 NOT NULL UNIQUE, own text); INSERT INTO t "
        "VALUES (1, 1, 'a'), (2, 2, 'b')");
    start();
    EXPECT_EQ(put({{'u', 1, ",\"n\":2"}, {'u', 2, ",\"n\":1"}, {'c', 3, ",\"n\":1"}, {'u', 4}}),
              "..xx");
    EXPECT_EQ(commit(), "");
    EXPECT_EQ(table(), "(1,2,a)(2,1,b)");
    std::vector<test_event> many;
    for (int id = 10; id < 510; ++id)
        many.push_back({'c', id, ",\"n\":" + std::to_string(id == 20 ? 99999 : id)});
    EXPECT_EQ(put(many), std::string(10, '.') + "x" + std::string(489, '.'));
    EXPECT_EQ(commit(), "");
    EXPECT_EQ(std::ranges::count(table(), '('), 501);
}

TEST_F(sink_on_server, exchanged_and_reused_column_names_follow_the_source) {
    const auto columns = [](int a, int b) {
        return R"({"name":"a","type":"text","attnum":)" + std::to_string(a) +
               R"(},{"name":"b","type":"text","missing":"it's","attnum":)" + std::to_string(b) +
               "}";
    };
    for (const auto* mode : {"basic", "full"}) {
        start({{"schema.evolution", mode}, {"state_schema", mode}});
        EXPECT_EQ(put({{'s', 0, columns(2, 3)},
                       {'c', 1, R"(,"a":"A","b":"B")"},
                       {'s', 0, columns(3, 2)},
                       {'s', 0, columns(3, 4)}}),
                  "....");
        EXPECT_EQ(commit(), "");
        EXPECT_EQ(table(), "(1,B,it's)") << mode;
        task_.reset();
        run("DROP TABLE t");
    }
}

}  // namespace
}  // namespace weir::connectors::postgres
