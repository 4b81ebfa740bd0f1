#!/usr/bin/env tests/python
"""Capture of MySQL 8.4 beside its peers, in one run: a backlog beside Debezium and mysqlbinlog, a
snapshot beside mysqldump, the time from a commit to a consumer, and the memory for one huge
transaction. docs/BENCHMARKS.md has the method.

    tests/bench/mysql.py --write-docs    all of it, on a quiet machine
    tests/bench/mysql.py --quick         a smoke test of the harness: the numbers mean nothing
"""
import contextlib
import functools
import os
import resource
import subprocess
import sys
import tempfile
import time

import capture
import document
import machine
import pipelines
import systems
from capture import DATABASE, PER_TRANSACTION

# isort: split
from mysql_pipeline import numbers
from mysql_server import PASSWORD, MySql
from postgres_capture import component

WORKS = ("backlog", "snapshot", "latency", "memory")
# Each commit is synced, as in production, and the tables fit in the buffer pool.
SERVER_OPTIONS = ["--sync-binlog=1", "--innodb-flush-log-at-trx-commit=1", "--tls-version=",
                  "--innodb-buffer-pool-size=2G", "--innodb-redo-log-capacity=2G"]
WARM_UP = {PER_TRANSACTION: capture.WARM_UP, 1: 50_000}  # changes, by the rows per transaction
SCHEMA = """
create table accounts(aid int primary key, bid int, abalance int, filler char(84));
create table live(id int primary key, stamp bigint);
create table marks(id int auto_increment primary key);
create table huge(id int primary key, n int);
create procedure update_accounts(changes int, size int, accounts int) begin
    declare done int default 0;
    while done < changes do
        update accounts set abalance = abalance + 1
            where aid between done % accounts + 1 and done % accounts + size;
        set done = done + size;
    end while;
end"""


class Weir(capture.Source):
    """It captures `marks` too. A row in that table gives it a position before a backlog."""

    def topic(self, table):
        return f"b.{DATABASE}.{table}"

    def start(self, table, snapshot="never"):
        self.run(component("source", "b", {
            "dsn": self.server.dsn(database=DATABASE) + "?ssl-mode=disabled",
            "tables": [table, "marks"], "snapshot.mode": snapshot}, "mysql"))


class Debezium:
    """One connector in a shared worker. Its name is also its topic prefix."""
    label = "Debezium 3.7.1 on Kafka Connect"

    def __init__(self, worker, server, number):
        self.worker, self.server, self.number = worker, server, number
        self.name, self.address = f"d{number}", worker.address
        self.wait_records, self.cpu, self.memory = worker.wait_records, worker.cpu, worker.memory
        self.earlier_reader = 0

    def topic(self, table):
        return f"{self.name}.{DATABASE}.{table}"

    def newest_reader(self):
        return self.server.sql("""select coalesce(max(id), 0) from performance_schema.processlist
            where user = 'debezium' and command like 'Binlog Dump%'""")[0][0]

    def start(self, table):
        self.earlier_reader, worker = self.newest_reader(), self.worker
        if worker.resume(self.name):
            return
        worker.configure(
            self.name, connector_class="io.debezium.connector.mysql.MySqlConnector",
            database_hostname="127.0.0.1", database_port=str(self.server.port),
            database_user="debezium", database_password=PASSWORD, database_ssl_mode="disabled",
            database_allowPublicKeyRetrieval="true", database_server_id=str(100_000 + self.number),
            topic_prefix=self.name, table_include_list=rf"{DATABASE}\.({table}|marks)",
            snapshot_mode="no_data", include_schema_changes="false",
            schema_history_internal_kafka_bootstrap_servers=self.address,
            schema_history_internal_kafka_topic=f"{self.name}-history",
            key_converter=worker.JSON, value_converter=worker.JSON,
            key_converter_schemas_enable="false", value_converter_schemas_enable="false",
            **worker.TUNING)

    def wait_streaming(self):
        if not machine.wait_until(lambda: self.newest_reader() > self.earlier_reader, 120, 0.1):
            raise RuntimeError(f"Debezium does not stream: {self.worker.last_words()}")

    def pause(self):
        self.worker.halt(self.name, "stop")

    def stop(self):
        self.pause()


class Bench(capture.Bench):
    def __init__(self, options, directory, server):
        super().__init__(options, directory, server)
        self.clients = systems.run_tool("tests/peers/mysql_client.sh")

    def sql(self, text):
        return self.server.sql(text, DATABASE)

    def write_fast(self, text):
        """Writes a load without syncing each commit."""
        self.sql(f"""set global sync_binlog = 0, global innodb_flush_log_at_trx_commit = 0; {text};
            set global sync_binlog = 1, global innodb_flush_log_at_trx_commit = 1""")

    def prepare(self):
        self.server.sql(f"""create database {DATABASE};
            create user debezium identified by '{PASSWORD}';
            grant select, reload, lock tables, show databases, replication slave,
                replication client on *.* to debezium""")
        self.sql(SCHEMA)
        self.write_fast(f"""insert into accounts select g, g div 100000 + 1, 0,
            left(sha2(g, 384), 84) from {numbers(self.options.rows)} order by g""")

    def alternate(self, *measurements):
        """Reading changes nothing, so all measurements share the tables."""
        for repetition in range(self.options.repetitions):
            for measure in machine.in_turn(measurements, repetition):
                measure()

    def weir(self):
        return Weir(self.fresh(), self.server)

    def debezium(self, worker):
        self.serial += 1
        return Debezium(worker, self.server, self.serial)

    def park(self, readers, table):
        """Stops the readers, each with a stored position at the end of the binlog."""
        for each in readers:
            each.start(table)
            each.wait_streaming()
        self.sql("insert into marks values ()")
        for each in readers:
            each.wait_records(each.topic("marks"), 1, 60)
            each.pause()

    def write_backlog(self, count, size):
        """Returns the path of a binlog that has only these updates."""
        self.sql("flush binary logs")
        name = self.sql("show binary log status")[0][0]
        self.write_fast(f"call update_accounts({count}, {size}, {self.options.rows})")
        if self.sql("show binary log status")[0][0] != name:
            raise RuntimeError("the backlog does not fit in one binlog; use fewer changes")
        self.sql("flush binary logs")
        return os.path.join(self.server.directory, "data", name)

    def backlog(self):
        plugins = self.fresh()
        os.mkdir(plugins)
        os.symlink(systems.run_tool("tests/peers/jars.sh", "debezium-mysql"), f"{plugins}/debezium")
        self.with_mover(self.measure_backlogs, capture.DebeziumWorker(self.fresh(), plugins))

    def measure_backlogs(self, worker):
        self.warm_up(self.debezium(worker))
        self.measure_backlog(worker, "large transactions", self.options.changes, PER_TRANSACTION)
        self.measure_backlog(worker, "one-row transactions", self.options.transactions, 1)

    def warm_up(self, debezium):
        """The JVMs compile their code for both kinds of transactions."""
        debezium.start("accounts")
        debezium.wait_streaming()
        counts = {size: min(count, self.options.changes) for size, count in WARM_UP.items()}
        for size, count in counts.items():
            self.write_backlog(count, size)
        debezium.wait_records(debezium.topic("accounts"), sum(counts.values()))
        debezium.stop()

    def measure_backlog(self, worker, work, count, size):
        """The backlog is written once. Each repetition has its own readers, parked before it."""
        def drain(readers):
            reader = readers.pop()
            self.quiet()
            reader.start("accounts")
            seconds = reader.wait_records(reader.topic("accounts"), count)
            self.keep_rows(work, reader.label, count, seconds, reader)
            reader.stop()

        weirs = [self.weir() for _ in range(self.options.repetitions)]
        debeziums = [self.debezium(worker) for _ in weirs]
        with contextlib.ExitStack() as cleanup:
            for each in weirs:
                cleanup.callback(each.stop)
            self.park(weirs + debeziums, "accounts")
            binlog = self.write_backlog(count, size)
            self.alternate(lambda: drain(weirs), lambda: drain(debeziums), functools.partial(
                self.measure_client, work, count, "mysqlbinlog -v", "--base64-output=decode-rows",
                binlog))

    def measure_client(self, work, count, command, *arguments):
        def cpu():
            return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])

        program, *flags = command.split()
        self.quiet()
        used, begin = cpu(), time.monotonic()
        subprocess.run([os.path.join(self.clients, program), "--no-defaults", *flags, *arguments],
                       stdout=subprocess.DEVNULL, check=True)
        self.keep(work, f"{command} to /dev/null",
                  rows_per_s=round(count / (time.monotonic() - begin)),
                  cpu_s_per_million=round((cpu() - used) / count * 1e6, 2))

    def snapshot(self):
        dump = functools.partial(
            self.measure_client, "snapshot", self.options.rows, "mysqldump", "--host=127.0.0.1",
            f"--port={self.server.port}", "--user=root", "--single-transaction",
            "--set-gtid-purged=OFF", DATABASE, "accounts")
        self.alternate(lambda: self.with_mover(self.measure_snapshot, self.weir()), dump)

    def measure_snapshot(self, mover):
        self.sql("truncate marks")
        self.quiet()
        mover.start("accounts", "initial")
        seconds = mover.wait_records(mover.topic("accounts"), self.options.rows)
        self.keep_rows("snapshot", mover.label, self.options.rows, seconds, mover)

    def latency(self):
        self.alternate(lambda: self.with_mover(self.measure_both_latencies, self.weir()))

    def measure_both_latencies(self, mover):
        self.measure_latency(mover, mover.topic("live"))
        row = self.rows.pop()
        self.rows += [{"work": work, "system": mover.label, "p50_ms": row[prefix + "p50_ms"],
                       "p99_ms": row[prefix + "p99_ms"]}
                      for work, prefix in (("from the commit", "after_commit_"),
                                           ("from the statement", ""))]

    def memory(self):
        """It runs once, because it takes minutes."""
        self.with_mover(self.measure_memory, self.weir())

    def measure_memory(self, mover):
        count = self.options.transaction_rows
        self.park([mover], "huge")
        self.write_fast("begin;" + "".join(
            f"insert into huge select aid + {done}, bid from accounts where aid <= {count - done};"
            for done in range(0, count, self.options.rows)) + "commit")
        self.quiet()
        mover.start("huge")
        seconds = mover.wait_records(mover.topic("huge"), count)
        self.keep_rows("one transaction", mover.label, count, seconds, mover)


def arguments():
    parser = pipelines.parser_of(__doc__, ",".join(WORKS))
    parser.add_argument("--rows", type=int, default=1_000_000, help="of the table")
    parser.add_argument("--changes", type=int, default=300_000, help="in large transactions")
    parser.add_argument("--transactions", type=int, default=100_000, help="of one row")
    parser.add_argument("--transaction-rows", type=int, default=10_000_000, help="for memory")
    parser.set_defaults(seconds=8)
    options = pipelines.parse(parser)
    if unknown := set(options.only.split(",")) - set(WORKS):
        parser.error(f"--only: there is no work {', '.join(sorted(unknown))}")
    if options.rows % PER_TRANSACTION or options.changes % PER_TRANSACTION:
        parser.error(f"--rows and --changes must be multiples of {PER_TRANSACTION}")
    if options.quick:
        options.repetitions, options.rows, options.changes, options.seconds = 1, 5000, 5000, 1
        options.transactions, options.transaction_rows = 2000, 12_000
    return options


def main():
    options = arguments()
    if not os.path.exists(os.path.join(os.path.dirname(systems.WEIR), "connectors/mysql.so")):
        print("SKIPPED: the mysql source is not built")
        return systems.SKIPPED
    os.makedirs(options.directory, exist_ok=True)
    try:
        with (tempfile.TemporaryDirectory(prefix="mysql.", dir=options.directory) as directory,
              MySql("8.4", *SERVER_OPTIONS) as server):
            bench = Bench(options, directory, server)
            bench.prepare()
            for work in options.only.split(","):
                getattr(bench, work)()
    except systems.Unavailable as missing:
        print(f"SKIPPED: {missing} cannot install its programs")
        return systems.SKIPPED
    document.report(options, "mysql", bench.rows)
    return 0


if __name__ == "__main__":
    sys.exit(main())
