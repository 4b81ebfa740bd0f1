// Goal: WITH, subqueries, functions that return rows and whole rows give what Postgres gives for a
// table with the same content, and mistakes are errors with a place. Method: tables of queries over
// one record, with the rows as text.
#include <gtest/gtest.h>

#include <ranges>

#include "tests/unit/transforms/sql/selected.hpp"

namespace weir::transforms::sql {
namespace {

const std::string order = R"({"id": 7, "kind": "n", "text": "x1", "password": "p", "none": null,
    "tags": ["b", "a", "b"], "line": "GET 200", "labels": {"bb": 2, "a": "x", "c": null},
    "items": [{"sku": "a", "n": 2}, {"sku": "b", "n": 3, "tags": [1]}]})";

// Each case is "QUERY ==> ROWS" and ends with a semicolon. An expected error is the start of its
// message, after the text at its position in brackets.
void check_cases(std::string_view cases, const topic_record& record = {.value = order},
                 bool is_typed = false) {
    for (const auto each : std::views::split(cases, std::string_view(";\n"))) {
        std::string text;
        for (const char letter : each) {
            const bool is_blank = letter == ' ' || letter == '\n';
            if (!is_blank || (!text.empty() && text.back() != ' ')) text += is_blank ? ' ' : letter;
        }
        if (text.empty()) continue;
        const auto arrow = text.rfind(" ==> ");
        const auto sql = text.substr(0, arrow);
        const auto wanted = text.substr(arrow + 5);
        auto got = selected(sql, record, is_typed);
        if (wanted.starts_with('!') || wanted.starts_with('[')) got = got.substr(0, wanted.size());
        EXPECT_EQ(got, wanted) << sql;
    }
}

TEST(whole_row, is_a_json_object) {
    check_cases(R"x(
        SELECT to_jsonb(u) - 'password' FROM t AS u ==> {"id": 7, "name": "ann"};
        SELECT to_jsonb(u.*) - '{id,password}'::text[] FROM t u ==> {"name": "ann"};
        SELECT row_to_json(t) ->> 'name', u.a FROM t, LATERAL (SELECT 1 a) u ==> ann 1;
        SELECT jsonb_build_object('r', u) #>> '{r,id}', (u).name FROM t u ==> 7 ann;
        SELECT u IS NULL, count(u.*) FROM t u GROUP BY 1 ==> false 1;
        SELECT to_jsonb(s) FROM (SELECT id + 1 AS n, name FROM t) s ==> {"n": 8, "name": "ann"};
        SELECT to_jsonb(s) - 'password' FROM (SELECT *, 0 AS id FROM t) s
            ==> {"id": 0, "name": "ann"};
        SELECT name FROM t AS name ==> ann;
        SELECT u::text FROM t u ==> [u::] cannot cast a whole row to text;
        SELECT to_jsonb(s) IS NULL FROM t LEFT JOIN LATERAL (SELECT 1 a WHERE id < 0) s ON true
            ==> true;
        )x",
                {.value = R"({"id": 7, "name": "ann", "password": "p"})"});
    check_cases("SELECT t FROM t ==> -;\nSELECT t ->> 'id' FROM t ==> -;\n");
}

TEST(whole_row, has_the_types_of_the_columns) {
    const topic_record typed{.value = R"({"schema": {"type": "struct", "fields": [
        {"field": "id", "type": "int32"}, {"field": "value", "type": "string"},
        {"field": "day", "type": "int32", "name": "io.debezium.time.Date"}]},
        "payload": {"id": 7, "value": "v", "day": 1}})"};
    check_cases(R"x(
        SELECT to_jsonb(u) - 'value' FROM t u ==> {"id": 7, "day": "1970-01-02"};
        SELECT u ->> 'days' FROM t u ==> [->>] field "days" does not exist;
        SELECT (u).day + 1 FROM t u ==> 1970-01-03;
        SELECT u IS NOT NULL FROM t u ==> [IS ] IS NULL is not supported for a whole row;
        SELECT concat(u) FROM t u ==> [con] concat does not take a whole row;
        SELECT t ->> 'day' FROM t ==> 1970-01-02;
        SELECT (u).days FROM t u ==> [u).] column "days" does not exist in "u"; did you mean "day"?;
        WITH a AS (SELECT * FROM t) SELECT day + 1, _offset FROM a ==> 1970-01-03 0;
        WITH a AS (SELECT *, id * 2 AS id FROM t) SELECT * FROM a ==> 14 v 1970-01-02;
        WITH a AS (SELECT *, 1 AS total FROM t) SELECT totl FROM a
            ==> [tot] column "totl" does not exist; did you mean "total"?;
        SELECT value FROM t, jsonb_array_elements('[1]') ==> [val] column reference "value" is;
        SELECT id FROM t, LATERAL (SELECT id + 1 AS id) s ==> [id ] column reference "id" is;
        SELECT id FROM t, unnest(ARRAY[1]) AS id ==> 1;
        )x",
                typed, true);
}

TEST(try_cast, is_null_where_the_cast_fails) {
    check_cases(R"x(
        SELECT try_cast(text AS int), TRY_CAST (id AS int) + 1, try_cast(none AS date) FROM t
            ==> - 8 -;
        SELECT try_cast('x' AS int), try_cast(1000 AS numeric(3, 1)), try_cast(text AS jsonb) FROM t
            ==> - - -;
        SELECT try_cast('{1,x}' AS int[]), try_cast(tags AS text[]), try_cast(70000 AS int2) FROM t
            ==> - {b,a,b} -;
        SELECT 'try_cast(', 1 AS try_cast /* try_cast( */ FROM t ==> try_cast( 1;
        SELECT try_cast(1 / (id - 7) AS int) FROM t ==> ! division by zero;
        SELECT try_cast(true AS date) FROM t ==> [tru] cannot cast type boolean to date;
        SELECT try_cast(id AS int), foo() FROM t ==> [foo] function does not exist;
        SELECT pg_input_is_valid(text, 'integer'), pg_input_is_valid(id, 'int'),
            pg_input_is_valid(none, 'int') FROM t ==> false true -;
        SELECT pg_input_is_valid('abcd', 'varchar(3)'), pg_input_is_valid('abc ', 'varchar(3)'),
            pg_input_is_valid('1234.5', 'numeric(4,1)'), pg_input_is_valid('1.5', 'int') FROM t
            ==> false true false false;
        SELECT pg_input_is_valid(text, 'itn') FROM t ==> ['it] type "itn" does not exist;
        SELECT pg_input_is_valid(text, 'int) + (1') FROM t ==> ['in] invalid type name;
        SELECT pg_input_is_valid(text, kind) FROM t ==> [pg_] pg_input_is_valid takes;
        )x");
}

TEST(subqueries_in_from, give_names_to_values) {
    check_cases(R"x(
        WITH a AS (SELECT id + 1 AS n FROM t), b(m) AS (SELECT n * n FROM a) SELECT * FROM b ==> 64;
        WITH t AS (SELECT id + 1 AS id FROM t) SELECT id FROM t ==> 8;
        WITH c AS (SELECT 5 AS low) SELECT id, c.low FROM c, t WHERE id > low ==> 7 5;
        SELECT y FROM t, LATERAL (SELECT id * 2 AS x) a, LATERAL (SELECT x + 1 AS y) b ==> 15;
        SELECT id, x, s.labels.a, _offset FROM (SELECT *, 1 AS x FROM t) s ==> 7 1 x 0;
        SELECT id FROM (SELECT *, 1 AS id FROM t) s ==> 1;
        SELECT a, id FROM (SELECT *, labels.* FROM t) s ==> x 7;
        SELECT a, b, id FROM t, (SELECT * FROM (SELECT 1 a)), LATERAL (SELECT id + 1 b) ==> 1 8 7;
        SELECT column1 FROM t, (VALUES ('location":5'))WHERE id = 7 ==> location":5;
        SELECT a FROM t, (SELECT 'é' a), (SELECT 2) WHERE nope(a) ==> [nop] function does not exist;
        SELECT k, v FROM t, LATERAL (VALUES ('a', id), ('b', 1.5)) x(k, v) ==> a 7, b 1.5;
        SELECT a = b FROM (SELECT u AS a, u AS b FROM (SELECT gen_random_uuid() u FROM t) x) y
            ==> true;
        SELECT count(DISTINCT u), count(*) FROM (SELECT gen_random_uuid() u FROM t) s,
            generate_series(1, 3) ==> 1 3;
        SELECT s.tag, count(*) FROM (SELECT unnest(tags) AS tag FROM t) s GROUP BY tag ORDER BY 1
            ==> a 1, b 2;
        SELECT id, sku FROM t, LATERAL (SELECT i.sku FROM unnest(items) i ORDER BY i.n DESC
            LIMIT 1) s ==> 7 b;
        SELECT id, s.n FROM t LEFT JOIN LATERAL (SELECT 1 AS n WHERE id = 0) s ON true ==> 7 -;
        SELECT i.sku FROM t JOIN unnest(items) i ON i.n > 2 ==> b;
        SELECT id, i.sku FROM t LEFT JOIN unnest(items) i ON i.n > 5 ==> 7 -;
        SELECT id FROM t LEFT JOIN unnest(items) i ON true WHERE i IS NULL ==> none;
        )x");
}

TEST(subqueries_in_from, compute_only_what_is_read) {
    check_cases(R"x(
        SELECT id FROM (SELECT id, text::int AS n FROM t) s ==> 7;
        SELECT n FROM (SELECT kind, text::int AS n FROM t) s WHERE kind = 'i' ==> none;
        SELECT n FROM (SELECT text::int AS n FROM t WHERE kind = 'i') s WHERE n > 0 ==> none;
        SELECT CASE WHEN kind = 'i' THEN n END FROM (SELECT kind, text::int n FROM t) s ==> -;
        SELECT e FROM (SELECT kind, e FROM t, unnest(id) e) s WHERE kind = 'i' ==> none;
        SELECT n FROM (SELECT text::int AS n FROM t) s ==> ! invalid input syntax;
        )x");
}

TEST(functions_in_from, have_the_columns_of_postgres) {
    check_cases(R"x(
        SELECT value ->> 'sku' FROM t, jsonb_array_elements(items) ==> a, b;
        SELECT value ->> 'n', e.value -> 'n', e ->> 'n', e.n FROM t, json_array_elements(items) e
            LIMIT 1 ==> 2 2 2 2;
        SELECT value, ordinality FROM t, jsonb_array_elements_text(tags) WITH ORDINALITY
            ==> b 1, a 2, b 3;
        SELECT key, value FROM t, jsonb_each(labels) ==> a "x", c null, bb 2;
        SELECT e.* FROM t, jsonb_each_text(labels) e(k, v) ==> a x, c -, bb 2;
        SELECT to_jsonb(e) FROM t, jsonb_each(labels) e LIMIT 1 ==> {"key": "a", "value": "x"};
        SELECT k FROM t, jsonb_object_keys(labels) k ==> a, c, bb;
        SELECT key FROM t, jsonb_each(none) ==> none;
        SELECT key FROM t, jsonb_each(tags) ==> ! cannot call jsonb_each on a non-object;
        SELECT key FROM t, jsonb_each(1) ==> [jso] function does not exist: jsonb_each(integer);
        SELECT m[1], m FROM t, regexp_matches(line, '(\w)\w+', 'g') m ==> G {G}, 2 {2};
        SELECT m FROM t, regexp_matches(line, 'z') m ==> none;
        SELECT r.* FROM t, jsonb_to_recordset(items) AS r(sku text, n int, tags int[])
            ==> a 2 -, b 3 {1};
        SELECT a, bb + 1, c IS NULL FROM t, jsonb_to_record(labels) AS (a jsonb, bb int, c jsonb)
            ==> "x" 3 true;
        SELECT r.a FROM t, jsonb_to_record(none) r(a int) ==> -;
        SELECT r.a FROM t, jsonb_to_record('{"a": "abc"}') r(a varchar(2)) ==> ! value too long;
        SELECT r.a FROM t, jsonb_to_recordset(tags) r(a int) ==> ! argument of jsonb_to_recordset;
        SELECT 1 FROM t, jsonb_to_recordset(items) r ==> [jso] jsonb_to_recordset needs a column;
        SELECT a, b FROM t, unnest(tags, ARRAY[1]) u(a, b) ==> b 1, a -, b -;
        SELECT n FROM t, generate_series(id, 1, -4) n ==> 7, 3;
        SELECT count(*) FROM t, generate_series(1, 0) ==> 0;
        SELECT count(*) FROM t, generate_series(1, 1000001) ==> ! one record yields more than;
        )x");
}

TEST(functions_in_the_select_list, advance_side_by_side) {
    check_cases(R"x(
        SELECT jsonb_object_keys(labels), generate_series(1, 2) FROM t ==> a 1, c 2, bb -;
        SELECT (jsonb_each_text(labels)).* FROM t ==> a x, c -, bb 2;
        SELECT (jsonb_each(labels)).key, (jsonb_each(labels)).value FROM t
            ==> a "x", c null, bb 2;
        SELECT jsonb_object_keys(jsonb_array_elements(items)) FROM t ==> n, sku, n, sku, tags;
        SELECT (regexp_matches(line, '\w+', 'g'))[1] FROM t ==> GET, 200;
        SELECT unnest(tags), count(*) FROM t GROUP BY unnest(tags) ORDER BY unnest ==> a 1, b 2;
        SELECT 1 FROM t WHERE unnest(tags) = 'a' ==> [unn] unnest returns rows;
        )x");
}

TEST(subqueries_in_expressions, run_for_each_row) {
    check_cases(R"x(
        SELECT ARRAY(SELECT upper(x) FROM unnest(tags) x WHERE x <> 'a') FROM t ==> {B,B};
        SELECT ARRAY(SELECT DISTINCT x::text FROM unnest(tags) x ORDER BY 1) FROM t ==> {a,b};
        SELECT ARRAY(SELECT jsonb_object_keys(labels)), ARRAY(SELECT 1 WHERE false) FROM t
            ==> {a,c,bb} {};
        SELECT (SELECT sum(i.n) * id FROM unnest(items) i), (SELECT 1 WHERE false) FROM t ==> 35 -;
        SELECT x, (SELECT count(*) FROM unnest(tags) y WHERE y = x) FROM t, unnest(tags) x
            ==> b 2, a 1, b 2;
        SELECT x FROM t, unnest(tags) x WHERE EXISTS (SELECT FROM unnest(items) i WHERE i.sku = x
            AND i.n = 2) ==> a;
        SELECT EXISTS (SELECT 1 / 0 FROM unnest(ARRAY['1', 'x']) v WHERE v::int > 0) FROM t
            ==> true;
        SELECT 'a' IN (SELECT unnest(tags)), 1 NOT IN (SELECT NULL::int), 9 > ALL (SELECT id) FROM t
            ==> true - true;
        SELECT (SELECT jsonb_object_agg(upper(key), value) FROM jsonb_each(labels) WHERE key < 'c'),
            (SELECT jsonb_agg(i.n) FROM unnest(items) i) FROM t ==> {"A": "x", "BB": 2} [2, 3];
        SELECT (WITH a AS (SELECT id AS n) SELECT (SELECT n FROM a) FROM unnest(ARRAY[0]) id) FROM t
            ==> 7;
        SELECT CASE WHEN kind = 'i' THEN ARRAY(SELECT unnest(id)) END FROM t ==> -;
        SELECT sum((SELECT count(*) FROM unnest(tags))) FROM t ==> 3;
        SELECT (SELECT unnest(tags)) FROM t ==> ! more than one row returned by a subquery;
        SELECT (SELECT max(id)) FROM t ==> [max] an aggregate in a subquery must read a column;
        SELECT (SELECT 1, 2) FROM t ==> [(SE] subquery must return only one column;
        )x");
}

TEST(misspelt_names, are_errors_with_a_suggestion) {
    check_cases(R"x(
        SELECT f.stauts FROM t, parse_regex(line, '(?<status>\d+)') f
            ==> [f.s] field "stauts" does not exist; did you mean "status"?;
        SELECT try_parse_regex(line, '(?<status>\d+)') ->> 'stats' FROM t ==> [->>] field "stats";
        SELECT (parse_regex(line, '(?<userId>\d+)')).userId FROM t
            ==> [par] field "userid" does not exist; did you mean "userId"? Capital;
        SELECT p['x'] FROM (SELECT parse_regex(line, '(?<n>\d+)') p FROM t) s ==> [p['] field "x";
        WITH a AS (SELECT f.* FROM t, parse_regex(line, '(?<status>\d+)') f) SELECT stats FROM a
            ==> [sta] column "stats" does not exist; did you mean "status"?;
        SELECT e.vlaue FROM t, jsonb_each(labels) e
            ==> [e.v] column "vlaue" does not exist in "e"; did you mean "value"?;
        SELECT u.itme FROM t, unnest(items) u(item) ==> [u.i] column "itme" does not exist in "u";
        SELECT totl FROM (SELECT id AS total FROM t) s
            ==> [tot] column "totl" does not exist; did you mean "total"?;
        WITH parsed AS (SELECT id FROM t) SELECT id FROM prased
            ==> [pra] WITH has no query "prased"; did you mean "parsed"?;
        SELECT n FROM t, (SELECT id AS n) s
            ==> [id ] column "id" does not exist; a subquery in FROM needs LATERAL;
        SELECT key FROM t, jsonb_each(labels) a, jsonb_each(labels) b ==> [key] column reference;
        SELECT id FROM t ORDER BY 2 ==> [2] ORDER BY position 2 is not in select list;
        )x");
}

TEST(named_arguments, follow_the_parameters) {
    check_cases(R"x(
        SELECT make_interval(days => 2, hours := id::int), make_interval(1) FROM t
            ==> 2 days 07:00:00 1 year;
        SELECT parse_csv('1,2', columns => ARRAY['a', 'b']) FROM t ==> {"a": "1", "b": "2"};
        SELECT make_interval(dasy => 1) FROM t
            ==> [das] make_interval has no parameter "dasy"; did you mean "days"?;
        SELECT make_interval(1, years => 1) FROM t ==> [yea] argument name "years" used more;
        SELECT make_interval(days => 1, 2) FROM t ==> [2) ] positional argument cannot follow;
        SELECT upper(a => 'x') FROM t ==> [a =] upper does not take named arguments;
        SELECT sum(a => 1) FROM t ==> [sum] sum does not take named arguments;
        )x");
}

TEST(subscripts_of_jsonb, are_keys_or_indexes) {
    check_cases(R"x(
        SELECT ('[7, 8]'::jsonb)['1'], ('{"404": 3}'::jsonb)[404], ('[7, 8]'::jsonb)[-2] FROM t
            ==> 8 3 7;
        SELECT ('5'::jsonb)[0], ('[7]'::jsonb)['a'], ('[7]'::jsonb)[NULL] FROM t ==> - - -;
        SELECT ('[7]'::jsonb)[1.0] FROM t ==> [1.0] subscript type numeric is not supported;
        )x");
}

TEST(comparisons_in_lists, convert_numbers_like_the_operator) {
    check_cases(R"x(
        SELECT 0.1::real IN (0.1), 0.1 IN (0.1::real, 0.1::real), 0.1::real IN (0.1, 2) FROM t
            ==> false false true;
        SELECT nullif(9007199254740993, 1.1::float8), nullif(0.1::real, 2::float8) FROM t
            ==> 9.007199254740992e+15 0.1;
        )x");
}

TEST(selects, refuse_what_has_no_single_meaning) {
    check_cases(R"x(
        SELECT CASE WHEN id = 1 THEN unnest(tags) END FROM t
            ==> [unn] unnest returns rows, which is not allowed in CASE;
        SELECT coalesce(upper(unnest(tags)), 'x') FROM t
            ==> [unn] unnest returns rows, which is not allowed in COALESCE;
        SELECT count(jsonb_object_keys(labels)) FROM t
            ==> [jso] jsonb_object_keys returns rows, which is not allowed in an aggregate;
        SELECT unnest(CASE WHEN id = 7 THEN tags END)::text FROM t ==> b, a, b;
        SELECT CASE WHEN id = 7 THEN ARRAY(SELECT unnest(tags)::text) END FROM t ==> {b,a,b};
        SELECT DISTINCT kind FROM t ORDER BY id ==> [id] for SELECT DISTINCT, ORDER BY;
        SELECT DISTINCT id FROM t ORDER BY -id ==> [-id] for SELECT DISTINCT, ORDER BY;
        SELECT DISTINCT id AS n, id + 1 FROM t ORDER BY t.id, id + 1, n, 2 ==> 7 8;
        SELECT DISTINCT count(*) FROM t GROUP BY id ORDER BY count(*) ==> 1;
        SELECT DISTINCT s.* FROM (SELECT id FROM t) s ORDER BY s.id ==> 7;
        SELECT DISTINCT unnest(tags)::text FROM t ORDER BY unnest(tags)::text ==> a, b;
        SELECT id AS a, kind AS a FROM t ORDER BY a ==> [a] ORDER BY "a" is ambiguous;
        SELECT id AS a, id AS a FROM t ORDER BY a ==> 7 7;
        )x");
}

TEST(aggregates, take_a_filter_and_an_order) {
    check_cases(R"x(
        SELECT sum(6 / n) FILTER (WHERE n > 0), count(*) FILTER (WHERE n > 9),
            array_agg(n ORDER BY nullif(n % 2, 0) DESC, n DESC) FROM t, unnest(ARRAY[0, 1, 2, 3]) n
            ==> 11 0 {2,0,3,1};
        SELECT string_agg(DISTINCT x, '-'), jsonb_agg(DISTINCT x ORDER BY x DESC)
            FROM t, unnest(tags) x ==> a-b ["b", "a"];
        SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY n),
            percentile_disc(ARRAY[0, 0.5, NULL, 1]) WITHIN GROUP (ORDER BY n DESC),
            percentile_disc(0.5) WITHIN GROUP (ORDER BY n) FILTER (WHERE false)
            FROM t, unnest(ARRAY[4, 1, NULL, 9, 3]) n ==> 3.5 {9,4,NULL,1} -;
        SELECT sum(v), avg(v), percentile_cont(0.25) WITHIN GROUP (ORDER BY v)
            FROM t, unnest('{2 days,1 day}'::interval[]) v ==> 3 days 1 day 12:00:00 1 day 06:00:00;
        SELECT percentile_cont(2) WITHIN GROUP (ORDER BY id) FROM t ==> [2) ] percentile value 2 is;
        SELECT percentile_cont(id) WITHIN GROUP (ORDER BY id) FROM t ==> [id)] the fraction of a;
        SELECT percentile_cont(0.5) FROM t ==> [per] percentile_cont needs WITHIN GROUP;
        SELECT sum(id) WITHIN GROUP (ORDER BY id) FROM t ==> [sum] sum cannot have WITHIN GROUP;
        SELECT mode() WITHIN GROUP (ORDER BY id) FROM t ==> [mod] mode with WITHIN GROUP is not;
        SELECT array_agg(DISTINCT id ORDER BY kind) FROM t ==> [kin] in an aggregate with DISTINCT;
        SELECT abs(id) FILTER (WHERE true) FROM t ==> [abs] abs is not an aggregate;
        SELECT unnest(tags ORDER BY id) FROM t ==> [id)] ORDER BY within a call is allowed only;
        SELECT count(*) FILTER (WHERE count(*) > 0) FROM t ==> [cou] count is an aggregate, which;
        )x");
}

TEST(group_keys, match_other_qualifiers_and_have_members) {
    check_cases(R"x(
        SELECT upper(t.kind) || 'x' FROM t GROUP BY upper(kind) ==> Nx;
        SELECT t.labels.a, (labels).bb FROM t GROUP BY labels ==> x 2;
        SELECT labels.bb FROM t GROUP BY labels.a ==> [lab] column "bb" must appear;
        SELECT -s.id FROM t, (SELECT 1 id) s GROUP BY -t.id ==> [s.i] column "id" must appear;
        SELECT DISTINCT id % 2 FROM t ORDER BY id % 3 ==> [% 3] for SELECT DISTINCT, ORDER BY;
        )x");
}

TEST(selects, refuse_by_name_what_no_operator_computes) {
    check_cases(R"x(
        SELECT lag(id) FROM t ==> [lag] window function lag requires an OVER clause;
        SELECT sum(DISTINCT id) OVER () FROM t ==> [sum] DISTINCT and ORDER BY within a call;
        SELECT rank(id) OVER () FROM t ==> [ran] rank takes no arguments;
        SELECT rank() FROM t ==> [ran] window function rank requires an OVER clause;
        SELECT rank() OVER w FROM t ==> [w F] window "w" does not exist;
        SELECT rank() OVER (w ORDER BY 1) FROM t WINDOW w AS (ORDER BY id) ==> [(w ] cannot overr;
        SELECT 1 FROM t NATURAL JOIN u ==> [NAT] NATURAL JOIN is not supported;
        SELECT (id, 1) = (1, 2, 3) FROM t ==> [(1,] unequal number of entries in row expressions;
        SELECT (id, 1) FROM t ==> [(id] ROW(...) is supported only beside another row;
        SELECT stddev(DISTINCT id) FROM t ==> [std] DISTINCT is not supported in stddev;
        )x");
}

TEST(selects, refuse_by_name_what_needs_state) {
    check_cases(R"x(
        SELECT id FROM t INTERSECT SELECT 1 ==> [INT] INTERSECT is not supported;
        SELECT id FROM t EXCEPT SELECT 1 ==> [EXC] EXCEPT is not supported;
        SELECT sum(id) OVER () FROM t ==> [sum] sum() OVER (...) is not supported here;
        SELECT 1 FROM t GROUP BY ROLLUP (id) ==> [ROL] grouping sets are not supported;
        SELECT id FROM t UNION SELECT id FROM t ==> [UNI] UNION is not supported;
        WITH RECURSIVE a AS (SELECT 1) SELECT id FROM t ==> [WIT] WITH RECURSIVE is not supported;
        WITH a AS (DELETE FROM t) SELECT id FROM t ==> [a A] DELETE is not supported;
        WITH a AS (SELECT id FROM t) SELECT 1 FROM a, a b ==> [t) ] JOIN is not supported;
        SELECT 1 FROM t RIGHT JOIN unnest(tags) ON true ==> [unn] RIGHT JOIN, FULL JOIN, USING;
        SELECT 1 FROM t WHERE id IN (SELECT id FROM u) ==> [u)] a topic is not supported in this;
        SELECT n FROM (SELECT count(*) n FROM t) s ==> [cou] an aggregate is not supported in a;
        SELECT id FROM (SELECT id FROM t LIMIT 1) s ==> [1) ] LIMIT is not supported in a subquery;
        SELECT (SELECT id), count(*) FROM t ==> [(SE] with GROUP BY, a subquery is supported only;
        )x");
}

}  // namespace
}  // namespace weir::transforms::sql
