"""Goal: a connector created by REST reaches no key, trust store or password file, and no page shows
a value that its option's type calls secret. Method: one worker for each scenario, whose credentials
lie inside rest_paths. Every file and server belongs to the test."""
import base64
import os
import shutil
import tempfile

from certificates import Authority
from connector_data import await_lines
from herder_guards_test import SECRET, closed_port, errors_of, reader, refused, writer
from http_stub import Reply, Stub
from node import free_port, read_text, wait_for, write_text
from pipeline_process import weir
from workers import SECONDS, Worker, run_scenarios

OWN = "Weir's own files"
PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"


def mount_secret(directory, version, identity):
    """Writes a version of a secret as Kubernetes does, before it moves the link ..data."""
    os.makedirs(f"{directory}/{version}")
    shutil.copy(identity.cert, f"{directory}/{version}/tls.crt")
    shutil.copy(identity.key, f"{directory}/{version}/tls.key")


def move_link(directory, version):
    os.symlink(version, f"{directory}/..next")
    os.replace(f"{directory}/..next", f"{directory}/..data")


def credentials_are_out_of_reach():
    with tempfile.TemporaryDirectory() as files, closed_port() as address:
        authority, tls = Authority(f"{files}/ca"), f"{files}/tls"
        client = authority.issue("client")
        mount_secret(tls, "..first", authority.issue("node"))
        move_link(tls, "..first")
        for name in ("tls.crt", "tls.key"):
            os.symlink(f"..data/{name}", f"{tls}/{name}")
        write_text(f"{files}/jaas", f'KafkaServer {{ {PLAIN} user_a="{SECRET}"; }};')
        write_text(f"{files}/token", SECRET)
        host, port = address.split(":")
        body = f"""
            [sink.hook]
            type = "http"
            from = ["none"]
            url = "https://{address}/"
            tls = {{ cert = "{client.cert}", key = "{client.key}" }}
            auth = {{ type = "bearer", token = "${{file:{files}/token}}" }}
            [sink.db]
            type = "postgres"
            from = ["none"]
            dsn = "host={host} port={port} dbname=a passfile={files}/passwords"
            """
        settings = (f'tls = {{ cert = "{tls}/tls.crt", key = "{tls}/tls.key", '
                    f'ca = "{authority.cert}" }}\n')
        worker = Worker(body, settings=settings, files=files, HOME=files,
                        KAFKA_LISTENERS=f"SASL_SSL://127.0.0.1:{free_port()}",
                        KAFKA_SASL_ENABLED_MECHANISMS="PLAIN",
                        KAFKA_OPTS=f"-Djava.security.auth.login.config={files}/jaas")
        with worker:
            os.link(f"{tls}/..first/tls.key", f"{files}/linked")
            for path in (f"{tls}/tls.key", authority.cert, client.key, client.cert,
                         *(f"{files}/{each}" for each in
                           ("linked", "jaas", "token", "passwords", ".pgpass"))):
                refused(worker, reader(path), "paths", OWN)
                refused(worker, writer(path), "path", OWN)
            hook = {"connector.class": "http", "topics": "a", "url": f"https://{address}/"}
            refused(worker, {**hook, "prefix": f"${{file:{files}/token}}"}, "prefix", OWN)
            refused(worker, {**hook, "tls.cert": client.cert, "tls.key": client.key},
                    "tls.key", OWN)
            assert "tls.ca" not in errors_of(worker, {**hook, "tls.ca": authority.cert})

            worker.rest.create("in", reader(f"{tls}/..second/*", rescan="100ms"))
            worker.rest.create("out", writer(f"{files}/out"))
            mount_secret(tls, "..second", authority.issue("node"))
            worker.rest.await_trace("in", OWN)
            move_link(tls, "..second")
            write_text(f"{tls}/..second/other", "allowed\n")
            await_lines(f"{files}/out", ["allowed"])
            for version in ("..first", "..second"):
                refused(worker, reader(f"{tls}/{version}/tls.key"), "paths", OWN)

            assert "reload: done" in worker.reload_with("")
            refused(worker, reader(f"{tls}/tls.key"), "paths", OWN)
            assert not errors_of(worker, reader(client.key))


def a_file_that_becomes_a_store_is_out_of_reach():
    with tempfile.TemporaryDirectory() as files:
        authority, port = Authority(files), free_port()
        first, second = authority.issue("first", "/CN=node"), authority.issue("second", "/CN=node")
        shutil.copy(authority.cert, f"{files}/next")
        os.symlink(authority.cert, f"{files}/trusted")
        worker = Worker(files=files, KAFKA_SSL_KEYSTORE_TYPE="PEM",
                        KAFKA_SSL_KEYSTORE_LOCATION=first.pem, KAFKA_SSL_TRUSTSTORE_TYPE="PEM",
                        KAFKA_SSL_TRUSTSTORE_LOCATION=f"{files}/trusted")
        worker.environment["KAFKA_LISTENERS"] = (
            f"PLAINTEXT://{worker.address},SSL://127.0.0.1:{port}")
        with worker:
            assert not errors_of(worker, reader(second.pem))
            done = weir("tool", "kafka-configs.sh", "--bootstrap-server", worker.address, "--alter",
                        "--broker", "1", "--add-config",
                        f"listener.name.ssl.ssl.keystore.location={second.pem},"
                        f"listener.name.ssl.ssl.truststore.location={files}/trusted")
            assert done.returncode == 0, done
            refused(worker, reader(second.pem), "paths", OWN)

            # An earlier release stored the setting without a link.
            worker.stop()
            shutil.rmtree(worker.path("data/stores"))
            worker.start()
            refused(worker, reader(second.pem), "paths", OWN)
            with closed_port() as address:
                errors = errors_of(worker, {"connector.class": "http", "topics": "t",
                                            "url": f"https://{address}/",
                                            "tls.ca": f"{files}/trusted"})
            assert list(errors) == ["url"] and "Connection refused" in errors["url"], errors

            write_text(f"{files}/a.log", "before\n")
            worker.rest.create("in", reader(f"{files}/*.log", rescan="100ms"))
            worker.rest.create("out", writer(f"{files}/next"))
            wait_for(lambda: "before" in read_text(f"{files}/next"), SECONDS, "the sink writes")
            os.symlink("next", f"{files}/link")
            os.replace(f"{files}/link", f"{files}/trusted")
            write_text(f"{files}/b.log", "after\n")
            worker.rest.await_trace("out", OWN)
            assert "after" not in read_text(f"{files}/next")


def values_are_hidden_by_type():
    with closed_port() as address:
        body = f"""
            [sink.search]
            type = "elasticsearch"
            from = ["none"]
            hosts = ["elastic:{SECRET}@{address}"]
            headers = {{ X-Team = "{SECRET}a", X-Source = "weir" }}
            auth = {{ type = "basic", user = "a", password = "host=${{env:A:-{SECRET}b}}" }}
            [source.scrape]
            type = "prometheus"
            topic = "samples"
            targets = ["{address}/metrics?hmac={SECRET}c"]
            """
        with Worker(body, A="set") as worker:
            config = {"connector.class": "io.confluent.connect.elasticsearch."
                                         "ElasticsearchSinkConnector",
                      "topics": "none", "connection.url": f"me:{SECRET}d@{address}",
                      "connection.pasword": f"{SECRET}e",
                      "audit.producer.sasl.jaas.config":
                          f'{PLAIN} password="a" user_b="{SECRET}f";'}
            shown = worker.rest.create("copy", config)["config"]
            assert shown["connection.url"] == f"me:****@{address}", shown
            worker.rest.ok("PUT", "/connectors/copy/config", shown)
            shown = worker.rest.get("/connectors/search/config")
            assert shown["hosts"] == f'["elastic:****@{address}"]', shown
            assert "X-Source = weir" in shown["headers"], shown
            pages = [worker.page(each) for each in ("/connectors?expand=info&expand=status",
                                                    "/export", "/health", "/metrics")]
            for each in (*pages, worker.log()):
                assert SECRET not in each, each
            refused(worker, {**config, "connection.password": "${db.password}"},
                    "connection.password", "no supported provider")


def check_rejects_references_without_quoting_them():
    with tempfile.TemporaryDirectory() as directory:
        for line in ('auth.password = "a${hidden}"', 'headers.X-Team = "Pw-4711${HIDDEN}"',
                     'hosts = ["me:a${hidden:b}@localhost"]'):
            write_text(f"{directory}/a.toml", '[broker]\n[sink.a]\ntype = "http"\nfrom = ["a"]\n'
                                              f'url = "http://localhost/"\n{line}\n')
            done = weir("check", f"{directory}/a.toml")
            text = done.stdout + done.stderr
            assert done.returncode == 2 and "no supported provider" in text, done
            assert "hidden" not in text.lower(), done


def a_token_endpoint_repeats_the_login():
    endpoint = Stub(lambda request: Reply(401, {"headers": dict(request["headers"])}))
    endpoint.start()
    try:
        with Worker() as worker:
            write_text(f"{worker.files}/a", "line\n")
            worker.rest.create("in", reader(f"{worker.files}/a"))
            worker.rest.create("hook", {
                "connector.class": "http", "topics": "lines", "url": endpoint.url,
                "auth.type": "oauth2", "auth.token_url": endpoint.url, "auth.client_id": "id",
                "auth.client_secret": SECRET})
            worker.rest.await_trace("hook", "Basic ****")
            assert base64.b64encode(f"id:{SECRET}".encode()).decode() not in worker.log()
    finally:
        endpoint.stop()


if __name__ == "__main__":
    run_scenarios([credentials_are_out_of_reach, a_file_that_becomes_a_store_is_out_of_reach,
                   values_are_hidden_by_type, check_rejects_references_without_quoting_them,
                   a_token_endpoint_repeats_the_login], [])
