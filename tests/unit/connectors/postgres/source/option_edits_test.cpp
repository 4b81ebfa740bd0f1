// Goal: an edit is a flaw only if the topics have records that it does not fit, and it stays one
// once a record has been written.
// Method: sequences of edits and changes of one table.
#include "connectors/postgres/source/option_edits.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::connectors::postgres {
namespace {

using testing::HasSubstr;

class edited_options : public testing::Test {
  protected:
    edited_options() { edit(plain_); }

    // Restarts the source with options of this form, and returns its flaw.
    std::string edit(const table_form& form) {
        const auto offset = offset_of(stored_.earlier);
        if (!offset.empty()) {
            const auto before = std::exchange(stored_, {});
            EXPECT_TRUE(take_position(earlier_partition, offset, stored_).value());
            EXPECT_EQ(stored_, before);
        }
        now_ = {{"public.a", form}};
        adopt_forms(settings_, now_, stored_);
        return flaw_of_edit(settings_, stored_, now_);
    }
    std::string handle(table_activity activity, const std::string& table = "public.a") {
        return add_activities(settings_, now_, {{table, activity}}, stored_);
    }

    const table_form plain_ = {.options = 1, .key = 5};
    const table_form other_key_ = {.options = 2, .key = 6};
    const table_form hiding_ = {.options = 3, .key = 5, .hidden = {2}};
    const table_form skipping_ = {.options = 1, .key = 5, .skipped = operation_bit('d')};
    source_settings settings_;
    stored_position stored_;
    record_forms now_;
};

TEST_F(edited_options, leave_no_trace_if_no_row_of_the_table_changes) {
    for (const auto& each : {other_key_, hiding_, skipping_}) {
        EXPECT_EQ(edit(each).empty(), each != other_key_);
        EXPECT_EQ(handle({.has_rows = true}, "public.b"), "");
        EXPECT_EQ(edit(plain_), "");
    }
}

TEST_F(edited_options, lack_only_the_operations_that_occurred) {
    edit(skipping_);
    handle({.has_rows = true});
    EXPECT_EQ(edit(plain_), "");
    edit(skipping_);
    handle({.skipped = operation_bit('d')});
    EXPECT_EQ(edit(skipping_), "");
    EXPECT_THAT(edit(plain_), HasSubstr("skipped.operations"));
    EXPECT_THAT(edit(plain_), HasSubstr("skipped.operations"));
}

TEST_F(edited_options, lack_a_column_once_a_row_has_hidden_it) {
    edit(hiding_);
    EXPECT_EQ(handle({.has_rows = true}), "");
    EXPECT_THAT(edit(plain_), HasSubstr("column rule"));
    EXPECT_THAT(handle({.has_rows = true}), HasSubstr("column rule"));
}

TEST_F(edited_options, are_a_lasting_flaw_once_a_row_has_another_key) {
    EXPECT_THAT(edit(other_key_), HasSubstr("record keys"));
    EXPECT_THAT(edit(other_key_), HasSubstr("record keys"));
    EXPECT_THAT(handle({.has_rows = true}), HasSubstr("record keys"));
}

TEST_F(edited_options, of_an_earlier_release_may_have_left_out_anything) {
    stored_ = {};
    EXPECT_EQ(edit(skipping_), "");
    EXPECT_THAT(edit(plain_), HasSubstr("skipped.operations"));
}

TEST_F(edited_options, are_accepted_only_by_on_difference) {
    settings_.snapshot.repairs = false;
    EXPECT_NE(edit(other_key_), "");
    settings_.accepts_differences = true;
    EXPECT_EQ(edit(other_key_), "");
    settings_.accepts_differences = false;
    EXPECT_EQ(edit(other_key_), "");
}

TEST(earlier_events, of_an_earlier_release_do_not_report_unrepaired_tables) {
    for (const bool reports : {false, true}) {
        const earlier_events events = {.flaw = "any", .reports_unrepaired = reports};
        stored_position stored;
        EXPECT_TRUE(take_position(earlier_partition, offset_of(events), stored).value());
        EXPECT_EQ(stored.earlier.reports_unrepaired, reports);
    }
}

}  // namespace
}  // namespace weir::connectors::postgres
