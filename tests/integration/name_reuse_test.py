"""Goal: a topic inherits nothing from a deleted topic of the same name. Method: the old topic has
checkpoints with a raised log start. It is replaced while a broker runs, is paused or is stopped.
Then the broker is killed before its next periodic checkpoint."""
import signal

from cluster import Cluster, Member
from node import Node, wait_for
from raw_client import RawClient, batch

VALUES = [b"%d" % each for each in range(20)]
PARTITIONS = 4


def each_partition(topics):
    return [(topic, index) for topic in topics for index in range(PARTITIONS)]


def leader_of(nodes, topic, index):
    clients = [RawClient(each.port) for each in nodes]
    found = []

    def is_led():
        found[:] = [each for each in clients if each.list_offset(topic, index, -1)[0] == 0]
        return found

    wait_for(is_led, 30, f"{topic}-{index} has a leader")
    return found[0]


def create(node, topics):
    made = RawClient(node.port).create_topics(dict.fromkeys(topics, PARTITIONS))
    assert made == dict.fromkeys(topics, 0), made


def fill_and_trim(nodes, topics):
    for topic, index in each_partition(topics):
        leader = leader_of(nodes, topic, index)
        assert leader.produce(topic, index, batch([b"old"] * 50)) == (0, 0)
        assert leader.delete_records(topic, index, 10) == (0, 10)


def replace(node, topics):
    for topic in topics:
        assert RawClient(node.port).delete_topics([topic]) == {topic: 0}
        create(node, [topic])


def fill_kill_and_check(nodes, topics, in_sync=lambda: None):
    """The last node is the one that is killed."""
    node = nodes[-1]
    empty = {f'kafka_log_log_end_offset{{topic="{topic}",partition="{index}"}} 0'
             for topic, index in each_partition(topics)}
    wait_for(lambda: empty <= set(node.page("/metrics")[1].splitlines()), 30,
             "all partitions are replaced")
    in_sync()
    for topic, index in each_partition(topics):
        assert leader_of(nodes, topic, index).produce(topic, index, batch(VALUES)) == (0, 0)
    node.kill()
    node.start()
    for topic, index in each_partition(topics):
        start = node.metric(f'kafka_log_log_start_offset{{topic="{topic}",partition="{index}"}}')
        assert start == 0, f"{topic}-{index} starts at {start}"
        assert leader_of(nodes, topic, index).read_all(topic, index) == list(enumerate(VALUES))
    assert "records are missing" not in node.log() and "is offline" not in node.log()


def while_running():
    with Node() as node:
        create(node, ["t"])
        fill_and_trim([node], ["t"])
        replace(node, ["t"])
        fill_kill_and_check([node], ["t"])


def while_away(leave, come_back):
    """With several topics, some partition is likely to change its shard."""
    topics = [f"t{number}" for number in range(5)]
    nodes = [Member(1), Member(2, "broker")]
    with Cluster(nodes, default_replication_factor=2, min_insync_replicas=1, weir_shards=4,
                 broker_session_timeout_ms=60_000, auto_leader_rebalance_enable="false",
                 replica_high_watermark_checkpoint_interval_ms=60_000) as cluster:
        create(nodes[0], topics)
        fill_and_trim(nodes, topics)
        leave(nodes[1])
        replace(nodes[0], topics)
        come_back(nodes[1])
        fill_kill_and_check(nodes, topics, cluster.await_in_sync)


def main():
    while_running()
    while_away(lambda node: node.process.send_signal(signal.SIGSTOP),
               lambda node: node.process.send_signal(signal.SIGCONT))
    while_away(Member.stop, Member.start)


main()
