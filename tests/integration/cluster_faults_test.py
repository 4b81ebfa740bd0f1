"""Goal: under any sequence of faults of one node at a time, an acks=all producer goes on, and each
record is there once and in order. Method: three nodes, each in a network namespace and on a small
disk of its own; kill -9, stops, pauses, full disks and cut links, in a seeded order.
Arguments: [ROUNDS [secure]]; `secure` adds TLS, logins that expire, ACLs and a quota."""
import contextlib
import os
import random
import signal
import subprocess
import sys

import small_disk
from certificates import Authority
from cluster import Cluster, Load, Member, write_file
from node import wait_for
from secure_node import AUTHORIZER, jaas, properties_text

ROUNDS = int(sys.argv[1]) if len(sys.argv) > 1 else 4
IS_SECURE = sys.argv[2:] == ["secure"]
DISK_BYTES = 96 * 1024 * 1024


def ip(command, inside=()):
    subprocess.run([*inside, "ip", *command.split()], check=True)


class Host(Member):
    """Its namespace is held by a process that waits for the end of its input."""

    def __init__(self, number):
        super().__init__(number)
        self.host = f"10.77.0.{number}"
        self.holder = subprocess.Popen(["unshare", "-n", "sh", "-c", "echo; exec cat"],
                                       stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.holder.stdout.readline()
        self.inside = ["nsenter", "-t", str(self.holder.pid), "-n"]
        self.command = self.inside + self.command
        ip(f"link add name port{number} type veth peer name eth0 netns {self.holder.pid}")
        ip(f"link set port{number} master switch up")
        for each in ("link set lo up", f"address add {self.host}/24 dev eth0", "link set eth0 up"):
            ip(each, self.inside)
        small_disk.mount(self.data, DISK_BYTES)

    def __exit__(self, kind, value, trace):
        subprocess.run(["umount", "--lazy", self.data], check=True)
        super().__exit__(kind, value, trace)


def killed(host, _others):
    host.kill()
    return host.start


def stopped(host, _others):
    host.stop()
    return host.start


def paused(host, _others):
    host.process.send_signal(signal.SIGSTOP)
    return lambda: host.process.send_signal(signal.SIGCONT)


def disk_filled(host, _others):
    ballast = os.path.join(host.data, "ballast")
    begin = len(host.log())

    def is_full():
        with contextlib.suppress(OSError):  # the node has written meanwhile
            small_disk.fill(ballast)
        return "No space left" in host.log()[begin:]

    wait_for(is_full, 60, "the disk is full")
    return lambda: os.remove(ballast)


def cut_off(host, others):
    """From the other nodes, in one direction; the clients still reach it."""
    def route(verb):
        for each in others:
            ip(f"neigh {verb} {each.host} lladdr 02:00:00:00:00:99 dev eth0", host.inside)

    route("replace")
    return lambda: route("delete")


def unplugged(host, _others):
    ip(f"link set port{host.number} nomaster")
    return lambda: ip(f"link set port{host.number} master switch")


def secure_options(hosts):
    authority = Authority(hosts[0].directory)
    own = authority.issue("node", names=",".join(f"IP:{each.host}" for each in hosts))
    login = jaas("SCRAM", username="node", password="node-secret")
    return {
        "security": {"security.protocol": "SASL_SSL", "ssl.ca.location": authority.cert,
                     "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "app",
                     "sasl.password": "app-secret"},
        "listener_security_protocol_map": "PLAINTEXT:SASL_SSL,CONTROLLER:SASL_SSL",
        "ssl_keystore_location": own.pem, "ssl_truststore_location": authority.cert,
        "listener_name_controller_ssl_client_auth": "required", "connections_max_reauth_ms": 5000,
        "sasl_enabled_mechanisms": "SCRAM-SHA-512",
        "sasl_mechanism_controller_protocol": "SCRAM-SHA-512",
        "sasl_mechanism_inter_broker_protocol": "SCRAM-SHA-512",
        "listener_name_controller_scram___sha___512_sasl_jaas_config": login,
        "listener_name_plaintext_scram___sha___512_sasl_jaas_config": login,
        "authorizer_class_name": AUTHORIZER, "super_users": "User:node"}


def admit_client(cluster):
    """The user comes last, so a broker that accepts it also has its ACLs."""
    login = ("--command-config", write_file(cluster[1], "node.properties", properties_text({
        "security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512",
        "ssl.truststore.location": cluster.security["ssl.ca.location"],
        "sasl.jaas.config": jaas("SCRAM", username="node", password="node-secret")})))
    cluster.tool("kafka-acls", *login, "--add", "--allow-principal", "User:app", "--producer",
                 "--consumer", "--topic", "t", "--group", "reader")
    for each in ("producer_byte_rate=200000", "SCRAM-SHA-512=[password=app-secret]"):
        cluster.tool("kafka-configs", *login, "--alter", "--user", "app", "--add-config", each)


def main():
    small_disk.in_namespace(with_network=True)
    for each in ("link set lo up", "link add name switch type bridge",
                 "address add 10.77.0.254/24 dev switch", "link set switch up"):
        ip(each)
    seed = int.from_bytes(random.randbytes(4), "big")
    print(f"seed {seed}")
    chance = random.Random(seed)
    faults = [killed, stopped, paused, disk_filled, cut_off, unplugged] * ROUNDS
    chance.shuffle(faults)
    hosts = [Host(number) for number in (1, 2, 3)]
    options = secure_options(hosts) if IS_SECURE else {}
    with Cluster(hosts, **options, broker_session_timeout_ms=1500,
                 broker_heartbeat_interval_ms=300, replica_lag_time_max_ms=2000,
                 controller_quorum_fetch_timeout_ms=1000, weir_journal_bytes=4 * 1024 * 1024,
                 leader_imbalance_check_interval_seconds=1) as cluster:
        if IS_SECURE:
            admit_client(cluster)
        cluster.create("t")
        load = Load(cluster.address, "t", 6, request_timeout_ms=1000, socket_timeout_ms=1000,
                    topic_metadata_refresh_interval_ms=300, socket_connection_setup_timeout_ms=1000,
                    security=cluster.security)
        for fault in faults:
            host = chance.choice(cluster.members)
            print(f"node {host.number}: {fault.__name__}", flush=True)
            mend = fault(host, [each for each in cluster.members if each is not host])
            load.await_progress()
            mend()
            cluster.await_agreement("t")
            cluster.await_in_sync()
            load.await_progress()
        print(f"{len(faults)} faults; {load.finish()} records are there once")
        assert all("unclean election" not in each.log() for each in cluster.members)
        cluster.stop()


main()
