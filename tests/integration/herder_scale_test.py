#!/usr/bin/env tests/python
"""Goal: 500 connectors on one node start within 5 s, need less than 500 MiB, and do not disturb
each other. Method: pairs of file connectors, from a pipeline file and by REST. Without --full there
are 40, by REST."""
import contextlib
import glob
import os
import re
import time
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient

from file_pairs import FilePairs, memory_mib
from node import read_text, wait_for
from tier import by_tier, check_speed
from workers import SECONDS, Worker, connector_path, run_scenarios

CONNECTORS = by_tier(40, 500)
MEMORY_MIB_MAX = by_tier(100, 500)
START_SECONDS_MAX = 5


def await_copies(pairs):
    wait_for(pairs.is_copied, SECONDS, "every sink has written the last line")
    for number in pairs.numbers:
        assert pairs.output(number) == read_text(pairs.path("in", number)), pairs.output(number)


def check_resources(worker):
    peak_mib = memory_mib(worker, "VmHWM")
    print(f"peak memory: {peak_mib} MiB")
    assert peak_mib < MEMORY_MIB_MAX
    descriptors = []
    for path in glob.glob(f"/proc/{worker.process.pid}/fd/*"):
        with contextlib.suppress(FileNotFoundError):
            descriptors.append(os.readlink(path))
    assert descriptors.count("anon_inode:inotify") == 1


def await_running(rest):
    """Polls one connector at a time, which leaves the cores to the worker."""
    wait_for(lambda: rest.call("GET", "/connectors").status == 200, SECONDS, "the topic is read")
    wait_for(lambda: len(rest.get("/connectors")) == CONNECTORS, SECONDS, "all are listed")
    while starting := [name for name, each in rest.get("/connectors?expand=status").items()
                       if [task["state"] for task in each["status"]["tasks"]] != ["RUNNING"]]:
        rest.await_state(starting[-1])


def restart(worker, pairs):
    worker.stop()
    pairs.append()
    began = time.monotonic()
    worker.start()
    await_running(worker.rest)
    await_copies(pairs)
    seconds = time.monotonic() - began
    print(f"all run and have copied their lines after {seconds:.1f} s")
    check_speed(seconds, START_SECONDS_MAX, "the start")
    check_resources(worker)


def assert_undisturbed(worker, pairs, lines):
    """A connector counts from zero in each run, so a task that has restarted has fewer lines."""
    pairs.append()
    await_copies(pairs)
    wanted = set()
    for number in pairs.numbers[1:]:
        size = len("".join(pairs.output(number).splitlines(keepends=True)[-lines:]))
        wanted |= {
            f'weir_file_source_lines_total{{connector="in{number}",task="0"}} {lines}',
            f'weir_file_sink_written_bytes_total{{connector="out{number}",task="0"}} {size}'}
    wait_for(lambda: wanted <= set(worker.page("/metrics").splitlines()), SECONDS,
             "all other tasks are still in their first run")
    check_resources(worker)


def from_a_file():
    """Needs --full: in a file with up to 32 file sinks, another one restarts the file sources."""
    with Worker() as worker:
        pairs = FilePairs(worker.files, CONNECTORS)
        worker.write(pairs.components())
        restart(worker, pairs)
        changed = pairs.components().replace("[source.in0]", '[source.in0]\nrescan = "9s"')
        worker.write(changed + '[sink.added]\ntype = "file"\nfrom = ["t1.lines"]\n'
                     'path = "{directory}/out/added.txt"\n')
        assert "reload: done" in worker.reload()
        worker.rest.await_state("added")
        assert_undisturbed(worker, pairs, lines=3)


def by_rest():
    with Worker() as worker:
        rest, pairs = worker.rest, FilePairs(worker.files, CONNECTORS)
        pairs.create(rest)
        await_copies(pairs)
        check_resources(worker)
        restart(worker, pairs)
        configs = pairs.configs()
        rest.create("added", {**configs["out1"], "file": pairs.path("out", "added")})
        rest.await_state("added")
        for name in ("in0", "out0"):
            rest.ok("PATCH", connector_path(name, "/config"), {"errors.tolerance": "all"})
            for action, state in (("pause", "PAUSED"), ("stop", "STOPPED"), ("resume", "RUNNING")):
                rest.ok("PUT", connector_path(name, f"/{action}"))
                rest.await_state(name, state)
        rest.ok("DELETE", connector_path("added"))
        assert_undisturbed(worker, pairs, lines=2)


def paused_sinks_show_their_lag():
    with Worker() as worker:
        pairs = FilePairs(worker.files, CONNECTORS)
        pairs.create(worker.rest)
        await_copies(pairs)
        for number in pairs.numbers:
            worker.rest.ok("PUT", connector_path(f"out{number}", "/pause"))
        for number in pairs.numbers:
            worker.rest.await_state(f"out{number}", "PAUSED")

        def all_lag():
            pairs.append()
            lags = re.findall(r"sink_task_lag{.*} [1-9]", worker.page("/metrics"))
            return len(lags) == len(pairs.numbers)

        wait_for(all_lag, SECONDS, "every sink has a lag")
        check_resources(worker)


def sinks_stop_while_they_join_their_groups():
    """About one stop in some hundred meets the group's first assignment."""
    with Worker() as worker:
        rest, pairs = worker.rest, FilePairs(worker.files, 12)
        pairs.create(rest)
        await_copies(pairs)

        def toggle(name):
            for round_number in range(300):
                tolerance = ("all", "none")[round_number % 2]
                rest.ok("PATCH", connector_path(name, "/config"), {"errors.tolerance": tolerance})
                for action in ("pause", "stop", "resume"):
                    rest.ok("PUT", connector_path(name, f"/{action}"))
            rest.await_state(name)

        with ThreadPoolExecutor(len(pairs.numbers)) as pool:
            list(pool.map(toggle, [f"out{number}" for number in pairs.numbers]))
        pairs.append()
        await_copies(pairs)
        assert "abandoned" not in worker.log()


def a_backlog_leaves_no_memory_behind():
    with Worker() as worker:
        pairs = FilePairs(worker.files, CONNECTORS)
        pairs.create(worker.rest)
        await_copies(pairs)
        pairs.append(10_000)
        await_copies(pairs)
        print(f"peak memory with a backlog: {memory_mib(worker, 'VmHWM')} MiB")
        wait_for(lambda: memory_mib(worker, "VmRSS") < MEMORY_MIB_MAX, SECONDS, "memory is freed")
        pairs.append(200)
        await_copies(pairs)


def patterns_follow_topics_during_rebalances():
    """The tasks change their subscriptions at different times, while their group rebalances."""
    sink = """[sink.all]
type = "file"
from = ["t.*"]
tasks = 3
format = "raw"
path = "{directory}/{topic}/{partition}-{offset}.txt"
roll = { idle = "100ms" }
"""
    with Worker(sink) as worker:
        settings = {"bootstrap.servers": worker.address}

        def send(topic, line):
            producer = Producer(settings)
            producer.produce(topic, line)
            assert producer.flush(SECONDS) == 0

        def await_lines(lines):
            wait_for(lambda: sorted(read_text(each).strip() for each in
                                    glob.glob(f"{worker.files}/*/*.txt")) == sorted(lines),
                     SECONDS, "each record is in a file")

        worker.await_log("t.*: waiting for the topic")
        topics, until = [], time.monotonic() + 5
        while time.monotonic() < until:
            topics.append(f"t.{len(topics)}")
            send(topics[-1], topics[-1])
        await_lines(topics)
        admin = AdminClient(settings)
        for each in admin.delete_topics(topics).values():
            each.result()
        wait_for(lambda: worker.metric("kafka_connect_sink_task_partition_count") == 0, SECONDS,
                 "the tasks have given up the deleted topics")
        send("t.later", "later")
        await_lines([*topics, "later"])


if __name__ == "__main__":
    run_scenarios([by_rest],
                  [from_a_file, paused_sinks_show_their_lag, a_backlog_leaves_no_memory_behind,
                   patterns_follow_topics_during_rebalances,
                   sinks_stop_while_they_join_their_groups])
