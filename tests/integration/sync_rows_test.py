"""Goal: the Postgres sink writes logs, JSON and results of transforms, and isolates bad rows.
Method: short scenarios with records from a Kafka client (sync_pair.py)."""
import base64
import hashlib
import json
import re
import uuid

from node import write_text
from postgres_capture import source
from sync_follow import wait_for_problem
from sync_pair import change, full_scenario, main, scenario


@full_scenario
def the_placeholder_of_plain_rows_is_an_option(sync):
    debeziums = "__debezium_unavailable_value"
    upsert = {"primary.key.mode": "record_value", "primary.key.fields": ["id"],
              "insert.mode": "upsert"}
    sync.target("create table events(id int primary key, t text, n int)")
    sync.start_sink(upsert)
    sync.produce({"id": 1, "t": "a"}, {"id": 1, "t": debeziums, "n": 0})
    sync.expect("select t, n from events", ("a", 0))
    cases = (("?", "?", "a"), ("?", debeziums, "a"), ("", debeziums, debeziums))
    for n, (option, text, stored) in enumerate(cases, 1):
        sync.reload(sync.sink("copy", upsert | {"from": ["events"],
                                                "unavailable.value.placeholder": option}))
        sync.produce({"id": 1, "t": text, "n": n})
        sync.expect("select t, n from events", (stored, n))


@scenario
def text_in_a_typed_topic_stays_a_row_after_an_upgrade(sync):
    typed = {"schema": {"type": "struct", "fields": [{"field": "id", "type": "int32"}]},
             "payload": {"id": 1}}
    sync.start_sink()
    sync.produce(typed)
    sync.expect("select id from events", 1)
    sync.weir.stop()
    sync.target("delete from weir.notes")  # release 96351ac has none
    for count in (2, 4):
        sync.weir.start()
        sync.produce(typed, "text")
        sync.expect("select count(*) from events", count + 1)
        sync.weir.stop()


@scenario
def members_fill_columns(sync):
    sync.target("""create table events(id serial, n numeric, level text default 'info', j jsonb,
        k json, message text, at timestamptz, "Ok" boolean)""")
    sync.start_sink()
    digits = "12345678901234567890123.4500"
    sync.produce(f'{{"n": {digits}, "other": 1, "j": {{"a": [1.50]}}, "k": [1]}}', "plain text",
                 {"level": None, "message": "a\0b", "j": {"s": "\0", "t": "\\u0000"}},
                 {"level": "warn", "at": "2024-02-03T04:05:06+01:00", "Ok": True}, {})
    sync.expect("select n::text, level, j::text, k::text, message from events",
                (digits, "info", '{"a": [1.50]}', "[1]", None),
                (None, "info", None, None, "plain text"),
                (None, None, '{"s": "\ufffd", "t": "\\\\u0000"}', None, "a\ufffdb"),
                (None, "warn", None, None, None), (None, "info", None, None, None))
    sync.expect('select at::text from events where "Ok"', "2024-02-03 03:05:06+00")
    assert "other" not in sync.target.columns("events")
    sync.until(lambda: re.search(r"^\w*nul\w*\{.*\} [1-9]", sync.weir.page("/metrics"), re.M),
               "replaced NULs are counted")


@full_scenario
def a_dropped_offset_is_named(sync):
    sync.target("create table events(kept timestamptz, utc timestamp, wall timestamp)")
    sync.start_sink()
    local = "2024-03-01T12:00:00-09:00"
    sync.produce({"wall": local, "kept": local, "utc": "2024-03-01T12:00:00.5+00:00"})
    sync.until(lambda: "column wall has no time zone" in sync.weir.log(), "the warning")
    assert sync.weir.log().count("has no time zone") == 1


@scenario
def untyped_records_create_six_columns(sync):
    sync.start_sink({"from": ["events", "app.*"]})
    sync.produce(("k", {"a": 1}), "not json", topic="app.raw", timestamp=1_700_000_000_123)
    sync.expect("select _topic, _partition, _offset, _timestamp::text from app_raw",
                *(("app.raw", 0, n, "2023-11-14 22:13:20.123+00") for n in (0, 1)))
    sync.expect("select _key, _value::jsonb ->> 'a' from app_raw where _offset = 0", ("k", "1"))
    sync.expect("select _offset from app_raw where _value::text like '%not json%'", 1)
    assert len(sync.target.columns("app_raw")) == 6


@scenario
def key_modes(sync):
    for table in ("events", "by_value", "known"):
        sync.target(f"create table {table}(id int primary key, n int default 7)")
    sync.target("insert into known values (1, 0)")
    by_value = {"primary.key.mode": "record_value", "primary.key.fields": ["id"]}
    sinks = {"by_value": by_value, "known": by_value | {"insert.mode": "update"},
             "by_offset": {"primary.key.mode": "kafka"}}
    sync.start_sink({"primary.key.mode": "record_key"}, "".join(
        sync.sink(name, {"from": ["events"], "table": name, **each})
        for name, each in sinks.items()))
    sync.produce(*(({"id": key}, {"id": key, "n": n}) for key, n in ((1, 1), (2, 2), (1, 3))))
    for table in ("events", "by_value"):
        sync.expect(f"select * from {table}", (1, 3), (2, 2))
    sync.expect("select * from known", (1, 3))
    sync.expect("select _offset from by_offset", 0, 1, 2)
    assert sync.target.key("by_offset") == [("PRIMARY KEY (_topic, _partition, _offset)",)]
    sync.produce(({"id": 2}, None), ({"id": 1}, {"id": 1}), ({"id": 4}, {"id": 4}))
    sync.expect("select * from events", (1, 7), (4, 7))


@full_scenario
def plain_keys_and_insert_mode(sync):
    sync.target("create table events(name text primary key, n int)")
    sync.start_sink({"primary.key.mode": "record_key", "primary.key.fields": ["name"],
                     "insert.mode": "insert", "dlq": "bad"})
    sync.produce(("a", {"n": 1}), ("a", {"n": 2}), (None, {"n": 3}), ("b", {"n": 4}))
    sync.expect("select * from events", ("a", 1), ("b", 4))
    assert sorted(json.loads(each.value())["n"] for each in sync.records("bad", 2)) == [2, 3]


@scenario
def logs_and_transform_results(sync):
    write_text(sync.weir.path("app.log"), "one\ntwo\n")
    sync.source("""create table items(id int primary key, price numeric(8,2), day date);
        insert into items values (1, 1.50, '2024-02-03'), (2, 9.99, null)""")
    sync.target("create table logs(message text)")
    query = "select id, price * 2 as twice, day from {} where price > 1"
    view = query.format('"shop.public.items"')
    sync.start({"from": ["logs"]}, more=(
        source("app", {"paths": ["{directory}/app.log"], "topic": "logs"}, "file")
        + f"""[transform.doubled]\nto = "doubled"\nsql = '{view}'\n"""
        + sync.sink("view", {"from": ["doubled"], "primary.key.mode": "record_key"})))
    sync.expect("select message from logs", "one", "two")
    for each in ("select", "update items set price = price - 1", "delete from items"):
        sync.source(each)
        sync.expect("select id, twice, day from doubled", *sync.source(query.format("items")))


@full_scenario
def tasks_share_plain_records(sync):
    sync.target("create table events(n int)")
    sync.start_sink({"tasks": 2}, partitions=4)
    for turn in range(3):
        sync.produce(*((str(n), {"n": turn * 1000 + n}) for n in range(1000)))
        sync.crash_weir()
    sync.expect("select n from events", *range(3000))


@scenario
def bad_rows_are_dead_letters(sync):
    sync.target("""create table events(id int not null unique check (id >= 0), v varchar(3),
        c char(2), b bit(2), s smallint, d date)""")
    sync.start_sink({"dlq": "bad", "primary.key.mode": "record_value", "primary.key.fields": "id"})
    flaws = [{"v": "long"}, {"c": "abc"}, {"b": "101"}, {"s": 40000}, {"s": "x"}, {"s": 1.5},
             {"d": "2024-02-30"}, {"id": None}, {"id": -1}]
    good, bad = [], []
    for first, step in ((0, 2), (100, 70)):
        rows = [{"id": first + n, "v": "abc", "c": "ab", "b": "10", "s": 1, "d": None}
                for n in range(len(flaws) * step)]
        good += [row["id"] for n, row in enumerate(rows) if n % step]
        for row, flaw in zip(rows[::step], flaws):
            row.update(flaw)
            bad.append(json.dumps(row).encode())
        sync.produce(*rows)
        sync.expect("select id from events", *good)
    letters = sync.records("bad", len(bad))
    assert sorted(each.value() for each in letters) == sorted(bad)
    assert any(b"too long" in dict(each.headers())["__connect.errors.exception.message"]
               for each in letters)
    sync.expect("select distinct v, c, b from events", ("abc", "ab", "10"))


@full_scenario
def odd_records_do_not_stop_the_others(sync):
    sync.target("create table events(n int, message text, j jsonb); create index on events(j)")
    sync.start_sink({"dlq": "bad"})
    sync.produce({"n": 1}, b"", None, b"\xff\xfe", "[1]", "5", '{"j": "\\ud800"}', '{"n": 1e999}',
                 '{"j": ' + "[" * 100_000 + "]" * 100_000 + "}", {"message": "x" * 900_000},
                 '{"message": "a", "message": "b"}', {"": 1, "a\0": 2},
                 {"j": [n * 7919 % 100_003 for n in range(9000)]}, {"n": 2})
    sync.expect("select n from events where n is not null", 1, 2)


@full_scenario
def bad_change_stops_the_sink_at_a_whole_transaction(sync):
    sync.both("create table items(id int primary key, n int)")
    sync.target("alter table items add constraint small check (n < 10)")
    sync.start({"batch.size": 1}).streaming()
    sync.source("insert into items values (1, 1), (2, 20), (3, 3)")
    assert "small" in sync.failure()
    assert not sync.target("select from items")
    sync.target("alter table items drop constraint small")
    sync.restart_sink()
    sync.equal("items")


@full_scenario
def bad_changes_leave_the_other_rows(sync):
    sync.both("create table items(id int primary key, n int)")
    sync.target("alter table items add check (n % 10 <> 0), add unique (n)")
    sync.source("insert into items select g, g from generate_series(1, 1000) g")
    sync.start({"dlq": "bad"}).streaming()
    sync.expect("select count(*) from items", 900)
    sync.source("update items set n = 2 where id = 1; update items set n = -3 where id = 3")
    sync.expect("select n from items where id <= 3", 1, 2, -3)
    assert len(sync.records("bad", 101)) == 101


@full_scenario
def deferred_violation_is_a_bad_record(sync):
    sync.target("create table events(n int unique deferrable initially deferred)")
    sync.start_sink({"dlq": "bad"})
    sync.produce({"n": 1}, {"n": 1}, {"n": 2})
    sync.expect("select n from events", 1, 2)
    assert len(sync.records("bad", 1)) == 1


def debezium_event(op, row, *fields):
    """An event of the table `items` with its Connect schema. The key is `id`."""
    key, payload = change(op, row["id"], row)
    value = {"type": "struct", "optional": True, "name": "shop.public.items.Value",
             "fields": [{"field": "id", "type": "int32"}, *fields]}
    source = [{"field": name, "type": "string"} for name in payload["source"]]
    return key, {"payload": payload, "schema": {"type": "struct", "fields": [
        {"field": "before", **value}, {"field": "after", **value},
        {"field": "source", "type": "struct", "fields": source},
        {"field": "op", "type": "string"}, {"field": "ts_ms", "type": "int64"}]}}


@full_scenario
def old_rows_get_the_default_of_an_added_field_on_request(sync):
    unwrap = {"table": "flat", "insert.mode": "upsert", "smt": [{"type": "ExtractNewRecordState"}]}
    asked = {"from": ["events"], "use_field_defaults": True}
    sync.start_sink(more=sync.sink("events", asked | {"table": "filled"})
                    + sync.sink("rows", asked | unwrap))
    added = ({"field": "n", "type": "int32", "default": 7},
             {"field": "s", "type": "string", "optional": True, "default": "it's"},
             {"field": "d", "type": "int32", "name": "io.debezium.time.Date", "default": 1},
             {"field": "m", "type": "bytes", "name": "org.apache.kafka.connect.data.Decimal",
              "parameters": {"scale": "2"}, "default": "AJY="})
    sync.produce(debezium_event("c", {"id": 1}),
                 debezium_event("c", {"id": 2, "n": 1, "s": "", "d": 0, "m": "AA=="}, *added))
    for table in "filled", "flat":
        sync.expect(f"select t::text from {table} t", "(1,7,it's,1970-01-02,1.50)",
                    '(2,1,"",1970-01-01,0.00)')
    sync.expect("select n from items where id = 1", (None,))
    assert "do not get the default of the new column n" in sync.weir.log()


@full_scenario
def the_placeholder_of_a_uuid_array_keeps_its_value(sync):
    array = {"field": "v", "type": "array",
             "items": {"type": "string", "name": "io.debezium.data.Uuid"}}
    real = "b68a35a7-17ad-35b3-af2a-000000000000"
    placeholder = "b68a35a7-17ad-35b3-af2a-ae46edb4545a"
    number = {"field": "n", "type": "int32"}
    sync.start_sink()
    sync.produce(debezium_event("c", {"id": 1, "v": [], "n": 0}, array, number),
                 debezium_event("u", {"id": 1, "v": [real], "n": 1}, array, number),
                 debezium_event("u", {"id": 1, "v": [placeholder], "n": 2}, array, number))
    sync.expect("select v::text, n from items", ("{" + real + "}", 2))


@full_scenario
def the_placeholder_of_a_decimal_array_keeps_its_value(sync):
    def decimals(numbers):
        return [base64.b64encode((100 * each).to_bytes(2, "big")).decode() for each in numbers]

    array = {"field": "v", "type": "array", "items": {
        "type": "bytes", "name": "org.apache.kafka.connect.data.Decimal",
        "parameters": {"scale": "2"}}}
    number = {"field": "n", "type": "int32"}
    placeholder = decimals(b"__debezium_unavailable_value")
    sync.start_sink()
    sync.produce(debezium_event("c", {"id": 1, "v": decimals([95]), "n": 0}, array, number),
                 debezium_event("u", {"id": 1, "v": placeholder, "n": 1}, array, number))
    sync.expect("select v::text, n from items", ("{95.00}", 1))


@full_scenario
def a_decimal_that_gains_digits_is_a_problem(sync, sink=None):
    def price(scale):
        return {"field": "v", "type": "bytes", "name": "org.apache.kafka.connect.data.Decimal",
                "parameters": {"scale": str(scale)}}

    sync.target("create table items(id int primary key, v numeric(6, 1))")
    sync.start_sink(sink)
    sync.produce(debezium_event("c", {"id": 1, "v": "AQ=="}, price(1)))
    sync.expect("select v::text from items", "0.1")
    assert "has the type" not in sync.weir.log()
    sync.restart_sink()
    for row, scale in (2, 4), (3, 3):
        sync.produce(debezium_event("c", {"id": row, "v": "AQ=="}, price(scale)))
        sync.expect("select max(id) from items", row)
        wait_for_problem(sync, "column v of table public.items has the type numeric.6,1., which")


@full_scenario
def an_unwrapped_decimal_that_gains_digits_is_a_problem(sync):
    a_decimal_that_gains_digits_is_a_problem(sync, {
        "table": "items", "insert.mode": "upsert", "smt": [{"type": "ExtractNewRecordState"}]})


@full_scenario
def text_for_the_bytes_of_a_copy_is_a_problem(sync):
    sync.target("create table items(id int primary key, v bytea)")
    sync.start_sink()
    sync.produce(debezium_event("c", {"id": 1, "v": "00ff"}, {"field": "v", "type": "string"}))
    wait_for_problem(sync, "is bytea, but its values arrive as text")


@full_scenario
def earlier_rows_may_have_another_notation(sync):
    sync.target("""create table items(id float8 primary key, v text, _timestamp timestamptz);
        insert into items values (1.1::real, '{1}')""")
    sync.start_sink({"fill_record_columns": False})
    key, event = debezium_event("c", {"id": 1.1, "v": [1]},
                                {"field": "v", "type": "array", "items": {"type": "int32"}})
    for row in event["schema"]["fields"][:2]:
        row["fields"][0]["type"] = "float"
    sync.produce((key, event))
    wait_for_problem(sync, "may have another notation than this sink's in column id, so")
    assert "another notation than this sink's in column v" in sync.weir.log()
    sync.expect("select count(*), count(_timestamp) from items", (2, 0))


@full_scenario
def a_dropped_column_is_not_filled_from_the_record(sync):
    sync.source("create table t(id int primary key, n int, _value text)")
    sync.start().apply("t", "insert into t values (1, 1, 'v')")
    sync.source("alter table t drop _value; update t set n = 2")
    sync.expect("select n, _value from t", (2, "v"))
    sync.restart_sink()
    sync.source("update t set n = 3")
    sync.expect("select n, _value from t", (3, "v"))


@full_scenario
def an_omitted_value_is_not_filled_from_the_record(sync):
    sync.source("""create table t(id int primary key, n int, _value text);
        alter table t alter _value set storage external""")
    sync.start().apply("t", "insert into t values (1, 1, repeat('v', 9000))", "update t set n = 2")


@full_scenario
def earlier_keys_may_be_of_another_time_zone(sync):
    sync.target("""create table items(id timestamptz primary key, v interval);
        insert into items values (now())""")
    sync.start_sink({"insert.mode": "insert"})
    key, event = debezium_event("c", {"id": 0, "v": 1}, {
        "field": "v", "type": "int64", "name": "io.debezium.time.MicroDuration"})
    for row in event["schema"]["fields"][:2]:
        row["fields"][0].update(type="int64", name="io.debezium.time.MicroTimestamp")
    sync.produce((key, event))
    wait_for_problem(sync, "may have times of another zone than UTC in column id, so")
    assert "no fractions of a second in column v" in sync.weir.log()


@full_scenario
def untyped_records_need_a_table_without_record_columns(sync):
    sync.start_sink({"fill_record_columns": False})
    sync.produce({"a": 1})
    wait_for_problem(sync, "CREATE TABLE it, or set fill_record_columns = true")


@full_scenario
def a_placeholder_in_hexadecimal_keeps_the_values(sync):
    sync.source("""create table t(id int primary key, n int, v text, u uuid[]);
        alter table t alter v set storage external, alter u set storage external;
        insert into t select 1, 1, repeat('v', 9000), array_agg(gen_random_uuid())
        from generate_series(1, 500)""")
    placeholder = {"unavailable.value.placeholder": "hex:4e4f4e45"}
    sync.start(placeholder, placeholder | {"format": "debezium", "debezium.values": True})
    sync.equal("t")
    sync.apply("t", "update t set n = 2")
    update = sync.records("shop.public.t", 2)[1]
    assert json.loads(update.value())["after"] == {
        "id": 1, "n": 2, "v": "NONE", "u": [str(uuid.UUID(
            bytes=hashlib.md5(b"NONE").digest(), version=3))]}, update


@full_scenario
def unmapped_types_are_bytes_with_debeziums_values(sync):
    sync.source("""create domain d as int;
        create table t(id int primary key, a pg_lsn[], b d[], cut tsquery, raw bytea);
        insert into t values (1, '{0/1}', '{1}', 'secret', 'secret')""")
    sync.start({"from": ["none"]}, {"format": "debezium", "debezium.values": True,
                                    "column.truncate.to.2.chars": "public.t.cut,public.t.raw"})
    row = json.loads(sync.records("shop.public.t", 1)[0].value())["after"]
    assert row == {"id": 1, "a": ["MC8x"], "b": ["MQ=="], "raw": base64.b64encode(b"se").decode(),
                   "cut": base64.b64encode(b"'s").decode()}, row


if __name__ == "__main__":
    main()
