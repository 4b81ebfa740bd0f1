"""A pipeline that captures a database of a private server, and what a read_committed consumer has
of all its topics."""
import json
import os
import time
import urllib.request

import confluent_kafka

from node import wait_for
from pipeline_process import Pipeline

WRITTEN = "kafka_connect_source_task_source_record_write_total"


def toml(value):
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, dict):
        return "{ " + ", ".join(f"{json.dumps(k)} = {toml(v)}" for k, v in value.items()) + " }"
    if isinstance(value, (list, tuple)):
        return "[" + ", ".join(map(toml, value)) + "]"
    return json.dumps(value, ensure_ascii=False)


def component(role, name, options, kind="postgres"):
    """A component's table; keys with dots are quoted, as Debezium's are."""
    rows = "".join(f"{json.dumps(key)} = {toml(value)}\n" for key, value in options.items())
    return f"[{role}.{name}]\n" + (f'type = "{kind}"\n' if kind else "") + rows


def source(name, options, kind="postgres"):
    return component("source", name, options, kind)


def debezium_access(server, database, port=None):
    """How a Debezium connector is told of a server."""
    from postgres_server import PASSWORD
    return {"database.hostname": "127.0.0.1", "database.port": str(port or server.port),
            "database.user": "postgres", "database.password": PASSWORD,
            "database.dbname": database}


class Capture(Pipeline):
    """`options` are the source's, which is named pg; `more` follows it in the file."""

    def __init__(self, options, more="", broker="", flush="os", **environment):
        self.broker = broker
        super().__init__(source("pg", options) + more, flush=flush, **environment)

    def write(self, body, node=""):
        # Settings of [broker] stand in front of the source's table.
        super().write(self.broker + body, node)

    def options(self, options, more=""):
        self.write(source("pg", options) + more)

    def status(self, name="pg"):
        try:
            return json.loads(self.page(f"/connectors/{name}/status"))
        except (OSError, ValueError):
            return {}

    def state(self, name="pg"):
        tasks = self.status(name).get("tasks") or [{}]
        return tasks[0].get("state", "none")

    def trace(self, name="pg"):
        tasks = self.status(name).get("tasks") or [{}]
        return tasks[0].get("trace", "") or self.status(name).get("connector", {}).get("trace", "")

    def ask(self, method, path, body=None):
        """A request that changes something; its status."""
        request = urllib.request.Request(
            f"http://127.0.0.1:{self.http_port}{path}", body and json.dumps(body).encode(),
            {"Content-Type": "application/json"}, method=method)
        with urllib.request.urlopen(request, timeout=20) as answer:
            return answer.status

    def rss_mib(self, what="VmRSS"):
        with open(f"/proc/{self.process.pid}/status", encoding="ascii") as text:
            for line in text:
                if line.startswith(what + ":"):
                    return int(line.split()[1]) / 1024
        return 0.0

    def reader(self, **options):
        return TopicReader(self.address, **options)

    def start(self):
        self.begun = len(self.log()) if os.path.exists(self.log_path) else 0
        return super().start()

    def wait_streaming(self, server, slot, seconds=30):
        """Until the slot is read; a task that fails meanwhile is told of. A slot is active while it
        is made, too: what is written then is before it."""
        def streaming():
            assert self.alive()
            assert self.state() != "FAILED", self.trace()
            row = server.slot(slot)
            return row is not None and row["active"] and "streaming from" in self.log()[self.begun:]
        wait_for(streaming, seconds, f"slot {slot} is read")


class TopicReader:
    """All records of all topics, from their start, as far as they are committed; `records` has
    them by topic in the order of the partition. Topics that come to be later are found."""

    def __init__(self, address, topics=None, keep=True, **options):
        self.wanted, self.keep = topics, keep
        self.consumer = confluent_kafka.Consumer({
            "bootstrap.servers": address, "group.id": "reader", "enable.auto.commit": False,
            "isolation.level": "read_committed", "auto.offset.reset": "earliest",
            "enable.partition.eof": False, "fetch.wait.max.ms": 50, "log_level": 0,
            "fetch.message.max.bytes": 8 << 20, "receive.message.max.bytes": 1 << 30,
            "reconnect.backoff.max.ms": 200,
            **{key.replace("_", "."): value for key, value in options.items()}})
        self.records, self.count = {}, 0
        self.positions = {}
        self.looked = 0.0

    def find_topics(self):
        if time.monotonic() - self.looked < 0.1:
            return
        self.looked = time.monotonic()
        try:
            topics = self.consumer.list_topics(timeout=5).topics
        except confluent_kafka.KafkaException:
            return
        found = {(name, index) for name, topic in topics.items()
                 if (name in self.wanted if self.wanted else not is_internal(name))
                 for index in topic.partitions}
        if found - set(self.positions):
            for each in found:
                self.positions.setdefault(each, 0)
            self.consumer.assign([confluent_kafka.TopicPartition(*each, offset)
                                  for each, offset in self.positions.items()])

    def poll(self, seconds=0.05):
        """The records that there are now or within so long."""
        self.find_topics()
        if not self.positions:
            self.consumer.poll(seconds)  # nothing is assigned: it is a pause
            return []
        got = []
        for message in self.consumer.consume(10000, seconds):
            if message.error():
                continue
            place = message.topic(), message.partition()
            self.positions[place] = message.offset() + 1
            got.append(message)
            self.count += 1
            if self.keep:
                self.records.setdefault(message.topic(), []).append(message)
        return got

    def until(self, condition, seconds, what):
        """Reads until condition(), which looks at `records`, holds."""
        deadline = time.monotonic() + seconds
        while not condition():
            assert time.monotonic() < deadline, f"not within {seconds} s: {what}"
            self.poll()
        return self.records

    def of(self, topic):
        return self.records.get(topic, [])

    def values(self, topic):
        """Parsed; None for tombstones."""
        return [message.value() and json.loads(message.value()) for message in self.of(topic)]

    def close(self):
        self.consumer.close()

    def __enter__(self):
        return self

    def __exit__(self, kind, value, trace):
        self.close()


def is_internal(topic):
    """What the broker and the worker keep for themselves."""
    return topic.startswith(("__consumer", "__transaction", "connect-", "__connect", "__weir",
                             "weir-cuts", "weir-state.", "_schemas"))
