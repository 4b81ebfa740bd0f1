"""Goal: Apache Kafka's tools work on a cluster of ours, and our links print the same. Method: both
on three nodes, through a throttled reassignment and with one node down."""
import json
import re
import time
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster, write_file
from node import wait_for
from raw_client import RawClient, batch
from reading import read_to_end
from tier import FULL
from tool_pair import Pair, compare

REASSIGN = "kafka-reassign-partitions.sh"
MEGABYTES = 6


def replicas(cluster):
    return [(each.replicas, sorted(each.isrs)) for each in cluster.partitions("r")]


def reassigns(pair, cluster, at):
    cluster.create("r", 1, replica_assignment=[[1]])
    client = RawClient(cluster[1].port)
    data = batch([b"x" * 100_000])
    for _ in range(10 * MEGABYTES):
        assert client.produce("r", 0, data)[0] == 0
    plan = {"version": 1, "partitions": [{"topic": "r", "partition": 0, "replicas": [2, 3]}]}
    file = ("--reassignment-json-file", write_file(cluster[1], "plan.json", json.dumps(plan)))
    runs = []
    for run in (pair.java, pair.ours):
        started = run(REASSIGN, *at, *file, "--execute", "--throttle", "1000")
        options = pair.ours("kafka-configs.sh", *at, "--describe", "--topic", "r")
        assert b"follower.replication.throttled.replicas=0:2,0:3" in options.out, options.out
        steps = [run(REASSIGN, *at, *each)
                 for each in (["--list"], [*file, "--verify"], [*file, "--cancel"])]
        assert b"still in progress" in steps[1].out, steps[1].out
        runs.append([started, options, *steps])
        wait_for(lambda: replicas(cluster) == [([1], [1])], 30, "the reassignment is undone")
    for java, ours in zip(*runs):
        compare(REASSIGN, java, ours)
    # Broker 1 sends two copies at 4 MB/s. The first second and the last fetches are not waited for.
    began = time.monotonic()
    assert pair.ours(REASSIGN, *at, *file, "--execute", "--throttle", "4000000").code == 0
    wait_for(lambda: replicas(cluster) == [([2, 3], [2, 3])], 60, "the partition has moved")
    assert time.monotonic() - began > 1
    assert b"is completed" in pair.same(REASSIGN, *at, *file, "--verify").out
    assert len(RawClient(cluster[2].port).read_all("r", 0)) == 10 * MEGABYTES
    topics = write_file(cluster[1], "topics.json", '{"topics": [{"topic": "t"}]}')
    proposal = pair.ours(REASSIGN, *at, "--generate", "--topics-to-move-json-file", topics,
                         "--broker-list", "3,2,1").out.splitlines()[-1]
    first = sorted(each["replicas"][0] for each in json.loads(proposal)["partitions"])
    assert first == [1, 1, 2, 2, 3, 3], proposal
    plan["partitions"][0]["replicas"] = [2, 9]
    write_file(cluster[1], "plan.json", json.dumps(plan))
    refused = pair.ours(REASSIGN, *at, *file, "--execute")
    assert refused.code == 1 and refused.out.startswith(b"Error: Unknown broker id 9\n")


def java_producer_survives_a_kill(pair, cluster):
    """It is idempotent, and has five requests in flight."""
    count = 20_000
    cluster.create("v", 1, replica_assignment=[[2, 3, 1]])
    with ThreadPoolExecutor(1) as pool:
        writing = pool.submit(pair.java, "kafka-console-producer.sh", "--bootstrap-server",
                              cluster.address, "--topic", "v", "--request-required-acks", "all",
                              "--command-property", "enable.idempotence=true",
                              "--command-property", "retries=1000", "--batch-size", "200",
                              text=b"".join(b"%d\n" % each for each in range(count)))
        leader = RawClient(cluster[2].port)
        wait_for(lambda: leader.fetch("v", 0, 0, max_bytes=1)[1] > 500, 60, "records come")
        cluster[2].kill()
        assert not writing.done() and writing.result().code == 0
    values = [int(each.value()) for each in read_to_end(cluster.address, "v", 1)]
    assert values == list(range(count))
    cluster[2].start()


def describes_the_quorum(pair, at):
    for run in pair.both("kafka-metadata-quorum.sh", *at, "describe", "--status"):
        assert re.findall(rb'"id": (\d)', run.out) == [b"1", b"2", b"3"], run.out
    for run in pair.both("kafka-metadata-quorum.sh", *at, "describe", "--replication"):
        assert re.findall(rb"Leader|Follower", run.out) == [b"Leader", b"Follower", b"Follower"]


def main():
    pair = Pair()
    with Cluster(auto_leader_rebalance_enable="false") as cluster:
        at = ("--bootstrap-server", cluster[1].address)
        topics = ("kafka-topics.sh", *at)
        made = pair.java(*topics, "--create", "--topic", "t", "--partitions", "6",
                         "--replication-factor", "3")
        assert made.code == 0, made.err
        wait_for(lambda: all("t" in RawClient(each.port).topic_names() for each in cluster.members),
                 30, "every broker knows the topic")
        described = pair.same(*topics, "--describe").out
        assert b"PartitionCount: 6\tReplicationFactor: 3" in described
        describes_the_quorum(pair, at)
        reassigns(pair, cluster, at)
        assert pair.same("kafka-log-dirs.sh", *at, "--describe").out.count(b'"t-0"') == 3
        cluster[3].stop()
        for report in ("--under-replicated-partitions", "--at-min-isr-partitions"):
            assert pair.same(*topics, "--describe", "--topic", "t", report).out.count(b"\n") == 6
        cluster[3].start()
        cluster.await_in_sync()
        elected = pair.java("kafka-leader-election.sh", *at, "--election-type", "preferred",
                            "--all-topic-partitions")
        assert b"Successfully completed" in elected.out, elected.out
        wait_for(lambda: all(each.leader == each.replicas[0] for each in cluster.partitions("t")),
                 30, "the first replicas lead")
        if FULL:
            java_producer_survives_a_kill(pair, cluster)
        cluster.stop()


main()
