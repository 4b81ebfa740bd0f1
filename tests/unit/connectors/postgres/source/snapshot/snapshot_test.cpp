// Goal: a snapshot gives each row once as of the exported snapshot, in bounded memory, through lost
// sessions and DDL, and says what the catalogue has. Method: a Postgres of our own.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "connectors/postgres/source/snapshot/snapshot.hpp"
#include "tests/unit/connectors/postgres/private_server.hpp"

namespace weir::connectors::postgres {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

class snapshot_of_server : public testing::Test {
  protected:
    void SetUp() override {
        server_ = private_server::get();
        if (server_ == nullptr) GTEST_SKIP() << "no Postgres is installed";
        server_->make_database("snapshots");
        session_ = server_->open_session("snapshots");
    }

    std::vector<table_facts> tables() {
        auto got = read_tables(*session_, [](std::string_view, std::string_view) { return true; });
        EXPECT_TRUE(got) << got.error().text;
        return got ? std::move(*got) : std::vector<table_facts>();
    }

    // Of a session that stays as it is, as the one that makes a slot.
    std::string export_snapshot() {
        exporter_ = server_->connect("snapshots");
        must(*exporter_, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        return must(*exporter_, "SELECT pg_export_snapshot()");
    }

    snapshot_options options(std::size_t threads = 2) {
        snapshot_options out;
        out.server.dsn = server_->dsn("snapshots");
        out.exported = export_snapshot();
        out.threads = threads;
        return out;
    }

    plan_options planning(std::uint64_t chunk_rows = 1000) {
        plan_options out;
        out.server_version = session_->server_version();
        out.chunk_rows = chunk_rows;
        return out;
    }

    private_server* server_ = nullptr;
    std::unique_ptr<sql_session> session_;
    std::unique_ptr<connection> exporter_;
};

// Until a row, the end or a failure; within a minute.
snapshot_step next_of(snapshot& from, snapshot_row& into) {
    for (int round = 0; round < 600; ++round) {
        const auto step = from.next(100ms, into);
        if (step != snapshot_step::nothing_yet) return step;
    }
    return snapshot_step::nothing_yet;
}

struct read_rows {
    std::multiset<std::string> texts;  // table:first cell
    std::vector<snapshot_marker> markers;
    snapshot_step ended = snapshot_step::nothing_yet;
};

read_rows read_all(snapshot& from) {
    read_rows out;
    snapshot_row row;
    while ((out.ended = next_of(from, row)) == snapshot_step::row) {
        out.texts.insert(row.change.of->table + ":" + std::string(row.change.after[0].data));
        out.markers.push_back(row.marker);
    }
    return out;
}

TEST_F(snapshot_of_server, gives_each_row_once_as_of_the_exported_snapshot) {
    must(*session_,
         "CREATE TABLE a (id int PRIMARY KEY, v text); CREATE TABLE b (id int); CREATE TABLE c (id "
         "int); INSERT INTO a SELECT g, repeat('x', 100) FROM generate_series(1, 20000) g; "
         "INSERT INTO c VALUES (7); ANALYZE");
    auto given = options(3);
    must(*session_, "INSERT INTO a VALUES (-1, 'later'); DELETE FROM a WHERE id = 5");
    snapshot from({}, given, plan_snapshot(tables(), planning()));
    const auto got = read_all(from);
    ASSERT_EQ(got.ended, snapshot_step::ended) << from.error().text;
    std::multiset<std::string> expected = {"c:7"};
    for (int id = 1; id <= 20000; ++id)
        expected.insert("a:" + std::to_string(id));
    EXPECT_EQ(got.texts, expected);
    ASSERT_FALSE(got.markers.empty());
    EXPECT_EQ(got.markers.front(), snapshot_marker::first);
    EXPECT_EQ(got.markers.back(), snapshot_marker::last);
    const auto progress = from.progress();
    EXPECT_TRUE(progress.completed);
    EXPECT_EQ(progress.rows(), 20001U);
    EXPECT_EQ(progress.tables_left(), 0U);
}

TEST_F(snapshot_of_server, goes_on_where_it_was_when_sessions_are_lost) {
    must(*session_,
         "CREATE TABLE a (id int, v text); INSERT INTO a SELECT g, repeat('x', 300) FROM "
         "generate_series(1, 60000) g; ANALYZE");
    auto given = options(2);
    given.buffer_bytes = 1 << 20;
    snapshot from({}, given, plan_snapshot(tables(), planning(25'000)));
    std::multiset<std::string> ids;
    snapshot_row row;
    snapshot_step step = snapshot_step::nothing_yet;
    while ((step = next_of(from, row)) == snapshot_step::row) {
        ids.emplace(row.change.after[0].data);
        if (ids.size() % 20'000 != 1) continue;
        must(*session_,
             "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE query LIKE "
             "'COPY%'");
    }
    ASSERT_EQ(step, snapshot_step::ended) << from.error().text;
    EXPECT_EQ(ids.size(), 60'000U);
    EXPECT_EQ(std::set<std::string>(ids.begin(), ids.end()).size(), 60'000U);
}

std::vector<std::string> names_of(const std::vector<left_out_table>& tables) {
    std::vector<std::string> out;
    out.reserve(tables.size());
    for (const auto& each : tables)
        out.push_back(each.of.table);
    return out;
}

// `tables` (id, v) with a row each.
std::string made(const std::vector<std::string>& tables) {
    std::string out;
    for (const auto& each : tables) {
        out += "CREATE TABLE " + each + " (id int PRIMARY KEY, v varchar(9)); ";
        out += "INSERT INTO " + each + " VALUES (1, 'one'); ";
    }
    return out;
}

TEST_F(snapshot_of_server, leaves_out_what_was_altered_since_it_was_exported) {
    must(*session_,
         made({"added", "crossed", "dropped", "emptied", "hidden", "moved", "named", "narrowed",
               "packed", "readded", "rewritten", "swapped", "twin", "widened"}) +
             "CREATE SCHEMA other; CREATE ROLE reader LOGIN; GRANT USAGE ON SCHEMA "
             "public TO reader; GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader");
    auto given = options(2);
    given.server.dsn = server_->dsn("snapshots", "reader");
    given.leaves_out = true;
    const auto plan = plan_snapshot(tables(), planning());
    must(*session_,
         "ALTER TABLE added ADD w int DEFAULT 7; "
         "ALTER TABLE crossed ADD w varchar(9); ALTER TABLE crossed RENAME v TO x; "
         "ALTER TABLE crossed RENAME w TO v; "
         "DROP TABLE dropped; TRUNCATE emptied; REVOKE SELECT ON hidden FROM reader; "
         "ALTER TABLE moved SET SCHEMA other; ALTER TABLE named RENAME TO renamed; "
         "ALTER TABLE narrowed DROP v; ALTER TABLE swapped RENAME TO x; "
         "ALTER TABLE twin RENAME TO swapped; ALTER TABLE x RENAME TO twin; "
         "ALTER TABLE readded DROP v; ALTER TABLE readded ADD v varchar(9); "
         "ALTER TABLE rewritten ALTER id TYPE bigint; ALTER TABLE widened ALTER v TYPE text");
    must(*session_, "VACUUM FULL packed");
    snapshot from({}, given, plan);
    const auto got = read_all(from);
    EXPECT_EQ(got.ended, snapshot_step::ended) << from.error().text;
    EXPECT_EQ(got.texts, (std::multiset<std::string>{"added:1"}));
    EXPECT_THAT(names_of(from.left_out()),
                ElementsAre("crossed", "dropped", "emptied", "hidden", "moved", "named", "narrowed",
                            "packed", "readded", "rewritten", "swapped", "twin", "widened"));
    EXPECT_TRUE(from.progress().completed);
    must(*session_, "DROP OWNED BY reader; DROP ROLE reader");
}

TEST_F(snapshot_of_server, fails_where_a_table_cannot_be_left_out_but_not_for_one_that_is_gone) {
    must(*session_, made({"dropped", "kept", "rewritten"}));
    const auto given = options(1);
    const auto plan = plan_snapshot(tables(), planning());
    must(*session_, "DROP TABLE dropped; ALTER TABLE rewritten ALTER id TYPE bigint");
    snapshot from({}, given, plan);
    EXPECT_EQ(read_all(from).ended, snapshot_step::failed);
    EXPECT_THAT(from.error().text, HasSubstr("public.rewritten was rewritten after"));
    EXPECT_TRUE(from.error().retriable);
}

TEST_F(snapshot_of_server, a_partition_that_is_dropped_or_altered_leaves_the_others) {
    must(*session_,
         "CREATE TABLE p (id int, v int) PARTITION BY LIST (v); "
         "CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); "
         "CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2); "
         "CREATE TABLE p3 PARTITION OF p FOR VALUES IN (3); "
         "INSERT INTO p VALUES (1, 1), (2, 2), (3, 3)");
    auto planned = planning();
    planned.via_root = true;
    auto given = options(1);
    given.leaves_out = true;
    const auto plan = plan_snapshot(tables(), planned);
    must(*session_, "DROP TABLE p1");
    {
        snapshot from({}, given, plan);
        EXPECT_EQ(read_all(from).texts, (std::multiset<std::string>{"p:2", "p:3"}));
        EXPECT_TRUE(from.left_out().empty());
    }
    must(*session_, "VACUUM FULL p2");
    snapshot from({}, given, plan);
    EXPECT_EQ(read_all(from).texts, (std::multiset<std::string>{"p:3"}));
    ASSERT_THAT(names_of(from.left_out()), ElementsAre("p"));
    const auto& left = from.left_out()[0];
    EXPECT_EQ(std::to_string(left.part), must(*session_, "SELECT 'p2'::regclass::oid"));
    EXPECT_TRUE(left.concerns("public.p", left.part) && !left.concerns("public.p", left.of.id));
}

// Also where the root is read, for want of rights on its partitions, and by a SELECT of the user's.
TEST_F(snapshot_of_server, notices_what_is_read_along) {
    must(*session_,
         "CREATE TABLE p (id int, v int) PARTITION BY LIST (v); "
         "CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); INSERT INTO p VALUES (1, 1); "
         "CREATE TABLE q (id int, v int); INSERT INTO q VALUES (1, 1)");
    auto all = tables();
    std::erase_if(all, [](const table_facts& each) { return each.of.table == "q"; });
    for (auto& each : all)
        each.can_select = each.kind == 'p';
    auto planned = planning();
    planned.via_root = true;
    auto given = options(1);
    given.leaves_out = true;
    const auto root = plan_snapshot(all, planned);
    planned.statements = {{"public.p", "SELECT p.* FROM public.p JOIN public.q USING (id)"}};
    const auto joined = plan_snapshot(all, planned);
    for (const auto* each : {&root, &joined}) {
        snapshot from({}, given, *each);
        EXPECT_EQ(read_all(from).texts, (std::multiset<std::string>{"p:1"})) << from.error().text;
    }
    must(*session_, "ALTER TABLE q ALTER v TYPE bigint");
    {
        snapshot from({}, given, joined);
        EXPECT_TRUE(read_all(from).texts.empty());
        EXPECT_THAT(names_of(from.left_out()), ElementsAre("p")) << from.error().text;
    }
    must(*session_, "ALTER TABLE p ALTER id TYPE bigint");
    snapshot from({}, given, root);
    EXPECT_TRUE(read_all(from).texts.empty());
    EXPECT_THAT(names_of(from.left_out()), ElementsAre("p")) << from.error().text;
}

TEST_F(snapshot_of_server, locks_a_table_only_while_its_rows_are_taken) {
    must(*session_,
         "CREATE TABLE a (id int); INSERT INTO a VALUES (1); CREATE TABLE b (id int, v text); "
         "INSERT INTO b SELECT g, repeat('x', 300) FROM generate_series(1, 30000) g; ANALYZE");
    auto given = options(2);
    given.buffer_bytes = 1 << 20;
    given.lock_held_max = 100ms;
    snapshot from({}, given, plan_snapshot(tables(), planning(20'000)));
    std::multiset<std::string> ids;
    snapshot_row row;
    snapshot_step step = snapshot_step::nothing_yet;
    while ((step = next_of(from, row)) == snapshot_step::row) {
        ids.insert(row.change.of->table + std::string(row.change.after[0].data));
        if (ids.size() != 2 && ids.size() != 10'000) continue;
        // Within the time that a test has, though nobody takes rows meanwhile.
        must(*session_,
             "SET lock_timeout = '30s'; BEGIN; LOCK a, b IN ACCESS EXCLUSIVE MODE; COMMIT");
    }
    ASSERT_EQ(step, snapshot_step::ended) << from.error().text;
    EXPECT_EQ(ids.size(), 30'001U);
    EXPECT_EQ(std::set<std::string>(ids.begin(), ids.end()).size(), 30'001U);
    EXPECT_TRUE(from.left_out().empty());
}

TEST_F(snapshot_of_server, says_that_the_exported_snapshot_is_gone) {
    must(*session_, "CREATE TABLE a (id int); INSERT INTO a VALUES (1)");
    auto given = options(1);
    exporter_.reset();
    given.exported = "00000003-00000002-1";
    snapshot from({}, given, plan_snapshot(tables(), planning()));
    EXPECT_EQ(read_all(from).ended, snapshot_step::failed);
    EXPECT_THAT(from.error().text, HasSubstr("exported snapshot is no longer available"));
    EXPECT_TRUE(from.error().retriable);
    EXPECT_TRUE(from.progress().aborted);
}

TEST_F(snapshot_of_server, says_why_it_cannot_read) {
    must(*session_, "CREATE TABLE a (id int); INSERT INTO a VALUES (1)");
    auto planned = planning();
    planned.filters = {{"public.a", "no_such_column > 1"}};
    snapshot from({}, options(), plan_snapshot(tables(), planned));
    EXPECT_EQ(read_all(from).ended, snapshot_step::failed);
    EXPECT_THAT(from.error().text, HasSubstr("no_such_column"));
    EXPECT_FALSE(from.error().retriable);
}

TEST_F(snapshot_of_server, stops_with_readers_that_wait_for_room) {
    must(*session_,
         "CREATE TABLE a (v text); INSERT INTO a SELECT repeat('y', 1000) FROM generate_series(1, "
         "20000)");
    auto given = options(2);
    given.buffer_bytes = 1 << 20;
    snapshot from({}, given, plan_snapshot(tables(), planning(5000)));
    snapshot_row row;
    EXPECT_EQ(next_of(from, row), snapshot_step::row);
    from.request_stop();
}

TEST_F(snapshot_of_server, reads_rows_larger_than_its_buffer) {
    must(*session_,
         "CREATE TABLE a (id int, v text); ALTER TABLE a ALTER v SET STORAGE EXTERNAL; INSERT INTO "
         "a SELECT g, repeat(g::text, 8000000) FROM generate_series(1, 4) g");
    auto given = options(1);
    given.buffer_bytes = 1 << 20;
    snapshot from({}, given, plan_snapshot(tables(), planning()));
    snapshot_row row;
    int rows = 0;
    while (next_of(from, row) == snapshot_step::row) {
        ++rows;
        EXPECT_EQ(row.change.after[1].data.size(), 8'000'000U);
    }
    EXPECT_EQ(rows, 4);
}

TEST_F(snapshot_of_server, reads_the_catalogue_of_tables) {
    must(*session_,
         "CREATE TYPE mood AS ENUM ('sad', 'happy'); CREATE DOMAIN small AS varchar(7); "
         "CREATE TABLE t (b int NOT NULL, a small, m mood[] DEFAULT '{happy}', "
         "g int GENERATED ALWAYS AS (b * 2) STORED, dropped int, PRIMARY KEY (b, a)); "
         "ALTER TABLE t DROP dropped; ALTER TABLE t REPLICA IDENTITY FULL; "
         "CREATE TABLE i (x int, y int NOT NULL); CREATE UNIQUE INDEX i_y ON i (y); "
         "CREATE UNIQUE INDEX i_a ON i (x); CREATE TABLE n (x int, y int, z int); "
         "CREATE UNIQUE INDEX n_1 ON n ((x + y)); CREATE UNIQUE INDEX n_2 ON n (x) WHERE y > 0; "
         "CREATE UNIQUE INDEX n_4 ON n (x); CREATE UNIQUE INDEX n_3 ON n (z, y) INCLUDE (x); "
         "ALTER TABLE i REPLICA IDENTITY USING INDEX i_y; "
         "CREATE TABLE p (id int, day date) PARTITION BY RANGE (id); "
         "CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (10); "
         "CREATE TABLE p2 PARTITION OF p FOR VALUES FROM (10) TO (20) PARTITION BY RANGE (day); "
         "CREATE TABLE p2a PARTITION OF p2 DEFAULT; CREATE UNLOGGED TABLE u (id int)");
    const auto all = tables();
    std::map<std::string, table_facts> by_name;
    for (const auto& each : all)
        by_name[each.of.table] = each;
    ASSERT_EQ(by_name.size(), 8U);
    const auto& t = by_name["t"];
    ASSERT_EQ(t.of.columns.size(), 3U);
    EXPECT_THAT(t.primary_key, ElementsAre("b", "a"));
    EXPECT_THAT(t.generated, ElementsAre("g"));
    EXPECT_THAT(t.of.key, ElementsAre(0, 1));
    EXPECT_EQ(t.of.identity, replica_identity::full);
    EXPECT_TRUE(t.of.columns[0].in_key && t.of.columns[0].not_null && !t.of.columns[2].in_key);
    EXPECT_THAT(t.of.columns[2].initial.value_or(""), HasSubstr("happy"));
    EXPECT_TRUE(t.can_select && t.owned && t.logged);
    EXPECT_THAT(by_name["i"].identity_key, ElementsAre("y"));
    EXPECT_TRUE(by_name["i"].of.columns[1].in_key && by_name["i"].of.columns[1].in_identity);
    EXPECT_THAT(by_name["i"].of.key, ElementsAre(1));
    EXPECT_THAT(by_name["n"].of.key, ElementsAre(2, 1));
    EXPECT_FALSE(by_name["n"].of.columns[1].in_key);
    must(*session_, "CLUSTER n USING n_4");
    EXPECT_THAT((*read_table(*session_, by_name["n"].of.id))->of.key, ElementsAre(0));
    EXPECT_FALSE(by_name["u"].logged);
    const auto root = by_name["p"].of.id;
    EXPECT_EQ(by_name["p1"].root, root);
    EXPECT_EQ(by_name["p2"].root, root);
    EXPECT_EQ(by_name["p2a"].root, root);
    EXPECT_TRUE(by_name["p2a"].is_leaf && !by_name["p2"].is_leaf);
    const auto types = read_types(*session_);
    ASSERT_TRUE(types);
    const auto& array = types->at(t.of.columns[2].type);
    EXPECT_THAT(types->at(array.element).labels, ElementsAre("sad", "happy"));
    const auto& domain = types->at(t.of.columns[1].type);
    EXPECT_EQ(types->at(domain.base).name, "varchar");
    EXPECT_EQ(domain.modifier, 11);
    EXPECT_EQ(types->at(600).element, 0U) << "a point is no array";
    const auto one = read_table(*session_, t.of.id);
    ASSERT_TRUE(one && one->has_value());
    EXPECT_EQ((*one)->of.version, t.of.version);
    must(*session_, "ALTER TABLE t ALTER m DROP DEFAULT");
    EXPECT_NE((*read_table(*session_, t.of.id))->of.version, t.of.version);
    EXPECT_FALSE((*read_table(*session_, 1)).has_value());
}

TEST(publications, have_generated_columns_where_they_publish_them) {
    table_facts table;
    table.of.id = 5;
    table.of.columns = {{.name = "a"}, {.name = "b"}};
    table.primary_key = {"b"};
    table.stored = {{1, {.name = "g"}}, {2, {.name = "h"}}};
    std::vector<table_facts> all = {table, table};
    all[1].of.id = 6;
    apply_publication(
        {.tables = {{.id = 5, .columns = {"a", "g", "b"}}, {.id = 6, .columns = {"a", "b"}}}}, all);
    const auto names = [&](std::size_t at) {
        std::string out;
        for (const auto& each : all[at].of.columns)
            out += each.name;
        return out;
    };
    EXPECT_EQ(names(0), "agb");
    EXPECT_THAT(all[0].of.key, ElementsAre(2));
    EXPECT_EQ(names(1), "ab");
}

TEST_F(snapshot_of_server, reads_server_slots_rights_and_publications) {
    must(*session_,
         "CREATE TABLE a (id int PRIMARY KEY, v text); CREATE PUBLICATION pub FOR TABLE a "
         "WITH (publish = 'insert,update')");
    must(*session_, "SELECT pg_create_logical_replication_slot('facts', 'pgoutput')");
    const auto server = read_server_facts(*session_);
    ASSERT_TRUE(server) << server.error().text;
    EXPECT_GE(server->version, 130000);
    EXPECT_EQ(server->wal_level, "logical");
    EXPECT_EQ(server->slots_max, 8);
    EXPECT_EQ(server->slots_used, 1);
    EXPECT_EQ(server->keep_size_max, -1);
    auto replication = server_->connect("snapshots", true);
    const auto identity = identify_system(*replication);
    ASSERT_TRUE(identity) << identity.error().text;
    EXPECT_EQ(identity->system_id, server->system_id);
    EXPECT_EQ(identity->timeline, server->timeline);
    EXPECT_EQ(identity->database, "snapshots");
    const auto slot = read_slot(*session_, "facts");
    ASSERT_TRUE(slot && slot->has_value());
    EXPECT_TRUE((*slot)->logical && (*slot)->confirmed_flush.is_set());
    EXPECT_EQ((*slot)->plugin, "pgoutput");
    EXPECT_EQ((*slot)->wal_status, "reserved");
    EXPECT_EQ(read_slots(*session_)->size(), 1U);
    const auto rights = read_rights(*session_);
    ASSERT_TRUE(rights);
    EXPECT_TRUE(rights->superuser && rights->replication && rights->create_on_database);
    const auto publication = read_publication(*session_, "pub");
    ASSERT_TRUE(publication && publication->has_value());
    EXPECT_TRUE((*publication)->owned && (*publication)->updates && !(*publication)->deletes);
    ASSERT_EQ((*publication)->tables.size(), 1U);
    EXPECT_EQ((*publication)->tables[0].name, "a");
    EXPECT_FALSE((*read_publication(*session_, "none")).has_value());
    if (server->version >= 150000) {
        must(*session_,
             "CREATE PUBLICATION part FOR TABLE a (id) WHERE (id > 3) WITH (publish = 'insert'); "
             "INSERT INTO a SELECT g, 'hidden' FROM generate_series(1, 5) g");
        auto all = tables();
        apply_publication(**read_publication(*session_, "part"), all);
        ASSERT_EQ(all.size(), 1U);
        EXPECT_EQ(all[0].of.columns.size(), 1U);
        snapshot from({}, options(), plan_snapshot(all, planning()));
        const auto got = read_all(from);
        EXPECT_EQ(got.texts, (std::multiset<std::string>{"a:4", "a:5"})) << from.error().text;
    }
    must(*session_, "SELECT pg_drop_replication_slot('facts')");
}

}  // namespace
}  // namespace weir::connectors::postgres
