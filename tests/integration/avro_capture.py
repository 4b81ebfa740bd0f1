"""A capture that writes Avro, and readers that decode its topics with outside libraries."""
import base64
import io
import json
import math
from ctypes import c_float

import fastavro
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.serialization import SerializationContext

from postgres_capture import Capture, TopicReader
from schema_registry import Registry

AVRO = {"converter": "avro", "key_converter": "avro"}
CONNECT_TYPES = {"int": "int32", "long": "int64", "record": "struct"}


class AvroCapture(Capture):
    def __init__(self, options, more="", **rest):
        self.registry = Registry()
        super().__init__({**AVRO, **options}, more + self.registry.table, **rest)

    def reader(self, **options):
        return AvroReader(self.address, self.registry, **options)


class AvroReader(TopicReader):
    """Decodes with Confluent's deserializer."""

    def __init__(self, address, registry, **options):
        super().__init__(address, **options)
        self.decode = AvroDeserializer(SchemaRegistryClient({"url": registry.url}))

    def keys(self, topic):
        return [self.decode(each.key(), SerializationContext(topic, "key", each.headers()))
                for each in self.of(topic)]

    def values(self, topic):
        return [self.decode(each.value(), SerializationContext(topic, "value", each.headers()))
                for each in self.of(topic)]

    def await_values(self, topic, count):
        self.until(lambda: len(self.of(topic)) >= count, 60, f"{count} records in {topic}")
        return self.values(topic)


class ConnectFormReader(TopicReader):
    """Rewrites each Avro record as JsonConverter would have written it, with its schema."""

    def __init__(self, address, registry):
        super().__init__(address)
        self.registry, self.schemas = registry, {}

    def poll(self, seconds=0.05):
        messages = super().poll(seconds)
        for each in messages:
            each.set_key(self.converted(each.key()))
            each.set_value(self.converted(each.value()))
        return messages

    def converted(self, data):
        if data is None:
            return None
        schema_id = int.from_bytes(data[:5], "big")
        if schema_id not in self.schemas:
            schema = self.registry.schema(schema_id)
            raw = json.loads(json.dumps(schema).replace('"logicalType"', '"ignored"'))
            self.schemas[schema_id] = fastavro.parse_schema(raw), connect_schema(schema, {})
        raw, schema = self.schemas[schema_id]
        value = fastavro.schemaless_reader(io.BytesIO(data[5:]), raw, None)
        return json.dumps({"schema": schema, "payload": connect_value(value, schema)}).encode()


def connect_schema(avro, records):
    """`records` has the records that are already defined, by their short names."""
    if isinstance(avro, list):
        (branch,) = (each for each in avro if each != "null")
        return {**connect_schema(branch, records), "optional": True}
    if isinstance(avro, str):
        return records.get(avro.split(".")[-1]) or connect_schema({"type": avro}, records)
    kind = avro["type"]
    out = {"type": CONNECT_TYPES.get(kind, kind), "optional": False}
    out |= {key.removeprefix("connect."): value for key, value in avro.items()
            if key.startswith("connect.")}
    if kind == "bytes" and "default" in out:
        out["default"] = connect_value(out["default"].encode("latin-1"), out)
    if kind == "array":
        out["items"] = connect_schema(avro["items"], records)
    if kind == "map":
        out["keys"] = connect_schema("string", records)
        out["values"] = connect_schema(avro["values"], records)
    if kind == "record":
        out["fields"] = [{**connect_schema(each["type"], records), "field": each["name"]}
                         for each in avro["fields"]]
        records[avro["name"]] = out
    return out


def connect_value(value, schema):
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, list):
        return [connect_value(each, schema["items"]) for each in value]
    if isinstance(value, dict) and "fields" in schema:
        return {each["field"]: connect_value(value[each["field"]], each)
                for each in schema["fields"]}
    if isinstance(value, float) and not math.isfinite(value):
        return json.dumps(value)
    if isinstance(value, float) and schema["type"] == "float":
        # Java prints the fewest digits that identify the number, but at least two.
        rounded = (float(f"{value:.{digits}g}") for digits in range(2, 10))
        return next(each for each in rounded if c_float(each).value == c_float(value).value)
    return value
