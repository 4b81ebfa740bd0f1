"""Goal: sinks read what Confluent's serializer writes, with each framing and subject strategy.
Method: confluent-kafka produces a recursive record with logical types; a file sink writes JSON."""
import decimal
import json
import os

from confluent_kafka import Producer
from confluent_kafka import schema_registry as confluent
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import SerializationContext

from node import read_text, wait_for
from schema_registry import RegistryWorker
from workers import SECONDS, run_scenarios

SINK = """
[sink.out]
type = "file"
from = ["in"]
path = "{directory}/out.json"
"""
PRICE = {"type": "bytes", "logicalType": "decimal", "precision": 5, "scale": 2}
OPTIONS = [{}, {"schema.id.serializer": confluent.header_schema_id_serializer},
           {"subject.name.strategy": confluent.record_subject_name_strategy},
           {"subject.name.strategy": confluent.topic_record_subject_name_strategy}]


def schema_text(name):
    fields = {"price": PRICE, "code": ["int", "string"], "next": ["null", name]}
    return json.dumps({"type": "record", "name": name,
                       "fields": [{"name": key, "type": each} for key, each in fields.items()]})


def framings_and_strategies():
    last = {"price": decimal.Decimal("-1.25"), "code": "a", "next": None}
    wanted = {"price": -1.25, "code": {"int": None, "string": "a"}, "next": None}
    with RegistryWorker(SINK) as worker:
        client = confluent.SchemaRegistryClient({"url": worker.registry.url})
        producer = Producer({"bootstrap.servers": worker.address})
        for index, options in enumerate(OPTIONS):
            # The last two have other names, so that they are not in the topic's subject.
            serialize = AvroSerializer(client, schema_text(f"a.Item{max(index, 1)}"), conf=options)
            context = SerializationContext("in", "value", [])
            value = serialize(last | {"next": last}, context)
            producer.produce("in", value, headers=context.headers)
        assert producer.flush(SECONDS) == 0
        path = os.path.join(worker.files, "out.json")
        wait_for(lambda: os.path.exists(path) and read_text(path).count("\n") == len(OPTIONS),
                 SECONDS, "the sink writes all records")
        for line in read_text(path).splitlines():
            assert json.loads(line) == wanted | {"next": wanted}, line


run_scenarios([framings_and_strategies])
