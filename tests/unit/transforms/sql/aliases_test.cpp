// Goal: a column counts as an alias only if the result shows its whole value under another name.
// Method: statements, and their pairs as text.
#include "transforms/sql/syntax/aliases.hpp"

#include <gtest/gtest.h>

#include "transforms/sql/syntax/parser.hpp"

namespace weir::transforms::sql {
namespace {

std::string aliases(const std::string& sql) {
    const auto statements = parse(sql);
    std::string out;
    for (const auto& [column, name] : aliases_of(statements.value().front()))
        out.append(column).append(">").append(name).append(" ");
    return out;
}

TEST(aliases_of, follow_expressions_that_show_the_value) {
    EXPECT_EQ(aliases("SELECT a, t.b AS x, lower(trim(c))::text || '!' AS y FROM t"), "b>x c>y ");
    EXPECT_EQ(aliases("SELECT CASE WHEN a THEN b ELSE c END AS x FROM t"), "b>x c>x ");
    EXPECT_EQ(aliases("SELECT CASE a WHEN b THEN c END AS x FROM t"), "c>x ");
    EXPECT_EQ(aliases("SELECT md5(a) AS x, count(b) AS y, lower(c) AS c FROM t"), "");
}

TEST(aliases_of, follow_inner_selects_to_the_outputs) {
    EXPECT_EQ(aliases("WITH q AS (SELECT a AS b FROM t) SELECT b AS c FROM q"), "a>c b>c ");
    EXPECT_EQ(aliases("SELECT * FROM (SELECT a AS b FROM t) q"), "a>b ");
    EXPECT_EQ(aliases("SELECT id FROM (SELECT id, a AS b FROM t) q"), "");
    EXPECT_EQ(aliases("SELECT (SELECT a) AS x, y FROM t, LATERAL (SELECT b) q(y)"), "a>x b>y ");
    EXPECT_EQ(aliases("SELECT a, b FROM t UNION ALL SELECT a, c FROM u"), "c>b ");
    EXPECT_EQ(aliases("SELECT to_jsonb(t) AS x, to_jsonb(t) - 'a' AS y FROM t"), "*>x ");
    EXPECT_EQ(aliases("SELECT jsonb_build_object('a', a, 'x', b) AS _value FROM t"), "b>x ");
}

TEST(aliases_of, follow_the_whole_record_and_its_members) {
    EXPECT_EQ(aliases("SELECT _value AS x, _before AS y FROM t"), "*>x *>y ");
    EXPECT_EQ(aliases("SELECT _value::jsonb -> 'after' ->> 'a' AS x FROM t"), "a>x ");
    EXPECT_EQ(aliases("SELECT _value::jsonb -> 'source' ->> 'a' AS x FROM t"), "");
    EXPECT_EQ(aliases("SELECT _value::jsonb -> 'after' AS x, doc ->> 'a' AS y FROM t"), "*>x ");
}

TEST(aliases_of, pair_an_alias_with_other_outputs_of_its_value) {
    EXPECT_EQ(aliases("SELECT c.a AS x, a, lower(c.a) AS y FROM c"), "a>x a>y x>a x>y y>a y>x ");
    EXPECT_EQ(aliases("SELECT c.a AS x, s.a AS y, s.* FROM c, s"), "a>x a>y y>a ");
    EXPECT_EQ(aliases("SELECT x, y FROM (SELECT a AS x, a AS y FROM t) q"), "a>x a>y x>y y>x ");
    EXPECT_EQ(aliases("SELECT min(a) AS x, max(a) AS y FROM t"), "a>x a>y ");
    EXPECT_EQ(aliases("SELECT * FROM t UNION ALL SELECT a, b FROM u"), "");
    EXPECT_EQ(aliases("SELECT a, _value FROM t"), "*>_value _value>_value ");
}

TEST(aliases_of, need_little_memory_for_nested_stars) {
    std::string sql = "SELECT a AS b FROM t";
    for (int level = 0; level < 40; ++level)
        sql.insert(0, "SELECT *, * FROM (").append(") q");
    EXPECT_EQ(aliases(sql), "a>b ");
}

}  // namespace
}  // namespace weir::transforms::sql
