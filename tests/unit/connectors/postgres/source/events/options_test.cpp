// Goal: our names and Debezium's come to the same settings; contradictions and what is not
// supported are said by name; names match by globs and by regular expressions. Method: settings as
// the host gives them, from the option table; the patterns by themselves.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <set>

#include "connect/cdc/rules/hashing.hpp"
#include "connectors/postgres/source/option_table.hpp"
#include "tests/unit/connectors/postgres/source/events/event_rig.hpp"

namespace weir::connectors::postgres {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

std::vector<std::string> problems_of(const written_settings& written) {
    std::vector<std::string> out;
    (void)settings_of(written, &out);
    return out;
}

TEST(options, take_an_existing_connectors_configuration) {
    std::vector<std::string> problems;
    const auto settings = settings_of({{"connector.class", "io.debezium...PostgresConnector"},
                                       {"database.hostname", "db"},
                                       {"database.port", "5433"},
                                       {"database.user", "me"},
                                       {"database.password", "it's \\ secret"},
                                       {"database.dbname", "shop"},
                                       {"topic.prefix", "fulfillment"},
                                       {"table.include.list", "public\\.(a|c),sales\\..*"},
                                       {"plugin.name", "pgoutput"},
                                       {"publication.autocreate.mode", "filtered"},
                                       {"slot.name", "dbz"},
                                       {"snapshot.mode", "no_data"},
                                       {"snapshot.max.threads", "4"},
                                       {"heartbeat.interval.ms", "500"},
                                       {"skipped.operations", "none"},
                                       {"decimal.handling.mode", "string"}},
                                      &problems);
    EXPECT_THAT(problems, IsEmpty());
    EXPECT_EQ(settings.dsn,
              R"(host='db' port='5433' user='me' password='it\'s \\ secret' dbname='shop' )");
    EXPECT_EQ(settings.events.prefix, "fulfillment");
    EXPECT_EQ(settings.events.heartbeat_topic, "__debezium-heartbeat.fulfillment");
    EXPECT_EQ(settings.slot.name, "dbz");
    EXPECT_EQ(settings.publication.mode, publication_mode::automatic);
    EXPECT_EQ(settings.snapshot.mode, snapshot_mode::never);
    EXPECT_EQ(settings.snapshot.threads, 4);
    EXPECT_EQ(settings.heartbeat, std::chrono::milliseconds(500));
    EXPECT_TRUE(settings.heartbeat_records);
    EXPECT_EQ(settings.events.skipped, "");
    EXPECT_EQ(settings.events.values.decimal, decimal_mode::string);
    EXPECT_TRUE(settings.tables.captures("public", "C"));
    EXPECT_TRUE(settings.tables.captures("sales", "x"));
    EXPECT_FALSE(settings.tables.captures("public", "b"));
}

TEST(options, say_what_a_value_without_a_form_does) {
    const written_settings base = {{"dsn", "dbname=shop"}};
    EXPECT_EQ(settings_of(base).events.lost, lost_value::warn);
    EXPECT_EQ(settings_of(base, nullptr, true).events.lost, lost_value::refuse);
    for (const auto& [word, is] :
         {std::pair("fail", lost_value::refuse), std::pair("warn", lost_value::warn),
          std::pair("skip", lost_value::skip)}) {
        auto written = base;
        written.emplace_back("event.converting.failure.handling.mode", word);
        EXPECT_EQ(settings_of(written, nullptr, true).events.lost, is) << word;
    }
}

TEST(options, have_a_name_once_and_say_what_they_are) {
    std::set<std::string_view> names;
    for (const auto& each : option_table()) {
        EXPECT_TRUE(names.insert(each.name).second) << each.name;
        EXPECT_FALSE(each.text.empty()) << each.name;
    }
}

TEST(options, take_our_own_names) {
    std::vector<std::string> problems;
    const auto settings = settings_of({{"dsn", "dbname=shop"},
                                       {"tables", "sales.*"},
                                       {"snapshot.filter.sales.orders", "id > 5"},
                                       {"columns.truncate.sales.notes.body", "100"},
                                       {"slot.max_lag", "10GiB"},
                                       {"on_gap", "resnapshot"}},
                                      &problems);
    EXPECT_THAT(problems, IsEmpty());
    EXPECT_EQ(settings.slot.name, "weir_shop");
    EXPECT_EQ(settings.publication.name, "weir_shop");
    EXPECT_EQ(settings.slot.max_lag_bytes, std::int64_t{10} << 30);
    EXPECT_EQ(settings.slot.on_gap, gap_action::resnapshot);
    EXPECT_THAT(settings.snapshot.filters, ElementsAre(std::pair("sales.orders", "id > 5")));
    const auto* change =
        settings.events.columns.change_of({.schema = "sales", .table = "notes"}, {.name = "body"});
    ASSERT_NE(change, nullptr);
    EXPECT_EQ(change->characters, 100U);
}

TEST(options, say_what_is_not_served_and_what_to_use_instead) {
    for (const auto& each : refused_options()) {
        EXPECT_THAT(problems_of({{"dsn", "x"}, {std::string(each.name), "1"}}),
                    ElementsAre(HasSubstr(std::string(each.name) + ": is not supported: ")));
    }
    EXPECT_THAT(problems_of({{"dsn", "x"}, {"snapshot.mode", "custom"}}),
                ElementsAre(HasSubstr("choose initial")));
    EXPECT_THAT(problems_of({{"dsn", "x"}, {"time.precision.mode", "structured"}}),
                ElementsAre(HasSubstr("isostring")));
    EXPECT_THAT(problems_of({{"dsn", "x"}, {"openlineage.integration.job.tags", "a=b"}}),
                ElementsAre(HasSubstr("openlineage.integration: is not supported")));
    EXPECT_THAT(problems_of({{"dsn", "x"}, {"snapshot.locking.mode.custom.name", "mine"}}),
                ElementsAre(HasSubstr("is not supported")));
    EXPECT_THAT(problems_of({{"dsn", "x"}, {"producer.override.max.request.size", "8"}}),
                IsEmpty());
}

TEST(options, find_what_contradicts_itself) {
    EXPECT_THAT(problems_of({}), ElementsAre(HasSubstr("dsn: is required")));
    EXPECT_THAT(problems_of({{"dsn", "x"}, {"database.hostname", "y"}}),
                ElementsAre(HasSubstr("duplicates dsn")));
    EXPECT_THAT(problems_of({{"database.hostname", "y"}}),
                ElementsAre(HasSubstr("database.dbname")));
    EXPECT_THAT(problems_of({{"dsn", "x"}, {"tables", "a"}, {"table.include.list", "b"}}),
                ElementsAre(HasSubstr("duplicates tables")));
    EXPECT_THAT(
        problems_of({{"dsn", "x"}, {"table.exclude.list", "a"}, {"table.include.list", "b"}}),
        ElementsAre(HasSubstr("choose one")));
    EXPECT_THAT(
        problems_of({{"dsn", "x"}, {"heartbeat.every", "1s"}, {"heartbeat.interval.ms", "2000"}}),
        ElementsAre(HasSubstr("duplicates heartbeat.every")));
}

TEST(options, find_values_that_are_wrong) {
    const auto has = [](const written_settings& more, const std::string& text) {
        auto all = more;
        all.emplace_back("dsn", "x");
        EXPECT_THAT(problems_of(all), Contains(HasSubstr(text))) << text;
    };
    has({{"table.include.list", "a("}}, "not a valid regular expression");
    has({{"slot.name", "Weir"}}, "slot.name");
    has({{"skipped.operations", "c,x"}}, "'x'");
    has({{"column.mask.with.many.chars", "a"}}, "column.mask.with.many.chars");
    has({{"column.mask.hash.NONE.with.salt.abc", "a"}}, "unknown hash algorithm 'NONE'");
    has({{"message.key.columns", "public.orders"}}, "message.key.columns");
    has({{"columns.hash", "*.password"}}, "columns.hash_salt");
    has({{"columns.truncate.a", "x"}}, "number of characters");
}

TEST(options, never_tell_a_salt) {
    for (const auto& each :
         problems_of({{"dsn", "x"}, {"column.mask.hash.SHA-256.with.salty.pepper", "public.a.b"}}))
        EXPECT_THAT(each, ::testing::Not(HasSubstr("pepper")));
}

TEST(name_pattern, globs_match_part_by_part) {
    const std::array<std::string_view, 2> orders = {"public", "orders"};
    const std::array<std::string_view, 2> sales = {"sales", "orders"};
    for (const auto* each : {"orders", "public.orders", "*.orders", "public.*", "*", "pub*.o?ders"})
        EXPECT_TRUE(glob_matches(each, orders)) << each;
    for (const auto* each : {"orders", "public.*", "s.orders", "sales.order", ""})
        EXPECT_FALSE(glob_matches(each, sales)) << each;
    const std::array<std::string_view, 3> email = {"sales", "users", "email"};
    for (const auto* each : {"sales.users.email", "*.*.email", "email", "*", "sales.*.*"})
        EXPECT_TRUE(glob_matches(each, email)) << each;
    EXPECT_FALSE(glob_matches("users.email", email));
}

TEST(name_pattern, lists_are_split_at_commas) {
    EXPECT_THAT(split_list(" a\\.b , c{1\\,2},, "), ElementsAre("a\\.b", "c{1,2}"));
    EXPECT_THAT(split_list(""), IsEmpty());
}

TEST(table_filter, never_captures_the_systems_tables) {
    const auto settings = settings_of({{"dsn", "x"}});
    EXPECT_TRUE(settings.tables.captures("public", "orders"));
    EXPECT_FALSE(settings.tables.captures("pg_catalog", "pg_class"));
    EXPECT_FALSE(settings.tables.captures("information_schema", "tables"));
    const auto without = settings_of({{"dsn", "x"}, {"tables", "!tmp_*"}});
    EXPECT_TRUE(without.tables.captures("public", "orders"));
    EXPECT_FALSE(without.tables.captures("public", "tmp_1"));
}

// printf 'salt\254\355\000\005t\000\003one' | sha256sum
TEST(hashing, has_both_of_debeziums_versions) {
    column_change change{.is = column_change::kind::hash, .algorithm = "SHA-256", .salt = "salt"};
    EXPECT_EQ(hash_text(change, "one"),
              "e6b67a2bf8905cd69e25658fd27b03aa5b08ddc2681fbc636aecfad4fee3b50d");
    // Debezium 3.7 wrote this one.
    EXPECT_EQ(hash_text({.algorithm = "SHA-256", .salt = "Cz"}, "a😀"),
              "2302374c111ea0448bccd2b1e850dae026760cfa438093b8b2d4e5e5d6de2a29");
    EXPECT_EQ(hash_text({.algorithm = "SHA-256", .salt = "Cz"}, "a😀", false),
              "eede7a7a5b2701de85dcb12bd7cac4f7484f778776188794886e93c9198b0553");
    // Java's ObjectOutputStream writes NUL in two bytes.
    EXPECT_EQ(hash_text(change, std::string_view("a\0", 2)),
              "d7e71b22960ba922c91802e264fd03a499808181322c0dfbbf1e006889b0aac6");
    change.second_version = true;
    EXPECT_EQ(hash_text(change, "one"),
              "62b49780606b97c54b401ab36fbeff01fd753275e196b3d6a913f5bb6d143c5c");
    for (const auto* each : {"MD5", "SHA-1", "SHA-384", "SHA-512", "SHA3-256"})
        EXPECT_EQ(check_algorithm(each), std::nullopt) << each;
}

}  // namespace
}  // namespace weir::connectors::postgres
