"""Goal: a broker survives the deletion of topics that are in use. Method: a topic on four shards is
deleted and created again and again while clients fetch, produce, look up and delete records.
Argument: the number of rounds."""
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from node import Node
from raw_client import RawClient, batch
from tier import by_tier

PARTITIONS = 8
# Success, OFFSET_OUT_OF_RANGE, UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER
EXPECTED = {0, 1, 3, 6}
RECORD = batch([b"a"])


def wait_for_records(client, partition):
    # Short waits end while the shards disagree about the topic. Nobody writes to these partitions.
    return client.fetch("t", partition, 0, wait_ms=1)[0]


def change_records(client, partition):
    errors = [client.produce("t", partition, RECORD)[0], client.list_offset("t", partition, -1)[0],
              client.delete_records("t", partition, -1)[0]]
    return next((each for each in errors if each not in EXPECTED), max(errors))


def repeat(node, request, partition, done):
    client = RawClient(node.port)
    seen = set()
    while not done.is_set():
        seen.add(request(client, partition))
    return seen


def main():
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else by_tier(50, 200)
    done = threading.Event()
    with Node(weir_shards=4) as node, ThreadPoolExecutor(2 * PARTITIONS) as pool:
        admin = RawClient(node.port)
        users = [pool.submit(repeat, node, change_records, 0, done)]
        users += [pool.submit(repeat, node, wait_for_records, partition, done)
                  for partition in 2 * list(range(1, PARTITIONS))]
        try:
            for _ in range(rounds):
                assert admin.create_topics({"t": PARTITIONS}) == {"t": 0}
                assert admin.fetch("t", 1, 0, wait_ms=3)[0] == 0
                assert admin.delete_topics(["t"]) == {"t": 0}
        finally:
            done.set()
        seen = set().union(*(each.result() for each in users))
        assert {0, 3} <= seen <= EXPECTED, seen
        node.stop()


main()
