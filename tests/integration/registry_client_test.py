"""Goal: components use an external registry with each kind of login, wait while it fails, and send
the login of [registry] nowhere else. Method: a scripted server in front of an embedded registry.
Arguments select scenarios."""
import contextlib
import glob
import json

from certificates import Authority, run
from connector_data import await_equal, produce
from http_stub import Reply, Stub
from node import free_port, read_text, write_text
from pipeline_process import weir
from reading import read_to_end
from schema_registry import RegistryWorker, framed, record_of
from security_http_test import expect
from workers import Worker, basic_login, run_scenarios

SECRET = "registry-secret-1"
SINK = """
[sink.out]
type = "file"
from = ["rows"]
converter = "avro"
path = "{directory}/{partition}-{offset}.jsonl"
roll.every = "50ms"
dlq = "bad"
"""
LINES = """
[source.lines]
type = "file"
paths = ["{directory}/*.txt"]
topic = "lines"
converter = "avro"
"""


def rows_of(worker):
    return [json.loads(line) for path in sorted(glob.glob(f"{worker.files}/*.jsonl"))
            for line in read_text(path).splitlines()]


class Front(Stub):
    """Serves `registry` below /api to clients with `login`, unless `fault` is a reply."""

    def __init__(self, registry, login, **options):
        super().__init__(self.reply, **options)
        self.registry, self.login, self.fault = registry, login, None

    def reply(self, request):
        if request["path"] == "/token":
            return Reply(200, {"access_token": SECRET, "token_type": "Bearer"})
        given = request["headers"].get("authorization")
        if given != self.login:
            return Reply(401, {"error_code": 401, "message": f"{given} is wrong"})
        if self.fault:
            return self.fault
        assert request["path"].startswith("/api/s"), request
        return Reply(*self.registry.call(request["method"], request["path"].removeprefix("/api"),
                                         request["body"] or None)[:2])

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.stop()


def read_references(registry, worker):
    """Also used with Karapace. An unknown id is a bad record."""
    registry.register("inner row", record_of("a"))
    outer = {"type": "record", "name": "outer", "fields": [{"name": "r", "type": "row"}]}
    made = registry.register("rows-value", outer,
                             references=[{"name": "row", "subject": "inner row", "version": 1}])
    unknown = [framed(each, b"") for each in (*range(1000, 1040), 0, -1)]
    produce(worker.address, {"rows": [*unknown, *[framed(made, b"\x02")] * 100]})
    return [{"r": {"a": 1}}] * 100


def faults():
    login = basic_login(f"weir:{SECRET}")
    with RegistryWorker() as host, Front(host.registry, "other") as front, Worker(
            f'{SINK}[registry]\nurl = ["http://127.0.0.1:{free_port()}", "{front.url}/api/"]\n'
            f'auth = {{ type = "basic", user = "weir", password = "{SECRET}" }}') as worker:
        expected = read_references(host.registry, worker)
        worker.await_problem("status 401 (Basic **** is wrong); check registry.auth")
        # A proxy's 404 does not mean that the id is unknown.
        front.fault, front.login = Reply(404, b"<html>"), login
        worker.await_problem("check that this is the URL of a schema registry")
        assert worker.metric("kafka_connect_task_error_total_record_errors") == 0
        front.fault = None
        await_equal(lambda: rows_of(worker), expected)
        assert sum(each["path"] == "/api/schemas/ids/2" for each in front.requests) < len(expected)
        assert worker.rest.get("/registry/schemas/ids/1") == host.registry.get("/schemas/ids/1")
        assert worker.rest.call("GET", "/registry/schemas/ids/9").body["error_code"] == 40403
        assert worker.rest.call("GET", "/registry/schemas/ids/..").status == 404
        assert not any(".." in each["path"] for each in front.requests)
        assert host.registry.call("GET", "/schemas/ids/2?format=resolved").status == 422
        shown = worker.log() + worker.page("/export")
        assert SECRET not in shown and login not in shown


def logins():
    with contextlib.ExitStack() as stack:
        host = stack.enter_context(RegistryWorker())
        authority = Authority(host.directory)
        own = authority.issue("server")
        front = stack.enter_context(Front(host.registry, f"Bearer {SECRET}",
                                          tls=(own.cert, own.key), clients=authority.cert))
        other = stack.enter_context(Front(host.registry, None))
        tls = f'tls = {{ ca = "{authority.cert}", cert = "{own.cert}", key = "{own.key}" }}\n'
        bearer = f'auth = {{ type = "bearer", token = "{SECRET}" }}\n'
        oauth = (f'auth = {{ type = "oauth2", token_url = "{front.url}/token", client_id = "a", '
                 'client_secret = "b-secret" }\n')
        source = ('[source.a]\ntype = "generator"\ntopic = "t"\nconverter = "avro"\n'
                  '"value.converter.schema.registry.url" = "%s/api"\n')
        locked = host.path("locked.key")
        run("openssl", "pkey", "-in", own.key, "-aes128", "-passout", "pass:test", "-out", locked)
        for lines, code, text in ((bearer, 2, "check registry.tls"), (tls, 2, "status 401"),
                                  (tls.replace(own.key, locked), 2, "the key is encrypted"),
                                  (tls + oauth, 0, "ok"),
                                  (tls + bearer + source % front.url, 0, "ok"),
                                  (tls + bearer + source % other.url, 0, "ok")):
            write_text(host.path("client.toml"), f'[broker]\nlisten = "{host.address}"\n'
                       f'[registry]\nurl = "{front.url}/api"\n{lines}')
            expect(weir("check", host.path("client.toml"), "--connect"), code, text)
        assert len(other.requests) == 1


def hanging_server():
    """Such a server delays neither the next URL nor the end of the worker for long."""
    with RegistryWorker() as host, Front(host.registry, None) as first, \
            Front(host.registry, None) as second, \
            Worker(f'{SINK}[registry]\nurl = ["{first.url}/api", "{second.url}/api"]') as worker:
        first.fault = Reply(action="hang")
        await_equal(lambda: rows_of(worker), read_references(host.registry, worker))
        second.fault = first.fault
        produce(worker.address, {"rows": [framed(99, b"")]})
        worker.await_problem("cannot reach the schema registry")
        worker.stop()
        assert "all components have stopped" in worker.log()


def replaced_registry():
    with RegistryWorker() as first, RegistryWorker() as second, \
            Front(first.registry, None) as front, \
            Worker(f'{SINK}{LINES}[registry]\nurl = "{front.url}/api"') as worker:
        row = {"rows": [framed(first.registry.register("rows-value", record_of("a")), b"\x02")]}
        produce(worker.address, row)
        write_text(f"{worker.files}/a.txt", "first\n")
        await_equal(lambda: rows_of(worker), [{"a": 1}])
        await_equal(lambda: worker.metric("kafka_connect_source_task_source_record_write_total"), 1)

        front.registry = second.registry
        for lost in 1, 2:
            worker.await_log(f"has lost id {lost}")
        produce(worker.address, row)
        await_equal(lambda: rows_of(worker), [{"a": 1}] * 2)
        # The source registers again, and gets the id of the rows.
        write_text(f"{worker.files}/b.txt", "second\n")
        worker.rest.await_trace("lines", "no longer has the same schema for id 1")
        produce(worker.address, row)
        worker.rest.await_trace("out", "no longer has the same schema for id 1")

        front.registry = first.registry
        await_equal(lambda: rows_of(worker), [{"a": 1}] * 3)
        await_equal(lambda: [each.value() for each in read_to_end(worker.address, "lines", 1)],
                    [framed(2, b"\x0afirst"), framed(2, b"\x0csecond")])


if __name__ == "__main__":
    run_scenarios([faults, logins], [hanging_server, replaced_registry])
