#!/usr/bin/env python3
"""The Postgres sink compared with logical replication and Debezium's JDBC sink: the first load, a
backlog of changes and latency. Also an exact snapshot compared with COPY, and the cost of cuts.

    tests/bench/sync.py --write-docs    everything, on a quiet machine
    tests/bench/sync.py --only weir     Weir alone, end to end
    tests/bench/sync.py --quick         tests the harness; its figures are meaningless
"""
import contextlib
import os
import sys
import tempfile
import time

import capture
import pipeline_systems as movers
import pipelines
import systems
from capture import ACCOUNTS, DATABASE, LIVE
from node import wait_for, write_text
from postgres_capture import component
from postgres_server import PASSWORD, Postgres, needs_postgres
from sync_pair import Database

MARKS = "<!-- sync: begin -->", "<!-- sync: end -->"
RATE = 1000  # transactions per second
TABLES = "(pgbench_accounts|live)"
TARGET = """drop schema if exists weir cascade; drop table if exists pgbench_accounts, live;
    create table pgbench_accounts(aid int primary key, bid int, abalance int, filler char(84));
    create table live(id int primary key, stamp bigint,
                      inserted timestamptz default clock_timestamp())"""


class System:
    """A system begins paused. `fill` is not measured; `resume` starts the measured work."""
    process = None

    def __init__(self, bench, cleanup):
        self.bench, self.cleanup, self.target = bench, cleanup, bench.target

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
        self.process.start(TABLES, "initial")

    def pause(self):
        self.process.pause()

    def is_loaded(self):
        return self.target("select from weir.sinks where state = 'streaming'")


class WeirSink(Weir):
    label = "Weir, sink alone"

    def fill(self, records):
        self.process.sink = ""
        self.process.start(TABLES, "initial")
        self.process.wait_streaming()
        self.process.wait_records(ACCOUNTS, records)
        self.pause()

    def resume(self):
        self.process.run(self.sink)


class Logical(System):
    label = "logical replication, end to end"

    def __init__(self, bench, cleanup):
        super().__init__(bench, cleanup)
        bench.server.sql("create publication native for table pgbench_accounts, live", DATABASE)
        cleanup.callback(capture.drop_slot, bench.server, "native")
        self.target(f"create subscription native connection '{bench.server.dsn(DATABASE)}' "
                    "publication native with (enabled = false)")
        cleanup.callback(self.target, "drop subscription native")

    def resume(self):
        self.target("alter subscription native enable")

    def pause(self):
        wait_for(lambda: not self.target("select from pg_subscription_rel where srsubstate <> 'r'"),
                 60, "all tables are ready")
        self.target("alter subscription native disable")
        wait_for(lambda: not self.bench.server.slot("native")["active"], 60, "an idle slot")


class Jdbc(System):
    label = "Debezium JDBC 3.3.1, sink alone"

    def __init__(self, bench, cleanup):
        super().__init__(bench, cleanup)
        plugins = systems.run_tool("tests/peers/debezium.sh", "jdbc")
        kafka = pipelines.Kafka(bench.directory)
        cleanup.callback(kafka.stop)
        # With one thread, the last row of the table is also the last of the topic.
        self.source = self.capture({"converter": "json_schema", "key_converter": "json_schema",
                                    "snapshot.threads": 1}, kafka.address)
        self.source.start(TABLES, "initial")
        self.records = 0
        self.process = movers.Connect(bench.fresh(), kafka.address, heap="-Xms2G -Xmx2G",
                                      plugin_path=plugins, plugin_discovery="service_load")
        cleanup.callback(self.process.stop)
        self.target("drop table if exists warm;"
                    "create table warm(like pgbench_accounts including all)")
        self.configure("warm", "warm")
        bench.wait(self, lambda: self.target(
            f"select from warm where aid = {min(bench.options.rows, 100_000)}"))
        self.set_state("warm", "stop", "STOPPED")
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

    def set_state(self, name, verb, state):
        def has_state():
            status = self.process.ask(f"/connectors/{name}/status")
            return all(each["state"] == state for each in [status["connector"], *status["tasks"]])
        self.process.ask(f"/connectors/{name}/{verb}", {})
        self.bench.wait(self, has_state)

    def fill(self, records):
        self.records += records
        self.source.wait_records(ACCOUNTS, self.records)

    def resume(self):
        if self.process.ask("/connectors/copy"):
            self.process.ask("/connectors/copy/resume", {})
        else:
            self.configure("copy", "${source.table}")

    def pause(self):
        self.set_state("copy", "pause", "PAUSED")


class Bench(capture.Bench):
    def __init__(self, options, directory, server, target):
        super().__init__(options, directory, server)
        self.target = Database(target, DATABASE)

    def wait(self, system, condition):
        try:
            wait_for(condition, 60 if self.options.quick else 300, system.label)
        except AssertionError as error:
            error.add_note(system.process.last_words() if system.process else "")
            raise

    def measure_backlog(self, work, system, count):
        last = f"select abalance from pgbench_accounts where aid = {count}"
        wanted = self.server.sql(last, DATABASE)
        system.fill(count)
        for each in (self.server, self.target.server):
            each.sql("checkpoint")
        self.quiet()
        used, begin = system.cpu(), time.monotonic()
        system.resume()
        self.wait(system, lambda: self.target(last) == wanted and system.is_loaded())
        used, seconds = system.cpu() - used, time.monotonic() - begin
        self.keep(work, system.label, rows_per_s=round(count / seconds),
                  cpu_s_per_million=system.process and round(used / count * 1e6, 2),
                  peak_mib=system.process and system.process.memory())
        totals = "select count(*), sum(abalance) from pgbench_accounts"
        assert self.target(totals) == self.server.sql(totals, DATABASE), "the copy differs"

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

    def reset(self):
        """Gives every system the same table: in key order and without dead rows."""
        self.server.sql("""truncate live; create sequence if not exists ids;
            cluster pgbench_accounts using pgbench_accounts_pkey""", DATABASE)
        self.server.sql("vacuum analyze pgbench_accounts", DATABASE)
        self.target(TARGET)

    def copy_with(self, kind):
        with contextlib.ExitStack() as cleanup:
            system = kind(self, cleanup)
            self.measure_backlog("load", system, self.options.rows)
            system.pause()
            self.measure_backlog("changes", system, self.update_accounts())
            if kind is not WeirSink:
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
                mover.start(TABLES, "never")
                mover.wait_streaming()
                mover.pause()
                waiting.append(mover)
            count = self.update_accounts()
            for mover in waiting:
                self.quiet()
                mover.start(TABLES, "never")
                seconds = mover.wait_records(ACCOUNTS, count)
                self.keep_rows("cuts", mover.label, count, seconds, mover)
                mover.pause()

    def run(self, part):
        kinds = {"weir": Weir, "sink": WeirSink, "logical": Logical, "jdbc": Jdbc}
        self.reset()
        try:
            if part in kinds:
                self.copy_with(kinds[part])
            else:
                getattr(self, part)()
        except systems.Unavailable as error:
            print(f"SKIPPED: {part} needs {error}", file=sys.stderr)


def arguments():
    parser = pipelines.parser_of(__doc__, "weir,sink,logical,jdbc,snapshot,cuts")
    parser.set_defaults(repetitions=1, seconds=8)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--changes", type=int, default=500_000)
    parser.add_argument("--baseline", metavar="PROGRAM", help="a Weir that writes no cuts")
    options = parser.parse_args()
    if options.quick:
        options.rows, options.changes, options.seconds = 5000, 5000, 1
    if options.changes > options.rows:
        parser.error("--changes must not exceed --rows")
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
        bench.prepare()
        for part in options.only.split(",") * options.repetitions:
            bench.run(part)
    pipelines.report(options, bench.rows, pipelines.table_of(bench.rows), "sync", MARKS)


if __name__ == "__main__":
    main()
