"""Scenarios of the file sink with S3 and Parquet. Each gets a `Lake`: a broker, a bucket, and a
pipeline whose sink `lake` reads the topic `events`. Arguments select scenarios by name."""
import collections
import gzip
import io
import json
import sys
import time
import traceback

import lake_python  # noqa: F401 (it must precede the libraries)

# isort: split
import confluent_kafka
import pyarrow
import pyarrow.parquet
from confluent_kafka.admin import AdminClient, NewTopic

import object_store
from node import Node, wait_for
from pipeline_process import Pipeline, weir
from postgres_capture import component
from sync_pair import SECONDS, selected

NAMES = "{topic}/{partition}-{offset}"


def decoded(key, content):
    """The rows of an object or file, by its extension."""
    if key.endswith(".parquet"):
        return pyarrow.parquet.read_table(io.BytesIO(content)).to_pylist()
    if key.endswith(".gz"):
        content = gzip.decompress(content)
    if key.endswith(".zst"):
        content = pyarrow.CompressedInputStream(pyarrow.BufferReader(content), "zstd").read()
    return [json.loads(line) for line in content.splitlines()]


class Lake:
    def __init__(self, perform):
        self.node = Node({"KAFKA_GROUP_MIN_SESSION_TIMEOUT_MS": "1000",
                          "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": "0"}).start()
        self.store = object_store.Store(perform)
        self.admin = AdminClient({"bootstrap.servers": self.node.address, "log_level": 0})
        self.producer = confluent_kafka.Producer({
            "bootstrap.servers": self.node.address, "log_level": 0, "linger.ms": 2,
            "queue.buffering.max.messages": 0})
        self.pipelines, self.count, self.partitions = [], 0, 0
        self.weir = self.pipeline()

    def pipeline(self, **environment):
        self.pipelines.append(Pipeline("", self.node.address, **environment))
        return self.pipelines[-1]

    def create_topic(self, partitions=1):
        self.partitions = partitions
        self.admin.create_topics([NewTopic("events", partitions, 1)])["events"].result()

    def url(self, key):
        return f"s3://{self.store.bucket}/{key}"

    def sink(self, options):
        """An option with the value None is left out."""
        merged = {"from": ["events"], "path": self.url(f"out/{NAMES}.jsonl"), "roll.idle": "100ms",
                  "retry.backoff": "20ms..200ms", **options}
        if merged["path"].startswith("s3://"):
            merged = {**self.store.options, **merged}
        return component("sink", "lake", {k: v for k, v in merged.items() if v is not None}, "file")

    def start(self, options=None, pipeline=None):
        if not self.partitions:
            self.create_topic()
        pipeline = pipeline or self.weir
        pipeline.write('"session.timeout.ms" = 2000\n"heartbeat.interval.ms" = 200\n'
                       + self.sink(options or {}))
        return pipeline.start()

    def check(self, options, *flags, **environment):
        """The exit status and output of `weir check`."""
        self.weir.write(self.sink(options))
        done = weir("check", *flags, self.weir.file, **environment)
        assert object_store.SECRET not in done.stdout + done.stderr
        return done.returncode, done.stdout + done.stderr

    def produce(self, *values, **options):
        for value in values:
            self.producer.produce("events", json.dumps(value) if isinstance(value, dict) else value,
                                  **options)
        assert self.producer.flush(SECONDS) == 0

    def add(self, count, more=lambda _number: {}):
        """Writes further records with consecutive numbers in `n`."""
        for number in range(self.count, self.count + count):
            self.producer.produce("events", json.dumps({"n": number, **more(number)}),
                                  partition=number % self.partitions)
        self.count += count
        assert self.producer.flush(SECONDS) == 0

    def rows(self):
        return [row for key in self.store.keys() for row in decoded(key, self.store.read(key))]

    def until(self, condition, what):
        return wait_for(condition, SECONDS, what)

    def committed(self):
        consumer = confluent_kafka.Consumer({"bootstrap.servers": self.node.address,
                                             "group.id": "connect-lake", "log_level": 0})
        found = consumer.committed([confluent_kafka.TopicPartition("events", each)
                                    for each in range(self.partitions)], SECONDS)
        consumer.close()
        return sum(max(each.offset, 0) for each in found)

    def expect_once(self, rows=None):
        """Waits until all records of add() are committed, and compares the output with them."""
        self.until(lambda: self.committed() == self.count, "all records are committed")
        counts = collections.Counter(row["n"] for row in (rows or self.rows)())
        wrong = {n: counts[n] for n in range(self.count) if counts[n] != 1}
        assert not wrong, f"{len(wrong)} records are not there once: {list(wrong.items())[:10]}"

    def problem(self, text):
        self.until(lambda: self.weir.alive() and text in self.weir.page("/health"),
                   f"a problem with {text!r}")

    def __enter__(self):
        return self

    def __exit__(self, kind, value, trace):
        for each in self.pipelines:
            each.__exit__(kind if each.process else None, value, trace)
        self.store.close()
        self.node.__exit__(None, None, None)


def main():
    failed = []
    with object_store.server() as perform:
        for function in selected():
            name, began = function.__name__, time.monotonic()
            try:
                with Lake(perform) as lake:
                    function(lake)
                print(f"ok {name} ({time.monotonic() - began:.1f} s)", flush=True)
            except Exception:
                failed.append(name)
                print(f"FAILED {name}\n{traceback.format_exc()}", flush=True)
    if failed:
        sys.exit("failed: " + " ".join(failed))
