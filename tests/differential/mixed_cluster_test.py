"""Goal: our nodes and Apache Kafka's understand each other's quorum, controller and replication.
Method: one cluster of two brokers of ours and one of Kafka's, under a quorum of ours and under one
of Kafka's. Each leads and follows, one of each is killed, and the logs must end up equal."""
import glob
import os
import signal
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(HERE, "../integration"), os.path.join(HERE, "../peers")]
from cluster import Cluster, Load, Member  # noqa: E402
from crash_transactions_test import Bank, check, read_committed  # noqa: E402
from kafka_node import KafkaNode  # noqa: E402
from node import free_port, wait_for  # noqa: E402

SHARED = {"offsets_topic_num_partitions": 3, "transaction_state_log_num_partitions": 3,
          "offsets_topic_replication_factor": 3, "transaction_state_log_replication_factor": 3,
          "broker_session_timeout_ms": 4000, "broker_heartbeat_interval_ms": 500,
          "leader_imbalance_check_interval_seconds": 1, "min_insync_replicas": 2}


def log_of(node, partition):
    paths = sorted(glob.glob(f"{node.directory}/data/{partition}/*.log"))
    content = b""
    for path in paths:
        with open(path, "rb") as segment:
            content += segment.read()
    return content


def await_preferred(cluster):
    cluster.await_in_sync()
    wait_for(lambda: [each.leader for each in cluster.partitions("t")] == [1, 2, 9], 60,
             "each broker leads a partition")


def exercise(cluster, kafka, restart_kafka):
    cluster.create("t", 3, replica_assignment=[[1, 9, 2], [2, 9, 1], [9, 1, 2]])
    cluster.create("bank", 4, replication_factor=3)
    load = Load(cluster.address, "t", 3)
    # Their ids hash to the three partitions of the transaction log, so each broker coordinates.
    banks = [Bank(cluster.address, name, 1) for name in "abc"]

    def await_progress():
        wanted = [len(each.committed) + 2 for each in banks]
        load.await_progress()
        wait_for(lambda: all(each.failure or len(each.committed) >= count
                             for each, count in zip(banks, wanted)), 90, "transactions go on")

    await_progress()
    cluster[1].kill()
    await_progress()
    assert cluster.known_partitions("t")[0].leader == 9
    cluster[1].start()
    await_preferred(cluster)
    await_progress()
    if restart_kafka:
        kafka.process.kill()
        kafka.process.wait()
        await_progress()
        kafka.start()
        await_preferred(cluster)
    cluster[2].stop()
    assert "without a handover" not in cluster[2].log()
    await_progress()
    cluster[2].start()
    await_preferred(cluster)
    for each in banks:
        each.stop()
    check(read_committed(cluster), set().union(*(each.committed for each in banks)),
          set().union(*(each.aborted for each in banks)))
    print(f"{load.finish()} records are there once")
    for partition in ("t-0", "t-1", "t-2", "bank-0"):
        wait_for(lambda name=partition: log_of(kafka, name) == log_of(cluster[1], name)
                 == log_of(cluster[2], name) != b"", 30, f"the logs of {partition} are equal")
    assert "Encountered fatal fault" not in kafka.log()
    assert "metadata loading fault" not in kafka.log()


def under_our_quorum():
    members = [Member(1), Member(2), Member(3, "controller")]
    with Cluster(members, **SHARED) as cluster:
        port = free_port()
        with KafkaNode(node_id=9, process_roles="broker", controller_quorum_voters=cluster.voters,
                       listeners=f"PLAINTEXT://127.0.0.1:{port}", **SHARED) as kafka:
            exercise(cluster, kafka, restart_kafka=True)


def waits_for_a_paused_jvm():
    """The pause is longer than the silence that Weir's brokers are allowed."""
    with Cluster(weir_broker_silence_timeout_ms=2500, broker_session_timeout_ms=60_000) as cluster:
        with KafkaNode(node_id=9, process_roles="broker", controller_quorum_voters=cluster.voters,
                       listeners=f"PLAINTEXT://127.0.0.1:{free_port()}") as kafka:
            cluster.create("t", 1, replica_assignment=[[9, 1, 2]])
            load = Load(cluster.address, "t", 1)
            kafka.process.send_signal(signal.SIGSTOP)
            load.run_for(5)
            kafka.process.send_signal(signal.SIGCONT)
            load.finish()
            assert not any("fencing broker 9" in each.log() for each in cluster.members)


def under_kafkas_quorum():
    port, controller_port = free_port(), free_port()
    voters = f"9@127.0.0.1:{controller_port}"
    listeners = f"PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller_port}"
    with KafkaNode(node_id=9, controller_quorum_voters=voters, listeners=listeners,
                   **SHARED) as kafka:
        with Cluster([Member(1, "broker"), Member(2, "broker")], voters, **SHARED) as cluster:
            exercise(cluster, kafka, restart_kafka=False)


under_our_quorum()
waits_for_a_paused_jvm()
under_kafkas_quorum()
