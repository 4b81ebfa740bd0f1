"""Several nodes as one cluster for tests, configured as a compose file does it: by environment
variables."""
import collections
import contextlib
import logging
import os
import re
import signal
import subprocess
import sys
import threading
import time

import confluent_kafka
from confluent_kafka.admin import AdminClient, NewTopic

from node import WEIR, Node, free_port, wait_for, write_text
from raw_client import RawClient
from reading import read_to_end

CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw"
QUICK_CLIENT = {"reconnect.backoff.ms": 10, "reconnect.backoff.max.ms": 50, "retry.backoff.ms": 10,
                "topic.metadata.refresh.fast.interval.ms": 20, "log_level": 0}


class Member(Node):
    def __init__(self, number, roles="broker,controller"):
        super().__init__()
        self.number, self.roles = number, roles
        self.controller_port = free_port()
        self.command = [WEIR, "broker"]
        self.log_begin = 0

    @property
    def voter(self):
        return f"{self.number}@{self.host}:{self.controller_port}"

    def configure(self, voters, **options):
        listeners = {"broker": f"PLAINTEXT://{self.address}",
                     "controller": f"CONTROLLER://{self.host}:{self.controller_port}"}
        settings = {
            "node_id": self.number, "process_roles": self.roles, "controller_quorum_voters": voters,
            "listeners": ",".join(listeners[role] for role in self.roles.split(",")),
            "controller_listener_names": "CONTROLLER", "log_retention_hours": 168,
            "log_segment_bytes": 1073741824, "num_partitions": 6, "default_replication_factor": 3,
            "min_insync_replicas": 2, "log_dirs": self.data, "group_initial_rebalance_delay_ms": 0,
            "weir_metrics_listener": f"{self.host}:{self.metrics_port}", **options}
        self.environment.update({f"KAFKA_{key.upper()}": str(value)
                                 for key, value in settings.items()}, CLUSTER_ID=CLUSTER_ID)

    def launch(self):
        with open(self.log_path, "ab") as log:
            self.log_begin = log.tell()
            self.process = subprocess.Popen(self.command, stderr=log, env=self.environment)

    def await_ready(self):
        def ready():
            assert self.process.poll() is None, f"node {self.number} ended at its start"
            return " I ready:" in self.log()[self.log_begin:]

        wait_for(ready, 60, f"node {self.number} is ready")

    def start(self):
        self.launch()
        self.await_ready()
        return self


class Cluster:
    def __init__(self, members=None, voters=None, security=None, **options):
        self.security = security or {}  # settings of the clients
        self.cleanup = contextlib.ExitStack()
        self.members = members or [Member(number) for number in (1, 2, 3)]
        self.voters = voters or ",".join(each.voter for each in self.members
                                         if "controller" in each.roles)
        for each in self.members:
            each.configure(self.voters, **options)
            self.cleanup.push(each)
        self.admin = None

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        self.admin = AdminClient({"bootstrap.servers": self.address, **QUICK_CLIENT,
                                  **self.security})
        return self

    def __getitem__(self, number):
        return next(each for each in self.members if each.number == number)

    @property
    def address(self):
        return ",".join(each.address for each in self.members if "broker" in each.roles)

    def release(self):
        """The members outlive this cluster."""
        self.cleanup.pop_all()

    def __exit__(self, kind, value, trace):
        self.cleanup.__exit__(kind, value, trace)

    def start(self):
        for each in self.members:
            each.launch()
        for each in self.members:
            each.await_ready()

    def stop(self):
        for each in self.members:
            each.process.send_signal(signal.SIGTERM)
        for each in self.members:
            assert each.process.wait(timeout=60) == 0
            each.check_sanitizers()

    def create(self, topic, partitions=-1, **arguments):
        self.admin.create_topics([NewTopic(topic, partitions, **arguments)])[topic].result(30)
        self.known_partitions(topic)
        # A test that chooses the leader may write to it without retries, and it may lag.
        for each in self.members:
            if each.number == arguments.get("replica_assignment", [[None]])[0][0]:
                await_lead(each, topic)

    def partitions(self, topic=None):
        """Of one topic or of all; none while no broker answers."""
        try:
            topics = self.admin.list_topics(timeout=2).topics
        except confluent_kafka.KafkaException:
            return []
        return [each for name, found in topics.items() if topic in (None, name)
                for _, each in sorted(found.partitions.items())]

    def known_partitions(self, topic):
        """Asks until the answer has the topic: it comes from any broker, and one may lag."""
        return wait_for(lambda: self.partitions(topic), 30, f"{topic} is known")

    def await_in_sync(self, seconds=60):
        def is_in_sync():
            found = self.partitions()
            return found and all(len(each.isrs) == len(each.replicas) for each in found)

        wait_for(is_in_sync, seconds, "all replicas are in sync")

    def await_agreement(self, topic, seconds=60):
        """Waits until all nodes name the same leaders. A node that was cut off may still report
        full ISRs, and serve its former partitions up to an old high watermark."""
        def leaders_at(member):
            admin = AdminClient({"bootstrap.servers": member.address, **QUICK_CLIENT,
                                 **self.security})
            found = admin.list_topics(topic, timeout=2).topics[topic].partitions
            return {index: each.leader for index, each in found.items()}

        def agree():
            try:
                first, *others = map(leaders_at, self.members)
            except confluent_kafka.KafkaException:
                return False
            return first and all(each == first for each in others)

        wait_for(agree, seconds, "all nodes name the same leaders")

    def tool(self, name, *arguments):
        done = subprocess.run([WEIR, "tool", name, "--bootstrap-server", self.address, *arguments],
                              capture_output=True, text=True, timeout=120, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout


class EpochBumps(logging.Handler):
    """Collects from librdkafka's `eos` debug log where each partition starts a new producer epoch.

    After a leader change, librdkafka can send a batch before the retry of the previous one. It
    reacts to OUT_OF_ORDER_SEQUENCE_NUMBER by bumping its epoch and resending the unacknowledged
    records of all partitions (its issue 4953). No broker can recognise those as duplicates.
    A bump for any other reason is not collected, because a broker's fault may have caused it."""

    LINE = re.compile(r"\[(\d+)\] changed PID\{Id:.* with base MsgId (\d+)")

    def __init__(self, partitions):
        super().__init__()
        self.partitions = partitions
        self.first_records = []  # the number of the first record of each partition and new epoch
        self.has_skipped = False  # the reason for the last bump
        self.logger = logging.Logger("producer")
        self.logger.addHandler(self)

    def emit(self, record):
        text = record.getMessage()
        if "epoch bump for" in text:
            self.has_skipped = text.endswith("skipped sequence numbers")
        elif self.has_skipped and (found := self.LINE.search(text)):
            partition, message_id = map(int, found.groups())
            self.first_records.append((message_id - 1) * self.partitions + partition)


class Load:
    """An idempotent producer with acks=all that numbers its records, on a thread of its own."""

    def __init__(self, address, topic, partitions, size=100, security=None, **options):
        self.security = security or {}
        self.address, self.topic, self.partitions, self.size = address, topic, partitions, size
        self.bumps = EpochBumps(partitions)
        self.producer = confluent_kafka.Producer({
            "bootstrap.servers": address, "enable.idempotence": True, "linger.ms": 1,
            "message.timeout.ms": 200_000, **QUICK_CLIENT, **self.security,
            "debug": "eos", "log_level": 7, "logger": self.bumps.logger,
            **{key.replace("_", "."): value for key, value in options.items()}})
        self.sent = 0
        self.acknowledged = {}
        self.counts = [0] * partitions
        self.failures = []
        self.longest_wait = 0.0
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()
        self.await_progress()

    def delivered(self, error, message):
        if error:
            self.failures.append(error)
            return
        self.acknowledged[int(message.value())] = (message.partition(), message.offset())
        self.counts[message.partition()] += 1
        self.longest_wait = max(self.longest_wait, message.latency())

    def run(self):
        while not self.stopping.wait(0.003):
            for _ in range(self.partitions if len(self.producer) < 2000 else 0):
                self.producer.produce(self.topic, value=b"%*d" % (self.size, self.sent),
                                      partition=self.sent % self.partitions,
                                      on_delivery=self.delivered)
                self.sent += 1
            self.producer.poll(0)

    def await_progress(self, seconds=90):
        """Until each partition has acknowledged a record that was sent after this call."""
        wanted = self.sent // self.partitions + 2
        wait_for(lambda: self.failures or not self.thread.is_alive() or min(self.counts) >= wanted,
                 seconds, "records go in")
        assert self.thread.is_alive() and not self.failures, self.failures[:1]

    def run_for(self, seconds):
        end = time.monotonic() + seconds
        wait_for(lambda: time.monotonic() > end, seconds + 10, "time passes")

    def finish(self):
        """Reads everything back: each record once, in order, where it was acknowledged. The only
        duplicates allowed are those that the producer resent in a new epoch."""
        self.stopping.set()
        self.thread.join()
        assert self.producer.flush(120) == 0 and not self.failures, self.failures[:1]
        self.verify(self.address)
        return self.sent

    def verify(self, address):
        following = list(range(self.partitions))
        resent_from = list(self.bumps.first_records)
        places = collections.defaultdict(list)
        for message in read_to_end(address, self.topic, self.partitions, **self.security):
            number, partition = int(message.value()), message.partition()
            if number < following[partition] and number in resent_from:
                print(f"the producer bumped its epoch and resent from record {number}")
                resent_from.remove(number)
                following[partition] = number
            assert number == following[partition], f"{number} instead of {following[partition]}"
            places[number].append((partition, message.offset()))
            following[partition] += self.partitions
        assert min(following) >= self.sent, f"record {min(following)} is lost"
        for number, stored in places.items():
            # librdkafka has no offset for a batch that a later one has acknowledged implicitly.
            acknowledged = self.acknowledged[number]
            assert acknowledged in (*stored, (number % self.partitions, None)), (
                f"record {number} is at {stored}, but was acknowledged at {acknowledged}")


def await_lead(node, topic):
    wait_for(lambda: RawClient(node.port).list_offset(topic, 0, -1)[0] == 0, 60,
             f"node {node.number} leads {topic}")
    return RawClient(node.port)


def freeze_and_time(process, others, topic, partitions):
    """Freezes a node. Returns the seconds until the other nodes serve every partition."""
    clients = [RawClient(each.port) for each in others]
    began = time.monotonic()
    process.send_signal(signal.SIGSTOP)
    for index in range(partitions):
        wait_for(lambda at=index: any(each.fetch(topic, at, 0, 1)[0] == 0 for each in clients), 60,
                 f"another node leads partition {index}")
    return time.monotonic() - began


def metric_sum(cluster, name):
    return sum(each.metric(name) for each in cluster.members if each.process.poll() is None)


def write_file(member, name, text):
    path = os.path.join(member.directory, name)
    write_text(path, text)
    return path
