#!/usr/bin/env tests/python
"""The cost of TLS 1.3 in Weir and Apache Kafka, and the cost of 10,000 ACLs in Weir.
Needs an otherwise idle machine. Prints the medians as Markdown."""
import argparse
import collections
import contextlib
import os
import signal
import statistics
import sys
import tempfile

import machine
import recorder
import scenarios
import systems

# isort: split
from certificates import Authority
from node import free_port
from secure_node import AUTHORIZER
from transaction_client import TransactionClient

SIZES = {scenarios.SMALL: 3_000_000, scenarios.LARGE: 600_000}  # records by size
ACL_COUNT = 10_000
TOPIC, LITERAL, PREFIXED, ALL, ALLOW = 2, 3, 4, 2, 3
RATE, COST = "records_per_s", "broker_cpu_s_per_million"


def add_acls(node):
    """One rule allows the load; the others have similar names or other users."""
    rules = [("load", PREFIXED, "ANONYMOUS")] + [
        (f"load-{index // 5}", (LITERAL, PREFIXED)[index % 2], f"user-{index % 500}")
        for index in range(1, ACL_COUNT)]
    client = TransactionClient(node.port)
    for begin in range(0, ACL_COUNT, 1000):
        answer = client.ask("create_acls", 3, creations=[
            {"resource_type": TOPIC, "resource_name": name, "resource_pattern_type": pattern,
             "principal": f"User:{user}", "host": "*", "operation": ALL, "permission_type": ALLOW}
            for name, pattern, user in rules[begin:begin + 1000]])
        assert not any(each["error_code"] for each in answer["results"]), answer
    client.link.close()


class Comparison:
    def __init__(self, directory, options):
        self.directory, self.options = directory, options
        self.kbench = systems.run_tool("tests/bench/build.sh")
        self.authority = Authority(directory)
        self.results = collections.defaultdict(list)  # by load, system and variant
        self.topics = 0
        self.ballast = machine.Ballast()

    @contextlib.contextmanager
    def started(self, system, properties):
        """Yields the bench, and kbench's flags for the TLS listener."""
        bench = scenarios.Bench(self.kbench, system, self.directory, 1, None, None)
        node = bench.node = system(self.directory)
        secure, controller = (f"127.0.0.1:{free_port()}" for _ in range(2))
        listeners = f"PLAINTEXT://{node.address},SSL://{secure},CONTROLLER://{controller}"
        node.write_properties(properties | {
            "listeners": listeners, "advertised.listeners": listeners,
            "controller.quorum.bootstrap.servers": controller,
            "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL",
            "log.segment.delete.delay.ms": 0, "ssl.keystore.type": "PEM",
            "ssl.keystore.location": self.authority.issue(str(node.port)).pem,
            "ssl.cipher.suites": "TLS_AES_128_GCM_SHA256"})
        try:
            node.prepare()
            result = bench.start()
            assert result["ok"], result
            yield bench, ["--brokers", secure, "--tls-ca", self.authority.cert]
        finally:
            node.remove()

    def produce_and_consume(self, bench, flags, size):
        self.topics += 1
        topic = f"load-{self.topics}"
        count = SIZES[size] // (200 if self.options.quick else 1)
        if not self.options.quick:
            os.sync()
            self.ballast.settle()
        for command, load in (("produce", ["--record-size", size, "--count", count]),
                              ("consume", ["--expect", count])):
            result = bench.kbench_run(topic, command, flags + load)
            assert result["ok"], result
            yield f"{command} {size} B", result
        client = TransactionClient(bench.node.port)
        client.ask("delete_topics", 4, topic_names=[topic], timeout_ms=30_000)
        client.link.close()

    def alternate(self, variants):
        """The first round warms up and is not counted."""
        for repetition in range(self.options.repetitions + 1):
            for size in SIZES:
                for variant, (bench, flags) in variants.items():
                    for load, result in self.produce_and_consume(bench, flags, size):
                        key = (load, bench.system.label, variant)
                        recorder.log(f"{repetition} {', '.join(key)}: {result[RATE]} records/s")
                        if repetition > 0:
                            self.results[key].append(result)

    def run(self):
        # Like Kafka, flush=os does not wait for the disk, which would hide the cost of TLS.
        acls = {"authorizer.class.name": AUTHORIZER, "allow.everyone.if.no.acl.found": "true"}
        with self.started(systems.WeirOs, {}) as (weir, tls), \
                self.started(systems.WeirOs, acls) as (guarded, _):
            add_acls(guarded.node)
            self.alternate({"plain": (weir, []), "TLS": (weir, tls),
                            f"plain, {ACL_COUNT:,} ACLs": (guarded, [])})
        if not self.options.without_kafka:
            systems.Kafka.install()
            with self.started(systems.Kafka, {}) as (kafka, tls):
                self.alternate({"plain": (kafka, []), "TLS": (kafka, tls)})

    def median(self, field, *key):
        return statistics.median(each[field] for each in self.results[key])

    def report(self):
        """One line for each load, with the records per second of each variant."""
        variants = list(dict.fromkeys(key[1:] for key in self.results))
        print("| | " + " | ".join(", ".join(each) for each in variants)
              + " | largest spread | Weir's CPU to Kafka's, TLS |")
        print("|---|" + "---:|" * (len(variants) + 2))
        for load in sorted({key[0] for key in self.results}, reverse=True):
            rates = [[each[RATE] for each in self.results[load, *variant]] for variant in variants]
            spread = max((max(each) - min(each)) / statistics.median(each) for each in rates)
            costs = [self.median(COST, load, *each) for each in variants if each[1] == "TLS"]
            cells = [load, *(f"{statistics.median(each):,.0f}" for each in rates), f"{spread:.0%}",
                     f"{costs[0] / costs[1]:.2f}x" if len(costs) > 1 else ""]
            print(f"| {' | '.join(cells)} |")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--quick", action="store_true", help="small loads that test the harness")
    parser.add_argument("--without-kafka", action="store_true")
    parser.add_argument("--repetitions", type=int, default=3)
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended by a signal"))  # stops the nodes
    parent = os.path.join(systems.ROOT, "build")
    with tempfile.TemporaryDirectory(prefix="security.", dir=parent) as directory:
        try:
            comparison = Comparison(directory, options)
            comparison.run()
        except systems.Unavailable as error:
            print(f"SKIPPED: {error} cannot run here", file=sys.stderr)
            return systems.SKIPPED
    comparison.report()
    return 0


if __name__ == "__main__":
    sys.exit(main())
