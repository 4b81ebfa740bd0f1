// Goal: the checksum changes exactly if the steps may give a record another key.
// Method: pairs of step lists.
#include "connect/pipeline/key_steps.hpp"

#include <gtest/gtest.h>

namespace weir::connect::pipeline {
namespace {

TEST(key_steps_checksum, counts_a_value_step_only_if_the_key_is_made_of_its_field) {
    const data::transform_step copy{.type = "ValueToKey", .options = {{"fields", "id"}}};
    const auto cast = [](const char* spec) {
        return data::transform_step{.type = "Cast$Value", .options = {{"spec", spec}}};
    };
    EXPECT_EQ(key_steps_checksum({cast("id:string")}), "");
    const auto plain = key_steps_checksum({copy});
    EXPECT_NE(plain, "");
    EXPECT_EQ(key_steps_checksum({cast("paid:string"), copy, cast("id:string")}), plain);
    const auto text = key_steps_checksum({cast("id:string"), copy});
    EXPECT_NE(text, plain);
    EXPECT_EQ(key_steps_checksum({cast("paid:int32, id:string"), copy}), text);
}

}  // namespace
}  // namespace weir::connect::pipeline
