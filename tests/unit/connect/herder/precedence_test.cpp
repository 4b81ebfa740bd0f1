// Goal: only the newest definition of a component runs, and only one of its names.
// Method: the fixture herder_cores; members start, reload and die with different files.
#include "connect/herder/core/precedence.hpp"

#include "connect/herder/core/record_format.hpp"
#include "tests/unit/connect/herder/herder_cores.hpp"

namespace weir::connect::herder::core {
namespace {

using testing::ElementsAre;

definition edited(const std::string& checksum, const std::string& name = "f",
                  const std::string& was = {}) {
    auto out = in_file(name);
    out.checksum = checksum;
    out.revision = static_cast<unsigned char>(checksum[0]);
    out.was = was;
    return out;
}

class precedence : public herder_cores {
  protected:
    void reload(test_member& member, std::vector<definition> file) {
        member.set_file(std::move(file), modified_ms);
        run();
    }

    // Without a step, so that the others do not notice.
    test_member& restart_last(const std::string& id, std::vector<definition> file) {
        members.pop_back();
        brokers.live.pop_back();
        return start_as({.mode = mode, .id = id, .incarnation = id + std::to_string(now)},
                        std::move(file));
    }

    void kill_all() {
        members.clear();
        brokers.live.clear();
    }

    bool promote_on_first(const std::string& name) {
        return ask({.kind = promote, .name = name}).has_value();
    }
};

TEST_F(precedence, a_component_waits_for_the_newest_definition_and_both_remedies_work) {
    auto& first = start("a", {edited("clear")});
    auto& second = start("b", {edited("clear")});
    reload(second, {edited("masked")});
    EXPECT_TRUE(!first.owns("f", 0) && second.owns("f", 0));
    EXPECT_THAT(second.hazards(), ElementsAre(HasSubstr("f: it cannot run on a,")));
    kill_last();
    now += 3'600'000;
    run();
    EXPECT_FALSE(first.owns("f", 0));
    EXPECT_THAT(first.hazards(), ElementsAre(HasSubstr("POST /connectors/f/promote to a")));
    EXPECT_THAT(first.status_of("f")->tasks.at(0).trace, HasSubstr("newest definition"));
    ASSERT_TRUE(promote_on_first("f"));
    EXPECT_TRUE(first.owns("f", 0) && first.hazards().empty());
    EXPECT_FALSE(start("b", {edited("masked")}).owns("f", 0));
    reload(members.back(), {edited("clear")});
    EXPECT_TRUE(first.hazards().empty());
}

TEST_F(precedence, only_an_edit_of_the_newest_definition_takes_a_mask_off) {
    const auto masking = [](const std::string& checksum, const std::string& columns) {
        auto out = edited(checksum);
        out.kind = "source";
        out.config = {{"columns.mask", columns}};
        return out;
    };
    auto& first = start("a", {masking("clear", "t.id")});
    auto& second = start("b", {masking("clear", "t.id")});
    reload(second, {masking("masked", "t.email")});
    modified_ms += 1000;
    reload(first, {masking("other", "t.id")});
    EXPECT_TRUE(!first.owns("f", 0) && second.owns("f", 0));
    reload(first, {masking("wider", "t.phone, t.email")});
    EXPECT_TRUE(first.owns("f", 0) && !second.owns("f", 0));
    reload(first, {masking("unmasked", "t.id")});
    EXPECT_TRUE(first.owns("f", 0));
}

TEST_F(precedence, an_edit_that_keeps_outdated_rules_does_not_win) {
    const auto with_rules = [](const std::string& checksum, const std::string& rules) {
        auto out = edited(checksum);
        out.fingerprint = checksum + ":" + rules;
        return out;
    };
    auto& first = start("a", {with_rules("first", "clear")});
    auto& second = start("b", {with_rules("first", "clear")});
    reload(second, {with_rules("second", "hashed")});
    modified_ms += 1000;
    reload(first, {with_rules("third", "clear")});
    EXPECT_TRUE(!first.owns("f", 0) && second.owns("f", 0));
    reload(first, {with_rules("last", "hashed")});
    EXPECT_TRUE(first.owns("f", 0) && !second.owns("f", 0));
}

definition at_server(const std::string& server, const std::string& checksum = "same") {
    auto out = edited(checksum);
    out.server = server;
    out.revision += std::int64_t{256} * static_cast<unsigned char>(server[0]);
    return out;
}

TEST_F(precedence, workers_with_their_own_addresses_replace_each_other) {
    auto& first = start("a", {at_server("pooler of a")});
    auto& second = start("b", {at_server("local pooler of b")});
    reload(second, {at_server("moved pooler of b")});
    EXPECT_TRUE(first.hazards().empty());
    reload(second, {at_server("moved pooler of b", "masked")});
    reload(first, {at_server("pooler of a", "masked")});
    kill_last();
    now += 3'600'000;
    run();
    EXPECT_TRUE(first.owns("f", 0) && first.hazards().empty());
}

TEST_F(precedence, an_edit_of_an_address_outdates_the_workers_that_keep_it) {
    auto& first = start("a", {at_server("east")});
    auto& second = start("b", {at_server("east")});
    reload(second, {at_server("west")});
    EXPECT_TRUE(!first.owns("f", 0) && second.owns("f", 0));
    reload(first, {at_server("east", "faster")});
    EXPECT_TRUE(!first.owns("f", 0) && second.owns("f", 0));
    reload(first, {at_server("east")});
    ASSERT_TRUE(promote_on_first("f"));
    EXPECT_TRUE(first.owns("f", 0) && !second.owns("f", 0));
    reload(first, {at_server("north")});
    reload(second, {at_server("east")});
    EXPECT_TRUE(first.owns("f", 0) && !second.owns("f", 0));
    reload(first, {at_server("east")});
    EXPECT_TRUE(first.hazards().empty());
}

TEST_F(precedence, an_address_stays_outdated_after_a_removal_or_with_replaced_workers) {
    auto& first = start("a", {at_server("east")});
    start("b", {at_server("east")});
    auto& third = start("c", {at_server("west")});
    EXPECT_TRUE(!first.owns("f", 0) && third.owns("f", 0));
    reload(third, {});
    reload(third, {at_server("west")});
    EXPECT_THAT(third.hazards(), ElementsAre(HasSubstr("f: it cannot run on a, b,")));
    EXPECT_FALSE(start("d", {at_server("east")}).owns("f", 0));
    EXPECT_TRUE(third.owns("f", 0));
}

TEST_F(precedence, a_promotion_outdates_only_the_address_that_replaced_its_own) {
    auto& first = start("a", {at_server("east")});
    start("b", {at_server("pooler")});
    reload(start("c", {at_server("east")}), {at_server("west")});
    ASSERT_TRUE(promote_on_first("f"));
    EXPECT_THAT(first.hazards(), ElementsAre(HasSubstr("f: it cannot run on c,")));
}

TEST(hides_more, compares_only_the_rules_and_steps_that_hide_columns) {
    const auto source = [](const std::string& key, const std::string& value) {
        definition out;
        out.kind = "source";
        out.config = {{key, value}};
        return out;
    };
    const auto routed = source("smt", "RegexRouter");
    EXPECT_FALSE(hides_more(routed, source("topic", "t")));
    EXPECT_TRUE(hides_more(source("smt", "MaskField$Value"), routed));
    const auto sink = [&](const char* key, const char* value) {
        auto out = source(key, value);
        out.kind = "sink";
        return out;
    };
    for (const auto* key : {"field.exclude.list", "field.include.list"}) {
        EXPECT_TRUE(hides_more(sink(key, "email"), sink("batch.size", "100")));
        EXPECT_FALSE(hides_more(sink("batch.size", "100"), sink(key, "email")));
    }
    EXPECT_FALSE(hides_more(source("smt", "MaskField$Value"),
                            source("transforms.m.type", "org.MaskField$Value")));
    EXPECT_FALSE(
        hides_more(source("columns.exclude", R"(["t.a"])"), source("column.exclude.list", "t.a")));
    EXPECT_TRUE(hides_more(source("columns.include", "t.a"), source("columns.include", "t.a,t.b")));
    EXPECT_FALSE(hides_more(routed, source("columns.include", "t.a")));
}

TEST_F(precedence, an_old_file_stays_old_after_a_restart_of_all_and_under_another_id) {
    start("a", {edited("clear")});
    reload(start("b", {edited("clear")}), {edited("masked")});
    kill_all();
    modified_ms = 1000;
    EXPECT_FALSE(
        start_as({.mode = mode, .id = "a", .incarnation = "a2"}, {edited("clear")}).owns("f", 0));
    EXPECT_FALSE(start("c", {edited("clear")}).owns("f", 0));
    EXPECT_TRUE(start("d", {edited("masked")}).owns("f", 0));
}

TEST_F(precedence, an_undo_is_the_newest_definition_unless_an_old_machine_was_restored) {
    modified_ms = 1000;
    auto& only = start("a", {edited("clear")});
    reload(only, {edited("masked")});
    modified_ms = 500;
    reload(only, {edited("clear")});
    EXPECT_TRUE(only.owns("f", 0));
    EXPECT_TRUE(restart_last("a", {edited("masked")}).owns("f", 0));
    modified_ms = 400;
    EXPECT_FALSE(restart_last("a", {edited("clear")}).owns("f", 0));
}

TEST_F(precedence, of_two_unknown_definitions_the_later_file_wins_in_any_order) {
    modified_ms = 2000;
    const auto& first = start("a", {edited("masked")});
    modified_ms = 1000;
    start("b", {edited("clear")});
    EXPECT_TRUE(first.owns("f", 0));
    modified_ms = 3000;
    EXPECT_TRUE(start("c", {edited("other")}).owns("f", 0));
}

TEST(edition, differs_by_its_selection_even_with_the_same_checksum) {
    const edition masked{.checksum = "c", .fingerprint = "f/1"};
    EXPECT_FALSE(masked.matches({.checksum = "c", .fingerprint = "f/2"}));
    EXPECT_TRUE(masked.matches({.checksum = "c", .fingerprint = "g/1"}));
    EXPECT_TRUE(masked.matches({.checksum = "c", .fingerprint = ""}));
}

TEST_F(precedence, a_renamed_component_holds_the_state_of_its_former_name) {
    const auto& first = start("a", {edited("one")});
    EXPECT_EQ(first.other_holder("f", "f"), "");
    start("b", {edited("one", "g", "f")});
    EXPECT_EQ(first.other_holder("f", "f"), "g");
    EXPECT_EQ(first.successor_of("f"), "g");
}

TEST_F(precedence, the_masks_that_ran_reach_a_new_member_and_end_with_the_component) {
    auto& first = start("a", {edited("one")});
    ASSERT_TRUE(ask({.kind = set_masks, .name = "f", .masks = "{}"}));
    EXPECT_TRUE(ask({.kind = set_masks, .name = "f", .masks = "{}"})->writes.empty());
    EXPECT_EQ(start("b", {}).masks_of("f"), "{}");
    reload(first, {});
    ASSERT_TRUE(ask({.kind = forget, .name = "f"}));
    EXPECT_FALSE(ask({.kind = set_masks, .name = "f", .masks = "{}"}));
    EXPECT_EQ(first.masks_of("f"), "");
}

TEST_F(precedence, the_masks_of_a_sink_outlive_its_rename_and_removal) {
    auto sink = edited("one", "g", "f");
    sink.kind = "sink";
    auto& first = start("a", {sink});
    ASSERT_TRUE(ask({.kind = set_masks, .name = "g", .masks = "{}"}));
    reload(first, {});
    ASSERT_TRUE(ask({.kind = forget, .name = "g"}));
    EXPECT_EQ(first.masks_of("f"), "{}");
}

TEST_F(precedence, the_history_survives_the_loss_of_the_config_topic) {
    auto& first = start("a", {edited("clear")});
    start("b", {edited("masked")});
    kill_last();
    configs.clear();
    first.configs_read = 0;
    first.reset_config();
    run();
    EXPECT_FALSE(start("c", {edited("clear")}).owns("f", 0) || first.owns("f", 0));
}

TEST_F(precedence, another_release_or_environment_is_no_edit) {
    auto one = edited("one");
    auto other = edited("two");
    one.fingerprint = other.fingerprint = "same";
    const auto& first = start("a", {one});
    start("b", {other});
    kill_last();
    EXPECT_TRUE(first.owns("f", 0) && first.hazards().empty());
}

TEST_F(precedence, a_component_continues_in_the_files_that_keep_it) {
    auto& first = start("a", {edited("clear")});
    const auto& second = start("b", {edited("clear")});
    reload(first, {});
    EXPECT_TRUE(second.owns("f", 0));
}

TEST_F(precedence, a_removed_component_does_not_return_with_an_old_file) {
    auto& first = start("a", {edited("clear")});
    start("b", {edited("clear")});
    kill_last();
    reload(first, {edited("masked")});
    reload(first, {});
    ASSERT_TRUE(ask({.kind = remove, .name = "f"}));
    auto& second = start_as({.mode = mode, .id = "b", .incarnation = "b2"}, {edited("clear")});
    EXPECT_FALSE(second.owns("f", 0));
    EXPECT_THAT(first.hazards(), ElementsAre(HasSubstr("has removed it")));
    EXPECT_EQ(refusal_of({.kind = promote, .name = "f"}), errc::conflict);
    reload(first, {edited("clear")});
    EXPECT_TRUE(first.owns("f", 0) || second.owns("f", 0));
}

TEST_F(precedence, only_the_new_name_runs_whichever_member_starts_first) {
    start("b", {edited("renamed", "g", "f")});
    const auto& outdated = start("a", {edited("clear")});
    EXPECT_TRUE(members.front().owns("g", 0) && !outdated.owns("f", 0));
    members.pop_front();
    brokers.live.erase(brokers.live.begin());
    run();
    now += 3'600'000;
    run();
    EXPECT_THAT(outdated.hazards(), ElementsAre(HasSubstr("g has taken over its state")));
    ASSERT_TRUE(promote_on_first("f"));
    EXPECT_TRUE(outdated.owns("f", 0));
    EXPECT_FALSE(start("c", {edited("renamed", "g", "f")}).owns("g", 0));
}

TEST_F(precedence, a_stored_connector_gives_way_to_its_new_name) {
    for (const auto each : {group_mode::alone, group_mode::brokers}) {
        kill_all();
        configs.clear();
        mode = each;
        const auto& only = start("a");
        auto renamed = creation("d");
        renamed.connector.was = "c";
        ASSERT_TRUE(ask(creation("c")) && ask(renamed));
        EXPECT_TRUE(!only.owns("c", 0) && only.owns("d", 0));
        EXPECT_THAT(only.hazards(), ElementsAre(HasSubstr("delete this connector")));
        ASSERT_TRUE(ask({.kind = remove, .name = "c"}));
        EXPECT_TRUE(only.owns("d", 0) && only.hazards().empty());
    }
}

TEST_F(precedence, an_earlier_release_keeps_its_assignment_but_no_older_definition_runs_here) {
    auto& first = start("a", {edited("clear")});
    brokers.live.emplace_back("z");
    add_record(configs, {.type = record_type::offer, .scope = "z", .name = "f"},
               write_definition(edited("other")));
    add_record(configs, {.type = record_type::member, .scope = "z"},
               write_member({.incarnation = "z", .address = "z"}));
    run();
    EXPECT_TRUE(first.owns("f", 0) && first.hazards().empty());
    start("b", {edited("masked")});
    EXPECT_FALSE(first.owns("f", 0));
    EXPECT_FALSE(first.hazards().empty());
    reload(first, {edited("masked")});
    EXPECT_THAT(first.hazards(), ElementsAre(HasSubstr("z has an earlier release")));
}

TEST_F(precedence, a_replaced_worker_leaves_only_what_needs_a_cleanup) {
    auto plain = in_file("plain");
    plain.is_disposable = true;
    const auto& first = start("a");
    start("b", {plain, in_file("slot")});
    kill_last();
    start_as({.mode = mode, .id = "c", .incarnation = "c", .address = "b"});
    EXPECT_EQ(first.names(), texts{"slot"});
    EXPECT_THAT(ask(creation("slot")).error().message, HasSubstr("DELETE /connectors/slot"));
}

}  // namespace
}  // namespace weir::connect::herder::core
