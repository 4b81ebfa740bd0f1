"""Goal: the log, REST, /health and `weir top` report a lasting problem in the same words, with its
start and the whole backlog. Method: pipelines whose HTTP server, database or cluster is down, a
transform that fails on a record, and sources that can read only a part of their input."""
import json
import os
import re
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import confluent_kafka
from confluent_kafka.admin import AdminClient, NewTopic

from http_stub import Reply, Stub
from node import Node, free_port, wait_for, write_text
from pipeline_process import Pipeline, weir

READERS = """
[transform.copy]
sql = 'SELECT n::int FROM "in.orders"'
to = "copied"

[sink.idle]
type = "blackhole"
tasks = 2
from = ["in.orders"]
"""
SERVERS = """
[sink.hook]
type = "http"
from = ["in.*"]
url = "URL"
retry.backoff = "50ms..200ms"

[source.db]
type = "postgres"
dsn = "postgresql://weir@127.0.0.1:PORT/shop"
tables = ["public.orders"]
"""
PARTLY_READABLE = """
[source.logs]
type = "file"
paths = ["{directory}/*.log", "{directory}/loop/*.log"]
rescan = "200ms"
topic = "logs"

[source.machines]
type = "prometheus"
targets = ["URL"]
interval = "1s"
topic = "metrics"
"""
GENERATOR = """
[source.MODE]
type = "generator"
rate = 20
topic = "MODE"
delivery = "MODE"
"""


def create_input(address):
    admin = AdminClient({"bootstrap.servers": address})
    admin.create_topics([NewTopic("in.orders", 2, 1)])["in.orders"].result()


def produce(pipeline, count, value='{"n": 1}'):
    producer = confluent_kafka.Producer({"bootstrap.servers": pipeline.address})
    for number in range(count):
        producer.produce("in.orders", value, partition=number % 2)
    assert producer.flush(30) == 0


def problems(pipeline):
    return "\n".join(json.loads(pipeline.page("/health")).get("problems", []))


def top(pipeline, *arguments):
    return weir("top", "--http", f"127.0.0.1:{pipeline.http_port}", "--once", "--interval", "100ms",
                *arguments).stdout


def expect_problem(pipeline, component, reason, backlog):
    """All four places name the same start. The log has the backlog of an earlier moment."""
    start = rf"{component}-0: [^\n]*?{reason}[^\n]*? \(for \w+, since "
    logged = start + r"(\S+Z); (?:[\w ]+ waiting|backlog unknown)\)"
    wait_for(lambda: re.search(logged, pipeline.log()), 30, f"the log has {logged}")
    line = rf"{start}{re.findall(logged, pipeline.log())[-1]}; {backlog}\)"
    status = f"/connectors/{component.split('.')[1]}/tasks/0/status"
    for place, read in (
            ("/health", lambda: problems(pipeline)),
            ("REST", lambda: f"{component}-0: {json.loads(pipeline.page(status)).get('trace')}"),
            ("top", lambda: top(pipeline).replace("\n  ", " "))):
        wait_for(lambda read=read: re.search(line, read()), 30, f"{place} has {line}")


def wait_for_metric(pipeline, name, connector, value):
    wait_for(lambda: pipeline.metric(f"kafka_connect_sink_task_{name}", connector=connector)
             == value, 30, f"{name} of {connector} is {value}")


def pause(pipeline, name):
    url = f"http://127.0.0.1:{pipeline.http_port}/connectors/{name}/pause"
    urllib.request.urlopen(urllib.request.Request(url, method="PUT"), timeout=20).close()


def servers_are_down():
    stub = Stub(lambda _request: Reply()).start()
    stub.stop()
    body = READERS + SERVERS.replace("URL", stub.url).replace("PORT", str(free_port()))
    with Pipeline(body) as pipeline:
        pause(pipeline, "idle")
        create_input(pipeline.address)
        produce(pipeline, 250)
        wait_for_metric(pipeline, "sink_record_read_total", "copy", 250)
        produce(pipeline, 2, '{"n": "many"}')
        wait_for(lambda: "sink.hook-0" in problems(pipeline), 15, "the sink reports its retries")
        produce(pipeline, 9000)
        expect_problem(pipeline, "sink.hook", "onnection refused", "9252 records waiting")
        expect_problem(pipeline, "transform.copy", "many", "9002 records waiting")
        expect_problem(pipeline, "source.db", "onnection refused", "backlog unknown")
        wait_for_metric(pipeline, "lag", "idle", 9252)
        assert "sink.idle" not in problems(pipeline)
        assert json.loads(pipeline.page("/health"))["status"] == "healthy"
        table = top(pipeline)
        print(table)
        assert max(map(len, table.splitlines())) <= 80
        for row in (r"hook +sink +RETRYING .* 9252 +[1-9]\d* +0 +[1-9]\d*",
                    r"db +source +RETRYING .* - +[1-9]\d* +0 +[1-9]\d*",
                    r"copy +transform +FAILED .* 9002 +1 +0 +0", r"idle +sink +PAUSED .* 9252 .*",
                    r"TOPIC .*\ncopied .*\nin\.orders .*"):
            assert re.search(f"^{row}$", table, re.M), row
        assert "9252 records waiting" in str(json.loads(top(pipeline, "--json"))["problems"])
        stub.start()
        wait_for_metric(pipeline, "lag", "hook", 0)
        wait_for(lambda: "sink.hook-0: recovered after " in pipeline.log(), 30, "the recovery")
        assert "sink.hook" not in problems(pipeline)
        pipeline.stop()
    stub.stop()


def inputs_are_unreadable():
    """Unlike missing permissions, a link to itself also stops root."""
    stub = Stub(lambda _request: Reply()).start()
    stub.stop()
    pipeline = Pipeline(PARTLY_READABLE.replace("URL", stub.url))
    os.symlink("loop", pipeline.path("loop"))
    with pipeline:
        expect_problem(pipeline, "source.logs", "cannot access .*/loop", "backlog unknown")
        expect_problem(pipeline, "source.machines", "onnection refused", "backlog unknown")
        write_text(pipeline.path("app.log"), "the other files are read\n")
        wait_for(lambda: pipeline.metric("kafka_connect_source_task_source_record_write_total",
                                         connector="logs") == 1, 30, "the line is written")
        assert "source.logs" in problems(pipeline)
        os.remove(pipeline.path("loop"))
        stub.start()
        wait_for(lambda: not problems(pipeline), 30, "both sources recover")
        pipeline.stop()
    stub.stop()


def cluster_is_down():
    modes = ("exactly_once", "at_least_once")
    body = READERS + "".join(GENERATOR.replace("MODE", each) for each in modes)
    with Node() as node, Pipeline(body, bootstrap=node.address) as pipeline:
        create_input(node.address)
        produce(pipeline, 2)
        for name in ("copy", "idle"):
            wait_for_metric(pipeline, "sink_record_read_total", name, 2)
        wait_for(lambda: all(pipeline.metric("kafka_connect_source_task_source_record_write_total",
                                             connector=each) > 5 for each in modes), 30, "records")
        node.stop()
        reason = f"the cluster at {node.address}"
        for mode in modes:
            expect_problem(pipeline, f"source.{mode}", reason, r"at least \d+ records? waiting")
        for component in ("sink.idle", "transform.copy"):
            expect_problem(pipeline, component, reason, "backlog unknown")
        node.start()
        wait_for(lambda: not problems(pipeline), 60, "all tasks recover")
        pipeline.stop()


with ThreadPoolExecutor() as pool:
    for done in [pool.submit(each)
                 for each in (servers_are_down, inputs_are_unreadable, cluster_is_down)]:
        done.result()
