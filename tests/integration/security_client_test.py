"""Goal: pipelines, tools and verbs reach a secured cluster, say why they cannot, and continue after
the repair. Method: real processes against a secured Weir. Arguments choose scenarios."""
import os
import subprocess
import sys
import unittest.mock

from certificates import PASSWORD, Authority
from cluster import Cluster, Load
from http_stub import Reply, Stub, Tokens
from node import WEIR, wait_for, write_text
from pipeline_process import weir
from secure_node import USERS, SecureNode, jaas, properties_text
from secure_pipeline import RIGHTS, WORKER_RIGHTS, SecurePipeline, kafka_lines
from tier import FULL, by_tier
from tokens import Signer, trust
from workers import Worker, group_settings

SCRAM = "SCRAM-SHA-256"
QUICK = {"group.initial.rebalance.delay.ms": 0, "connection.failed.authentication.delay.ms": 0}
LIST = ("tool", "kafka-topics", "--list")
CONSUME = ("tool", "kafka-console-consumer", "--topic", "t", "--from-beginning",
           "--max-messages", "1")
PRODUCE = ("tool", "kafka-console-producer", "--topic", "t", "--sync")
TAP = ("tap", "t", "--from-beginning", "--count", "1")


def run(node, settings, command, text='{"word":"hello"}\n'):
    """`settings` is a path or a dictionary."""
    path = settings
    if isinstance(settings, dict):
        path = os.path.join(node.directory, "client.properties")
        write_text(path, properties_text(settings))
    done = subprocess.run([WEIR, *command, "--bootstrap-server", node.address,
                           "--command-config", path],
                          input=text, capture_output=True, text=True, timeout=100, check=False)
    return done.returncode, done.stdout + done.stderr


def works(node, settings, command, expected=""):
    code, output = run(node, settings, command)
    assert code == 0 and expected in output, (command, code, output)


def fails(node, settings, commands, reason):
    for command in commands:
        code, output = run(node, settings, command)
        assert reason in output and "-secret" not in output, (command, output)
        assert code != 0 or command == CONSUME  # Kafka's consumer also exits with 0


def administer(node, tool, *arguments):
    works(node, node.properties(), ("tool", tool, *arguments))


def grant(node, *rights, user="alice", action=("--add",)):
    for right in rights:
        administer(node, "kafka-acls", *action, "--allow-principal", f"User:{user}", *RIGHTS[right])


def login_count(node, what, listener="CLIENT"):
    name = f"kafka_server_socket_server_metrics_{what}_total"
    return node.metric(f'{name}{{listener="{listener}"}}')


def outside_settings(node):
    path = os.path.join(node.directory, "client.jaas")
    login = jaas("PLAIN", username="bob", password=USERS["bob"])
    write_text(path, f"KafkaClient {{ {login} }};")
    flags = (f"-Djava.security.auth.login.config={path} "
             f"-Djavax.net.ssl.trustStore={node.authority.cert}")
    bare = {"security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN"}
    provided = {"config.providers": "env", "config.providers.env.class":
                "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
                "sasl.jaas.config": jaas("PLAIN", username="admin", password="${env:WORD}")}
    with unittest.mock.patch.dict(os.environ, KAFKA_OPTS=flags, WORD=USERS["admin"]):
        for settings in (bare, bare | provided):
            works(node, settings, LIST, "t\n")
            works(node, settings, CONSUME, "hello")
        fails(node, bare | {"sasl.mechanism": None}, [LIST, TAP], "set sasl.mechanism")
    write_text(path, "\0".join(properties_text(bare)))
    fails(node, path, [LIST, TAP], "not UTF-8")


def tools_and_verbs():
    with SecureNode(acls=True, settings=QUICK) as node:
        works(node, node.properties(mechanism=SCRAM), PRODUCE)
        works(node, node.client(mechanism="SCRAM-SHA-512"), LIST, "t\n")
        fails(node, node.properties("bob"), [TAP], "needs Read on the topic t")
        administer(node, "kafka-acls", "--add", "--allow-principal", "User:bob",
                   "--operation", "Read", "--topic", "t")
        for command in (CONSUME, TAP, ("sql", "SELECT word FROM t")):
            works(node, node.properties("bob"), command, "hello")
        assert "DESCRIBE group" not in node.log()
        outside_settings(node)
        fails(node, node.properties(password="wrong-secret"), [LIST, CONSUME, PRODUCE, TAP],
              "Authentication failed")
        stranger = Authority(node.directory, "stranger")
        fails(node, node.client() | {"ssl.ca.location": stranger.cert}, [LIST, TAP], "certificate")


def certificates():
    node = SecureNode("SSL", settings=QUICK)
    node.configure({"ssl.keystore.location": node.authority.issue("far", names="DNS:far").pem})
    with node:
        settings = {"security.protocol": "SSL", "ssl.truststore.location": node.authority.cert}
        fails(node, settings, [LIST, TAP], "far")
        settings["ssl.endpoint.identification.algorithm"] = ""
        fails(node, settings, [LIST, TAP], "certificate")
        alice = node.identity("alice")
        settings |= {"ssl.keystore.location": alice.jks() if FULL else alice.pkcs12(),
                     "ssl.keystore.password": PASSWORD}
        for command in (PRODUCE, LIST, TAP):
            works(node, settings, command)


def tokens():
    node = SecureNode("SASL_PLAINTEXT", settings=QUICK)
    signer = Signer(node.directory, "provider")
    node.configure(trust(node.directory, signer))
    token, clients = signer.token(), Tokens(1, secret="a+b-secret")

    def answer(request):
        reply = clients.give(request)
        return reply if reply.status != 200 else Reply(body={"access_token": token,
                                                             "expires_in": 3600})

    def login(url, secret=""):
        return {"security.protocol": node.protocol, "sasl.mechanism": "OAUTHBEARER",
                "sasl.oauthbearer.token.endpoint.url": url,
                "sasl.jaas.config": f'Module required clientId="weir" clientSecret="{secret}";'}

    provider = Stub(answer)
    provider.start()
    with node:
        for command in (PRODUCE, LIST):
            works(node, login(provider.url, "a+b-secret"), command)
        assert clients.given == 2
        fails(node, login(provider.url, "wrong-secret"), [LIST, TAP], "HTTP 401")
        path = os.path.join(node.directory, "token")
        write_text(path, token + "\n")
        works(node, login(f"file:{path}"), TAP, "hello")
        write_text(path, signer.token(aud="others"))
        fails(node, login(f"file:{path}"), [LIST, TAP], "token")
    provider.stop()


def rights_without_history():
    """The rights that release 0.3 has asked for."""
    with SecureNode("SASL_PLAINTEXT", acls=True, settings=QUICK) as node:
        grant(node, *(each for each in RIGHTS if each != "history"))
        with SecurePipeline(node.client("alice", SCRAM), "own") as pipeline:
            pipeline.add(20, 10)
            pipeline.expect_all()
            pipeline.expect_health()
            assert "keeps no history" in pipeline.log()


def renewal(client="own", protocol="SASL_SSL"):
    """With only the documented rights, and with frames that are larger than every buffer."""
    lifetime = {"connections.max.reauth.ms": by_tier(1500, 4000)}
    with SecureNode(protocol, acls=True, settings=QUICK | lifetime) as node:
        grant(node, *RIGHTS)
        with SecurePipeline(node.client("alice", SCRAM), client) as pipeline:
            def has_renewed():
                pipeline.add(20, 30_000 if pipeline.count < 200 else 10)
                pipeline.expect_all()
                return login_count(node, "successful_reauthentication") >= by_tier(8, 30)

            wait_for(has_renewed, 100, "the clients renew their logins")
            pipeline.expect_health()
            pipeline.stop()
            assert USERS["alice"] not in pipeline.log()
        assert " may not " not in node.log()
        assert not FULL or login_count(node, "expired_connections_killed") == 0


def renewal_by_librdkafka():
    renewal("librdkafka")
    renewal("librdkafka", "SASL_PLAINTEXT")


def renewal_by_nodes():
    """The load's client cannot renew a login, so all renewals are those of nodes."""
    login = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN",
             "sasl.username": "admin", "sasl.password": USERS["admin"]}
    protocols = "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT"
    with Cluster(security=login, listener_security_protocol_map=protocols,
                 weir_users_admin=USERS["admin"], weir_node_user="admin",
                 inter_broker_listener_name="PLAINTEXT",
                 connections_max_reauth_ms=3000) as cluster:
        def count(what):
            return sum(login_count(each, what, "PLAINTEXT") for each in cluster.members)

        cluster.create("t")
        load = Load(cluster.address, "t", 6, security=login)
        wait_for(lambda: count("successful_reauthentication") >= 12, 60, "the nodes renew")
        load.finish()
        assert all("cannot connect to the node" not in each.log() for each in cluster.members)


def wrong_password():
    with SecureNode("SASL_PLAINTEXT", settings=QUICK) as node:
        settings = node.client("carol", SCRAM, "carol-secret")
        with SecurePipeline(settings | {"ssl.ca.location": "unused"}) as pipeline:
            pipeline.add(10)
            pipeline.expect_trouble("Authentication failed")
            checked = weir("check", "--connect", pipeline.file).stdout
            assert "Authentication failed" in checked and "has no effect" in checked, checked
            administer(node, "kafka-configs", "--alter", "--user", "carol",
                       "--add-config", f"{SCRAM}=[password=carol-secret]")
            pipeline.expect_all()


def missing_rights():
    """Each right is missing at the start, and is revoked again while the pipeline runs."""
    messages = {"own": "connect-offsets", "write": "Write on the topic shop.",
                "read": "Read on the topic shop.", "group": "Read on the group connect-",
                "transaction": "Write on the transactional id connect-"}
    for right, message in messages.items():
        with SecureNode(acls=True, settings=QUICK) as node:
            grant(node, *(RIGHTS.keys() - {right}))
            with SecurePipeline(node.client("alice")) as pipeline:
                for _ in range(2):
                    pipeline.add(10)
                    pipeline.expect_trouble(message)
                    grant(node, right)
                    pipeline.expect_all()
                    pipeline.expect_health()
                    grant(node, right, action=("--remove", "--force"))


def rights_of_workers():
    """A lone worker needs the topics __weir-* only to store a change."""
    body = '[source.clock]\ntype = "generator"\ntopic = "shop.ticks"\nrate = 20\n'
    source = {"connector.class": "generator", "topic": "shop.made", "rate": "20"}
    with SecureNode(acls=True, settings=QUICK) as node:
        grant(node, *RIGHTS)
        client = node.client("alice")
        address, login = client["bootstrap.servers"], kafka_lines(client)
        with (Worker(body, address, settings=login) as lone,
              Worker("", address, settings=login + group_settings(3000)) as grouped):
            lone.rest.await_state("clock")
            assert "__weir" not in lone.log() + lone.page("/health")
            assert "__weir-configs.worker" not in node.log()
            wait_for(lambda: "__weir-configs.test" in grouped.page("/health"), 100, "the problem")
            refused = lone.rest.call("PUT", "/connectors/made/config", source)
            assert "__weir-configs" in refused.body["message"], refused
            lone.rest.ok("PUT", "/connectors/clock/pause")
            lone.rest.await_state("clock", "PAUSED")
            administer(node, "kafka-acls", "--add", "--allow-principal", "User:alice",
                       *WORKER_RIGHTS)
            for name, worker in (("a", lone), ("b", grouped)):
                worker.rest.create(name, source)
                worker.rest.await_state(name)
            lone.stop()
            lone.start().rest.await_state("clock", "PAUSED")


def outages():
    """Topics that a user may not describe look deleted. The count must survive that."""
    with SecureNode(acls=True, settings=QUICK) as node:
        grant(node, *RIGHTS)
        with SecurePipeline(node.client("alice", SCRAM)) as pipeline:
            def expect_progress():
                pipeline.add(10)
                pipeline.expect_all()
                last = ("tap", "shop.total", "--from-beginning", "--to-end")
                wait_for(lambda: f'"lines":{pipeline.count}' in run(node, node.client(), last)[1],
                         100, "the count is right")
                pipeline.expect_health()

            expect_progress()
            grant(node, "read", "write", action=("--remove", "--force"))
            pipeline.expect_trouble("Read on the topic shop.copy")
            wait_for(lambda: "total-0: access is denied" in pipeline.log(), 100, "the view's line")
            assert "input topic was deleted" not in pipeline.log()
            assert "Write on the topic shop.lines" in weir("check", "--connect",
                                                           pipeline.file).stdout
            grant(node, "read", "write")
            expect_progress()
            node.kill()
            node.start()
            expect_progress()
            pipeline.stop()


def dead_letters():
    """A bad record waits until its dead letter may be written."""
    with SecureNode(acls=True, settings=QUICK) as node:
        grant(node, *RIGHTS)
        pipeline = SecurePipeline(node.client("alice", SCRAM))
        with open(pipeline.file, "a", encoding="utf-8") as out:
            out.write('dlq = "bad"\nsmt = [{ type = "Cast$Value", spec = "n:int32" }]\n')
        run(node, node.properties(), (*PRODUCE[:2], "--topic", "shop.copy"), '{"n":"x"}\n')
        with pipeline:
            pipeline.add(10)
            pipeline.expect_trouble("Write on the topic bad")
            administer(node, "kafka-acls", "--add", "--allow-principal", "User:alice",
                       "--operation", "All", "--topic", "bad")
            pipeline.expect_all()
            works(node, node.client("alice"), ("dlq", "show", "bad"), "shop.copy")
            other = weir("tap", "bad", "--to-end", "--file", pipeline.file,
                         "--command-config", node.properties("bob"))
            assert "access is denied" in other.stderr, other


def quotas():
    """The pauses are longer than the clients' request timeout."""
    with SecureNode(settings=QUICK | {"quota.window.num": 2}) as node:
        administer(node, "kafka-configs", "--alter", "--user", "alice", "--add-config",
                   "producer_byte_rate=300000,consumer_byte_rate=2000000")
        with SecurePipeline(node.client("alice") | {"request.timeout.ms": 2000}) as pipeline:
            pipeline.add(100, 30_000)
            pipeline.expect_all()
            assert "failed" not in pipeline.log()


def backlog_under_quota():
    """The whole backlog needs more time than one transaction of a transform has."""
    with SecureNode(settings=QUICK) as node:
        administer(node, "kafka-configs", "--alter", "--client", "connector-producer-copy-0",
                   "--add-config", "producer_byte_rate=40000")
        pipeline = SecurePipeline(node.client("alice"))
        pipeline.add(2500, 1000)
        with pipeline:
            wait_for(pipeline.delivered, 150, "the first records")
            pipeline.expect_all()


def without_acks():
    """The producer exits as soon as librdkafka has written the records to the relay."""
    with SecureNode(settings=QUICK) as node:
        for _ in range(30):
            run(node, node.properties(), (*PRODUCE[:-1], "--request-required-acks", "0"),
                "a\n" * 1000)
        wait_for(lambda: "t:0:30000" in node.tool("kafka-get-offsets").stdout, 30, "all records")


def wrong_protocol():
    for listener, protocol, hint in (("SSL", "PLAINTEXT", "set security.protocol"),
                                     ("SASL_PLAINTEXT", "PLAINTEXT", "set security.protocol"),
                                     ("SASL_PLAINTEXT", "SASL_SSL", "the listener uses TLS"),
                                     ("SASL_SSL", "SASL_PLAINTEXT", "is the listener's")):
        with SecureNode(listener) as node:
            wrong = {"security.protocol": protocol, "default.api.timeout.ms": 2000}
            fails(node, node.client() | wrong, [LIST], hint)


def main():
    os.environ["no_proxy"] = "127.0.0.1"
    scenarios = [tools_and_verbs, certificates, tokens, renewal, wrong_password]
    if FULL or sys.argv[1:]:
        scenarios += [renewal_by_librdkafka, missing_rights, outages, dead_letters, quotas,
                      backlog_under_quota, renewal_by_nodes, without_acks, wrong_protocol,
                      rights_of_workers, rights_without_history]
    for scenario in scenarios:
        if scenario.__name__ in sys.argv[1:] or not sys.argv[1:]:
            scenario()
            print("ok:", scenario.__name__, flush=True)


if __name__ == "__main__":
    main()
