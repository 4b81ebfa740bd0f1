#!/usr/bin/env tests/python
"""The 22 queries of TPC-H as views of captured tables, beside PostgreSQL running them again. Each
view must equal PostgreSQL's result after its load and after the transactions.
docs/BENCHMARKS.md has the method.

    tests/bench/tpch.py --write-docs       all queries at scale 0.1
    tests/bench/tpch.py --only 5,17        some of them
    tests/bench/tpch.py --quick            scale 0.01; only the comparison means something
"""
import collections
import contextlib
import decimal
import json
import random
import statistics
import sys
import time

import confluent_kafka
import document
import machine
import pipelines
import systems
import views
from node import read_text
from pipeline_process import Pipeline
from postgres_server import Postgres, needs_postgres

MONEY = "numeric(15, 2)"
TABLES = {
    "region": "r_regionkey int PRIMARY KEY, r_name char(25), r_comment varchar(152)",
    "nation": "n_nationkey int PRIMARY KEY, n_name char(25), n_regionkey int, n_comment text",
    "part": f"""p_partkey int PRIMARY KEY, p_name varchar(55), p_mfgr char(25), p_brand char(10),
        p_type varchar(25), p_size int, p_container char(10), p_retailprice {MONEY},
        p_comment varchar(23)""",
    "supplier": f"""s_suppkey int PRIMARY KEY, s_name char(25), s_address varchar(40),
        s_nationkey int, s_phone char(15), s_acctbal {MONEY}, s_comment varchar(101)""",
    "partsupp": f"""ps_partkey int, ps_suppkey int, ps_availqty int, ps_supplycost {MONEY},
        ps_comment varchar(199), PRIMARY KEY (ps_partkey, ps_suppkey)""",
    "customer": f"""c_custkey int PRIMARY KEY, c_name varchar(25), c_address varchar(40),
        c_nationkey int, c_phone char(15), c_acctbal {MONEY}, c_mktsegment char(10),
        c_comment varchar(117)""",
    "orders": f"""o_orderkey int PRIMARY KEY, o_custkey int, o_orderstatus char(1),
        o_totalprice {MONEY}, o_orderdate date, o_orderpriority char(15), o_clerk char(15),
        o_shippriority int, o_comment varchar(79)""",
    "lineitem": f"""l_orderkey int, l_partkey int, l_suppkey int, l_linenumber int,
        l_quantity {MONEY}, l_extendedprice {MONEY}, l_discount {MONEY}, l_tax {MONEY},
        l_returnflag char(1), l_linestatus char(1), l_shipdate date, l_commitdate date,
        l_receiptdate date, l_shipinstruct char(25), l_shipmode char(10), l_comment varchar(44),
        PRIMARY KEY (l_orderkey, l_linenumber)"""}
# Without them, PostgreSQL scans a table for each row of a correlated subquery.
INDEXES = """CREATE INDEX ON lineitem (l_partkey, l_suppkey); CREATE INDEX ON orders (o_custkey);
    CREATE INDEX ON partsupp (ps_suppkey)"""
# Replaces an order and its items by a copy, as TPC-H's two refresh functions together do. The
# updates reach the queries that read neither table.
TRANSACTION = """
    UPDATE orders SET o_orderkey = {new} WHERE o_orderkey = {old};
    UPDATE lineitem SET l_orderkey = {new}, l_quantity = l_quantity % 50 + 1
        WHERE l_orderkey = {old};
    UPDATE customer SET c_acctbal = c_acctbal + 1
        WHERE c_custkey = (SELECT o_custkey FROM orders WHERE o_orderkey = {new});
    UPDATE partsupp SET ps_availqty = ps_availqty + 1, ps_supplycost = ps_supplycost + 0.01
        WHERE (ps_partkey, ps_suppkey) = (SELECT l_partkey, l_suppkey FROM lineitem
                                          WHERE l_orderkey = {new} AND l_linenumber = 1)"""
DECODER = json.JSONDecoder(parse_float=decimal.Decimal)


def row_of(text):
    return frozenset(DECODER.decode(text).items())


class View:
    """One query in a process of its own, so that its CPU time is known."""

    def __init__(self, source, number, sql):
        self.name, self.rows = f"q{number}", {}
        self.pipeline = Pipeline(
            f"[transform.{self.name}]\nsql = '''{sql}'''\nto = '{self.name}'\n",
            bootstrap=source.address)
        self.consumer = views.consumer_of(source, "none", "read_committed")

    def cpu(self):
        return machine.process_cpu(self.pipeline.process.pid)

    def settled_cpu(self, seconds):
        """The last transactions may not change the result, but they still cost time."""
        machine.require(lambda: machine.cores_used(self.cpu, 0.1) < 0.05, seconds,
                        f"{self.name} is idle", 0)
        return self.cpu()

    def wait_for(self, expected, seconds):
        deadline = time.monotonic() + seconds
        found = None
        while found != expected:
            assert time.monotonic() < deadline, (
                f"{self.name} lacks {(expected - (found or collections.Counter())).most_common(2)} "
                f"and should not have {((found or expected) - expected).most_common(2)}")
            self.pipeline.alive()
            if not self.consumer.assignment():
                if self.name in self.consumer.list_topics(timeout=30).topics:
                    self.consumer.assign([confluent_kafka.TopicPartition(self.name, 0, 0)])
                self.consumer.poll(0.05)
                continue
            records = self.consumer.consume(10_000, 0.02)
            self.rows.update((each.key(), each.value()) for each in records if not each.error())
            if records or found is None:
                found = collections.Counter(row_of(each.decode())
                                            for each in self.rows.values() if each)


class Bench:
    def __init__(self, options, server, files):
        self.options, self.server, self.files = options, server, files
        self.cursor = server.connect().cursor()
        self.random = random.Random(1)
        self.orders, self.rows = [], []
        self.last_order = 10**9

    def fill(self):
        for name, columns in TABLES.items():
            self.cursor.execute(f"CREATE TABLE {name} ({columns})")
            with open(f"{self.files}/{name}.csv", encoding="utf-8") as rows:
                self.cursor.copy_expert(f"COPY {name} FROM STDIN (FORMAT csv)", rows)
        self.cursor.execute(INDEXES)
        self.cursor.execute("VACUUM ANALYZE")
        self.cursor.execute("SELECT o_orderkey FROM orders")
        self.orders = [key for key, in self.cursor]

    def result_of(self, sql):
        self.cursor.execute(f"SELECT to_json(q)::text FROM ({sql}) q")
        return collections.Counter(row_of(text) for text, in self.cursor)

    def postgres_seconds(self, sql):
        """It has no parallel workers here, so its time is CPU time."""
        times = []
        for _ in range(3):
            began = time.monotonic()
            self.cursor.execute(sql)
            times.append(time.monotonic() - began)
        return min(times)

    def transact(self):
        for _ in machine.paced(self.options.transactions, self.options.rate):
            index = self.random.randrange(len(self.orders))
            self.last_order += 1
            self.cursor.execute(TRANSACTION.format(old=self.orders[index], new=self.last_order))
            self.orders[index] = self.last_order

    def measure(self, source, number):
        sql = read_text(f"{self.files}/q{number}.sql").strip().rstrip(";")
        expected, timeout = self.result_of(sql), self.options.timeout
        again = self.postgres_seconds(sql)
        view = View(source, number, sql)
        began = time.monotonic()
        with view.pipeline, contextlib.closing(view.consumer):
            view.wait_for(expected, timeout)
            load, cpu = time.monotonic() - began, view.settled_cpu(timeout)
            self.transact()
            view.wait_for(self.result_of(sql), timeout)
            cpu = view.settled_cpu(timeout) - cpu
            state = view.pipeline.metric("weir_transform_state_bytes")
            view.pipeline.stop()
        each = cpu / self.options.transactions
        self.rows.append({"work": "TPC-H", "system": f"Q{number}", "load_s": load,
                          "state_mib": state / 2**20, "transaction_cpu_ms": each * 1000,
                          "postgres_run_ms": again * 1000, "per_run": again / max(each, 1e-6)})
        print(self.rows[-1], file=sys.stderr)

    def run(self):
        self.fill()
        with Pipeline(f'[source.tpch]\ntype = "postgres"\ndsn = "{self.server.dsn()}"\n'
                      'topic = "{table}"\ncompact = true\n') as source:
            machine.require(lambda: "streaming from" in source.log(), self.options.timeout,
                            "the snapshot has ended", 0.2)
            for number in self.options.only:
                self.measure(source, number)


def main():
    parser = pipelines.parser_of(__doc__, ",".join(map(str, range(1, 23))))
    parser.set_defaults(repetitions=1)
    parser.add_argument("--scale", default="0.1")
    parser.add_argument("--transactions", type=int, default=1000)
    parser.add_argument("--rate", type=int, default=200, help="transactions per second")
    parser.add_argument("--timeout", type=int, default=180, help="seconds for one measurement")
    if parser.parse_args().quick:
        parser.set_defaults(scale="0.01", transactions=50)
    options = pipelines.parse(parser)
    options.only = [int(each) for each in options.only.split(",")]
    needs_postgres()
    files = systems.run_tool("tests/peers/tpch.sh", options.scale)
    with Postgres(max_parallel_workers_per_gather=0, shared_buffers="512MB", work_mem="64MB",
                  jit="off") as server:
        bench = Bench(options, server, files)
        bench.run()
    print("the median query: as many transactions as "
          f"{statistics.median(each['per_run'] for each in bench.rows):.0f} cost one run")
    document.report(options, "tpch", bench.rows)


if __name__ == "__main__":
    main()
