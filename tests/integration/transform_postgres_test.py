"""Goal: a transform over a captured table is a view of it, with the table's types and without its
hidden columns and rows. Method: seeded changes and DDL in a real Postgres; the output, compacted by
key, must equal the same query there. For each converter and format of the source."""
import decimal
import json
import random

from node import wait_for
from pipeline_process import Pipeline, weir
from postgres_server import Postgres
from reading import read_to_end

TABLE = """
CREATE TABLE orders (id int PRIMARY KEY, status text, card text DEFAULT 'hidden',
  amount numeric(30, 2), rate numeric DEFAULT -1.250, day date DEFAULT '2024-02-29',
  at timestamp DEFAULT '2024-03-01 10:00:00.123456', seen timestamptz DEFAULT now(),
  opens time(3) DEFAULT '08:30', wait interval DEFAULT '1 day 2 hours', ok bool DEFAULT true,
  doc jsonb DEFAULT '{"a": {"b": 1}}', tags text[] DEFAULT '{x,NULL}', raw bytea DEFAULT 'ab',
  ref uuid DEFAULT gen_random_uuid(), share float8 DEFAULT 0.1);
INSERT INTO orders (id, status, amount, day, at)
  VALUES (0, 'paid', 123456789012345678901234.56, 'infinity', '-infinity');
"""
COLUMNS = ("id, status, amount, amount * 2 AS twice, id / 2 AS half, rate, day, at, seen, opens, "
           "wait, ok, doc->'a' AS a, tags, raw, ref, share, at + wait > day AS later")
CONDITION = "status <> 'hidden' AND amount > 10"
SOURCES = {"plain": "", "schema": 'converter = "json_schema"', "flat": 'format = "flat"'}


def body(server):
    out = ""
    for name, option in SOURCES.items():
        out += f"""
[source.{name}]
type = "postgres"
dsn = "{server.dsn()}"
tables = ["public.orders"]
topic = "{name}.{{table}}"
{option}
[transform.{name}_rows]
sql = "SELECT {COLUMNS} FROM {name}.orders WHERE {CONDITION}"
to = "{name}.rows"
"""
        if name != "flat":
            out += f"""
[transform.{name}_events]
sql = "SELECT id, status, amount AS total, id + 1 AS n FROM {name}.orders WHERE {CONDITION}"
to = "{name}.events"
format = "debezium"
[transform.{name}_again]
sql = "SELECT * FROM {name}.events"
to = "{name}.again"
"""
    return out


def change(server, chance):
    for _ in range(150):
        row = chance.randint(1, 25)
        status = chance.choice(["'paid'", "'open'", "'hidden'", "NULL"])
        amount = chance.randint(-1000, 9000) / 100
        upsert = (f"INSERT INTO orders (id, status, amount) VALUES ({row}, {status}, {amount}) "
                  f"ON CONFLICT (id) DO UPDATE SET status = {status}, amount = {amount}")
        server.sql(chance.choice([upsert] * 4 + [
            f"DELETE FROM orders WHERE id = {row}",
            f"UPDATE orders SET id = (SELECT max(id) + 100 FROM orders) WHERE id = {row}"]))


def exact(text):
    return json.loads(text, parse_float=decimal.Decimal)


def compare(server, pipeline, topic, columns):
    expected = exact(server.value(f"SELECT jsonb_agg(v ORDER BY id)::text "
                                  f"FROM (SELECT {columns} FROM orders WHERE {CONDITION}) v"))
    found = []

    def is_equal():
        latest = {each.key(): each.value() for each in
                  read_to_end(pipeline.address, topic, 1, fetch_wait_max_ms=10)}
        found[:] = sorted((exact(each) for each in latest.values() if each), key=lambda r: r["id"])
        return found == expected

    try:
        wait_for(is_equal, 30, f"{topic} equals the query")
    except AssertionError:
        print([each for each in found if each not in expected][:2],
              [each for each in expected if each not in found][:2], sep="\n")
        raise


def main():
    chance = random.Random(1)
    with Postgres() as server:
        server.sql(TABLE)
        with Pipeline(body(server)) as pipeline:
            wait_for(lambda: pipeline.metric("kafka_connect_sink_task_sink_record_send_total") >= 7,
                     60, "the snapshot has passed all transforms")
            for statement in ("ALTER COLUMN amount TYPE numeric(31, 3)", "REPLICA IDENTITY FULL",
                              "ADD COLUMN more int"):
                change(server, chance)
                server.sql("ALTER TABLE orders " + statement)
            change(server, chance)
            for name in SOURCES:
                compare(server, pipeline, f"{name}.rows", COLUMNS)
            for name in "plain", "schema":
                compare(server, pipeline, f"{name}.again",
                        "id, status, amount AS total, id + 1 AS n")
                for each in read_to_end(pipeline.address, f"{name}.events", 1):
                    assert b"hidden" not in (each.value() or b""), each.value()
            done = weir("sql", "SELECT amount, day, more FROM plain.orders LIMIT 1", "--csv",
                        "--file", pipeline.file)
            assert done.stdout == "amount,day,more\n123456789012345678901234.56,infinity,\n", done
            pipeline.write(body(server).replace("amount * 2", "amuont * 2", 1))
            done = weir("check", pipeline.file)
            assert done.returncode == 2 and 'did you mean "amount"?' in done.stdout, done
            pipeline.stop()


main()
