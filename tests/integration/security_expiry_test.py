"""Goal: the log, /health and /metrics cover every certificate that clients depend on, and /health
fails only if they cannot get in. Method: stores are replaced by ones with other dates."""
import http.server
import os
import pathlib
import re
import ssl
import subprocess
import tempfile
import threading
import time
import unittest

from certificates import PASSWORD, Authority, resigned, run
from cluster import Cluster, Member
from node import free_port, wait_for
from pipeline_process import Pipeline
from sasl_client import SaslClient
from secure_node import SecureNode
from tokens import AUDIENCE, Signer, jwks, token_settings

EXPIRED, ENDING, RENEWED = (-400, -1), (-363, 2), (-1, 4000)
CHAIN_METRIC = "weir_certificate_chain_expiry_timestamp_seconds"


def days_left(page, metric):
    """By role and common name."""
    pattern = rf'^{metric}{{.*role="(\w+)",subject="CN=(\w+)".*}} (\S+)$'
    return {(role, name): round((float(value) - time.time()) / 86400)
            for role, name, value in re.findall(pattern, page, re.MULTILINE)}


def await_health(node, status, text):
    def has_changed():
        found = node.page("/health")
        return found[0] == status and text in found[1]

    wait_for(has_changed, 60, f"/health answers {status} with: {text}")


class Case(unittest.TestCase):
    """root signs middle, which signs server. other is an unrelated authority."""

    @classmethod
    def setUpClass(cls):
        cls.directory = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.root, cls.other = Authority(cls.directory, "root"), Authority(cls.directory, "other")
        cls.middle = Authority(cls.directory, "middle", cls.root)
        cls.server = cls.middle.issue("server")

    def store(self, name, **dates):
        """Writes the certificates that `dates` names; a list of dates makes several of one."""
        issuers = {"server": self.middle, "middle": self.root}
        path, draft = self.directory / name, self.directory / "draft"
        draft.write_bytes(b"".join(
            resigned(getattr(self, each).cert, getattr(self, each).key, issuers.get(each), days)
            for each, wanted in dates.items()
            for days in (wanted if isinstance(wanted, list) else [wanted])))
        draft.replace(path)
        return str(path)

    def node(self, chain, trusted, client_auth="required"):
        return SecureNode("SSL", settings={
            "ssl.keystore.location": None, "ssl.client.auth": client_auth,
            "listener.name.client.weir.tls.cert": chain,
            "listener.name.client.weir.tls.key": self.server.key,
            "ssl.truststore.location": trusted})


class Listeners(Case):
    def test_every_certificate_is_announced(self):
        chain = self.store("chain", server=(-1, 100), middle=ENDING)
        with self.node(chain, self.store("trusted", root=(-360, 5), other=ENDING)) as node:
            for text in ("the authority CN=middle in the chain of listener CLIENT expires on",
                         "the authority CN=root in the chain of listener CLIENT expires on",
                         "the authority CN=other in the trust store of listener CLIENT expires on"):
                self.assertEqual(node.log().count(text), 1)
                await_health(node, 200, text)
            self.assertEqual(days_left(node.page("/metrics")[1], CHAIN_METRIC),
                             {("own", "server"): 100, ("issuer", "middle"): 2,
                              ("issuer", "root"): 5, ("trusted", "other"): 2})
            own = node.metric('weir_certificate_expiry_timestamp_seconds{listener="CLIENT"}')
            self.assertEqual(round((own - time.time()) / 86400), 100)

    def test_health_fails_while_no_client_gets_in(self):
        chain = self.store("chain", server=EXPIRED, middle=RENEWED)
        with self.node(chain, self.store("trusted", root=RENEWED)) as node:
            await_health(node, 503, "lets no new client in: the certificate CN=server expired")
            self.store("chain", server=RENEWED, middle=EXPIRED)
            await_health(node, 503, "client in: the intermediate authority CN=middle expired")
            self.store("chain", server=RENEWED, middle=[EXPIRED, RENEWED])
            await_health(node, 200, "ok")
            self.store("trusted", root=EXPIRED, other=RENEWED)
            await_health(node, 503, "no new client in: the authority CN=root expired")
            self.store("trusted", other=EXPIRED)
            await_health(node, 503, "no new client in: the authority CN=other expired")
            self.assertEqual(node.page("/ready")[0], 200)

    def test_an_intermediate_from_the_trust_store_is_sent_too(self):
        trusted = self.store("trusted", root=RENEWED, middle=EXPIRED)
        with self.node(self.store("chain", server=RENEWED), trusted, "none") as node:
            await_health(node, 503, "the intermediate authority CN=middle expired")
            self.store("trusted", root=RENEWED, middle=[EXPIRED, RENEWED])
            await_health(node, 200, "ok")

    def test_a_certificate_expires_while_the_node_runs(self):
        chain = self.store("chain", server=(-1, 2 / 86400), middle=RENEWED)
        with self.node(chain, self.root.cert, "none") as node:
            await_health(node, 503, "the certificate CN=server expired")
            wait_for(lambda: "CN=server of listener CLIENT expired on" in node.log(), 60, "a line")

    def test_renewed_and_unused_authorities_do_no_harm(self):
        chain = self.store("chain", server=RENEWED, middle=RENEWED)
        trusted = self.store("trusted", root=[EXPIRED, RENEWED], other=EXPIRED)
        with self.node(chain, trusted) as node:
            await_health(node, 200, "CN=other in the trust store of listener CLIENT expired on")
            self.assertNotIn("CN=root", node.log())
            dates = days_left(node.page("/metrics")[1], CHAIN_METRIC)
            self.assertEqual(dates["issuer", "root"], 4000)
            subprocess.run(["kcat", "-L", "-b", node.address, "-Xsecurity.protocol=SSL",
                            f"-Xssl.ca.location={trusted}", f"-Xssl.certificate.location={chain}",
                            f"-Xssl.key.location={self.server.key}"],
                           check=True, capture_output=True, timeout=60)
        with self.node(chain, self.store("trusted", root=EXPIRED), "none") as node:
            await_health(node, 200, "CN=root in the chain of listener CLIENT expired on")

    def test_the_controller_listener_and_the_client_side_are_covered(self):
        members = [Member(1, "controller"), Member(2, "broker")]
        chain = self.store("chain", server=RENEWED, middle=RENEWED)
        with Cluster(members, listener_security_protocol_map="PLAINTEXT:PLAINTEXT,CONTROLLER:SSL",
                     weir_tls_cert=chain, weir_tls_key=self.server.key,
                     weir_tls_ca=self.store("trusted", root=(-1, 100))) as cluster:
            for each in cluster.members:
                page = each.page("/metrics")[1]
                self.assertEqual(days_left(page, CHAIN_METRIC)["issuer", "root"], 100)
            self.store("trusted", root=EXPIRED)
            await_health(cluster[2], 503, "cannot connect to listener CONTROLLER of other nodes: "
                                          "the authority CN=root expired")

    def test_a_key_that_no_client_can_use_stops_the_start(self):
        parameters = str(self.directory / "parameters")
        run("openssl", "dsaparam", "-out", parameters, "2048")
        for kind, text in (((f"dsa:{parameters}",), "type DSA"),
                           (("ec", "-pkeyopt", "ec_paramgen_curve:secp256k1"), "curve secp256k1")):
            node = SecureNode("SSL", settings={
                "ssl.keystore.location": self.root.issue("odd", key_type=kind).pem})
            self.addCleanup(node.__exit__, None, None, None)
            self.assertIn(f"{text}, with which every handshake fails", node.start_in_vain(code=2))


class HttpPort(Case):
    METRIC = "weir_http_certificate_expiry_timestamp_seconds"

    def test_both_programs_cover_the_chain(self):
        chain = self.store("chain", server=RENEWED, middle=EXPIRED)
        node = SecureNode("PLAINTEXT", settings={"weir.http.tls.cert": chain,
                                                 "weir.http.tls.key": self.server.key})
        pipeline = Pipeline("")
        pipeline.write("", f'http_tls = {{ cert = "{chain}", key = "{self.server.key}" }}\n')
        with node, pipeline:
            self.assertEqual(node.page("/health")[0], 503)
            self.assertIn('"unhealthy"', pipeline.page("/health"))
            self.store("chain", server=RENEWED, middle=ENDING)
            for each, port in ((node, node.metrics_port), (pipeline, pipeline.http_port)):
                wait_for(lambda at=each: "CN=middle in the chain of the HTTP port expires"
                         in at.log(), 60, "a warning without any request")
                curl = ("curl", "-sf", "--noproxy", "*", "--cacert", self.root.cert)
                self.assertIn(b"CN=middle", run(*curl, f"https://127.0.0.1:{port}/health"))
                page = run(*curl, f"https://127.0.0.1:{port}/metrics").decode()
                self.assertEqual(days_left(page, self.METRIC),
                                 {("own", "server"): 4000, ("issuer", "middle"): 2})


class PrivateProvider(Case):
    def setUp(self):
        self.signer = Signer(str(self.directory), "first")
        keys = jwks(self.signer).encode()

        class Provider(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response_only(200)
                self.send_header("Content-Length", str(len(keys)))
                self.end_headers()
                self.wfile.write(keys)

        provider = self.enterContext(http.server.HTTPServer(("127.0.0.1", free_port()), Provider))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.server.cert, self.server.key)
        provider.socket = context.wrap_socket(provider.socket, server_side=True)
        threading.Thread(target=provider.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(provider.shutdown)
        self.url = f"https://127.0.0.1:{provider.server_port}/keys"

    def trusting(self, options):
        settings = token_settings(self.url) | {"sasl.oauthbearer.jwks.endpoint.refresh.ms": 1}
        entry = "listener.name.client.oauthbearer.sasl.jaas.config"
        settings[entry] = settings[entry].replace(";", f" {options};")
        return SecureNode("SASL_PLAINTEXT", settings=settings, environment={"no_proxy": "*"})

    def accepts(self, port):
        return SaslClient(port).bearer(self.signer.token())["error_code"] == 0

    def test_the_jaas_entry_names_the_trust_store(self):
        path = str(self.directory / "provider.p12")

        def export(authority):
            run("openssl", "pkcs12", "-export", "-nokeys", "-in", authority.cert, "-out", path,
                "-passout", f"pass:{PASSWORD}")

        export(self.other)
        with self.trusting(f'ssl.truststore.location="{path}" ssl.truststore.type="PKCS12" '
                           f'ssl.truststore.password="{PASSWORD}" ssl.protocol="TLS"') as node:
            await_health(node, 503, "listener CLIENT accepts no token")
            self.assertIn("ssl.protocol has no effect", node.log())
            export(self.root)
            await_health(node, 200, "ok")
            self.assertTrue(self.accepts(node.port))
            self.assertIn('use="jwks",role="trusted",subject="CN=root"', node.page("/metrics")[1])
            node.stop()
            os.remove(path)
            self.assertIn(f"cannot read {path}", node.start_in_vain(code=2))

    def test_toml_names_the_authorities(self):
        pipeline = Pipeline(f'''users = {{ admin = "admin-secret" }}
jwks_ca = "{self.middle.cert}"
"sasl.enabled.mechanisms" = "PLAIN,OAUTHBEARER"
"sasl.oauthbearer.jwks.endpoint.url" = "{self.url}"
"sasl.oauthbearer.expected.audience" = "{AUDIENCE}"
''', no_proxy="*")
        with pipeline:
            self.assertTrue(self.accepts(pipeline.port))


if __name__ == "__main__":
    unittest.main()
