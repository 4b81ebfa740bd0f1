// Goal: an error stops a view only if its result depends on the failing value, and then names the
// row where it arose. Method: scripted records, and the lines of each step.
#include "tests/unit/transforms/views/view_rig.hpp"

namespace weir::transforms::views {
namespace {

std::string with_quotient(std::string_view select, std::string_view topic = "t") {
    return fmt::format("WITH u AS (SELECT id, y, 100 / y::int AS per FROM {}) {}", topic, select);
}

TEST(failing_rows, a_failed_value_counts_while_a_join_needs_it) {
    const auto sql = with_quotient("SELECT u.id, per FROM u JOIN tc ON tc.id = u.y");
    view_rig view({.sql = sql});
    view.add("t", "{'id':1}", "{'y':0}");
    view.add("t", "{'id':2}", "{'y':4}");
    EXPECT_THAT(view.put("tc", "{'id':4}", "{}"), ElementsAre("{'id':2} {'id':2,'per':25}"));
    EXPECT_THAT(view.put("tc", "{'id':0}", "{}"),
                ElementsAre("blocked division by zero, in the row {'id':1}"));
    // A comment moves the position of the error, but not the stored row.
    view.restart({.sql = "/* comment */ " + sql});
    EXPECT_THAT(view.put("t", "{'id':1}", "{'y':4}"), ElementsAre("{'id':1} {'id':1,'per':25}"));
}

TEST(failing_rows, a_row_with_many_matches_has_one_dead_letter_and_never_becomes_null) {
    view_rig view({.sql = with_quotient("SELECT tc.id, per FROM tc LEFT JOIN u ON u.id = tc.u"),
                   .is_tolerant = true});
    view.add("tc", "{'id':7}", "{'u':1}");
    view.add("tc", "{'id':8}", "{'u':1}");
    EXPECT_THAT(view.put("t", "{'id':1}", "{'y':0}"),
                ElementsAre("error {'id':1} division by zero"));
}

TEST(failing_rows, a_failed_condition_counts_while_its_row_has_a_partner) {
    for (const auto* from :
         {"t JOIN tc ON tc.id = t.y WHERE 100 / t.y::int > 1",
          "tc JOIN t ON tc.id = t.y WHERE 100 / t.y::int > 1",
          "tc LEFT JOIN t ON tc.id = t.y AND 100 / t.y::int > 1",
          "tc LEFT JOIN (SELECT y, sum(100 / y::int) s FROM t GROUP BY y) g ON y = id WHERE s > 1",
          "(SELECT y FROM t WHERE 100 / y::int > 1 GROUP BY y) g JOIN tc ON y = id",
          "tc WHERE 25 IN (SELECT 100 / t.y::int FROM t WHERE t.y = tc.id)",
          "tc WHERE tc.n::int IN (SELECT 100 / t.y::int FROM t WHERE t.y = tc.id)",
          "tc WHERE EXISTS (SELECT FROM t WHERE t.y = tc.id AND 100 / t.y::int > 1)"}) {
        SCOPED_TRACE(from);
        const auto sql = fmt::format("SELECT count(*) AS n FROM {}", from);
        const auto blocked = ElementsAre("blocked division by zero, in the row {'id':1}");
        view_rig view({.sql = sql});
        view.add("t", "{'id':1}", "{'y':0}");
        view.add("t", "{'id':2}", "{'y':4}");
        EXPECT_THAT(view.put("tc", "{'id':4}", "{'n':25}"), ElementsAre("{} {'n':1}"));
        view.restart({.sql = sql});
        EXPECT_THAT(view.put("tc", "{'id':0}", "{'n':25}"), blocked);
        EXPECT_THAT(view.put("t", "{'id':1}", "{'y':9}"), testing::Not(blocked));
        EXPECT_THAT(view.put("t", "{'id':1}", "{'y':0}"), blocked);
        EXPECT_THAT(view.put("tc", "{'id':0}", ""), testing::Not(blocked));
    }
}

TEST(failing_rows, a_failed_value_is_not_null_or_false) {
    for (const auto* condition : {"per IS NULL", "flag", "coalesce(per, 1) = 1",
                                  "EXISTS (SELECT FROM generate_series(1, 2) WHERE flag)"}) {
        view_rig view({.sql = fmt::format("SELECT count(*) AS n FROM (SELECT 1 / y::int AS per, "
                                          "1 / y::int > 0 AS flag FROM t) u WHERE {}",
                                          condition)});
        EXPECT_THAT(view.put("t", "{'id':1}", "{'y':0}"), ElementsAre(HasSubstr("by zero")));
    }
}

TEST(failing_rows, a_function_may_fail_for_a_row_that_a_join_removes) {
    view_rig view({.sql = "SELECT count(*) AS n FROM (SELECT t.id, item FROM t, "
                          "jsonb_array_elements(list) item) u JOIN tc USING (id)"});
    view.add("t", "{'id':1}", "{'list':5}");
    view.add("t", "{'id':2}", "{'list':[1,2]}");
    EXPECT_THAT(view.put("tc", "{'id':2}", "{}"), ElementsAre("{} {'n':2}"));
    EXPECT_THAT(view.put("tc", "{'id':1}", "{}"), ElementsAre(HasSubstr("blocked")));
}

TEST(failing_rows, a_condition_on_a_rank_does_not_hide_a_row_that_could_change_it) {
    view_rig view({.sql = "SELECT id FROM (SELECT id, y FROM t ORDER BY 1 / y::int LIMIT 1) u "
                          "WHERE y <> 0"});
    EXPECT_THAT(view.put("t", "{'id':1}", "{'y':0}"), ElementsAre(HasSubstr("blocked")));
}

TEST(failing_rows, a_condition_does_not_hide_a_row_whose_absence_it_would_show) {
    view_rig view({.sql = "SELECT count(*) AS n FROM tc LEFT JOIN (SELECT y, sum(1 / y::int) AS s "
                          "FROM t GROUP BY y) g ON g.y = tc.id WHERE g.y IS NULL AND s IS NULL"});
    view.add("tc", "{'id':0}", "{}");
    EXPECT_THAT(view.put("t", "{'id':1}", "{'y':0}"), ElementsAre(HasSubstr("blocked")));
}

TEST(failing_rows, an_event_is_bad_only_if_its_lookup_needs_the_value) {
    view_rig view({.sql = with_quotient("SELECT sum(per) AS s FROM u JOIN t ON t.id = u.id", "e")});
    view.put("t", "{'id':1}", "{}");
    view.add("e", "", "{'id':2,'y':0}");
    EXPECT_THAT(view.put("e", "", "{'id':1,'y':4}"), ElementsAre("{} {'s':25}"));
    EXPECT_THAT(view.put("e", "", "{'id':1,'y':0}"), ElementsAre("bad division by zero"));
}

TEST(failing_rows, an_event_that_looks_a_failed_value_up_names_its_row) {
    view_rig view({.sql = with_quotient("SELECT per FROM e JOIN u ON u.id = e.u")});
    view.add("t", "{'id':1}", "{'y':0}");
    view.add("t", "{'id':2}", "{'y':4}");
    EXPECT_THAT(view.put("e", "", "{'u':2}"), ElementsAre("- {'per':25}"));
    EXPECT_THAT(view.put("e", "", "{'u':1}"),
                ElementsAre("bad division by zero, in the row {'id':1} of 't'"));
}

TEST(failing_rows, a_scalar_subquery_may_fail_while_no_row_reads_it) {
    for (const auto* value :
         {"sum(8 / y::int) FROM t", "sum(y) FROM t WHERE 8 / y::int > 0",
          "8 / y::int FROM t LIMIT 1", "y FROM t WHERE 8 / y::int > 0 LIMIT 1",
          "y FROM t ORDER BY 8 / y::int LIMIT 1", "8 / y::int FROM t ORDER BY 1 DESC LIMIT 1",
          "coalesce(2 + y::int, 0) FROM t WHERE 8 / y::int > 0 LIMIT 1"}) {
        SCOPED_TRACE(value);
        const auto sql =
            fmt::format("SELECT id, CASE WHEN n::int > 0 THEN (SELECT {}) END AS v FROM tc", value);
        view_rig view({.sql = sql});
        view.add("t", "{'id':1}", "{'y':0}");
        EXPECT_THAT(view.put("tc", "{'id':7}", "{'n':0}"),
                    ElementsAre("{'id':7} {'id':7,'v':null}"));
        view.restart({.sql = sql});
        EXPECT_THAT(view.put("tc", "{'id':7}", "{'n':1}"),
                    ElementsAre("blocked division by zero, in the row {'id':1}"));
        view.restart({.sql = sql, .is_tolerant = true});
        EXPECT_THAT(view.put("t", "{'id':1}", "{'y':2}"),
                    ElementsAre(testing::MatchesRegex(".*'v':[24]\\}")));
    }
}

TEST(failing_rows, a_constant_does_not_hide_the_failed_condition_of_its_subquery) {
    view_rig view(
        {.sql = "SELECT id, (SELECT 2 FROM t WHERE 8 / y::int > 0 LIMIT 1) AS v FROM tc"});
    view.add("t", "{'id':1}", "{'y':0}");
    EXPECT_THAT(view.put("tc", "{'id':7}", "{}"), ElementsAre(HasSubstr("blocked division")));
}

TEST(failing_rows, a_first_row_is_unknown_while_any_row_has_no_place) {
    data::stream_definition definition{
        .sql = "SELECT id, (SELECT y FROM t ORDER BY 8 / y::int DESC LIMIT 1) AS v FROM tc"};
    view_rig view(definition);
    view.add("t", "{'id':1}", "{'y':null}");
    EXPECT_THAT(view.put("tc", "{'id':7}", "{}"), ElementsAre("{'id':7} {'id':7,'v':null}"));
    EXPECT_THAT(view.put("t", "{'id':2}", "{'y':0}"), ElementsAre(HasSubstr("blocked division")));
    EXPECT_THAT(view.put("t", "{'id':2}", "{'y':4}"), IsEmpty());
    definition.is_tolerant = true;
    view.restart(definition);
    EXPECT_THAT(view.put("t", "{'id':1}", "{'y':0}"),
                testing::UnorderedElementsAre(HasSubstr("error {'id':1}"), HasSubstr("'v':4")));
    EXPECT_THAT(view.put("t", "{'id':1}", "{'y':2}"), ElementsAre(HasSubstr("'v':2")));
}

TEST(failing_rows, null_groups_of_a_full_join_are_explained) {
    view_rig view({.sql = "SELECT k, a.n, b.m FROM (SELECT k, count(*) n FROM t1 GROUP BY k) a "
                          "FULL JOIN (SELECT k, count(*) m FROM t2 GROUP BY k) b USING (k)"});
    view.add("t1", "{'id':1}", "{'k':null}");
    EXPECT_THAT(view.put("t2", "{'id':1}", "{'k':null}"),
                ElementsAre(testing::MatchesRegex(
                    "blocked two rows .*FULL JOIN.*coalesce.*in the row \\{'k':null\\}")));
    EXPECT_THAT(view.put("t2", "{'id':1}", ""), ElementsAre(HasSubstr("'n':1")));
}

class rejected_rows : public testing::Test {
  protected:
    rejected_rows() {
        view_.value_bytes_max = 20;
        view_.add("s", "", "{'k':1,'v':'long and first'}");
        view_.add("s", "", "{'k':2,'v':'long and second'}");
        EXPECT_THAT(view_.step(), ElementsAre("1 rejected", "2 rejected"));
    }

    data::stream_definition longest_{.sql = "SELECT k AS _key, max(v) AS v FROM s GROUP BY k",
                                     .is_tolerant = true};
    view_rig view_{longest_};
};

TEST_F(rejected_rows, are_written_once_when_the_limit_has_grown) {
    view_.restart(longest_);
    EXPECT_THAT(view_.step(), IsEmpty());
    view_.value_bytes_max = 100;
    view_.restart(longest_);
    EXPECT_THAT(view_.step(), ElementsAre("1 {'v':'long and first'}", "2 {'v':'long and second'}"));
    view_.value_bytes_max = 200;
    view_.restart(longest_);
    EXPECT_THAT(view_.step(), IsEmpty());
}

TEST_F(rejected_rows, do_not_replace_newer_ones) {
    EXPECT_THAT(view_.put("s", "", "{'k':1,'v':'x'}"), ElementsAre("1 {'v':'x'}"));
    view_.value_bytes_max = 100;
    view_.restart(longest_);
    EXPECT_THAT(view_.put("s", "", "{'k':2,'v':'y'}"), ElementsAre("2 {'v':'y'}"));
}

TEST_F(rejected_rows, are_tried_again_without_tolerance) {
    longest_.is_tolerant = false;
    view_.restart(longest_);
    EXPECT_THAT(view_.step(), ElementsAre("1 rejected", "2 rejected"));
}

}  // namespace
}  // namespace weir::transforms::views
