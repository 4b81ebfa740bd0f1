"""The cases for Debezium's transforms."""
import json

from notation import (DATE, MOMENT, NOTHING, TIME, TIMESTAMP, case, decimal_schema, optional,
                      record, schema, step, struct_schema, typed)

INT, LONG, TEXT = schema("INT32"), schema("INT64"), schema("STRING")
KEY = typed(struct_schema(("id", INT), name="s.t-1.Key"), {"struct": [{"i32": 7}]})
ROW = [("id", INT), ("kind", optional(TEXT)),
       ("note", schema("STRING", opt=True, default={"str": "none"}))]
FIRST = [{"i32": 7}, {"str": "a"}, {"str": "hi"}]
SECOND = [{"i32": 7}, {"str": " "}, None]


def debezium(name, **options):
    return step("io.debezium.transforms." + name, **options)


def captured(value, key=KEY, topic="s.t-1", **more):
    return record(value, key, topic=topic, offset=None, partition=None, **more)


def event(op, before=None, after=None, columns=ROW, **more):
    row = struct_schema(*columns, name="s.t-1.Value", opt=True)
    source = struct_schema(("table", TEXT), ("ts_ms", LONG),
                           ("snapshot", schema("STRING", opt=True, default={"str": "false"})))
    envelope = struct_schema(("before", row), ("after", row), ("source", source),
                             ("transaction", struct_schema(("id", TEXT), opt=True)), ("op", TEXT),
                             ("ts_ms", optional(LONG)), name="s.t-1.Envelope", ver=2)
    return captured(typed(envelope, {"struct": [
        before and {"struct": before}, after and {"struct": after},
        {"struct": [{"str": "t"}, {"i64": "5"}, None]},
        {"struct": [{"str": "9:1"}]} if op == "u" else None, {"str": op}, {"i64": "6"}]}), **more)


HEARTBEAT = captured(typed(struct_schema(("ts_ms", LONG), name="Heartbeat"),
                           {"struct": [{"i64": "1"}]}), topic="beat")
CHANGES = [event("c", after=FIRST), event("u", FIRST, SECOND), event("d", FIRST), captured(None)]
RECORDS = [*CHANGES, event("t", key=NOTHING), HEARTBEAT]


def on_each(records, *steps):
    return [case(each, *steps) for each in records]


def unwrap_cases():
    name = "ExtractNewRecordState"
    yield from on_each(RECORDS, debezium(name))
    for mode in ("drop", "tombstone", "REWRITE", "rewrite-with-tombstone", "delete-to-tombstone"):
        yield from on_each(CHANGES, debezium(
            name, delete_tombstone_handling_mode=mode, route_by_field="kind",
            add_fields="op,table, source.ts_ms,ts_ms:at,id,snapshot,nothing,before.kind",
            add_headers="op,source.ts_ms,transaction.id:tx"))
    yield from on_each(CHANGES, debezium(
        name, delete_tombstone_handling_mode="rewrite", replace_null_with_default="false",
        add_fields="op", add_fields_prefix="", add_headers="table", add_headers_prefix="h."))
    for options in ({"route_by_field": "id"}, {"route_by_field": "x"}, {"add_fields": "a:b:c"},
                    {"add_fields": "op:id", "add_fields_prefix": ""},
                    {"delete_tombstone_handling_mode": "x"}):
        yield case(CHANGES[0], debezium(name, **options))
    compare = debezium("ExtractChangedRecordState", header_changed_name="changed",
                       header_unchanged_name="same")
    yield from on_each(RECORDS, compare)
    for compatible in ("true", "false"):
        yield case(event("u", FIRST, [*FIRST[:2], {"str": "ho"}]), compare, debezium(
            name, drop_fields_header_name="same", drop_fields_from_key="true",
            drop_fields_keep_schema_compatible=compatible))


def header_cases():
    headers = [("b", typed(INT, {"i32": 1})), ("a", typed(TEXT, {"str": "x"})),
               ("c", typed(TEXT, {"str": "y"}))]
    for fields, operation in (("f,g", "move"), ("f,after.g", "copy"), ("n.f,n.g", "move"),
                              ("op,g", "copy"), ("op.f,g", "copy"), ("f", "copy")):
        yield from on_each([event("c", after=FIRST, headers=headers), captured(None)], debezium(
            "HeaderToValue", headers="a,b", fields=fields, operation=operation))


def router_cases():
    route = {"topic_regex": r"s\.(.*)-\d", "topic_replacement": "9all-$1_x"}
    yield from on_each(RECORDS, debezium("ByLogicalTableRouter", **route))
    for options in ({}, {"key_enforce_uniqueness": "false"}, {"key_field_name": "id"},
                    {"key_field_regex": ".*-(.)", "key_field_replacement": "n$1",
                     "key_field_name": "shard"},
                    {"key_field_regex": "x", "key_field_replacement": "y"},
                    {"key_field_regex": "x"}, {"schema_name_adjustment_mode": "avro"},
                    {"schema_name_adjustment_mode": "avro_unicode"}):
        yield case(CHANGES[1], debezium("ToLogicalTopicRouter", **route, **options))


def partition_cases():
    def routing(fields, count=2**31 - 1, **more):
        return debezium("partitions.PartitionRouting", partition_payload_fields=fields,
                        partition_topic_num=str(count), **more)

    yield from on_each(RECORDS, routing("change.id,change.note,source.table,op,change.x", 7))
    yield from (case(CHANGES[0], each) for each in (routing("x"), routing("op", 0)))
    yield case(event("c", after=[{"i32": -1}, None, None]), routing("after.id", 7))
    samples = [
        (schema("BOOLEAN"), {"bool": True}), (schema("INT16"), {"i16": -300}),
        (LONG, {"i64": "-5000000000"}), (schema("FLOAT32"), {"f32": "3.75"}),
        (schema("FLOAT64"), {"f64": "-0.1"}), (schema("FLOAT64"), {"f64": "NaN"}),
        (DATE, {"ms": "-86400000"}), (TIME, {"ms": "3600123"}), (TIMESTAMP, {"ms": str(MOMENT)}),
        (schema("ARRAY", i=optional(INT)), {"arr": [{"i32": 1}, None]}),
        (schema("MAP", k=TEXT, i=INT), {"map": [[{"str": "a"}, {"i32": 1}]]}),
        *((decimal_schema(2), {"dec": [str(each), 2]}) for each in (0, 1999, -2**32, -7**40)),
        *((TEXT, {"str": each}) for each in ("", "Zürich", "é" * 8, "€" * 15 + "ü"))]
    for kind, value in samples:
        for function in ("java", "murmur"):
            yield case(event("c", after=[value], columns=[("v", kind)]),
                       routing("after.v", partition_hash_function=function))


def outbox(payload='{"a": 1}', op="c", unit="MicroTimestamp"):
    columns = [("id", TEXT), ("aggregatetype", TEXT), ("aggregateid", LONG),
               ("payload", schema("STRING", opt=True, name="io.debezium.data.Json")), ("n", INT),
               ("at", schema("INT64", name="io.debezium.time." + unit))]
    row = [{"str": "e1"}, {"str": "Order"}, {"i64": "4"},
           None if payload is None else {"str": payload}, {"i32": 3}, {"i64": str(MOMENT)}]
    return event(op, row if op == "d" else None, None if op == "d" else row, columns)


def outbox_cases():
    name = "outbox.EventRouter"
    yield from on_each([*(outbox(op=op) for op in "crud"), outbox(None), captured(None), HEARTBEAT,
                        CHANGES[0]], debezium(name))
    yield case(outbox(op="u"), debezium(name, table_op_invalid_behavior="fatal"))
    yield from on_each([outbox(unit=each + "Timestamp") for each in ("", "Micro", "Nano", "No")],
                       debezium(name, table_field_event_timestamp="at"))
    for placement in ("n:header, at:HEADER:when,n:partition", "n:envelope:count,id:envelope"):
        yield from on_each([outbox(), outbox(" "), outbox(None)], debezium(
            name, table_fields_additional_placement=placement, table_expand_json_payload="true",
            route_tombstone_on_empty_payload="true", table_field_event_schema_version="n"))
    for placement in ("x:header", "x:envelope", "n", "id:partition"):
        for missing in ("error", "ignore"):
            yield case(outbox(), debezium(name, table_fields_additional_placement=placement,
                                          table_field_additional_missing=missing))
    for regex in ("e(.)", "x(.)"):
        yield case(outbox(), debezium(
            name, route_by_field="id", route_topic_regex=regex, route_topic_replacement="to.$1",
            table_field_event_id="n", table_field_event_key="id", table_field_event_payload="at"))


def expansion_cases():
    documents = [
        {"s": "é\n", "b": True, "i": -2**31, "l": 2**31, "f": 1.0, "n": None, "e": [], "o": {}},
        {"o": {"p": {"q": [1, None, 2]}}}, {"a": [{"x": 1}, None, {"x": 2}]},
        {"a": [{"x": 1}, {"x": 2, "y": "z"}]}, {"a": [{"x": None}, {"x": "z"}]},
        {"a": [[{"x": {"y": 1}}]]}, {"a": [[1], [2, 3]]}, {"a": [1, "b"]}, {"a": [1, 2.5]},
        {"a": [None]}, {"a": [[]]}, {"": 1}, 5]
    texts = [*map(json.dumps, documents), '{"a":1,"b":2,"a":"x"}', "{broken", ' {"a":1}', ""]
    for options in ({}, {"table_json_payload_null_behavior": "optional_bytes",
                         "table_json_payload_empty_array_behavior": "optional_string"}):
        yield from on_each(map(outbox, texts), debezium(
            "outbox.EventRouter", table_expand_json_payload="true", **options))


def timezone_cases():
    def timed(*values):
        columns = [(f"c{index}", schema("STRING" if isinstance(value, str) else "INT64", opt=True,
                                        name="io.debezium.time." + name))
                   for index, (name, value) in enumerate(values)]
        row = [value and {"str" if isinstance(value, str) else "i64": str(value)}
               for _, value in values]
        return event("u", row, row, columns)

    def convert(zone="+05:30", **options):
        return debezium("TimezoneConverter", converted_timezone=zone, **options)

    # Berlin skips the third number's local time and repeats the fourth's.
    numbers = timed(("MicroTimestamp", -1), ("NanoTimestamp", 10**18 + 1),
                    ("Timestamp", 1711852200000), ("Timestamp", 1729996200000),
                    ("Timestamp", None), ("MicroTime", 1))
    texts = timed(*(("ZonedTimestamp", each) for each in (
        "2024-12-31T23:00:00.000000Z", "2024-07-01T00:00:00.120-03:00", "2024-03-31T01:30:00Z",
        "2024-10-27T01:30:00.123456Z", "1800-01-01T00:00:00Z", "9999-12-31T23:59:59Z",
        "-0043-03-15T12:00:00Z")))
    connect = event("c", after=[{"ms": "0"}], columns=[("at", TIMESTAMP)])
    for zone in ("-03:30", "Europe/Berlin", "UTC"):
        yield from on_each([numbers, texts, connect], convert(zone))
    yield from on_each([timed(("ZonedTime", "23:00:00.50Z")), timed(("ZonedTimestamp", "x")),
                        captured(None), HEARTBEAT], convert())
    pair = timed(("Timestamp", 1), ("Timestamp", 2))
    for rules in ("source:t", "source:x", "t:c0", "source:t:after.c1", "source:t,t:c0",
                  "topic:top:c1", "top:c1", "topic:top:c0,source:t:c1", "source:x,t"):
        for option in ("include_list", "exclude_list"):
            yield case({**pair, "topic": "top"}, convert(**{option: rules}))
    for each in (convert("Nowhere"), convert("+5"), convert(include_list="t"),
                 convert(include_list="t:a", exclude_list="t:b")):
        yield case(pair, each)


def all_cases():
    return [*unwrap_cases(), *header_cases(), *router_cases(), *partition_cases(), *outbox_cases(),
            *expansion_cases(), *timezone_cases()]
