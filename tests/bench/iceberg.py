#!/usr/bin/env tests/python
"""From Postgres to an Iceberg table in a directory, with everything on this machine: the first
load, and a backlog of updates of random rows. Time counts from the start of Weir until it has
committed and exited, so the updates include building the key index. DuckDB checks each result.
The peer is already running; its time counts from its first record until its last commit."""
import contextlib
import os
import subprocess
import sys
import tempfile
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "../integration"))

import iceberg_readers

# isort: split
import document
import pipelines
import systems
from avro import READ, TABLE, insert
from iceberg_connect import ConnectIceberg
from lake import children_cpu
from node import wait_for
from postgres_capture import Capture, component, source
from postgres_server import Postgres

SUMS = "select count(*), sum(customer), sum(total) from {}"
UPDATES_PER_TRANSACTION = 1000


def update(server, rows, count):
    # A prime step visits the rows in no order, and each at most once.
    server.psql("".join(
        "update orders set customer = customer + 1 where id in (select n * 7368787 % "
        f"{rows} from generate_series({begin}::bigint, {begin + UPDATES_PER_TRANSACTION - 1}) n);\n"
        for begin in range(0, count, UPDATES_PER_TRANSACTION)))


def measure(weir, server, count):
    began, cpu, memory = time.monotonic(), children_cpu(), 0
    weir.start()

    def is_done():
        nonlocal memory
        # Asking for the metrics more often would take a part of the CPU time.
        with contextlib.suppress(subprocess.TimeoutExpired):
            weir.process.wait(0.1)
        memory = max(memory, weir.rss_mib("RssAnon"))
        return weir.alive() and weir.metric(READ) >= count
    wait_for(is_done, 900, f"{count} records", is_measuring=True)
    weir.stop()
    seconds, cpu = time.monotonic() - began, children_cpu() - cpu
    table = f"iceberg_scan('{weir.path('lake/public/orders')}')"
    found = iceberg_readers.duckdb_connection().sql(SUMS.format(table)).fetchall()
    assert found == server.sql(SUMS.format("orders")), found
    return {"records_per_s": round(count / seconds), "cpu_s_per_million": cpu * 1e6 / count,
            "anonymous_mib": memory}


def measure_peer(peer, count):
    total = peer.row_count("orders") + count
    peer.begin("orders")
    began, cpu = time.monotonic(), peer.total_cpu()
    peer.finish("orders", total)
    seconds, cpu = time.monotonic() - began, peer.total_cpu() - cpu
    peer.pause()
    return {"records_per_s": round(count / seconds), "cpu_s_per_million": cpu * 1e6 / count}


def start_peer(options, server, stack):
    """None if Java is not installed."""
    os.makedirs(options.directory, exist_ok=True)
    directory = stack.enter_context(tempfile.TemporaryDirectory(dir=options.directory))
    try:
        peer = ConnectIceberg(os.path.join(directory, "connect"), server)
    except systems.Unavailable as error:
        print(f"SKIPPED: {error} is not here", file=sys.stderr)
        return None
    stack.callback(peer.stop)
    count = min(options.rows, 500_000)
    server.sql(f"""create table warm(like orders including all);
        insert into warm select * from orders limit {count}""")
    peer.warm_up(count)
    peer.add_sink("orders")
    return peer


def repetition(options):
    with Postgres(max_wal_size="8GB", autovacuum="off") as server, contextlib.ExitStack() as stack:
        weir = stack.push(Capture({}))
        server.sql(TABLE)
        insert(server, 0, options.rows)
        peer = start_peer(options, server, stack)
        captured = {"dsn": server.dsn(), "format": "exact", "tables": ["public.orders"]}
        weir.write(source("pg", captured) + component(
            "sink", "lake", {"from": ["pg.*"], "warehouse": weir.path("lake"),
                             "commit.every": "10s"}, "iceberg"))
        for work, count in (("load", options.rows), ("updates", options.updates)):
            if work == "updates":
                update(server, options.rows, count)
            yield {"work": work, "system": "Weir", **measure(weir, server, count)}
            if peer:
                yield {"work": work, "system": peer.label, **measure_peer(peer, count)}


def main():
    parser = pipelines.parser_of(__doc__, None, has_seconds=False)
    parser.add_argument("--rows", type=int, default=10_000_000)
    parser.add_argument("--updates", type=int, default=2_000_000)
    options = pipelines.parse(parser)
    if options.quick:
        options.rows, options.updates, options.repetitions = 20_000, 5000, 1
    document.report(options, "iceberg", [row for _ in range(options.repetitions)
                                         for row in repetition(options)])


if __name__ == "__main__":
    main()
