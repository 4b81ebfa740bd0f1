#!/usr/bin/env tests/python
"""500 connectors on one worker: Weir compared with Kafka Connect. Half are FileStream sources and
half are their sinks. A time ends when every sink has written its source's latest line."""
import argparse
import contextlib
import os
import socket
import tempfile
import time

import machine
import pipeline_systems
import systems

# isort: split
from file_pairs import FilePairs
from workers import Rest

IDLE_SECONDS = 3
COLUMNS = ("worker", "create by REST, s", "restart, s", "peak memory, MiB", "threads",
           "idle CPU, cores")


def time_copies(pairs, action, limit):
    began = time.monotonic()
    action(lambda: time.monotonic() > began + limit)
    if machine.wait_until(pairs.is_copied, began + limit - time.monotonic()):
        return f"{time.monotonic() - began:.1f}"
    return f"over {limit} ({2 * sum(map(pairs.has_last_line, pairs.numbers))} connectors work)"


def measure(worker, port, options):
    pairs = FilePairs(os.path.join(worker.directory, "files"), options.connectors)
    created = time_copies(pairs, lambda is_late: pairs.create(Rest(port), is_late), options.limit)
    machine.cores_used(worker.cpu, IDLE_SECONDS)  # the last commits
    idle_cores = machine.cores_used(worker.cpu, IDLE_SECONDS)
    memory, threads = worker.memory(), len(os.listdir(f"/proc/{worker.process.pid}/task"))
    restarted = "-"
    if pairs.is_copied():
        worker.end()
        pairs.append()
        restarted = time_copies(pairs, lambda _: worker.relaunch(), options.limit // 2)
    return [created, restarted, f"{max(memory, worker.memory()):.0f}", threads, f"{idle_cores:.2f}"]


def start_weir(directory, bootstrap):
    worker = pipeline_systems.Weir(directory, bootstrap)
    worker.head = worker.head.replace("[node]\n", f'[node]\nrest_paths = ["{directory}/files"]\n')
    worker.run("")
    machine.wait_until(lambda: " I ready: " in worker.last_words(), 30)
    return worker, int(worker.http.rsplit(":", 1)[1])


def start_connect(directory, bootstrap):
    # The heap is that of Kafka's start script. The default delay could add 5 minutes to a restart.
    worker = pipeline_systems.Connect(directory, bootstrap, heap="-Xms256M -Xmx2G",
                                      plugin_discovery="service_load",
                                      scheduled_rebalance_max_delay_ms=0)
    return worker, worker.port


def run(start, broker_type, options):
    with contextlib.ExitStack() as cleanup:
        directory = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="weir-connectors."))
        broker = broker_type and broker_type(directory)
        if broker:
            cleanup.callback(broker.remove)
            broker.prepare()
            broker.launch()
            machine.wait_until(lambda: accepts_connections(broker.port), 60)
        worker, port = start(os.path.join(directory, "worker"), broker and broker.address)
        cleanup.callback(lambda: worker.end(patience=0))
        return measure(worker, port, options)


def accepts_connections(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def print_row(cells):
    print("| " + " | ".join(map(str, cells)) + " |", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--connectors", type=int, default=500)
    parser.add_argument("--limit", type=int, default=60,
                        help="seconds for creating the connectors; a restart gets half")
    parser.add_argument("--broker", choices=systems.SYSTEMS, default="weir-os",
                        help="the separate broker of both workers")
    parser.add_argument("--without-connect", action="store_true")
    options = parser.parse_args()
    broker = systems.SYSTEMS[options.broker]
    if broker is systems.Kafka:
        broker.install()
    print_row(COLUMNS)
    print_row(["---"] * len(COLUMNS))
    print_row(["Weir, including its embedded broker", *run(start_weir, None, options)])
    print_row(["Weir, separate broker", *run(start_weir, broker, options)])
    if not options.without_connect:
        print_row(["Kafka Connect 4.3.1, separate broker", *run(start_connect, broker, options)])


if __name__ == "__main__":
    main()
