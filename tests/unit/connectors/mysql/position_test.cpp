// Goal: GTID sets, stored positions, the verdict on resuming, DSNs and the window of a read are
// right. Method: a seeded comparison with std::set, and lists of cases.
#include "connectors/mysql/source/position.hpp"

#include <gtest/gtest.h>

#include <random>

#include "connect/sdk/outcome.hpp"
#include "connectors/mysql/snapshot/mariadb_view.hpp"
#include "connectors/mysql/snapshot/window.hpp"
#include "connectors/mysql/source/resume.hpp"

namespace weir::connectors::mysql {
namespace {

const std::string one = "11111111-1111-1111-1111-111111111111";
const std::string other = "22222222-2222-2222-2222-222222222222";

gtid_set set_of(const std::string& text) {
    return gtid_set::parse(text).value();
}

TEST(mysql_gtid_set, has_exactly_the_added_numbers) {
    std::mt19937 random(56);
    for (int round = 0; round < 50; ++round) {
        gtid_set set;
        std::set<std::uint64_t> model;
        for (int step = 0; step < round; ++step)
            set.add({.source = one, .number = *model.insert(1 + random() % 30).first});
        for (std::uint64_t number = 1; number <= 31; ++number)
            EXPECT_EQ(set.contains({.source = one, .number = number}), model.contains(number));
        EXPECT_EQ(set_of(set.text()), set);
    }
}

TEST(mysql_gtid_set, reads_the_text_of_both_servers) {
    EXPECT_EQ(set_of(other + ":4-5:1-3:TAG:7,\n" + one + ":1").text(),
              one + ":1," + other + ":1-5," + other + ":tag:7");
    EXPECT_TRUE(set_of("0-1-9,1-2-5").contains(set_of("0-7-9")));
    EXPECT_FALSE(set_of("0-1-9").contains(set_of("0-1-9,1-2-5")));
    for (const auto& each : {one + ":0", one + ":3-2", one + ":", one + ":1,0-1-2",
                             std::string("x:1"), std::string("0-1")})
        EXPECT_FALSE(gtid_set::parse(each)) << each;
}

TEST(mysql_gtid_history, keeps_the_last_transaction_of_each_server) {
    gtid_history seen("0-1-9, 1-1-2");
    seen.add(gtid_history("0-1-4,0-2-7"));
    EXPECT_EQ(seen.text(), "0-1-9,1-1-2,0-2-7");
    EXPECT_TRUE(seen.contains(gtid_history("0-2-7,1-1-1")));
    EXPECT_FALSE(seen.contains(gtid_history("0-2-8")));
    EXPECT_FALSE(seen.contains(gtid_history("0-3-1")));
    EXPECT_EQ(gtid_history(one + ":1-9").text(), "");
}

TEST(mysql_resume, continues_only_on_a_server_with_the_same_history) {
    using enum resume_verdict::kind;
    position stored = {.reached = binlog_point{set_of(one + ":1-9"), "b.000002", 500},
                       .server = one};
    const auto verdict = [&](const std::string& uuid, const std::string& executed,
                             const std::string& purged, std::uint64_t size, bool applies = false) {
        return judge_resume(stored, {.variables = {{"server_uuid", uuid}, {"gtid_mode", "ON"}},
                                     .end = {set_of(executed), "b.000002", size},
                                     .files = {{"b.000002", size}},
                                     .purged = set_of(purged),
                                     .replica = {.is_applying = applies}})
            .is;
    };
    EXPECT_EQ(verdict(one, one + ":1-20", one + ":1-9", 900), continues);
    EXPECT_EQ(verdict(other, one + ":1-9," + other + ":1", "", 100), continues);
    EXPECT_EQ(verdict(one, one + ":1-20", one + ":1-10", 900), purged);
    EXPECT_EQ(verdict(one, one + ":1-20", "", 499), diverged);
    EXPECT_EQ(verdict(other, other + ":1-20", "", 900), diverged);
    EXPECT_EQ(verdict(other, one + ":1-8", "", 900, true), waits);
    stored.resume = binlog_point{set_of(one + ":1-3"), "b.000001", 4};
    EXPECT_EQ(verdict(one, one + ":1-20", one + ":1-4", 900), purged);
    stored.by_gtid = false;
    EXPECT_EQ(verdict(one, one + ":1-20", "", 900), purged);
    EXPECT_EQ(verdict(other, one + ":1-20", "", 900), diverged);
}

TEST(mysql_resume, waits_for_a_commit_that_the_binlog_has) {
    using enum resume_verdict::kind;
    const position stored = {.reached = binlog_point{set_of(one + ":1-9"), "b.000002", 500, 70},
                             .server = one};
    const auto verdict = [&](std::uint64_t size, std::uint32_t time) {
        return judge_resume(stored, {.variables = {{"server_uuid", one}, {"gtid_mode", "ON"}},
                                     .end = {set_of(one + ":1-8"), "b.000002", size},
                                     .files = {{"b.000002", size, time}}})
            .is;
    };
    EXPECT_EQ(verdict(500, 70), waits);
    EXPECT_EQ(verdict(499, 70), diverged);
    EXPECT_EQ(verdict(500, 71), diverged);
}

TEST(mysql_resume, finds_a_binlog_that_was_created_again) {
    using enum resume_verdict::kind;
    const position stored = {.reached = binlog_point{set_of("0-1-9"), "b.000005", 500, 70},
                             .server = "1"};
    const auto verdict = [&](const std::string& file, std::uint32_t time) {
        return judge_resume(stored, {.is_mariadb = true,
                                     .variables = {{"server_id", "1"}},
                                     .files = {{file, 900, time}},
                                     .history = gtid_history("0-1-20")})
            .is;
    };
    EXPECT_EQ(verdict("b.000005", 70), continues);
    EXPECT_EQ(verdict("b.000005", 71), diverged);
    EXPECT_EQ(verdict("b.000004", 60), diverged);
    EXPECT_EQ(verdict("b.000006", 80), continues);
    EXPECT_EQ(verdict("other.000006", 80), diverged);
}

TEST(mysql_resume, follows_another_galera_node_only_with_common_gtids) {
    using enum resume_verdict::kind;
    const position stored = {.reached = binlog_point{set_of("0-1-9"), "b.000050", 500},
                             .server = "1/first"};
    const auto verdict = [&](const std::string& node, const std::string& mode) {
        return judge_resume(stored, {.is_mariadb = true,
                                     .variables = {{"server_id", "1"},
                                                   {"wsrep_on", "ON"},
                                                   {"wsrep_node_name", node},
                                                   {"wsrep_gtid_mode", mode}},
                                     .history = gtid_history("0-1-20")})
            .is;
    };
    EXPECT_EQ(verdict("first", "OFF"), continues);
    EXPECT_EQ(verdict("second", "ON"), continues);
    EXPECT_EQ(verdict("second", "OFF"), diverged);
}

TEST(mysql_position, is_read_as_it_was_written) {
    const position stream = {.reached = binlog_point{set_of("0-1-9"), "b.1", 5'000'000'000, 7},
                             .resume = binlog_point{{}, "b.1", 4},
                             .server = "1",
                             .was_replica = true,
                             .handovers = {{2, set_of("0-1-8"), gtid_history("0-1-8,0-2-3")}},
                             .last_server_id = 2,
                             .takeover = taken_over{2, 3},
                             .origin = "o",
                             .key_salt = "s",
                             .last_table_id = 8};
    const table_state table = {
        .name = {"a.b", "c"},
        .id = 8,
        .definition =
            table_definition{
                {{"e", column_kind::enumeration, 0, 0, false, false, "latin1", {"x"}, "x"}}, {0}},
        .constraints = constrained_columns{{"e"}, {"g"}, true},
        .numbers = {{"e", 2}},
        .rules = {.column_aliases = {{"e", {"f"}}},
                  .table_aliases = {{"a", "d"}},
                  .own_names = {{{"a", "d"}}, {{"e", {"f"}}}},
                  .hidden_columns = {{"g", 3}},
                  .clear_columns = {"e"}},
        .shadow = {.safe_name = "_c_gho", .columns = {"e"}},
        .topic = {.has_records = true, .destinations = {"t"}, .difference = "differs"},
        .reads = {{read_kind::paused, "e = 'x'", {"_latin1 x'e9'"}, true}},
        .ignored_repair_end = {3, 70}};
    const std::string texts[] = {offset_of(stream), partition_of(table.name), offset_of(table)};
    const weir_position stored[] = {{sdk::text(stream_partition), sdk::text(texts[0])},
                                    {sdk::text(R"({"source":"table-topics"})"), sdk::text("[]")},
                                    {sdk::text(texts[1]), sdk::text(texts[2])}};
    const auto read = read_positions(stored).value();
    EXPECT_EQ(offset_of(read.stream), texts[0]);
    EXPECT_EQ(read.stream.reached, stream.reached);
    EXPECT_TRUE(read.stream.was_replica);
    EXPECT_EQ(read.stream.last_server_id, 2U);
    ASSERT_EQ(read.stream.handovers.size(), 1U);
    EXPECT_EQ(read.stream.handovers[0].history.text(), "0-1-8,0-2-3");
    ASSERT_EQ(read.tables.size(), 1U);
    EXPECT_EQ(read.tables[0].name, table.name);
    EXPECT_EQ(read.tables[0].definition, table.definition);
    EXPECT_TRUE(read.tables[0].rules.own_names.has({"a.b", "c", "e"}, {"a", "d", "f"}));
    EXPECT_EQ(read.tables[0].constraints, table.constraints);
    EXPECT_EQ(read.tables[0].ignored_repair_end, table.ignored_repair_end);
    EXPECT_EQ(offset_of(read.tables[0]), texts[2]);
}

TEST(mysql_position, of_a_later_release_or_another_source_is_refused) {
    const weir_position later = {sdk::text(stream_partition), sdk::text(R"({"version":2})")};
    EXPECT_TRUE(read_positions({&later, 1}).error().text.contains("version 2"));
    const weir_position foreign = {sdk::text(R"({"source":"wal"})"), sdk::text(R"({"version":1})")};
    EXPECT_FALSE(read_positions({&foreign, 1}));
}

TEST(mysql_dsn, takes_several_hosts_and_passwords_as_people_type_them) {
    const auto read =
        parse_dsn(
            "mariadb://u%40x:p@ss/w?:d@db1,[::1]:3307/my%20db?ssl-mode=VERIFY_CA&ssl-ca=a.pem")
            .value();
    EXPECT_EQ(read.user + " " + read.password + " " + read.database, "u@x p@ss/w?:d my db");
    EXPECT_EQ(read.hosts.at(0).text() + " " + read.hosts.at(1).text(), "db1:3306 [::1]:3307");
    EXPECT_EQ(read.tls, tls_mode::verify_ca);
    for (const auto* each : {"host=db", "mysql://db/shop", "mysql://u:secret%@db",
                             "mysql://u:secret@db:0", "mysql://u:secret@", "mysql://u@db?secret=1"})
        EXPECT_FALSE(parse_dsn(each).error().contains("secret")) << each;
    EXPECT_FALSE(parse_dsn("mysql://u@db?ssl-ca="));
    const auto with_file = parse_dsn("mysql://u:p@ss@db?ssl-ca=certs/me@corp/ca.pem").value();
    EXPECT_EQ(with_file.password + " " + with_file.hosts.at(0).host, "p@ss db");
    EXPECT_EQ(with_file.authority_file, "certs/me@corp/ca.pem");
}

TEST(mysql_window, keeps_a_key_until_a_low_mark_has_its_writer) {
    const std::uint16_t key[] = {0};
    const cdc::cell first[] = {{.data = "1"}};
    const cdc::cell second[] = {{.data = "2"}};
    change_window window(400);
    window.note({{.source = one, .number = 5}, {1, 50}}, first, key);
    window.note({{.source = one, .number = 6}, {1, 60}}, second, key);
    // The later transaction has become visible first.
    window.advance({set_of(one + ":1-4:6")});
    EXPECT_TRUE(window.has_changed(first, key));
    EXPECT_FALSE(window.has_changed(second, key));
    window.advance({.place = {1, 50}});
    EXPECT_TRUE(window.empty());
    for (const auto* each : {"a", "b", "c"})
        window.note({{}, {1, 70}}, {{{.data = each}}}, key);
    window.advance({.place = {2, 4}});
    EXPECT_TRUE(window.has_overflowed());
}

TEST(mysql_window, doubts_an_xa_commit_that_mariadb_has_logged_before_the_view) {
    const cdc::cell row[] = {{.data = "1"}};
    change_window keyless;
    keyless.note({{}, {1, 50}, "61,"}, row, {});
    keyless.note({{}, {1, 60}}, row, {});
    keyless.advance({.place = {1, 90}, .xa_place = {1, 40}});
    EXPECT_FALSE(keyless.empty());
    const low_mark committing = {.place = {1, 90}, .xa_place = {1, 90}, .doubtful_xids = {"61,"}};
    keyless.advance(committing);
    EXPECT_FALSE(keyless.empty());
    keyless.advance({.place = {1, 90}, .xa_place = {1, 90}, .doubtful_xids = {"62,"}});
    EXPECT_TRUE(keyless.empty());
    EXPECT_FALSE(committing.contains(low_mark{.place = {1, 50}, .doubtful_xids = {"61,"}}));
    EXPECT_TRUE(committing.contains(low_mark{.place = {1, 50}, .doubtful_xids = {"62,"}}));
}

TEST(mysql_window, trusts_the_place_of_a_view_only_where_a_transaction_ends) {
    const low_mark low = {.place = {1, 100}, .view_place = binlog_place{1, 300}};
    for (const bool has_mark_first : {true, false}) {
        change_window window;
        if (has_mark_first) window.advance(low);
        window.note({.end = {1, 200}}, {}, {});
        if (!has_mark_first) window.advance(low);
        EXPECT_FALSE(window.empty());
        window.note({.end = {1, 300}}, {}, {});
        EXPECT_TRUE(window.empty());
        window.note({.end = {1, 400}}, {}, {});
        EXPECT_FALSE(window.empty());
    }
}

TEST(mysql_visible_place, follows_the_binlog_after_another_group_or_a_quiet_time) {
    const binlog_place first = {1, 100};
    const binlog_place second = {2, 4};
    const auto quiet = visible_place::quiet_ms;
    visible_place place;
    EXPECT_EQ(place.step({first, 7, false, 0}), binlog_place());
    EXPECT_EQ(place.step({second, 7, false, 1}), binlog_place());
    EXPECT_EQ(place.step({second, 8, true, 2}), first);
    EXPECT_EQ(place.step({second, 8, true, 10 * quiet}), first);
    EXPECT_EQ(place.step({second, 8, false, 20 * quiet}), first);
    EXPECT_EQ(place.step({second, 8, false, 21 * quiet}), second);
}

}  // namespace
}  // namespace weir::connectors::mysql
