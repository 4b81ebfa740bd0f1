#!/usr/bin/env tests/python
"""Capture of Postgres beside Postgres's own limits, in the same run: a backlog of changes drained
beside pg_recvlogical into /dev/null, a snapshot beside COPY, the time from a change to a consumer,
from the start of the process to the first event.

    tests/bench/capture.py --write-docs    the whole, on a quiet machine
    tests/bench/capture.py --quick         a smoke test of the harness: the numbers mean nothing
"""
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request

import confluent_kafka

import document
import machine
import pipeline_systems as movers
import pipelines
import systems

sys.path.append(os.path.join(systems.ROOT, "tests/integration"))
# pylint: disable=wrong-import-position
from postgres_capture import debezium_access, source  # noqa: E402
from postgres_server import BIN, Postgres  # noqa: E402

WRITTEN = "kafka_connect_source_task_source_record_write_total"
PER_TRANSACTION = 1000
WARM_UP = 200_000  # changes
RECVLOGICAL = "pg_recvlogical to /dev/null"
RATE = 500  # changes a second
DATABASE = "bench"
ACCOUNTS = "b.public.pgbench_accounts"
LIVE = "b.public.live"
# Each commit is synced, as in production. Autovacuum would disturb whichever system runs just then.
SETTINGS = {"fsync": "on", "shared_buffers": "512MB", "max_wal_size": "16GB",
            "min_wal_size": "4GB", "checkpoint_timeout": "1h", "autovacuum": "off"}


class Source(movers.Weir):
    """`weir run` with one source of a database server."""

    def __init__(self, directory, server, delivery="exactly_once", bootstrap=None):
        super().__init__(directory, bootstrap, delivery)
        self.label = f"Weir, {delivery.replace('_', ' ')}"
        self.server, self.begun, self.runs = server, 0.0, 0

    def run(self, components):
        self.runs += 1
        self.begun = time.monotonic()
        super().run(components)

    def pause(self):
        """Ends the process; its directory stays."""
        self.process.terminate()
        self.process.wait(timeout=30)

    def wait_streaming(self):
        def streaming():
            if self.process.poll() is not None:
                raise RuntimeError(f"it has ended: {self.said()}")
            # While a slot is made it is active, too.
            return self.said().count("streaming from") >= self.runs
        if not machine.wait_until(streaming, 30):
            raise RuntimeError(f"it does not stream: {self.said()}")

    def said(self):
        with open(self.output, encoding="utf-8", errors="replace") as text:
            return text.read()[-20000:]

    def written(self):
        """Records in the topics whose transactions are committed."""
        with urllib.request.urlopen(f"http://{self.http}/metrics", timeout=20) as page:
            found = re.search(rf"^{WRITTEN}\{{.* (\d+)$", page.read().decode(), re.M)
        return int(found.group(1)) if found else 0

    def wait_records(self, topic, count, seconds=600):
        """Until so many are in the topic, markers of transactions apart."""
        def complete(end):
            if self.process.poll() is not None:
                raise RuntimeError("it has ended")
            return end >= count and self.written() >= count
        try:
            movers.wait_for_end(self.address, topic, complete, seconds)
        except RuntimeError as error:
            error.add_note(self.said())
            raise
        return time.monotonic() - self.begun

    def wait_next(self, topic, offset, seconds=30):
        """Until a reader of what is committed has the record behind `offset`."""
        host, port = self.address.split(":")

        def listens():
            with socket.socket() as probe:
                return probe.connect_ex((host, int(port))) == 0
        # A client that tries too early waits for its own backoff.
        if not machine.wait_until(listens, seconds):
            raise RuntimeError(f"its broker does not listen: {self.said()}")
        reader = confluent_kafka.Consumer({
            "bootstrap.servers": self.address, "group.id": "none", "log_level": 0,
            "enable.auto.commit": False, "isolation.level": "read_committed"})
        reader.assign([confluent_kafka.TopicPartition(topic, 0, offset)])
        record = reader.poll(seconds)
        passed = time.monotonic() - self.begun
        reader.close()
        if record is None or record.error():
            raise RuntimeError(f"no record came: {self.said()}")
        return passed


class Capture(Source):
    """A Postgres source."""

    def __init__(self, directory, server, delivery="exactly_once", bootstrap=None):
        super().__init__(directory, server, delivery, bootstrap)
        self.more_options, self.sink = {}, ""
        self.slot = f"w_{os.path.basename(directory)}"

    def start(self, table, snapshot):
        options = {**debezium_access(self.server, DATABASE), "topic.prefix": "b",
                   "slot.name": self.slot, "publication.name": self.slot,
                   "table.include.list": f"public\\.{table}", "snapshot.mode": snapshot,
                   "delivery": self.delivery, **self.more_options}
        self.run(source("pg", options) + self.sink)

    def pause(self):
        super().pause()
        wait_for_idle(self.server, self.slot)

    def stop(self):
        super().stop()
        drop_slot(self.server, self.slot)


class DebeziumWorker(movers.Connect):
    """A worker of Kafka Connect for Debezium's connectors, with its own Apache Kafka."""
    JSON = "org.apache.kafka.connect.json.JsonConverter"
    # With its defaults, Debezium waits 500 ms for a batch and reads a snapshot with one thread.
    TUNING = {"poll_interval_ms": "5", "max_batch_size": "8192", "max_queue_size": "32768",
              "snapshot_max_threads": "2", **movers.Connect.LARGE_BATCHES}

    def __init__(self, directory, plugins, **worker):
        self.kafka = pipelines.Kafka(os.path.dirname(directory))
        try:
            super().__init__(directory, self.kafka.address, heap="-Xms2G -Xmx2G",
                             plugin_path=plugins, plugin_discovery="service_load", **worker)
        except BaseException:
            self.kafka.stop()
            raise
        self.used = 0.0

    def wait_records(self, topic, count, seconds=600):
        """A connector takes seconds to start, so time and CPU count from its first record. The
        records that are in the topic by then are free."""
        movers.wait_for_end(self.address, topic, bool, 60)
        self.used, begin = super().cpu(), time.monotonic()
        movers.wait_for_end(self.address, topic, lambda end: end >= count, seconds)
        return time.monotonic() - begin

    def cpu(self):
        """Without the broker, which is another process."""
        return super().cpu() - self.used

    def stop(self):
        super().stop()
        self.kafka.stop()


class Debezium(DebeziumWorker):
    """The Postgres connector."""
    label = "Debezium 3.7.0 on Kafka Connect"
    database = DATABASE

    def __init__(self, directory, server, *more_plugins, **worker):
        plugins = ",".join([systems.run_tool("tests/peers/debezium.sh"), *more_plugins])
        super().__init__(directory, plugins, **worker)
        self.server, self.slot = server, f"w_{os.path.basename(directory)}"
        self.name = "b"  # the connector's name is also its topic prefix

    def warm_up(self, update_accounts):
        """Another connector captures some updates, so that the JVMs compile their code."""
        name, self.name = self.name, "warm"
        self.start("pgbench_accounts", "never")
        self.wait_streaming()
        self.wait_records("warm.public.pgbench_accounts", update_accounts())
        self.pause()
        drop_slot(self.server, self.slot)
        self.name = name

    def start(self, table, snapshot):
        if self.resume(self.name):
            return
        access = {key.replace(".", "_"): value
                  for key, value in debezium_access(self.server, self.database).items()}
        self.configure(self.name, **access, topic_prefix=self.name, slot_name=self.slot,
                       connector_class="io.debezium.connector.postgresql.PostgresConnector",
                       publication_name=self.slot, table_include_list=f"public\\.{table}",
                       publication_autocreate_mode="filtered", plugin_name="pgoutput",
                       snapshot_mode={"never": "no_data"}.get(snapshot, snapshot),
                       key_converter=self.JSON, value_converter=self.JSON,
                       key_converter_schemas_enable="false",
                       value_converter_schemas_enable="false", **self.TUNING)

    def wait_streaming(self):
        """A slot is also active while it is created, but its sender has another state then."""
        senders = f"""select pid from pg_stat_replication, pg_replication_slots
            where pid = active_pid and slot_name = '{self.slot}'
            and state in ('catchup', 'streaming')"""
        if not machine.wait_until(lambda: self.server.sql(senders), 60, 0.1):
            raise RuntimeError(f"Debezium does not stream: {self.last_words()}")

    def pause(self):
        self.halt(self.name, "stop")
        wait_for_idle(self.server, self.slot)

    def stop(self):
        super().stop()
        drop_slot(self.server, self.slot, self.database)


def wait_for_idle(server, slot):
    machine.require(lambda: not (server.slot(slot) or {}).get("active"), 60,
                    f"the slot {slot} is idle")


def drop_slot(server, slot, database=DATABASE):
    wait_for_idle(server, slot)
    if server.slot(slot):
        server.sql(f"select pg_drop_replication_slot('{slot}')")
    server.sql(f"drop publication if exists {slot}", database)


class Bench:
    def __init__(self, options, directory, server):
        self.options, self.directory, self.server = options, directory, server
        self.rows, self.serial = [], 0

    def fresh(self):
        self.serial += 1
        return os.path.join(self.directory, f"{self.serial}")

    def keep(self, work, system, **numbers):
        self.rows.append({"work": work, "system": system, **numbers})
        print(f"{work:<22}{system:<36}" + ", ".join(f"{k} {v}" for k, v in numbers.items()),
              file=sys.stderr, flush=True)

    def prepare(self):
        self.server.sql(f"create database {DATABASE}")
        self.create_accounts()

    def create_accounts(self):
        self.server.sql(f"""drop table if exists pgbench_accounts, live;
            create table pgbench_accounts(aid int, bid int, abalance int, filler char(84));
            insert into pgbench_accounts select g, g / 100000 + 1, 0, ''
            from generate_series(1, {self.options.rows}) g;
            alter table pgbench_accounts add primary key (aid);
            create table live(id int primary key, stamp bigint)""", DATABASE)
        self.server.sql("vacuum analyze pgbench_accounts", DATABASE)
        # Its slots count, and its WAL.
        self.server.sql("checkpoint")

    def quiet(self):
        if not self.options.quick:
            machine.wait_quiet((), seconds=15)

    def keep_rows(self, work, system, count, seconds, process=None):
        self.keep(work, system, rows_per_s=round(count / seconds),
                  cpu_s_per_million=process and round(process.cpu() / count * 1e6, 2),
                  peak_mib=process and process.memory())

    def with_capture(self, work, delivery="exactly_once"):
        self.with_mover(work, Capture(self.fresh(), self.server, delivery))

    def with_debezium(self, work):
        def warm_work(mover):
            mover.warm_up(lambda: self.update_accounts(min(self.options.changes, WARM_UP)))
            self.create_accounts()
            work(mover)
        if self.options.debezium:
            self.with_mover(warm_work, Debezium(self.fresh(), self.server))

    def alternate(self, *measurements):
        """Every system gets new tables, without the dead rows of the previous one."""
        for repetition in range(self.options.repetitions):
            for measure in machine.in_turn(measurements, repetition):
                self.create_accounts()
                measure()

    def with_mover(self, work, mover):
        try:
            work(mover)
        finally:
            mover.stop()

    def drain(self):
        self.alternate(lambda: self.with_capture(self.measure_drain), self.measure_recvlogical,
                       lambda: self.with_debezium(self.measure_drain))

    def update_accounts(self, count=None):
        count = (count or self.options.changes) // PER_TRANSACTION * PER_TRANSACTION
        self.server.sql(f"""do $$ begin for k in 0..{count // PER_TRANSACTION - 1} loop
            update pgbench_accounts set abalance = abalance + 1 where aid between
            k * {PER_TRANSACTION} % {self.options.rows} + 1 and
            k * {PER_TRANSACTION} % {self.options.rows} + {PER_TRANSACTION};
            commit; end loop; end $$""", DATABASE)
        return count

    def measure_drain(self, mover):
        """The backlog waits in the slot of a paused system."""
        mover.start("pgbench_accounts", "never")
        mover.wait_streaming()
        mover.pause()
        paused = self.server.slot(mover.slot)
        count = self.update_accounts()
        self.quiet()
        if self.server.slot(mover.slot) != paused:
            raise RuntimeError(f"{mover.label} has used its slot while it was paused")
        mover.start("pgbench_accounts", "never")
        self.keep_rows("drain", mover.label, count, mover.wait_records(ACCOUNTS, count), mover)

    def measure_recvlogical(self):
        self.server.sql("create publication plain for table pgbench_accounts", DATABASE)
        self.server.sql("select pg_create_logical_replication_slot('plain', 'pgoutput')", DATABASE)
        count = self.update_accounts()
        end = self.server.value("select pg_current_wal_flush_lsn()")
        seconds = self.time_client("pg_recvlogical", "-S", "plain", "--start", "-f", os.devnull,
                                   "-E", end, "-o", "proto_version=1", "-o",
                                   "publication_names=plain")
        self.keep_rows("drain", RECVLOGICAL, count, seconds)
        drop_slot(self.server, "plain")

    def time_client(self, program, *arguments):
        """It connects by TCP, as Weir does."""
        self.quiet()
        begin = time.monotonic()
        subprocess.run([os.path.join(BIN, program), "-d", self.server.dsn(DATABASE), *arguments],
                       stdout=subprocess.DEVNULL, check=True)
        return time.monotonic() - begin

    def snapshot(self):
        self.alternate(self.measure_copy, lambda: self.with_capture(self.measure_snapshot),
                       lambda: self.with_debezium(self.measure_snapshot))

    def measure_copy(self):
        seconds = self.time_client("psql", "-X", "-c", "copy pgbench_accounts to stdout")
        self.keep_rows("snapshot", "COPY TO STDOUT", self.options.rows, seconds)

    def measure_snapshot(self, mover):
        self.quiet()
        mover.start("pgbench_accounts", "initial")
        seconds = mover.wait_records(ACCOUNTS, self.options.rows)
        self.keep_rows("snapshot", mover.label, self.options.rows, seconds, mover)

    def latency(self):
        self.alternate(lambda: self.with_capture(self.measure_latency),
                       lambda: self.with_capture(self.measure_latency, "at_least_once"),
                       lambda: self.with_debezium(self.measure_latency))

    def measure_latency(self, mover, topic=LIVE):
        mover.start("live", "never")
        mover.wait_streaming()
        self.quiet()
        writer = Writer(self.server)
        writer.start()
        ages, after = [], []
        try:
            consumer = confluent_kafka.Consumer({
                "bootstrap.servers": mover.address, "group.id": "none", "log_level": 0,
                "isolation.level": "read_committed", "fetch.wait.max.ms": 100,
                "topic.metadata.refresh.interval.ms": 100})
            movers.wait_for_end(mover.address, topic, bool, 30)
            consumer.assign([confluent_kafka.TopicPartition(topic, 0, confluent_kafka.OFFSET_END)])
            warm, end = time.monotonic() + 2, time.monotonic() + 2 + self.options.seconds
            cpu = None
            while time.monotonic() < end:
                message = consumer.poll(0.1)
                now = time.monotonic_ns()
                if message is None or message.error() or time.monotonic() < warm:
                    continue
                if cpu is None:
                    cpu, begin = mover.cpu(), time.monotonic()
                value = json.loads(message.value())
                row = value.get("after", value)
                ages.append((now - row["stamp"]) / 1e6)
                # The writer may be told of its commit later than the consumer of the change.
                after.append(max(0, now - writer.ends.get(row["id"], now)) / 1e6)
            cores = (mover.cpu() - (cpu or 0.0)) / (time.monotonic() - begin)
            consumer.close()
        finally:
            writer.end()
        ages.sort()
        after.sort()
        self.keep("latency", mover.label, records=len(ages), p50_ms=percentile(ages, 50),
                  p99_ms=percentile(ages, 99), commit_p50_ms=percentile(writer.commits, 50),
                  after_commit_p50_ms=percentile(after, 50),
                  after_commit_p99_ms=percentile(after, 99),
                  cores=round(cores, 3), resident_mib=mover.memory())

    def start(self):
        """A source that is known, and a change that waits for it."""
        for _ in range(self.options.repetitions):
            self.with_capture(self.measure_start)

    def measure_start(self, mover):
        self.server.sql("delete from live", DATABASE)
        mover.start("live", "never")
        mover.wait_streaming()
        self.server.sql("insert into live values (1, 1)", DATABASE)
        mover.wait_records(LIVE, 1, 30)
        mover.pause()
        self.server.sql("insert into live values (2, 2)", DATABASE)
        self.quiet()
        mover.start("live", "never")
        seconds = mover.wait_next(LIVE, 1)
        self.keep("start", "Weir, exactly once", first_event_ms=round(seconds * 1000))


class Writer(threading.Thread):
    """A change each two milliseconds, as late as the clock lets it be, with the time before it."""

    def __init__(self, server):
        super().__init__(daemon=True)
        self.session = server.connect(DATABASE)
        self.ending = threading.Event()
        self.commits, self.ends = [], {}

    def run(self):
        due, number = time.monotonic(), 0
        with self.session.cursor() as cursor:
            cursor.execute("truncate live")
            while not self.ending.wait(max(0.0, due - time.monotonic())):
                number += 1
                begin = time.monotonic_ns()
                cursor.execute("insert into live values (%s, %s)", (number, begin))
                self.ends[number] = time.monotonic_ns()
                self.commits.append((self.ends[number] - begin) / 1e6)
                due += 1 / RATE

    def end(self):
        self.ending.set()
        self.join()
        self.commits.sort()
        self.session.close()


def percentile(ordered, percent):
    return round(ordered[min(len(ordered) - 1, len(ordered) * percent // 100)], 2)


def arguments():
    parser = pipelines.parser_of(__doc__, "drain,snapshot,latency,start")
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--changes", type=int, default=1_000_000)
    parser.add_argument("--debezium", action="store_true", help="beside it in the same run")
    options = pipelines.parse(parser)
    if options.quick:
        options.repetitions, options.rows, options.changes, options.seconds = 1, 5000, 5000, 1
    return options


def main():
    options = arguments()
    if not os.path.exists(os.path.join(BIN, "initdb")):
        print("SKIPPED: Postgres 15 is not here")
        return systems.SKIPPED
    os.makedirs(options.directory, exist_ok=True)
    directory = tempfile.mkdtemp(prefix="capture.", dir=options.directory)
    try:
        with Postgres(**SETTINGS) as server:
            bench = Bench(options, directory, server)
            bench.prepare()
            for work in options.only.split(","):
                getattr(bench, work)()
    finally:
        shutil.rmtree(directory, ignore_errors=True)
    document.report(options, "capture", bench.rows)
    return 0


if __name__ == "__main__":
    sys.exit(main())
