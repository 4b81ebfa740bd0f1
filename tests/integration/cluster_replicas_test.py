"""Goal: followers serve consumers of their rack, and copy deletions and compacted logs; a leader
that may have been replaced does not report gaps or its end. Method: three nodes, each in its own
rack."""
import glob
import json
import resource
import signal
import threading
import time

import confluent_kafka

from cluster import Cluster, Member, await_lead, write_file
from node import wait_for
from raw_client import RawClient, batch
from reading import read_to_end
from tier import FULL

OUT_OF_RANGE, NOT_LEADER, TOPIC_EXISTS, OUT_OF_ORDER = 1, 6, 36, 45
SELECTOR = "org.apache.kafka.common.replica.RackAwareReplicaSelector"


def of_partition(node, name, topic):
    return node.metric(f'{name}{{topic="{topic}",partition="0"}}')


def reads_by_rack(cluster):
    cluster.create("near", 1, replica_assignment=[[1, 2, 3]])
    assert RawClient(cluster[1].port).produce("near", 0, batch([b"a", b"b"])) == (0, 0)
    wait_for(lambda: of_partition(cluster[3], "kafka_log_log_end_offset", "near") == 2, 10,
             "the follower knows that they are committed")
    read = read_to_end(cluster.address, "near", 1, client_rack="rack3")
    assert [each.value() for each in read] == [b"a", b"b"]
    sent = 'kafka_server_brokertopicmetrics_bytesout_total{topic="near"}'
    assert cluster[3].metric(sent) > 0 and cluster[1].metric(sent) == 0


def copies_deletions_and_holes(cluster):
    cluster.create("cut", 1, replica_assignment=[[1, 2, 3]])
    cluster.create("keyed", 1, replica_assignment=[[1, 2, 3]], config={
        "cleanup.policy": "compact", "segment.ms": "1", "min.cleanable.dirty.ratio": "0"})
    cluster[3].stop()
    leader = RawClient(cluster[1].port)
    for _ in range(5):
        assert leader.produce("cut", 0, batch([b"a", b"b"]))[0] == 0
    assert leader.delete_records("cut", 0, 7) == (0, 7)
    assert of_partition(cluster[2], "kafka_log_log_start_offset", "cut") == 7
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster[1].address})
    # Records within segment.ms would share the active segment, which is not compacted.
    first_ms = int(time.time() - 1) * 1000
    for number in range(30):
        producer.produce("keyed", key=b"%d" % (number % 3), value=b"%d" % number,
                         timestamp=first_ms + 10 * number)
        assert producer.flush(30) == 0
    wait_for(lambda: len(leader.read_all("keyed", 0)) <= 5, 60, "the leader has compacted")
    cluster[3].start()
    cluster.await_in_sync()
    # What node 3 has copied must survive its crash, and then serve alone.
    cluster[3].kill()
    cluster[3].start()
    cluster.await_in_sync()
    plan = [{"topic": each, "partition": 0, "replicas": [3]} for each in ("cut", "keyed")]
    cluster.tool("kafka-reassign-partitions", "--execute", "--reassignment-json-file",
                 write_file(cluster[1], "plan.json", json.dumps({"partitions": plan})))
    wait_for(lambda: not glob.glob(f"{cluster[1].data}/keyed-*"), 30, "node 1 has no replica")
    wait_for(lambda: RawClient(cluster[3].port).fetch("keyed", 0, 29)[0] == 0, 30, "node 3 leads")
    last = await_lead(cluster[3], "cut")
    assert last.read_all("keyed", 0)[-3:] == [(each, b"%d" % each) for each in (27, 28, 29)]
    assert last.read_all("cut", 0, 7) == [(7, b"b"), (8, b"a"), (9, b"b")]
    assert last.list_offset("cut", 0, -2)[-1] == 7
    cluster.admin.delete_topics(["cut"])["cut"].result(30)
    wait_for(lambda: not any(glob.glob(f"{each.data}/cut-*") for each in cluster.members), 30,
             "the topic is gone from every disk")


def doubts_gaps_without_metadata(cluster):
    """Node 1 cannot write its metadata log, so it does not learn that it was replaced."""
    cluster.create("stale", 1, replica_assignment=[[1, 2, 3]])
    client = RawClient(cluster[1].port)
    producer = client.init_producer_id()[1:]
    assert client.produce("stale", 0, batch([b"a"], (*producer, 0))) == (0, 0)
    limits = resource.prlimit(cluster[1].process.pid, resource.RLIMIT_FSIZE)
    resource.prlimit(cluster[1].process.pid, resource.RLIMIT_FSIZE, (0, limits[1]))
    other = RawClient(cluster[2].port)
    wait_for(lambda: other.create_topics({"unseen": 1})["unseen"] in (0, TOPIC_EXISTS), 60,
             "the metadata has changed")
    wait_for(lambda: other.produce("stale", 0, batch([b"b"], (*producer, 1))) == (0, 1), 60,
             "node 2 leads")
    third = batch([b"c"], (*producer, 2))
    assert client.produce("stale", 0, third)[0] == NOT_LEADER
    resource.prlimit(cluster[1].process.pid, resource.RLIMIT_FSIZE, limits)
    cluster[1].kill()
    cluster[1].start()
    cluster.await_in_sync()


def reports_no_outdated_end(cluster, number):
    """The query waits in the socket of a frozen leader while its successor appends."""
    topic, others = f"ends{number}", [each for each in (1, 2, 3) if each != number]
    cluster.create(topic, 1, replica_assignment=[[number, *others]])
    client, successor = RawClient(cluster[number].port), RawClient(cluster[others[0]].port)
    assert client.produce(topic, 0, batch([b"a"]))[0] == 0
    frozen = cluster[number].process
    frozen.send_signal(signal.SIGSTOP)
    wait_for(lambda: successor.produce(topic, 0, batch([b"b"]))[0] == 0, 60, "another node leads")
    threading.Timer(0.1, frozen.send_signal, [signal.SIGCONT]).start()
    assert client.list_offset(topic, 0, -1) == (NOT_LEADER, -1)
    cluster.await_in_sync()


def doubts_gaps(cluster):
    cluster.create("gaps", 1, replica_assignment=[[1, 2, 3]])
    client = RawClient(cluster[1].port)
    producer = client.init_producer_id()[1:]
    assert client.produce("gaps", 0, batch([b"a"], (*producer, 0))) == (0, 0)
    gap = batch([b"c"], (*producer, 2))
    assert client.produce("gaps", 0, gap)[0] == OUT_OF_ORDER
    wait_for(lambda: client.fetch("gaps", 0, 2)[0] == OUT_OF_RANGE, 30, "the offset is refused")
    for number in (2, 3):
        cluster[number].process.send_signal(signal.SIGSTOP)
    wait_for(lambda: client.produce("gaps", 0, gap)[0] == NOT_LEADER, 30, "the session has ended")
    assert client.fetch("gaps", 0, 2)[0] == NOT_LEADER


def main():
    members = [Member(number) for number in (1, 2, 3)]
    for each in members:
        each.environment["KAFKA_BROKER_RACK"] = f"rack{each.number}"
    with Cluster(members, replica_selector_class=SELECTOR, log_cleaner_backoff_ms=50,
                 auto_leader_rebalance_enable="false", broker_session_timeout_ms=4000,
                 broker_heartbeat_interval_ms=500) as cluster:
        reads_by_rack(cluster)
        copies_deletions_and_holes(cluster)
        doubts_gaps_without_metadata(cluster)
        if FULL:  # the node must learn of its successor within two seconds
            for number in (1, 2, 3):
                reports_no_outdated_end(cluster, number)
        doubts_gaps(cluster)


main()
