"""Goal: sinks, transforms, views and verbs give the same results from Avro as from JSON, and what a
transform writes as Avro means the same as its JSON. Method: two sources capture the same tables,
with columns of every type, and every reader runs on both."""
import datetime
import decimal
import json
import struct

import confluent_kafka
from confluent_kafka.admin import AdminClient, NewTopic

from avro_capture import AVRO, AvroReader
from connector_data import produce
from http_stub import BulkIndex, Stub
from node import read_text, wait_for
from pipeline_process import weir
from postgres_capture import component
from postgres_server import Postgres, needs_postgres
from schema_registry import RegistryWorker, framed
from sync_values import COMMON, OWN_TYPES, TYPED, Samples
from workers import run_scenarios

SAMPLES = Samples("t", COMMON, TYPED)
SAMPLES.names = {kind: f"c{at}" for at, kind in enumerate(SAMPLES.values)}
TABLES = SAMPLES.create() + """create table o(id int primary key, day date not null, n int not null,
    price numeric(6, 2) not null); create table k(id bytea primary key, n int not null);"""
ROWS = SAMPLES.insert(0) + """insert into k values ('\\x00ff', 1), ('\\x01', 2);
    insert into o values (1, '2026-01-01', 1, 1.5), (2, '2026-01-02', 2, 2)"""
CHANGES = SAMPLES.insert(8) + SAMPLES.update(3, "id = 1") + """delete from t where id = 2;
    update o set n = 5 where id = 1; delete from o where id = 2; delete from k where n = 2;
    insert into o values (3, '2026-01-01', 3, 3)"""
# The SQL, further options, and the number of records after the changes.
TRANSFORMS = {
    "rows": ("SELECT * FROM {0}.t", {}, 18),
    "events": ("SELECT * FROM {0}.t", {"format": "debezium"}, 19),
    "log": ("SELECT _op AS op, _key AS k, _before.n AS was, * FROM {0}.o", {}, 5),
    "days": ("SELECT day, sum(n) AS n, sum(price)::numeric(9, 3) AS total FROM {0}.o GROUP BY day",
             {}, 4),
}
UNWRAP = [{"type": "ExtractNewRecordState", "delete.tombstone.handling.mode": "tombstone"}]


def readers(side, options, database, index):
    out = component("source", side, {"dsn": server.dsn(database), "topic": side + ".{table}",
                                     "slot.name": database + side, **options})
    for name, (sql, more, _) in TRANSFORMS.items():
        for form, converters in (("json", {}), ("avro", AVRO)):
            topic = f"{side}_{name}_{form}"
            out += component("transform", topic,
                             {"sql": sql.format(side), "to": topic, **more, **converters}, None)
    target = {"dsn": server.dsn(database + "_copy"), "schema.evolution": "basic"}
    for name, more in (("copy", {"from": [side + ".*"], "table": side + ".{table}"}),
                       ("flat", {"from": [side + ".t"], "table": side + ".flat", "smt": UNWRAP,
                                 "primary.key.mode": "record_key"}),
                       ("days", {"from": [side + "_days_avro"], "table": side + ".days"})):
        server.sql(f"create schema if not exists {side}", database + "_copy")
        out += component("sink", f"{side}_{name}", {**target, **more})
    for form in ("json", "raw"):
        out += component("sink", f"{side}_{form}", {
            "from": [side + ".k"], "format": form, "path": f"{{directory}}/{side}.{form}"}, "file")
    return out + component("sink", side + "_search", {
        "from": [side + ".k"], "url": index.url, "id": "key", "smt": UNWRAP, "batch.every": "10ms",
        "tombstone": "delete"}, "elasticsearch")


def query(worker, sql):
    done = weir("sql", sql, "--json", "--file", worker.file)
    assert done.returncode == 0, done.stderr
    return [json.loads(each, parse_float=str) for each in done.stdout.splitlines()]


def change(text):
    value = json.loads(text or "null")
    is_event = "source" in (value or {})
    return [value[each] for each in ("op", "before", "after")] if is_event else value


def compare_transforms(worker, reader):
    for name, (_, _, count) in TRANSFORMS.items():
        topics = [f"{side}_{name}_{form}" for form in ("json", "avro") for side in "ja"]
        reader.until(lambda t=topics, n=count: all(len(reader.of(each)) >= n for each in t),
                     60, name)
        plain = [[(each.key(), change(each.value())) for each in reader.of(topic)]
                 for topic in topics[:2]]
        assert plain[0] == plain[1], plain
        wanted = query(worker, f"SELECT _op, * FROM {topics[0]}")
        for topic in topics[2:]:
            found = query(worker, f"SELECT _op, * FROM {topic}")
            assert found == wanted, (topic, found, wanted)
            assert len(reader.values(topic)) == len(reader.keys(topic)) == count
            assert worker.registry.versions(topic + "-value") == [1], topic
            assert worker.registry.versions(topic + "-key") == [1], topic
    day = datetime.date(2026, 1, 1)
    assert reader.keys("a_days_avro")[-1] == {"day": day}
    assert reader.values("a_days_avro")[-2:] == [
        None, {"day": day, "n": 8, "total": decimal.Decimal("4.5")}]
    keys = [{each.key() for each in reader.of(topic)} for topic in ("a_log_avro", "a.o")]
    assert keys[0] <= keys[1], "an inherited key keeps its bytes"


def compare_sinks(worker, database, indexes):
    def rows(table):
        if not server.value(f"select to_regclass('{table}')", database + "_copy"):
            return []
        return server.sql(f"select r::text from {table} r order by 1", database + "_copy")

    def lines(name):
        try:
            return [change(each) for each in read_text(f"{worker.files}/{name}").splitlines()]
        except (OSError, ValueError):
            return []

    for table, count in (("t", 15), ("flat", 15), ("k", 1), ("days", 1)):
        wait_for(lambda t=table, n=count: len(rows("j." + t)) == n and
                 rows("a." + t) == rows("j." + t), 60, f"equal copies of {table}")
    assert rows("a.k") == [('("\\\\x00ff",1)',)] and rows("a.days") == [("(2026-01-01,8,4.500)",)]
    for form in ("json", "raw"):
        wait_for(lambda f=form: len(lines("j." + f)) >= 3 and lines("a." + f) == lines("j." + f),
                 60, f"equal {form} files")
    wait_for(lambda: len(indexes[0].documents) == 1 and
             indexes[0].documents == indexes[1].documents, 60, "equal search indexes")


def compare_verbs(worker):
    for sql in ("SELECT _op, _key, _before, _value::jsonb -> 'after' AS v, * FROM {0}.t",
                "SELECT o.id, o.price, t.c7 FROM {0}.o o JOIN {0}.t t USING (id) ORDER BY 1"):
        assert query(worker, sql.format("a")) == query(worker, sql.format("j")) != []
    done = weir("verify", "a_copy", "--file", worker.file)
    assert "public.o: 2 rows, 0 differences" in done.stdout, done
    typo = component("transform", "typo", {"sql": "SELECT prize FROM a.o", "to": "x"}, None)
    worker.write(typo)
    assert "price" in weir("check", worker.file).stdout


def compare(database, modes):
    for each in (database, database + "_copy"):
        server.sql(f"create database {each}")
        server.sql(OWN_TYPES, each)
    server.sql(TABLES + ROWS, database)
    indexes = [BulkIndex(lambda _id, _document: None) for _ in "ja"]
    stubs = [Stub(each.answer).start() for each in indexes]
    body = readers("j", modes, database, stubs[0]) + readers("a", modes | AVRO, database, stubs[1])
    with RegistryWorker(body) as worker, AvroReader(worker.address, worker.registry) as reader:
        views = [f"{side}_days_{form}" for side in "ja" for form in ("json", "avro")]
        reader.until(lambda: all(len(reader.of(each)) == 2 for each in views), 60, "the snapshots")
        server.sql(CHANGES, database)
        compare_transforms(worker, reader)
        compare_sinks(worker, database, indexes)
        compare_verbs(worker)


def unusual_rows():
    server.sql("""create table u(at timestamp(3) primary key, "a b" text, doc jsonb, raw bytea);
        alter table u alter doc set storage external, alter raw set storage external;
        insert into u values ('2026-01-02 03:04:05.6', '1', to_jsonb(repeat('x', 9000)),
                              repeat('y', 9000)::bytea); create schema copy;
        create table v(id int primary key, f real default 'NaN', g real not null default 'inf');
        insert into v values (1)""")
    body = component("source", "pg", {
        "dsn": server.dsn(), "topic": "{table}", "tables": ["public.*"],
        "toast": "placeholder", "skipped.operations": "none", **AVRO})
    for name, sql, more in (
            ("events", "SELECT * FROM u", {"format": "debezium"}),
            ("mixed", "SELECT * FROM u", {"format": "debezium", "key_converter": "auto"}),
            ("1-n", 'SELECT a_b::numeric AS "a n", at AS _key FROM u', {}),
            ("total", "SELECT sum(a_b::numeric) AS n FROM u", {})):
        body += component("transform", name,
                          {"sql": sql, "to": name, "dlq": "bad", **AVRO, **more}, None)
    body += component("sink", "copy", {"dsn": server.dsn(), "from": ["events", "mixed"],
                                       "table": "copy.{topic}", "schema.evolution": "basic"})
    with RegistryWorker(body) as worker, AvroReader(worker.address, worker.registry) as reader:
        assert reader.await_values("v", 1)[0]["after"]["g"] == float("inf")
        one = {"scale": 0, "value": b"\1"}
        assert reader.await_values("total", 1) == [{"n": one}] and reader.keys("total") == ["{}"]
        assert reader.await_values("1-n", 1) == [{"a_n": one}]
        tap = weir("tap", "total", "--from-beginning", "--to-end", "--file", worker.file)
        assert tap.stdout.endswith('{"n":1}\n'), tap
        server.sql("""update u set "a b" = 'NaN'""")
        reader.until(lambda: len(reader.of("bad")) == 2, 60, "NaN is a bad record")
        assert reader.await_values("total", 2)[1] is None
        for table in ("copy.events", "copy.mixed"):
            wait_for(lambda t=table: server.value(f"select to_regclass('{t}')") and
                     server.sql(f"select r::text from {t} r") ==
                     server.sql("select u::text from u"), 60, f"{table} keeps large values")
        server.sql("truncate u")
        assert [each["op"] for each in reader.await_values("events", 3)] == list("rut")
        assert worker.registry.versions("events-value") == [1]


def a_sink_meets_newer_schemas():
    fields = [{"name": "id", "type": "int"}, {"name": "land", "type": "string", "default": "US"}]
    sink = component("sink", "people", {"dsn": server.dsn(), "from": ["people"]})
    with RegistryWorker(sink) as worker:
        producer = confluent_kafka.Producer({"bootstrap.servers": worker.address, "log_level": 0})
        for count, value in ((1, b"\2"), (2, b"\4\4DE")):
            schema = {"type": "record", "name": "P", "fields": fields[:count]}
            producer.produce("people",
                             framed(worker.registry.register("people-value", schema), value))
            assert producer.flush(60) == 0
            wait_for(lambda wanted=count: server.value("select to_regclass('people')") and
                     len(server.sql("table people")) == wanted, 60, "the row arrives")
        assert server.sql("select land from people order by id") == [("US",), ("DE",)]
        for kind, value in (("float", b"\0" * 4), ("double", b"\0" * 8)):
            schema["fields"] = [*fields, {"name": "x", "type": kind, "default": 0}]
            producer.produce("people", framed(worker.registry.register("people-value", schema),
                                              b"\6\0" + value))
            assert producer.flush(60) == 0
            wait_for(lambda: len(server.sql("table people")) > 2, 60, "the row arrives")
        worker.await_problem("which rounds")


def await_count(table, count):
    wait_for(lambda: server.value(f"select to_regclass('{table}')") and
             server.value(f"select count(*) from {table}") == count, 60, f"{count} rows in {table}")


def logical(kind, name, **more):
    return {"type": kind, "logicalType": name, **more}


MONEY = logical("bytes", "decimal", precision=9, scale=2)
DEFAULTS = [
    (MONEY, "d"), (logical("int", "date"), -719_162), (logical("long", "time-micros"), 1_000_001),
    (logical("long", "timestamp-millis"), -1), (logical("long", "local-timestamp-micros"), 7),
    (logical("string", "uuid"), "00000000-0000-0000-0000-000000000001"), ("bytes", "a\u00ff"),
    ({"type": "array", "items": "string"}, ['a"\\', "NULL"]),
    ({"type": "array", "items": "int"}, []), ({"type": "map", "values": "bytes"}, {"k": "v"}),
    ({"type": "record", "name": "N", "fields": [
        {"name": "m", "type": MONEY}, {"name": "t", "type": logical("long", "timestamp-millis")}]},
     {"m": "d", "t": 5}),
    ({"type": "array", "items": "N"}, []), (["int", "string", "null"], "x"),
    (logical("long", "timestamp-nanos"), 1999),
    ({"type": "record", "name": "Link", "fields": [
        {"name": "a", "type": "int", "default": 7},
        {"name": "next", "type": ["null", "Link"], "default": None}]}, {"next": {"a": 8}}),
]


def stored_rows_get_every_kind_of_default():
    """The late readers are the referees: they first see the old record with the new version."""
    def readers_of(when):
        view = {"sql": "SELECT a.* FROM kinds a JOIN kinds b USING (id)", "to": when}
        return (component("sink", when, {"dsn": server.dsn(), "from": ["kinds"], "table": when}) +
                component("transform", when + "_view", view, None))

    def await_rows(when, count):
        await_count(when, count)
        reader.until(lambda: len({each.key() for each in reader.of(when)}) == count, 60, when)

    def results(when):
        return {each.key(): each.value() for each in reader.of(when)}

    def produce(number, schema):
        producer.produce("kinds", framed(schema, bytes([2 * number])), json.dumps({"id": number}))
        assert producer.flush(60) == 0

    fields = [{"name": "id", "type": "int"}]
    added = [{"name": f"c{at}", "type": kind, "default": value}
             for at, (kind, value) in enumerate(DEFAULTS)]
    with RegistryWorker() as worker, AvroReader(worker.address, worker.registry) as reader:
        admin = AdminClient({"bootstrap.servers": worker.address})
        topic = NewTopic("kinds", 1, config={"cleanup.policy": "compact"})
        admin.create_topics([topic])["kinds"].result(60)
        producer = confluent_kafka.Producer({"bootstrap.servers": worker.address, "log_level": 0})
        schema = {"type": "record", "name": "K", "fields": fields}
        produce(1, worker.registry.register("kinds-value", schema))
        worker.reload_with(readers_of("live"))
        await_rows("live", 1)
        again = worker.registry.register("kinds-value", schema | {"doc": "again"})
        worker.registry.register("kinds-value", schema | {"fields": fields + added})
        # A reader looks the newest version up when it meets another schema.
        produce(2, again)
        await_rows("live", 2)
        worker.reload_with(readers_of("live") + readers_of("late"))
        await_rows("late", 2)
        rows = [server.sql(f"select t::text from {each} t order by 1") for each in ("live", "late")]
        assert rows[0] == rows[1] and ",," not in rows[0][0][0], rows
        assert results("live") == results("late"), (results("live"), results("late"))


def promotions_keep_values_or_are_a_problem():
    sink = component("sink", "parts", {"dsn": server.dsn(), "from": ["parts"],
                                       "schema.evolution": "full"})
    third = b"\2" + struct.pack("<d", 1 / 3) + b"\0"
    with RegistryWorker(sink) as worker:
        producer = confluent_kafka.Producer({"bootstrap.servers": worker.address, "log_level": 0})
        for count, (text, item, sizes) in enumerate((("bytes", "float", b"\0"),
                                                     ("string", "double", third)), 1):
            schema = {"type": "record", "name": "P", "fields": [
                {"name": "name", "type": text},
                {"name": "sizes", "type": {"type": "array", "items": item}}]}
            producer.produce("parts", framed(worker.registry.register("parts-value", schema),
                                             b"\6abc" + sizes))
            assert producer.flush(60) == 0
            wait_for(lambda wanted=count: server.value("select to_regclass('parts')") and
                     len(server.sql("table parts")) == wanted, 60, "the row arrives")
        assert server.value("select max(sizes[1]) from parts") == 1 / 3
        worker.await_problem("column name of table public.parts has the type bytea")


def type_changes_are_followed_or_are_a_problem():
    half = struct.pack("<d", 0.5)
    # The versions' types and values, and the new value if the sink can follow.
    changes = {"promoted": ([("long", b"\2"), ("double", half)], 0.5),
               "rounded": ([("double", half), ("long", b"\2")], None),
               "parsed": ([("int", b"\2"), ("string", b"\00407")], None),
               "encoded": ([("string", b"\2a"), ("bytes", b"\2b")], None),
               "decoded": ([("bytes", b"\2a"), ("string", b"\2b")], None),
               "items": ([({"type": "array", "items": each}, b"\2\2a\0")
                          for each in ("bytes", "string")], None),
               "octets": ([({"type": "array", "items": each}, b"\2\2a\0")
                           for each in ("string", "bytes")], None),
               "nested": ([("string", b"\2a"), (["string", "int"], b"\0\2b")], None)}
    for name, (versions, followed) in changes.items():
        options = {"dsn": server.dsn(), "from": [name],
                   "schema.evolution": "full" if followed else "basic"}
        with RegistryWorker(component("sink", name, options)) as worker:
            worker.registry.ok("PUT", "/config", {"compatibility": "NONE"})
            producer = confluent_kafka.Producer({"bootstrap.servers": worker.address})
            for count, (kind, value) in enumerate(versions, 1):
                schema = {"type": "record", "name": "P", "fields": [{"name": "x", "type": kind}]}
                number = worker.registry.register(name + "-value", schema)
                producer.produce(name, framed(number, value))
                assert producer.flush(60) == 0
                await_count(name, count)
            if followed:
                assert server.value(f"select min(x) from {name}") == followed
            else:
                worker.await_problem("which rounds or alters")
            assert name != "nested" or "to_jsonb" not in worker.log(), worker.log()
            assert name != "decoded" or 'USING convert_from("x"' in worker.log(), worker.log()


def write_version(worker, topic, fields, value):
    """Registers a record with the fields, and waits until the sink has written the value."""
    worker.registry.ok("PUT", "/config", {"compatibility": "NONE"})
    number = worker.registry.register(topic + "-value",
                                      {"type": "record", "name": "P", "fields": fields})
    exists = server.value(f"select to_regclass('{topic}') is not null")
    count = server.value(f"select count(*) from {topic}") if exists else 0
    produce(worker.address, {topic: [framed(number, value)]})
    await_count(topic, count + 1)


def types_are_remembered():
    """A type changes while the sink is down, or while the records lack the field."""
    fine = 123456789.125
    for name, mode in (("restarted", "basic"), ("returned", "basic"), ("widened", "full")):
        options = {"dsn": server.dsn(), "from": [name], "schema.evolution": mode}
        with RegistryWorker(component("sink", name, options)) as worker:
            write_version(worker, name, [{"name": "x", "type": "float"}], struct.pack("<f", 1))
            if name != "restarted":
                write_version(worker, name, [{"name": "n", "type": "int"}], b"\2")
            if name != "returned":
                worker.stop()
                worker.start()
            write_version(worker, name, [{"name": "x", "type": "double"}], struct.pack("<d", fine))
            if mode == "full":
                assert server.value(f"select max(x) from {name}") == fine
            else:
                worker.await_problem("which rounds or alters")


def a_table_of_the_user_that_parses_text_gets_a_warning():
    server.sql("create table own(x int)")
    with RegistryWorker(component("sink", "own", {"dsn": server.dsn(), "from": ["own"]})) as worker:
        write_version(worker, "own", [{"name": "x", "type": "string"}], b"\00407")
        worker.await_log("may round or alter the records' text")


def a_changed_default_gets_a_warning():
    sink = component("sink", "priced", {"dsn": server.dsn(), "from": ["priced"]})
    with RegistryWorker(sink) as worker:
        for each in ("EUR", "USD"):
            field = {"name": "x", "type": "string", "default": each}
            write_version(worker, "priced", [field], b"\2a")
        worker.await_log("keep the former default of field x")


def defaults_that_postgres_cannot_store():
    sink = component("sink", "odd", {"dsn": server.dsn(), "from": ["odd"]})
    first = {"name": "n", "type": "int"}
    with RegistryWorker(sink) as worker:
        write_version(worker, "odd", [first], b"\2")
        later = [{"name": "a", "type": "string", "default": "a\0"},
                 {"name": "b", "type": {"type": "string", "logicalType": "uuid"}, "default": ""}]
        write_version(worker, "odd", [first, *later], b"\4\2x\x40" + b"0" * 32)
        assert server.value("select a from odd where n = 1") == "a\ufffd"
        worker.await_log("the existing rows lack the default of the new column b")


def a_field_gets_its_former_name_back():
    for topic in ("undone", "undone_later"):
        sink = component("sink", topic, {"dsn": server.dsn(), "from": [topic]})
        with RegistryWorker(sink) as worker:
            for name, alias, text in ("xza", "yxb", "xyc"):
                write_version(worker, topic, [{"name": name, "type": "string", "aliases": [alias]}],
                              b"\2" + text.encode())
                if topic == "undone_later":
                    worker.stop()
                    worker.start()
            assert server.value(f"select array_agg(x order by x) from {topic}") == ["a", "b", "c"]


def an_alias_does_not_overwrite_a_former_field():
    sink = component("sink", "taken", {"dsn": server.dsn(), "from": ["taken"]})
    first, second = ({"name": name, "type": "string"} for name in "ab")
    with RegistryWorker(sink) as worker:
        write_version(worker, "taken", [first, second], b"\2a\2b")
        write_version(worker, "taken", [first], b"\2c")
        worker.stop()
        worker.start()
        write_version(worker, "taken", [second | {"aliases": ["a"]}], b"\2d")
        worker.await_problem("lacks the values of its former name a")
        assert server.value("select b from taken where a = 'a'") == "b"
        write_version(worker, "taken", [first | {"aliases": ["b"]}], b"\2e")
        worker.await_problem("lacks the values of its former name b")
        assert server.value("select array_agg(a order by a) from taken") == ["a", "c", "e", None]


def bytes_without_a_schema_id_are_no_row():
    for topic, value in (("unframed", b"\2a"), ("cut", b"\0\0\0"), ("blank", b"")):
        sink = component("sink", topic, {"dsn": server.dsn(), "from": [topic]})
        with RegistryWorker(sink) as worker:
            write_version(worker, topic, [{"name": "a", "type": "string"}], b"\2a")
            produce(worker.address, {topic: [value]})
            worker.await_problem("no converter has decoded it")
            assert server.value(f"select count(*) from {topic}") == 1


def an_alias_fills_a_column_of_the_user():
    server.sql("create table ready(a varchar(9), b varchar(9))")
    options = {"dsn": server.dsn(), "from": ["ready"], "schema.evolution": "none"}
    with RegistryWorker(component("sink", "ready", options)) as worker:
        write_version(worker, "ready", [{"name": "a", "type": "string"}], b"\2a")
        write_version(worker, "ready", [{"name": "b", "type": "string", "aliases": ["a"]}], b"\2b")
        assert server.value("select array_agg(b order by b) from ready") == ["a", "b"]
        server.sql("alter table ready add c varchar(9) default ''")
        server.sql("alter table ready alter c drop default")
        write_version(worker, "ready", [{"name": "c", "type": "string", "aliases": ["b"]}], b"\2c")
        worker.await_problem("lacks the values of its former name b")


def stored_rows_follow_an_alias():
    sink = component("sink", "aliased", {"dsn": server.dsn(), "from": ["aliased"]})
    with RegistryWorker(sink) as worker:
        worker.registry.ok("PUT", "/config", {"compatibility": "NONE"})
        producer = confluent_kafka.Producer({"bootstrap.servers": worker.address})
        names = ["a", "b", "c"]
        for at, name in enumerate(names):
            field = {"name": name, "type": "string", "aliases": names[:at]}
            number = worker.registry.register(
                "aliased-value", {"type": "record", "name": "P", "fields": [field]})
            producer.produce("aliased", framed(number, b"\2" + name.encode()))
            assert producer.flush(60) == 0
            await_count("aliased", at + 1)
        assert server.value("select array_agg(c order by c) from aliased") == names
        field = {"name": "d", "type": "bytes", "aliases": names}
        number = worker.registry.register(
            "aliased-value", {"type": "record", "name": "P", "fields": [field]})
        producer.produce("aliased", framed(number, b"\2d"))
        assert producer.flush(60) == 0
        worker.await_problem("lacks the values of its former name c")


def an_alias_of_an_earlier_column_is_a_problem():
    def field(name, *aliases, kind="string"):
        return [{"name": name, "type": kind, "aliases": aliases}]
    for topic, last in (("late", field("b", "a")), ("several", field("c", "a", "b")),
                        ("gap", field("c", "a", kind="bytes"))):
        sink = component("sink", topic, {"dsn": server.dsn(), "from": [topic]})
        with RegistryWorker(sink) as worker:
            for fields in (field("a"), field("b"), last):
                write_version(worker, topic, fields, b"\2x")
            worker.await_problem("lacks the values of its former name a")


def a_deleted_version_no_longer_applies():
    sink = component("sink", "revoked", {"dsn": server.dsn(), "from": ["revoked"]})
    first = [{"name": "a", "type": "string"}]
    with RegistryWorker(sink) as worker:
        write_version(worker, "revoked", first, b"\2a")
        write_version(worker, "revoked", [first[0] | {"name": "b", "aliases": ["a"]}], b"\2b")
        write_version(worker, "revoked", first, b"\2c")
        assert server.value("select a is null from revoked where b = 'c'")
        worker.registry.ok("DELETE", "/subjects/revoked-value/versions/2")

        def is_read_as_written():
            write_version(worker, "revoked", first, b"\2d")
            return server.value("select count(*) from revoked where a = 'd'")
        wait_for(is_read_as_written, 60, "a record is read without the deleted alias")
        worker.await_problem("column a of table public.revoked lacks the values")


def an_alias_precedes_a_field_with_the_former_name():
    sink = component("sink", "reused", {"dsn": server.dsn(), "from": ["reused"]})
    with RegistryWorker(sink) as worker:
        producer = confluent_kafka.Producer({"bootstrap.servers": worker.address})
        versions = [([{"name": "v", "type": "string"}], b"\2a"),
                    ([{"name": "old", "type": "string", "aliases": ["v"]},
                      {"name": "v", "type": "string", "default": "d"}], b"\2b\2c")]
        for count, (fields, value) in enumerate(versions, 1):
            number = worker.registry.register(
                "reused-value", {"type": "record", "name": "P", "fields": fields})
            producer.produce("reused", framed(number, value))
            assert producer.flush(60) == 0
            await_count("reused", count)
        worker.await_problem("lacks the values of its former name v")
        done = weir("sql", "SELECT old || v AS pair FROM reused", "--bootstrap", worker.address,
                    "--registry", worker.registry.url, "--json")
        pairs = [json.loads(line)["pair"] for line in done.stdout.splitlines()]
        assert pairs == ["ad", "bc"], done


def default_modes():
    compare("usual", {})


def other_modes():
    compare("texts", {"decimal.handling.mode": "string", "time.precision.mode": "isostring",
                      "binary.handling.mode": "hex", "interval.handling.mode": "string"})
    compare("doubles", {"decimal.handling.mode": "double", "time.precision.mode": "connect",
                        "hstore.handling.mode": "map"})


needs_postgres()
with Postgres() as server:
    run_scenarios([default_modes], full=[unusual_rows, other_modes, a_sink_meets_newer_schemas,
                                         stored_rows_get_every_kind_of_default,
                                         stored_rows_follow_an_alias, types_are_remembered,
                                         a_table_of_the_user_that_parses_text_gets_a_warning,
                                         a_field_gets_its_former_name_back,
                                         an_alias_does_not_overwrite_a_former_field,
                                         an_alias_fills_a_column_of_the_user,
                                         an_alias_of_an_earlier_column_is_a_problem,
                                         a_deleted_version_no_longer_applies,
                                         bytes_without_a_schema_id_are_no_row,
                                         a_changed_default_gets_a_warning,
                                         defaults_that_postgres_cannot_store,
                                         an_alias_precedes_a_field_with_the_former_name,
                                         type_changes_are_followed_or_are_a_problem,
                                         promotions_keep_values_or_are_a_problem])
