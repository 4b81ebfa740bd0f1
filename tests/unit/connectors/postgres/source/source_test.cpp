// Goal: a source gives each row and each change once, in order, whole transactions at a time,
// whatever breaks; it refuses gaps by name; tables that are added are read beside the stream.
// Method: the plugin's functions as a host calls them, on a Postgres of our own that loses its
// sessions, slots and columns on the way.
#include "connectors/postgres/source/source.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/unit/connectors/postgres/private_server.hpp"
#include "tests/unit/connectors/postgres/source/source_rig.hpp"

namespace weir::connectors::postgres {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using namespace std::chrono_literals;

class source_on_server : public testing::Test {
  protected:
    void SetUp() override {
        server_ = private_server::get();
        if (server_ == nullptr) GTEST_SKIP() << "no Postgres is installed";
        drop_slots();
        server_->make_database("captured");
        sql_ = server_->connect("captured");
        must(*sql_, "CREATE TABLE a (id int PRIMARY KEY, v text)");
        rig_ = std::make_unique<source_rig>(server_->dsn("captured"));
    }
    void TearDown() override {
        rig_.reset();
        if (server_ != nullptr) drop_slots();
    }
    void drop_slots() const {
        auto session = server_->connect("postgres");
        must(*session,
             "SELECT count(pg_terminate_backend(active_pid)) FROM pg_replication_slots "
             "WHERE active");
        const auto end = std::chrono::steady_clock::now() + 10s;
        while (must(*session, "SELECT count(*) FROM pg_replication_slots WHERE active") != "0" &&
               std::chrono::steady_clock::now() < end) {
        }
        must(*session,
             "SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots");
    }
    // All sessions of the database end.
    void cut() const {
        auto session = server_->connect("postgres");
        must(*session,
             "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity "
             "WHERE datname = 'captured'");
    }
    void rows(int from, int to) {
        must(*sql_, "INSERT INTO a SELECT g, 'v' || g FROM generate_series(" +
                        std::to_string(from) + "," + std::to_string(to) + ") g");
    }
    // While the first table is read, the second is rewritten and the third dropped.
    void alter_during_snapshot() {
        must(*sql_,
             "CREATE TABLE b (id int PRIMARY KEY, v text); INSERT INTO b VALUES (1, 'b'); "
             "CREATE TABLE c (id int PRIMARY KEY); SELECT pg_advisory_lock(7)");
        rows(1, 3);
        rig_->set("tables", "public.a,public.b,public.c");
        rig_->set("snapshot.filter", "public.a=pg_advisory_xact_lock_shared(7) IS NOT NULL");
        rig_->set("snapshot.max.threads", "1");
        ASSERT_TRUE(rig_->start());
        const std::string waits =
            "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted";
        while (must(*sql_, waits) == "0")
            ASSERT_TRUE(rig_->poll(1ms)) << rig_->error();
        must(*sql_,
             "ALTER TABLE b ALTER id TYPE bigint; DROP TABLE c; SELECT pg_advisory_unlock(7)");
    }
    // Temporary ones go soon after their sessions.
    void expect_slots(int count) {
        const auto end = std::chrono::steady_clock::now() + 10s;
        const auto wanted = std::to_string(count);
        std::string got;
        while ((got = must(*sql_, "SELECT count(*) FROM pg_replication_slots")) != wanted &&
               std::chrono::steady_clock::now() < end) {
        }
        EXPECT_EQ(got, wanted);
    }
    // Durable changes of rows `from` to `to`, each once, in order.
    void expect_rows(std::size_t begin, const std::string& op, int from, int to) const {
        const auto& got = rig_->records();
        ASSERT_EQ(got.size(), begin + static_cast<std::size_t>(to - from + 1));
        for (int id = from; id <= to; ++id)
            ASSERT_EQ(got[begin + static_cast<std::size_t>(id - from)],
                      op + " a " + std::to_string(id) + " v" + std::to_string(id));
    }

    private_server* server_ = nullptr;
    std::unique_ptr<connection> sql_;
    std::unique_ptr<source_rig> rig_;
};

TEST_F(source_on_server, the_snapshot_comes_first_and_changes_follow) {
    rows(1, 3);
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(3)) << rig_->error();
    must(*sql_, "UPDATE a SET v = 'x' WHERE id = 1; DELETE FROM a WHERE id = 2; TRUNCATE a");
    rows(9, 9);
    ASSERT_TRUE(rig_->wait_for(6)) << rig_->error();
    EXPECT_THAT(rig_->records(), ElementsAre("r a 1 v1", "r a 2 v2", "r a 3 v3", "u a 1 x",
                                             "d a 2 null", "c a 9 v9"));
}

TEST_F(source_on_server, a_snapshot_alone_ends_with_a_position_and_is_not_made_again) {
    rows(1, 3);
    rig_->set("snapshot.mode", "initial_only");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(3)) << rig_->error();
    rows(4, 4);
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll()) << rig_->error();
    EXPECT_EQ(rig_->pending(), 0U);
    expect_rows(0, "r", 1, 3);
    expect_slots(0);
}

TEST_F(source_on_server, a_slot_of_somebody_else_is_left_alone_by_a_first_start) {
    must(*sql_, "CREATE PUBLICATION weir_test FOR TABLE a");
    must(*sql_, "SELECT pg_create_logical_replication_slot('weir_test', 'pgoutput')");
    rows(1, 3);
    ASSERT_TRUE(rig_->start());
    EXPECT_FALSE(rig_->poll());
    EXPECT_EQ(rig_->status(), WEIR_FATAL);
    for (const auto* each : {"\"weir_test\"", "slot.name", "pg_drop_replication_slot('weir_test')",
                             "snapshot.mode = \"never\""})
        EXPECT_THAT(rig_->error(), HasSubstr(each));
    expect_slots(1);
    rig_->set("snapshot.mode", "never");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(3)) << rig_->error();
    expect_rows(0, "c", 1, 3);
}

TEST_F(source_on_server, a_first_start_that_was_cut_off_is_made_again_with_its_slot) {
    rows(1, 3);
    for (int round = 0; round < 3; ++round) {
        ASSERT_TRUE(rig_->start());
        while (rig_->pending() == 0)
            ASSERT_TRUE(rig_->poll() || rig_->status() == WEIR_RETRY) << rig_->error();
    }
    EXPECT_THAT(rig_->positions(), ElementsAre(testing::Key(claim_partition)));
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(3)) << rig_->error();
    expect_rows(0, "r", 1, 3);
    // From now on the slot is known by the position alone.
    rig_->crash();
    rig_->positions().clear();
    ASSERT_TRUE(rig_->start());
    while (!rig_->poll() && rig_->status() == WEIR_RETRY) {
    }
    EXPECT_EQ(rig_->status(), WEIR_FATAL);
}

TEST_F(source_on_server, a_first_start_that_was_cut_off_continues_on_another_node) {
    rows(1, 3);
    ASSERT_TRUE(rig_->start());
    while (rig_->pending() == 0)
        ASSERT_TRUE(rig_->poll()) << rig_->error();
    rig_->crash();
    source_rig other(server_->dsn("captured"));
    other.positions() = rig_->positions();
    ASSERT_TRUE(other.start());
    ASSERT_TRUE(other.wait_for(3)) << other.error();
    EXPECT_THAT(other.records(), ElementsAre("r a 1 v1", "r a 2 v2", "r a 3 v3"));
    expect_slots(1);
}

TEST_F(source_on_server, the_slot_is_created_only_after_its_claim_is_committed) {
    rows(1, 3);
    ASSERT_TRUE(rig_->start());
    for (int polls = 0; polls < 5; ++polls)
        ASSERT_TRUE(rig_->poll_once()) << rig_->error();
    expect_slots(0);
    rig_->commit();
    ASSERT_TRUE(rig_->wait_for(3)) << rig_->error();
    EXPECT_THAT(rig_->positions()[std::string(tables_partition)], HasSubstr("\"added\""));
}

TEST_F(source_on_server, the_local_claim_of_an_earlier_release_is_accepted) {
    rows(1, 3);
    must(*sql_, "SELECT pg_create_logical_replication_slot('weir_test', 'pgoutput')");
    const auto system = must(*sql_, "SELECT system_identifier FROM pg_control_system()");
    const auto file = rig_->directory() + "/slot-in-the-making";
    std::filesystem::create_directories(rig_->directory());
    std::ofstream(file) << "version 1\nweir_test " << system << " 0/0\n";
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(3)) << rig_->error();
    expect_rows(0, "r", 1, 3);
    while (rig_->is_open() && rig_->poll())
        rig_->commit();
    EXPECT_FALSE(std::filesystem::exists(file));
}

TEST_F(source_on_server, a_short_snapshot_that_fails_is_given_once) {
    rows(1, 1000);
    // The first time, the row of the second table takes longer than the session lives.
    must(*sql_, "CREATE TABLE z (id int PRIMARY KEY); INSERT INTO z VALUES (1)");
    must(*sql_, "CREATE TABLE pause (seconds int); INSERT INTO pause VALUES (60)");
    rig_->set("tables", "public.a,public.z");
    rig_->set("snapshot.filter", "public.z=pg_sleep((SELECT seconds FROM pause)) IS NOT NULL");
    ASSERT_TRUE(rig_->start());
    while (rig_->pending() < 500)
        ASSERT_TRUE(rig_->poll()) << rig_->error();
    EXPECT_TRUE(rig_->is_open());
    must(*sql_, "UPDATE pause SET seconds = 0");
    cut();
    sql_ = server_->connect("captured");
    ASSERT_TRUE(rig_->wait_for(1001)) << rig_->error();
    EXPECT_EQ(rig_->restarts(), 1);
    EXPECT_EQ(rig_->records().back(), "r z 1");
    EXPECT_EQ(std::ranges::count(rig_->records(), "r a 1 v1"), 1);
}

TEST_F(source_on_server, a_table_that_is_altered_during_the_snapshot_is_read_beside_the_stream) {
    ASSERT_NO_FATAL_FAILURE(alter_during_snapshot());
    ASSERT_TRUE(rig_->wait_for(4)) << rig_->error();
    must(*sql_, "INSERT INTO b VALUES (2, 'after')");
    ASSERT_TRUE(rig_->wait_for(5)) << rig_->error();
    EXPECT_THAT(rig_->records(),
                ElementsAre("r a 1 v1", "r a 2 v2", "r a 3 v3", "r b 1 b", "c b 2 after"));
    EXPECT_EQ(rig_->restarts(), 0);
}

TEST_F(source_on_server, a_snapshot_alone_reads_an_altered_table_with_another_one) {
    rig_->set("snapshot.mode", "initial_only");
    ASSERT_NO_FATAL_FAILURE(alter_during_snapshot());
    ASSERT_TRUE(rig_->wait_for(4)) << rig_->error();
    EXPECT_THAT(rig_->records(), ElementsAre("r a 1 v1", "r a 2 v2", "r a 3 v3", "r b 1 b"));
    EXPECT_EQ(rig_->restarts(), 0);
    expect_slots(0);
}

TEST_F(source_on_server, an_interrupted_snapshot_goes_on_behind_the_changes_since) {
    must(*sql_,
         "CREATE TABLE \"A\" (id int PRIMARY KEY, v text); INSERT INTO \"A\" VALUES (1, 'A'); "
         "CREATE TABLE b (id int PRIMARY KEY, v text); INSERT INTO b VALUES (1, 'b')");
    rows(1, 1000);
    const auto page = must(*sql_, "SELECT (ctid::text::point)[0]::int FROM a WHERE id = 501");
    const auto first =
        std::stoi(must(*sql_, "SELECT min(id) FROM a WHERE ctid >= '(" + page + ",0)'"));
    const auto file = must(*sql_, "SELECT pg_relation_filenode('a')");
    const auto since = must(*sql_, "SELECT txid_current()");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1002)) << rig_->error();
    rig_->crash();
    // As if only "A" and the pages before `page` had been durable.
    auto& stored = rig_->positions()[std::string(log_partition)];
    const std::string complete = R"("snapshot":"complete")";
    ASSERT_NE(stored.find(complete), stored.npos) << stored;
    stored.replace(stored.find(complete), complete.size(),
                   R"("snapshot":"running","snapshot_schema":"public","snapshot_table":"a",)"
                   R"("snapshot_page":)" +
                       page + R"(,"snapshot_file":)" + file + R"(,"snapshot_txid":)" + since);
    must(*sql_, "UPDATE a SET v = 'x' WHERE id = 1");
    must(*sql_, "DELETE FROM a WHERE id IN (2, 999)");
    must(*sql_, "CREATE TABLE \"B\" (id int PRIMARY KEY, v text)");
    must(*sql_, "INSERT INTO \"B\" VALUES (1, 'B')");
    ASSERT_TRUE(rig_->start());
    // Three changes, "B", what is left of `a` without 999, its first row where that was moved to,
    // b.
    const auto rest = static_cast<std::size_t>(1000 - first);
    ASSERT_TRUE(rig_->wait_for(1002 + 3 + 1 + rest + 1 + 1)) << rig_->error();
    must(*sql_, "INSERT INTO a VALUES (2000, 'after')");
    ASSERT_TRUE(rig_->wait_for(1002 + 3 + 1 + rest + 1 + 1 + 1)) << rig_->error();
    const std::vector<std::string> got(rig_->records().begin() + 1002, rig_->records().end());
    EXPECT_THAT(std::vector(got.begin(), got.begin() + 4),
                ElementsAre("u a 1 x", "d a 2 null", "d a 999 null", "r B 1 B"));
    EXPECT_THAT(std::vector(got.end() - 2, got.end()), ElementsAre("r b 1 b", "c a 2000 after"));
    for (int id = 1; id <= 1000; ++id) {
        const auto row = "r a " + std::to_string(id) + " v" + std::to_string(id);
        EXPECT_EQ(std::ranges::count(got, row), id >= first && id != 999 ? 1 : 0) << row;
    }
    expect_slots(1);
}

TEST_F(source_on_server, a_restart_goes_on_behind_what_is_durable) {
    rig_->set("snapshot.mode", "never");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll());
    rows(1, 10);
    ASSERT_TRUE(rig_->wait_for(10)) << rig_->error();
    rows(11, 20);
    while (rig_->pending() < 10)
        ASSERT_TRUE(rig_->poll());
    rig_->crash();
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(20)) << rig_->error();
    expect_rows(0, "c", 1, 20);
}

TEST_F(source_on_server, a_restart_reports_no_place_before_the_slot_s) {
    rig_->set("status.update.interval.ms", "50");
    rig_->set("snapshot.mode", "never");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll());
    rows(1, 1000);
    ASSERT_TRUE(rig_->wait_for(1000)) << rig_->error();
    rig_->crash();
    const auto says = [&](const std::string& sql, const std::string& wanted) {
        const auto end = std::chrono::steady_clock::now() + 30s;
        while (must(*sql_, sql) != wanted && std::chrono::steady_clock::now() < end) {
            if (rig_->is_running() && !rig_->poll()) EXPECT_EQ(rig_->status(), WEIR_RETRY);
        }
        return must(*sql_, sql) == wanted;
    };
    ASSERT_TRUE(says("SELECT count(*) FROM pg_stat_replication", "0"));
    const auto* place = "SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots";
    const auto before = std::stoull(must(*sql_, place));
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(says("SELECT count(reply_time) FROM pg_stat_replication", "1"));
    // Older releases of Postgres take the slot back to what is reported.
    const auto* reported = "SELECT flush_lsn - '0/0' FROM pg_stat_replication";
    EXPECT_GE(std::stoull(must(*sql_, reported)), before);
}

TEST_F(source_on_server, a_transaction_is_open_until_its_end_and_survives_cuts) {
    rig_->set("snapshot.mode", "never");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll());
    rig_->commit();
    rows(1, 50'000);
    while (rig_->pending() == 0)
        ASSERT_TRUE(rig_->poll());
    bool was_open = false;
    while (rig_->records().empty()) {
        if (rig_->is_open()) {
            EXPECT_FALSE(rig_->has_pending_position());
            if (!was_open || rig_->pending() > 30'000) cut();
            was_open = true;
        }
        if (!rig_->poll()) ASSERT_EQ(rig_->status(), WEIR_RETRY) << rig_->error();
        if (rig_->retries() > 3) break;
        rig_->commit();
    }
    sql_ = server_->connect("captured");
    ASSERT_TRUE(rig_->wait_for(50'000)) << rig_->error();
    EXPECT_TRUE(was_open);
    EXPECT_GT(rig_->retries(), 0);
    expect_rows(0, "c", 1, 50'000);
}

TEST_F(source_on_server, a_transaction_larger_than_the_memory_is_spilled_and_whole) {
    must(*sql_, "ALTER DATABASE captured SET logical_decoding_work_mem = '64kB'");
    rig_->set("snapshot.mode", "never");
    rig_->set("transaction.memory", "1MiB");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll());
    must(*sql_,
         "BEGIN; INSERT INTO a SELECT g, 'v' || g FROM generate_series(1, 30000) g; SAVEPOINT s; "
         "INSERT INTO a SELECT g, 'no' FROM generate_series(30001, 60000) g; ROLLBACK TO s; "
         "INSERT INTO a SELECT g, 'v' || g FROM generate_series(30001, 40000) g; COMMIT");
    ASSERT_TRUE(rig_->wait_for(40'000)) << rig_->error();
    expect_rows(0, "c", 1, 40'000);
}

TEST_F(source_on_server, a_row_has_the_columns_of_its_time) {
    rig_->set("snapshot.mode", "never");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll());
    rows(1, 1);
    must(*sql_, "ALTER TABLE a ADD COLUMN n int DEFAULT 7");
    must(*sql_, "INSERT INTO a VALUES (2, 'v2')");
    must(*sql_, "ALTER TABLE a DROP COLUMN v");
    must(*sql_, "INSERT INTO a VALUES (3)");
    ASSERT_TRUE(rig_->wait_for(3)) << rig_->error();
    EXPECT_THAT(rig_->records(), ElementsAre("c a 1 v1", "c a 2 v2 7", "c a 3 7"));
}

TEST_F(source_on_server, a_lost_slot_is_refused_and_both_ways_out_work) {
    rows(1, 2);
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(2)) << rig_->error();
    rig_->crash();
    drop_slots();
    rows(3, 3);
    ASSERT_TRUE(rig_->start());
    EXPECT_FALSE(rig_->poll());
    EXPECT_EQ(rig_->status(), WEIR_FATAL);
    EXPECT_THAT(rig_->error(), HasSubstr("no longer exists: changes between"));
    EXPECT_THAT(rig_->error(), HasSubstr("on_gap = \"resnapshot\""));
    const auto before = rig_->positions();
    rig_->set("on_gap", "accept");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll()) << rig_->error();
    rows(4, 4);
    ASSERT_TRUE(rig_->wait_for(3)) << rig_->error();
    EXPECT_EQ(rig_->records()[2], "c a 4 v4");
    rig_->crash();
    drop_slots();
    rig_->positions() = before;
    rig_->set("on_gap", "resnapshot");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(7)) << rig_->error();
    EXPECT_EQ(rig_->records()[6], "r a 4 v4");
}

TEST_F(source_on_server, a_slot_that_somebody_moved_is_refused_with_both_places) {
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll());
    rows(1, 1);
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    rig_->crash();
    rows(2, 2);
    // The server notices a little later that nobody reads it.
    const auto end = std::chrono::steady_clock::now() + 10s;
    while (must(*sql_, "SELECT count(*) FROM pg_replication_slots WHERE active") != "0" &&
           std::chrono::steady_clock::now() < end) {
    }
    must(*sql_,
         "SELECT count(*) FROM pg_replication_slot_advance('weir_test', pg_current_wal_lsn())");
    ASSERT_TRUE(rig_->start());
    EXPECT_FALSE(rig_->poll());
    EXPECT_EQ(rig_->status(), WEIR_FATAL);
    EXPECT_THAT(rig_->error(), HasSubstr("recreated or advanced"));
}

TEST_F(source_on_server, a_slot_in_use_is_waited_for) {
    rows(1, 1);
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    source_rig other(server_->dsn("captured"));
    other.positions() = rig_->positions();
    ASSERT_TRUE(other.start());
    EXPECT_FALSE(other.poll());
    EXPECT_EQ(other.status(), WEIR_RETRY);
    EXPECT_THAT(other.error(), HasSubstr("is in use"));
}

// The first run reports so rarely that it looks frozen to the second.
TEST_F(source_on_server, a_slot_is_taken_from_an_earlier_run_that_is_silent) {
    rows(1, 1);
    rig_->set("status.update.interval.ms", "50000");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(1)) << rig_->error();
    source_rig other(server_->dsn("captured"));
    other.positions() = rig_->positions();
    other.set("status.update.interval.ms", "100");
    ASSERT_TRUE(other.start());
    rows(2, 2);
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(40);
    while (!other.poll() && std::chrono::steady_clock::now() < deadline)
        ASSERT_EQ(other.status(), WEIR_RETRY) << other.error();
    EXPECT_TRUE(other.wait_for(1)) << other.error();
    EXPECT_LE(other.retries(), 1) << "each retry would double the host's backoff";
}

TEST_F(source_on_server, a_table_that_is_added_is_read_beside_the_stream) {
    must(*sql_, "CREATE TABLE b (id int PRIMARY KEY, v text)");
    must(*sql_, "INSERT INTO b SELECT g, 'b' FROM generate_series(1, 100) g");
    rows(1, 2);
    rig_->set("tables", "public.a");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->wait_for(2)) << rig_->error();
    rig_->crash();
    rig_->set("tables", "public.*");
    ASSERT_TRUE(rig_->start());
    rows(3, 3);
    ASSERT_TRUE(rig_->wait_for(103)) << rig_->error();
    EXPECT_EQ(std::ranges::count(rig_->records(), "c a 3 v3"), 1);
    for (int id = 1; id <= 100; ++id)
        EXPECT_EQ(std::ranges::count(rig_->records(), "r b " + std::to_string(id) + " b"), 1);
    rig_->crash();
    ASSERT_TRUE(rig_->start());
    must(*sql_, "UPDATE b SET v = 'c' WHERE id = 1");
    ASSERT_TRUE(rig_->wait_for(104)) << rig_->error();
    EXPECT_EQ(rig_->records().back(), "u b 1 c");
}

TEST_F(source_on_server, a_slot_of_idle_tables_goes_on) {
    must(*sql_, "CREATE TABLE busy (id int)");
    rig_->set("tables", "public.a");
    ASSERT_TRUE(rig_->start());
    ASSERT_TRUE(rig_->poll());
    rig_->commit();
    const auto confirmed = [&] {
        return must(*sql_, "SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots");
    };
    const auto place = std::stoull((must(*sql_, "INSERT INTO busy SELECT generate_series(1, 1000)"),
                                    must(*sql_, "SELECT pg_current_wal_lsn() - '0/0'")));
    const auto end = std::chrono::steady_clock::now() + 30s;
    while (std::stoull(confirmed()) < place && std::chrono::steady_clock::now() < end) {
        ASSERT_TRUE(rig_->poll()) << rig_->error();
        rig_->commit();
    }
    EXPECT_GE(std::stoull(confirmed()), place);
}

}  // namespace
}  // namespace weir::connectors::postgres
