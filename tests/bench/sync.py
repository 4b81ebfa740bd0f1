#!/usr/bin/env tests/python
"""The Postgres sink compared with logical replication and Debezium's JDBC sink: the first load, a
backlog of changes and latency. Also an exact snapshot compared with COPY, and the cost of cuts.
The parts wide-weir and wide-logical copy 50 wide tables instead of one narrow table.

    tests/bench/sync.py --write-docs    everything, on a quiet machine
    tests/bench/sync.py --only weir     Weir alone, end to end
    tests/bench/sync.py --quick         tests the harness; its figures are meaningless
"""
import contextlib
import os
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

import capture
import document
import machine
import pipeline_systems as movers
import pipelines
import systems
from capture import ACCOUNTS, DATABASE, LIVE
from node import read_text, wait_for, write_text
from postgres_capture import component
from postgres_server import PASSWORD, Postgres, needs_postgres
from sync_pair import Database
from wide_tables import Wide

RATE = 1000  # transactions per second
EMPTY = "drop schema if exists weir, public cascade; create schema public"
TARGET = """
    create table pgbench_accounts(aid int primary key, bid int, abalance int, filler char(84));
    create table live(id int primary key, stamp bigint,
                      inserted timestamptz default clock_timestamp())"""


class Accounts:
    """The narrow workload. `create` fills the source and makes the target's empty tables; `change`
    writes the backlog and returns its size. The queries `last_loaded` and `last_changed` return
    the same rows in both databases once the load or the backlog has arrived."""
    prefix, tables, has_latency = "", ["pgbench_accounts", "live"], True

    def __init__(self, bench):
        self.bench, self.rows = bench, bench.options.rows
        balance = "select abalance from pgbench_accounts where aid = {}"
        self.last_loaded = balance.format(self.rows)
        self.last_changed = balance.format(bench.options.changes)

    def create(self):
        self.bench.create_accounts()
        self.bench.source("create sequence ids")
        self.bench.target(TARGET)

    def change(self):
        return self.bench.update_accounts()


class System:
    """A system begins paused. `fill` is not measured; `resume` starts the measured work."""
    process, prefix = None, ""

    def __init__(self, bench, cleanup):
        self.bench, self.cleanup, self.target = bench, cleanup, bench.target
        self.pattern = f"({'|'.join(bench.workload.tables)})"

    def capture(self, options, bootstrap=None):
        weir = capture.Capture(self.bench.fresh(), self.bench.server, bootstrap=bootstrap)
        self.cleanup.callback(weir.stop)
        weir.more_options = options
        return weir

    def fill(self, records):
        pass

    def is_loaded(self):
        return True

    def cpu(self):
        running = self.process and self.process.process and self.process.process.poll() is None
        return self.process.cpu() if running else 0.0


class Weir(System):
    label = "Weir, end to end"

    def __init__(self, bench, cleanup):
        super().__init__(bench, cleanup)
        self.process = self.capture({"format": "exact"})
        self.sink = component("sink", "copy", {"dsn": self.target.dsn, "from": ["b.*"]})

    def resume(self):
        self.process.sink = self.sink
        self.process.start(self.pattern, "initial")

    def pause(self):
        self.process.pause()

    def is_loaded(self):
        return self.target("select from weir.sinks where state = 'streaming'")


class WeirSink(Weir):
    label, prefix = "Weir, sink alone", "sink "

    def fill(self, records):
        self.process.sink = ""
        self.process.start(self.pattern, "initial")
        self.process.wait_streaming()
        self.process.wait_records(ACCOUNTS, records)
        self.pause()

    def resume(self):
        self.process.run(self.sink)


class Logical(System):
    label = "logical replication, end to end"

    def __init__(self, bench, cleanup):
        super().__init__(bench, cleanup)
        bench.source(f"create publication native for table {', '.join(bench.workload.tables)}")
        cleanup.callback(capture.drop_slot, bench.server, "native")
        self.target(f"create subscription native connection '{bench.server.dsn(DATABASE)}' "
                    "publication native with (enabled = false, binary = true)")
        cleanup.callback(self.target, "drop subscription native")

    def resume(self):
        self.target("alter subscription native enable")

    def is_loaded(self):
        """A table leaves these states in the transaction that copies its rows."""
        return not self.target("select from pg_subscription_rel where srsubstate in ('i', 'd')")

    def pause(self):
        wait_for(lambda: not self.target("select from pg_subscription_rel where srsubstate <> 'r'"),
                 60, "all tables are ready")
        self.target("alter subscription native disable")
        capture.wait_for_idle(self.bench.server, "native")


class Jdbc(System):
    label, prefix = "Debezium JDBC 3.3.1, sink alone", "sink "

    def __init__(self, bench, cleanup):
        super().__init__(bench, cleanup)
        plugins = systems.run_tool("tests/peers/debezium.sh", "jdbc")
        kafka = pipelines.Kafka(bench.directory)
        cleanup.callback(kafka.stop)
        # With one thread, the last row of the table is also the last of the topic.
        self.source = self.capture({"converter": "json_schema", "key_converter": "json_schema",
                                    "snapshot.threads": 1}, kafka.address)
        self.source.start(self.pattern, "initial")
        self.records = 0
        self.process = movers.Connect(bench.fresh(), kafka.address, heap="-Xms2G -Xmx2G",
                                      plugin_path=plugins, plugin_discovery="service_load")
        cleanup.callback(self.process.stop)
        self.target("drop table if exists warm;"
                    "create table warm(like pgbench_accounts including all)")
        self.configure("warm", "warm")
        bench.wait(self, lambda: self.target(
            f"select from warm where aid = {min(bench.options.rows, 100_000)}"))
        self.process.halt("warm", "stop")
        self.target("drop table warm")

    def configure(self, name, table):
        self.process.configure(
            name, connector_class="io.debezium.connector.jdbc.JdbcSinkConnector",
            connection_url=f"jdbc:postgresql://127.0.0.1:{self.target.server.port}/{DATABASE}"
                           "?reWriteBatchedInserts=true",
            connection_username="postgres", connection_password=PASSWORD,
            topics=f"{ACCOUNTS},{LIVE}", collection_name_format=table, insert_mode="upsert",
            primary_key_mode="record_key", delete_enabled="true", use_reduction_buffer="true",
            batch_size="5000", consumer_override_max_poll_records="5000",
            consumer_override_max_partition_fetch_bytes=str(16 << 20),
            key_converter=capture.Debezium.JSON, value_converter=capture.Debezium.JSON)

    def fill(self, records):
        self.records += records
        self.source.wait_records(ACCOUNTS, self.records)

    def resume(self):
        if not self.process.resume("copy"):
            self.configure("copy", "${source.table}")

    def pause(self):
        self.process.halt("copy", "pause")


COPIES = {"weir": (Weir, Accounts), "sink": (WeirSink, Accounts), "logical": (Logical, Accounts),
          "jdbc": (Jdbc, Accounts), "wide-weir": (Weir, Wide), "wide-logical": (Logical, Wide)}


def server_cpu(server):
    postmaster = read_text(os.path.join(server.data, "postmaster.pid")).split()[0]
    return machine.family_cpu(int(postmaster))


class Bench(capture.Bench):
    def __init__(self, options, directory, server, target):
        super().__init__(options, directory, server)
        self.source, self.target = Database(server, DATABASE), Database(target, DATABASE)
        self.workload = None

    def wait(self, system, condition):
        try:
            machine.require(condition, 60 if self.options.quick else 300, system.label)
        except AssertionError as error:
            error.add_note(system.process.last_words() if system.process else "")
            raise

    def measure_backlog(self, work, system, count, last):
        wanted = self.source(last)
        system.fill(count)
        for each in (self.source, self.target):
            each("checkpoint")
        self.quiet()

        def cpu():
            return system.cpu(), server_cpu(self.server), server_cpu(self.target.server)

        before, begin = cpu(), time.monotonic()
        system.resume()
        self.wait(system, lambda: self.target(last) == wanted and system.is_loaded())
        seconds = time.monotonic() - begin
        own, source, target = (round((end - start) / count * 1e6, 2)
                               for start, end in zip(before, cpu()))
        self.keep(system.prefix + self.workload.prefix + work, system.label,
                  rows_per_s=round(count / seconds),
                  cpu_s_per_million=system.process and own, source_cpu_s_per_million=source,
                  target_cpu_s_per_million=target,
                  peak_mib=system.process and system.process.memory())
        self.check_copy()

    def check_copy(self):
        """Compares each table's count and a hash of its rows' text. One statement reads all tables,
        so a measurement that ended too early fails."""
        digests = " union all ".join(
            f"select '{table}', count(*), sum(hashtextextended(t::text, 0)) from {table} t"
            for table in self.workload.tables)
        with ThreadPoolExecutor(1) as pool:
            wanted = pool.submit(self.source, digests)
            different = set(self.target(digests)) ^ set(wanted.result())
        if different:
            raise RuntimeError(f"the copy differs: {sorted({each[0] for each in different})}")

    def measure_commits(self, system):
        script = os.path.join(self.server.directory, "insert.sql")
        write_text(script, "insert into live values (nextval('ids'), 0)")
        self.quiet()
        self.server.run("pgbench", "-n", "-f", script, "-M", "prepared", "-c", "8", "-R", str(RATE),
                        "-T", str(self.options.seconds + 2), self.server.dsn(DATABASE))
        times = "select id, extract(epoch from {})::float8 from live"
        commit = "pg_xact_commit_timestamp(xmin)"
        sent = dict(self.server.sql(times.format(commit), DATABASE))
        self.wait(system, lambda: self.target.value("select count(*) from live") == len(sent))
        # Logical replication stores the source's commit timestamp in the target.
        arrived = dict(self.target(times.format(f"greatest({commit}, inserted)")))
        warm = max(sent.values()) - self.options.seconds
        ages = sorted((arrived[key] - at) * 1000 for key, at in sent.items() if at > warm)
        self.keep("latency", system.label.replace("sink alone", "fed by Weir"),
                  rows_per_s=round(len(ages) / self.options.seconds),
                  p50_ms=capture.percentile(ages, 50), p99_ms=capture.percentile(ages, 99))

    def reset(self, workload):
        """Gives every system the same tables, without dead rows."""
        for each in (self.source, self.target):
            each(EMPTY)
        self.workload = workload(self)
        self.workload.create()
        self.source("vacuum analyze")

    def copy_with(self, kind):
        workload = self.workload
        with contextlib.ExitStack() as cleanup:
            system = kind(self, cleanup)
            self.measure_backlog("load", system, workload.rows, workload.last_loaded)
            system.pause()
            self.target(f"vacuum analyze {', '.join(set(workload.tables) - {'live'})}")
            self.measure_backlog("changes", system, workload.change(), workload.last_changed)
            if self.options.seconds and workload.has_latency and kind is not WeirSink:
                self.measure_commits(system)

    def snapshot(self):
        self.measure_copy()
        mover = capture.Capture(self.fresh(), self.server)
        mover.label, mover.more_options = "Weir, exact", {"format": "exact"}
        self.with_mover(self.measure_snapshot, mover)

    def cuts(self):
        """Both programs drain the same WAL, in the order A B B A."""
        if not self.options.baseline:
            raise systems.Unavailable("--baseline")
        programs = [("Weir", systems.WEIR), ("Weir without cuts", self.options.baseline)]
        with contextlib.ExitStack() as cleanup:
            waiting = []
            for label, program in programs + programs[::-1]:
                mover = System(self, cleanup).capture({})
                mover.label, mover.program = label, os.path.abspath(program)
                mover.start("pgbench_accounts", "never")
                mover.wait_streaming()
                mover.pause()
                waiting.append(mover)
            count = self.update_accounts()
            for mover in waiting:
                self.quiet()
                mover.start("pgbench_accounts", "never")
                seconds = mover.wait_records(ACCOUNTS, count)
                self.keep_rows("cuts", mover.label, count, seconds, mover)
                mover.pause()

    def run(self, part):
        kind, workload = COPIES.get(part, (None, Accounts))
        self.reset(workload)
        try:
            if kind:
                self.copy_with(kind)
            else:
                getattr(self, part)()
        except systems.Unavailable as error:
            print(f"SKIPPED: {part} needs {error}", file=sys.stderr)


def arguments():
    parser = pipelines.parser_of(__doc__, ",".join([*COPIES, "snapshot", "cuts"]))
    parser.set_defaults(repetitions=1, seconds=8)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--changes", type=int, default=500_000)
    parser.add_argument("--wide-rows", type=int, default=250_000, help="in all tables together")
    parser.add_argument("--wide-changes", type=int, default=150_000)
    parser.add_argument("--baseline", metavar="PROGRAM", help="a Weir that writes no cuts")
    options = pipelines.parse(parser)
    if options.quick:
        options.rows, options.changes, options.seconds = 5000, 5000, min(options.seconds, 1)
        options.wide_rows, options.wide_changes = 2000, 2000
    if options.changes > options.rows:
        parser.error("--changes must not exceed --rows")
    if options.changes % capture.PER_TRANSACTION:
        parser.error(f"--changes must be a multiple of {capture.PER_TRANSACTION}")
    if unknown := set(options.only.split(",")) - {*COPIES, "snapshot", "cuts"}:
        parser.error(f"unknown part: {', '.join(sorted(unknown))}")
    return options


def main():
    options = arguments()
    needs_postgres()
    os.makedirs(options.directory, exist_ok=True)
    # By default, a subscription waits up to five seconds before it starts.
    settings = {**capture.SETTINGS, "track_commit_timestamp": "on",
                "wal_retrieve_retry_interval": "100ms"}
    with (tempfile.TemporaryDirectory(prefix="sync.", dir=options.directory) as directory,
          Postgres(**settings) as source, Postgres(**settings) as target):
        bench = Bench(options, directory, source, target)
        for repetition in range(options.repetitions):
            for part in machine.in_turn(options.only.split(","), repetition):
                bench.run(part)
    document.report(options, "sync", bench.rows)


if __name__ == "__main__":
    main()
