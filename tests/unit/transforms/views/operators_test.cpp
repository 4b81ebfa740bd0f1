// Goal: what a group shows, where a selected function expands, and what repeated changes cost.
// Method: scripted records; the cost is the number of entries that are read from the store.
#include "tests/unit/transforms/views/counting_store.hpp"
#include "tests/unit/transforms/views/view_rig.hpp"

namespace weir::transforms::views {
namespace {

TEST(operators, a_group_keeps_its_spelling_until_no_row_has_it) {
    const data::stream_definition definition{.sql = "SELECT DISTINCT x FROM t"};
    view_rig view(definition);
    EXPECT_THAT(view.put("t", "{'id':1}", "{'x':1.0}"), ElementsAre("{'x':1} {'x':1.0}"));
    EXPECT_THAT(view.put("t", "{'id':2}", "{'x':1.00}"), IsEmpty());
    view.restart(definition);
    EXPECT_THAT(view.put("t", "{'id':1}", ""), ElementsAre("{'x':1} {'x':1.00}"));
    EXPECT_THAT(view.put("t", "{'id':2}", "{'x':1}"), ElementsAre("{'x':1} {'x':1}"));
}

TEST(operators, a_distinct_sum_adds_a_spelling_that_a_row_has) {
    view_rig view({.sql = "SELECT sum(DISTINCT x::interval) AS s FROM t"});
    view.put("t", "{'id':1}", "{'x':'1 day'}");
    EXPECT_THAT(view.put("t", "{'id':2}", "{'x':'24 hours'}"), IsEmpty());
    EXPECT_THAT(view.put("t", "{'id':1}", ""), ElementsAre("{} {'s':'24:00:00'}"));
}

TEST(operators, a_count_of_events_continues_when_a_looked_up_column_changes) {
    view_rig view({.sql = "SELECT t.id, t.name, count(DISTINCT e.n) AS n FROM e "
                          "JOIN t ON t.id = e.u GROUP BY t.id"});
    view.add("t", "{'id':1}", "{'name':'ann'}");
    view.put("e", "", "{'u':1,'n':1}");
    EXPECT_THAT(view.put("t", "{'id':1}", "{'name':'anna'}"), IsEmpty());
    EXPECT_THAT(view.put("e", "", "{'u':1,'n':1}"),
                ElementsAre("{'id':1} {'id':1,'name':'anna','n':1}"));
    EXPECT_THAT(view.put("e", "", "{'u':1,'n':2}"),
                ElementsAre("{'id':1} {'id':1,'name':'anna','n':2}"));
}

TEST(operators, a_window_has_one_row_for_a_looked_up_row_that_changes) {
    view_rig view({.sql = "SELECT t.id, t.name, window_end, count(*) AS n FROM e JOIN t ON t.id = "
                          "e.u, tumble(to_timestamp(e.at), '1 minute') GROUP BY t.id, window_end",
                   .emits_once = true});
    for (const auto* row : {"{'name':'ann'}", "{'name':'anna'}"}) {
        view.add("t", "{'id':1}", row);
        view.put("e", "", "{'u':1,'at':1}");
    }
    EXPECT_THAT(view.put("e", "", "{'u':1,'at':100}"),
                ElementsAre(testing::MatchesRegex(".*'anna'.*'n':2.")));
}

TEST(operators, a_selected_function_follows_distinct_on_and_is_part_of_the_key) {
    view_rig view({.sql = "SELECT DISTINCT ON (x) x, unnest(tags) AS tag FROM t ORDER BY x, id"});
    view.add("t", "{'id':2}", "{'x':1,'tags':['c']}");
    EXPECT_THAT(
        view.put("t", "{'id':1}", "{'x':1,'tags':['a','b']}"),
        ElementsAre("{'x':1,'tag':'a'} {'x':1,'tag':'a'}", "{'x':1,'tag':'b'} {'x':1,'tag':'b'}"));
    EXPECT_THAT(view.put("t", "{'id':1}", "{'x':1,'tags':['a','a']}"),
                ElementsAre(HasSubstr("same key")));
    EXPECT_THAT(view.put("t", "{'id':1}", "{'x':1,'tags':[]}"),
                ElementsAre("{'x':1,'tag':'a'} -", "{'x':1,'tag':'b'} -"));
}

TEST(operators, a_subquery_casts_the_value_of_an_outer_function) {
    view_rig view({.sql = "SELECT d, (SELECT count(*) FROM t WHERE t.x::text = d::text) AS n "
                          "FROM generate_series(1, 2) d"});
    EXPECT_THAT(view.put("t", "{'id':1}", "{'x':2}"),
                testing::UnorderedElementsAre(HasSubstr("'d':1,'n':0"), HasSubstr("'d':2,'n':1")));
}

TEST(operators, a_limit_takes_the_first_elements) {
    for (const std::string topic : {"t", "e"}) {
        view_rig view(
            {.sql = "SELECT id, unnest(tags) AS _key FROM " + topic + " ORDER BY id LIMIT 1"});
        EXPECT_THAT(view.put(topic, "{'id':1}", "{'id':1,'tags':['b','a']}"),
                    ElementsAre("b {'id':1}"));
    }
}

TEST(operators, a_row_costs_two_updates_however_often_a_step_changes_it) {
    constexpr int rows = 500;
    for (const auto* from :
         {"t JOIN td ON td.k = t.k", "td JOIN t ON td.k = t.k", "t LEFT JOIN td ON td.k = t.k",
          "td JOIN td AS d ON d.id = td.id JOIN t ON d.k = t.k"}) {
        const data::stream_definition definition{
            .sql = fmt::format("SELECT sum(td.r) FILTER (WHERE t.id >= 0) AS s FROM {}", from)};
        view_rig view(definition);
        counting_store counted(view.store);
        view.opened_store = &counted;
        view.restart(definition);
        for (int id = 0; id < 2 * rows; ++id)
            view.add("t", fmt::format("{{'id':{}}}", id), fmt::format("{{'k':{}}}", id % 2));
        view.put("td", "{'id':1}", "{'k':0,'r':0}");
        for (int rate = 1; rate <= 100; ++rate)
            view.add("td", "{'id':1}", fmt::format("{{'k':{},'r':{}}}", rate % 2, rate));
        counted.entries_read = 0;
        EXPECT_THAT(view.step(), ElementsAre(fmt::format("{{}} {{'s':{}}}", 100 * rows))) << from;
        EXPECT_LT(counted.entries_read, 5 * rows) << from;
    }
}

}  // namespace
}  // namespace weir::transforms::views
