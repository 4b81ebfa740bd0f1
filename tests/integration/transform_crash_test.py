"""Goal: the result of each input record is written exactly once, in order per key, through kills,
rebalances and zombies. Method: numbered records flow all the time; two workers share a transform,
one with the built-in client and one with librdkafka, on Weir's broker and on Apache Kafka; then a
pipeline is killed together with its embedded broker. Everything is read back."""
import json
import os
import signal
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../peers"))

import confluent_kafka
from confluent_kafka.admin import AdminClient, NewTopic
from kafka_node import KafkaNode
from node import Node, wait_for
from pipeline_process import Pipeline, weir
from reading import read_to_end
from tier import FULL

BODY = """
[transform.t]
sql = "SELECT n, 1 / (n::int % 100) AS q FROM numbers WHERE n % 7 <> 0"
to = "results"
dlq = "bad"
partitions = 3
tasks = 2
log_errors = false
"""
PARTITIONS, KEYS = 6, 50
COMMITS = "kafka_connect_sink_task_offset_commit_completion_total"
ASSIGNED = "kafka_connect_sink_task_partition_count"


class Load:
    def __init__(self, address):
        self.address, self.count, self.ending = address, 0, threading.Event()
        settings = {"bootstrap.servers": address, "log_level": 0, "reconnect.backoff.max.ms": 100}
        admin = AdminClient(settings)
        admin.create_topics([NewTopic("numbers", PARTITIONS, 1)])["numbers"].result()
        self.producer = confluent_kafka.Producer({**settings, "enable.idempotence": True})
        self.thread = threading.Thread(target=self.produce, daemon=True)
        self.thread.start()

    def produce(self):
        while not self.ending.wait(0.002):
            for _ in range(5 if len(self.producer) < 50_000 else 0):
                self.producer.produce("numbers", f'{{"n":{self.count}}}', str(self.count % KEYS))
                self.count += 1
            self.producer.poll(0)

    def read(self, topic, partitions):
        return [json.loads(each.value())["n"] for each in read_to_end(
            self.address, topic, partitions, isolation_level="read_committed")]

    def check(self):
        self.ending.set()
        self.thread.join()
        assert self.producer.flush(60) == 0
        good = [n for n in range(self.count) if n % 7 and n % 100]
        bad = [n for n in range(self.count) if n % 7 and not n % 100]
        wait_for(lambda: set(self.read("results", 3)) >= set(good) and
                 set(self.read("bad", 1)) >= set(bad), 90, "all results")
        by_key = [sorted(each, key=lambda n: n % KEYS) for each in (self.read("results", 3), good)]
        assert by_key[0] == by_key[1], "results are repeated or out of order"
        assert sorted(self.read("bad", 1)) == bad
        print(f"{self.count} records, each once")


def works(*workers):
    for worker in workers:
        goal = worker.metric(COMMITS) + 20
        wait_for(lambda worker=worker, goal=goal: worker.metric(COMMITS) >= goal, 90, "commits")


def two_workers(broker, zombie):
    load = Load(broker.address)
    second = Pipeline(BODY, bootstrap=broker.address)
    second.write(BODY, node='producer = "librdkafka"\nconsumer = "librdkafka"\n')
    with Pipeline(BODY, bootstrap=broker.address) as first, second:
        for victim in first, second:
            works(first, second)
            victim.kill()
            victim.start()
        works(first, second)
        # It loses its partitions while it is frozen, and wakes up with records in its hands.
        frozen, other = (first, second) if zombie == "built-in" else (second, first)
        frozen.process.send_signal(signal.SIGSTOP)
        wait_for(lambda: other.metric(ASSIGNED) == PARTITIONS, 60, "the other one takes over")
        frozen.process.send_signal(signal.SIGCONT)
        works(first, second)
        second.stop()
        load.check()
        first.stop()
    done = weir("sql", "SELECT count(*) FROM numbers", "--csv", "--bootstrap", broker.address)
    assert done.stdout == f"count\n{load.count}\n", done


def embedded():
    with Pipeline(BODY, flush="commit") as pipeline:
        load = Load(pipeline.address)
        for cycle in range(6):
            works(pipeline)
            pipeline.kill()
            pipeline.start()
            if cycle == 2:
                # From here on the group joins a transaction by AddOffsetsToTxn.
                done = weir("tool", "kafka-features.sh", "--bootstrap-server", pipeline.address,
                            "downgrade", "--feature", "transaction.version=1")
                assert done.returncode == 0, done
        load.check()


def main():
    embedded()
    with Node() as node:
        two_workers(node, "built-in")
    if FULL:
        with KafkaNode() as kafka:
            two_workers(kafka, "librdkafka")


main()
