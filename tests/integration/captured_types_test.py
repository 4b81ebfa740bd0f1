"""Goal: a view over columns of every kind has the rows that Postgres returns, in each mode of the
source, in the snapshot and in the stream, and also through a second view; what differs is named in
the log. Method: conditions and expressions over a real table, compared with the server's."""
import decimal
import json

from node import wait_for
from pipeline_process import Pipeline, weir
from postgres_server import Postgres
from reading import read_to_end

TABLE = """
CREATE EXTENSION citext;
CREATE TYPE rank AS ENUM ('low', 'normal', 'high');
CREATE DOMAIN sku AS char(4);
CREATE TABLE t (id int PRIMARY KEY, code char(5), sku sku, codes char(3)[], priority rank,
  ranks rank[], email citext, ip inet, net cidr, ips inet[], price numeric(10, 2),
  prices numeric(6, 1)[], fee money, due date, days date[], opens time(3), at timestamp(3),
  term interval, raw bytea, name text COLLATE "en-x-icu", span int4range, body text);
"""
ROWS = """INSERT INTO t VALUES
  ({0} + 1, 'AB', 'x', '{{a,NULL}}', 'low', '{{high}}', 'Ann@X.org', '10.0.0.9', '10.0.0.0/8',
   '{{::1}}', 9.5, '{{1,2.5}}', 3, '2026-01-31', '{{2026-01-01}}', '08:30:00.5', '2026-02-01 10:00',
   '1 month', '\\x00fffe', 'a', '[1,5)', 'short'),
  ({0} + 2, 'ABCDE', 'y ', '{{}}', 'high', '{{low,normal}}', 'bob@x.org', '10.0.0.10/24', '::/0',
   NULL, 100, '{{}}', -20.25, '0044-03-15 BC', '{{infinity}}', '24:00', 'infinity',
   '-1 year 2 days -3.5 seconds', '', 'B', 'empty', NULL)"""
COLUMNS = """id, code, code = 'AB' AS c1, code || length(code) AS c2, code LIKE '%B' AS c3,
  sku IN ('x', 'y') AS c4, 'a' = ANY (codes) AS c5, priority, priority >= 'normal' AS e1,
  priority < ALL (ranks) AS e2, greatest(priority, 'normal') AS e3, email = 'ann@x.ORG' AS i1,
  email LIKE 'BOB%' AS i2, ip, net, ips, ip < '10.0.0.10' AS n1, ip << net AS n2, price,
  price > 20 AS p1, price * 3 AS p2, prices, fee::numeric AS m1, due, due + 1 AS d1, days, opens,
  at, term, date '2026-02-01' + term AS t1, raw, length(raw) AS b1"""
MODES = {
    "precise": {"binary.handling.mode": "bytes"},
    "texts": {"decimal.handling.mode": "string", "time.precision.mode": "isostring",
              "binary.handling.mode": "hex", "format": "flat"},
    "doubles": {"decimal.handling.mode": "double", "time.precision.mode": "connect",
                "binary.handling.mode": "base64-url-safe", "converter": "json_schema"},
    "nanos": {"time.precision.mode": "nanoseconds", "binary.handling.mode": "base64",
              "toast": "omit"},
}


def body(server):
    out = ""
    for name, options in MODES.items():
        lines = "\n".join(f'"{key}" = "{value}"' for key, value in options.items())
        out += f"""
[source.{name}]
type = "postgres"
dsn = "{server.dsn()}"
topic = "{name}.t"
"interval.handling.mode" = "string"
{lines}
[transform.{name}_first]
sql = '''SELECT {COLUMNS} FROM {name}.t; INSERT INTO "{name}.copy" SELECT * FROM {name}.t'''
to = "{name}.direct"
[transform.{name}_second]
sql = '''SELECT {COLUMNS} FROM {name}.copy WHERE price < 1000'''
to = "{name}.chained"
"""
    return out + """
[transform.differs]
sql = "SELECT name < 'B' AS a, span > '[10,11)' AS b, fee / 7 AS c FROM precise.t"
to = "differs"
[transform.large]
sql = "SELECT id FROM nanos.t u WHERE to_jsonb(u) ->> 'body' <> ''"
to = "large"
dlq = "unknown"
"""


def exact(text):
    # As text, so that 9.5 differs from 9.50.
    return json.loads(text, parse_float=lambda number: str(decimal.Decimal(number)))


def compare(server, pipeline, topic, condition):
    expected = exact(server.value(f"SELECT jsonb_agg(v ORDER BY id)::text "
                                  f"FROM (SELECT {COLUMNS} FROM t WHERE {condition}) v"))
    found = []

    def is_equal():
        latest = {each.key(): each.value() for each in
                  read_to_end(pipeline.address, topic, 1, fetch_wait_max_ms=10)}
        found[:] = sorted((exact(each) for each in latest.values() if each), key=lambda r: r["id"])
        return found == expected

    try:
        wait_for(is_equal, 30, f"{topic} equals the query")
    except AssertionError:
        print(found, expected, sep="\n")
        raise


def main():
    with Postgres() as server:
        server.sql(TABLE + ROWS.format(0))
        with Pipeline(body(server)) as pipeline:
            sent = "kafka_connect_sink_task_sink_record_send_total"
            wait_for(lambda: pipeline.metric(sent) >= 27, 60, "the snapshot is transformed")
            for statement in (
                    ROWS.format(10), ROWS.format(20), "DELETE FROM t WHERE id = 21",
                    "UPDATE t SET body = (SELECT string_agg(md5(n::text), '') "
                    "FROM generate_series(1, 400) n) WHERE id = 22",
                    "UPDATE t SET price = 5000 WHERE id = 22"):
                server.sql(statement)
            for name in MODES:
                compare(server, pipeline, f"{name}.direct", "true")
                compare(server, pipeline, f"{name}.chained", "price < 1000")
            wait_for(lambda: read_to_end(pipeline.address, "unknown", 1), 30, "a dead letter")
            done = weir("sql", "SELECT priority, count(DISTINCT upper(email)) AS n, max(ip) FROM "
                        "precise.t WHERE _op <> 'd' GROUP BY 1 ORDER BY 1", "--csv",
                        "--file", pipeline.file)
            assert done.stdout == "priority,n,max\nlow,1,10.0.0.9\nhigh,1,10.0.0.10/24\n", done
            done = weir("check", pipeline.file)
            for name in "name", "span", "fee":
                assert f'column "{name}"' in done.stdout + done.stderr, done
            pipeline.stop()


main()
