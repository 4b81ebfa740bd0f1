// Goal: unwrapped rows count as a table only if the source's steps keep their keys apart.
// Method: one step after ExtractNewRecordState.
#include "connect/pipeline/view_check.hpp"

#include <gtest/gtest.h>

#include "tests/unit/connect/pipeline/sample_traits.hpp"

namespace weir::connect::pipeline {
namespace {

bool is_table_after(const std::string& type, decltype(data::transform_step::options) options = {}) {
    pipeline all;
    auto& source = all.components.emplace_back();
    source.traits = capture_traits;
    source.smt.resize(2);
    source.smt[0].type = "io.debezium.transforms.ExtractNewRecordState";
    source.smt[1].type = type;
    source.smt[1].options = std::move(options);
    component view;
    view.from = {"orders"};
    return input_sources(all, view).at(0).unwraps;
}

bool is_table_after_routing(const char* regex, const char* replacement) {
    return is_table_after("RegexRouter", {{"regex", regex}, {"replacement", replacement}});
}

TEST(unwrapped_rows, are_no_table_after_a_step_that_may_change_the_key) {
    EXPECT_TRUE(is_table_after("org.apache.kafka.connect.transforms.MaskField$Value"));
    EXPECT_TRUE(is_table_after("ByLogicalTableRouter"));
    for (const auto* each : {"ValueToKey", "ExtractField$Key", "Drop$Key", "ExtractTopic$Value"})
        EXPECT_FALSE(is_table_after(each)) << each;
    EXPECT_FALSE(is_table_after("ByLogicalTableRouter", {{"key.enforce.uniqueness", "false"}}));
}

TEST(leaves_out_deletes, holds_only_if_the_tombstone_is_dropped_too) {
    const auto drops = [](const char* option, const char* value) {
        return leaves_out_deletes({.type = "ExtractNewRecordState", .options = {{option, value}}});
    };
    EXPECT_TRUE(drops("drop.tombstones", "true") &&
                drops("delete.tombstone.handling.mode", "drop"));
    EXPECT_FALSE(drops("drop.tombstones", "false") || drops("delete.handling.mode", "none"));
}

TEST(unwrapped_rows, are_no_table_after_a_router_that_may_merge_topics) {
    EXPECT_TRUE(is_table_after_routing(R"(db\.public\.(.*))", "$1"));
    EXPECT_TRUE(is_table_after_routing(".*", "copy.$0"));
    EXPECT_FALSE(is_table_after_routing(R"((.*)_\d)", "$1"));
    EXPECT_FALSE(is_table_after_routing("orders_.*", "orders"));
    EXPECT_FALSE(is_table_after_routing("(eu|us).(.*)", "$2"));
}

TEST(unwrapped_rows, are_traced_through_stateless_sql) {
    pipeline all;
    all.components.resize(3);
    all.components[0].traits = capture_traits;
    all.components[0].smt.emplace_back().type = "ExtractNewRecordState";
    all.components[1].kind = all.components[2].kind = component_kind::transform;
    all.components[1].routes = {{.from = "orders", .to = "paid"}};
    all.components[2].routes = {{.from = "paid", .to = "large"}};
    component view;
    view.from = {"large"};
    EXPECT_EQ(input_sources(all, view).at(0).origins, (std::vector<std::string>{"paid", "orders"}));
}

}  // namespace
}  // namespace weir::connect::pipeline
