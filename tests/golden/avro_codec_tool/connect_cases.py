"""Connect schemas and values, as envelopes of Kafka's JsonConverter."""
import json
import pathlib

POSTGRES = pathlib.Path(__file__).resolve().parents[1] / "postgres"
RECORDINGS = ("defaults", "types_arrays", "types_bits", "types_enum", "types_geometric",
              "types_numeric_precise", "types_temporal_adaptive", "types_temporal_connect",
              "types_text")


def typed(kind, **more):
    return {"type": kind, "optional": False, **more}


def struct(fields, **more):
    return typed("struct", fields=[each | {"field": key} for key, each in fields.items()], **more)


def logical(kind, name, **more):
    return typed(kind, name="org.apache.kafka.connect.data." + name, version=1, **more)


def optional(schema):
    return schema | {"optional": True}


INT, TEXT = typed("int32"), typed("string")
SAMPLES = [
    (typed("boolean"), True), (typed("int8"), -128), (typed("int16"), 32767), (INT, -2**31),
    (typed("int64"), -2**63), (typed("float"), 0.1), (typed("double"), 1e21),
    (TEXT, 'é"\n\x01😀'), (typed("bytes"), "AP9/gA=="),
    (logical("int32", "Date"), 19000), (logical("int32", "Time"), 1234),
    (logical("int64", "Timestamp"), -1),
    (logical("bytes", "Decimal", parameters={"scale": "2"}), "/wA="),
    (logical("bytes", "Decimal", parameters={"scale": "-2", "connect.decimal.precision": "5"}),
     "AQ=="),
    (typed("int16", name="my.Type", version=3, doc="Text", parameters={"z": "1", "avro.x": "2"}),
     1),
    (typed("array", items=INT), [1, 2]), (typed("array", items=TEXT), []),
    (typed("map", keys=TEXT, values=INT), {"a": 1}),
]


def edge_cases():
    for schema, value in SAMPLES:
        default = schema | {"default": value}
        yield (struct({"a": schema, "b": optional(schema), "c": default, "d": optional(default)},
                      name="test.Row"), {"a": value, "b": None, "c": value, "d": None})
    yield TEXT, "text"
    yield optional(TEXT), "text"
    yield typed("map", keys=INT, values=optional(TEXT)), [[1, "a"], [2, None]]
    yield typed("map", keys=optional(TEXT), values=INT, name="my.Entry"), {"a": 1}
    point, value = struct({"x": INT}), {"x": 1}
    yield (struct({"a": point, "b": struct({"y": INT}), "c": point}),
           {"a": value, "b": {"y": 2}, "c": value})
    yield struct({"a": optional(point), "b": optional(point)}), {"a": value, "b": None}
    for name in ("Point", "a.Point", "a.b.Point"):
        named = point | {"name": name}
        yield optional(struct({"p": optional(named)}, name="a.Row")), {"p": value}
    yield (struct({"p": named, "q": typed("array", items=optional(named))}, name="a.Row"),
           {"p": value, "q": [None, value]})
    union = struct({"int": optional(INT), "string": optional(TEXT)},
                   name="io.confluent.connect.avro.Union")
    yield (struct({"a": union, "b": optional(union), "c": optional(union)}, name="Row"),
           {"a": {"int": 1}, "b": {"string": "s"}, "c": None})


def without_placeholders(members):
    if list(members) == ["type", "closed"]:
        return dict(reversed(members.items()))  # Java writes this map in its hash order
    return {key: 1_700_000_000_123 if key.startswith(("ts_", "txId", "lsn")) and
            str(value).startswith("<") else value for key, value in members.items()}


def debezium_cases():
    for name in RECORDINGS:
        text = (POSTGRES / name / "norm.schemas.jsonl").read_text()
        lines = [json.loads(each, object_hook=without_placeholders)
                 for each in text.split("\n") if each]
        schemas = {each["schema"]: each["def"] for each in lines if "def" in each}
        record = next(each for each in lines if "topic" in each)
        for side in ("key", "value"):
            yield schemas[record[side + "_schema"]], record[side]


def cases():
    """Java writes a field's default for null, so `replaces` is set."""
    def case(pair):
        return {"connect": {"schema": pair[0], "payload": pair[1]}, "replaces": True}
    edges = [case(each) for each in edge_cases()]
    return edges + [each | {"bare": True} for each in edges] + list(map(case, debezium_cases()))
