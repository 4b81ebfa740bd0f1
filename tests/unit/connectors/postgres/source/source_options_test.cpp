// Goal: what a user sets takes effect, also beside the stream and while nobody polls: modes of the
// snapshot, what it reads of added tables, the slot's limits and end, tables that come by
// themselves. Method: the plugin's functions as a host calls them, on a Postgres of our own.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

#include "tests/unit/connectors/postgres/private_server.hpp"
#include "tests/unit/connectors/postgres/source/source_rig.hpp"

namespace weir::connectors::postgres {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::UnorderedElementsAre;
using namespace std::chrono_literals;

class options_of_source : public testing::Test {
  protected:
    void SetUp() override {
        server_ = private_server::get();
        if (server_ == nullptr) GTEST_SKIP() << "no Postgres is installed";
        server_->make_database("optioned");
        outside_ = server_->connect("postgres");
        sql_ = server_->connect("optioned");
        must(*sql_, "CREATE TABLE a (id int PRIMARY KEY, v text); INSERT INTO a VALUES (1, 'a')");
        rig_ = std::make_unique<source_rig>(server_->dsn("optioned"));
    }
    void TearDown() override {
        rig_.reset();
        if (server_ != nullptr) drop_slot();
    }
    void drop_slot() {
        EXPECT_TRUE(soon([&] {
            return must(*outside_, "SELECT count(*) FROM pg_replication_slots WHERE active") == "0";
        }));
        must(*outside_,
             "SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots");
    }
    std::string slots() { return must(*outside_, "SELECT count(*) FROM pg_replication_slots"); }
    // A table with rows 1 to 9.
    void make_table(const std::string& name) {
        must(*sql_, "CREATE TABLE " + name + " (id int PRIMARY KEY, v text)");
        must(*sql_, "INSERT INTO " + name + " SELECT g, 'v' FROM generate_series(1, 9) g");
    }
    void write_log() {
        must(*sql_,
             "SELECT length(pg_logical_emit_message(true, 'x', repeat('x', 3000000))::text)");
    }
    bool soon(const std::function<bool()>& is) {
        const auto end = std::chrono::steady_clock::now() + 30s;
        while (!is()) {
            if (std::chrono::steady_clock::now() > end) return false;
            must(*outside_, "SELECT pg_sleep(0.005)");  // others have the processor
        }
        return true;
    }
    // The source fails for good, though it may be tried again before.
    bool fails() {
        return soon([&] { return !rig_->poll() && rig_->status() == WEIR_FATAL; });
    }

    private_server* server_ = nullptr;
    std::unique_ptr<connection> outside_;
    std::unique_ptr<connection> sql_;
    std::unique_ptr<source_rig> rig_;
};

TEST_F(options_of_source, snapshot_mode_always_reads_at_each_start) {
    rig_->set("snapshot.mode", "always");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(2)) << rig_->error();
    EXPECT_THAT(rig_->records(), ElementsAre("r a 1 a", "r a 1 a"));
}

TEST_F(options_of_source, snapshot_mode_when_needed_reads_again_after_a_gap_alone) {
    rig_->set("snapshot.mode", "when_needed");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    ASSERT_TRUE(rig_->start());
    must(*sql_, "INSERT INTO a VALUES (2, 'b')");
    ASSERT_TRUE(rig_->wait_for(2)) << rig_->error();
    rig_->crash();
    drop_slot();
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(4)) << rig_->error();
    EXPECT_THAT(rig_->records(), ElementsAre("r a 1 a", "c a 2 b", "r a 1 a", "r a 2 b"));
}

TEST_F(options_of_source, keys_and_topics_stay_what_they_were_until_the_user_says_so) {
    must(*sql_, "CREATE TABLE \"t\u00f6\" (id int, tenant int, PRIMARY KEY (tenant, id))");
    int id = 0;
    // The key of another row, after another start.
    const auto next = [&] {
        must(*sql_, "INSERT INTO \"t\u00f6\" VALUES (" + std::to_string(++id) + ", 70)");
        const bool began = rig_->start();
        EXPECT_TRUE(began && rig_->wait_for(static_cast<std::size_t>(id) + 1)) << rig_->error();
        const auto found = std::ranges::find_if(
            rig_->keys().rbegin(), rig_->keys().rend(),
            [](const std::string& key) { return key.starts_with("test.public.t_"); });
        return found == rig_->keys().rend() ? std::string() : *found;
    };
    rig_->set("tables", "public.*");
    EXPECT_EQ(next(), "test.public.t_ 70 1");
    EXPECT_FALSE(rig_->has_logged("records.version"));
    // What the first release stored had neither.
    auto& offset = rig_->positions()[std::string(log_partition)];
    for (const std::string part : {"\"version\":2,", ",\"records\":2"}) {
        ASSERT_NE(offset.find(part), offset.npos) << offset;
        offset.erase(offset.find(part), part.size());
    }
    EXPECT_EQ(next(), "test.public.t__ 2 70");
    EXPECT_TRUE(rig_->has_logged("records.version = 2"));
    EXPECT_EQ(next(), "test.public.t__ 3 70");
    rig_->set("records.version", "2");
    EXPECT_EQ(next(), "test.public.t_ 70 4");
    rig_->unset("records.version");
    EXPECT_EQ(next(), "test.public.t_ 70 5");
}

TEST_F(options_of_source, one_value_or_delete_does_not_stop_the_other_tables) {
    must(*sql_,
         "CREATE TABLE n (id int PRIMARY KEY, code text NOT NULL UNIQUE, v numeric NOT NULL); "
         "ALTER TABLE n REPLICA IDENTITY USING INDEX n_code_key; INSERT INTO n VALUES (1, 'x', "
         "'NaN')");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(2)) << rig_->error();
    must(*sql_, "UPDATE n SET code = 'y'; DELETE FROM n; INSERT INTO a VALUES (2, 'b')");
    ASSERT_TRUE(rig_->wait_for(5)) << rig_->error();
    EXPECT_THAT(rig_->records(), UnorderedElementsAre("r a 1 a", "r n 1 x null", "u n 1 y null",
                                                      "d n null y null", "c a 2 b"));
    EXPECT_TRUE(rig_->has_logged("public.n, column v: a Decimal cannot represent NaN"));
    EXPECT_TRUE(rig_->has_logged("does not include id"));
}

TEST_F(options_of_source, a_slot_is_dropped_on_stop_if_that_is_asked_for) {
    rig_->set("slot.drop.on.stop", "true");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    EXPECT_EQ(slots(), "1");
    rig_->crash();
    EXPECT_EQ(slots(), "0");
}

TEST_F(options_of_source, an_added_table_is_read_as_a_snapshot_would) {
    for (const auto* name : {"chosen", "left_out"})
        make_table(name);
    rig_->set("tables", "public.a");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    rig_->set("tables", "public.*");
    rig_->set("snapshot.include.collection.list", "public.chosen");
    rig_->set("snapshot.select.statement",
              "overrides.public.chosen=SELECT v, id FROM chosen WHERE id > 7");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(3)) << rig_->error();
    must(*sql_, "INSERT INTO left_out VALUES (10, 'later')");
    ASSERT_TRUE(rig_->wait_for(4)) << rig_->error();
    EXPECT_THAT(rig_->records(),
                ElementsAre("r a 1 a", "r chosen 8 v", "r chosen 9 v", "c left_out 10 later"));
}

TEST_F(options_of_source, a_table_that_is_owed_is_read_though_the_source_ends_at_once) {
    make_table("b");
    rig_->set("tables", "public.a");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    rig_->set("tables", "public.*");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll(0ms)) << rig_->error();
    rig_->commit();
    ASSERT_TRUE(rig_->start());
    EXPECT_TRUE(rig_->wait_for(10)) << rig_->error();
}

TEST_F(options_of_source, an_added_table_is_read_though_a_gap_was_accepted_before) {
    make_table("b");
    rig_->set("tables", "public.a");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    rig_->crash();
    drop_slot();
    rig_->set("on_gap", "accept");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll()) << rig_->error();
    must(*sql_, "INSERT INTO a VALUES (2, 'b')");
    ASSERT_TRUE(rig_->wait_for(2)) << rig_->error();
    rig_->set("tables", "public.*");
    ASSERT_TRUE(rig_->start());
    EXPECT_TRUE(rig_->wait_for(11)) << rig_->error();
}

TEST_F(options_of_source, a_table_that_is_made_while_it_streams_is_captured_whole) {
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    make_table("late");
    ASSERT_TRUE(rig_->wait_for(10)) << rig_->error();
    must(*sql_, "UPDATE late SET v = 'w' WHERE id = 1");
    ASSERT_TRUE(rig_->wait_for(11)) << rig_->error();
    EXPECT_EQ(rig_->records().back(), "u late 1 w");
    // The same name, another table.
    must(*sql_, "DROP TABLE late");
    make_table("late");
    ASSERT_TRUE(rig_->wait_for(20)) << rig_->error();
    EXPECT_EQ(std::ranges::count(rig_->records(), "r late 9 v"), 2);
}

TEST_F(options_of_source, a_slot_beyond_its_limit_is_told_of_while_nobody_polls) {
    rig_->set("slot.max_lag", "1MiB");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    write_log();
    EXPECT_TRUE(soon([&] { return rig_->has_logged("more than slot.max_lag (1048576)"); }));
    EXPECT_TRUE(rig_->poll()) << rig_->error();
}

TEST_F(options_of_source, a_slot_beyond_its_limit_is_dropped_while_nobody_polls) {
    rig_->set("slot.max_lag", "1MiB");
    rig_->set("slot.on_max_lag", "drop_slot");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    write_log();
    EXPECT_TRUE(soon([&] { return slots() == "0"; }));
    ASSERT_TRUE(fails());
    EXPECT_THAT(rig_->error(), HasSubstr("the slot was dropped"));
}

TEST_F(options_of_source, a_slot_in_use_ends_the_source_after_the_tries_that_are_set) {
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    source_rig other(server_->dsn("optioned"));
    other.positions() = rig_->positions();
    other.set("slot.max.retries", "1");
    ASSERT_TRUE(other.start());
    EXPECT_FALSE(other.poll());
    EXPECT_EQ(other.status(), WEIR_RETRY);
    EXPECT_FALSE(other.poll());
    EXPECT_EQ(other.status(), WEIR_FATAL);
    EXPECT_THAT(other.error(), HasSubstr("is in use"));
}

TEST_F(options_of_source, initial_statements_run_in_each_session) {
    rig_->set("database.initial.statements", "SET application_name = 'prepared'");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    // That of the stream's catalogue and that which watches.
    EXPECT_TRUE(soon([&] {
        return must(*outside_,
                    "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'prepared'") ==
               "2";
    }));
}

TEST_F(options_of_source, an_outage_is_seen_in_the_metrics) {
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    ASSERT_TRUE(soon([&] {
        return rig_->poll() && rig_->metric("debezium_metrics_Connected") == 1 &&
               rig_->metric("debezium_metrics_MilliSecondsBehindSource") == 0;
    }));
    must(*outside_, "ALTER DATABASE optioned ALLOW_CONNECTIONS false");
    must(
        *outside_,
        "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE datname = 'optioned'");
    EXPECT_TRUE(soon([&] {
        return !rig_->poll() && rig_->metric("debezium_metrics_Connected") == 0 &&
               rig_->metric("debezium_metrics_MilliSecondsBehindSource") > 500;
    }));
    must(*outside_, "ALTER DATABASE optioned ALLOW_CONNECTIONS true");
    EXPECT_TRUE(soon([&] {
        return rig_->poll() && rig_->metric("debezium_metrics_Connected") == 1 &&
               rig_->metric("debezium_metrics_MilliSecondsBehindSource") == 0;
    }));
}

TEST_F(options_of_source, no_timeout_of_the_server_ends_a_session) {
    // With their names of all versions.
    const std::string timeouts =
        "name IN ('statement_timeout', 'transaction_timeout', 'idle_session_timeout', "
        "'idle_in_transaction_session_timeout', 'lock_timeout')";
    const auto names = outside_->query("SELECT name FROM pg_settings WHERE " + timeouts);
    ASSERT_TRUE(names);
    for (std::size_t row = 0; row < names->size(); ++row)
        must(*outside_,
             "ALTER DATABASE optioned SET " + std::string(names->text(row, 0)) + " = '1h'");
    auto session = server_->connect("optioned");
    EXPECT_EQ(
        must(*session, "SELECT count(*) FROM pg_settings WHERE setting <> '0' AND " + timeouts),
        "0");
}

}  // namespace
}  // namespace weir::connectors::postgres
