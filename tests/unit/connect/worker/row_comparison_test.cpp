// Goal: a stateless transform notices an edit of its SQL, and finds the rows that it has outdated.
// Method: the two pure cores get stamps and rows.
#include "connect/worker/core/row_comparison.hpp"

#include <gtest/gtest.h>

#include "connect/worker/core/sql_stamp.hpp"

namespace weir::connect::worker::core {
namespace {

TEST(sql_stamp, ignores_only_layout_and_comments) {
    const auto stamp = stamp_of_sql("SELECT a FROM t WHERE b = 'x y'");
    EXPECT_EQ(stamp, stamp_of_sql(" select a -- it's\n from/* */t\twhere b='x y' /* open"));
    for (const auto* each : {"SELECT a FROM t WHERE b = 'x  y'", "SELECT a FROM t WHERE b = 'X y'",
                             "SELECT a FROM t WHERE b = 'x y", "SELECT a FROM twhere b = 'x y'"})
        EXPECT_NE(stamp, stamp_of_sql(each)) << each;
    EXPECT_NE(stamp_of_sql("SELECT $$A$$"), stamp_of_sql("SELECT $$a$$"));
    EXPECT_NE(stamp_of_sql(R"(SELECT E'\'A')"), stamp_of_sql(R"(SELECT E'\'a')"));
    EXPECT_EQ(stamp_in("cleared 0 to=1 " + stamp), stamp);
    EXPECT_EQ(stamp_in("weir:3"), "");
}

TEST(sql_stamp, stays_the_last_word_after_that_of_the_inputs) {
    EXPECT_EQ(with_inputs("cleared 0 inputs=1 sql=a", "inputs=2"), "cleared 0 inputs=2 sql=a");
    EXPECT_EQ(with_inputs("", "inputs=2"), "inputs=2");
    EXPECT_EQ(inputs_in("cleared 0 inputs=2 sql=a"), "inputs=2");
    EXPECT_EQ(inputs_in("cleared 0 sql=a"), "");
}

TEST(sql_stamp, knows_volatile_functions_but_not_in_comments) {
    EXPECT_TRUE(may_be_volatile("SELECT NOW () AS at FROM t"));
    EXPECT_FALSE(may_be_volatile("SELECT _timestamp, random_seed FROM t -- not now()"));
}

TEST(sql_stamp, of_a_former_input_counts_until_an_input_has_one) {
    using enum sql_history;
    const auto history = [](std::vector<stamped_offset> all) { return history_of(all, "sql=b"); };
    EXPECT_EQ(history({}), unstarted);
    EXPECT_EQ(history({{0, "sql=a"}}), unstarted);
    EXPECT_EQ(history({{5, ""}}), same);
    EXPECT_EQ(history({{5, "sql=b"}, {5, "sql=a"}}), edited);
    EXPECT_EQ(history({{5, "sql=a", false}}), edited);
    EXPECT_EQ(history({{5, "sql=a", false}, {5, "sql=b"}}), same);
    EXPECT_EQ(history({{5, mixed_stamp, false}, {5, "sql=b"}}), edited);
}

using differences = row_comparison::differences;

TEST(row_comparison, counts_the_last_record_of_each_key) {
    row_comparison rows;
    for (const auto* key : {"same", "changed", "missing", "deleted"})
        rows.add_computed({"out", key, "1"}, 1);
    rows.add_computed({"out", "deleted"}, 1);
    for (const auto* key : {"same", "changed", "surplus", "gone"})
        rows.add_published({"out", key, "2"}, row_claim::always);
    rows.add_published({"out", "same", "1"}, row_claim::always);
    rows.add_published({"out", "gone"}, row_claim::always);
    EXPECT_EQ(rows.count(), (differences{.surplus = 1, .missing = 1, .changed = 1}));
    EXPECT_FALSE(rows.take_surplus({"other", "surplus"}));
    EXPECT_TRUE(rows.take_surplus({"out", "surplus"}));
    EXPECT_FALSE(rows.take_surplus({"out", "surplus"}));
    rows.add_pending({"out", "changed"});
    EXPECT_EQ(rows.count(), differences{.missing = 1});
    rows.remove_computed(1);
    EXPECT_EQ(rows.count(), differences{.surplus = 1});
}

TEST(row_comparison, leaves_the_rows_of_other_writers_alone) {
    row_comparison rows;
    for (const auto* key : {"own", "moved", "plain"})
        rows.add_input(key, true);
    rows.add_input("moved", false);
    for (const auto* key : {"own", "moved", "foreign"})
        rows.add_published({"out", key, "1"}, row_claim::if_input_has_key);
    rows.add_published({"out", "plain", "1"}, row_claim::never);
    EXPECT_EQ(rows.count(), differences{.surplus = 1});
    EXPECT_TRUE(rows.take_surplus({"out", "own"}));
}

}  // namespace
}  // namespace weir::connect::worker::core
