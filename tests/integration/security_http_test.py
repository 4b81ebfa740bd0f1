"""Goal: the HTTP port of `weir run` and `weir broker` serves TLS, logins and guards as documented,
and the verbs reach it. Method: real processes on loopback, with Python's HTTP client. Callers on
other machines are covered by unit/connect/http/access_test.cpp. An argument selects a scenario."""
import contextlib
import http.client
import json
import os
import socket
import subprocess
import sys
import tempfile

from certificates import Authority
from node import WEIR, Node, free_port, hanging, wait_for, write_text
from pipeline_process import Pipeline, weir
from workers import basic_login

SOURCE = '[source.lines]\ntype = "file"\ntopic = "t"\npaths = ["{directory}/*.txt"]\n'
SNAPSHOT = "/connectors/missing/snapshot"  # 404 shows that the guard has let the request pass
PAUSE = "/connectors/lines/pause"
ADMIN, GUEST = "admin:first:sécret", "guest:second-secret"
USERS = 'http_users = { admin = "${env:FIRST}" }\nhttp_viewers = { guest = "${env:SECOND}" }\n'
VARIABLES = {"FIRST": "first:sécret", "SECOND": "second-secret"}
ONCE = ("top", "--once", "--interval", "100ms")


class Port:
    def __init__(self, number, authority=None):
        self.number = number
        self.context = authority and authority.client_context()

    def connect(self):
        plain = socket.create_connection(("127.0.0.1", self.number), timeout=60)
        if not self.context:
            return plain
        return self.context.wrap_socket(plain, server_hostname="localhost",
                                        suppress_ragged_eofs=False)

    def ask(self, method, path, login=None, body="{}", **headers):
        headers["Content-Type"] = "application/json"
        if login:
            headers["Authorization"] = basic_login(login)
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.number)) as client:
            client.sock = self.connect()
            client.request(method, path, None if method == "GET" else body, headers)
            page = client.getresponse()
            assert (page.status == 401) == ("Basic" in page.getheader("WWW-Authenticate", ""))
            return page.status, page.read().decode()

    def status(self, *arguments, **options):
        return self.ask(*arguments, **options)[0]

    def serial_number(self):
        with self.connect() as secured:
            return secured.getpeercert()["serialNumber"]


def expect(done, code, text=""):
    assert done.returncode == code and text in done.stdout + done.stderr, done


def secured_pipeline(identity, body=SOURCE):
    pipeline = Pipeline("", **VARIABLES)
    tls = f'http_tls = {{ cert = "{identity.cert}", key = "{identity.key}" }}\n'
    pipeline.write(body, tls + USERS)
    return pipeline


def check_secured(process, port, authority):
    """What both servers do alike."""
    assert port.status("GET", "/metrics") == port.status("GET", "/missing") == 401
    wrong = port.ask("GET", "/metrics", "admin:second-secret")
    assert wrong[0] == 401 and wrong == port.ask("GET", "/metrics", "typed-secret:x")
    assert "weir_" in port.ask("GET", "/metrics", GUEST)[1]
    assert port.status("GET", "/health") == port.status("GET", "/ready") == 200
    assert Port(port.number).status("GET", "/metrics", ADMIN) == 400
    subprocess.run([os.path.join(os.path.dirname(__file__), "../../packaging/container/health.sh")],
                   env={**os.environ, "WEIR_HEALTH_PORT": str(port.number)}, check=True,
                   capture_output=True, timeout=60)
    with Port(port.number).connect() as plain:
        plain.sendall(b"\x16\x03\x01\x00\x05\x01\x00\x00\x01x")
        assert b"HTTP" not in plain.makefile("rb").read()
    at = (*ONCE, "--http", f"https://localhost:{port.number}/")
    expect(weir(*at, "--ca", authority.cert, "--user", "guest",
                WEIR_HTTP_PASSWORD="second-secret"), 0)
    expect(weir(*at, "--ca", authority.cert), 1, "--user")
    expect(weir(*ONCE, "--http", f"127.0.0.1:{port.number}"), 1, "needs TLS")
    log = process.log()
    assert "wrong password for admin" in log and "no such user" in log and "cret" not in log, log


def login(authority):
    identity = authority.issue("run", names="DNS:localhost")
    with secured_pipeline(identity) as pipeline:
        port = Port(pipeline.http_port, authority)
        check_secured(pipeline, port, authority)
        assert [port.status("PUT", PAUSE, each) for each in (None, GUEST, ADMIN)] == [401, 403, 202]
        assert f"HTTP user admin: PUT {PAUSE}: 202" in pipeline.log()
        assert port.status("GET", "/export", GUEST) == 403
        assert port.status("PUT", PAUSE, ADMIN, Origin="https://other.test") == 403
        assert port.status("POST", SNAPSHOT, GUEST) == 403
        assert port.status("POST", SNAPSHOT, ADMIN, " " * 1_000_000, Host="other.test") == 404
        assert json.loads(port.ask("GET", "/health")[1])["status"] == "healthy"
        with port.connect() as secured:
            request = b"GET /ready HTTP/1.1\r\nHost: a\r\n"
            secured.sendall((request + b"\r\n") * 199 + request + b"Connection: close\r\n\r\n")
            assert secured.makefile("rb").read().count(b"200 OK") == 200
        check_verbs(pipeline, authority)

        before = port.serial_number()
        with hanging(identity.key):
            wait_for(lambda: "does not respond" in str(port.ask("GET", "/health", ADMIN)[1]), 60,
                     "/health names the hung key")
        authority.issue("run", days=3)
        wait_for(lambda: port.serial_number() != before, 60, "the next certificate")
        wait_for(lambda: "the certificate of the HTTP port expires in" in pipeline.log(), 60,
                 "the log warns of the new certificate's end")
        pipeline.write(SOURCE)
        assert "node.http_viewers.guest needs a restart" in pipeline.reload()
        with Port(port.number).connect() as stalled:
            stalled.sendall(b"\x16\x03")
            assert port.status("GET", "/connectors") == 401
            pipeline.stop()


def check_verbs(pipeline, authority):
    expect(weir(*ONCE, "--file", pipeline.file, SECOND="second-secret"), 0, "lines")
    expect(weir(*ONCE, "--file", pipeline.file), 2, "FIRST")
    snapshot = ("snapshot", "missing", "t", "--file", pipeline.file)
    expect(weir(*snapshot, **VARIABLES), 2, "Unknown connector")
    expect(weir(*snapshot, "--user", "guest", **VARIABLES), 1, "may only look")
    # --file trusts one certificate, not the others of its authority; --ca checks the name.
    address = f"127.0.0.1:{pipeline.http_port}"
    other = pipeline.path("other.toml")
    write_text(other, f'[node]\nhttp = "{address}"\n'
                      f'http_tls.cert = "{authority.issue("other").cert}"\n')
    expect(weir(*ONCE, "--file", other), 1, "TLS handshake")
    expect(weir(*ONCE, "--http", address, "--ca", authority.cert), 1, "TLS handshake")


def broker(authority):
    with Node(weir_http_tls_cert=authority.issue("broker").pem, weir_http_users_admin="x-secret",
              environment={"KAFKA_WEIR_HTTP_VIEWERS_GUEST": "second-secret"}) as node:
        check_secured(node, Port(node.metrics_port, authority), authority)
        described = weir("tool", "kafka-configs", "--bootstrap-server", node.address, "--describe",
                         "--broker", "1", "--all")
        assert described.returncode == 0 and "-secret" not in described.stdout, described
        node.stop()


def startup(authority):
    """The pages of a node that waits for a second voter are secured too."""
    voters = f'voters = ["1@127.0.0.1:{free_port()}", "2@127.0.0.1:{free_port()}"]\n'
    pipeline = secured_pipeline(authority.issue("waits"), voters + 'cluster_id = "waits"\n')
    port = Port(pipeline.http_port, authority)

    def health():
        with contextlib.suppress(ConnectionRefusedError):
            return pipeline.alive() and port.ask("GET", "/health")

    with open(pipeline.log_path, "wb") as log, contextlib.ExitStack() as cleanup:
        cleanup.push(pipeline)
        pipeline.process = subprocess.Popen([WEIR, "run", pipeline.file], stderr=log,
                                            env=pipeline.environment)
        assert wait_for(health, 60, "the pages") == (503, "unavailable\n")
        assert port.ask("GET", "/health", GUEST)[1] != "unavailable\n"
        assert port.status("GET", "/metrics") == 401


def guards(_):
    pipeline = Pipeline("")
    pipeline.write(SOURCE, 'http_hosts = ["sink.test"]\n')
    with pipeline:
        port = Port(pipeline.http_port)
        for method in ("GET", "POST"):
            assert port.status(method, SNAPSHOT) == 404
            assert port.status(method, SNAPSHOT, Host="sink.test:1") == 404
            for path in (SNAPSHOT, SNAPSHOT + "/", SNAPSHOT.replace("snap", "%73nap")):
                assert port.status(method, path, Host="other.test") == 403
        assert port.status("PUT", PAUSE, Host="other.test") == 202
        assert port.status("GET", "/connectors", Host="other.test") == 200
        assert "(Host other.test)" in pipeline.log() and "node.http_hosts" in pipeline.log()


def mistakes(authority):
    path = authority.directory / "weir.toml"
    for line, text in (
            ('http_users = { a = "" }', "node.http_users.a: the password is empty"),
            ("http_users = {}", "would leave the HTTP port open"),
            ('http_users = "a:secret"', "must be a table"),
            ('http_users = { "a:b" = "secret" }', "colon"),
            ('http_users.a = "secret"\nhttp_viewers.a = "secret"', "both a user and a viewer"),
            ('http_user.a = "secret"', "unknown key"),
            ('http_tls.cert = ""', "needs the file of a certificate"),
            ('http_tls.key = "key.pem"', "needs the file of a certificate"),
            ('http_tls.cert = "missing.pem"', "missing.pem"),
            ('http_hosts = ["sink.test:80"]', "without a port")):
        write_text(path, f"[node]\n{line}\n")
        done = weir("check", path)
        expect(done, 2, text)
        assert "secret" not in done.stdout, done


def main():
    with tempfile.TemporaryDirectory() as directory:
        authority = Authority(directory)
        for each in (mistakes, guards, login, broker, startup):
            if sys.argv[1:] in ([], [each.__name__]):
                each(authority)
                print(each.__name__, flush=True)


if __name__ == "__main__":
    main()
