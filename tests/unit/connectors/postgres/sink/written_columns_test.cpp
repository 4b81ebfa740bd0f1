// Goal: a column needs a remedy exactly if one of its topics has written clear values and hides it
// now. Method: two merged topics, and steps that the test edits.
#include "connectors/postgres/sink/written_columns.hpp"

#include <gtest/gtest.h>

namespace weir::connectors::postgres {
namespace {

class merged_topics : public testing::Test {
  protected:
    void row(const std::string& topic, const std::vector<std::string_view>& names) {
        written.note_row(topic, names, facts);
    }
    clear_value_remedy after_restart() {
        written = written_columns::from_json(written.json());
        written.note_steps(facts);
        return written.remedy_for("a", facts);
    }

    std::map<std::string_view, weir_field_hiding> steps;
    bool has_rule = false;
    hiding_facts facts = {
        .step = [this](auto topic,
                       auto) { return steps.contains(topic) ? steps.at(topic) : WEIR_FIELD_CLEAR; },
        .may_exclude = [this](auto, auto) { return has_rule; }};
    written_columns written;
};

TEST_F(merged_topics, a_row_of_one_does_not_end_the_problem_of_the_other) {
    has_rule = true;
    row("one", {"a"});
    row("two", {"a"});
    row("two", {});
    row("one", {"a"});
    EXPECT_EQ(after_restart(), clear_value_remedy::reset);
    row("one", {});
    EXPECT_EQ(after_restart(), clear_value_remedy::drop);
    written.note_empty("a", facts);
    EXPECT_EQ(after_restart(), clear_value_remedy::none);
}

TEST_F(merged_topics, one_may_lack_the_column_from_the_start) {
    has_rule = true;
    row("one", {"a"});
    row("two", {});
    EXPECT_FALSE(written.note_excluded("two", "a"));
    EXPECT_EQ(after_restart(), clear_value_remedy::none);
}

TEST_F(merged_topics, a_lost_column_counts_once_its_source_names_it) {
    row("one", {"a"});
    row("one", {});
    EXPECT_EQ(after_restart(), clear_value_remedy::none);
    EXPECT_TRUE(written.note_excluded("one", "a"));
    EXPECT_EQ(after_restart(), clear_value_remedy::drop);
}

TEST_F(merged_topics, a_mask_moves_to_the_other) {
    steps = {{"one", WEIR_FIELD_MASKED}};
    row("one", {"a"});
    row("two", {"a"});
    EXPECT_EQ(after_restart(), clear_value_remedy::none);
    written.note_empty("a", facts);
    steps = {{"two", WEIR_FIELD_MASKED}};
    EXPECT_EQ(after_restart(), clear_value_remedy::reset);
    steps = {{"one", WEIR_FIELD_MASKED}};
    EXPECT_EQ(after_restart(), clear_value_remedy::reset);
}

}  // namespace
}  // namespace weir::connectors::postgres
