"""Goal: SIGHUP applies changed users, and a controller serves all its listeners. Method: one node
of each program, and raw logins."""
import base64
import re
import signal
import unittest
import urllib.error
import urllib.request

from node import free_port, wait_for
from pipeline_process import Pipeline
from sasl_client import SaslClient
from secure_node import SecureNode, jaas

CLUSTER_AUTHORIZATION_FAILED = 31


def session(port, user, password=None):
    """None if the login is refused."""
    client = SaslClient(port)
    return client if client.plain(user, password)["error_code"] == 0 else None


def is_super_user(client):
    answer = client.ask("describe_user_scram_credentials", 0, users=None)
    return answer["error_code"] != CLUSTER_AUTHORIZATION_FAILED


def http_status(port, path, login, method="GET"):
    request = urllib.request.Request(
        f"http://127.0.0.1:{port}{path}", method=method,
        headers={"Authorization": "Basic " + base64.b64encode(login.encode()).decode()})
    try:
        with urllib.request.urlopen(request, timeout=60) as answer:
            return answer.status
    except urllib.error.HTTPError as error:
        return error.code


def reload(node, settings):
    """Returns what the node logs."""
    node.configure(settings)
    begin = len(node.log())
    node.process.send_signal(signal.SIGHUP)
    wait_for(lambda: re.search("reload: (done|refused)", node.log()[begin:]), 60, "a reload")
    return node.log()[begin:]


def table(key, *names, **passwords):
    users = {name: f"{name}-secret" for name in names} | passwords
    return f"{key} = {{ {', '.join(f'{name} = {word!r}' for name, word in users.items())} }}\n"


class Reload(unittest.TestCase):
    def test_a_pipeline_applies_its_users(self):
        pipeline, registry_port = Pipeline(""), free_port()
        registry = f'[registry]\nlisten = "127.0.0.1:{registry_port}"\n'
        broker = table("users", "admin", "alice", "bob", "carol") + 'super_users = ["admin"]\n'
        pipeline.write(broker + registry, table("http_users", "ops", "gone"))
        with pipeline:
            admin, alice, bob, carol = (session(pipeline.port, name)
                                        for name in ("admin", "alice", "bob", "carol"))
            unfinished = SaslClient(pipeline.port)
            self.assertEqual(unfinished.handshake("PLAIN"), 0)
            self.assertEqual([is_super_user(admin), is_super_user(alice)], [True, False])
            broker = table("users", "admin", "alice", "dave", carol="other")
            broker += 'super_users = ["alice"]\n'
            logins = table("http_users", "next") + table("http_viewers", "ops")
            pipeline.write(broker + "shards = 1\n" + registry, logins)
            self.assertIn("refused, nothing has changed", pipeline.reload())
            self.assertTrue(bob.is_served())

            pipeline.write(broker + registry, logins)
            self.assertIn("reload: done", pipeline.reload())
            for each in (bob, carol, unfinished):
                self.assertTrue(each.is_closed())
            self.assertEqual([is_super_user(admin), is_super_user(alice)], [False, True])
            self.assertIsNone(session(pipeline.port, "bob"))
            self.assertIsNone(session(pipeline.port, "carol"))
            self.assertTrue(session(pipeline.port, "carol", "other"))
            self.assertFalse(SaslClient(pipeline.port).scram("dave", "dave-secret")["error_code"])
            for port, path in ((pipeline.http_port, "/ready"), (registry_port, "/schemas/types")):
                self.assertEqual([http_status(port, path, f"{name}:{name}-secret")
                                  for name in ("gone", "ops", "next")], [401, 200, 200])
            self.assertEqual([http_status(pipeline.http_port, "/connectors/none/pause",
                                          f"{name}:{name}-secret", "PUT")
                              for name in ("ops", "next")], [403, 404])

            pipeline.write(broker + registry)
            self.assertIn("node.http_viewers.ops needs a restart", pipeline.reload())
            self.assertNotIn("-secret", pipeline.log())
            pipeline.stop()

    def test_a_broker_applies_its_users_also_to_listeners_added_later(self):
        entry = "listener.name.client.plain.sasl.jaas.config"
        node = SecureNode("SASL_PLAINTEXT", settings={
            entry: jaas("PLAIN", user_carol="carol-secret"), "weir.http.users.ops": "first",
            "listener.security.protocol.map":
                "CONTROLLER:PLAINTEXT,CLIENT:SASL_PLAINTEXT,LATER:SASL_PLAINTEXT"})
        with node:
            carol = session(node.port, "carol")
            self.assertIn("reload: done", reload(node, {
                entry: jaas("PLAIN", user_dave="dave-secret"), "weir.users.bob": "other",
                "weir.http.users.ops": "second"}))
            self.assertTrue(carol.is_closed())
            self.assertTrue(session(node.port, "dave"))
            self.assertEqual([http_status(node.metrics_port, "/metrics", f"ops:{each}")
                              for each in ("first", "second")], [401, 200])
            port = free_port()
            node.tool("kafka-configs", "--alter", "--broker", "1", "--add-config",
                      f"listeners=[CLIENT://{node.address},CONTROLLER://127.0.0.1:0,"
                      f"LATER://127.0.0.1:{port}]").check_returncode()
            self.assertIsNone(session(port, "bob"))
            self.assertTrue(session(port, "bob", "other"))
            self.assertIn("reload: done", reload(node, {"weir.users.bob": "third"}))
            self.assertTrue(session(port, "bob", "third"))
            self.assertIn("nothing has changed: num.partitions needs a restart",
                          reload(node, {"weir.users.bob": "fourth", "num.partitions": 7}))
            self.assertIsNone(session(node.port, "bob", "fourth"))
            node.stop()

    def test_a_second_controller_listener_serves_only_operators(self):
        first, second = free_port(), free_port()
        node = SecureNode("SASL_PLAINTEXT", acls=True)
        node.configure({
            "listeners": f"CLIENT://{node.address},CONTROLLER://127.0.0.1:{first},"
                         f"SECURE://127.0.0.1:{second}",
            "controller.quorum.voters": f"1@127.0.0.1:{first}",
            "controller.listener.names": "CONTROLLER,SECURE,ABSENT",
            "listener.security.protocol.map":
                "CONTROLLER:PLAINTEXT,CLIENT:SASL_PLAINTEXT,SECURE:SASL_PLAINTEXT"})
        with node:
            self.assertIn("listener ABSENT is not opened", node.log())
            answer = session(second, "admin").ask("describe_cluster", 1, endpoint_type=2,
                                                  include_cluster_authorized_operations=False)
            self.assertEqual((answer["error_code"], answer["controller_id"]), (0, 1))
            self.assertEqual([each["port"] for each in answer["brokers"]], [second])
            self.assertIsNone(session(second, "alice"))
            self.assertIn("reload: done", reload(node, {"super.users": "User:admin;User:alice"}))
            self.assertTrue(session(second, "alice"))
            self.assertIn("changing the login of the nodes on listener CLIENT needs a restart",
                          reload(node, {"weir.users.admin": "other"}))
            node.stop()


if __name__ == "__main__":
    unittest.main()
