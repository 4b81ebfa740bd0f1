"""Goal: sinks over HTTP bring each record to a server that fails in every way, or to the dead
letters if it was refused; an outage makes none. Method: the program with a sink of batches
and one of _bulk; the stub server answers 429, 5xx, 400 for some, hangs, resets, is away, comes back
with 503 for everybody, and is well again. What it took and the dead letters are counted."""
import json
import re

import confluent_kafka
from confluent_kafka.admin import AdminClient, NewTopic

from counting import compare
from http_stub import BulkIndex, Reply, Stub, trouble
from node import wait_for
from pipeline_process import Pipeline
from reading import read_to_end

KEYS = 23
PARTITIONS = 2
# A connection that is cut as the server goes away may have had an answer for each lane.
CUT_OFF = 4 * 20
BODY = """
[sink.hook]
type = "http"
from = ["orders"]
url = "URL/in"
batch = { max = 20 }
retry = { for = "2s", backoff = "5ms..50ms" }
timeout.request = "500ms"
dlq = "hook.bad"

[sink.index]
type = "elasticsearch"
from = ["orders"]
url = "URL"
batch = { max = 20 }
retry = { for = "2s", backoff = "5ms..50ms" }
timeout.request = "500ms"
dlq = "index.bad"
"""


def key_of(number):
    return number % KEYS


class Server:
    """Takes batches at /in and documents at /_bulk, as well as its state lets it."""

    def __init__(self):
        self.state = "troubled"
        self.fails = trouble(5, 0.2, [Reply(500), Reply(503, b"busy"), Reply(408),
                                      Reply(429, headers={"Retry-After": "0"}),
                                      Reply(action="reset"), Reply(action="hang")])
        self.waits = [Reply(429, headers={"Retry-After": "1"})]
        self.taken = []
        self.tries = {}
        self.index = BulkIndex(self.item_fails)

    def item_fails(self, _id, document):
        number = document["n"]
        if number % 100 == 50:
            return 400, "mapper_parsing_exception"
        self.tries[number] = self.tries.get(number, 0) + 1
        busy = number % 7 == 0 and self.tries[number] < 3
        return (429, "es_rejected_execution_exception") if busy else None

    def answer(self, request):
        if self.state == "leaving":
            return Reply(action="reset")
        if self.state == "down":
            return Reply(503, b"down for everybody")
        if self.state == "troubled":
            failed = self.waits.pop() if self.waits else self.fails()
            if failed:
                return failed
        if request["path"].startswith("/_bulk"):
            return self.index.answer(request)
        numbers = [each["n"] for each in json.loads(request["body"])]
        if any(number % 500 == 250 for number in numbers):
            return Reply(400, b"not with this one")
        self.taken.extend(numbers)
        return Reply()


def produce(pipeline, numbers):
    producer = confluent_kafka.Producer({"bootstrap.servers": pipeline.address})
    for number in numbers:
        producer.produce("orders", json.dumps({"n": number}), f"k{key_of(number)}")
    assert producer.flush(30) == 0


def trouble_of(pipeline, name):
    """What the status says; a sink that has to be started by hand is never the answer."""
    tasks = json.loads(pipeline.page(f"/connectors/{name}/status"))["tasks"]
    assert all(each["state"] != "FAILED" for each in tasks), tasks
    return " ".join(each.get("trace", "") for each in tasks)


def seconds_of_trouble(pipeline):
    found = re.search(r"\(for (?:(\d+)m)?(\d+)s, ", trouble_of(pipeline, "hook"))
    return int(found[1] or 0) * 60 + int(found[2]) if found else 0


def wait_for_trouble(pipeline, what):
    """Returns when the trouble has outlasted retry.for."""
    for name in ("hook", "index"):
        wait_for(lambda name=name: what in trouble_of(pipeline, name), 30, f"{name} says: {what}")
    until = seconds_of_trouble(pipeline) + 4
    wait_for(lambda: seconds_of_trouble(pipeline) >= until, 30, f"{what} lasts")


def letters(pipeline, topic):
    return [json.loads(each.value())["n"] for each in read_to_end(pipeline.address, topic, 1)]


def lag(pipeline, group):
    consumer = confluent_kafka.Consumer({"bootstrap.servers": pipeline.address, "group.id": group})
    partitions = [confluent_kafka.TopicPartition("orders", each) for each in range(PARTITIONS)]
    left = sum(consumer.get_watermark_offsets(each, timeout=20)[1] - max(each.offset, 0)
               for each in consumer.committed(partitions, timeout=20))
    consumer.close()
    return left


def run(pipeline, stub, server):
    admin = AdminClient({"bootstrap.servers": pipeline.address})
    admin.create_topics([NewTopic("orders", PARTITIONS, 1)])["orders"].result()
    produce(pipeline, range(1500))
    wait_for(lambda: len(server.taken) > 500 and len(server.index.order) > 500, 30,
             "the troubled server takes some")
    with stub.lock:
        server.state = "leaving"
    stub.stop()
    produce(pipeline, range(1500, 3000))
    wait_for_trouble(pipeline, "onnection refused")
    server.state = "down"
    stub.start()
    wait_for_trouble(pipeline, "down for everybody")
    server.state = "well"
    for group in ("connect-hook", "connect-index"):
        wait_for(lambda group=group: lag(pipeline, group) == 0, 60, f"{group} has committed all")


def check(pipeline, server):
    refused = range(250, 3000, 500)
    good = [each for each in range(3000) if each not in refused]
    compare("http", good, server.taken, key_of, duplicates_allowed=CUT_OFF)
    compare("http, dead letters", refused, letters(pipeline, "hook.bad"), key_of)
    # Documents have ids of their own: one that is tried again may come after a later one.
    compare("bulk", [each for each in range(3000) if each % 100 != 50],
            [each["n"] for each in server.index.order], key_of, ordered=False,
            duplicates_allowed=CUT_OFF)
    compare("bulk, dead letters", range(50, 3000, 100), letters(pipeline, "index.bad"), key_of)


def main():
    server = Server()
    stub = Stub(server.answer).start()
    with Pipeline(BODY.replace("URL", stub.url)) as pipeline:
        run(pipeline, stub, server)
        check(pipeline, server)
        pipeline.stop()
    stub.stop()


main()
