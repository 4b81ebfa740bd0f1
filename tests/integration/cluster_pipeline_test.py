"""Goal: three nodes from one file run each component once; the components of a dead node continue
elsewhere within 3 s, and what a paused node still writes is fenced. Method: examples/cluster, whose
numbered records must all be in the topics and the files once."""
import glob
import json
import os
import re
import signal
import subprocess
import tempfile
import time

import confluent_kafka

from cluster import QUICK_CLIENT, Cluster, Member
from node import WEIR, free_port, wait_for
from reading import read_to_end

EXAMPLE = "examples/cluster/cluster.toml"
TAKEOVER_SECONDS = 3


def ports():
    return {name: str(free_port()) for name in ("WEIR_PORT", "WEIR_QUORUM_PORT", "WEIR_HTTP_PORT")}


class Runner(Member):
    def __init__(self, number, file, shared):
        super().__init__(number)
        self.host, self.port = f"127.0.0.{number}", int(shared["WEIR_PORT"])
        self.metrics_port = int(shared["WEIR_HTTP_PORT"])
        self.command = [WEIR, "run", file]
        self.environment.update(shared, NODE_ID=str(number))

    def configure(self, voters, **options):
        """The file has it all."""

    def components(self):
        return int(self.metric("kafka_connect_worker_connector_count"))


def in_files(place):
    ids = []
    for path in glob.glob(f"{place}/out/*.jsonl"):
        with open(path, encoding="utf-8") as lines:
            ids.extend(json.loads(line)["id"] for line in lines)
    return sorted(ids)


def is_each_once(ids):
    return ids == list(range(ids[0], ids[0] + len(ids)))


def await_price(reader, written_after):
    """Until a record that the transform has written after that time is committed."""
    def has_come():
        message = reader.poll(0.01)
        return message and not message.error() and message.timestamp()[1] > written_after * 1000

    wait_for(has_come, 60, "a new price")


def await_placement(nodes):
    wait_for(lambda: sum(each.components() for each in nodes) == 3, 30, "each component runs once")


def fails_over(place):
    file = f"{place}/cluster.toml"
    with open(EXAMPLE, encoding="utf-8") as text, open(file, "w", encoding="utf-8") as out:
        out.write(text.read().replace("[broker]\n", '[broker]\n"broker.session.timeout.ms" = 3000\n'
                                      '"broker.heartbeat.interval.ms" = 500\n'))
    shared = {**ports(), "WEIR_DATA": place}
    with Cluster([Runner(number, file, shared) for number in (1, 2, 3)]) as cluster:
        wait_for(lambda: in_files(place), 60, "the first file")
        count = len(cluster.partitions("prices"))
        reader = confluent_kafka.Consumer({"bootstrap.servers": cluster.address, "group.id": "g",
                                           "fetch.error.backoff.ms": 20, **QUICK_CLIENT})
        reader.assign([confluent_kafka.TopicPartition("prices", each, 0) for each in range(count)])
        for victim in cluster.members:
            await_placement(cluster.members)
            await_price(reader, time.time())
            held = victim.components()
            victim.kill()
            began = time.time()
            await_price(reader, began)
            await_placement([each for each in cluster.members if each is not victim])
            took = time.time() - began
            print(f"node {victim.number} had {held} components; they run after {took:.2f} s")
            assert took < TAKEOVER_SECONDS
            victim.start()
            cluster.await_in_sync()
        for victim in cluster.members:
            await_placement(cluster.members)
            if victim.components() == 0:
                continue
            victim.process.send_signal(signal.SIGSTOP)
            await_placement([each for each in cluster.members if each is not victim])
            await_price(reader, time.time())
            victim.process.send_signal(signal.SIGCONT)
            cluster.await_in_sync()
        await_placement(cluster.members)
        await_price(reader, time.time())
        reader.close()
        for topic in ("orders", "prices"):
            messages = read_to_end(cluster.address, topic, len(cluster.partitions(topic)))
            ids = sorted(json.loads(each.value())["id"] for each in messages)
            # The last ones may have been committed while the partitions were read.
            assert len(set(ids)) == len(ids) and is_each_once(ids[:-100]), topic
        wanted = ids[:-100]
        wait_for(lambda: in_files(place)[:len(wanted)] == wanted, 60, "each price is in one file")
        cluster.stop()


def example_runs(place):
    with open(f"{place}/log", "w+", encoding="utf-8") as log:
        script = subprocess.Popen(["examples/cluster/run.sh"], stdout=log, stderr=log,
                                  env={**os.environ, **ports(), "WEIR_DATA": place})
        try:
            wait_for(lambda: in_files(place), 60, "the first file")
        finally:
            script.send_signal(signal.SIGINT)
            code = script.wait(timeout=60)
            log.seek(0)
            said = log.read()
            print(said)
    assert code == 0 and len(re.findall(r"node \d: .* ready: clients", said)) == 3
    assert not any(os.path.exists(f"/proc/{pid}") for pid in re.findall(r"process (\d+),", said))


for scenario in (example_runs, fails_over):
    with tempfile.TemporaryDirectory(prefix="weir-cluster.") as directory:
        scenario(directory)
