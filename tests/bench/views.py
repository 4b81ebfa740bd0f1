#!/usr/bin/env tests/python
"""Stateful transforms: a windowed count beside Kafka Streams, five Nexmark queries beside Flink,
latency from a database, restoring state, and a state larger than memory. docs/BENCHMARKS.md has
the method.

    tests/bench/views.py --write-docs                   everything, on a quiet machine
    tests/bench/views.py --only weir --parts count,q5   some systems and parts
    tests/bench/views.py --quick                        tests the harness
"""
import collections
import contextlib
import json
import os
import random
import signal
import statistics
import sys
import tempfile
import time

import capture
import confluent_kafka
import document
import machine
import pipelines
import systems
import transforms
import view_loads
import view_systems
from node import Node, wait_for
from postgres_server import Postgres, needs_postgres
from view_loads import QUERIES, Query
from view_memory import Limit, anonymous_mib, repeating

PARTS = [*QUERIES, "latency", "restore", "large"]
LABELS = {"weir": "Weir", "streams": "Kafka Streams", "flink": "Flink"}
Sample = collections.namedtuple("Sample", "offset output_end time cpu")


def produce(node, topic, records):
    producer = confluent_kafka.Producer({"bootstrap.servers": node.address, "linger.ms": 20,
                                         "enable.idempotence": True})
    producer.list_topics(topic, 30)
    for n, (key, value, at) in enumerate(records, 1):
        producer.produce(topic, value, key, timestamp=at)
        if n % 50_000 == 0:
            producer.flush()
    producer.flush()


def consumer_of(node, group, isolation):
    return confluent_kafka.Consumer({
        "bootstrap.servers": node.address, "group.id": group, "isolation.level": isolation,
        "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 10,
        "queued.min.messages": 10_000_000, "queued.max.messages.kbytes": 1 << 20})


class Output:
    """Creates an output topic and reads its committed rows."""

    def __init__(self, node, query, name):
        transforms.create(node, name, 1, {"cleanup.policy": "compact" if query.key else "delete",
                                          "min.compaction.lag.ms": 7 * 86_400_000})
        self.query, self.name, self.rows = query, name, {}
        self.consumer = consumer_of(node, "none", "read_committed")

    def wait_for(self, expected, seconds):
        if not self.consumer.assignment():
            self.consumer.assign([confluent_kafka.TopicPartition(self.name, 0, 0)])
        names = [each.split()[0] for each in self.query.columns.split(",")]
        wanted, found = collections.Counter(expected), collections.Counter()
        deadline = time.monotonic() + seconds
        while found != wanted:
            assert time.monotonic() < deadline, (
                f"{self.name} lacks {(wanted - found).most_common(3)} "
                f"and should not have {(found - wanted).most_common(3)}")
            records = self.consumer.consume(10_000, 0.01)
            self.rows.update((each.key() if self.query.key else each.offset(), each.value())
                             for each in records if not each.error())
            if records and records[-1].error():  # the end of the partition
                rows = json.loads(b"[" + b",".join(filter(None, self.rows.values())) + b"]")
                found = collections.Counter(tuple(row[name] for name in names) for row in rows)

    def close(self):
        self.consumer.close()


class Table:
    """A compacted topic, and a view with few rows whose state is the whole table."""

    def __init__(self, node, name, text_bytes):
        transforms.create(node, name, 1, {"cleanup.policy": "compact",
                                          "min.compaction.lag.ms": 3_600_000})
        self.node, self.name, self.amounts = node, name, {}
        self.text = random.Random(1).randbytes(text_bytes // 2).hex()
        query = Query(name, "part, total, letters", f"""SELECT part, sum(amount::int) AS total,
            sum(length(body)) AS letters FROM {name} GROUP BY part""", key="part")
        self.output = Output(node, query, f"{name}_view")
        self.pipeline = view_systems.pipeline_of(node, query, f"{name}_view")
        self.file = self.pipeline.path(f"data/state/{name}_view/state.mdb")

    def write(self, ids, amount):
        """Returns the view's expected rows."""
        produce(self.node, self.name, (
            (f'{{"id":{n}}}',
             f'{{"id":{n},"part":{n % 100},"amount":{amount},"body":"{self.text}"}}', 0)
            for n in ids))
        self.amounts.update(dict.fromkeys(ids, amount))
        parts = collections.defaultdict(list)
        for n, each in self.amounts.items():
            parts[n % 100].append(each)
        return [(part, sum(each), len(each) * len(self.text)) for part, each in parts.items()]

    def wait_for(self, expected, seconds):
        """Returns the peak of anonymous memory."""
        sizes = []
        with repeating(lambda: sizes.append(anonymous_mib(self.pipeline.process.pid))):
            self.output.wait_for(expected, seconds)
        return round(max(sizes))


class Bench(capture.Bench):
    def quiet(self):
        if not self.options.quick:
            machine.wait_quiet((), seconds=2, window=0.3)

    def measure(self, node, start, query, name, count, expected):
        """The time ends when all input is read and the last result is committed."""
        samples, sizes = [], []
        source, result = (confluent_kafka.TopicPartition(each, 0) for each in (query.topic, name))
        self.quiet()
        with (contextlib.closing(Output(node, query, name)) as output,
              contextlib.closing(consumer_of(node, name, "read_uncommitted")) as group,
              start(query, name) as (pid, count_read)):
            samples.append(Sample(0, 0, time.monotonic(), machine.process_cpu(pid)))

            def sample():
                read = samples[-1].offset
                if read < count:
                    read = count_read() if count_read else group.committed([source], 30)[0].offset
                seen = min(max(read, 0), count), group.get_watermark_offsets(result, 30)[1]
                if seen != samples[-1][:2]:
                    samples.append(Sample(*seen, time.monotonic(), machine.process_cpu(pid)))
                sizes.append(anonymous_mib(pid))
                return seen[0] == count

            # More frequent requests for Weir's metrics would take a fifth of its CPU time.
            machine.require(sample, self.options.timeout, f"{name} has read everything", 0.05)
            with repeating(sample):
                output.wait_for(expected, self.options.timeout)
        warm = min((each for each in samples if each.offset < count * 2 / 3),
                   key=lambda each: abs(each.offset - count / 3))
        measured, last = count - warm.offset, samples[-1]
        return {"records_per_s": round(measured / (last.time - warm.time)),
                "cpu_s_per_million": round((last.cpu - warm.cpu) * 1e6 / measured, 2),
                "anonymous_mib": round(max(sizes))}

    def compare(self, topic, count, peer):
        parts = [each for each in self.options.parts
                 if each in QUERIES and QUERIES[each].topic == topic]
        names = [each for each in ("weir", peer) if each in self.options.only]
        if not parts or not names:
            return
        expected = {}
        with Node() as node:
            transforms.create(node, topic, 1)
            produce(node, topic, getattr(view_loads, topic)(count, expected))
            for repetition in range(self.options.repetitions):
                for name in machine.in_turn(names, repetition):
                    warm_up = parts[:1] if name == "flink" and not self.options.quick else []
                    with skipping(name), getattr(view_systems, name)(node, self.options) as start:
                        for index, part in enumerate(warm_up + parts):
                            output = f"{name}_{part}_{repetition}_{index}"
                            figures = self.measure(node, start, QUERIES[part], output, count,
                                                   expected[part])
                            if index >= len(warm_up):
                                self.keep(part, LABELS[name], **figures)

    def latency(self):
        needs_postgres()
        with Postgres(**capture.SETTINGS) as self.server:
            self.prepare()
            mover = capture.Capture(self.fresh(), self.server)
            # Consecutive rows are in different groups, so a slow step hides none of them.
            mover.sink = f"""\n[transform.view]\nto = "view"\nsql = '''
                SELECT id % 5000 AS part, count(*) AS n, max(id) AS id, max(stamp) AS stamp
                FROM "{capture.LIVE}" GROUP BY id % 5000'''\n"""
            self.with_mover(lambda each: self.measure_latency(each, "view"), mover)

    def restore(self):
        count = self.options.keys
        with Node() as node:
            table = Table(node, "items", 20)
            expected = table.write(random.Random(1).sample(range(count), count), 1)
            with table.pipeline as pipeline, contextlib.closing(table.output):
                table.wait_for(expected, self.options.timeout)
                for amount, label in (2, "with the file"), (3, "without the file"):
                    pipeline.kill()
                    if label == "without the file":
                        os.remove(table.file)
                    expected = table.write([0], amount)
                    self.quiet()
                    begin = time.monotonic()
                    pipeline.start()
                    peak = table.wait_for(expected, self.options.timeout)
                    self.keep("restore", f"Weir, {label}", keys=count,
                              seconds=round(time.monotonic() - begin, 2), anonymous_mib=peak)

    def large(self):
        text_bytes = 900
        count = 10 * self.options.memory_mib * 2**20 // text_bytes
        with Node() as node:
            table = Table(node, "documents", text_bytes)
            expected = table.write([0], 0)
            with table.pipeline as pipeline, contextlib.closing(table.output):
                table.wait_for(expected, self.options.timeout)
                phases = {"load": range(count),
                          "random updates": random.Random(1).sample(range(count), count // 20)}
                for amount, (label, ids) in enumerate(phases.items(), 1):
                    limit = Limit(pipeline.process.pid, table.file, self.options.memory_mib)
                    limit.enforce()
                    # The generator is slower than the transform, so it runs first.
                    pipeline.process.send_signal(signal.SIGSTOP)
                    expected = table.write(ids, amount)
                    self.quiet()
                    begin = time.monotonic()
                    pipeline.process.send_signal(signal.SIGCONT)
                    with repeating(limit.enforce):
                        peak = table.wait_for(expected, self.options.timeout)
                    self.keep("large", f"Weir, {label}",
                              rows_per_s=round(len(ids) / (time.monotonic() - begin)),
                              file_mib=os.path.getsize(table.file) >> 20, anonymous_mib=peak,
                              mean_mib=round(statistics.mean(limit.samples)),
                              peak_mib=round(max(limit.samples)))
                wait_for(lambda: pipeline.metric("weir_transform_state_bytes") > count * text_bytes,
                         30, "the state is ten times the limit")

    def run(self):
        self.compare("clicks", self.options.clicks, "streams")
        self.compare("events", self.options.events, "flink")
        for part in self.options.parts * self.options.repetitions:
            if part not in QUERIES and "weir" in self.options.only:
                with skipping(part):
                    getattr(self, part)()


@contextlib.contextmanager
def skipping(what):
    try:
        yield
    except systems.Unavailable as error:
        print(f"SKIPPED: {what} needs {error}", file=sys.stderr)


def arguments():
    parser = pipelines.parser_of(__doc__, ",".join(LABELS))
    parser.set_defaults(repetitions=1, seconds=10, rows=0)
    parser.add_argument("--parts", default=",".join(PARTS), help="default: %(default)s")
    parser.add_argument("--clicks", type=int, default=4_000_000)
    parser.add_argument("--events", type=int, default=3_000_000)
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--memory-mib", type=int, default=150)
    parser.add_argument("--flink-state", choices=("rocksdb", "hashmap"), default="rocksdb")
    parser.add_argument("--timeout", type=int, default=180, help="seconds for one measurement")
    if parser.parse_args().quick:
        parser.set_defaults(clicks=20_000, events=20_000, keys=5000, memory_mib=1, seconds=1)
    options = pipelines.parse(parser)
    options.only, options.parts = options.only.split(","), options.parts.split(",")
    if unknown := set(options.only) - set(LABELS) | set(options.parts) - set(PARTS):
        parser.error(f"unknown system or part: {', '.join(sorted(unknown))}")
    return options


def main():
    options = arguments()
    os.makedirs(options.directory, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="views.", dir=options.directory) as directory:
        bench = Bench(options, directory, None)
        bench.run()
    document.report(options, "views", bench.rows)


if __name__ == "__main__":
    main()
