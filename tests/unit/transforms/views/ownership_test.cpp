// Goal: a state notices another owner and the rows of other writers, a reset starts anew, and a
// forecast agrees with the run. Method: the test plays the output topic.
#include "tests/unit/transforms/views/view_rig.hpp"

namespace weir::transforms::views {
namespace {

using action = data::change_forecast::action;

class ownership : public testing::Test {
  protected:
    // Each of these keys has a row of another transform.
    void show_output(const lines& keys, data::record_role role = data::record_role::insert,
                     bool is_shared = false) {
        const auto types = data::write_types_headers({.columns = {}, .role = role}).back();
        const data::record_header header{data::types_header, types};
        const auto read = [&](std::int32_t, std::int64_t, const auto& visit) {
            return std::ranges::all_of(keys, [&](const auto& key) {
                return visit({.topic = "out", .key = key, .value = "{}", .headers = {&header, 1}});
            });
        };
        view.transform().check_output({"out", is_shared, {end_offset += 10}, read});
    }
    void reset(const data::stream_definition& definition) {
        view.committed.put(data::reset_key, "");
        view.restart(definition);
    }
    std::string problem() { return view.transform().status().problem; }
    auto forecast(const data::stream_definition& definition) {
        const auto whole = std::exchange(view.committed, data::memory_store());
        auto source = whole;
        for (const auto key : data::summary_keys) {
            if (const auto value = source.get(key)) view.committed.put(key, *value);
        }
        view.restart(definition);
        view.committed = whole;
        return view.transform().forecast({}, whole.usage());
    }

    const data::stream_definition counts{.sql =
                                             "SELECT k AS _key, count(*) AS n FROM s GROUP BY 1"};
    view_rig view{counts};
    std::int64_t end_offset = 0;
};

TEST_F(ownership, rows_of_an_earlier_writer_are_a_problem_until_a_reset) {
    show_output({"a", "b"});
    EXPECT_THAT(view.put("s", "", "{'k':'a'}"), ElementsAre("a {'n':1}"));
    view.restart(counts);
    view.step();
    EXPECT_THAT(problem(), HasSubstr("such as b; if the transform was renamed, set was"));
    reset(counts);
    EXPECT_THAT(view.step(), ElementsAre("b -"));
    EXPECT_THAT(problem(), IsEmpty());
}

TEST_F(ownership, a_row_that_was_overwritten_meanwhile_is_written_again) {
    view.add("s", "", "{'k':'a'}");
    view.put("s", "", "{'k':'b'}");
    view.restart(counts);
    show_output({"a"});
    EXPECT_THAT(view.step(), ElementsAre("a {'n':1}"));
    EXPECT_THAT(problem(), IsEmpty());
}

TEST_F(ownership, an_output_may_be_shared_but_a_key_may_not) {
    view.put("s", "", "{'k':'a'}");
    show_output({"b"}, data::record_role::insert, true);
    EXPECT_THAT(problem(), IsEmpty());
    show_output({"a", "b"}, data::record_role::insert, true);
    EXPECT_THAT(problem(), HasSubstr("another component overwrites"));
}

TEST_F(ownership, results_that_are_events_are_not_repeated_unasked) {
    const data::stream_definition lookup{.sql = "SELECT s.k FROM s JOIN t ON t.id = s.k"};
    view.add("t", "{'id':1}", "{'id':1}");
    view.add("s", "", "{'k':1}");
    view.restart(lookup);
    show_output({"a"}, data::record_role::result);
    EXPECT_THAT(view.step(), ElementsAre(HasSubstr("was = '<former name>'")));
    reset(lookup);
    show_output({"a"}, data::record_role::result);
    EXPECT_THAT(view.step(), ElementsAre("- {'k':1}"));
}

TEST_F(ownership, another_name_takes_the_state_over_only_with_the_same_sql) {
    view.owner = {"a", "a"};
    view.restart(counts);
    view.put("s", "", "{'k':'a'}");
    view.owner = {"b", "b"};
    view.restart({.sql = counts.sql + " HAVING true"});
    EXPECT_THAT(view.take_lines(), ElementsAre(HasSubstr("was = 'a'")));
    view.restart(counts);
    EXPECT_THAT(view.put("s", "", "{'k':'a'}"), ElementsAre("a {'n':2}"));
}

TEST_F(ownership, a_reset_accepts_the_gaps_of_its_time_for_good) {
    for (const auto* value : {"{'k':'a'}", "{'k':'b'}", "{'k':'b'}"})
        view.put("s", "", value);
    view.first_offset = 2;
    reset(counts);
    EXPECT_THAT(view.step(), ElementsAre("a -", "b {'n':1}"));
    view.restart({.sql = counts.sql + " HAVING true"});
    EXPECT_THAT(view.step(), IsEmpty());
    view.first_offset = 3;
    view.restart(counts);
    EXPECT_THAT(view.step(), ElementsAre(HasSubstr("from offset 2")));
}

TEST_F(ownership, a_result_that_becomes_a_stream_deletes_its_rows) {
    view.put("s", "", "{'k':'a'}");
    view.restart({.sql = "SELECT s.k FROM s JOIN t ON t.id = s.k"});
    EXPECT_THAT(view.step(), ElementsAre("a -"));
}

data::stream_definition windows_to(const std::string& topic, bool emits_once = false) {
    return {.sql =
                "SELECT extract(epoch FROM window_end)::int AS _key, count(*) AS n "
                "FROM s, tumble(to_timestamp(t), '60 s') GROUP BY window_end",
            .to = topic,
            .emits_once = emits_once};
}

TEST_F(ownership, a_former_output_is_brought_up_to_date) {
    const std::string sql = "SELECT k AS _key, count(*) AS n FROM t GROUP BY 1";
    view.restart({.sql = sql});
    view.put("t", "{'id':1}", "{'k':'a'}");
    view.put("t", "{'id':2}", "{'k':'b'}");
    view.restart({.sql = sql, .to = "other"});
    view.put("t", "{'id':1}", "{'k':'c'}");
    view.restart({.sql = sql});
    EXPECT_THAT(view.step(), ElementsAre("a -", "c {'n':1}"));
}

TEST_F(ownership, windows_return_to_a_former_output_after_retention) {
    view.restart(windows_to("out"));
    for (const auto* value : {"{'t':1}", "{'t':90}", "{'t':150}"})
        view.put("s", "", value);
    view.first_offset = 1;
    view.restart(windows_to("other"));
    view.put("s", "", "{'t':151}");
    view.put("s", "", "{'t':210}");
    view.restart(windows_to("out"));
    show_output({"60", "120", "180"});
    EXPECT_THAT(view.step(), ElementsAre("180 -", "240 {'n':1}"));
    EXPECT_THAT(problem(), IsEmpty());
}

TEST_F(ownership, an_open_window_has_no_row_after_an_edit_to_final_results) {
    view.restart(windows_to("out"));
    for (const auto* value : {"{'t':1}", "{'t':90}"})
        view.put("s", "", value);
    view.restart(windows_to("out", true));
    EXPECT_THAT(view.step(), ElementsAre("120 -"));
    EXPECT_THAT(view.put("s", "", "{'t':150}"), ElementsAre("120 {'n':1}"));
}

TEST_F(ownership, new_windows_are_refused_if_all_their_events_have_expired) {
    view.add("s", "", "{'t':1}");
    view.first_offset = 1;
    for (const bool emits_once : {false, true}) {
        view.restart(windows_to("out", emits_once));
        show_output({"60"}, data::record_role::result);
        EXPECT_THAT(view.step(), ElementsAre(HasSubstr("retention has removed")));
    }
}

TEST_F(ownership, a_replaced_state_is_not_committed_before_its_outputs_are_judged) {
    view.restart({.sql = "SELECT count(*) AS n FROM s2", .to = "other"});
    view.put("s2", "", "{'k':'a'}");
    view.restart(counts);
    view.add("s", "", "{'k':'a'}");
    ASSERT_TRUE(view.transform().inspect(*view.partitions[0], {.topic = "s", .value = "{}"}));
    EXPECT_TRUE(view.transform().status().is_undecided);
    view.rebuilds = 0;
    view.step();
    EXPECT_FALSE(view.transform().status().is_undecided);
    EXPECT_EQ(view.rebuilds, 1);
}

TEST_F(ownership, discarding_the_history_of_an_input_is_planned_as_a_loss) {
    view.put("s", "", "{'k':'a','t':1}");
    view.put("s", "", "{'k':'a','t':2}");
    view.first_offsets["s"] = 1;
    const data::stream_definition other{.sql = "SELECT count(*) AS n FROM s2"};
    for (const auto& each : {other, windows_to("out")}) {
        const auto losses = forecast(each).value().losses;
        ASSERT_FALSE(losses.empty());
        EXPECT_THAT(losses.back().what, HasSubstr("cannot be undone"));
    }
    view.restart(other);
    view.step();
    view.restart(counts);
    EXPECT_THAT(view.step(), ElementsAre(HasSubstr("an earlier edit has discarded")));
}

TEST_F(ownership, a_forecast_needs_only_the_summary_of_the_state) {
    view.add("s", "", "{'k':'a'}");
    view.add("s", "", "{'k':'b'}");
    EXPECT_EQ(forecast(counts).value().does, action::builds);
    view.restart(counts);
    view.step();
    EXPECT_EQ(forecast(counts).value().does, action::resumes);
    const auto moved = forecast({.sql = counts.sql, .to = "other"}).value();
    EXPECT_EQ(moved.does, action::rebuilds);
    EXPECT_EQ(moved.records, 2);
    const auto reused = forecast({.sql = "SELECT count(*) FROM t", .to = "other"}).value();
    EXPECT_EQ(reused.does, action::rebuilds);
    EXPECT_THAT(reused.losses.at(0).what, HasSubstr("is discarded"));
}

}  // namespace
}  // namespace weir::transforms::views
