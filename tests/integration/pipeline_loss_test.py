"""Goal: records that a sink or transform can no longer read are reported, `compact = true` keeps
them, and a replay does not put an old change behind a newer one.
Method: pipelines on one node, with each of the two Kafka clients."""
import json
import os
import signal
import time

import confluent_kafka
from confluent_kafka.admin import AdminClient, ConfigResource, NewTopic
from node import Node, read_text, wait_for
from pipeline_process import Pipeline, weir

READERS = """
[sink.early_{name}]
type = "file"
from = ["{name}"]
path = "{{directory}}/early.jsonl"

[transform.late_{name}]
sql = "SELECT n FROM {name}"
to = "{name}.out"
start = "end"
"""
WRITERS = """
[transform.keyed]
sql = "SELECT n, ts AS _timestamp FROM events"
to = "kept"
compact = true

[transform.existing]
sql = "SELECT n FROM events"
to = "expiring"
compact = true

[source.lines]
type = "file"
paths = ["{directory}/app.log"]
topic = "lines"
compact = true
"""


def create(node, *topics):
    admin = AdminClient({"bootstrap.servers": node.address})
    for made in admin.create_topics([NewTopic(each, 1, 1) for each in topics]).values():
        made.result()


def produce(node, topic, *records):
    producer = confluent_kafka.Producer({"bootstrap.servers": node.address})
    for each in records:
        producer.produce(topic, **each)
    assert producer.flush(30) == 0


def numbers(first, last):
    return [{"key": str(n), "value": json.dumps({"n": n})} for n in range(first, last + 1)]


def query(node, sql):
    return weir("sql", "--csv", "--bootstrap", node.address, sql).stdout.split()[1:]


def written(pipeline):
    path = pipeline.path("early.jsonl")
    return read_text(path) if os.path.exists(path) else ""


def setting(node, topic, name):
    admin = AdminClient({"bootstrap.servers": node.address})
    resource = ConfigResource("topic", topic)
    return admin.describe_configs([resource])[resource].result()[name].value


def delete_records(node, pipeline, topic, offset):
    with open(pipeline.path("cut.json"), "w", encoding="utf-8") as out:
        json.dump({"partitions": [{"topic": topic, "partition": 0, "offset": offset}]}, out)
    done = weir("tool", "kafka-delete-records.sh", "--bootstrap-server", node.address,
                "--offset-json-file", pipeline.path("cut.json"))
    assert done.returncode == 0, done


def reports_deleted_records(node, client):
    create(node, client)
    produce(node, client, *numbers(0, 4))
    body = READERS.format(name=client)
    pipeline = Pipeline("", node.address)
    pipeline.write(body, f'consumer = "{client}"\n')
    with pipeline:
        def commits(name):
            return pipeline.metric("kafka_connect_sink_task_offset_commit_completion_total",
                                   connector=f"{name}_{client}")
        wait_for(lambda: commits("early") and commits("late"), 30, "both have committed")
        pipeline.stop()
        assert " W " not in pipeline.log(), pipeline.log()
        produce(node, client, *numbers(5, 19))
        delete_records(node, pipeline, client, 15)
        pipeline.start()
        # A reader that began at the end must not skip the records that are still there.
        wait_for(lambda: query(node, f'SELECT n FROM "{client}.out"') == [
            str(n) for n in range(15, 20)], 30, "the transform has the rest")
        wait_for(lambda: "19" in written(pipeline), 30, "the sink has it")
        lost = f"records were lost: offsets 5 to 14 of {client}-0"
        for task in (f"sink.early_{client}", f"transform.late_{client}"):
            assert f" W {task}-0: {lost}" in pipeline.log(), pipeline.log()
        assert pipeline.page("/health").count(lost) == 2, pipeline.page("/health")
        assert pipeline.metric("weir_task_lost_offsets_total") == 20
        pipeline.write(body.replace("early", "added"), f'consumer = "{client}"\n')
        pipeline.reload()
        wait_for(lambda: "the records before offset 15 have been deleted" in pipeline.log(), 30,
                 "a new sink says that the topic is incomplete")


def reads_a_recreated_topic_from_its_beginning(node):
    """The pipeline is frozen meanwhile, so that its offset is valid in the new topic too."""
    create(node, "again")
    produce(node, "again", *numbers(0, 1))
    with Pipeline(READERS.format(name="again").replace('start = "end"', ""), node.address) as run:
        def has(wanted):
            return wanted <= {*query(node, 'SELECT n FROM "again.out"')} and all(
                each in written(run) for each in wanted)
        wait_for(lambda: has({"0", "1"}), 30, "the records of the first topic")
        run.process.send_signal(signal.SIGSTOP)
        admin = AdminClient({"bootstrap.servers": node.address})
        admin.delete_topics(["again"])["again"].result()
        create(node, "again")
        produce(node, "again", *numbers(70, 71))
        run.process.send_signal(signal.SIGCONT)
        wait_for(lambda: has({"70", "71"}), 30, "the records of the second topic")


def compacts_and_keeps_records_of_the_future(node):
    create(node, "events", "expiring")
    tomorrow = int(time.time()) + 86400
    produce(node, "events", {"value": json.dumps({"n": 1, "ts": tomorrow})}, *numbers(2, 2))
    with Pipeline(WRITERS, node.address) as pipeline:
        with open(pipeline.path("app.log"), "w", encoding="utf-8") as out:
            out.write('{"n": "a"}\n')
        wait_for(lambda: query(node, "SELECT n FROM kept WHERE _timestamp <= now()") == ["1", "2"],
                 30, "a record without a key and from the future has stopped nothing")
        wait_for(lambda: query(node, "SELECT count(*) FROM lines") == ["1"], 30, "the line")
        assert setting(node, "kept", "cleanup.policy") == "compact"
        assert setting(node, "lines", "retention.ms") == "-1"
        assert "such records get the current time" in pipeline.log()
        wait_for(lambda: "--topic expiring --add-config cleanup.policy=compact" in pipeline.log(),
                 30, "the warning for an existing topic")


def replays_no_outdated_change(node):
    create(node, "users", "users.dlq")
    row = [("__weir.types", "1:00000000:s")]
    history = [("a", "old", row), ("b", "only", row), ("c", "first", []), ("a", "new", row),
               ("c", "second", [])]
    records = [{"key": key, "value": json.dumps({"v": value}), "headers": headers}
               for key, value, headers in history]
    produce(node, "users", *records)
    for offset, each in enumerate(records[:3]):
        origin = {"topic": "users", "partition": "0", "offset": str(offset)}
        headers = each["headers"] + [(f"__connect.errors.{k}", v) for k, v in origin.items()]
        produce(node, "users.dlq", {**each, "headers": headers})
    replay = ("dlq", "replay", "users.dlq", "--bootstrap", node.address)
    said = weir(*replay).stdout
    assert "1 skipped: the topic has a later record" in said and "warning: 1 of" in said, said
    assert query(node, "SELECT v FROM users WHERE _offset >= 5") == ["only", "first"]
    assert weir(*replay).stdout.startswith("replayed 0 records")


def main():
    with Node() as node:
        for client in ("own", "librdkafka"):
            reports_deleted_records(node, client)
        reads_a_recreated_topic_from_its_beginning(node)
        compacts_and_keeps_records_of_the_future(node)
        replays_no_outdated_change(node)


main()
