// Goal: a writer is refused only if a sink would read its new topic without the old one's mask.
// Method: hand-made components.
#include "connect/pipeline/reader_masks.hpp"

#include <gmock/gmock.h>

#include "tests/unit/connect/pipeline/sample_traits.hpp"

#include "connect/pipeline/sink_steps.hpp"

namespace weir::connect::pipeline {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

component capture(const std::string& layout, const std::string& name = "db") {
    std::vector<plugin::component_setting> all = {{.name = "topic", .text = layout}};
    return {.name = name, .traits = capture_traits, .settings = {name, "", std::move(all)}};
}

component masking(const std::string& regex, const std::string& from = "*") {
    return {.kind = component_kind::sink,
            .name = "out",
            .smt = {{.type = "MaskField$Value",
                     .options = {{"fields", "email"}},
                     .predicate = "TopicNameMatches",
                     .predicate_options = {{"pattern", regex}}}},
            .from = {from}};
}

std::string check(const component& writer, const std::string& former, const component& sink) {
    const former_topic topic{former, former};
    return check_reader_masks({&writer, &sink}, writer, {.topics = {topic}});
}

TEST(check_reader_masks, names_the_new_topic_and_accepts_a_mask_of_it) {
    struct edit {
        std::string former, layout, now;
    };
    const edit edits[] = {{"shop.public.users", "eu.shop.{schema}.{table}", "eu.shop.public.users"},
                          {"shop.public.users", "shop.{table}", "shop.users"},
                          {"shop.public.users", "{table}", "users"},
                          {"shop.public.users", "shop.{schema}.{table}.v2", "shop.public.users.v2"},
                          {"shop.users.v1", "shop.{table}.v2", "shop.users.v2"},
                          {"shop_old_users", "store_{table}", "store_old_users"}};
    for (const auto& each : edits) {
        const auto source = capture(each.layout);
        EXPECT_THAT(check(source, each.former, masking(each.former)),
                    HasSubstr("from " + each.now + ","));
        EXPECT_EQ(check(source, each.former, masking(each.now)), "");
        EXPECT_EQ(check(source, each.former, masking(each.former, each.former)), "");
        EXPECT_EQ(check(source, each.now, masking(each.now)), "") << each.now;
    }
}

TEST(check_reader_masks, knows_delimiters_and_lists_of_tables) {
    const auto with = [](const std::string& prefix, plugin::component_setting more) {
        std::vector<plugin::component_setting> all = {
            {.name = "topic", .text = "{prefix}.{schema}.{table}"},
            {.name = "topic.prefix", .text = prefix},
            std::move(more)};
        return component{.traits = capture_traits, .settings = {"db", "", std::move(all)}};
    };
    const plugin::component_setting delimiter{.name = "topic.delimiter", .text = "__"};
    const std::string topic = "eu.shop__public__users";
    EXPECT_EQ(check(with("eu.shop", delimiter), topic, masking(topic)), "");
    EXPECT_THAT(check(with("us", delimiter), topic, masking(topic)),
                HasSubstr("us__public__users"));
    const auto billing = with("billing", {.name = "tables", .items = {"invoices"}});
    EXPECT_EQ(check(billing, "shop.public.users", masking("shop.public.users")), "");
}

TEST(check_reader_masks, follows_the_routers_of_the_sink) {
    auto sink = masking("users");
    sink.smt.insert(
        sink.smt.begin(),
        {.type = "RegexRouter", .options = {{"regex", "shop.public.(.*)"}, {"replacement", "$1"}}});
    EXPECT_NE(check(capture("store.{schema}.{table}"), "shop.public.users", sink), "");
    sink.smt[0].options[0].second = ".*public.(.*)";
    EXPECT_EQ(check(capture("store.{schema}.{table}"), "shop.public.users", sink), "");
}

TEST(check_reader_masks, accepts_a_new_source_beside_the_masked_one) {
    const auto first = capture("eu.{schema}.{table}", "eu");
    const auto second = capture("us.{schema}.{table}", "us");
    const auto sink = masking("eu.public.users");
    const former_topic topic{"eu.public.users", "eu.public.users", false};
    EXPECT_EQ(check_reader_masks({&first, &second, &sink}, second, {.topics = {topic}}), "");
    EXPECT_NE(check_reader_masks({&second, &sink}, second, {.topics = {topic}}), "");
}

TEST(check_reader_masks, refuses_another_output_of_a_transform) {
    component sql = {.kind = component_kind::transform, .routes = {{.from = "in", .to = "out2"}}};
    EXPECT_NE(check(sql, "out", masking("out", "out*")), "");
    sql.routes.push_back({.from = "other", .to = "out"});
    EXPECT_EQ(check(sql, "out", masking("out", "out*")), "");
}

TEST(check_reader_masks, refuses_only_a_new_alias_of_a_hidden_column) {
    const component sql = {.kind = component_kind::transform,
                           .routes = {{.from = "in", .to = "a", .aliases = {{"email", "mail"}}}}};
    component next = {.kind = component_kind::transform, .routes = {{.from = "a", .to = "b"}}};
    auto sink = masking("b", "b");
    const former_output without = {.aliases = std::vector<std::string>()};
    const auto check_after = [&](const former_output& former) {
        return check_reader_masks({&sql, &next, &sink}, sql, former);
    };
    next.stream.sql = "SELECT id, email FROM a";
    EXPECT_EQ(check_after(without), "");
    next.stream.sql = "SELECT * FROM a";
    EXPECT_THAT(check_after(without), HasSubstr("as \"mail\""));
    EXPECT_EQ(check_after({.aliases = list_aliases(sql)}), "");
    EXPECT_EQ(check_after({}), "");
    EXPECT_EQ(find_exposed_columns({&sql, &next, &sink}).at(0).writer, &sql);
    sink.smt[0].options = {{"fields", "email,mail,_key"}};
    EXPECT_TRUE(find_exposed_columns({&sql, &next, &sink}).empty());
    EXPECT_EQ(check_after(without), "");
    for (const auto* name : {"contact", "_key"}) {
        next.routes[0].aliases = {{"mail", name}};
        EXPECT_THAT(check_after(without), HasSubstr(name));
    }
}

TEST(check_reader_masks, refuses_an_edit_that_reads_whole_records_as_text) {
    component sql = {.kind = component_kind::transform, .routes = {{.from = "in", .to = "a"}}};
    sql.stream.sql = "SELECT * FROM t";
    const former_output former = {.aliases = list_aliases(sql)};
    const auto sink = masking("a", "a");
    sql.stream.input = data::stream_input::text;
    EXPECT_THAT(check_reader_masks({&sql, &sink}, sql, former), HasSubstr("as \"message\""));
    EXPECT_TRUE(find_exposed_columns({&sql, &sink}).empty());
}

TEST(hidden_inputs, follow_predicates_renames_and_lists_of_kept_fields) {
    auto sink = masking("users");
    EXPECT_THAT(hidden_inputs(sink, "orders"), ElementsAre());
    sink.smt.insert(sink.smt.begin(),
                    {.type = "ReplaceField$Value", .options = {{"renames", "mail:email"}}});
    EXPECT_THAT(hidden_inputs(sink, "users"), ElementsAre("email", "mail"));
    sink.smt.push_back({.type = "ReplaceField$Value", .options = {{"include", "id,email"}}});
    EXPECT_THAT(hidden_inputs(sink, "users"), ElementsAre());
}

}  // namespace
}  // namespace weir::connect::pipeline
