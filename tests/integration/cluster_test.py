"""Goal: what docs/CLUSTER.md promises of failover, stops, layouts and growth. Method: real nodes
on loopback, with librdkafka writing and reading. With an argument, for sanitizers, only the
failover is tested, and may take that many seconds."""
import csv
import json
import random
import re
import shutil
import signal
import socket
import sys
import time

import confluent_kafka

from attack import flexible_header
from cluster import QUICK_CLIENT, Cluster, Load, Member, freeze_and_time, metric_sum, write_file
from crash_transactions_test import Bank, check, read_committed
from node import wait_for
from raw_client import RawClient, batch
from tier import FULL, by_tier, check_speed

NOT_ENOUGH_REPLICAS = 19
NODE_APIS = (1, 52, 53, 54, 55, 56, 58, 59, 62, 63, 67, 70, 73, 82)
REPLICAS = "kafka_server_replicamanager_"


def leaders(cluster):
    return [each.leader for each in cluster.known_partitions("t")]


def kill_and_time(cluster, victim):
    """The seconds until another node names a live leader for each partition."""
    witness = next(each for each in cluster.members if each is not victim)
    asking = confluent_kafka.Producer({"bootstrap.servers": witness.address, **QUICK_CLIENT})
    asking.list_topics("t", timeout=10)
    began = time.monotonic()
    victim.kill()

    def is_led():
        found = asking.list_topics("t", timeout=10).topics["t"].partitions.values()
        return all(each.leader not in (-1, victim.number) for each in found)

    wait_for(is_led, 30, "new leaders")
    return time.monotonic() - began


def retried(call, *arguments, **options):
    """librdkafka leaves it to the application to repeat a call after the coordinator moved."""
    deadline = time.monotonic() + 30
    while True:
        try:
            return call(*arguments, **options)
        except confluent_kafka.KafkaException as error:
            if "COORD" not in error.args[0].name() or time.monotonic() > deadline:
                raise


def fails_over(gap_max):
    # Without the bound on time, a long session shows that a kill is noticed before it ends.
    with Cluster(leader_imbalance_check_interval_seconds=1,
                 **by_tier({"broker_session_timeout_ms": 600_000}, {})) as cluster:
        cluster.create("t")
        cluster.create("bank", 4)
        preferred = leaders(cluster)
        assert sorted(preferred) == [1, 1, 2, 2, 3, 3], preferred
        load = Load(cluster.address, "t", 6)
        bank = Bank(cluster.address, "bank", 1)
        group = confluent_kafka.Consumer({"bootstrap.servers": cluster.address, "group.id": "g",
                                          **QUICK_CLIENT})
        for each in cluster.members:
            position = confluent_kafka.TopicPartition("t", 0, each.number)
            retried(group.commit, offsets=[position], asynchronous=False)
            committed = len(bank.committed)
            gap = kill_and_time(cluster, each)
            print(f"node {each.number} killed: new leaders after {gap:.3f} s")
            check_speed(gap, gap_max, "the failover")
            load.await_progress()
            wait_for(lambda n=committed: len(bank.committed) > n + 2, 60, "transactions go on")
            assert retried(group.committed, [position], 60)[0].offset == each.number
            assert metric_sum(cluster, REPLICAS + "underreplicatedpartitions") >= 10
            assert metric_sum(cluster, "kafka_controller_kafkacontroller_fencedbrokercount") == 1
            each.start()
            cluster.await_in_sync()
        wait_for(lambda: leaders(cluster) == preferred, 30, "the first replicas lead again")
        assert metric_sum(cluster, REPLICAS + "isrexpands_total") > 0
        assert metric_sum(cluster, "kafka_controller_kafkacontroller_activecontrollercount") == 1
        for each in cluster.members:
            each.stop()
            assert "without a handover" not in each.log()
            assert each.number not in leaders(cluster)
            load.await_progress()
            each.start()
            cluster.await_in_sync()
        group.close()
        bank.stop()
        check(read_committed(cluster), bank.committed, bank.aborted)
        print(f"{load.finish()} records and {len(bank.committed)} transactions are there once")
        cluster.stop()


def replaces_frozen_leaders():
    """Sessions are too long to end, so only the pings can show that a node is frozen."""
    active = "kafka_controller_kafkacontroller_activecontrollercount"
    timers = by_tier({"broker_session_timeout_ms": 600_000,
                      "weir_broker_silence_timeout_ms": 2500}, {})
    with Cluster(leader_imbalance_check_interval_seconds=1, **timers) as cluster:
        cluster.create("t")
        preferred = leaders(cluster)
        load = Load(cluster.address, "t", 6)
        for is_controller in (0, 1):
            wait_for(lambda: metric_sum(cluster, active) == 1, 30, "one controller is active")
            victim = next(each for each in cluster.members if each.metric(active) == is_controller)
            others = [each for each in cluster.members if each is not victim]
            gap = freeze_and_time(victim.process, others, "t", 6)
            victim.process.send_signal(signal.SIGCONT)
            print(f"node {victim.number} frozen: new leaders after {gap:.3f} s")
            check_speed(gap, 3, "the failover")
            cluster.await_in_sync()
            wait_for(lambda: leaders(cluster) == preferred, 30, "the first replicas lead again")
            load.await_progress()
        load.finish()
        fencings = sum(each.log().count("fencing broker") for each in cluster.members)
        assert not FULL or fencings == 2, "a node that worked was fenced"


def described(cluster, option):
    """The partitions that a filter of kafka-topics.sh lists."""
    return set(re.findall(r"Topic: (\S+)\s+Partition: (\d+)",
                          cluster.tool("kafka-topics", "--describe", "--exclude-internal", option)))


def separate_roles():
    return [Member(number, "broker" if number < 4 else "controller") for number in range(1, 7)]


def five_voters():
    members = [Member(number, "broker,controller" if number < 4 else "controller")
               for number in range(1, 6)]
    for each in members:
        each.host = "localhost"
    return members


def last_replica_serves(members):
    with Cluster(members) as cluster:
        cluster.create("t", 3, config={"min.insync.replicas": "1"})
        cluster.create("strict", 1)
        load = Load(cluster.address, "t", 3)
        first = cluster[cluster.known_partitions("strict")[0].leader]
        assert RawClient(first.port).produce("strict", 0, batch([b"kept"])) == (0, 0)
        last = cluster[first.number % 3 + 1]
        # Below min ISR the high watermark stands still, so the follower must have heard of it.
        known = re.compile(r'^kafka_log_log_end_offset{.*"strict".*} 1$', re.M)
        wait_for(lambda: known.search(last.page("/metrics")[1]), 10, "the high watermark is known")
        gone = [each for each in members[:3] if each is not last]
        if "controller" not in last.roles:
            gone.append(cluster[4])
        for each in gone:
            each.kill()
        load.await_progress()
        wait_for(lambda: [each.isrs for each in cluster.partitions("strict")] == [[last.number]],
                 30, "one replica is left")
        client = RawClient(last.port)
        assert client.produce("strict", 0, batch([b"refused"]))[0] == NOT_ENOUGH_REPLICAS
        assert client.read_all("strict", 0) == [(0, b"kept")]
        assert last.metric(REPLICAS + "underminisrpartitioncount") == 1
        for name, value in (("atminisr", 0), ("underminisr", 1)):
            series = f'kafka_cluster_partition_{name}{{topic="strict",partition="0"}}'
            assert last.metric(series) == value
        load.finish()
        strict, others = {("strict", "0")}, {("t", each) for each in "012"}
        assert described(cluster, "--under-replicated-partitions") == strict | others
        assert described(cluster, "--under-min-isr-partitions") == strict
        assert described(cluster, "--at-min-isr-partitions") == others
        assert not described(cluster, "--unavailable-partitions")
        # One comes back with an empty disk, and ends up as the only copy.
        shutil.rmtree(first.data)
        for each in gone:
            each.start()
        cluster.await_in_sync()
        for each in members[:3]:
            if each is not first:
                each.stop()
        load.verify(first.address)


def elects_unclean_leader_only_if_configured():
    members = [Member(1, "broker"), Member(2, "broker"), Member(3, "controller")]
    with Cluster(members, default_replication_factor=2, min_insync_replicas=1,
                 leader_imbalance_check_interval_seconds=1) as cluster:
        cluster.create("t", 1, replica_assignment=[[1, 2]])
        assert RawClient(cluster[1].port).produce("t", 0, batch([b"both"])) == (0, 0)
        cluster[2].stop()
        assert RawClient(cluster[1].port).produce("t", 0, batch([b"lost"])) == (0, 1)
        cluster[1].stop()
        cluster[2].start()
        assert described(cluster, "--unavailable-partitions") == {("t", "0")}
        cluster.tool("kafka-configs", "--alter", "--topic", "t", "--add-config",
                     "unclean.leader.election.enable=true")
        stale = RawClient(cluster[2].port)
        wait_for(lambda: stale.produce("t", 0, batch([b"new"])) == (0, 1), 30, "node 2 leads")
        assert "unclean election of broker 2 for t-0" in cluster[3].log()
        cluster[1].start()
        wait_for(lambda: leaders(cluster) == [1], 30, "node 1 has truncated and leads again")
        first = RawClient(cluster[1].port)
        wait_for(lambda: first.fetch("t", 0, 1)[0] == 0, 30, "node 1 serves")
        assert first.read_all("t", 0) == [(0, b"both"), (1, b"new")]


def grows():
    old = Member(1)
    with Cluster([old], default_replication_factor=1, min_insync_replicas=1) as alone:
        alone.create("t", 2)
        load = Load(alone.address, "t", 2)
        old.stop()
        alone.release()
    with Cluster([old, Member(2), Member(3)]) as cluster:
        load.await_progress()
        plan = [{"topic": "t", "partition": each, "replicas": [2 + each, 1, 3 - each]}
                for each in range(2)]
        path = write_file(old, "plan.json", json.dumps({"partitions": plan}))
        reassign = ("kafka-reassign-partitions", "--reassignment-json-file", path)
        cluster.tool(*reassign, "--execute")
        wait_for(lambda: cluster.tool(*reassign, "--verify").count("is completed") == 2, 30,
                 "the replicas are there")
        # As at its next periodic refresh, the producer learns of the new brokers.
        assert len(load.producer.list_topics(timeout=10).brokers) == 3
        old.kill()
        load.await_progress()
        load.address = cluster.address
        load.finish()


def controller_port_survives_bad_requests():
    with open("tests/golden/data/messages.tsv", encoding="utf-8") as table:
        rows = [row for row in csv.DictReader(table, delimiter="\t", quoting=csv.QUOTE_NONE)
                if row["type"] == "request" and row["header_version"] == "2"
                and int(row["key"]) in NODE_APIS]
    chance = random.Random(1)
    with Cluster() as cluster:
        cluster.create("t")
        for row in rows * 30:
            body = bytearray.fromhex(row["hex"])
            for _ in range(chance.randrange(3)):
                body[chance.randrange(len(body))] = chance.choice((0, 1, 0x7F, 0xFF))
            frame = flexible_header(int(row["key"]), int(row["version"])) + body
            port = chance.choice(cluster.members).controller_port
            with socket.create_connection(("127.0.0.1", port), 10) as connection:
                connection.sendall(len(frame).to_bytes(4, "big") + frame)
        Load(cluster.address, "t", 6).finish()
        cluster.stop()


if len(sys.argv) > 1:
    fails_over(gap_max=int(sys.argv[1]))
else:
    fails_over(gap_max=1)
    replaces_frozen_leaders()
    last_replica_serves(separate_roles())
    last_replica_serves(five_voters())
    elects_unclean_leader_only_if_configured()
    grows()
    controller_port_survives_bad_requests()
