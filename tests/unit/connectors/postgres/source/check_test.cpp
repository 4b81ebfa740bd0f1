// Goal: each thing that keeps a source from its work is found before, with what to do about it.
// Method: surveys by hand, one trouble each; a Postgres of our own with users of few rights.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "connectors/postgres/source/check.hpp"
#include "tests/unit/connectors/http/component.hpp"
#include "tests/unit/connectors/postgres/private_server.hpp"

namespace weir::connectors::postgres {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

using texts = std::vector<std::string>;

source_settings good_settings() {
    source_settings out;
    out.slot.name = "mine";
    out.publication.name = "pub";
    return out;
}

table_facts good_table() {
    table_facts out;
    out.of = {.id = 1, .schema = "public", .table = "t", .columns = {}};
    out.primary_key = {"id"};
    out.can_select = true;
    out.owned = true;
    return out;
}

server_survey good_survey() {
    server_survey out;
    out.server.version = 150000;
    out.server.version_text = "15.1";
    out.server.database = "shop";
    out.server.wal_level = "logical";
    out.server.slots_max = 4;
    out.server.senders_max = 4;
    out.rights = {.user = "cdc", .replication = true, .create_on_database = true};
    out.tables = {good_table()};
    return out;
}

texts said(const server_survey& found, const source_settings& settings = good_settings()) {
    texts out;
    for (const auto& each : judge(settings, found))
        out.push_back((each.is_warning ? "warning " : "error ") + each.option + ": " + each.reason);
    return out;
}

TEST(check, finds_nothing_where_all_is_well) {
    EXPECT_THAT(said(good_survey()), IsEmpty());
}

TEST(check, says_what_the_server_lacks) {
    auto found = good_survey();
    found.server.version = 120000;
    found.server.wal_level = "replica";
    found.server.in_recovery = true;
    found.rights.replication = false;
    EXPECT_THAT(
        said(found),
        ElementsAre(HasSubstr("13 or newer"), HasSubstr("ALTER SYSTEM SET wal_level = 'logical'"),
                    HasSubstr("primary"), HasSubstr("ALTER ROLE \"cdc\" REPLICATION")));
}

TEST(check, says_when_no_slot_or_sender_is_free) {
    auto found = good_survey();
    found.server.slots_used = 4;
    found.server.senders_used = 4;
    slot_facts idle;
    idle.name = "idle";
    idle.kept_bytes = std::int64_t{1} << 30;
    found.slots = {idle};
    EXPECT_THAT(said(found),
                ElementsAre(AllOf(HasSubstr("max_replication_slots"), HasSubstr("inactive: idle")),
                            HasSubstr("max_wal_senders"),
                            AllOf(StartsWith("warning"), HasSubstr("retains 1024 MiB"),
                                  HasSubstr("pg_drop_replication_slot('idle')"))));
}

TEST(check, looks_at_the_slot_that_is_there) {
    auto found = good_survey();
    found.server.slots_used = 4;
    slot_facts own;
    own.name = "mine";
    own.plugin = "pgoutput";
    own.logical = true;
    own.database = "shop";
    own.wal_status = "reserved";
    found.slots = {own};
    EXPECT_THAT(said(found), IsEmpty());
    found.slots[0].wal_status = "lost";
    EXPECT_THAT(said(found), ElementsAre(AllOf(HasSubstr("resnapshot"), HasSubstr("accept"))));
    found.slots[0].wal_status = "unreserved";
    found.slots[0].active = true;
    EXPECT_THAT(said(found), ElementsAre(StartsWith("warning"), HasSubstr("in use")));
    found.slots[0].plugin = "wal2json";
    EXPECT_THAT(said(found), ElementsAre(HasSubstr("does not use pgoutput")));
    found.slots[0].plugin = "pgoutput";
    found.slots[0].database = "other";
    EXPECT_THAT(said(found), ElementsAre(HasSubstr("belongs to database other")));
}

TEST(check, looks_at_each_table) {
    auto found = good_survey();
    auto& table = found.tables[0];
    table.can_select = false;
    table.logged = false;
    table.primary_key.clear();
    EXPECT_THAT(said(found),
                ElementsAre(HasSubstr("GRANT SELECT ON \"public\".\"t\" TO \"cdc\""),
                            HasSubstr("UNLOGGED"), HasSubstr("REPLICA IDENTITY FULL")));
    table = good_table();
    table.kind = 'p';
    EXPECT_THAT(said(found), ElementsAre(HasSubstr("no table in database"),
                                         HasSubstr("publish.via.partition.root")));
    found.tables.clear();
    auto settings = good_settings();
    settings.tables.add(
        {*name_pattern::compile("public.x*", name_pattern::language::glob, "tables")});
    EXPECT_THAT(said(found, settings), ElementsAre("warning tables: \"public.x*\" matches no table",
                                                   HasSubstr("no table in database shop matches")));
}

TEST(check, reports_what_would_hide_rows_or_break_updates) {
    auto found = good_survey();
    auto& table = found.tables[0];
    table.hides_rows = table.may_enter = true;
    table.can_select = false;
    EXPECT_THAT(said(found), ElementsAre(AllOf(StartsWith("error"), HasSubstr("BYPASSRLS"))));
    table = good_table();
    table.is_key_deferrable = true;
    table.of.identity = replica_identity::full;
    EXPECT_THAT(said(found), ElementsAre(HasSubstr("has a deferrable key")));
    table = good_table();
    table.generated_identity = {"total"};
    EXPECT_THAT(said(found), ElementsAre(HasSubstr("publish_generated_columns")));
    EXPECT_EQ(judge(good_settings(), found)[0].in_run, run_effect::problem);
    table = good_table();
    found.rights.superuser = true;
    found.listed.tables = {
        {.schema = "other", .name = "log", .logged = true, .lacks_identity = true}};
    auto settings = good_settings();
    settings.publication.mode = publication_mode::all_tables;
    EXPECT_THAT(said(found, settings), ElementsAre(HasSubstr("(other.log)")));
    EXPECT_EQ(judge(settings, found)[0].in_run, run_effect::wait);
}

TEST(check, says_the_statement_that_a_dba_runs) {
    auto found = good_survey();
    found.tables[0].owned = false;
    const auto create = HasSubstr("CREATE PUBLICATION \"pub\" FOR TABLE \"public\".\"t\"");
    EXPECT_THAT(said(found), ElementsAre(AllOf(StartsWith("error"), create)));
    auto settings = good_settings();
    settings.publication.mode = publication_mode::existing;
    EXPECT_THAT(said(found, settings),
                ElementsAre(AllOf(HasSubstr("no publication \"pub\""), create)));
    found.publication.emplace();
    found.publication->name = "pub";
    found.publication->updates = false;
    EXPECT_THAT(said(found, settings),
                ElementsAre(HasSubstr("does not publish all"),
                            HasSubstr("ALTER PUBLICATION \"pub\" ADD TABLE \"public\".\"t\"")));
    // It says itself how partitions are named.
    found.publication->updates = true;
    found.publication->via_root = true;
    found.publication->all_tables = true;
    EXPECT_THAT(said(found, settings), IsEmpty());
}

class check_of_server : public testing::Test {
  protected:
    void SetUp() override {
        server_ = private_server::get();
        if (server_ == nullptr) GTEST_SKIP() << "no Postgres is installed";
        server_->make_database("checks");
        session_ = server_->connect("checks");
        must(*session_, "DROP ROLE IF EXISTS secretive");
        must(*session_, "DROP ROLE IF EXISTS poor");
        must(*session_,
             "CREATE ROLE secretive LOGIN PASSWORD 'right one'; CREATE ROLE poor LOGIN; "
             "CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE bare (v text)");
    }

    static texts check(std::string dsn, const std::string& tables = "public.*",
                       http::written_settings written = {}) {
        written.insert(written.end(), {"dsn", std::move(dsn)});
        written.insert(written.end(), {"tables", tables});
        const http::component_settings given(option_table(), written);
        texts out;
        sdk::problems into(
            [](void* to, weir_text option, weir_text reason) {
                static_cast<texts*>(to)->push_back(std::string(sdk::view(option)) + ": " +
                                                   std::string(sdk::view(reason)));
            },
            &out);
        check_source(sdk::settings(given.abi()), true, into);
        return out;
    }

    private_server* server_ = nullptr;
    std::unique_ptr<connection> session_;
};

TEST_F(check_of_server, lets_the_owner_pass_with_warnings) {
    EXPECT_THAT(check(server_->dsn("checks"), "public.t"), IsEmpty());
    EXPECT_THAT(check(server_->dsn("checks"), "public.*,nothing.*"),
                ElementsAre("tables: warning: \"nothing.*\" matches no table",
                            AllOf(HasSubstr("warning: public.bare"), HasSubstr("IDENTITY FULL"))));
}

TEST_F(check_of_server, reports_names_that_match_nothing_in_any_option) {
    const std::pair<std::string, std::string> cases[] = {
        {"columns.mask", "columns.mask: \"typo"},
        {"columns.exclude", "columns.exclude: \"typo"},
        {"column.exclude.list", "column.exclude.list: \"typo"},
        {"columns.include", "columns.include: warning: \"typo"},
        {"schema.exclude.list", "schema.exclude.list: warning: \"typo"},
        {"snapshot.include.collection.list", "snapshot.include.collection.list: warning: \"typo"}};
    for (const auto& [option, text] : cases)
        EXPECT_THAT(check(server_->dsn("checks"), "public.t", {{option, "typo"}}),
                    ElementsAre(StartsWith(text)));
    EXPECT_THAT(check(server_->dsn("checks"), "public.t", {{"message.key.columns", "public.t:x"}}),
                ElementsAre(HasSubstr("\"public.t.x\" matches no column")));
    EXPECT_THAT(check(server_->dsn("checks"), "public.t", {{"columns.mask", "t.id"}}), IsEmpty());
}

TEST_F(check_of_server, names_each_grant_that_a_user_lacks) {
    const auto got = check(server_->dsn("checks", "poor"), "public.t");
    EXPECT_THAT(got, Contains(HasSubstr("ALTER ROLE \"poor\" REPLICATION")));
    EXPECT_THAT(got, Contains(HasSubstr("GRANT SELECT ON \"public\".\"t\" TO \"poor\"")));
    EXPECT_THAT(got, Contains(HasSubstr("CREATE PUBLICATION")));
    EXPECT_EQ(got.size(), 3U);
}

TEST_F(check_of_server, says_why_no_session_can_be_opened) {
    const auto secretive = server_->dsn("checks", "secretive");
    EXPECT_THAT(check(secretive + " password='wrong one'"),
                ElementsAre(AllOf(HasSubstr("password is wrong"), Not(HasSubstr("wrong one")))));
    EXPECT_THAT(check(secretive), ElementsAre(HasSubstr("a password is needed")));
    EXPECT_THAT(check(server_->dsn("no_such_place")), ElementsAre(HasSubstr("no such database")));
    EXPECT_THAT(check(server_->dsn("checks", "nobody_here")), ElementsAre(StartsWith("dsn: ")));
    EXPECT_THAT(check("host=127.0.0.1 port=1 dbname=x user=x"),
                ElementsAre(HasSubstr("no server is listening")));
}

TEST(check, explains_what_servers_and_networks_say) {
    const auto told = [](std::string sqlstate, std::string text) {
        return explain({std::move(sqlstate), std::move(text), false});
    };
    EXPECT_THAT(told("28000", "no pg_hba.conf entry for host \"x\", no encryption"),
                HasSubstr("sslmode=require"));
    EXPECT_THAT(told("28000", "no pg_hba.conf entry for host \"x\", SSL encryption"),
                HasSubstr("pg_hba.conf"));
    EXPECT_THAT(told("", "could not translate host name \"db\" to address"),
                HasSubstr("no such host"));
    EXPECT_THAT(told("", "server does not support SSL, but SSL was required"),
                HasSubstr("does not support TLS"));
    EXPECT_THAT(told("XX000", "something else"), "something else");
}

}  // namespace
}  // namespace weir::connectors::postgres
