"""Goal: what docs/CLUSTER.md says about settings, status pages, repair, retiring a broker and two
clusters with one id. Method: real nodes on loopback, whose files the test damages."""
import contextlib
import glob
import os
import shutil
import subprocess
import urllib.error

import confluent_kafka

from cluster import CLUSTER_ID, Cluster, Member, await_lead, write_file
from node import WEIR, wait_for, write_text
from raw_client import RawClient, batch
from reading import read_to_end

RECORD = b"x" * 200_000  # five fill a segment
NOT_COORDINATOR = 16


def status(node, path):
    with contextlib.suppress(urllib.error.URLError, ConnectionError):
        return node.page(path)
    return 0, ""


def await_status(node, path, code, text=""):
    def has_it():
        found = status(node, path)
        return found[0] == code and text in found[1]

    wait_for(has_it, 60, f"{path} of node {node.number} answers {code} {text}")


def uses_the_settings_of_the_asked_node(cluster):
    for number, partitions in ((1, 6), (2, 2)):
        name = f"by{number}"
        body = b"\0\0\0\1\0\3" + name.encode() + b"\1"  # Metadata, which may create the topic
        RawClient(cluster[number].port).ask(3, 4, body)
        assert len(cluster.known_partitions(name)) == partitions
    wait_for(lambda: "num.partitions=6, but broker 2 has num.partitions=2" in cluster[1].log(), 30,
             "node 1 reports the difference")
    assert "but broker 2 has log.retention.ms=360000000" in cluster[1].log()
    cluster.tool("kafka-configs", "--alter", "--broker-defaults", "--add-config",
                 "min.insync.replicas=1")
    wait_for(lambda: "min.insync.replicas=2 has no effect" in cluster[1].log(), 30,
             "node 1 reports the stored minimum")


def recreates_the_longest_name(cluster):
    name = "x" * 249
    for _ in range(2):
        cluster.create(name, 1, replica_assignment=[[1, 2, 3]])
        wait_for(lambda: RawClient(cluster[1].port).produce(name, 0, batch([b"a"])) == (0, 0), 30,
                 "the new topic takes its first record")
        cluster.admin.delete_topics([name])[name].result(30)
    wait_for(lambda: not glob.glob(f"{cluster[3].data}/xxx*"), 30, "its directories are removed")


def segments(node, topic="t"):
    return sorted(glob.glob(f"{node.data}/{topic}-0/*.log"))


def repairs_damage(cluster):
    cluster.create("t", 1, replica_assignment=[[1, 2, 3]], config={"segment.bytes": "1048576"})
    data = batch([RECORD])
    leader = RawClient(cluster[1].port)
    for number in range(16):
        assert leader.produce("t", 0, data) == (0, number)
    with open(segments(cluster[1])[0], "r+b") as file:
        file.seek(500_000)
        file.write(b"XXXX")
    cluster[3].stop()
    await_status(cluster[1], "/ready/cluster", 503, "a replica is not in sync")
    await_status(cluster[1], "/ready", 200)
    shutil.rmtree(f"{cluster[3].data}/t-0")
    cluster[3].start()
    await_status(cluster[3], "/health", 200)
    assert [os.path.getsize(each) for each in segments(cluster[3])[:3]] == [5 * len(data)] * 3
    assert "t-0: repaired offset 2 with the batch of broker 2" in cluster[1].log()
    await_status(cluster[2], "/ready/cluster", 200)
    cluster[1].stop()
    os.remove(segments(cluster[1])[1])
    cluster[1].start()
    assert "t-0: no segment has the offsets 5 to 9" in cluster[1].log()
    wait_for(lambda: RawClient(cluster[1].port).fetch("t", 0, 15)[0] == 0, 60, "node 1 leads again")
    assert RawClient(cluster[1].port).read_all("t", 0) == [(each, RECORD) for each in range(16)]


def repairs_what_only_consumers_read(cluster):
    with open(segments(cluster[1])[2], "r+b") as file:
        file.seek(300_000)
        file.write(b"YYYY")
    assert [each.value() for each in read_to_end(cluster.address, "t", 1)] == [RECORD] * 16
    assert "t-0: repaired offset 11" in cluster[1].log()


def repairs_a_loss_that_offsets_do_not_show(cluster):
    cluster.create("keyed", 1, replica_assignment=[[1, 2, 3]],
                   config={"cleanup.policy": "compact", "segment.bytes": "1048576"})
    producer = confluent_kafka.Producer({"bootstrap.servers": cluster[1].address})
    for number in range(16):
        producer.produce("keyed", key=b"%d" % number, value=RECORD)
        assert producer.flush(30) == 0
    cluster[1].stop()
    os.remove(segments(cluster[1])[0])
    os.remove(segments(cluster[1], "keyed")[1])
    cluster[1].start()
    for topic in ("t", "keyed"):
        assert f"{topic}-0: the segments have" in cluster[1].log()
        assert await_lead(cluster[1], topic).read_all(topic, 0) == list(enumerate([RECORD] * 16))


def repairs_for_the_coordinator(cluster):
    wait_for(lambda: RawClient(cluster[1].port).find_coordinator("g") == 0, 30, "a coordinator")
    cluster.await_in_sync()
    first = cluster[cluster.known_partitions("__consumer_offsets")[0].replicas[0]]
    client = await_lead(first, "__consumer_offsets")
    for position in (3, 4):
        wait_for(lambda at=position: client.commit("g", "t", 0, at) == 0, 30, "a commit")
    first.stop()
    with open(segments(first, "__consumer_offsets")[0], "r+b") as file:
        file.seek(70)
        file.write(b"XXXX")
    first.start()
    wait_for(lambda: RawClient(first.port).committed("g", "t", 0) == (0, 4), 60, "the offset")


def keeps_other_partitions_online(cluster):
    cluster.create("mixed", 1, replica_assignment=[[1, 2, 3]])
    metadata = f"{cluster[1].data}/mixed-0/partition.metadata"
    wait_for(lambda: os.path.exists(metadata), 30, "node 1 has the partition")
    cluster[1].stop()
    os.rename(metadata, f"{cluster[1].directory}/right")
    write_text(metadata, "version: 0\ntopic_id: 4L6g3nShT-eMCtK--X86sw")
    cluster[1].start()
    await_status(cluster[1], "/health", 503, "mixed-0")
    wait_for(lambda: RawClient(cluster[1].port).produce("t", 0, batch([b"a"]))[0] == 0, 60,
             "node 1 leads another partition")
    assert cluster.known_partitions("mixed")[0].leader in (2, 3)
    cluster[1].stop()
    os.rename(f"{cluster[1].directory}/right", metadata)
    cluster[1].start()
    wait_for(lambda: [each.leader for each in cluster.partitions("mixed")] == [1], 60,
             "node 1 leads the partition again")


def elects_a_whole_replica_of_each_partition(cluster):
    names = {each: f"of{each.number}" for each in cluster.members}
    for name in names.values():
        cluster.create(name, 1, replica_assignment=[[1, 2, 3]], config={"min.insync.replicas": "2"})
        assert await_lead(cluster[1], name).produce(name, 0, batch([b"a"])) == (0, 0)
    cluster.await_in_sync()
    cluster.stop()
    for each, name in names.items():
        os.remove(segments(each, name)[0])
    cluster.start()
    for name in names.values():
        assert await_lead(cluster[1], name).read_all(name, 0) == [(0, b"a")]
    assert not any("unclean election" in each.log() for each in cluster.members)


def fetches_a_damaged_metadata_log_again(cluster):
    node = cluster[3]
    node.stop()
    with open(segments(node, "__cluster_metadata")[0], "r+b") as file:
        file.seek(900)
        file.write(b"XXXX")
    node.launch()
    assert node.process.wait(60) != 0 and "away, and this node fetches it again" in node.log()
    shutil.rmtree(f"{node.data}/__cluster_metadata-0")
    node.start()
    await_status(node, "/ready/cluster", 200)
    assert segments(node, "t")


def three_nodes():
    cluster = Cluster(leader_imbalance_check_interval_seconds=1, offsets_topic_num_partitions=1)
    cluster[2].environment.update(KAFKA_NUM_PARTITIONS="2", KAFKA_LOG_RETENTION_HOURS="100")
    with cluster:
        uses_the_settings_of_the_asked_node(cluster)
        recreates_the_longest_name(cluster)
        repairs_damage(cluster)
        repairs_what_only_consumers_read(cluster)
        repairs_a_loss_that_offsets_do_not_show(cluster)
        repairs_for_the_coordinator(cluster)
        keeps_other_partitions_online(cluster)
        elects_a_whole_replica_of_each_partition(cluster)
        fetches_a_damaged_metadata_log_again(cluster)


def reads_offsets_below_the_minimum_and_retires_a_broker():
    members = [Member(1, "broker"), Member(2, "broker"), Member(3, "controller")]
    with Cluster(members, default_replication_factor=2, offsets_topic_num_partitions=1,
                 offsets_topic_replication_factor=2) as cluster:
        cluster.create("t", 1)
        wait_for(lambda: RawClient(cluster[1].port).find_coordinator("g") == 0, 30, "a coordinator")
        last = cluster[cluster.known_partitions("__consumer_offsets")[0].leader]
        client = RawClient(last.port)
        wait_for(lambda: client.commit("g", "t", 0, 4) == 0, 30, "the offset is committed")
        other = RawClient(cluster[3 - last.number].port)
        assert other.committed("g", "t", 0) == (NOT_COORDINATOR, -1)
        cluster[3 - last.number].stop()
        assert client.commit("g", "t", 0, 5) != 0
        wait_for(lambda: client.committed("g", "t", 0) == (0, 4), 30, "the offset can be read")
        at = ("--bootstrap-server", last.address)
        assert run_tool("cluster-id", *at) == f"Cluster ID: {CLUSTER_ID}\n"
        retire = ("unregister", *at, "--id", str(3 - last.number))
        assert run_tool(*retire) == f"Broker {3 - last.number} is no longer registered.\n"
        assert "is not currently registered" in run_tool(*retire, code=1)


def run_tool(*arguments, code=0):
    done = subprocess.run([WEIR, "tool", "kafka-cluster.sh", *arguments], capture_output=True,
                          text=True, timeout=120, check=False)
    assert done.returncode == code, done.stderr
    return done.stdout + done.stderr


def refuses_another_history():
    """Node 1 runs a pipeline file, and has its place in the cluster from the variables."""
    cluster = Cluster()
    old = cluster[1]
    old.command = [WEIR, "run", write_file(old, "weir.toml", "[broker]\n")]
    with cluster:
        cluster.create("orders")
        cluster.stop()
        old.launch()
        await_status(old, "/health", 503, "node 2")
        old.stop()
        for each in cluster.members[1:]:
            shutil.rmtree(each.data)
            each.launch()
        for each in cluster.members[1:]:
            each.await_ready()
        for number in range(20):
            cluster.create(f"new{number}", 1, replication_factor=2)
        old.launch()
        # If its epoch is the higher one, it is elected, and the others notice the difference.
        wait_for(lambda: any("same history" in each.log() for each in cluster.members), 60,
                 "a node reports the two histories")
        assert os.path.isdir(f"{old.data}/orders-0")


def explains_a_missing_coordinator():
    with Cluster([Member(1), Member(2), Member(3, "controller")]) as cluster:
        node = cluster[1]
        member = confluent_kafka.Consumer({"bootstrap.servers": node.address, "group.id": "g"})
        member.subscribe(["t"])
        cause = "__consumer_offsets cannot be created"
        asked = wait_for(lambda: next((each for each in cluster.members[:2]
                                       if cause in status(each, "/health")[1]), None), 60, cause)
        await_status(asked, "/health", 200, "lower offsets.topic.replication.factor")
        assert cause in asked.log() and status(asked, "/ready")[0] == 200
        third = Member(4, "broker")
        third.configure(cluster.voters)
        with third:
            for each in cluster.members[:2]:
                wait_for(lambda each=each: status(each, "/health") == (200, "ok\n"), 60, "it ends")
            member.close()
        explains_duplicate_ids(cluster)


def explains_duplicate_ids(cluster):
    """One of the three controllers is the leader. The last copy has the id of a broker."""
    plain = Member(5, "broker")
    plain.configure(cluster.voters)
    with plain:
        for original in (*cluster.members, plain):
            copy = Member(original.number, original.roles)
            copy.configure(cluster.voters)
            kind = "running broker" if original is plain else "controller"
            cause = f"another {kind} has node.id {original.number}"
            with contextlib.ExitStack() as cleanup:
                cleanup.push(copy)
                copy.launch()
                await_status(copy, "/health", 503, cause)
                assert cause in copy.log()
            await_status(original, "/health", 200)
    assert not any("another controller" in each.log() for each in cluster.members)


three_nodes()
explains_a_missing_coordinator()
reads_offsets_below_the_minimum_and_retires_a_broker()
refuses_another_history()
