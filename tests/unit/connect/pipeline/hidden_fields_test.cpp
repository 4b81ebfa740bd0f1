// Goal: a lost field counts as excluded only if a rule or a step on its way may name it.
// Method: hand-made components.
#include "connect/pipeline/hidden_fields.hpp"

#include <gmock/gmock.h>

#include "tests/unit/connect/pipeline/sample_traits.hpp"

namespace weir::connect::pipeline {
namespace {

component capture(const std::string& list, const std::string& pattern) {
    std::vector<plugin::component_setting> all = {{.name = list, .items = {pattern}},
                                                  {.name = "topic", .text = "db.{schema}.{table}"}};
    return {.name = "in", .traits = capture_traits, .settings = {"in", "", std::move(all)}};
}

component copy(std::vector<data::transform_step> steps) {
    component out = {.kind = component_kind::sink, .name = "copy", .from = {"db.*"}};
    out.smt = std::move(steps);
    return out;
}

data::transform_step replace(const std::string& option, const std::string& value) {
    return {.type = "ReplaceField$Value", .options = {{option, value}}};
}

input_field field(const std::string& name) {
    return {.topic = "db.public.items", .name = name};
}

TEST(may_change, finds_rules_steps_and_sql_that_name_the_field) {
    const auto clear = capture("columns.mask", "public.items.user_id");
    const auto masking = capture("columns.mask", "public.items.id");
    const auto sink = copy({replace("include", "id,note")});
    EXPECT_FALSE(may_change({&clear, &sink}, sink, field("id")));
    EXPECT_TRUE(may_change({&masking, &sink}, sink, field("id")));
    EXPECT_TRUE(may_change({&clear, &sink}, sink, field("other")));
    EXPECT_FALSE(may_change({&masking, &sink}, sink, {"db.public.users", "id"}));
    for (const auto& source : {capture("columns.mask", "public.items.i*"),
                               capture("column.exclude.list", "public.items.id")})
        EXPECT_TRUE(may_change({&source, &sink}, sink, field("id")));
    EXPECT_TRUE(may_change({&clear}, copy({replace("renames", "note:id")}), field("id")));

    component sql = {.kind = component_kind::transform, .name = "sql", .from = {"db.public.items"}};
    sql.routes = {{.from = "db.public.items", .to = "out", .passed = {"id"}}};
    EXPECT_TRUE(may_change({&clear, &sql}, sink, {"out", "note"}));
    EXPECT_FALSE(may_change({&clear, &sql}, sink, {"out", "id"}));
    EXPECT_TRUE(may_change({&masking, &sql}, sink, {"out", "id"}));
    sql.is_stateful = true;
    EXPECT_FALSE(may_change({&masking, &sql}, sink, {"out", "id"}));
}

TEST(may_exclude, follows_a_rule_through_a_rename) {
    const auto sink = copy({replace("renames", "a:z")});
    for (const auto& source : {capture("columns.exclude", "public.*.a"),
                               capture("column.exclude.list", R"(public\.items\.a)"),
                               capture("columns.include", "public.items.b")}) {
        EXPECT_TRUE(may_exclude({&source, &sink}, sink, field("z")));
        EXPECT_FALSE(may_exclude({&source, &sink}, sink, field("b")));
    }
    const auto either = capture("column.exclude.list", "public.items.(a|b)");
    EXPECT_TRUE(may_exclude({&either, &sink}, sink, field("b")));
    const auto other = capture("columns.exclude", "public.users.a");
    EXPECT_FALSE(may_exclude({&other, &sink}, sink, field("z")));
}

TEST(may_exclude, leaves_patterns_to_the_header_if_it_arrives) {
    const auto source = capture("columns.exclude", "public.items.*");
    const auto sink = copy({});
    EXPECT_FALSE(may_exclude({&source, &sink}, sink, field("a")));
}

TEST(hiding_of, knows_the_lists_of_a_step) {
    for (const auto& sink : {copy({replace("exclude", "a")}), copy({replace("include", "b")})}) {
        EXPECT_EQ(hiding_of(sink, field("a")), WEIR_FIELD_EXCLUDED);
        EXPECT_EQ(hiding_of(sink, field("b")), WEIR_FIELD_CLEAR);
    }
}

TEST(hiding_of, spares_a_field_that_a_later_step_inserts) {
    const data::transform_step insert = {.type = "InsertField$Value",
                                         .options = {{"topic.field", "a?"}}};
    EXPECT_EQ(hiding_of(copy({replace("include", "b"), insert}), field("a")), WEIR_FIELD_CLEAR);
    EXPECT_EQ(hiding_of(copy({insert, replace("include", "b")}), field("a")), WEIR_FIELD_EXCLUDED);
}

TEST(hiding_of, knows_whether_a_list_before_flatten_names_columns) {
    const data::transform_step flatten = {.type = "Flatten$Value"};
    const auto of_rows =
        copy({{.type = "ExtractNewRecordState"}, replace("include", "b"), flatten});
    EXPECT_EQ(hiding_of(of_rows, field("a")), WEIR_FIELD_EXCLUDED);
    EXPECT_EQ(hiding_of(of_rows, field("b.x")), WEIR_FIELD_CLEAR);
    EXPECT_EQ(hiding_of(of_rows, field("b_x")), WEIR_FIELD_EXCLUDED);
    const auto of_events = copy({replace("include", "after"), flatten});
    EXPECT_EQ(hiding_of(of_events, field("after.a")), WEIR_FIELD_CLEAR);
}

TEST(hiding_of, follows_a_mask_through_a_rename) {
    const auto mask = [](const std::string& name) {
        return data::transform_step{.type = "MaskField$Value", .options = {{"fields", name}}};
    };
    const auto rename = replace("renames", "a:z");
    EXPECT_EQ(hiding_of(copy({mask("a"), rename}), field("z")), WEIR_FIELD_MASKED);
    EXPECT_EQ(hiding_of(copy({rename, mask("z")}), field("z")), WEIR_FIELD_MASKED);
    EXPECT_EQ(hiding_of(copy({rename, mask("z")}), field("a")), WEIR_FIELD_EXCLUDED);
}

}  // namespace
}  // namespace weir::connect::pipeline
