// Goal: a source notices a topic that has lost its table's rows, and a sink knows how far in time
// it has read. Method: feed the pure classes, and pass their state through its stored form.
#include "connect/worker/core/table_topics.hpp"

#include <gtest/gtest.h>

#include "connect/worker/core/offset_note.hpp"

namespace weir::connect::worker::core {
namespace {

const std::vector<std::string> loading_a = {"a"};

table_topics loaded_ledger() {
    table_topics out;
    out.follow({"a", "a"});
    out.set_loading({loading_a});
    out.compare({{"a", 7}});
    out.set_loading({});
    return out;
}

table_topics stored_and_read(table_topics before) {
    auto stored = before.take_positions();
    auto out = table_topics::take_from(stored);
    EXPECT_TRUE(stored.empty());
    return out;
}

table_topics without_a() {
    auto out = stored_and_read(loaded_ledger());
    out.leave_others();
    return stored_and_read(out);
}

table_topics restarted(table_topics before, const std::string& topic = "a") {
    auto out = stored_and_read(std::move(before));
    out.follow({"a", topic});
    return out;
}

TEST(table_topics, reports_a_recreated_topic_until_its_table_is_loaded_again) {
    auto ledger = restarted(loaded_ledger());
    ledger.compare({{"a", 7}});
    EXPECT_EQ(ledger.first_loss().topic, "");
    EXPECT_TRUE(ledger.take_positions().empty());
    ledger.compare({{"a", 8}});
    ledger = restarted(ledger);
    EXPECT_EQ(ledger.first_loss().topic, "a");
    ledger.set_loading({loading_a});
    ledger.compare({{"a", 8}});
    EXPECT_EQ(ledger.first_loss().topic, "");
}

TEST(table_topics, needs_two_answers_for_a_missing_topic) {
    auto ledger = loaded_ledger();
    ledger.compare({{"a", 0}});
    EXPECT_EQ(ledger.first_loss().topic, "");
    ledger.compare({{"a", 0}});
    EXPECT_EQ(ledger.first_loss().topic, "a");
}

TEST(table_topics, does_not_take_a_resumed_load_for_a_new_one) {
    auto ledger = loaded_ledger();
    ledger.set_loading({loading_a});
    ledger.compare({{"a", 7}});
    ledger = restarted(ledger);
    ledger.set_loading({loading_a});
    ledger.compare({{"a", 8}});
    EXPECT_EQ(ledger.first_loss().topic, "a");
}

TEST(table_topics, remembers_an_abandoned_topic_until_its_table_returns) {
    auto ledger = stored_and_read(loaded_ledger());
    ledger.follow({"b", "b"});
    ledger.leave_others();
    ledger = stored_and_read(ledger);
    EXPECT_EQ(ledger.abandoned_topics(), std::vector<std::string>{"a"});
    ledger.follow({"a", "a"});
    ledger.follow({"b", "c"});
    ledger.leave_others();
    EXPECT_EQ(ledger.abandoned_topics(), std::vector<std::string>{"b"});
}

TEST(table_topics, remembers_updates_and_deletes) {
    auto ledger = loaded_ledger();
    EXPECT_TRUE(ledger.add_change("a", false));
    EXPECT_TRUE(ledger.add_change("a", true));
    EXPECT_FALSE(ledger.add_change("a", false));
    EXPECT_EQ(restarted(ledger).changes(), (table_topics::change_map{{"a", true}}));
}

TEST(table_topics, reports_another_route) {
    EXPECT_EQ(restarted(loaded_ledger(), "b").first_loss().topic, "b");
}

TEST(table_topics, does_not_report_the_route_of_a_table_that_is_not_watched) {
    auto ledger = stored_and_read(loaded_ledger());
    ledger.follow({"a", "b"}, false);
    EXPECT_EQ(ledger.first_loss().topic, "");
}

TEST(table_topics, remembers_a_table_that_has_left_across_a_reset) {
    auto ledger = without_a();
    EXPECT_TRUE(ledger.routes(false).empty());
    ledger.start_anew(true);
    ledger = stored_and_read(ledger);
    EXPECT_TRUE(ledger.is_after_reset());
    ledger.leave_others();
    ledger = stored_and_read(ledger);
    EXPECT_FALSE(ledger.is_after_reset());
    EXPECT_EQ(ledger.follow({"a", "a"}), table_topics::arrival::returned);
}

TEST(table_topics, forgets_a_table_that_has_left_with_its_topic) {
    auto ledger = without_a();
    ledger.compare({{"a", 0}});
    ledger.compare({{"a", 0}});
    EXPECT_EQ(stored_and_read(ledger).follow({"a", "a"}), table_topics::arrival::added);
}

TEST(table_topics, reports_erased_rows_until_their_table_is_loaded_again) {
    auto ledger = loaded_ledger();
    ledger.erase_rows(loading_a, "other");
    ledger = restarted(ledger);
    EXPECT_EQ(ledger.first_loss().erased_by, "other");
    ledger.set_loading({loading_a});
    EXPECT_EQ(ledger.first_loss().topic, "");
}

TEST(table_topics, keeps_a_loss_if_the_load_stays_unfinished) {
    auto ledger = loaded_ledger();
    ledger.erase_rows(loading_a, "other");
    ledger.set_loading({loading_a});
    ledger = restarted(ledger);
    ledger.set_loading({.loading = {}, .partial = loading_a});
    ledger.set_loading({.loading = {}, .unfinished = loading_a});
    EXPECT_EQ(ledger.first_loss().erased_by, "other");
    ledger.set_loading({.loading = loading_a, .unfinished = loading_a});
    ledger.set_loading({});
    EXPECT_EQ(ledger.first_loss().topic, "");
}

TEST(table_topics, finds_the_tables_that_the_truncate_of_another_one_has_erased) {
    using enum table_topics::erasure;
    auto ledger = loaded_ledger();
    ledger.follow({"b", "a"});
    ledger.note_truncate({"b", 10});
    ledger = restarted(ledger);
    const auto written = ledger.truncates().at(0);
    EXPECT_EQ(ledger.erasure_by(written), lasting);
    EXPECT_EQ(ledger.erasure_by(written, true), none);
    ledger.set_loading({.loading = loading_a, .now_ms = 11});
    EXPECT_EQ(ledger.erasure_by(written), reloading);
    ledger.set_loading({.loading = {}, .unfinished = loading_a});
    EXPECT_EQ(ledger.erasure_by(written), lasting);
    ledger.note_truncate({.name = "a", .at_ms = 10, .spares = true});
    EXPECT_EQ(ledger.erasure_by(written), lasting);
    ledger.note_truncate({"a", 10});
    EXPECT_EQ(ledger.erasure_by(written), none);
    ledger.forget_truncates("a");
    EXPECT_TRUE(ledger.truncates().empty());
}

TEST(table_topics, remembers_the_topic_of_a_former_router_until_the_table_returns) {
    table_topics ledger;
    ledger.follow({"a", "first", 5});
    ledger.follow({"a", "second", 5});
    EXPECT_EQ(ledger.superseded_topics(), std::vector<std::string>{"first"});
    EXPECT_EQ(ledger.follow({"a", "first", 5}), table_topics::arrival::returned);
    EXPECT_EQ(ledger.superseded_topics(), std::vector<std::string>{"second"});
}

TEST(table_topics, doubts_a_merged_topic_that_one_of_its_tables_has_left) {
    auto ledger = loaded_ledger();
    ledger.follow({"b", "a"});
    ledger = restarted(ledger);
    ledger.follow({"b", "b"});
    ledger.leave_others();
    EXPECT_EQ(ledger.inherited_topic(), "a");
}

TEST(table_topics, stores_any_number_of_tables_in_small_positions) {
    constexpr std::size_t count = 6000;
    const auto name_of = [](std::size_t index) {
        return std::string(200, 't') + std::to_string(index);
    };
    table_topics ledger;
    table_topics::id_map missing;
    for (std::size_t index = 0; index < count; ++index) {
        ledger.follow({name_of(index), name_of(index)});
        missing[name_of(index)] = 0;
    }
    auto stored = ledger.take_positions();
    const auto part_count = stored.size();
    for (const auto& [partition, offset] : stored)
        EXPECT_LT(offset.size(), 1U << 19);
    ledger = table_topics::take_from(stored);
    EXPECT_EQ(ledger.routes(false).size(), count);
    ledger.leave_others();
    ledger.compare(missing);
    ledger.compare(missing);
    stored = ledger.take_positions();
    EXPECT_EQ(std::erase_if(stored, [](const auto& each) { return each.second.empty(); }),
              part_count - 1);
}

TEST(offset_note, is_read_from_among_other_words) {
    const offset_note note{.read_at_ms = 5, .may_lack_deletes = true};
    EXPECT_EQ(offset_note::parse("weir:3 from=7" + note.text()), note);
    EXPECT_EQ(offset_note::parse("weir:3"), offset_note());
}

TEST(reading_clock, remembers_an_edit_of_filters_or_routers_after_its_undo) {
    reading_clock clock;
    clock.note_filtered(5);
    clock.note_route(7, true);
    clock.note_route(9, false);
    EXPECT_TRUE(clock.note().filters == 5 && !clock.note().is_rerouted);
    for (const std::uint32_t each : {11, 5}) {
        clock.note_filtered(each);
        clock.note_route(each, true);
    }
    EXPECT_TRUE(clock.note().filters != 5 && clock.note().is_rerouted);
    EXPECT_EQ(offset_note::parse(clock.note().text()), clock.note());
}

TEST(reading_clock, follows_a_sink_that_never_reaches_the_end) {
    reading_clock clock;
    clock.advance({.offset = 1, .end = 10, .now_ms = 100});
    clock.advance({.offset = 5, .end = 20, .now_ms = 200});
    EXPECT_TRUE(clock.is_behind(101));
    EXPECT_FALSE(clock.is_behind(100));
    clock.advance({.offset = 15, .end = 30, .now_ms = 300});
    clock.advance({.offset = 30, .end = 40, .now_ms = 400});
    EXPECT_EQ(clock.note().read_at_ms, 300);
    clock.advance({.offset = 40, .end = 40, .now_ms = 500});
    EXPECT_EQ(clock.note().read_at_ms, 500);
}

}  // namespace
}  // namespace weir::connect::worker::core
