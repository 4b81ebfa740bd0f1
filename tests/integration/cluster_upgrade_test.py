"""Goal: three nodes of release a8c0fae are upgraded one at a time while clients write, and lose
nothing. Method: the release is built from the Git history; every record is read back."""
import contextlib
import subprocess
import sys

from confluent_kafka import Consumer, TopicPartition

from cluster import QUICK_CLIENT, Cluster, Load
from node import WEIR, wait_for
from raw_client import RawClient

built = subprocess.run(["tests/peers/release.sh", "a8c0fae"], stdout=subprocess.PIPE, text=True,
                       check=False)
if built.returncode != 0:
    sys.exit(built.returncode)


def commit(cluster, offset):
    wait_for(lambda: any(RawClient(each.port).commit("g", "t", 0, offset) == 0
                         for each in cluster.members), 30, "the offset is committed")


def committed(cluster):
    reader = Consumer({"bootstrap.servers": cluster.address, "group.id": "g", **QUICK_CLIENT})
    with contextlib.closing(reader):
        return reader.committed([TopicPartition("t", 0)], 60)[0].offset


def await_own_partitions(cluster):
    """Each node leads again, so old and new nodes replicate in both directions."""
    cluster.await_in_sync()
    wait_for(lambda: all(each.leader == each.replicas[0] for each in cluster.partitions("t")), 60,
             "the preferred replicas lead")


def upgrades_under_load():
    cluster = Cluster(leader_imbalance_check_interval_seconds=1, offsets_topic_num_partitions=3)
    for each in cluster.members:
        each.command = [built.stdout.strip(), "broker"]
    with cluster:
        cluster.create("t", 6)
        wait_for(lambda: RawClient(cluster[1].port).find_coordinator("g") == 0, 30, "a coordinator")
        load = Load(cluster.address, "t", 6)
        for node in cluster.members:
            commit(cluster, node.number)
            node.stop()
            load.await_progress()
            node.command = [WEIR, "broker"]
            node.start()
            await_own_partitions(cluster)
            load.await_progress()
            assert committed(cluster) == node.number
        print(f"{load.finish()} records; the longest wait was {load.longest_wait:.2f} s")
        for node in cluster.members:
            wait_for(lambda node=node: node.page("/ready/cluster")[0] == 200, 60, "all are ready")
            assert " E " not in node.log(), node.log()


upgrades_under_load()
