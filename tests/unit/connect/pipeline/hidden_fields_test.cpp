// Goal: a lost field counts as excluded only if a rule or a step on its way may name it.
// Method: hand-made components.
#include "connect/pipeline/hidden_fields.hpp"

#include <gmock/gmock.h>

namespace weir::connect::pipeline {
namespace {

component capture(const std::string& list, const std::string& pattern) {
    std::vector<plugin::component_setting> all = {{.name = list, .items = {pattern}},
                                                  {.name = "topic", .text = "db.{schema}.{table}"}};
    return {.name = "in", .type = "postgres", .settings = {"in", "", std::move(all)}};
}

component copy(std::vector<data::transform_step> steps) {
    component out = {.kind = component_kind::sink, .name = "copy", .from = {"db.*"}};
    out.smt = std::move(steps);
    return out;
}

data::transform_step replace(const std::string& option, const std::string& value) {
    return {.type = "ReplaceField$Value", .options = {{option, value}}};
}

TEST(may_exclude, follows_a_rule_through_a_rename) {
    const auto sink = copy({replace("renames", "a:z")});
    for (const auto& source : {capture("columns.exclude", "public.*.a"),
                               capture("column.exclude.list", R"(public\.items\.a)")}) {
        EXPECT_TRUE(may_exclude({&source, &sink}, sink, "z"));
        EXPECT_FALSE(may_exclude({&source, &sink}, sink, "b"));
    }
    const auto source = capture("column.exclude.list", "public.items.(a|b)");
    EXPECT_TRUE(may_exclude({&source, &sink}, sink, "b"));
}

TEST(may_exclude, leaves_rules_to_the_header_if_it_arrives) {
    const auto source = capture("columns.exclude", "public.items.*");
    const auto sink = copy({});
    EXPECT_FALSE(may_exclude({&source, &sink}, sink, "a"));
}

TEST(may_exclude, knows_the_lists_of_a_step) {
    const auto excludes = copy({replace("exclude", "a")});
    const auto includes = copy({replace("include", "b")});
    for (const auto* sink : {&excludes, &includes}) {
        EXPECT_TRUE(may_exclude({sink}, *sink, "a"));
        EXPECT_FALSE(may_exclude({sink}, *sink, "b"));
    }
}

TEST(fields_hidden_by, has_the_later_name_of_a_masked_field) {
    const auto sink = copy(
        {{.type = "MaskField$Value", .options = {{"fields", "a"}}}, replace("renames", "a:z")});
    EXPECT_THAT(fields_hidden_by(sink, "db.public.items"), testing::ElementsAre("a", "z"));
}

}  // namespace
}  // namespace weir::connect::pipeline
