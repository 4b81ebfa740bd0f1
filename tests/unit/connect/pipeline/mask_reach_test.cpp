// Goal: an edit is refused only if it moves the topics of a mask out of its predicate.
// Method: hand-made sinks.
#include "connect/pipeline/mask_reach.hpp"

#include <gtest/gtest.h>

#include "tests/unit/connect/pipeline/sample_traits.hpp"

namespace weir::connect::pipeline {
namespace {

component masking(std::vector<std::string> from, const std::string& regex = R"(shop\.users)") {
    component out = {.kind = component_kind::sink, .from = std::move(from)};
    auto& step = out.smt.emplace_back();
    step.type = "MaskField$Value";
    step.predicate = "TopicNameMatches";
    step.predicate_options = {{"pattern", regex}};
    return out;
}

TEST(check_masks, refuses_another_prefix_unless_the_predicate_follows) {
    const auto reached = list_masks(masking({"shop.*"}));
    EXPECT_NE(check_masks(reached, masking({"store.*"})), "");
    EXPECT_NE(check_masks(reached, masking({"shop.orders", "store.users"})), "");
    EXPECT_NE(check_masks({}, masking({"store.*"})), "");
    EXPECT_EQ(check_masks(reached, masking({"store.*"}, R"(store\.users)")), "");
}

TEST(check_masks, refuses_a_router_that_renames_the_topic_first) {
    const auto routed = [](const std::string& regex, const std::string& predicate) {
        auto out = masking({"shop.*"}, predicate);
        out.smt.insert(out.smt.begin(), {.type = "RegexRouter",
                                         .options = {{"regex", regex}, {"replacement", "$1"}}});
        return check_masks(list_masks(masking({"shop.*"}, predicate)), out);
    };
    EXPECT_NE(routed(R"(shop\.(.*))", "shop.users"), "");
    EXPECT_EQ(routed(R"(shop\.(orders))", "shop.users"), "");
    EXPECT_EQ(routed(R"(shop\.(.*))", ".*users"), "");
}

TEST(check_masks, refuses_edits_that_bypass_an_excluded_field) {
    const auto excluding = [](const std::string& from, std::vector<data::transform_step> steps) {
        std::vector<plugin::component_setting> all = {
            {.name = "field.exclude.list", .items = {"shop.users:email"}}};
        component out = {
            .kind = component_kind::sink, .settings = {"out", "", std::move(all)}, .from = {from}};
        out.smt = std::move(steps);
        return out;
    };
    const auto reached = list_masks(excluding("shop.*", {}));
    const auto with = [&](data::transform_step step) {
        return check_masks(reached, excluding("shop.*", {std::move(step)}));
    };
    EXPECT_NE(check_masks(reached, excluding("store.*", {})), "");
    EXPECT_NE(with({.type = "ByLogicalTableRouter",
                    .options = {{"topic.regex", "shop.*"}, {"topic.replacement", "all"}}}),
              "");
    EXPECT_EQ(with({.type = "RegexRouter", .options = {{"regex", "x"}, {"replacement", "y"}}}), "");
    EXPECT_NE(with({.type = "ReplaceField$Value", .options = {{"renames", "email:contact"}}}), "");
    EXPECT_EQ(with({.type = "ReplaceField$Value", .options = {{"renames", "name:title"}}}), "");
}

TEST(check_masks, refuses_steps_that_move_the_hidden_field) {
    const auto capture = [](std::vector<data::transform_step> steps) {
        component out = {.kind = component_kind::source, .traits = capture_traits};
        out.smt = std::move(steps);
        out.smt.push_back({.type = "MaskField$Value", .options = {{"fields", "email"}}});
        return out;
    };
    const data::transform_step unwrap = {.type = "ExtractNewRecordState"};
    const data::transform_step flatten = {.type = "Flatten$Value"};
    const data::transform_step hoist = {.type = "HoistField$Value", .options = {{"field", "row"}}};
    const auto reached = list_masks(capture({unwrap}));
    EXPECT_NE(check_masks(reached, capture({flatten})), "");
    EXPECT_NE(check_masks(reached, capture({unwrap, hoist})), "");
    EXPECT_EQ(check_masks(reached, capture({unwrap, flatten})), "");
}

TEST(check_masks, refuses_a_step_that_renames_the_hidden_field_first) {
    auto plain = masking({"shop.*"});
    plain.smt[0].options = {{"fields", "phone, email"}};
    const data::transform_step rename = {.type = "ReplaceField$Value",
                                         .options = {{"renames", "email:contact"}}};
    auto edited = plain;
    edited.smt.push_back(rename);
    EXPECT_EQ(check_masks(list_masks(plain), edited), "");
    edited.smt.insert(edited.smt.begin(), rename);
    EXPECT_NE(check_masks(list_masks(plain), edited), "");
    edited.smt[1].options = {{"fields", "email,contact"}};
    EXPECT_EQ(check_masks({}, edited), "");
}

TEST(check_masks, knows_a_mask_whose_fields_are_edited_with_the_prefix) {
    auto edited = masking({"store.*"});
    edited.smt[0].options = {{"fields", "phone"}};
    EXPECT_NE(check_masks(list_masks(masking({"shop.*"})), edited), "");
}

TEST(check_masks, refuses_a_missed_mask_that_an_outdated_list_lacks) {
    EXPECT_NE(check_masks(list_masks(masking({"shop.*"}, "other")), masking({"store.*"})), "");
}

TEST(check_masks, refuses_an_input_in_place_of_the_masked_topic) {
    const auto listed = list_masks(masking({"shop.users", "shop.orders"}));
    EXPECT_NE(check_masks(listed, masking({"cleaned", "shop.orders"})), "");
    EXPECT_EQ(check_masks(listed, masking({"shop.orders"})), "");
    EXPECT_EQ(check_masks(listed, masking({"shop.users", "cleaned"})), "");
    EXPECT_EQ(check_masks(list_masks(masking({"shop.orders"})), masking({"cleaned"})), "");
}

TEST(check_masks, refuses_a_new_input_that_has_the_masked_topic_under_another_prefix) {
    const auto hiding = [](std::vector<std::string> from, const std::string& regex) {
        auto out = masking(std::move(from), regex);
        out.smt[0].options = {{"fields", "email"}};
        return out;
    };
    const auto listed = list_masks(hiding({"shop.*"}, "shop.users"));
    for (const auto* input : {"store.*", "store.users", "*.users"})
        EXPECT_NE(check_masks(listed, hiding({"shop.*", input}, "shop.users")), "") << input;
    EXPECT_EQ(check_masks(listed, hiding({"shop.*", "store.orders"}, "shop.users")), "");
    const auto wide = list_masks(hiding({"shop*"}, "shop.users"));
    EXPECT_EQ(check_masks(wide, hiding({"shop*.*"}, "shop.users")), "");
    const auto with_logs = hiding({"shop.*", "logs.app"}, R"(shop\..*)");
    EXPECT_EQ(check_masks(list_masks(with_logs), with_logs), "");
    auto both = hiding({"shop.*", "store.*"}, "shop.users");
    EXPECT_EQ(check_masks(list_masks(both), both), "");
    both.smt.push_back(hiding({}, "store.users").smt[0]);
    EXPECT_EQ(check_masks(listed, both), "");
}

TEST(check_masks, refuses_a_similar_name_in_place_of_a_hidden_field) {
    const auto hiding = [](const std::string& fields) {
        auto out = masking({"shop.*"});
        out.smt[0].options = {{"fields", fields}};
        return out;
    };
    const auto listed = list_masks(hiding("email"));
    EXPECT_NE(check_masks(listed, hiding("name,emial")), "");
    EXPECT_EQ(check_masks(listed, hiding("email,emial")), "");
    EXPECT_EQ(check_masks(listed, hiding("phone")), "");
    EXPECT_EQ(check_masks(list_masks(hiding("email,mail")), hiding("mail")), "");
}

TEST(check_masks, refuses_a_mask_that_moves_from_the_value_to_the_key) {
    const auto hiding = [](std::initializer_list<const char*> types, const char* field = "email") {
        component out = {.kind = component_kind::sink, .from = {"users"}};
        for (const auto* each : types)
            out.smt.push_back({.type = each, .options = {{"fields", field}}});
        return out;
    };
    const auto value = hiding({"MaskField$Value"});
    const auto key = hiding({"MaskField$Key"});
    const auto both = hiding({"MaskField$Key", "MaskField$Value"});
    EXPECT_NE(check_masks(list_masks(value), key), "");
    EXPECT_EQ(check_masks(list_masks(value), both), "");
    EXPECT_EQ(check_masks(list_masks(both), key), "");
    EXPECT_NE(check_masks(list_masks(key), hiding({"MaskField$Key"}, "emial")), "");
}

TEST(check_masks, refuses_a_mask_that_is_limited_to_tombstones) {
    component sink = {.kind = component_kind::sink,
                      .smt = {{.type = "MaskField$Value", .options = {{"fields", "email"}}}}};
    const auto listed = list_masks(sink);
    sink.smt[0].predicate = "RecordIsTombstone";
    EXPECT_NE(check_masks(listed, sink), "");
    sink.smt[0].negate = true;
    EXPECT_EQ(check_masks(listed, sink), "");
}

TEST(check_masks, accepts_a_mask_whose_table_has_left_or_that_never_applied) {
    EXPECT_EQ(check_masks(list_masks(masking({"shop.*"})), masking({"shop.orders"})), "");
    EXPECT_EQ(check_masks({}, masking({"orders"}, "users")), "");
    EXPECT_EQ(check_masks(list_masks(masking({"test.*"})), masking({"store.*"})), "");
}

}  // namespace
}  // namespace weir::connect::pipeline
