// Goal: positions survive their JSON, damaged ones are refused, and a stream goes on only where no
// change is missing; statements are what a DBA would write.
// Method: tables of situations.
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "connectors/postgres/source/slot/position.hpp"
#include "connectors/postgres/source/slot/statements.hpp"
#include "connectors/postgres/source/slot/verdict.hpp"
#include "connectors/postgres/source/slot_mark.hpp"

namespace weir::connectors::postgres {
namespace {

position sample() {
    return {.at = {0x1'0000'0010},
            .transaction = 745,
            .committed_us = 1'700'000'000'000'000,
            .system_id = 7'123'456'789'012'345'678,
            .timeline = 2,
            .slot = "weir_shop",
            .slot_begin = {0x1000},
            .snapshot = snapshot_state::complete,
            .backfill = "a \"b\"\n\x01"};
}

TEST(position, what_is_written_is_read_again) {
    stored_position got;
    EXPECT_TRUE(take_position(log_partition, offset_of(sample()), got).value());
    EXPECT_EQ(got.log, sample());
    auto running = sample();
    running.snapshot = snapshot_state::running;
    running.snapshot_at = {"public", "a", {7, 16390, 4'000'000'000, "3,5"}};
    EXPECT_TRUE(take_position(log_partition, offset_of(running), got).value());
    EXPECT_EQ(got.log, running);
    EXPECT_TRUE(take_position(log_partition, offset_of(sample()), got).value());
    const known_tables tables = {
        .tables = {{"public.a", 16385, 745}, {"public.b", 4'000'000'000, 0}},
        .listed_at = 4'000'000'001,
        .filter = "a\"b",
        .added = {16385}};
    EXPECT_TRUE(take_position(tables_partition, offset_of(tables), got).value());
    EXPECT_EQ(got.tables, tables);
    EXPECT_NE(offset_of(sample()).find("\"lsn\":\"1/10\""), std::string::npos);
}

TEST(position, keeps_a_shape_with_or_without_its_key) {
    stored_position got;
    const known_tables tables = {.tables = {{"public.a", 1, 2, {.file = 3, .key = 4, .names = 5}}},
                                 .filter = "",
                                 .added = {}};
    EXPECT_TRUE(take_position(tables_partition, offset_of(tables), got).value());
    EXPECT_EQ(got.tables, tables);
    const auto* older = R"({"version":2,"tables":["public.a"],"shapes":["3:0:0:0:0:0:0"]})";
    ASSERT_TRUE(take_position(tables_partition, older, got));
    EXPECT_EQ(got.tables.value_or(tables).tables[0].shape, table_shape{.file = 3});
}

TEST(position, what_is_damaged_is_refused_and_what_is_foreign_is_not_ours) {
    stored_position got;
    EXPECT_FALSE(take_position(R"({"file":"x"})", "{}", got).value());
    EXPECT_FALSE(take_position("nonsense", "{}", got).value());
    for (const auto* each :
         {"", "{}", "{\"lsn\":7}", "{\"lsn\":\"1/2/3\"}", "{\"lsn\":\"1/2\",\"timeline\":-1}",
          "{\"lsn\":\"1/2\",\"system_id\":\"x\"}", "{\"lsn\":\"1/2\",\"snapshot\":\"half\"}",
          "{\"lsn\":\"1/2\",\"records\":9}", "{\"lsn\":\"1/2\""})
        EXPECT_FALSE(take_position(log_partition, each, got)) << each;
    EXPECT_FALSE(take_position(tables_partition, R"({"tables":[1]})", got));
    EXPECT_EQ(got, stored_position());
}

TEST(position, the_first_release_has_no_version_and_a_later_one_is_refused_by_name) {
    stored_position got;
    EXPECT_TRUE(take_position(log_partition, R"({"lsn":"1/2","snapshot":"complete"})", got));
    ASSERT_TRUE(got.log);
    EXPECT_EQ(got.log->records, first_records);
    EXPECT_EQ(position().records, newest_records);
    const auto later = take_position(log_partition, R"({"version":3,"lsn":"1/9"})", got);
    ASSERT_FALSE(later);
    EXPECT_NE(later.error().find("format version 3"), std::string::npos) << later.error();
    EXPECT_FALSE(take_position(tables_partition, R"({"version":3,"tables":[]})", got));
    EXPECT_EQ(got.log->at, lsn{0x1'0000'0002});
    EXPECT_FALSE(got.tables);
}

TEST(position, tables_of_the_first_release_are_known_by_name) {
    stored_position got;
    ASSERT_TRUE(take_position(tables_partition, R"({"tables":["public.b","public.a"]})", got));
    const std::vector<known_table> names = {{"public.a", 0, 0}, {"public.b", 0, 0}};
    EXPECT_EQ(got.tables->tables, names);
    EXPECT_TRUE(got.tables->has("public.b"));
    EXPECT_FALSE(got.tables->has("public.c"));
    for (const auto* each : {R"(["1:2"])", R"(["1:2","3"])", R"(["1:2","x:3"])", R"(["1:2","5:"])"})
        EXPECT_FALSE(take_position(
            tables_partition,
            R"({"version":2,"tables":["public.b","public.a"],"ids":)" + std::string(each) + "}",
            got))
            << each;
}

TEST(position, members_of_other_kinds_are_skipped) {
    stored_position got;
    const auto take = [&](const std::string& offset) {
        return take_position(log_partition, offset, got);
    };
    ASSERT_TRUE(take(R"( {"a":{"x":[1,{"y":"z"}]},"b":[1,2],"c":null,"lsn":"1/2","txid":"7",)"
                     R"("slot":"\u00e9\ud83d\ude00","ts_usec":-5} )"));
    EXPECT_EQ(got.log->slot, "é😀");
    EXPECT_EQ(got.log->committed_us, -5);
    EXPECT_EQ(got.log->transaction, 7U);
    EXPECT_FALSE(take(R"({"lsn":"1/2"} x)"));
    EXPECT_FALSE(take(std::string(100'000, '[')));
    EXPECT_FALSE(take("{\"a\":" + std::string(100'000, '[')));
    const std::string stored = R"("backfill":"a \"b\"\u000a\u0001")";
    EXPECT_TRUE(offset_of(sample()).contains(stored));
}

source_settings settings_for_test() {
    source_settings out;
    out.slot.name = "s";
    out.publication.name = "p";
    return out;
}

server_situation healthy() {
    server_situation out;
    out.system_id = sample().system_id;
    out.timeline = 2;
    out.now = {sample().at.bytes + 1000};
    out.database = "d";
    out.slot = slot_facts{.name = "s",
                          .plugin = "pgoutput",
                          .logical = true,
                          .database = "d",
                          .restart = {0x2000},
                          .confirmed_flush = sample().at,
                          .wal_status = "reserved"};
    return out;
}

using kind = slot_verdict::kind;

TEST(verdict, a_position_of_another_database_is_refused) {
    auto stored = sample();
    auto now = healthy();
    now.database_id = 16384;
    EXPECT_EQ(judge_slot(settings_for_test(), stored, now).is, kind::go_on);
    stored.database = 16385;
    EXPECT_EQ(judge_slot(settings_for_test(), stored, now).is, kind::refuse);
}

TEST(verdict, a_slot_is_the_source_s_own_only_as_far_as_it_has_read) {
    auto slot = *healthy().slot;
    slot.name = sample().slot;
    const stored_position stored = {.log = sample()};
    EXPECT_EQ(why_not_own(stored, {}, slot), "");
    EXPECT_NE(why_not_own({}, {}, slot), "");
    EXPECT_NE(why_not_own(stored, {.system_id = 1}, slot), "");
    ++slot.confirmed_flush.bytes;
    EXPECT_NE(why_not_own(stored, {}, slot), "");
    auto claimed = stored;
    claimed.claim = {.slot = "another"};
    EXPECT_NE(why_not_own(claimed, {}, slot), "");
    claimed.claim->slot = slot.name;
    EXPECT_EQ(why_not_own(claimed, {}, slot), "");
}

TEST(verdict, a_slot_at_or_before_the_position_goes_on) {
    auto now = healthy();
    EXPECT_EQ(judge_slot(settings_for_test(), sample(), now).is, kind::go_on);
    now.slot->confirmed_flush = {sample().at.bytes - 100};
    const auto got = judge_slot(settings_for_test(), sample(), now);
    EXPECT_EQ(got.is, kind::go_on);
    EXPECT_EQ(got.from, sample().at);
}

TEST(verdict, without_a_position_the_slot_is_made_or_taken_as_it_is) {
    auto now = healthy();
    EXPECT_EQ(judge_slot(settings_for_test(), std::nullopt, now).is, kind::go_on);
    now.slot.reset();
    EXPECT_EQ(judge_slot(settings_for_test(), std::nullopt, now).is, kind::create);
}

TEST(verdict, each_gap_is_refused_with_both_places_and_the_ways_out) {
    std::vector<server_situation> gaps;
    gaps.push_back(healthy());
    gaps.back().slot.reset();
    gaps.push_back(healthy());
    gaps.back().slot->wal_status = "lost";
    gaps.push_back(healthy());
    gaps.back().slot->confirmed_flush = {sample().at.bytes + 8};
    gaps.push_back(healthy());
    gaps.back().system_id = 5;
    gaps.push_back(healthy());
    gaps.back().timeline = 1;
    gaps.push_back(healthy());
    gaps.back().timeline = 3;
    gaps.back().timeline_end = lsn{sample().at.bytes - 16};
    gaps.push_back(healthy());
    gaps.back().now = {sample().at.bytes - 16};
    for (const auto& now : gaps) {
        const auto got = judge_slot(settings_for_test(), sample(), now);
        EXPECT_EQ(got.is, kind::refuse);
        EXPECT_NE(got.text.find("1/10"), std::string::npos) << got.text;
        EXPECT_NE(got.text.find("on_gap = \"resnapshot\""), std::string::npos) << got.text;
        auto settings = settings_for_test();
        settings.slot.on_gap = gap_action::resnapshot;
        EXPECT_EQ(judge_slot(settings, sample(), now).is, kind::replace);
        settings.slot.on_gap = gap_action::accept;
        EXPECT_EQ(judge_slot(settings, sample(), now).is, kind::restart);
        settings.slot.on_gap = gap_action::refuse;
        settings.snapshot.mode = snapshot_mode::when_needed;
        EXPECT_EQ(judge_slot(settings, sample(), now).is, kind::replace);
    }
}

TEST(verdict, a_failover_behind_the_position_is_no_gap) {
    auto now = healthy();
    now.timeline = 3;
    now.timeline_end = sample().at;
    EXPECT_EQ(judge_slot(settings_for_test(), sample(), now).is, kind::go_on);
}

TEST(verdict, a_standby_without_the_slot_is_waited_for) {
    auto now = healthy();
    now.in_recovery = true;
    EXPECT_EQ(judge_slot(settings_for_test(), sample(), now).is, kind::go_on);
    now.slot.reset();
    const auto got = judge_slot(settings_for_test(), sample(), now);
    EXPECT_EQ(got.is, kind::promote);
    EXPECT_NE(got.text.find("promoted"), std::string::npos) << got.text;
    EXPECT_NE(got.text.find("on_gap"), std::string::npos) << got.text;
    auto settings = settings_for_test();
    settings.slot.on_gap = gap_action::resnapshot;
    EXPECT_EQ(judge_slot(settings, sample(), now).is, kind::replace);
}

TEST(verdict, a_standby_that_cannot_be_read_is_told_from_one_that_can) {
    auto settings = settings_for_test();
    server_facts server = {.version = 170000, .version_text = "17.1", .in_recovery = true};
    slot_facts slot = {.name = "s"};
    EXPECT_FALSE(standby_problem(settings, server, &slot));
    EXPECT_FALSE(standby_problem(settings, server, nullptr));
    slot.synced = true;
    EXPECT_TRUE(standby_problem(settings, server, &slot));
    settings.slot.failover = true;
    EXPECT_TRUE(standby_problem(settings, server, nullptr));
    server.version = 150000;
    slot.synced = false;
    EXPECT_TRUE(standby_problem(settings, server, &slot));
    server.in_recovery = false;
    EXPECT_FALSE(standby_problem(settings, server, &slot));
}

TEST(verdict, pg_upgrade_is_named_with_whether_the_slot_came_along) {
    auto now = healthy();
    now.system_id = 5;
    EXPECT_NE(judge_slot(settings_for_test(), sample(), now).text.find("no changes are missing"),
              std::string::npos);
    now.slot.reset();
    const auto text = judge_slot(settings_for_test(), sample(), now).text;
    EXPECT_NE(text.find("pg_upgrade migrates slots only from version 17 on"), std::string::npos);
}

TEST(verdict, notes_name_what_works_but_not_for_long) {
    server_facts server;
    slot_facts slot = {.name = "s"};
    EXPECT_TRUE(notes_on(server, &slot).empty());
    EXPECT_TRUE(notes_on(server, nullptr).empty());
    server.synchronous_standbys = "ANY 1 (*)";
    server.pooled = true;
    slot.two_phase = true;
    const auto notes = notes_on(server, &slot);
    ASSERT_EQ(notes.size(), 3U);
    EXPECT_NE(notes[0].text.find("ANY 1 (*)"), std::string::npos);
    EXPECT_EQ(notes[1].option, "dsn");
    EXPECT_EQ(notes[2].option, "slot.name");
}

TEST(verdict, a_slot_in_use_is_waited_for_and_a_foreign_one_refused) {
    auto now = healthy();
    now.slot->active = true;
    EXPECT_EQ(judge_slot(settings_for_test(), sample(), now).is, kind::wait);
    now.slot->plugin = "wal2json";
    EXPECT_EQ(judge_slot(settings_for_test(), sample(), now).is, kind::refuse);
}

TEST(verdict, a_history_file_says_where_a_timeline_ended) {
    const auto* history = "1\t0/3000158\tno recovery target specified\n\n2\t0/5000000\tx\n";
    EXPECT_EQ(timeline_end_in(history, 1), lsn{0x3000158});
    EXPECT_EQ(timeline_end_in(history, 2), lsn{0x5000000});
    EXPECT_EQ(timeline_end_in(history, 3), std::nullopt);
    EXPECT_EQ(timeline_end_in("2", 2), std::nullopt);
}

TEST(statements, a_slot_is_made_as_the_version_has_it) {
    slot_settings slot{.name = "s\"x", .failover = true};
    EXPECT_EQ(create_slot(slot, 130000, true),
              R"(CREATE_REPLICATION_SLOT "s""x" LOGICAL pgoutput EXPORT_SNAPSHOT)");
    EXPECT_EQ(create_slot(slot, 150000, true),
              R"(CREATE_REPLICATION_SLOT "s""x" LOGICAL pgoutput (SNAPSHOT 'export'))");
    EXPECT_EQ(create_slot(slot, 170000, false),
              R"(CREATE_REPLICATION_SLOT "s""x" LOGICAL pgoutput (SNAPSHOT 'nothing', FAILOVER))");
}

TEST(statements, the_stream_asks_for_what_the_version_offers) {
    auto settings = settings_for_test();
    EXPECT_EQ(start_replication(settings, 130000, "p", {16}),
              R"(START_REPLICATION SLOT "s" LOGICAL 0/10 ("proto_version" '1', )"
              R"("publication_names" '"p"'))");
    settings.slot.parameters = {{"streaming", "off"}};
    EXPECT_EQ(start_replication(settings, 150000, "p", {16}),
              R"(START_REPLICATION SLOT "s" LOGICAL 0/10 ("proto_version" '3', )"
              R"("publication_names" '"p"', "streaming" 'off', "messages" 'true'))");
}

TEST(slot_claim, is_read_back_and_checked) {
    const slot_claim claim{.slot = "weir_shop", .system_id = 7, .stored = {}};
    stored_position stored;
    EXPECT_EQ(take_position(claim_partition, offset_of(claim), stored), true);
    EXPECT_EQ(stored.claim, claim);
    EXPECT_FALSE(stored.log);
    for (const auto* wrong : {"[]", "{}", R"({"slot":"s","system_id":"7"})", R"({"version":3})"})
        EXPECT_FALSE(take_position(claim_partition, wrong, stored).has_value()) << wrong;
    EXPECT_LT(log_partition, claim_partition);
}

// What releases before the first version number wrote is one line without it.
TEST(slot_mark, says_its_version_and_is_refused_when_it_is_a_later_one) {
    const auto folder = std::filesystem::temp_directory_path() /
                        ("weir-slot-mark-test-" + std::to_string(::getpid()));
    const auto file = folder / "slot-in-the-making";
    source_settings settings;
    settings.data_dir = folder.string();
    settings.slot.name = "weir_shop";
    const slot_mark mark(settings);
    EXPECT_FALSE(mark.is_set(7, {0x10}));
    const std::string text = "version 1\nweir_shop 7 0/10\n";
    std::filesystem::create_directories(folder);
    std::ofstream(file) << text;
    EXPECT_TRUE(mark.is_set(7, {0x10}));
    EXPECT_FALSE(mark.is_set(8, {0x10}));
    std::ofstream(file) << text.substr(10);
    EXPECT_TRUE(mark.is_set(7, {0x10}));
    EXPECT_EQ(mark.unknown_format(), "");
    std::ofstream(file) << "version 2\n" << text.substr(10);
    EXPECT_NE(mark.unknown_format().find("its format has version 2,"), std::string::npos);
    mark.clear();
    EXPECT_FALSE(std::filesystem::exists(file));
    std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace weir::connectors::postgres
