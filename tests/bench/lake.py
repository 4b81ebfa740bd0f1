#!/usr/bin/env tests/python
"""The file sink alone on one core: typed records to Parquet, and JSON Lines to MinIO beside the
same sink on a disk. The broker and MinIO share the other cores. Time counts from the start of the
sink's process until it has finished its files and exited."""
import contextlib
import os
import resource
import subprocess
import sys
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "../integration"))

import lake_python  # noqa: F401 (it must precede the libraries)

# isort: split
import document
import object_store
import pipelines
from avro import READ, TABLE, insert
from node import Node, wait_for
from pipeline_process import Pipeline
from postgres_capture import component, source
from postgres_server import Postgres

EVENTS = "pg.public.orders"
ROWS = f"[transform.rows]\nsql = 'SELECT * FROM {EVENTS}'\nto = 'rows'\n"
*OTHER_CORES, SINK_CORE = sorted(os.sched_getaffinity(0))


def wait_until_read(pipeline, count):
    def is_done():
        # Asking for the metrics more often would take a fifth of the CPU time.
        with contextlib.suppress(subprocess.TimeoutExpired):
            pipeline.process.wait(0.05)
        return pipeline.alive() and pipeline.metric(READ) >= count
    wait_for(is_done, 600, f"{count} records", is_measuring=True)


def fill_topics(node, count):
    with Postgres(max_wal_size="8GB", autovacuum="off") as server:
        server.sql(TABLE)
        insert(server, 0, count)
        with Pipeline(source("pg", {"dsn": server.dsn()}) + ROWS, node.address) as pipeline:
            wait_until_read(pipeline, count)
            pipeline.stop()


def children_cpu():
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def measure(node, options, count):
    sink = component("sink", f"s{time.monotonic_ns()}", options, "file")
    with contextlib.ExitStack() as stack:
        pipeline = stack.push(Pipeline(sink, node.address))
        began, cpu = time.monotonic(), children_cpu()
        os.sched_setaffinity(0, {SINK_CORE})
        pipeline.launch()
        os.sched_setaffinity(0, OTHER_CORES or {SINK_CORE})
        pipeline.await_ready()
        wait_until_read(pipeline, count)
        pipeline.stop()
        seconds, cpu = time.monotonic() - began, children_cpu() - cpu
        assert " W " not in pipeline.log(), pipeline.log()
    return {"records_per_s": round(count / seconds), "cpu_s_per_million": cpu * 1e6 / count}


def works(store_url, repetition):
    """The work, the system, the topic and the sink's options."""
    names = "{partition}-{offset}"
    store = {"s3.endpoint": store_url, "s3.access_key": object_store.KEY,
             "s3.secret_key": object_store.SECRET}
    for system, topic in (("rows", "rows"), ("change events", EVENTS)):
        yield "Parquet", system, topic, {"path": f"{{directory}}/{names}.parquet",
                                         "numeric": "decimal(10,2)"}
    for work, extension in (("JSON Lines", "jsonl"), ("with zstd", "jsonl.zst")):
        yield work, "disk", EVENTS, {"path": f"{{directory}}/{names}.{extension}"}
        yield work, "MinIO", EVENTS, {"path": f"s3://bench/{repetition}/{names}.{extension}",
                                      **store}


def main():
    parser = pipelines.parser_of(__doc__, None, has_seconds=False)
    parser.add_argument("--records", type=int, default=3_000_000)
    options = pipelines.parse(parser)
    if options.quick:
        options.records, options.repetitions = 20_000, 1
    os.sched_setaffinity(0, OTHER_CORES or {SINK_CORE})
    with Node({"KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": "0"}) as node, object_store.minio() as url:
        object_store.client_of(url).create_bucket(Bucket="bench")
        fill_topics(node, options.records)
        rows = [{"work": work, "system": system,
                 **measure(node, {"from": [topic], **sink}, options.records)}
                for repetition in range(options.repetitions)
                for work, system, topic, sink in works(url, repetition)]
    document.report(options, "lake", rows)


if __name__ == "__main__":
    main()
