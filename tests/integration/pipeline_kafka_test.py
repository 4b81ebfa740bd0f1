"""Goal: the same pipeline runs against Apache Kafka when [broker] is swapped for [kafka], exactly
once, with its dead letters, and against Weir on what Kafka leaves; and it goes on when its broker
is killed under load and comes back. Method: files through a transform into a topic and out to
files; Apache Kafka 4.3.1 as the broker, then a node of Weir in its place, on its data directory;
and a node as a process of its own, killed and started again while lines are written."""
import glob
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../peers"))

from counting import compare
from kafka_node import KafkaNode
from node import Node, read_text, wait_for, write_text
from pipeline_process import Pipeline, weir
from reading import read_to_end
from tier import FULL

BODY = """
[source.app]
type = "file"
paths = ["{directory}/logs/*.log"]
topic = "logs.raw"

[sink.lake]
type = "file"
from = ["logs.*"]
path = "{directory}/out/{topic}/{partition}-{offset}.jsonl"
roll = { size = "64KiB", idle = "500ms" }
dlq = "dead.letters"
smt = [{ type = "InsertField$Value", "static.field" = "site", "static.value" = "here" }]
"""


def append(path, lines):
    with open(path, "a", encoding="ascii") as out:
        out.writelines(f"{line}\n" for line in lines)


def committed(address, topic):
    try:
        return [each.value().decode() for each in
                read_to_end(address, topic, 1, isolation_level="read_committed")]
    except AssertionError:  # no such topic yet
        return []


def first_offset(path):
    return int(os.path.basename(path).split("-")[1].removesuffix(".jsonl"))


def in_files(pipeline):
    lines = []
    for path in sorted(glob.glob(pipeline.path("out/logs.raw/*.jsonl")), key=first_offset):
        with open(path, encoding="ascii") as text:
            lines += text.read().splitlines()
    return lines


def check(pipeline, written):
    wait_for(lambda: len(committed(pipeline.address, "logs.raw")) >= len(written), 90,
             "the topic has all lines")
    compare("topic", written, committed(pipeline.address, "logs.raw"))
    good = [line for line in written if line.startswith("{")]
    expected = [line[:-1] + ',"site":"here"}' for line in good]
    wait_for(lambda: len(in_files(pipeline)) >= len(expected), 90, "the files have all lines")
    compare("files", expected, in_files(pipeline))
    bad = [line for line in written if not line.startswith("{")]
    # A sink that is killed before it commits meets a bad record again.
    compare("dead letters", bad, committed(pipeline.address, "dead.letters"),
            duplicates_allowed=len(bad))


def content_of(directory):
    found = {}
    for folder, _, names in os.walk(directory):
        for name in names:
            with open(os.path.join(folder, name), "rb") as file:
                found[os.path.join(folder, name)] = file.read()
    return found


def takes_over(kafka, pipeline, written):
    """Weir where Kafka was: at its address, on its directory."""
    listeners = f"PLAINTEXT://{kafka.address},CONTROLLER://127.0.0.1:0"
    node = Node(log_dirs=os.path.join(kafka.directory, "data"), listeners=listeners)
    node.port = kafka.port
    said = node.start_in_vain()
    assert f"a Kafka broker (process {kafka.process.pid}) uses this directory" in said, said
    kafka.process.terminate()
    kafka.process.wait()
    left = content_of(kafka.directory + "/data")
    settings = read_text(node.file)
    write_text(node.file, settings.replace("node.id=1", "node.id=2"))
    assert "the data belongs to node.id 1" in node.start_in_vain()
    assert content_of(kafka.directory + "/data") == left, "it was refused, and is another"
    write_text(node.file, settings)
    with node:
        assert committed(node.address, "logs.raw") == written
        pipeline.start()
        more = [f'{{"n":{len(written) + each}}}' for each in range(100)]
        append(pipeline.path("logs/app.log"), more)
        check(pipeline, written + more)
        pipeline.stop()
        node.stop()


def run_against_kafka():
    kafka = KafkaNode()
    with kafka, Pipeline(BODY, bootstrap=kafka.address) as pipeline:
        os.mkdir(pipeline.path("logs"))
        written = []
        for cycle in range(3):
            more = [f'{{"n":{len(written) + each}}}' for each in range(500)] + [f"not {cycle}"]
            append(pipeline.path("logs/app.log"), more)
            written += more
            if cycle == 1:
                pipeline.kill()
                pipeline.start()
        check(pipeline, written)
        second = weir("run", pipeline.file)
        assert second.returncode == 1, second
        assert f"weir run {pipeline.file} (process {pipeline.process.pid})" in second.stdout + \
            second.stderr, second
        pipeline.stop()
        takes_over(kafka, pipeline, written)


def run_through_restarts():
    node = Node()
    with node, Pipeline(BODY, bootstrap=node.address) as pipeline:
        os.mkdir(pipeline.path("logs"))
        written = []
        for cycle in range(4):
            more = [f'{{"n":{len(written) + each}}}' for each in range(2000)]
            before = pipeline.metric(POLLED)
            append(pipeline.path("logs/app.log"), more)
            written += more
            wait_for(lambda before=before, cycle=cycle: pipeline.metric(POLLED) > before
                     or cycle == 0, 60, "the source goes on")
            node.kill()
            node.start()
        check(pipeline, written)
        pipeline.stop()


POLLED = "kafka_connect_source_task_source_record_poll_total"


def main():
    run_through_restarts()
    if FULL:
        run_against_kafka()


main()
