#!/usr/bin/env tests/python
"""Three nodes of Weir beside three of Apache Kafka: 3 replicas, min ISR 2, acks=all."""
import argparse
import contextlib
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import time

from confluent_kafka.admin import AdminClient

import machine
import recorder
import systems

# isort: split
from cluster import CLUSTER_ID, QUICK_CLIENT, Load, freeze_and_time
from node import free_port, read_text, wait_for, write_text

DOCUMENT = os.path.join(systems.ROOT, "docs/BENCHMARKS.md")
BEGIN, END = "<!-- three nodes: begin -->\n", "<!-- three nodes: end -->"
PARTITIONS = 6
RATES = (1000, 10_000)


def make_nodes(system, parent, stack):
    ports = {number: free_port() for number in (1, 2, 3)}
    voters = ",".join(f"{number}@127.0.0.1:{port}" for number, port in ports.items())
    nodes = []
    for number, port in ports.items():
        node = system(parent)
        stack.callback(node.remove)
        listeners = f"PLAINTEXT://{node.address},CONTROLLER://127.0.0.1:{port}"
        node.write_properties({
            "node.id": number, "controller.quorum.bootstrap.servers": "", "cluster.id": CLUSTER_ID,
            "controller.quorum.voters": voters, "listeners": listeners,
            "advertised.listeners": listeners, "default.replication.factor": 3,
            "min.insync.replicas": 2, "num.partitions": PARTITIONS,
            "offsets.topic.replication.factor": 3, "transaction.state.log.replication.factor": 3,
            "transaction.state.log.min.isr": 2})
        if system is systems.Kafka:
            subprocess.run([os.path.join(system.home, "bin/kafka-storage.sh"), "format", "-t",
                            CLUSTER_ID, "-c", node.file], check=True, stdout=subprocess.DEVNULL)
        nodes.append(node)
    return nodes


def start(nodes, kbench):
    """The seconds until a record with three replicas is acknowledged."""
    address = ",".join(each.address for each in nodes)
    client = subprocess.Popen(
        [kbench, "first", "--brokers", address, "--partitions", "1", "--replicas", "3",
         "--timeout", "120s"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
        stderr=subprocess.PIPE, text=True)
    client.stderr.readline()
    began = time.time_ns()
    for each in nodes:
        each.launch()
    client.stdin.write(f"{began}\n")
    client.stdin.flush()
    result = recorder.finish(client, 150)
    assert result["ok"], (result, nodes[0].end_of_output())
    return result["first_ack_ms"] / 1000


def freeze(nodes, frozen):
    admin = AdminClient({"bootstrap.servers": frozen.address, **QUICK_CLIENT})

    def is_in_sync():
        found = admin.list_topics("failover", timeout=10).topics["failover"].partitions.values()
        return all(len(each.isrs) == len(nodes) for each in found)

    wait_for(is_in_sync, 180, "the killed node has caught up", is_measuring=True)
    try:
        others = [each for each in nodes if each is not frozen]
        return freeze_and_time(frozen.process, others, "failover", PARTITIONS)
    finally:
        frozen.process.send_signal(signal.SIGCONT)


def measure(system, parent, kbench, options, victim):
    with contextlib.ExitStack() as stack:
        nodes = make_nodes(system, parent, stack)
        found = {"start to first acknowledged record, s": start(nodes, kbench)}
        address = ",".join(each.address for each in nodes)
        pids = [each.pid for each in nodes]

        def run(command, topic, *flags):
            if not options.quick:
                machine.wait_quiet(pids, broker_seconds=5)
                options.ballast.settle()
            result = recorder.run_json([
                kbench, command, "--brokers", address, "--watch-pids", ",".join(map(str, pids)),
                "--topic", topic, "--replicas", "3", "--partitions", str(PARTITIONS),
                *map(str, flags)])
            assert result["ok"], result
            return result

        run("produce", "warm-up", "--record-size", 1024, "--count", options.records // 2)
        done = run("produce", "load", "--record-size", 1024, "--count", options.records)
        found["produce, 1 KiB, records/s"] = done["records_per_s"]
        found["CPU seconds of all nodes per million"] = done["broker_cpu_s_per_million"]
        found["memory of all nodes, MiB"] = done["broker_rss_mib"]
        machine.drop_cached(parent)
        # A JVM compiles the code for small requests only after it has run for a while.
        run("e2e", "warm-up-small", "--rate", RATES[0], "--duration", f"{options.warm_up}s",
            "--warmup", "0s")
        for rate in RATES:
            done = run("e2e", f"e2e-{rate}", "--rate", rate, "--duration", f"{options.seconds}s",
                       "--warmup", f"{options.seconds / 4}s")
            for part in ("p50", "p99"):
                found[f"end to end at {rate:,}/s, {part}, ms"] = done["e2e_ms"][part]
            found[f"cores of all nodes at {rate:,}/s"] = done["broker_cores"]
        for topic in ("warm-up", "copy"):
            done = run("txn", topic, "--count", options.records // 20, "--batch", 10,
                       "--workers", 1)
        found["commit of a transaction, p50, ms"] = done["commit_ms"]["p50"]
        load = Load(address, "failover", PARTITIONS)
        load.longest_wait = 0
        nodes[victim].process.kill()
        load.await_progress()
        found["longest wait of a record after kill -9, s"] = load.longest_wait
        load.finish()
        nodes[victim].launch()
        found["new leaders after a node is frozen, s"] = freeze(nodes, nodes[victim - 1])
        return found


def figure(value):
    return f"{value:,.0f}" if value >= 100 else f"{value:.2f}" if value < 10 else f"{value:.1f}"


def table(results, options):
    lines = [f"`tests/bench/three_nodes.py` ({time.strftime('%Y-%m-%d')}), median and range of "
             f"{options.repetitions} repetitions.", "",
             "| | " + " | ".join(each.label for each in results) + " |",
             "|---|" + "---:|" * len(results)]
    for row in next(iter(results.values()))[0]:
        columns = [sorted(each[row] for each in runs) for runs in results.values()]
        cells = [f"**{figure(statistics.median(each))}** ({figure(each[0])} to {figure(each[-1])})"
                 for each in columns]
        lines.append(f"| {row} | {' | '.join(cells)} |")
    return "\n".join(lines) + "\n"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--repetitions", type=int, default=3)
    parser.add_argument("--records", type=int, default=600_000)
    parser.add_argument("--seconds", type=float, default=6, help="of each latency measurement")
    parser.add_argument("--warm-up", type=float, default=60, help="seconds before the latencies")
    parser.add_argument("--without-kafka", action="store_true")
    parser.add_argument("--quick", action="store_true", help="only test the harness")
    parser.add_argument("--write-docs", action="store_true", help="update docs/BENCHMARKS.md")
    options = parser.parse_args()
    if options.quick:
        options.repetitions, options.records, options.seconds = 1, 5000, 0.4
        options.warm_up = 0.4
    options.ballast = machine.Ballast()
    results = {systems.WeirCommit: []}
    try:
        kbench = systems.run_tool("tests/bench/build.sh")
        if not options.without_kafka:
            systems.Kafka.install()
            results[systems.Kafka] = []
    except systems.Unavailable as error:
        print(f"SKIPPED: {error} cannot run here", file=sys.stderr)
        return systems.SKIPPED
    for repetition in range(options.repetitions):
        for system, runs in results.items():
            with tempfile.TemporaryDirectory(dir=os.path.join(systems.ROOT, "build")) as parent:
                runs.append(measure(system, parent, kbench, options, repetition % 3))
            recorder.log(f"{system.name}: {runs[-1]}")
    text = table(results, options)
    print(text)
    if options.write_docs and not options.quick:
        before, rest = read_text(DOCUMENT).split(BEGIN)
        write_text(DOCUMENT, before + BEGIN + text + rest[rest.index(END):])
    return 0


if __name__ == "__main__":
    sys.exit(main())
