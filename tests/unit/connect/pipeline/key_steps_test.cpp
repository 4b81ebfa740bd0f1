// Goal: the description changes exactly if the steps may give a record another key.
// Method: pairs of step lists.
#include "connect/pipeline/key_steps.hpp"

#include <gtest/gtest.h>

namespace weir::connect::pipeline {
namespace {

TEST(describe_key_steps, counts_a_value_step_only_if_the_key_is_made_of_its_field) {
    const data::transform_step copy{.type = "ValueToKey", .options = {{"fields", "id"}}};
    const auto cast = [](const char* spec) {
        return data::transform_step{.type = "Cast$Value", .options = {{"spec", spec}}};
    };
    EXPECT_EQ(describe_key_steps({cast("id:string")}), "");
    const auto plain = describe_key_steps({copy});
    EXPECT_NE(plain, "");
    EXPECT_EQ(describe_key_steps({cast("paid:string"), copy, cast("id:string")}), plain);
    const auto text = describe_key_steps({cast("id:string"), copy});
    EXPECT_NE(text, plain);
    EXPECT_EQ(describe_key_steps({cast("paid:string, id:string"), copy}), text);
    EXPECT_TRUE(describe_key_steps({cast("paid:int32")}).contains("omits"));
}

TEST(describe_key_steps, ignores_the_options_that_choose_a_topic) {
    const auto outbox = [](const char* name, const char* value) {
        return describe_key_steps({{.type = "EventRouter", .options = {{name, value}}}});
    };
    EXPECT_EQ(outbox("route.topic.replacement", "a"), outbox("route.topic.replacement", "b"));
    EXPECT_NE(outbox("table.field.event.key", "a"), outbox("table.field.event.key", "b"));
}

}  // namespace
}  // namespace weir::connect::pipeline
