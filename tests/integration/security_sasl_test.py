"""Goal: only clients that prove their identity are served, and the log says why others are not.
Method: single SASL messages, which with --full also go to Apache Kafka; kcat and librdkafka."""
import hashlib
import hmac
import http.server
import os
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import unittest.mock

import confluent_kafka

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../peers"))
from kafka_node import KafkaNode
from node import Node, free_port, wait_for
from sasl_client import SaslClient, plain_message
from secure_node import USERS, SecureNode, jaas, properties_text
from tier import FULL
from tokens import Signer, encoded, jwks, token_settings, trust, unsigned
from wire import header

HOUR_MS = 3_600_000


def logins(node, kind):
    return node.metric(f'kafka_server_socket_server_metrics_{kind}_total{{listener="CLIENT"}}')


def await_log(node, text):
    wait_for(lambda: text in node.log(), 60, f"the log has: {text}")


class Exchanges(unittest.TestCase):
    """PLAIN sessions last an hour, SCRAM-SHA-512 sessions 1 ms, and SCRAM-SHA-256 ones for ever."""
    broker: type = Node

    @classmethod
    def setUpClass(cls):
        node, cls.port = cls.broker(), free_port()
        cls.signer = Signer(node.directory, "first", "RS256")
        own = "listener.name.client"
        settings = trust(node.directory, cls.signer) | {
            "listeners": f"PLAINTEXT://{node.address},CLIENT://127.0.0.1:{cls.port},"
                         f"CONTROLLER://127.0.0.1:{getattr(node, 'controller_port', 0)}",
            "listener.security.protocol.map":
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CLIENT:SASL_PLAINTEXT",
            "connection.failed.authentication.delay.ms": 0,
            f"{own}.plain.sasl.jaas.config":
                jaas("PLAIN", **{f"user_{name}": USERS[name] for name in USERS}),
            f"{own}.scram-sha-256.sasl.jaas.config": jaas("SCRAM"),
            f"{own}.scram-sha-512.sasl.jaas.config": jaas("SCRAM"),
            f"{own}.plain.connections.max.reauth.ms": HOUR_MS,
            f"{own}.scram-sha-512.connections.max.reauth.ms": 1}
        with open(node.file, "a", encoding="utf-8") as out:
            out.write(properties_text(settings))
        url = settings["sasl.oauthbearer.jwks.endpoint.url"]
        allowed = f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={url}"
        with unittest.mock.patch.dict(os.environ, JDK_JAVA_OPTIONS=allowed):
            cls.node = cls.enterClassContext(node)
        users = [{"name": name, "mechanism": bits // 256, "iterations": 4096, "salt": b"salt",
                  "salted_password": hashlib.pbkdf2_hmac(f"sha{bits}", b"pencil", b"salt", 4096)}
                 for name, bits in (("alice", 256), ("a,b=c", 256), ("brief", 512))]
        SaslClient(node.port).ask("alter_user_scram_credentials", 0, upsertions=users)
        wait_for(lambda: SaslClient(cls.port).scram("brief", "pencil", 512)["error_code"] == 0, 60,
                 "the users are stored")

    def connect(self):
        return SaslClient(self.port)

    def assert_logged(self, text):
        if self.broker is Node:
            await_log(self.node, text)

    def test_only_one_api_versions_request_precedes_the_handshake(self):
        client = self.connect()
        client.send(header(18, 99) + b"\0")
        self.assertEqual(client.answer("api_versions", 0)["error_code"], 35)
        self.assertEqual(client.ask("api_versions", 0)["error_code"], 0)
        self.assertIsNone(client.ask("api_versions", 0))
        self.assertIsNone(self.connect().ask("metadata", 1, topics=[]))
        self.assertIsNone(self.connect().authenticate(plain_message("alice")))
        self.assert_logged("127.0.0.1 (client id shop) did not log in; listener CLIENT needs "
                           "security.protocol=SASL_PLAINTEXT and one of PLAIN, SCRAM-SHA-256")

    def test_an_unknown_mechanism_gets_the_list(self):
        client = self.connect()
        answer = client.ask("sasl_handshake", 1, mechanism="GSSAPI")
        self.assertEqual((answer["error_code"], len(answer["mechanisms"])), (33, 4))
        self.assertTrue(client.is_closed())

    def test_another_request_ends_the_exchange(self):
        client = self.connect()
        client.handshake("PLAIN")
        self.assertEqual(client.ask("list_groups", 0)["error_code"], 34)
        self.assertTrue(client.is_closed())
        client = self.connect()
        client.handshake("PLAIN")
        answer = client.ask("metadata", 1, topics=[{"name": "early"}])
        self.assertEqual((answer["brokers"], answer["topics"][0]["error_code"]), ([], 34))

    def test_an_unknown_user_fails_like_a_wrong_password(self):
        for login in (SaslClient.plain, SaslClient.scram):
            client = self.connect()
            answer = login(client, "alice", "mistyped")
            self.assertEqual(answer["error_code"], 58)
            self.assertTrue(client.is_closed())
            self.assertEqual(login(self.connect(), "no\nbody", "mistyped"), answer)
        self.assertEqual(self.connect().scram("alice", "pencil", 512)["error_code"], 58)
        self.assert_logged("as alice with PLAIN: wrong password")
        self.assert_logged("as no\\x0abody with SCRAM-SHA-256: no such user")
        self.assert_logged("has no SCRAM-SHA-512 password, only one for SCRAM-SHA-256")
        self.assertNotRegex(self.node.log(), "not logged.*127.0.0.1")  # the count has its own line
        self.assertNotRegex(self.node.log(), "mistyped|pencil|alice-secret")

    def test_scram_unescapes_names_and_checks_the_nonce(self):
        self.assertEqual(self.connect().scram("a=2Cb=3Dc", "pencil")["error_code"], 0)
        answer = self.connect().scram("alice", "pencil", nonce_prefix="other")
        self.assertEqual(answer["error_code"], 58)

    def test_bare_messages_follow_handshake_v0(self):
        good, bad = self.connect(), self.connect()
        for client, password in ((good, None), (bad, "mistyped")):
            self.assertEqual(client.handshake("PLAIN", 0), 0)
            client.send(plain_message("alice", password))
        self.assertEqual((good.receive(), bad.receive()), (b"", None))
        self.assertTrue(good.is_served())

    def test_requests_sent_ahead_are_served_only_after_a_login(self):
        renewing = self.connect()
        renewing.plain("alice")
        for client, topic, password in ((self.connect(), "refused", "mistyped"),
                                        (renewing, "refused", "mistyped"),
                                        (self.connect(), "served", None)):
            created = {"name": topic, "num_partitions": 1, "replication_factor": 1}
            client.post(("sasl_handshake", 1, {"mechanism": "PLAIN"}),
                        ("sasl_authenticate", 1, {"auth_bytes": plain_message("alice", password)}),
                        ("create_topics", 2, {"topics": [created], "timeout_ms": 60_000}))
            answers = [client.receive() for _ in range(3)]
            self.assertEqual(answers[2] is None, topic == "refused")
        topics = wait_for(lambda: client.ask("metadata", 1, topics=None)["topics"], 60, "a topic")
        self.assertEqual([each["name"] for each in topics], ["served"])

    def test_frames_are_small_until_the_login(self):
        client = self.connect()
        client.socket.sendall((524_289).to_bytes(4, "big"))
        self.assertTrue(client.is_closed())
        self.assert_logged("sasl.server.max.receive.size")
        client = self.connect()
        client.plain("alice")
        self.assertEqual(client.authenticate(bytes(600_000))["error_code"], 34)

    def test_needless_sasl_requests_leave_the_connection_open(self):
        permanent = self.connect()
        self.assertEqual(permanent.scram("alice", "pencil")["session_lifetime_ms"], 0)
        for client in (permanent, SaslClient(self.node.port)):
            self.assertEqual(client.handshake("SCRAM-SHA-256"), 34)
            self.assertEqual(client.authenticate(b"")["error_code"], 34)
            self.assertTrue(client.is_served())

    def test_a_renewal_keeps_user_and_mechanism(self):
        clients = [self.connect() for _ in range(3)]
        for each in [*clients, clients[0]]:
            self.assertEqual(each.plain("alice")["session_lifetime_ms"], HOUR_MS)
        self.assertTrue(clients[0].is_served())
        self.assertEqual(clients[1].plain("admin")["error_code"], 58)
        self.assertTrue(clients[1].is_closed())
        self.assertEqual(clients[2].handshake("SCRAM-SHA-256"), 0)
        self.assertIsNone(clients[2].authenticate(b"n,,n=alice,r=mine"))
        self.assert_logged("tried to renew the session of alice with another mechanism")

    def test_a_session_ends(self):
        client = self.connect()
        self.assertEqual(client.scram("brief", "pencil", 512)["session_lifetime_ms"], 1)
        wait_for(lambda: not client.is_served(), 60, "the connection is closed")
        self.assert_logged("did not renew the session of User:brief")

    def test_a_token_limits_the_session(self):
        client = self.connect()
        answer = client.bearer(self.signer.token(aud=["other", "kafka"]))
        self.assertTrue(0 < answer["session_lifetime_ms"] <= HOUR_MS, answer)
        self.assertTrue(client.is_served())

    def test_invalid_tokens_are_refused(self):
        signed, now = self.signer.token, int(time.time())
        symmetric = unsigned({"alg": "HS256", "kid": "first"})
        public = self.signer.jwk["n"].encode()
        for reason, token in {
            "is not signed": unsigned({"alg": "none"}) + ".",
            "'HS256' is not supported":
                f"{symmetric}.{encoded(hmac.digest(public, symmetric.encode(), 'sha256'))}",
            "signature is wrong":
                f"{unsigned(self.signer.header, sub='admin')}.{signed().split('.')[2]}",
            "no usable RS256 key 'second'": signed({"kid": "second"}),
            "(crit)": signed({"crit": ["x"], "x": 1}),
            "has expired": signed(exp=now - 60),
            "not valid yet": signed(nbf=now + 3000),
            'issuer "other"': signed(iss="other"),
            'audience "other"': signed(aud="other"),
            "audience null": signed(aud=None),
            **{f"claim '{name}'": signed(**{name: None}) for name in ("exp", "iat", "sub")},
        }.items():
            client = self.connect()
            self.assertEqual(client.bearer(token)["error_code"], 58, reason)
            self.assertTrue(client.is_closed())
            self.assert_logged(reason)
        if self.broker is Node:
            self.assertNotIn("eyJ", self.node.log())  # how every token begins


@unittest.skipUnless(FULL, "starts Apache Kafka")
class ExchangesWithKafka(Exchanges):
    broker = KafkaNode


def accepts(node, token):
    return SaslClient(node.port).bearer(token)["error_code"] == 0


class TokenKeys(unittest.TestCase):
    def setUp(self):
        self.directory = self.enterContext(tempfile.TemporaryDirectory())

    def test_every_algorithm_works_and_the_file_is_reloaded(self):
        signers = [Signer(self.directory, name, name)
                   for name in ("RS256", "ES256", "ES384", "ES512", "EdDSA")]
        weak = Signer(self.directory, "weak", "RS256", bits=1024)
        with SecureNode("SASL_PLAINTEXT", settings=trust(self.directory, weak, *signers)) as node:
            for each in signers:
                self.assertTrue(accepts(node, each.token()), each.header)
            for name in ("RS384", "RS512", "PS256", "PS384", "PS512"):
                self.assertTrue(accepts(node, signers[0].token({"alg": name})), name)
            self.assertFalse(accepts(node, weak.token()))
            trust(self.directory)
            token = signers[0].token()
            wait_for(lambda: not accepts(node, token), 60, "the key is withdrawn")
            node.stop()
            self.assertIn("has no signing key", node.start_in_vain(code=2))

    def test_any_audience_is_accepted_with_a_warning_if_none_is_set(self):
        signer = Signer(self.directory, "first")
        settings = trust(self.directory, signer) | {"sasl.oauthbearer.expected.audience": None}
        with SecureNode("SASL_PLAINTEXT", settings=settings) as node:
            self.assertTrue(accepts(node, signer.token(aud="other")))
            self.assertIn("set sasl.oauthbearer.expected.audience", node.log())

    def test_keys_from_a_server_outlast_its_outage(self):
        signer, status = Signer(self.directory, "first"), 503

        class Provider(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response_only(status)
                self.end_headers()
                self.wfile.write(jwks(signer).encode())

        provider = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Provider))
        threading.Thread(target=provider.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(provider.shutdown)
        settings = token_settings(f"http://127.0.0.1:{provider.server_port}/keys?key=hidden")
        settings["sasl.oauthbearer.jwks.endpoint.refresh.ms"] = 1
        token = signer.token()
        with SecureNode("SASL_PLAINTEXT", settings=settings, environment={"no_proxy": "*"}) as node:
            self.assertFalse(accepts(node, token))
            await_log(node, "/keys: HTTP 503")
            self.assertEqual(node.page("/health")[0], 503)
            self.assertIn("listener CLIENT accepts no token", node.page("/health")[1])
            self.assertEqual(node.metric('weir_jwks_loaded{listener="CLIENT"}'), 0)
            status = 200
            wait_for(lambda: accepts(node, token), 60, "the keys are loaded")
            status = 500
            await_log(node, "HTTP 500")
            self.assertTrue(accepts(node, token))
            self.assertEqual(node.page("/health")[0], 200)
            self.assertEqual(node.metric('weir_jwks_loaded{listener="CLIENT"}'), 1)
            self.assertNotIn("key=hidden", node.log())
            node.stop()


class Listeners(unittest.TestCase):
    def test_kcat_and_librdkafka_log_in_with_every_mechanism(self):
        node = SecureNode("SASL_SSL")
        signer = Signer(node.directory, "first")
        node.configure(trust(node.directory, signer))
        mechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"]
        with node:
            for each in mechanisms:
                subprocess.run([*node.kcat("alice", each), "-P", "-t", "orders"], input=each,
                               text=True, check=True, timeout=60)
            producer = confluent_kafka.Producer(node.client("alice", "OAUTHBEARER") | {
                "oauth_cb": lambda _: (signer.token(), time.time() + 3600)})
            producer.produce("orders", "OAUTHBEARER")
            self.assertEqual(producer.flush(60), 0)
            read = subprocess.check_output([*node.kcat("bob"), "-C", "-t", "orders", "-c4"],
                                           text=True, timeout=60)
            self.assertEqual(read.split(), [*mechanisms, "OAUTHBEARER"])
            self.assertEqual(logins(node, "failed_authentication"), 0)
            node.stop()

    def test_the_wrong_protocol_is_explained(self):
        with SecureNode("SSL") as node:
            silent = SaslClient(node.port)  # in its handshake when the node stops
            self.assertIsNone(SaslClient(node.port).ask("api_versions", 0))
            node.stop()
            self.assertTrue(silent.is_closed())
            self.assertIn("127.0.0.1 sent a Kafka request without TLS; listener CLIENT needs "
                          "security.protocol=SSL\n", node.log())
        with Node() as node:
            client = SaslClient(node.port)
            with self.assertRaises(OSError):
                ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_socket(client.socket,
                                                                    server_hostname="localhost")
            await_log(node, "began a TLS handshake, but listener PLAINTEXT has no TLS")

    def test_silent_connections_do_not_keep_others_out_and_a_failure_is_delayed(self):
        with SecureNode("SASL_PLAINTEXT") as node:
            silent = [SaslClient(node.port) for _ in range(300)]
            self.assertEqual(SaslClient(node.port).plain("alice")["error_code"], 0)
            begun = time.monotonic()
            self.assertEqual(SaslClient(node.port).plain("alice", "mistyped")["error_code"], 58)
            self.assertGreaterEqual(time.monotonic() - begun, 0.1)
            self.assertEqual(logins(node, "successful_authentication"), 1)
            self.assertGreaterEqual(logins(node, "failed_authentication"), 1)
            silent.clear()
            node.stop()


if __name__ == "__main__":
    unittest.main()
