#!/usr/bin/env tests/python
"""A SQL transform beside Kafka Streams: the same records, the same broker, in turn. JSON in, a
filter that half of the records pass, five columns, JSON out; exactly once, one thread each.
Rate and CPU count from a fifth of the input on, so that the JVM's start and warm-up do not."""
import contextlib
import os
import subprocess
import sys
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(HERE, "../integration"), os.path.join(HERE, "../peers")]

import confluent_kafka
import document
import machine
import pipelines
from confluent_kafka.admin import AdminClient, NewTopic
from kafka_node import install
from node import Node
from pipeline_process import Pipeline, weir

PARTITIONS = 6
SQL = ("SELECT id, host, msg AS message, status, (resp->>'ms')::float8 / 1000 AS secs "
       "FROM logs WHERE level = 'error' AND status >= 500")


def create(node, topic, partitions=PARTITIONS, config=None):
    admin = AdminClient({"bootstrap.servers": node.address})
    admin.create_topics([NewTopic(topic, partitions, 1, config=config or {})])[topic].result()


def fill(node, count):
    create(node, "logs")
    producer = confluent_kafka.Producer({"bootstrap.servers": node.address, "linger.ms": 20})
    for n in range(count):
        producer.produce("logs", key=f"user-{n % 9973}", value=(
            f'{{"id":{n},"ts":"2026-01-01T12:00:{n % 60:02}.000Z","host":"web-{n % 50}",'
            f'"level":"{"error" if n % 4 else "info"}","status":{503 if n % 2 else 404},'
            f'"msg":"request {n} to the upstream server has ended","path":"/api/orders/{n}",'
            f'"resp":{{"ms":{n % 5000},"bytes":{n % 70000}}},"tags":["shop","eu"]}}'))
        if n % 50_000 == 0:
            producer.flush()
    producer.flush()


@contextlib.contextmanager
def run_weir(node, name):
    body = f'[transform.t]\nsql = "{SQL}"\nto = "{name}"\ngroup = "{name}"\n'
    with Pipeline(body, bootstrap=node.address) as pipeline:
        yield pipeline.process.pid


@contextlib.contextmanager
def run_streams(node, name, program="Errors"):
    kafka, classes = subprocess.check_output(
        [f"{HERE}/../peers/java_classes.sh", "streams", f"{HERE}/streams"], text=True).splitlines()
    with subprocess.Popen(["java", "-Xms1g", "-Xmx1g", "-XX:+UseParallelGC",
                           f"-Djava.io.tmpdir={node.directory}", "-cp",
                           f"{classes}:{kafka}/libs/*", program, node.address, name]) as java:
        try:
            yield java.pid
        finally:
            java.kill()


def measure(node, start, name, count):
    """Records/s, CPU seconds per million, peak MiB; and a digest of the output."""
    create(node, name)
    group = confluent_kafka.Consumer({"bootstrap.servers": node.address, "group.id": name,
                                      "isolation.level": "read_uncommitted"})
    partitions = [confluent_kafka.TopicPartition("logs", each) for each in range(PARTITIONS)]
    with start(node, name) as pid:
        seen = {0: (time.monotonic(), 0.0)}

        def is_done():
            done = sum(max(each.offset, 0) for each in group.committed(partitions, 30))
            seen.setdefault(done, (time.monotonic(), machine.process_cpu(pid)))
            return done == count

        machine.require(is_done, 600, f"{name} has read everything", 0.025)
        peak = int(machine.search_file(f"/proc/{pid}/status", r"^VmHWM:\s+(\d+)")) / 1024
    group.close()
    warm = max(each for each in seen if each <= count / 5)
    seconds, cpu = (after - before for before, after in zip(seen[warm], seen[count]))
    digest = weir("sql", "--csv", "--bootstrap", node.address, "SELECT count(*), sum(id + status), "
                  f"round(sum(secs), 3), max(host || message) FROM {name}").stdout
    assert f"\n{count // 2}," in digest, digest
    return ((count - warm) / seconds, cpu * 1e6 / (count - warm), peak), digest


def main():
    parser = pipelines.parser_of(__doc__, None, has_seconds=False)
    parser.add_argument("--records", type=int, default=10_000_000)
    options = pipelines.parse(parser)
    if options.quick:
        options.records, options.repetitions = 20_000, 1
    install()
    systems = {"Weir": run_weir, "Kafka Streams": run_streams}
    rows, digests = [], set()
    with Node() as node:
        fill(node, options.records)
        for repetition in range(options.repetitions):
            for name, start in machine.in_turn(systems.items(), repetition):
                (rate, cpu, peak), digest = measure(node, start, f"{start.__name__}{repetition}",
                                                    options.records)
                rows.append({"work": "transform", "system": name, "records_per_s": round(rate),
                             "cpu_s_per_million": round(cpu, 2), "peak_mib": round(peak)})
                digests.add(digest)
    assert len(digests) == 1, f"the outputs differ: {digests}"
    document.report(options, "transforms", rows)


if __name__ == "__main__":
    main()
