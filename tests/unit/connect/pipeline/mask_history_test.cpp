// Goal: every worker compares an edit with the last accepted definition, also after a restart.
// Method: hand-made components. A restart is a new history from the saved text.
#include "connect/pipeline/mask_history.hpp"

#include <gtest/gtest.h>

namespace weir::connect::pipeline {
namespace {

component hiding(const std::string& field) {
    return {.kind = component_kind::sink,
            .name = "out",
            .smt = {{.type = "MaskField$Value", .options = {{"fields", field}}}},
            .from = {"users"}};
}

component selecting(const std::string& alias, const std::string& name = "sql") {
    component out = {
        .kind = component_kind::transform, .name = name, .routes = {{.from = "in", .to = "users"}}};
    if (!alias.empty()) out.routes[0].aliases = {{"email", alias}};
    return out;
}

class masks_so_far : public testing::Test {
  protected:
    masks_so_far() { history_.review({&sql_, &sink_}, false); }

    void restart() { history_ = mask_history(history_.take_changed_text().value_or("")); }

    const component sql_ = selecting("");
    const component sink_ = hiding("email");
    component typo_ = hiding("emial");
    mask_history history_{""};
};

TEST_F(masks_so_far, refuse_an_edit_until_it_is_undone) {
    history_.review({&sql_, &typo_}, true);
    restart();
    EXPECT_NE(history_.admit({&sql_, &typo_}, typo_), "");
    EXPECT_EQ(history_.admit({&sql_, &sink_}, sink_), "");
    EXPECT_EQ(history_.take_changed_text(), std::nullopt);
}

TEST_F(masks_so_far, follow_an_edit_that_runs_on_another_worker) {
    const auto both = hiding("email,emial");
    history_.review({&sql_, &both}, false);
    EXPECT_EQ(history_.check({&sql_, &typo_}, typo_), "");
}

TEST_F(masks_so_far, follow_a_rename_and_outlive_the_removal_of_a_sink) {
    auto renamed = typo_;
    renamed.was = std::exchange(renamed.name, "next");
    EXPECT_NE(history_.check({&renamed}, renamed), "");
    history_.note_removal(sink_);
    history_.review({}, true);
    restart();
    EXPECT_NE(history_.check({&typo_}, typo_), "");
    const auto other = hiding("phone");
    EXPECT_EQ(history_.check({&other}, other), "");
}

TEST_F(masks_so_far, pass_to_a_writer_that_replaces_another) {
    const auto next = selecting("login", "next");
    EXPECT_EQ(history_.check({&sql_, &next, &sink_}, next), "");
    history_.note_removal(sql_);
    history_.review({&next, &sink_}, true);
    EXPECT_NE(history_.admit({&next, &sink_}, next), "");
}

TEST_F(masks_so_far, wait_for_a_sink_that_is_not_loaded_yet) {
    restart();
    const auto edited = selecting("login");
    history_.review({&edited}, false);
    EXPECT_NE(history_.check({&edited, &sink_}, edited), "");
    history_.review({&edited}, true);
    EXPECT_EQ(history_.check({&edited, &sink_}, edited), "");
}

TEST_F(masks_so_far, reach_a_new_worker_through_the_group) {
    const auto shared = mask_history::text_to_share(sink_, "");
    EXPECT_EQ(mask_history::text_to_share(sink_, shared), "");
    mask_history fresh("");
    fresh.review({&sql_, &typo_}, true);
    EXPECT_NE(fresh.check({&sql_, &typo_}, typo_, shared), "");
    EXPECT_NE(fresh.admit({&sql_, &typo_}, typo_, shared), "");
    EXPECT_EQ(fresh.admit({&sql_, &sink_}, sink_, shared), "");
}

TEST_F(masks_so_far, include_the_aliases_of_a_writer) {
    const auto shared = mask_history::text_to_share(sql_, "");
    const auto edited = selecting("login");
    EXPECT_NE(mask_history("").admit({&edited, &sink_}, edited, shared), "");
    EXPECT_NE(mask_history::text_to_share(edited, shared), "");
}

TEST(mask_history, starts_empty_from_a_damaged_or_newer_file) {
    const auto typo = hiding("emial");
    for (const auto* text :
         {"{", R"({"version": 1, "components": {"sink.out": 1}})",
          R"({"version": 2, "components": {"sink.out": {"fields": ["email"]}}})"})
        EXPECT_EQ(mask_history(text).check({&typo}, typo), "");
}

}  // namespace
}  // namespace weir::connect::pipeline
