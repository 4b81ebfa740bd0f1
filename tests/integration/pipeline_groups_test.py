"""Goal: a sink has every committed record, in the order of its partition, and none that was
aborted, while its group, its topic and its broker change.
Method: a node and a sink of two tasks that posts to a stub server. Transactions are written, a
third of them aborted; another process joins the group and leaves it, the node is killed and comes
back, the topic gets more partitions, is deleted and made again; the sink is killed and comes back
long before its session is over. What the server took is counted."""
import itertools
import json

import confluent_kafka
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic
from counting import compare
from http_stub import Reply, Stub
from node import Node, wait_for
from pipeline_process import Pipeline

BODY = """
[sink.hook]
type = "http"
from = ["events"]
url = "URL/in"
tasks = 2
batch = { max = 100 }
retry = { backoff = "5ms..50ms" }
"""
PER_TRANSACTION = 50
PARTITIONS = "kafka_connect_sink_task_partition_count"
LONG_SESSION = '"session.timeout.ms" = 45000\n'  # of [kafka], behind which the body stands


class Records:
    """Writes numbers in transactions; knows which of them count."""

    def __init__(self, address):
        self.producer = confluent_kafka.Producer({
            "bootstrap.servers": address, "transactional.id": "writer",
            "message.timeout.ms": 60000, "transaction.timeout.ms": 60000})
        self.producer.init_transactions(60)
        self.numbers = itertools.count()
        self.committed, self.partition_of = [], {}

    def write(self, transactions, partitions):
        wait_for(lambda: len(self.producer.list_topics("events", 20).topics["events"].partitions)
                 == partitions, 30, "the producer knows the topic")
        for turn in range(transactions):
            self.producer.begin_transaction()
            written = list(itertools.islice(self.numbers, PER_TRANSACTION))
            for number in written:
                where = self.partition_of[number] = number % partitions
                self.producer.produce("events", json.dumps({"n": number}), f"k{where}",
                                      partition=where)
            self.producer.flush(60)
            if turn % 3 == 1:
                self.producer.abort_transaction(60)
            else:
                self.producer.commit_transaction(60)
                self.committed += written


def run(node, admin, pipeline, records, taken, url):
    def arrives(what):
        wait_for(lambda: pipeline.alive() and set(records.committed) <= set(taken), 60, what)

    records.write(30, 3)
    arrives("what was there, and what came")
    # With librdkafka, the other process is a member as those of earlier releases are.
    for client in ("own", "librdkafka"):
        other = Pipeline("", node.address)
        other.write(BODY.replace("URL", url), node=f'consumer = "{client}"\n')
        with other:
            records.write(15, 3)
            wait_for(lambda other=other: other.metric(PARTITIONS) > 0, 30,
                     "the other one has a part")
            records.write(15, 3)
            other.stop()
        arrives("what two processes shared")
    node.kill()
    node.start()
    records.write(30, 3)
    arrives("what was written after the node was killed")
    admin.create_partitions([NewPartitions("events", 6)])["events"].result()
    records.write(30, 6)
    arrives("what is in more partitions")
    admin.delete_topics(["events"])["events"].result()
    wait_for(lambda: pipeline.metric(PARTITIONS) == 0, 30, "the topic is gone")
    admin.create_topics([NewTopic("events", 2, 1)])["events"].result()
    records.write(30, 2)
    arrives("what is in a topic of the same name")
    admin.delete_topics(["events"])["events"].result()
    admin.create_topics([NewTopic("events", 2, 1)])["events"].result()
    records.write(20, 2)
    arrives("what is in one that was made again before anybody looked")
    pipeline.stop()
    pipeline.write('"session.timeout.ms" = 1000\n' + BODY.replace("URL", url))
    pipeline.start()
    wait_for(lambda: "group.min.session.timeout.ms" in pipeline.page("/health"), 30,
             "/health explains a refused session timeout")
    pipeline.stop()
    pipeline.write(LONG_SESSION + BODY.replace("URL", url))
    pipeline.start()
    wait_for(lambda: all(pipeline.metric(PARTITIONS, task=each) == 1 for each in (0, 1)), 30,
             "both tasks have joined")
    pipeline.kill()
    pipeline.start()
    records.write(3, 2)
    wait_for(lambda: set(records.committed) <= set(taken), 20, "the tasks go on after a crash")


def main():
    taken = []

    def answer(request):
        taken.extend(each["n"] for each in json.loads(request["body"]))
        return Reply()

    stub = Stub(answer).start()
    with Node() as node:
        admin = AdminClient({"bootstrap.servers": node.address})
        admin.create_topics([NewTopic("events", 3, 1)])["events"].result()
        records = Records(node.address)
        with Pipeline(BODY.replace("URL", stub.url), node.address) as pipeline:
            run(node, admin, pipeline, records, taken, stub.url)
            compare("a group that changes", records.committed, taken, records.partition_of.get,
                    duplicates_allowed=len(records.committed) // 10)
            pipeline.stop()
    stub.stop()


main()
