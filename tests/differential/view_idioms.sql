-- Ways to write a view that view_queries.py does not generate. Each seed runs some of them.
SELECT k, count(*), sum(m) FROM a GROUP BY 1 ORDER BY 2 DESC, k LIMIT 2;
SELECT lower(s) AS name, max(n) - min(n) AS spread FROM a GROUP BY name HAVING count(*) > 1;
SELECT upper(a.s) AS name, sum(n) * 2 AS twice FROM a GROUP BY upper(s) ORDER BY sum(n), 1 LIMIT 3;
SELECT id, m::text, count(*) FROM a GROUP BY id;
SELECT a.id, a.m::text, count(b.id) FROM a LEFT JOIN b USING (k) GROUP BY a.id;
SELECT a.*, count(b.id) FROM a LEFT JOIN b ON b.k = a.id GROUP BY a.id;
SELECT a.*, b.s AS other FROM a JOIN b ON b.id = a.k;
SELECT * FROM a WHERE k IN (SELECT k FROM b GROUP BY k HAVING count(*) > 1);
SELECT * FROM a ORDER BY n DESC, id LIMIT 3;
SELECT DISTINCT ON (k) * FROM a ORDER BY k, n DESC, id;
SELECT DISTINCT ON (1) k, s, count(*) FROM a GROUP BY k, s ORDER BY 1, count(*) DESC, s;
SELECT DISTINCT * FROM (SELECT k, ok FROM a) x;
SELECT DISTINCT count(*) FROM a GROUP BY k;
SELECT * FROM (SELECT *, row_number() OVER (PARTITION BY k ORDER BY n, id) r FROM a) x WHERE r <= 2;
SELECT * FROM (SELECT k, s, sum(n), rank() OVER (PARTITION BY k ORDER BY sum(n) DESC) r
    FROM a GROUP BY k, s) x WHERE r BETWEEN 1 AND 2 AND k > 0;
SELECT x.id, b.s FROM (SELECT id, k, rank() OVER (ORDER BY n) r FROM a) x JOIN b ON b.id = x.k
    WHERE r < 3;
SELECT b.id, x.n FROM b LEFT JOIN (SELECT k, n, row_number() OVER (PARTITION BY k ORDER BY id) r
    FROM a) x ON x.k = b.id AND r = 1;
SELECT «id AS _key, ¦»id, a.n, b.s FROM a FULL JOIN b USING (id);
SELECT id, a.n, b.s FROM a RIGHT JOIN b USING (id);
SELECT k, count(*) FROM a FULL JOIN b USING (k) FULL JOIN c USING (k) GROUP BY k;
SELECT a.id, count(c.id) FROM a, b RIGHT JOIN c ON b.id = c.n WHERE a.k = c.k GROUP BY a.id;
SELECT a.k, count(*) FROM a, b, c WHERE a.k = b.id AND b.k = c.k GROUP BY a.k;
SELECT a.id FROM a LEFT JOIN b ON b.id = a.n WHERE b.id IS NULL;
SELECT a.id, x.one, coalesce(total, 0) AS total FROM a
    LEFT JOIN (SELECT k, 1 AS one, sum(n) AS total FROM b GROUP BY k) x ON x.k = a.id;
SELECT «'a' || id AS _key, ¦»id, s FROM a UNION ALL SELECT «'b' || id, ¦»id, NULL FROM b;
SELECT k FROM a UNION SELECT n FROM b UNION SELECT 7 ORDER BY k DESC LIMIT 4;
(SELECT k FROM a ORDER BY id LIMIT 2) UNION (SELECT max(k) FROM b);
SELECT k, count(*) FROM (SELECT * FROM a UNION ALL SELECT * FROM a WHERE ok) x GROUP BY k;
SELECT (SELECT sum(n) FROM a) - (SELECT sum(n) FROM b) AS balance, (SELECT count(*) FROM c) AS n;
SELECT k, round(100.0 * count(*) / (SELECT count(*) FROM a), 2) AS share FROM a GROUP BY k;
SELECT k FROM a GROUP BY k HAVING sum(n) > (SELECT avg(n) FROM b);
SELECT k, count(*) FILTER (WHERE n > (SELECT min(n) FROM b)) FROM a GROUP BY k;
SELECT k, count(*) FROM a GROUP BY k HAVING k IN (SELECT n FROM b);
SELECT count(*) FROM a WHERE EXISTS (SELECT * FROM b WHERE b.k = a.k
    AND NOT EXISTS (SELECT FROM c WHERE c.id = b.n));
WITH x (g, total) AS (SELECT k, sum(n) FROM a GROUP BY k)
    SELECT g, total FROM x WHERE total = (SELECT max(total) FROM x);
SELECT name, count(a.id) FROM (VALUES (0, 'none'), (1, 'one'), (5, 'five')) x (code, name)
    LEFT JOIN a ON a.k = x.code GROUP BY name;
SELECT x.tag, count(DISTINCT id) FROM a, unnest(tags::int[]) x (tag) GROUP BY 1;
SELECT a.id, coalesce(jsonb_agg(jsonb_build_object('id', b.id, 's', b.s) ORDER BY b.id)
    FILTER (WHERE b.id IS NOT NULL), '[]') AS items FROM a LEFT JOIN b ON b.k = a.id GROUP BY a.id;
SELECT a.id, to_jsonb(b) -> 's' AS s FROM a LEFT JOIN b ON b.id = a.n;
SELECT k, array_agg(n::int«¦ ORDER BY id»), string_agg(s, ','«¦ ORDER BY id») FROM a GROUP BY k;
SELECT k, sum(f::real), max(t::timestamp), min(t::timestamptz::time) FROM a GROUP BY k;
SELECT convert_to(s, 'UTF8') AS bytes, ('10.0.0.' || n % 2 * n % 2)::inet AS host, count(*) FROM a
    GROUP BY 1, 2;
SELECT day, count(a.id) FROM generate_series(date '2026-01-31', '2026-03-30', '1 month') day
    LEFT JOIN a ON a.d::date = day::date GROUP BY day;
SELECT count(*), min(x) FROM a, generate_series(t::timestamptz, t::timestamptz - interval '1 hour',
    interval '-25 minutes') x;
-- Postgres has a result, although it runs the same divisions.
WITH u AS (SELECT id, k, 60 / k::int AS per FROM a)
    SELECT u.id, per FROM u JOIN (SELECT DISTINCT k FROM b WHERE k > 0) x ON x.k = u.k;
SELECT id, CASE WHEN k > 0 THEN per END AS per
    FROM (SELECT a.id, a.k, 60 / a.k::int AS per FROM a JOIN b USING (id)) u;
SELECT count(*) FROM a WHERE 60 / k::int > 40 AND k <> 0;
SELECT k, sum(60 / k::int) FROM a GROUP BY k HAVING k <> 0;
SELECT sum(per)
    FROM (SELECT k, 60 / k::int AS per FROM a UNION ALL SELECT k, 1 FROM b) u WHERE k > 0;
SELECT * FROM (SELECT id, k, 60 / k::int AS per,
    rank() OVER (PARTITION BY k ORDER BY 6 / k::int, id) r FROM a) u WHERE r = 1 AND k > 0;
SELECT id FROM a WHERE k > 0 AND n IN (SELECT 2 / b.k::int FROM b WHERE b.k = a.k);
SELECT id, CASE WHEN (SELECT count(*) FROM b WHERE k = 0) = 0
    THEN (SELECT sum(60 / k::int) FROM b) END AS per FROM a;
-- A function in the select list.
SELECT DISTINCT ON (k) k, generate_series(1, id::int % 3) AS i FROM a ORDER BY k, id;
SELECT k, unnest(array_agg(id::int)) AS id, count(*) FROM a GROUP BY k;
SELECT id, generate_series(0, k::int) AS i, count(*) FROM a GROUP BY id;
SELECT generate_series(0, k::int) AS i, count(*) FROM a GROUP BY i ORDER BY 2 DESC, 1 LIMIT 2;
