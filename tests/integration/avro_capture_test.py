"""Goal: a captured table has one Avro schema until it is altered, and a refused schema loses
nothing. Method: a private Postgres; Confluent's deserializer reads the topics. postgres_golden_test
compares schemas and column types with Debezium's."""
import decimal
import json
import os

import confluent_kafka

from avro_capture import AvroCapture
from node import read_text, wait_for
from pipeline_process import weir
from postgres_capture import component
from postgres_server import Postgres, needs_postgres
from workers import run_scenarios

TOPIC = "pg.public.t"
SUBJECT = TOPIC + "-value"


def capture_of(database, setup, more="", **options):
    server.sql(f"create database {database}")
    server.sql(setup, database)
    return AvroCapture({"dsn": server.dsn(database), "slot.name": database,
                        "snapshot.repair": False, **options}, more)


def await_refusal(capture):
    wait_for(lambda: f"/config/{SUBJECT}" in capture.page("/health"), 60, "/health has the remedy")


def accept_any_schema(capture):
    capture.registry.ok("PUT", f"/config/{SUBJECT}", {"compatibility": "NONE"})


def pause(capture):
    capture.ask("PUT", "/connectors/pg/pause")
    wait_for(lambda: capture.state() == "PAUSED", 60, "the source is paused")


def one_schema():
    setup = """
        create table t(id int primary key, name text not null, state text not null default 'open',
            price numeric(6,2) not null, total numeric not null, tags int[] not null, grid int[],
            at point not null, data bytea not null, day date not null, ratio real not null);
        insert into t values (1, 'a', 'paid', 1.5, 2, '{1}', '{1}', '(1,2)', 'x', '2020-01-01', 1);
        create table "2nd table"("the id" int primary key, "a.b" text, "1st" text);
        insert into "2nd table" values (1, 'x', 'y')"""
    options = {"skipped.operations": "none", "heartbeat.interval.ms": 100}
    sink = component("sink", "out", {"from": [TOPIC], "path": "{directory}/out.jsonl"}, "file")
    with capture_of("shapes", setup, sink, **options) as capture, capture.reader() as reader:
        capture.wait_streaming(server, "shapes")
        server.sql("update t set price = 'NaN', grid = '{{1},{2}}'; delete from t; truncate t",
                   "shapes")
        read, update, delete, tombstone, truncate = reader.await_values(TOPIC, 5)
        assert read["after"]["price"] == decimal.Decimal("1.50"), read
        assert update["after"] == {**read["after"], "price": 0, "grid": None}, update
        assert delete["before"] == {
            "id": 1, "name": "", "state": "open", "price": 0, "total": {"scale": 0, "value": b"\0"},
            "tags": [], "grid": None, "at": {"x": 0, "y": 0, "wkb": None, "srid": None},
            "data": b"", "day": 0, "ratio": 0}, delete
        assert dict(reader.of(TOPIC)[2].headers())["__weir.types"].endswith(b";f(11)01111101111")
        done = weir("sql", "--csv", "--file", capture.file,
                    f"SELECT count(price) FROM {TOPIC} WHERE name = 'a'")
        assert done.stdout.split() == ["count", "1"], done  # the fill value for NaN is no price
        assert tombstone is None and truncate["op"] == "t"
        assert reader.keys(TOPIC) == [{"id": 1}] * 4 + [None]
        assert capture.registry.versions(SUBJECT) == [1]
        wait_for(lambda: all(f"column {name}:" in capture.log() for name in ("price", "grid")), 60,
                 "the lost values are logged")
        row = reader.await_values("pg.public.2nd_table", 1)[0]["after"]
        assert row == {"the_id": 1, "a_b": "x", "_1st": "y"}, row
        assert "the id to the_id, a.b to a_b" in capture.log()
        assert reader.await_values("__debezium-heartbeat.pg", 1)[0]["ts_ms"] > 0
        path = capture.path("out.jsonl")
        wait_for(lambda: os.path.exists(path) and read_text(path).count("\n") >= 3, 60, "the file")
        update, delete = map(json.loads, read_text(path).splitlines()[1:3])
        assert update["after"]["price"] is None and delete["before"]["name"] is None
        server.sql('create table twins(id int primary key, "a-b" int, "a+b" int)', "shapes")
        done = weir("check", "--connect", capture.file)
        assert done.returncode == 2 and "have the same name in Avro" in done.stdout, done


def flat_rows_after_transforms():
    setup = """create table t(id int primary key, name text not null, grid int[]);
               insert into t values (1, 'a', null), (2, 'b', '{{1},{2}}')"""
    steps = [{"type": "RegexRouter", "regex": ".*", "replacement": "rows"},
             {"type": "ReplaceField$Value", "renames": "name:title"}]
    with capture_of("flat", setup, format="flat", smt=steps, dlq="bad") as capture, \
            capture.reader() as reader:
        capture.wait_streaming(server, "flat")
        server.sql("delete from t where id = 1", "flat")
        rows = [(each["title"], each["__deleted"]) for each in reader.await_values("rows", 3)[:2]]
        assert rows == [("a", "false"), (None, "true")], rows
        assert capture.registry.versions("rows-value") == [1]
        reader.until(lambda: reader.of("bad"), 60, "the nested array is a dead letter")


def unchanged_toast(form="debezium"):
    """An array of decimals has no placeholder, but the copy must keep it."""
    name, copy = f"toast_{form}", f"copy_{form}"
    table = "create table t(id int primary key, n int, a numeric(8,2)[] not null, b numeric(8,2)[])"
    setup = f"""{table}; alter table t alter a set storage external, alter b set storage external;
        insert into t select 1, 1, array_agg(n), array_agg(n) from generate_series(1, 3000) n;
        alter table t add "e-mail" text"""
    server.sql(f"create database {copy}")
    server.sql(table, copy)
    sink = component("sink", "copy", {"dsn": server.dsn(copy), "from": [TOPIC], "table": "t",
                                      "insert.mode": "upsert", "primary.key.mode": "record_key",
                                      "field.exclude.list": ["e-mail"]})
    with capture_of(name, setup, sink, format=form):
        wait_for(lambda: server.sql("select 1 from t", copy), 60, "the row is copied")
        server.sql("update t set n = 2", name)
        query = "select cardinality(a), cardinality(b) from t where n = 2"
        assert wait_for(lambda: server.sql(query, copy), 60, "the update") == [(3000, 3000)]
        assert "e_mail" not in server.value("select to_json(t)::text from t", copy)


def unchanged_toast_in_flat_rows():
    unchanged_toast("flat")


def altered_table():
    setup = "create table t(id serial primary key, n int not null); insert into t values (1, 1)"
    with capture_of("altered", setup, dlq="bad") as capture, capture.reader() as reader:
        capture.wait_streaming(server, "altered")
        server.sql("alter table t add note text; insert into t values (2, 2, 'x')", "altered")
        assert reader.await_values(TOPIC, 2)[1]["after"]["note"] == "x"
        capture.stop()
        assert f"{TOPIC}-key" not in "".join(warnings(capture))
        # Row 3 is read when the catalog already has the wider types.
        server.sql("""insert into t values (3, 3);
                      alter table t alter id type bigint, alter n type bigint;
                      insert into t values (4, 4)""", "altered")
        capture.start()
        reader.await_values(TOPIC, 4)
        assert capture.registry.versions(SUBJECT) == [1, 2, 3]
        assert sum(f"{TOPIC}-key" in line for line in warnings(capture)) == 1
        server.sql("""insert into t values (5, 5); alter table t alter n type text;
                      insert into t values (6, 'six')""", "altered")
        for end in (capture.kill, capture.stop):
            await_refusal(capture)
            end()
            capture.start()
        await_refusal(capture)
        accept_any_schema(capture)
        server.sql("insert into t values (7, 'end')", "altered")
        values = [each["after"]["n"] for each in reader.await_values(TOPIC, 7)]
        assert values == [1, 2, 3, 4, 5, "six", "end"], values
        assert not reader.of("bad")
        wait_for(lambda: SUBJECT not in capture.page("/health"), 60, "the problem has ended")


def warnings(capture):
    return [line for line in capture.log().splitlines() if " W " in line]


def refusal_within_a_transaction(database="unfinished", hasten=pause):
    """The open Kafka transaction must not block another producer's records."""
    setup = "create table t(id int primary key, n int); create table other(id int primary key)"
    with capture_of(database, setup, **{"max.batch.size": 10}) as capture, \
            capture.reader() as reader:
        capture.wait_streaming(server, database)
        server.sql("""insert into other values (1); insert into t select generate_series(1, 100);
                      alter table t alter n type text; insert into t values (101)""", database)
        await_refusal(capture)
        with capture.reader(isolation_level="read_uncommitted") as uncommitted:
            uncommitted.await_values("pg.public.other", 1)
        producer = confluent_kafka.Producer({"bootstrap.servers": capture.address, "log_level": 0})
        producer.produce("pg.public.other", key="k", value="foreign")
        producer.flush()
        hasten(capture)
        reader.until(lambda: reader.of("pg.public.other"), 60, "the transaction is aborted")
        assert reader.of("pg.public.other")[0].value() == b"foreign" and not reader.of(TOPIC)
        accept_any_schema(capture)
        capture.ask("PUT", "/connectors/pg/resume")
        server.sql("insert into t values (102)", database)
        assert [each["after"]["id"] for each in reader.await_values(TOPIC, 102)] == [*range(1, 103)]


def long_refusal_within_a_transaction():
    refusal_within_a_transaction("overdue", hasten=lambda capture: None)


needs_postgres()
with Postgres() as server:
    run_scenarios([one_schema, flat_rows_after_transforms, unchanged_toast, altered_table,
                   refusal_within_a_transaction],
                  full=[unchanged_toast_in_flat_rows, long_refusal_within_a_transaction])
