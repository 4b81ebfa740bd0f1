#!/usr/bin/env tests/python
"""Goal: 500 connectors with a backlog stay under 400 MiB, and the budget stops no task. Method: all
connectors get their backlog at once, and VmHWM is read; without --full there are 40, with a budget
in proportion. Other scenarios run on the smallest budget."""
import json
import os

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic

from file_pairs import FilePairs, memory_mib
from http_stub import Reply, Stub
from node import read_text, wait_for
from pipeline_process import weir
from tier import by_tier
from workers import SECONDS, Worker, connector_path, run_scenarios

CONNECTORS = by_tier(40, 500)
BUDGET = by_tier('memory_budget = "10MiB"', "")
PEAK_MIB_MAX = by_tier(70, 400)
BACKLOG_SECONDS = by_tier(SECONDS, 300)
SMALLEST = 'memory_budget = "1MiB"'
LIBRDKAFKA = 'producer = "librdkafka"\nconsumer = "librdkafka"'
MIB = 1 << 20


def file_sink(name, topic):
    return (f'[sink.{name}]\ntype = "file"\nfrom = ["{topic}"]\nformat = "raw"\n'
            f'path = "{{directory}}/{name}.txt"\n')


def await_size(worker, name, size):
    path = f"{worker.files}/{name}.txt"
    wait_for(lambda: os.path.exists(path) and os.path.getsize(path) >= size, BACKLOG_SECONDS,
             f"{name} has written {size} bytes")
    return read_text(path)


def send(worker, topic, lines):
    """Writes batches of a megabyte, which exceed a small share. Returns what a sink writes."""
    producer = Producer({"bootstrap.servers": worker.address, "linger.ms": 100,
                         "message.max.bytes": 8 * MIB, "enable.idempotence": True})
    for line in lines:
        producer.produce(topic, line)
    assert producer.flush(SECONDS) == 0
    return "".join(line + "\n" for line in lines)


def long_lines(count):
    return [f"{number:0200}" for number in range(count)]


def check_peak(worker, idle_mib):
    peak_mib = memory_mib(worker, "VmHWM")
    print(f"{idle_mib} MiB before the backlog, {peak_mib} MiB at the peak")
    assert peak_mib < PEAK_MIB_MAX
    wait_for(lambda: worker.metric("weir_memory_budget_used_bytes") == 0, SECONDS,
             "the tasks have returned their memory")


def sources_with_a_backlog():
    """Their sinks get it too."""
    with Worker(node=BUDGET) as worker:
        pairs = FilePairs(worker.files, CONNECTORS)
        pairs.create(worker.rest)
        wait_for(pairs.is_copied, SECONDS, "all connectors run")
        idle_mib = memory_mib(worker, "VmRSS")
        worker.freeze()
        pairs.append(by_tier(20_000, 40_000))
        worker.thaw()
        wait_for(pairs.is_copied, BACKLOG_SECONDS, "every sink has written the last line")
        check_peak(worker, idle_mib)
        for number in pairs.numbers:
            assert pairs.output(number) == read_text(pairs.path("in", number)), number


def sinks_with_a_backlog():
    """Half of the connectors are sinks of one topic, and the others are idle sources."""
    numbers = range(CONNECTORS // 2)
    body = "".join(file_sink(f"out{number}", "wide") +
                   f'[source.in{number}]\ntype = "file"\ntopic = "unused"\n'
                   f'paths = ["{{directory}}/in/{number}.txt"]\n' for number in numbers)
    with Worker(body, node=BUDGET) as worker:
        text = send(worker, "wide", ["first"])
        for number in numbers:
            await_size(worker, f"out{number}", len(text))
        idle_mib = memory_mib(worker, "VmRSS")
        text += send(worker, "wide", long_lines(20_000))
        for number in numbers:
            assert await_size(worker, f"out{number}", len(text)) == text, number
        check_peak(worker, idle_mib)


def blocked_sinks_stop_no_other():
    """Each loan exceeds the budget, so the sinks get theirs one after the other."""
    stub = Stub(lambda request: Reply(action="hang") if request.path == "/hangs" else Reply(503))
    stub.start()
    body = "".join(f'[sink.{name}]\ntype = "http"\nfrom = ["lines"]\nurl = "{stub.url}/{name}"\n'
                   'value.converter = "org.apache.kafka.connect.storage.StringConverter"\n'
                   for name in ("hangs", "fails"))
    body += file_sink("stops", "later") + file_sink("works", "later")
    try:
        with Worker(body, node=SMALLEST) as worker:
            assert worker.metric("weir_memory_budget_bytes") == MIB
            admin = AdminClient({"bootstrap.servers": worker.address, "log_level": 0})
            topic = NewTopic("later", 1, config={"max.message.bytes": str(8 * MIB)})
            admin.create_topics([topic])["later"].result()
            text = send(worker, "later", ["first"])
            await_size(worker, "stops", len(text))
            await_size(worker, "works", len(text))
            send(worker, "lines", long_lines(10_000))
            wait_for(lambda: stub.requests, SECONDS, "a sink holds a loan")
            text += send(worker, "later", [*long_lines(10_000), "x" * 3 * MIB, "last"])
            worker.rest.ok("PUT", connector_path("stops", "/stop"))
            worker.rest.await_state("stops", "STOPPED")
            assert await_size(worker, "works", len(text)) == text
            assert worker.metric("weir_memory_budget_used_bytes") > MIB
            worker.rest.ok("PUT", connector_path("stops", "/resume"))
            assert await_size(worker, "stops", len(text)) == text
            assert "abandon" not in worker.log()
            assert worker.metric("kafka_connect_worker_task_startup_failure_total") == 0
    finally:
        stub.stop()


def run_every_kind_of_task(node):
    body = """[source.app]
type = "file"
paths = ["{directory}/app.log"]
topic = "raw"
[transform.copy]
sql = "SELECT n, pad FROM raw"
to = "copied"
[transform.total]
sql = "SELECT count(*) AS records, sum(n::bigint) AS total FROM copied"
to = "totals"
""" + file_sink("lines", "raw") + file_sink("totals", "totals")
    count = 20_000
    text = "".join(json.dumps({"n": n, "pad": "x" * (200_000 if n == 7 else n % 100)}) + "\n"
                   for n in range(count))
    with Worker(body, node=node) as worker:
        with open(f"{worker.files}/app.log", "w", encoding="utf-8") as file:
            file.write(text)
        assert await_size(worker, "lines", len(text)) == text
        wanted = f'{{"records":{count},"total":{sum(range(count))}}}'
        wait_for(lambda: wanted in await_size(worker, "totals", 1), SECONDS, "the view has all")


def every_kind_of_task_runs_on_the_smallest_budget():
    run_every_kind_of_task(SMALLEST)


def librdkafka_runs_on_the_smallest_budget():
    run_every_kind_of_task(f"{SMALLEST}\n{LIBRDKAFKA}")


def a_wrong_budget_is_refused():
    with Worker() as worker:
        for value in ('"12kB"', '"much"'):
            worker.write("", f"memory_budget = {value}")
            checked = weir("check", worker.file)
            assert checked.returncode == 2, checked
            assert "node.memory_budget" in checked.stdout + checked.stderr, checked


if __name__ == "__main__":
    run_scenarios([sources_with_a_backlog, sinks_with_a_backlog, blocked_sinks_stop_no_other,
                   every_kind_of_task_runs_on_the_smallest_budget,
                   librdkafka_runs_on_the_smallest_budget, a_wrong_budget_is_refused])
