#!/usr/bin/env tests/python
"""Avro beside JSON: a snapshot of a table, a backlog of inserts, and a transform that reads the
events of both. Time counts from the start of the process; CPU includes the embedded broker."""
import contextlib
import glob
import os
import subprocess
import sys
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "../integration"))

import document
import machine
import pipelines
from node import wait_for
from pipeline_process import Pipeline
from postgres_capture import WRITTEN, source
from postgres_server import Postgres
from schema_registry import Registry

READ = "kafka_connect_sink_task_sink_record_read_total"
PER_TRANSACTION = 1000
TABLE = """drop table if exists orders;
    create table orders(id bigint primary key, customer int not null, state text not null,
                        total numeric(10,2), note text, placed_at timestamp)"""
TRANSFORM = """[transform.t]
sql = "SELECT id, customer, total FROM pg.public.orders WHERE state = 'paid'"
to = "paid"
"""


def insert(server, first, count):
    server.psql("".join(
        "insert into orders select n, n % 9973, case n % 10 when 0 then 'paid' else 'open' end, "
        "n % 100000 / 100.0, 'deliver to door ' || n, now() "
        f"from generate_series({begin}, {min(begin + PER_TRANSACTION, first + count) - 1}) n;\n"
        for begin in range(first, first + count, PER_TRANSACTION)))


def measure(pipeline, metric, count):
    began = time.monotonic()
    pipeline.start()

    def is_done():
        # Asking for the metrics more often would take a fifth of the CPU time.
        with contextlib.suppress(subprocess.TimeoutExpired):
            pipeline.process.wait(0.05)
        return pipeline.alive() and pipeline.metric(metric) >= count

    wait_for(is_done, 300, f"{count} records", is_measuring=True)
    seconds, cpu = time.monotonic() - began, machine.process_cpu(pipeline.process.pid)
    wait_for(lambda: "streaming from" in pipeline.log(), 60, "the snapshot has ended")
    pipeline.stop()
    return {"records_per_s": round(count / seconds),
            "cpu_s_per_million": round(cpu * 1e6 / count, 2)}


def run(server, converter, count):
    """Yields the name and the figures of each work."""
    server.sql(TABLE)
    insert(server, 0, count)
    server.sql("vacuum orders")
    body = source("pg", {"dsn": server.dsn(), "converter": converter, "key_converter": converter})
    body += Registry().table if converter == "avro" else ""
    with contextlib.ExitStack() as stack:
        pipeline = stack.push(Pipeline(body))
        yield "snapshot", measure(pipeline, WRITTEN, count)
        insert(server, count, count)
        yield "backlog", measure(pipeline, WRITTEN, count)
        size = sum(map(os.path.getsize,
                       glob.glob(pipeline.path("data/**/pg.public.orders*/*.log"), recursive=True)))
        pipeline.write(body + TRANSFORM)
        yield "transform", {**measure(pipeline, READ, 2 * count),
                            "input bytes per record": size // (2 * count)}
    wait_for(lambda: not server.slot("weir_pg")["active"], 60, "the slot is free")
    server.sql("select pg_drop_replication_slot('weir_pg'); drop publication weir_pg")


def main():
    parser = pipelines.parser_of(__doc__, None, has_seconds=False)
    parser.add_argument("--records", type=int, default=1_000_000)
    options = pipelines.parse(parser)
    if options.quick:
        options.records, options.repetitions = 20_000, 1
    with Postgres(shared_buffers="512MB", max_wal_size="8GB", autovacuum="off") as server:
        rows = [{"work": work, "system": name, **figures}
                for _ in range(options.repetitions)
                for name, converter in (("JSON", "auto"), ("Avro", "avro"))
                for work, figures in run(server, converter, options.records)]
    document.report(options, "avro", rows)


if __name__ == "__main__":
    main()
