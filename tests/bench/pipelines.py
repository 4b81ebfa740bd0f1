#!/usr/bin/env tests/python
"""Weir's connectors beside those of others: tailing a file, the time from an append to a consumer,
and topics to files and to an HTTP server. One command, one run, all numbers.

    tests/bench/pipelines.py --write-docs    the whole, on a quiet machine
    tests/bench/pipelines.py --quick         a smoke test of the harness: the numbers mean nothing
"""
import argparse
import contextlib
import functools
import os
import shutil
import statistics
import sys
import tempfile
import threading
import time

import confluent_kafka
from confluent_kafka.admin import AdminClient, NewTopic

import document
import machine
import pipeline_systems as movers
import systems

LINE = 200  # bytes, with its end


def write_lines(path, count):
    """Lines that are all different and know their number."""
    filler = "the quick brown fox jumps over the lazy dog " * 5
    with open(path, "w", encoding="ascii", buffering=1 << 20) as out:
        for number in range(count):
            head = f"{number:012d} "
            out.write(head + filler[:LINE - 1 - len(head)] + "\n")


def fill_topic(address, topic, count):
    """Records of JSON, as long as the lines are."""
    producer = confluent_kafka.Producer({"bootstrap.servers": address, "linger.ms": 20,
                                         "queue.buffering.max.messages": 200000})
    filler = "x" * (LINE - 40)
    for number in range(count):
        value = f'{{"seq":{number:012d},"text":"{filler}"}}'.replace(":0", ":1", 1)
        while True:
            try:
                producer.produce(topic, value)
                break
            except BufferError:
                producer.poll(0.05)
    producer.flush()


def read_all(address, topic, count):
    """A broker that has just begun to run answers at half its speed: it is not measured so."""
    consumer = confluent_kafka.Consumer({"bootstrap.servers": address, "group.id": "none",
                                         "log_level": 0})
    try:
        consumer.assign([confluent_kafka.TopicPartition(topic, 0, 0)])
        got, end = 0, time.monotonic() + 60
        while got < count and time.monotonic() < end:
            got += len(consumer.consume(10000, 1.0))
    finally:
        consumer.close()


class Kafka:
    """A node of Apache Kafka for those who have no broker of their own."""
    def __init__(self, directory):
        systems.Kafka.install()
        # By default, every new group waits three seconds, which would count against its client.
        self.node = systems.Kafka(directory, {"group.initial.rebalance.delay.ms": 0})
        self.node.prepare()
        self.node.launch()
        if not machine.wait_until(self.answers, 60, 0.1):
            raise RuntimeError("Apache Kafka does not start")
        self.address = self.node.address

    def answers(self):
        admin = confluent_kafka.Consumer({"bootstrap.servers": self.node.address,
                                          "group.id": "none", "log_level": 0})
        try:
            admin.list_topics(timeout=2)
            return True
        except confluent_kafka.KafkaException:
            return False
        finally:
            admin.close()

    def create(self, topic):
        admin = AdminClient({"bootstrap.servers": self.address})
        admin.create_topics([NewTopic(topic, 1, 1)])[topic].result()

    def stop(self):
        self.node.remove()


class Bench:
    def __init__(self, options, directory):
        self.options, self.directory = options, directory
        self.rows = []  # of {"work", "system", numbers...}
        self.serial = 0

    def fresh(self):
        self.serial += 1
        return os.path.join(self.directory, f"{self.serial}")

    def keep(self, work, system, **numbers):
        self.rows.append({"work": work, "system": system, **numbers})
        print(f"{work:<10}{system:<44}" + ", ".join(f"{k} {v}" for k, v in numbers.items()),
              file=sys.stderr, flush=True)

    def measure_tail(self, mover, path, count, topic):
        """From the start of the job until the last line can be consumed."""
        last = f"{count - 1:012d}".encode()
        begin, used = time.monotonic(), None
        if mover.process is not None:
            used = mover.cpu()
        mover.tail(path, topic)

        def complete(end):
            return end >= count and (movers.last_line(mover.address, topic, end)
                                     or b"").startswith(last)
        movers.wait_for_end(mover.address, topic, complete, 600)
        seconds = time.monotonic() - begin
        cpu = mover.cpu() - (used or 0.0)
        gib = count * LINE / 2**30
        self.keep("tail", mover.label, mb_per_s=round(count * LINE / 1e6 / seconds, 1),
                  cpu_s_per_gib=round(cpu / gib, 2), peak_mib=mover.memory())

    def tail(self):
        """The systems without a broker share one Apache Kafka, which is warmed up first."""
        path, count = os.path.join(self.directory, "lines.log"), self.options.lines
        write_lines(path, count)
        kafka = Kafka(self.directory)
        makers = [lambda: movers.Weir(self.fresh()),
                  lambda: movers.Weir(self.fresh(), delivery="at_least_once"),
                  lambda: movers.Weir(self.fresh(), kafka.address),
                  lambda: movers.SyslogNg(self.fresh(), kafka.address),
                  lambda: self.warm_connect(kafka, path)]
        try:
            fill_topic(kafka.address, "warm", min(count, 1_000_000))
            # Kafka creates its transaction log for the first transactional producer.
            confluent_kafka.Producer({"bootstrap.servers": kafka.address, "log_level": 0,
                                      "transactional.id": "warm"}).init_transactions(60)
            for repetition in range(self.options.repetitions):
                for number, make in enumerate(machine.in_turn(makers, repetition)):
                    topic = f"lines-{repetition}-{number}"
                    kafka.create(topic)
                    self.with_mover(make, functools.partial(self.measure_tail, path=path,
                                                            count=count, topic=topic))
        finally:
            kafka.stop()
        os.remove(path)

    def warm_connect(self, kafka, path):
        """A worker whose JVM has compiled the connector's code."""
        worker = movers.Connect(self.fresh(), kafka.address)
        topic, count = f"warm-{self.serial}", min(self.options.lines, 300_000)
        try:
            worker.tail(path, topic)
            movers.wait_for_end(kafka.address, topic, lambda end: end >= count, 120)
            worker.halt(topic, "stop")
        except BaseException:
            worker.stop()
            raise
        return worker

    def latency(self):
        """1,000 lines a second are appended with the time; a consumer says how old they are."""
        for _ in range(self.options.repetitions):
            for mode in ("exactly_once", "at_least_once"):
                self.with_mover(lambda mode=mode: movers.Weir(self.fresh(), delivery=mode),
                                self.measure_latency)

    def measure_latency(self, mover):
        path = os.path.join(mover.directory, "live.log")
        with open(path, "w", encoding="ascii"):
            pass
        mover.tail(path, "live")
        stop = threading.Event()
        writer = threading.Thread(target=append, args=(path, stop))
        writer.start()
        ages = []
        try:
            consumer = confluent_kafka.Consumer({
                "bootstrap.servers": mover.address, "group.id": "none", "log_level": 0,
                "isolation.level": "read_committed", "fetch.wait.max.ms": 100,
                "topic.metadata.refresh.interval.ms": 100})
            movers.wait_for_end(mover.address, "live", bool, 30)
            consumer.assign([confluent_kafka.TopicPartition("live", 0,
                                                            confluent_kafka.OFFSET_END)])
            warm, end = time.monotonic() + 2, time.monotonic() + 2 + self.options.seconds
            cpu = None
            while time.monotonic() < end:
                message = consumer.poll(0.1)
                now = time.monotonic_ns()
                if message is None or message.error() or time.monotonic() < warm:
                    continue
                if cpu is None:
                    cpu = mover.cpu()
                ages.append((now - int(message.value()[:20])) / 1e6)
            cores = (mover.cpu() - (cpu or 0.0)) / self.options.seconds
            consumer.close()
        finally:
            stop.set()
            writer.join()
        ages.sort()
        self.keep("latency", mover.label, records=len(ages),
                  p50_ms=round(statistics.median(ages), 2),
                  p99_ms=round(ages[len(ages) * 99 // 100], 2), cores=round(cores, 3))

    def measure_file_sink(self, mover, count, path):
        """From the first byte in the file until the last; the time before it is start-up: of the
        process for Weir, of the connector for Connect, and of the consumer group for both."""
        begin = time.monotonic()
        mover.to_file("records", path)
        first = self.watch(mover, lambda: size_of(path) > 0, 45)
        used, early = mover.cpu(), size_of(path)
        self.watch(mover, lambda: size_of(path) >= self.expected_bytes, 120)
        seconds = time.monotonic() - first
        share = (self.expected_bytes - early) / self.expected_bytes
        self.keep("to file", mover.label.replace("into", "from"),
                  records_per_s=round(count * share / seconds),
                  cpu_s_per_million=round((mover.cpu() - used) / (count * share) * 1e6, 2),
                  startup_s=round(first - begin, 2), peak_mib=mover.memory())

    def to_http(self):
        for _ in range(self.options.repetitions):
            with self.warm_topic() as (address, count):
                self.with_mover(lambda address=address: movers.Weir(self.fresh(), address),
                                lambda mover, count=count: self.measure_http_sink(mover, count))

    def measure_http_sink(self, mover, count):
        """From the first record that the server has until the last."""
        server = movers.HttpCounter(self.fresh())
        try:
            begin = time.monotonic()
            mover.to_http("records", server.port)
            first = self.watch(mover, lambda: (server.count() or 0) > 0, 90)
            used, early = mover.cpu(), server.count()
            self.watch(mover, lambda: (server.count() or 0) >= count, 120)
            seconds = time.monotonic() - first
            done = count - early
            self.keep("to http", "Weir, at least once, from Apache Kafka",
                      records_per_s=round(done / seconds),
                      cpu_s_per_million=round((mover.cpu() - used) / done * 1e6, 2),
                      startup_s=round(first - begin, 2), peak_mib=mover.memory())
        finally:
            server.stop()

    @staticmethod
    def watch(mover, condition, seconds):
        """The time when it came true, to a few milliseconds; says what the mover said if not."""
        end = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > end or mover.process.poll() is not None:
                raise RuntimeError(f"{mover.label} did not get there: {mover.last_words()}")
            time.sleep(0.005)
        return time.monotonic()

    def to_file(self):
        for repetition in range(self.options.repetitions):
            with self.warm_topic() as (address, count):
                self.expected_bytes = count * (LINE - 40 + len('{"seq":,"text":""}') + 12 + 1)
                for mover in machine.in_turn((movers.Weir, movers.Connect), repetition):
                    self.with_mover(
                        lambda mover=mover, address=address: mover(self.fresh(), address),
                        lambda mover, count=count: self.measure_file_sink(
                            mover, count, os.path.join(mover.directory, "out.jsonl")))

    @contextlib.contextmanager
    def warm_topic(self):
        """The topic `records` of an Apache Kafka that has given it out a few times: its address,
        and how many there are."""
        kafka, count = Kafka(self.directory), self.options.records
        try:
            fill_topic(kafka.address, "records", count)
            for _ in range(3):
                read_all(kafka.address, "records", count)
            yield kafka.address, count
        finally:
            kafka.stop()

    def with_mover(self, make, work):
        try:
            mover = make()
        except systems.Unavailable as error:
            print(f"SKIPPED: {error} is not here", file=sys.stderr)
            return
        try:
            machine.wait_quiet((), seconds=30 if not self.options.quick else 1)
            work(mover)
        finally:
            mover.stop()


def append(path, stop):
    """A line each millisecond, as late as the clock lets it be."""
    due = time.monotonic()
    with open(path, "a", encoding="ascii", buffering=1) as out:
        while not stop.is_set():
            out.write(f"{time.monotonic_ns():020d} {'x' * (LINE - 22)}\n")
            due += 0.001
            time.sleep(max(0.0, due - time.monotonic()))


def size_of(path):
    try:
        return os.stat(path).st_size
    except FileNotFoundError:
        return 0


def parser_of(about, works, has_seconds=True):
    """What the benchmarks of pipelines and of capture have in common."""
    parser = argparse.ArgumentParser(description=about,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--repetitions", type=int, default=3)
    if works:
        parser.add_argument("--only", default=works, help="default: %(default)s")
    if has_seconds:
        parser.add_argument("--seconds", type=int, default=15, help="of a latency measurement")
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--write-docs", action="store_true")
    parser.add_argument("--directory", default=os.path.join(systems.ROOT, "build/bench"))
    return parser


def parse(parser):
    options = parser.parse_args()
    if options.quick and options.write_docs:
        parser.error("the figures of --quick are meaningless, so --write-docs is not allowed")
    options.directory = os.path.abspath(options.directory)
    return options


def arguments():
    parser = parser_of(__doc__, "tail,latency,to_file,to_http")
    parser.add_argument("--lines", type=int, default=2**30 // LINE)
    parser.add_argument("--records", type=int, default=3_000_000)
    options = parse(parser)
    if options.quick:
        options.repetitions, options.lines, options.records, options.seconds = 1, 20000, 20000, 1
    return options


def main():
    options = arguments()
    os.makedirs(options.directory, exist_ok=True)
    directory = tempfile.mkdtemp(prefix="pipelines.", dir=options.directory)
    bench = Bench(options, directory)
    try:
        for work in options.only.split(","):
            getattr(bench, work)()
    finally:
        shutil.rmtree(directory, ignore_errors=True)
    document.report(options, "pipelines", bench.rows)
    return 0


if __name__ == "__main__":
    sys.exit(main())
