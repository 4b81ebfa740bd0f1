// Goal: joins, unions and windows reach the syntax tree, and tree_text() identifies that tree.
// Method: parse statements, and compare members and texts.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <set>

#include "transforms/sql/syntax/parser.hpp"

namespace weir::transforms::sql {
namespace {

select_statement only_statement(const std::string& text) {
    return parse(text).value().front();
}

TEST(syntax, groups_joins_where_a_list_would_change_their_meaning) {
    EXPECT_EQ(only_statement("SELECT FROM a, b LEFT JOIN c ON true").from.size(), 3);
    const auto select = only_statement("SELECT FROM a, b FULL JOIN (c CROSS JOIN d) USING (x, y)");
    const auto& join = select.from.at(1).group.at(1);
    EXPECT_TRUE(join.is_outer && join.is_preserved);
    EXPECT_EQ(join.using_columns.size(), 2);
    EXPECT_EQ(join.group.at(1).name, "d");
}

TEST(syntax, a_union_has_the_names_of_its_first_branch) {
    const auto select = only_statement("SELECT 1 a UNION SELECT 2 b FROM t ORDER BY 1 LIMIT 2");
    EXPECT_TRUE(select.is_distinct && select.limit && select.order_by.size() == 1);
    EXPECT_TRUE(selects(select, "a") && !selects(select, "b"));
    EXPECT_EQ(topic_of(select)->name, "t");
}

TEST(tree_text, ignores_layout_and_the_names_of_windows) {
    EXPECT_EQ(tree_text(only_statement("SELECT rank() OVER (PARTITION BY a ORDER BY b) FROM t")),
              tree_text(only_statement("select /* */ RANK() over w\nfrom t window v as "
                                       "(partition by (a)), w as (v order by b asc);")));
}

TEST(tree_text, differs_with_every_clause) {
    std::set<std::string> seen;
    for (const std::string each : {"a",
                                   "'a'",
                                   "a b",
                                   "a, b",
                                   "a.b",
                                   "DISTINCT a",
                                   "DISTINCT ON (a) a",
                                   "a::int",
                                   "a::int[]",
                                   "a WHERE b",
                                   "a HAVING b",
                                   "a LIMIT b",
                                   "a GROUP BY b",
                                   "a ORDER BY b",
                                   "a ORDER BY b DESC",
                                   "a ORDER BY b NULLS FIRST",
                                   "f(a, b)",
                                   "f(a ORDER BY b)",
                                   "f(a ORDER BY b DESC)",
                                   "f(a) WITHIN GROUP (ORDER BY b)",
                                   "f(a) FILTER (WHERE b)",
                                   "a UNION SELECT b",
                                   "a UNION SELECT c",
                                   "a UNION ALL SELECT b",
                                   "FROM a JOIN b ON c",
                                   "FROM a LEFT JOIN b ON c",
                                   "FROM a FULL JOIN b ON c",
                                   "FROM a JOIN b USING (c)"})
        EXPECT_TRUE(seen.insert(tree_text(only_statement("SELECT " + each))).second) << each;
}

TEST(tree_text, writes_a_query_of_with_once) {
    std::string text = "WITH q0 AS (SELECT 1)";
    for (int index = 0; index < 40; ++index)
        text += fmt::format(", q{0} AS (SELECT FROM q{1} a, q{1} b)", index + 1, index);
    EXPECT_LT(tree_text(only_statement(text + " SELECT FROM q40")).size(), 5 * text.size());
}

}  // namespace
}  // namespace weir::transforms::sql
