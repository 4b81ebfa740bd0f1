"""Goal: whatever a client does to a topic with Weir's state is refused, harmless or reported, as
docs/OPERATE.md lists it. Method: MATRIX, against a broker and a worker that uses every such topic.
Further scenarios have a topic with the name of the metadata log, and ACLs for all topics."""
import contextlib
import glob
import json
import shutil
import struct
import subprocess

import confluent_kafka
from cluster import Cluster
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic
from crc32c import crc32c
from node import Node, read_text, wait_for, write_text
from pipeline_process import weir
from raw_client import RawClient, batch
from schema_registry import RegistryWorker, record_of
from secure_node import SecureNode
from secure_pipeline import PREFIXED, RIGHTS, kafka_lines
from tier import FULL
from workers import SECONDS, Worker, group_settings, run_scenarios

METADATA, OFFSETS, TRANSACTIONS = "__cluster_metadata", "__consumer_offsets", "__transaction_state"
CONFIGS, STATUS = "__weir-configs.test", "__weir-status.test"
POSITIONS, CUTS, STATE, SCHEMAS = ("connect-offsets", "weir-cuts", "weir-state.connect-counts",
                                   "_schemas")
UNKNOWN, NOT_LEADER, INVALID_TOPIC, INVALID_CONFIG, INVALID_REQUEST, POLICY = 3, 6, 17, 40, 42, 44
HARMLESS = None
PIPELINE = """
[source.lines]
type = "file"
paths = ["{directory}/in.jsonl"]
format = "json"
topic = "lines"

[transform.counts]
sql = "SELECT word, count(*) AS n FROM lines GROUP BY word"
to = "counts"
"""
SINK = {"connector.class": "blackhole", "topics": "lines"}


def code_of(future):
    error = future.exception(SECONDS)
    return error.args[0].code() if error else 0


class Site:
    """The methods that take a topic are a client's actions. They return an error code."""

    def __init__(self, cleanup):
        self.broker = cleanup.enter_context(
            Node(offsets_topic_num_partitions=1, transaction_state_log_num_partitions=1))
        self.worker = cleanup.push(RegistryWorker(PIPELINE, bootstrap=self.broker.address,
                                                  settings=group_settings(6000)))
        self.client = cleanup.enter_context(contextlib.closing(RawClient(self.broker.port)))
        self.admin = AdminClient({"bootstrap.servers": self.broker.address, "log_level": 0})
        self.count = 0

    def add_line(self):
        self.count += 1
        with open(f"{self.worker.files}/in.jsonl", "a", encoding="utf-8") as out:
            out.write('{"word": "a"}\n')

    def counted(self):
        done = subprocess.run(["kcat", "-b", self.broker.address, "-Ceq", "-t", "counts",
                               "-Xallow.auto.create.topics=false", "-Xfetch.wait.max.ms=10"],
                              capture_output=True, timeout=SECONDS, check=False)
        return [json.loads(each)["n"] for each in done.stdout.splitlines()][-1:]

    def check_work(self):
        """Nothing is lost or repeated, and each topic can be written."""
        self.add_line()
        wait_for(lambda: self.counted() == [self.count], SECONDS, f"the count is {self.count}")
        self.worker.rest.create(f"sink{self.count}", SINK)
        assert len(self.worker.rest.get("/connectors")) == 2 + self.count
        assert self.worker.registry.register(f"s{self.count}",
                                             record_of(f"f{self.count}")) == self.count
        assert self.client.commit("app", "lines", 0, self.count) == 0

    def watched(self):
        """The ids of the topics whose first offsets the worker has stored."""
        with contextlib.suppress(FileNotFoundError):
            topics = json.loads(read_text(self.worker.path("data/worker/topics.json")))["topics"]
            return {name: each["id"] for name, each in topics.items() if each["first_offset"] == 0}
        return {}

    def await_watch(self):
        wait_for(lambda: set(self.watched()) == {CONFIGS, POSITIONS, CUTS, STATE, SCHEMAS}, SECONDS,
                 "the worker knows its topics")

    def configure(self, topic, settings):
        resource = ConfigResource("topic", topic, {"cleanup.policy": "compact", **settings})
        return code_of(self.admin.alter_configs([resource])[resource])

    def create_first(self, topic):
        wrong = NewTopic(topic, 3, 1, config={"cleanup.policy": "delete"})
        return code_of(self.admin.create_topics([wrong])[topic])

    def name_first(self, topic):
        producer = confluent_kafka.Producer({"bootstrap.servers": self.broker.address})
        error = producer.list_topics(topic, SECONDS).topics[topic].error
        return error.code() if error else 0

    def create_similar(self, topic):
        similar = topic.translate(str.maketrans("._", "_."))
        return self.client.create_topics({similar: 1})[similar] if similar != topic else 0

    def produce(self, topic):
        if topic == METADATA:  # a producer would wait for the topic
            return self.client.produce(topic, 0, batch([b"junk"]))[0]
        errors = []
        producer = confluent_kafka.Producer({"bootstrap.servers": self.broker.address})
        producer.produce(topic, "junk", "junk", partition=0,
                         on_delivery=lambda error, _: errors.append(error.code() if error else 0))
        producer.flush(SECONDS)
        return errors[0]

    def delete(self, topic):
        before = self.watched().get(topic)
        code = self.client.delete_topics([topic])[topic]
        if topic == SCHEMAS and self.worker.process.poll() is None:
            wait_for(lambda: self.watched().get(topic) not in (None, before), SECONDS, "it is back")
        return code

    def delete_while_down(self, topic):
        self.worker.stop()
        code = self.delete(topic)
        self.worker.start()
        return code

    def truncate(self, topic):
        return self.client.delete_records(topic, 0, -1)[0]

    def force_truncation(self, topic):
        self.configure(topic, {"cleanup.policy": "compact,delete", "retention.ms": "-1"})
        code = self.truncate(topic)
        self.configure(topic, {})
        return code

    def truncate_added_partition(self, topic):
        self.add_partition(topic)
        producer = confluent_kafka.Producer({"bootstrap.servers": self.broker.address})
        producer.produce(topic, "junk", "junk", partition=1)
        assert producer.flush(SECONDS) == 0
        self.configure(topic, {"cleanup.policy": "compact,delete", "retention.ms": "-1"})
        return self.client.delete_records(topic, 1, -1)[0]

    def expire(self, topic):
        return self.configure(topic, {"cleanup.policy": "delete"})

    def shorten_retention(self, topic):
        return self.configure(topic, {"retention.ms": "1", "retention.bytes": "1"})

    def limit_size(self, topic):
        return self.configure(topic, {"max.message.bytes": "70"})

    def change_defaults(self, _):
        done = weir("tool", "kafka-configs.sh", "--bootstrap-server", self.broker.address,
                    "--alter", "--entity-type", "brokers", "--entity-default", "--add-config",
                    "log.cleanup.policy=delete,log.retention.bytes=1000000,message.max.bytes=10000")
        return done.returncode

    def add_partition(self, topic):
        return code_of(self.admin.create_partitions([NewPartitions(topic, 2)])[topic])


def row(metadata, coordinators, workers, special=None):
    return {METADATA: metadata, OFFSETS: coordinators, TRANSACTIONS: coordinators,
            **dict.fromkeys((CONFIGS, STATUS, POSITIONS, CUTS, STATE, SCHEMAS), workers),
            **(special or {})}


# A number is the error code of a refusal, and a text is what the log and /health say.
DELETED, TRUNCATED = "the topic {} was deleted", "the topic {} was truncated"
EXPIRES = "the topic {} loses records to retention"
MATRIX = {
    Site.create_first: row(INVALID_REQUEST, INVALID_CONFIG, EXPIRES),
    Site.name_first: row(INVALID_REQUEST, HARMLESS, HARMLESS),
    Site.create_similar: row(HARMLESS, HARMLESS, HARMLESS),
    Site.produce: row(UNKNOWN, INVALID_TOPIC, HARMLESS,
                      {SCHEMAS: "the topic {} has invalid records"}),
    Site.delete: row(UNKNOWN, INVALID_REQUEST, DELETED,
                     {CONFIGS: "config topic was deleted", STATUS: HARMLESS, SCHEMAS: HARMLESS}),
    Site.delete_while_down: row(UNKNOWN, INVALID_REQUEST, DELETED, {STATUS: HARMLESS}),
    Site.truncate: row(UNKNOWN, POLICY, POLICY),
    Site.force_truncation: row(UNKNOWN, POLICY, TRUNCATED, {STATUS: HARMLESS}),
    Site.truncate_added_partition: {POSITIONS: TRUNCATED},
    Site.expire: row(UNKNOWN, INVALID_CONFIG, EXPIRES),
    Site.shorten_retention: row(UNKNOWN, HARMLESS, HARMLESS),
    Site.limit_size: row(UNKNOWN, INVALID_CONFIG, "the topic {} rejects Weir's records",
                         {STATUS: "cannot write to the topic {}"}),
    Site.change_defaults: row(HARMLESS, HARMLESS, HARMLESS),
    Site.add_partition: row(UNKNOWN, INVALID_REQUEST, HARMLESS,
                            {SCHEMAS: "the topic {} has several partitions"}),
}
BEFORE_THE_START = (Site.create_first, Site.name_first, Site.create_similar)


@contextlib.contextmanager
def site_after(action, outcomes):
    with contextlib.ExitStack() as cleanup:
        site = Site(cleanup)
        if action not in BEFORE_THE_START:
            site.worker.start()
            site.check_work()
            site.await_watch()
        for topic, outcome in outcomes.items():
            code = action(site, topic)
            assert code == (outcome if isinstance(outcome, int) else 0), (action, topic, code)
        if action in BEFORE_THE_START:
            site.worker.start()
        yield site
        assert site.worker.alive() and site.broker.page("/health") == (200, "ok\n")


def check_unharmed(action):
    outcomes = {topic: each for topic, each in MATRIX[action].items() if not isinstance(each, str)}
    with site_after(action, outcomes) as site:
        site.check_work()
        site.worker.stop()
        site.worker.start()
        assert site.client.committed("app", "lines", 0) == (0, site.count)
        site.check_work()
        wait_for(lambda: "problems" not in site.worker.page("/health"), SECONDS, "no problem")


def check_reported(action, topics):
    outcomes = {topic: MATRIX[action][topic] for topic in topics}
    with site_after(action, outcomes) as site:
        site.add_line()
        for topic, text in outcomes.items():
            site.worker.await_problem(text.format(topic))
            site.worker.await_log(text.format(topic))
        if action is Site.delete and POSITIONS in topics:
            resource = ConfigResource("topic", POSITIONS)
            wait_for(lambda: POSITIONS in site.client.topic_names(), SECONDS, "it is back")
            settings = site.admin.describe_configs([resource])[resource].result(SECONDS)
            assert settings["cleanup.policy"].value == "compact"
            site.worker.kill()
            site.worker.start().await_problem(DELETED.format(POSITIONS))


def matrix():
    if not FULL:
        check_unharmed(Site.add_partition)
        check_reported(Site.delete, (POSITIONS, CUTS, STATE))
        return
    for action, outcomes in MATRIX.items():
        print(action.__name__, flush=True)
        check_unharmed(action)
        for topic in (topic for topic, each in outcomes.items() if isinstance(each, str)):
            check_reported(action, (topic,))


# A name of the same length, which becomes METADATA in the files of stopped nodes.
STAND_IN = "__cluster_metadatx"


def rename_stand_in(node):
    """Leaves the directory as an earlier release does after a client has created METADATA and
    written to it."""
    for path in glob.glob(f"{node.data}/{METADATA}-0/*.log"):
        with open(path, "r+b") as file:
            data = bytearray(file.read().replace(STAND_IN.encode(), METADATA.encode()))
            at = 0
            while at < len(data):
                end = at + 12 + struct.unpack_from(">i", data, at + 8)[0]
                struct.pack_into(">I", data, at + 17, crc32c(data[at + 21:end]))
                base, = struct.unpack_from(">q", data, at)
                next_offset = base + struct.unpack_from(">i", data, at + 23)[0] + 1
                at = end
            data += struct.pack(">q", next_offset) + batch([b"junk"])[8:]
            file.seek(0)
            file.write(data)
    for name in ("partition.metadata", "leader-epoch-checkpoint"):
        with contextlib.suppress(FileNotFoundError):
            shutil.copy(f"{node.data}/{STAND_IN}-0/{name}", f"{node.data}/{METADATA}-0")
    shutil.rmtree(f"{node.data}/{STAND_IN}-0")
    for path in glob.glob(f"{node.data}/*-checkpoint"):
        write_text(path, read_text(path).replace(STAND_IN, METADATA))


def check_stray_topic(nodes, start, stop):
    with contextlib.closing(RawClient(nodes[0].port)) as client:
        settings = (("retention.ms", "1"), ("segment.ms", "1"))
        assert client.create_topics({STAND_IN: 1}, configs=settings) == {STAND_IN: 0}
        assert client.create_topics({"orders": 1}) == {"orders": 0}
    for node in nodes:
        wait_for(lambda node=node: glob.glob(f"{node.data}/orders-0"), SECONDS, "the replica")
    stop()
    for node in nodes:
        rename_stand_in(node)
    start()
    for node in nodes:
        wait_for(lambda node=node: node.page("/ready/cluster")[0] == 200, SECONDS, "it is ready")
        status, text = node.page("/health")
        assert status == 200 and f"--delete --topic {METADATA}" in text, text
        assert f"--delete --topic {METADATA}" in node.log()
        assert "a client wrote to the metadata log" in node.log()
        with contextlib.closing(RawClient(node.port)) as client:
            assert client.fetch(METADATA, 0, 0)[0] == NOT_LEADER
            assert client.produce(METADATA, 0, batch([b"junk"]))[0] == NOT_LEADER
            assert client.delete_records(METADATA, 0, -1)[0] == NOT_LEADER
    admin = AdminClient({"bootstrap.servers": nodes[0].address, "log_level": 0})
    more = admin.create_partitions([NewPartitions(METADATA, 2)])
    assert code_of(more[METADATA]) == INVALID_REQUEST
    assert code_of(admin.delete_topics([METADATA], operation_timeout=SECONDS)[METADATA]) == 0
    for node in nodes:
        wait_for(lambda node=node: node.page("/health") == (200, "ok\n"), SECONDS, "no problem")
    stop()
    start()
    for node in nodes:
        with contextlib.closing(RawClient(node.port)) as client:
            assert list(client.topic_names()) == ["orders"]


def stray_topic_on_one_node():
    with Node(log_retention_check_interval_ms=10) as node:
        check_stray_topic([node], node.start, node.stop)


def stray_topic_on_three_nodes():
    with Cluster(default_replication_factor=3, log_retention_check_interval_ms=10) as cluster:
        check_stray_topic(cluster.members, cluster.start, cluster.stop)


def secrets_need_their_own_acl():
    with SecureNode("SASL_PLAINTEXT", acls=True) as node:
        def allow(user, *right):
            done = node.tool("kafka-acls", "--add", "--allow-principal", f"User:{user}", *right)
            assert done.returncode == 0, done

        def kcat(user, *arguments):
            return subprocess.run([*node.kcat(user), "-t", CONFIGS, *arguments], input=b"k:v",
                                  capture_output=True, timeout=SECONDS, check=False)

        # The worker has a wildcard too, but also the transactional ids of a worker.
        for user in ("alice", "bob"):
            allow(user, "--operation", "All", "--topic", "*", "--group", "*")
        allow("alice", *RIGHTS["transaction"])
        allow("bob", "--operation", "All", "--transactional-id", "*")
        allow("bob", "--operation", "All", "--topic", "_", *PREFIXED)
        settings = kafka_lines(node.client("alice")) + group_settings(6000)
        with Worker("", node.address, settings=settings) as worker:
            worker.rest.create("private", SINK)
        for arguments in (("-Ce",), ("-P", "-K:", "-Xmessage.timeout.ms=10000")):
            done = kcat("bob", *arguments)
            assert b"Topic authorization failed" in done.stderr and not done.stdout, done
        assert "it holds the secrets of connectors" in node.log()
        allow("bob", "--operation", "Read", "--topic", CONFIGS)
        for user in ("admin", "bob"):
            assert b"blackhole" in kcat(user, "-Ce").stdout


def positions_outlive_their_source():
    with Worker(PIPELINE) as worker:
        ledger = worker.path("data/worker/topics.json")
        write_text(f"{worker.files}/in.jsonl", '{"word": "a"}\n')
        wait_for(lambda: glob.glob(ledger) and POSITIONS in read_text(ledger), SECONDS,
                 "the worker has seen the topic")
        worker.stop()
        worker.write("")
        worker.start()
        admin = AdminClient({"bootstrap.servers": worker.address, "log_level": 0})
        assert code_of(admin.delete_topics([POSITIONS])[POSITIONS]) == 0
        worker.await_problem(f"the topic {POSITIONS} was deleted")


run_scenarios((stray_topic_on_one_node, secrets_need_their_own_acl, matrix,
               positions_outlive_their_source),
              (stray_topic_on_three_nodes,))
