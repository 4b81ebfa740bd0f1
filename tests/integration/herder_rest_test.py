"""Goal: the REST API answers as Kafka Connect 4.3.1 does and as its OpenAPI document says; bad
bodies and slow validations disturb nothing. Method: a worker as a process, and Connect's recorded
answers. With --full, Connect must match the recording too; WEIR_RECORD=1 then writes it anew."""
import concurrent.futures
import contextlib
import itertools
import os
import re
import socket
import time

from node import read_text, wait_for, write_text
from openapi_check import OpenApi
from pipeline_process import weir
from rest_recording import Recorder, compare, expected_of_weir, read_recording, write_recording
from tier import FULL, check_speed
from workers import SECONDS, Worker, Workers, connector_path, kafka_connect, run_scenarios

HERE = os.path.dirname(os.path.abspath(__file__))
SINK = {"connector.class": "blackhole", "topics": "t"}
FILE_SINK = '[sink.kept]\ntype = "blackhole"\nfrom = ["t"]\n'


def use_console_routes(worker, document):
    def call(method, path, body=None):
        answer = worker.rest.call(method, path, body)
        document.check(method, path, answer)
        return answer

    weir("tool", "kafka-topics", "--bootstrap-server", worker.address, "--create",
         "--if-not-exists", "--topic", "t").check_returncode()
    for path in ("/session", "/pipeline", "/pipeline/components/own", "/topics", "/topics/t",
                 "/groups", "/groups/connect-own", "/cluster/nodes"):
        wait_for(lambda path=path: call("GET", path).status == 200, SECONDS, path)
    topic = {"topic": "t"}
    for kind, body in (("sql", {"query": "SELECT 1 FROM t", "format": "csv"}), ("records", topic),
                       ("record", {**topic, "partition": 0, "offset": 0}),
                       ("dead-letter-topics", {}), ("dead-letters", topic),
                       ("replay", {**topic, "dry_run": True}), ("trace", {**topic, "key": "1"})):
        job = "/jobs/" + call("POST", f"/jobs/{kind}", body).body["id"]
        if kind == "sql":
            wait_for(lambda job=job: call("GET", job).body["state"] != "running", SECONDS, job)
            assert call("GET", f"{job}/output").status == 200
        assert call("DELETE", job).status == 204


def answers_as_connect():
    with Worker() as worker:
        document = OpenApi(worker.rest.get("/openapi.json"))
        compare(Recorder(worker.rest, worker.files, document.check).run(), expected_of_weir())
        worker.rest.create("own", SINK)
        for path in ("/ready", "/ready/cluster", "/metrics", "/openapi.json", "/export",
                     "/cluster?expand=status", "/connectors/own/tasks-config"):
            answer = worker.rest.call("GET", path)
            assert answer.status == 200, (path, answer)
            document.check("GET", path, answer)
        for method, body in (("GET", None), ("POST", {})):
            path = "/connectors/own/snapshot"
            document.check(method, path, worker.rest.call(method, path, body))
        for path, body in (("/plan", {"name": "own", "config": None}),
                           ("/connectors/own/reset", None)):
            answer = worker.rest.call("POST", path, body)
            assert answer.status == 200, (path, answer)
            document.check("POST", path, answer)
        for path, status in (("/connectors/own/promote", 409), ("/connectors/own/takeover", 204)):
            answer = worker.rest.call("POST", path)
            assert answer.status == status, (path, answer)
            document.check("POST", path, answer)
        console_routes = set(document.unused)
        use_console_routes(worker, document)
        assert not document.unused, document.unused
    for method, pattern in document.operations:
        is_console = (method, pattern) in console_routes
        name = "CONSOLE_API.md" if is_console else "REST.md"
        path = re.sub(r"{\w+}", "[{}A-Za-z?=]+" if is_console else "[A-Z]+", pattern)
        page = read_text(os.path.join(HERE, "../../docs", name))
        assert re.search(f"`{method} {path}`", page), f"{name} lacks {method} {pattern}"


def check_bad_bodies(rest, operations):
    deep = b'{"a":' * 100_000 + b"1" + b"}" * 100_000
    many = b"{" + b",".join(b'"%d":1' % key for key in range(90_000)) + b"}"
    for (method, pattern), operation in operations.items():
        if "requestBody" not in operation:
            continue
        path = re.sub(r"{\w+}", "kept", pattern)
        for body in (b'{"password": "hunter2', b'{"a": "\xff"}', b"{}{}", b"\0", deep, many):
            began = time.monotonic()
            answer = rest.call(method, path, body)
            check_speed(time.monotonic() - began, 1, f"{method} {path}")
            assert answer.status == 400 and "hunter2" not in str(answer.body), (path, answer)
        assert rest.call(method, path, b"", {"Content-Length": str(2**20 + 1)}).status == 413
    if FULL:
        # Most clients send the whole body before they read. The server gives them a second.
        assert rest.call("POST", "/connectors", b" " * (20 << 20)).status == 413


def check_guards(rest, operations):
    for (method, pattern), operation in operations.items():
        path = re.sub(r"{\w+}", "0", pattern)
        is_guarded = operation["x-access"] in ("change", "records", "contents")
        answer = rest.call(method, path, headers={"Host": "other.test"})
        assert (answer.status == 403) == is_guarded, (method, path, answer)


def check_file_is_read_only(worker):
    for method, path, body, status in (
            ("PUT", "/connectors/kept/config", SINK, 405),
            ("PATCH", "/connectors/kept/config", {}, 405),
            ("DELETE", "/connectors/kept", None, 405),
            ("POST", "/connectors", {"name": "kept", "config": SINK}, 409)):
        answer = worker.rest.call(method, path, body)
        assert answer.status == status and "weir.toml" in answer.body["message"], answer


def check_text_stays_text(worker):
    name = 'a/../"b" {0} %41 é'
    config = {"connector.class": "FileStreamSink", "topics": "t", "file": worker.files + "/out",
              "left\r\nX-Over: 1": "x", "spare": "y"}
    answer = worker.rest.call("POST", "/connectors", {"name": name, "config": config})
    assert answer.status == 201 and "X-Over" not in answer.headers, answer
    warnings = str(answer.headers.get_all("Warning"))
    assert "X-Over" in warnings and "spare" in warnings, warnings
    assert answer.headers["Location"] == f"http://{worker.worker_id}{connector_path(name)}"
    assert worker.rest.get(connector_path(name, "/config")) == {**config, "name": name}


def mistakes():
    with Worker(FILE_SINK) as worker:
        operations = OpenApi(worker.rest.get("/openapi.json")).operations
        check_bad_bodies(worker.rest, operations)
        check_guards(worker.rest, operations)
        check_file_is_read_only(worker)
        check_text_stays_text(worker)
        worker.rest.await_state("kept")
        worker.stop()


def slow_validations():
    """The database accepts connections and never answers."""
    with concurrent.futures.ThreadPoolExecutor(20) as pool, contextlib.ExitStack() as cleanup:
        database = cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))
        database.settimeout(SECONDS)
        worker = cleanup.enter_context(Worker())
        config = {"connector.class": "PostgresConnector", "name": "slow", "topic.prefix": "slow",
                  "database.hostname": "127.0.0.1", "database.port": database.getsockname()[1],
                  "database.user": "u", "database.password": "unused", "database.dbname": "d"}
        path = "/connector-plugins/PostgresConnector/config/validate"
        for _ in range(20):
            pool.submit(worker.rest.call, "PUT", path, config)
        for _ in range(16):
            cleanup.enter_context(database.accept()[0])
        began = time.monotonic()
        worker.rest.get("/health")
        worker.rest.create("quick", SINK)
        worker.rest.ok("PUT", "/connectors/quick/pause")
        worker.rest.await_state("quick", "PAUSED")
        worker.stop()
        check_speed(time.monotonic() - began, 5, "other requests and the stop")


def readiness():
    with Workers(count=1, on="weir") as group:
        worker = group[0]
        wait_for(lambda: worker.rest.call("GET", "/ready").status == 200, SECONDS, "it has joined")
        group.broker.kill()
        wait_for(lambda: worker.rest.call("GET", "/ready").status == 503, SECONDS, "it is cut off")
        assert worker.rest.get("/health")["problems"]
        worker.kill()
        worker.start()
        assert "config topic" in worker.rest.call("GET", "/ready").body


def log_levels():
    with Worker() as worker:
        rest = worker.rest
        assert rest.get("/admin/loggers") == {"root": {"level": "INFO", "last_modified": None}}
        answer = rest.call("PUT", "/admin/loggers/io.debezium", {"level": "DEBUG"})
        assert "no effect" in answer.headers["Warning"] and "no effect" in worker.log()
        rest.ok("PUT", "/admin/loggers/connector.loud", {"level": "DEBUG"})
        for name in ("quiet", "loud"):
            path = os.path.join(worker.files, name)
            write_text(path, "one\n")
            rest.create(name, {"connector.class": "FileStreamSource", "topic": name, "file": path})
            wait_for(lambda name=name: rest.get(f"/connectors/{name}/offsets")["offsets"], SECONDS,
                     "the file is read")
        assert re.search(" D .*loud", worker.log()) and not re.search(" D .*quiet", worker.log())


class InTurn:
    """Sends each change to the next worker. Reads go to the first, since a task's state reaches
    the workers at different times. So do log levels, which belong to one worker."""

    def __init__(self, group):
        self.first, self.turns = group[0], itertools.cycle(group.members)

    def call(self, method, path, *more):
        is_fixed = method == "GET" or "/admin/" in path or "/restart?" in path
        return (self.first if is_fixed else next(self.turns)).rest.call(method, path, *more)


def group_answers_as_connect():
    for cluster in ("embedded", "weir"):
        with Workers(on=cluster, session_ms=10_000) as group:
            group.await_joined()
            compare(Recorder(InTurn(group), group.files).run(), expected_of_weir())
            # Only this level was set with scope=cluster.
            other = Recorder(group[1].rest, group.files)
            other.until("/admin/loggers/connector.in", lambda page: page["level"] == "ERROR")
            assert other.rest.get("/admin/loggers/root")["level"] == "INFO"


def connect_matches_recording():
    with kafka_connect() as (rest, _, directory):
        found = Recorder(rest, directory).run()
    if os.environ.get("WEIR_RECORD") == "1":
        write_recording(found)
    compare(found, read_recording())


run_scenarios([answers_as_connect, mistakes, slow_validations, log_levels],
              [readiness, group_answers_as_connect, connect_matches_recording])
