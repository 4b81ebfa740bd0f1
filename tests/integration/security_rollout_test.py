"""Goal: the steps of docs/SECURITY.md secure a running cluster and lose no acknowledged record.
Method: three nodes under load get the page's TOML blocks, once as a pipeline file and once
translated to server.properties."""
import json
import re
import socket
import tempfile
import time
import tomllib

import confluent_kafka

from certificates import Authority
from cluster import CLUSTER_ID, QUICK_CLIENT, Cluster, Load, Member, write_file
from node import WEIR, free_port, read_text, wait_for
from pipeline_process import weir
from reading import read_to_end
from secure_node import AUTHORIZER, jaas, properties_text

PASSWORDS = {"admin": "admin-secret", "app": "app-secret"}
BEFORE = """[broker]
listen = ["PLAINTEXT://kafka1:9092", "CONTROLLER://kafka1:9093"]
voters = ["1@kafka1:9093", "2@kafka2:9093", "3@kafka3:9093"]
"default.replication.factor" = 3
"min.insync.replicas" = 2
"offsets.topic.num.partitions" = 3
"transaction.state.log.num.partitions" = 3
"weir.flush" = "os"
"""
SOURCE = """[source.orders]
type = "generator"
rate = 50
fields = { id = "seq" }
topic = "orders"
"""


def documented_steps():
    section = read_text("docs/SECURITY.md").split("## Securing a running cluster\n")[1]
    steps = re.findall(r"```toml\n(.*?)```", section.split("\n## ")[0], re.DOTALL)
    assert len(steps) == 4
    return steps


def toml_value(value):
    if not isinstance(value, dict):
        return json.dumps(value)
    return "{ " + ", ".join(f"{key} = {toml_value(each)}" for key, each in value.items()) + " }"


def as_pipeline(member, settings):
    # A plain pipeline file has one address, and the controller's comes from the voters.
    if "tls" not in settings:
        settings = settings | {"listen": member.address}
    lines = "".join(f'"{key}" = {toml_value(value)}\n' for key, value in settings.items())
    text = (f'[node]\nid = {member.number}\ndata_dir = "{member.data}"\n'
            f'http = "{member.host}:{member.metrics_port}"\n[broker]\n{lines}{SOURCE}')
    return [WEIR, "run", write_file(member, "weir.toml", text)]


def as_broker(member, settings):
    made = {key: str(value).lower() if isinstance(value, bool) else value
            for key, value in settings.items() if "." in key}
    made |= {"node.id": member.number, "process.roles": member.roles, "log.dirs": member.data,
             "weir.metrics.listener": f"{member.host}:{member.metrics_port}",
             "listeners": ",".join(settings["listen"]),
             "controller.quorum.voters": ",".join(settings["voters"])}
    if "tls" in settings:
        users = {f"user_{name}": password for name, password in PASSWORDS.items()}
        login = {"username": "admin", "password": PASSWORDS["admin"]}
        made |= {"ssl.keystore.location": settings["tls"]["key"].replace(".key", ".pem"),
                 "ssl.truststore.location": settings["tls"]["ca"],
                 "sasl.enabled.mechanisms": "PLAIN", "sasl.mechanism.controller.protocol": "PLAIN",
                 "sasl.mechanism.inter.broker.protocol": "PLAIN",
                 "listener.name.sasl_ssl.plain.sasl.jaas.config": jaas("PLAIN", **login, **users),
                 "listener.name.secure.plain.sasl.jaas.config":
                     jaas("PLAIN", **login, user_admin=PASSWORDS["admin"])}
    if "super_users" in settings:
        made |= {"authorizer.class.name": AUTHORIZER, "super.users": "User:admin"}
    return [WEIR, "broker", write_file(member, "server.properties", properties_text(made))]


class Rollout:
    def __init__(self, command_of, authority):
        self.command_of, self.authority = command_of, authority
        self.cluster = Cluster([Member(number) for number in (1, 2, 3)])
        self.ports = {each.number: {9092: each.port, 9093: each.controller_port, 9094: free_port(),
                                    9095: free_port()} for each in self.cluster.members}
        self.settings = {each.number: {} for each in self.cluster.members}
        for each in self.cluster.members:
            each.environment = {key: value for key, value in each.environment.items()
                                if not key.startswith("KAFKA_")}
            each.environment |= {"CLUSTER_ID": CLUSTER_ID, "ADMIN_PASSWORD": PASSWORDS["admin"],
                                 "APP_PASSWORD": PASSWORDS["app"]}
            self.change(each, BEFORE)

    def change(self, member, step):
        step = step.replace("://kafka1", f"://kafka{member.number}")
        step = re.sub(r"kafka(\d):(\d+)",
                      lambda found: f"127.0.0.1:{self.ports[int(found[1])][int(found[2])]}", step)
        step = re.sub(r'"(\w+\.(crt|key))"', rf'"{self.authority.directory}/\1"', step)
        self.settings[member.number] |= tomllib.loads(step)["broker"]
        member.command = self.command_of(member, self.settings[member.number])

    def roll(self, step, *loads):
        members = self.cluster.members
        for member in members:
            self.change(member, step)
            member.stop()
            member.start()
            wait_for(lambda: all(each.page("/ready/cluster")[0] == 200 for each in members), 120,
                     "the cluster is ready for the next restart")
            for each in loads:
                each.await_progress()

    @property
    def address(self):
        return ",".join(f"127.0.0.1:{each[9094]}" for each in self.ports.values())

    def login(self, user):
        return {"security.protocol": "SASL_SSL", "ssl.ca.location": self.authority.cert,
                "sasl.mechanism": "PLAIN", "sasl.username": user, "sasl.password": PASSWORDS[user]}

    def allow(self, *rule):
        path = write_file(self.cluster[1], "admin.properties", properties_text(self.login("admin")))
        done = weir("acls", "--bootstrap-server", self.address, "--command-config", path, "--add",
                    "--allow-principal", "User:app", *rule)
        assert done.returncode == 0, done.stdout + done.stderr


def check_secured(rollout):
    for ports in rollout.ports.values():
        for old in (9092, 9093):
            with socket.socket() as probe:
                assert probe.connect_ex(("127.0.0.1", ports[old])) != 0
    producer = confluent_kafka.Producer({"bootstrap.servers": rollout.address, **QUICK_CLIENT,
                                         **rollout.login("app")})
    errors = []
    producer.produce("before", b"x", on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(60) == 0
    assert errors[0].code() == confluent_kafka.KafkaError.TOPIC_AUTHORIZATION_FAILED, errors


def check_source(rollout):
    # A reader never reaches the end of a topic that keeps growing.
    now_ms, ids = time.time() * 1000, []
    for each in read_to_end(rollout.address, "orders", 1, enable_partition_eof=False,
                            **rollout.login("admin")):
        ids.append(json.loads(each.value())["id"])
        if each.timestamp()[1] > now_ms:
            break
    assert ids == list(range(ids[0], ids[0] + len(ids)))


def secure(command_of, authority):
    rollout = Rollout(command_of, authority)
    opening, switching, closing, denying = documented_steps()
    with rollout.cluster as cluster:
        for topic in ("before", "after"):
            cluster.create(topic, 6)
        plain = Load(cluster.address, "before", 6)
        rollout.roll(opening, plain)
        secured = Load(rollout.address, "after", 6, security=rollout.login("app"))
        rollout.roll(switching, plain, secured)
        plain.finish()
        rollout.roll(closing, secured)
        rollout.allow("--producer", "--topic", "after")
        rollout.roll(denying, secured)
        check_secured(rollout)
        for each in (secured, plain):
            each.security = rollout.login("admin")
        secured.finish()
        plain.verify(rollout.address)
        if command_of is as_pipeline:
            check_source(rollout)
        print(f"{command_of.__name__}: {plain.sent + secured.sent} records; longest wait "
              f"{max(plain.longest_wait, secured.longest_wait):.1f} s", flush=True)


with tempfile.TemporaryDirectory(prefix="weir-rollout.") as place:
    company = Authority(place)
    company.issue("node")
    secure(as_pipeline, company)
    secure(as_broker, company)
