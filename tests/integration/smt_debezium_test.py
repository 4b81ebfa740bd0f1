"""Goal: Debezium's transforms write what Debezium writes, keep a copy in Postgres correct, and
report what they skip. Method: real servers. The expected records come from Debezium 3.7; the
scenario `peer` checks them again, and stores them if their file is missing."""
import json
import os
import subprocess

from confluent_kafka.admin import AdminClient, NewPartitions

from connect_configs import DEBEZIUM as CONNECTOR, steps
from node import read_text, write_text
from postgres_capture import TopicReader, component, debezium_access
from schema_registry import Registry
from sync_pair import DEBEZIUM, LARGE, SECONDS, Sync, full_scenario, main, scenario
from workers import Rest, kafka_connect

TESTS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
RECORDED = os.path.join(TESTS, "golden/data/smt/debezium_capture.jsonl")
JSON = "org.apache.kafka.connect.json.JsonConverter"
PACKAGE = "io.debezium.transforms."
UNWRAP = {"type": "ExtractNewRecordState"}
UPSERT = {"insert.mode": "upsert", "primary.key.mode": "record_key"}

TABLES = """
    create table part1(id int primary key, t text, b bytea, n numeric(9, 2), d date, s int2[]);
    create table part2(like part1 including all);
    alter table part1 replica identity full;
    create table outbox(id uuid primary key, aggregatetype text, aggregateid text, type text,
        payload jsonb, at timestamp default '2020-01-02 03:04:05.678');
    create table outbox_bytes(id int primary key, aggregatetype text, aggregateid int, type text,
        payload bytea, at timestamp(3) default '2020-01-02');
    insert into part1(id) values (0)"""
CHANGES = r"""
    insert into part1 select g, 'é€' || g, ('\xff80' || g || g)::bytea, -g * 1.25,
        date '1969-12-30' + g, array[g, -1] from generate_series(1, 6) g;
    insert into part2(id, t) values (1, 'other');
    update part1 set n = 7 where id = 1; delete from part1 where id = 2;
    insert into outbox values
        (md5('1')::uuid, 'order', 'a', 'made', '{"n": 1.50, "no": null, "l": [{"x": 1}]}'),
        (md5('2')::uuid, 'order', 'a', null, '{"mixed": [1, "x"]}'),
        (md5('3')::uuid, 'order', 'a', 'gone', null);
    update outbox set type = 'x'; delete from outbox;
    insert into outbox_bytes values (1, 'raw', 5, 'made', '\x00ff')"""
ROUTED = {
    "connector.class": CONNECTOR, "plugin.name": "pgoutput", "topic.prefix": "shop",
    "topic.creation.default.partitions": "7", "topic.creation.default.replication.factor": "1",
    "topic.creation.default.retention.ms": "-1", "key.converter": JSON,
    "value.converter": "io.debezium.converters.BinaryDataConverter",
    "value.converter.delegate.converter.type": JSON,
    "value.converter.delegate.converter.type.schemas.enable": "false",
    "predicates": "outbox", "predicates.outbox.pattern": ".*outbox.*",
    "predicates.outbox.type": "org.apache.kafka.connect.transforms.predicates.TopicNameMatches",
    **steps(
        outbox=(PACKAGE + "outbox.EventRouter", {
            "predicate": "outbox", "table.expand.json.payload": "true",
            "route.topic.replacement": "to.${routedByValue}", "table.field.event.timestamp": "at",
            "table.fields.additional.placement": "type:header:kind,at:header"}),
        merge=(PACKAGE + "ByLogicalTableRouter", {
            "topic.regex": r".*part\d", "topic.replacement": "parts"}),
        spread=(PACKAGE + "partitions.PartitionRouting", {
            "partition.payload.fields": ",".join(f"change.{each}" for each in "tbnds"),
            "partition.topic.num": "7", "partition.hash.function": "murmur"}),
        compare=(PACKAGE + "ExtractChangedRecordState", {"header.changed.name": "changed"}),
        row=(PACKAGE + "ExtractNewRecordState", {"add.fields": "table", "add.headers": "op"}))}


class OneServer(Sync):
    has_one_server = True


def routed_records(sync, rest, address):
    """Runs ROUTED in Weir or in Connect. Returns a line for each record."""
    def line(record):
        headers = [each for each in record.headers() if "__debezium.context" not in each[0]
                   and each[0] != "__weir.order"]
        time = record.timestamp()[1] if record.topic() != "parts" else None
        return json.dumps([record.topic(), record.partition(), time, record.key(), record.value(),
                           headers], default=lambda data: data.decode(errors="backslashreplace"))

    sync.source(TABLES)
    rest.ok("PUT", "/connectors/shop/config", {
        **ROUTED, **debezium_access(sync.source.server, sync.name), "slot.name": sync.name})
    with TopicReader(address, {"parts", "to.order", "to.raw"}) as reader:
        reader.until(lambda: reader.count, SECONDS, "the snapshot")
        sync.source(CHANGES)
        reader.until(lambda: reader.count >= 13, SECONDS, "the changes")
        return sorted(line(each) for topic in reader.records.values() for each in topic)


def assert_recorded(lines):
    expected = read_text(RECORDED).splitlines()
    assert lines == expected, "\n".join(sorted(set(lines) ^ set(expected)))


@full_scenario
def peer(sync):
    done = subprocess.run([os.path.join(TESTS, "peers/debezium.sh")], stdout=subprocess.PIPE,
                          text=True, check=False)
    if done.returncode == 77:
        print("SKIPPED: Java or Maven is not installed")
        return
    done.check_returncode()
    with kafka_connect({"plugin.path": done.stdout.strip()}) as (rest, address, _):
        lines = routed_records(sync, rest, address)
    if not os.path.exists(RECORDED):
        write_text(RECORDED, "\n".join(lines) + "\n")
    assert_recorded(lines)


@scenario
def as_debezium(sync):
    sync.weir.write("")
    sync.weir.start()
    rest = Rest(sync.weir.http_port)
    assert_recorded(routed_records(sync, rest, sync.weir.address))
    for text in ("EventRouter: skipped an update", "items of different types", "by its key"):
        assert text in sync.weir.log(), text
    listed = {each["class"] for each in rest.get("/connector-plugins?connectorsOnly=false")}
    assert {each for each in ROUTED.values() if each.startswith("io.")} <= listed


@scenario
def unwrapped_copies(sync):
    """Types, deletes and unchanged TOAST values survive, wherever the step runs."""
    columns = """(id int primary key, n numeric(30, 4), v numeric, d date, at timestamp, b bytea,
        j jsonb, f float8, a numeric(30, 2)[], doc text)"""
    sync.source(f"""{LARGE} create table items{columns}; insert into items select g,
        12345678901234567890.1230, 1.5, '2020-02-29', '2020-01-02 03:04:05.678901', 'ab',
        '[1]', 1e-7, '{{1.10,12345678901234567890.12}}', large(g) from generate_series(1, 3) g""")
    unwrap, avro = {"smt": [UNWRAP]}, {"converter": "avro", "key_converter": "avro"}
    schemas = {"converter": "json_schema", "key_converter": "json_schema"}
    plain = {"converter": "json", "types_header": True}
    paths = {"auto": ({}, unwrap), "exact": ({"format": "exact"}, unwrap),
             "digits": ({**plain, "decimal_format": "NUMERIC"}, {**unwrap, "converter": "json"}),
             "typed": (schemas, {**unwrap, **schemas}), "wrapped": (schemas, unwrap),
             "avro": (avro, unwrap), "early": ({**unwrap, **plain}, {"converter": "json"}),
             "early_avro": ({**unwrap, **avro}, {})}
    text = ""
    for name, (source, sink) in paths.items():
        sync.target(f"create table {name}{columns}")
        text += component("source", name, {"dsn": sync.source.dsn, **DEBEZIUM, "partitions": 2,
                                           "heartbeat.interval.ms": 100, **source})
        text += sync.sink(f"to_{name}", {"from": [f"{name}.public.*"], "table": name, **UPSERT,
                                         **sink})
    text += component("source", "untyped", {"dsn": sync.source.dsn, **DEBEZIUM, **unwrap,
                                            "converter": "json", "skipped.operations": "t"})
    text += sync.sink("to_untyped", {"from": ["untyped.public.*"], "table": "untyped", **UPSERT,
                                     "converter": "json", "schema.evolution": "basic"})
    sync.weir.write(text + Registry().table)
    sync.weir.start()
    sync.until(lambda: "untyped.public.items have no types" in sync.weir.log(), "the warning")
    for change in ("select 1", "update items set n = 1.1 where id = 1; "
                               "delete from items where id = 2"):
        sync.source(change)
        for name in paths:
            sync.expect(f"select t::text from {name} t",
                        *sync.source("select t::text from items t"))
    sync.source("truncate items")
    sync.until(lambda: sync.weir.log().count("dropped a truncate") == len(paths), "the warnings")
    assert "not a change event" not in sync.weir.log()


@full_scenario
def a_tombstone_has_the_headers_of_its_delete(sync):
    """As in Debezium 3.7, which repeats the header for op."""
    sync.source("create table t(id int primary key); insert into t values (1)")
    unwrap = {**UNWRAP, "add.headers": "op,table",
              "delete.tombstone.handling.mode": "rewrite-with-tombstone"}
    sync.weir.write(component("source", "shop", {"dsn": sync.source.dsn, **DEBEZIUM,
                                                 "smt": [unwrap]}))
    sync.weir.start()
    sync.records("shop.public.t", 1)
    sync.source("delete from t")
    tombstone = sync.records("shop.public.t", 3)[-1]
    assert tombstone.value() is None
    assert [each for each in tombstone.headers() if not each[0].startswith("__weir")] == [
        ("__op", b"d"), ("__table", b"t"), ("__op", b"d")]


@scenario
def routed_cuts(sync):
    """Rows move between the partitions of a shared topic, and the copy keeps their order."""
    sync.source("""create table a(id int primary key, n int); create table b(like a including all);
        insert into a select g, g from generate_series(1, 20) g; insert into b table a""")
    sync.source("create table c(id int primary key, n int, t varchar(7)); insert into c table a")
    sync.start({"from": ["merged", "renamed"], "table": "{topic}"}, steps(
        merge=(PACKAGE + "ByLogicalTableRouter", {
            "topic.regex": r".*\.[ab]", "topic.replacement": "merged", "key.field.name": "origin"}),
        rename=(PACKAGE + "ByLogicalTableRouter", {
            "topic.regex": r".*\.c", "topic.replacement": "renamed",
            "key.enforce.uniqueness": False}),
        spread=(PACKAGE + "partitions.PartitionRouting", {
            "partition.payload.fields": "change.n", "partition.topic.num": 3})))
    sync.streaming()
    sync.source("update a set n = n + 1;" * 5 + "delete from b where id < 9;"
                "insert into b values (1, 2), (2, 3), (3, 4)")
    sync.expect("select right(origin, 1), id, n from merged",
                *sync.source("select 'a', * from a union all select 'b', * from b"))
    assert sync.target.columns("renamed") == sync.source.columns("c")
    assert json.loads(sync.records("weir-cuts", 1)[0].value())["loading"] == ["merged", "renamed"]


@full_scenario
def stable_avro_schemas(sync):
    """Each subject gets one version, whatever the kind of change."""
    sync.source("""create table a(id int primary key, t text not null);
        create table b(like a including all); create table c(like a including all);
        create table outbox(id int primary key, aggregatetype text, aggregateid text,
            payload jsonb)""")
    registry = Registry()

    def only(table):
        return {"predicate": {"type": "TopicNameMatches", "pattern": ".*" + table}}

    sync.weir.write(component("source", "shop", {
        "dsn": sync.source.dsn, "slot.name": sync.name, "converter": "avro",
        "key_converter": "avro", "smt": [
            {"type": "EventRouter", "table.expand.json.payload": True, **only("outbox")},
            {"type": "ByLogicalTableRouter", "topic.regex": ".*[ab]",
             "topic.replacement": "merged"},
            {**UNWRAP, "delete.handling.mode": "rewrite", "add.fields": "op,lsn", **only("c")}]
    }) + registry.table)
    sync.weir.start()
    sync.weir.wait_streaming(sync.source.server, sync.name)
    for table in "abc":
        sync.source(f"insert into {table} values (1, 'x'); update {table} set t = 'y';"
                    f"delete from {table}")
    sync.source("""insert into outbox values (1, 'order', 'k', '{"l": [{"x": 1}, {"y": 2}]}')""")
    sync.records("outbox.event.order", 1)
    assert [registry.versions(each) for each in registry.get("/subjects")] == [[1]] * 6
    assert registry.latest("merged-value")["namespace"] == "merged"


@full_scenario
def headers_in_connects_format(sync):
    sync.source(r"""create table outbox(id int primary key, aggregatetype text, aggregateid text,
        payload text, b bytea, at timestamp, d date, t time(3)); insert into outbox values (1, 'a',
        'k', 'p', '\x00ff', '2026-12-30 01:02:03.456789', '2020-01-01', '01:02:03')""")
    sync.weir.write(component("source", "shop", {
        "dsn": sync.source.dsn, "slot.name": sync.name, "time.precision.mode": "connect",
        "header_format": "connect", "smt": [{
            "type": "EventRouter",
            "table.fields.additional.placement": "b:header,at:header,d:header,t:header"}]}))
    sync.weir.start()
    headers = dict(sync.records("outbox.event.a", 1)[0].headers())
    assert [headers[each] for each in ("id", "b", "at", "d", "t")] == [
        b"1", b"AP8=", b"2026-12-30T01:02:03.456Z", b"2020-01-01", b"01:02:03.000Z"], headers


@scenario
def bad_outbox_rows(sync):
    sync.source("""create table outbox(id serial primary key, aggregatetype text,
        aggregateid text, payload text default 'p', part int); insert into outbox(aggregatetype)
        values ('a b'), (null), (''), ('connect-offsets'), (repeat('x', 250)),
            ('a_b'), ('a.b'), ('good')""")
    sync.weir.write(component("source", "shop", {"dsn": sync.source.dsn, "dlq": "bad", "smt": [
        {"type": "EventRouter", "route.topic.replacement": "${routedByValue}",
         "table.fields.additional.placement": "part:partition"}]}))
    sync.weir.start()
    assert [each.value() for each in sync.records("good", 1)] == [b"p"]
    assert len(sync.records("bad", 6)) == 6
    sync.source("insert into outbox(aggregatetype, part) values ('good', 1)")
    sync.until(lambda: "add partitions" in sync.weir.log(), "the remedy")
    admin = AdminClient({"bootstrap.servers": sync.weir.address})
    admin.create_partitions([NewPartitions("good", 2)])["good"].result()
    assert sorted(each.partition() for each in sync.records("good", 2)) == [0, 1]


if __name__ == "__main__":
    main(OneServer)
