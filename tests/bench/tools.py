#!/usr/bin/env tests/python
"""What a call of Kafka's command line tools takes, as links to the program: from before the process
is started until it has ended, against a node on the same machine. The tools take turns.

    tests/bench/tools.py --runs 50
"""
import argparse
import glob
import os
import statistics
import subprocess
import sys
import tempfile
import time

import machine
import systems

RECORDS = 1000


def calls(node):
    """Name, arguments and input of each call."""
    server = ["--bootstrap-server", node.address]
    orders = ["--topic", "orders"]
    segment, = glob.glob(os.path.join(node.data, "orders-0", "*.log"))
    return [
        ("kafka-topics.sh", [*server, "--describe", *orders], ""),
        ("kafka-configs.sh", [*server, "--describe", "--entity-type", "topics", "--entity-name",
                              "orders"], ""),
        ("kafka-get-offsets.sh", [*server, *orders], ""),
        ("kafka-broker-api-versions.sh", server, ""),
        ("kafka-consumer-groups.sh", [*server, "--describe", "--all-groups"], ""),
        ("kafka-dump-log.sh", ["--files", segment, "--print-data-log"], ""),
        ("kafka-console-producer.sh", [*server, "--topic", "other"], "one\n"),
        ("kafka-console-consumer.sh", [*server, *orders, "--from-beginning", "--max-messages",
                                       str(RECORDS)], ""),
    ]


def run(tool, arguments, text):
    """The milliseconds of one call."""
    command = [os.path.join(os.path.dirname(systems.WEIR), tool), *arguments]
    begin = time.monotonic()
    done = subprocess.run(command, input=text, capture_output=True, text=True, timeout=60,
                          check=False)
    took = (time.monotonic() - begin) * 1e3
    if done.returncode != 0:
        sys.exit(f"{tool} ended with {done.returncode}: {done.stderr}")
    return took


def fill(node):
    """Topics, records and a group, so that there is something to tell."""
    server = ["--bootstrap-server", node.address]
    for topic in ("orders", "other"):
        run("kafka-topics.sh", [*server, "--create", "--topic", topic], "")
    run("kafka-console-producer.sh", [*server, "--topic", "orders"], "customer-101\n" * RECORDS)
    run("kafka-console-consumer.sh", [*server, "--topic", "orders", "--group", "readers",
                                      "--from-beginning", "--max-messages", "1"], "")


def start(node):
    node.launch()
    machine.wait_until(lambda: not node.alive() or "ready:" in node.end_of_output(), seconds=30)
    if "ready:" not in node.end_of_output():
        sys.exit(f"the node does not start: {node.end_of_output()}")


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runs", type=int, default=20, help="calls of each tool")
    options = parser.parse_args()
    times = {}
    with tempfile.TemporaryDirectory(prefix="weir-tools.") as directory:
        node = systems.WeirCommit(directory)
        try:
            start(node)
            fill(node)
            for _ in range(options.runs):
                for tool, arguments, text in calls(node):
                    times.setdefault(tool, []).append(run(tool, arguments, text))
        finally:
            node.remove()
    print("| tool | median, ms | least | most |\n|---|---|---|---|")
    for tool, all_times in times.items():
        print(f"| `{tool}` | {statistics.median(all_times):.1f} | {min(all_times):.1f} | "
              f"{max(all_times):.1f} |")


if __name__ == "__main__":
    main()
