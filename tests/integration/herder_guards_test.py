"""Goal: a connector created by REST stays within rest_paths and rest_env, shows no secret, fits the
other components, and can be exported. Method: one worker for each scenario. Every file, socket and
server that a refused configuration names belongs to the test."""
import contextlib
import json
import os
import re
import socket

from connector_data import await_lines
from node import wait_for, write_text
from pipeline_process import weir
from postgres_server import PASSWORD, Postgres, needs_postgres
from schema_registry import RegistryWorker
from workers import (SECONDS, Worker, Workers, basic_login, connector_path, errors_by_key,
                     run_scenarios)

SECRET = "tangerine-42"


def reader(path, topic="lines", **more):
    return {"connector.class": "file", "paths": json.dumps([path]), "topic": topic, **more}


def writer(path, topics="lines", **more):
    return {"connector.class": "file", "path": path, "topics": topics, "format": "raw", **more}


def sql(query, to):
    return {"connector.class": "sql", "sql": query, "to": to}


def errors_of(worker, config):
    answer = worker.rest.validate({"name": "x", **config})
    assert SECRET not in str(answer), answer
    return errors_by_key(answer)


def refused(worker, config, key, reason):
    """Both a validation and a creation must give the reason."""
    errors = errors_of(worker, config)
    assert reason in errors.get(key, ""), (config, errors)
    answer = worker.rest.call("PUT", "/connectors/x/config", config)
    assert answer.status == 400 and reason in answer.body["message"], (config, answer.body)
    assert SECRET not in str(answer.body), answer.body


@contextlib.contextmanager
def closed_port():
    """An address that refuses connections, and that no other program can take."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{held.getsockname()[1]}"


def names_outside_the_limits():
    worker = Worker(node='rest_env = ["APP_*"]', APP_VALUE=SECRET, OTHER=SECRET)
    with closed_port() as address, worker:
        files, outside = worker.files, worker.path("outside")
        write_text(outside, f"key={SECRET}\n")
        write_text(f"{files}/a.properties", f"key={SECRET}\ntopic=lines\n")
        os.symlink(outside, f"{files}/link")
        os.symlink(worker.path("missing"), f"{files}/dangling")
        for path in (outside, f"{files}2/a", f"{files}/../outside", f"{files}/link",
                     f"{files}/dangling"):
            refused(worker, reader(path), "paths", "rest_paths")
            refused(worker, {"connector.class": "FileStreamSink", "topics": "a", "file": path},
                    "file", "rest_paths")
        for path in (files + "*/a", files + "/*/../../outside", files + "/{a,..}/outside"):
            refused(worker, reader(path), "paths", "rest_paths")
        refused(worker, writer(files + "{key}/a"), "path", "rest_paths")
        hook = {"connector.class": "http", "topics": "a", "url": f"https://{address}/"}
        refused(worker, {**hook, "tls.ca": outside}, "tls.ca", "rest_paths")
        refused(worker, {**hook, "url": f"file://{outside}"}, "url", "http")
        refused(worker, {**hook, "auth.token": "${" + SECRET + ":a}"}, "auth.token", "provider")
        for text, reason in (("a" * 300_000, "too long"), ("token=a " * 501, "500 secrets"),
                             ("${env:APP_VALUE}" * 101, "100 references")):
            refused(worker, {**hook, "prefix": text}, "prefix", reason)
        refused(worker, sql("${file:outside}", "b"), "sql", "rest_paths")
        for value, reason in (("${env:OTHER}", 'add "OTHER" to [node] rest_env'),
                              ("${env:OTHER:-a}", "rest_env"), ("${env:APP_NONE}", "is not set"),
                              ("${file:outside:key}", "rest_paths"),
                              ("${file:files/link}", "rest_paths"),
                              ("${file:files/a.properties:none}", "no such key"),
                              ("__weir-configs", "internal topic")):
            refused(worker, reader(f"{files}/a", value), "topic", reason)
        for value in ("${env:APP_VALUE}", "${file:files/a.properties:key}"):
            refused(worker, reader(worker.path(value)), "paths", "/**** is outside")
        assert not errors_of(worker, reader(f"{files}/a", "${file:files/a.properties:topic}"))
        for topics in ("__weir-configs", "connect-offsets", "__debezium-heartbeat.a,*"):
            refused(worker, writer(f"{files}/a", topics), "topics", "internal topic")
        refused(worker, writer(f"{files}/a", dlq="__weir-status"), "dlq", "internal topic")
        refused(worker, sql('SELECT * FROM "__weir-configs"', "b"), "sql", "internal topic")
        worker.reload_with("", f'rest_paths = ["{worker.directory}"]')
        assert not errors_of(worker, reader(outside))
        for path in (worker.file, worker.log_path, worker.path("data/worker/components.json")):
            refused(worker, reader(path), "paths", "Weir's own files")
        assert worker.rest.get("/connectors") == [] and SECRET not in worker.log()


def limits_hold_while_it_runs():
    with Worker() as worker:
        files, outside = worker.files, worker.path("outside")
        os.mkdir(outside)
        write_text(f"{outside}/a", SECRET + "\n")
        worker.rest.create("in", reader(f"{files}/*.log", rescan="100ms"))
        worker.rest.create("out", writer(files + "/{topic}/out", "*"))
        worker.rest.create("routed", reader(f"{files}/b.log", **{
            "transforms": "r", "transforms.r.regex": ".+",
            "transforms.r.replacement": "__weir-configs",
            "transforms.r.type": "org.apache.kafka.connect.transforms.RegexRouter"}))
        os.symlink(f"{outside}/a", f"{files}/a.log")
        os.symlink(outside, f"{files}/lines")
        write_text(f"{files}/b.log", "allowed\n")
        worker.rest.await_trace("in", "rest_paths")
        worker.rest.await_trace("out", "rest_paths")
        worker.rest.await_trace("routed", "internal topic")
        os.remove(f"{files}/lines")
        await_lines(f"{files}/lines/out", ["allowed"])
        assert os.listdir(outside) == ["a"]
        worker.reload_with("", "rest_paths = []")
        assert "rest_paths" in json.dumps(worker.rest.await_state("out", "FAILED"))


def no_route_leads_to_the_registry():
    with RegistryWorker(options='topic = "schemas"\n') as worker:
        write_text(f"{worker.files}/a.log", "line\n")
        worker.rest.create("routed", reader(f"{worker.files}/a.log", **{
            "transforms": "r", "transforms.r.regex": ".+", "transforms.r.replacement": "schemas",
            "transforms.r.type": "org.apache.kafka.connect.transforms.RegexRouter"}))
        worker.rest.await_trace("routed", "the topic of [registry]")


def conflicts_with_other_components():
    body = '[transform.first]\nsql = "SELECT * FROM a"\nto = "b"\n'
    with Worker(body) as worker:
        files = worker.files
        worker.rest.create("second", sql("SELECT * FROM b", "c"))
        worker.rest.create("in", reader(f"{files}/*.log"))
        refused(worker, sql("SELECT * FROM c", "a"), "sql", "records would loop")
        refused(worker, sql("SELECT a,\n  FROM c", "d"), "sql", "line 2, column 3")
        refused(worker, writer(f"{files}/a", group="connect-first"), "group", "transform.first")
        refused(worker, writer(f"{files}/a", dlq="lines"), "dlq", "choose another topic")
        refused(worker, writer(files + "/{topic}.log"), "path", "source.in would read")
        assert not errors_of(worker, writer(files + "/sub/{topic}.log"))
        worker.rest.create("out", writer(f"{files}/out"))
        refused(worker, writer(f"{files}/./out"), "path", "sink.out already writes")
        refused(worker, reader(f"{files}/out"), "paths", "the output of sink.out")
        answer = worker.rest.call("PUT", "/connectors/in/config", reader(f"{files}/*"))
        assert answer.status == 200 and "sink.out" in answer.headers["Warning"], answer
        assert "name" in errors_of(worker, reader(f"{files}/a", name=".."))
        worker.rest.ok("PUT", "/connectors/second/config", sql("SELECT * FROM c", "a"))


def postgres_gets_no_credentials_of_the_node():
    needs_postgres()
    with Postgres() as server:
        worker = Worker(HOME=server.directory, PGAPPNAME="node")
        passwords = f"{server.directory}/.pgpass"
        write_text(passwords, f"*:*:*:*:{PASSWORD}\n")
        os.chmod(passwords, 0o600)
        server.sql("CREATE TABLE t (id int PRIMARY KEY)")
        bare = f"host=127.0.0.1 port={server.port} dbname=postgres user=postgres"
        dsn = bare + " application_name=a"
        source = {"connector.class": "postgres", "slot.name": "one"}
        with worker:
            for config in (source, {"connector.class": "postgres", "topics": "a"}):
                refused(worker, {**config, "dsn": bare}, "dsn",
                        'add "PGAPPNAME" to [node] rest_env')
                for option in (f"passfile={passwords}", f"sslkey={passwords}",
                               f"host={server.directory}"):
                    refused(worker, {**config, "dsn": f"{dsn} {option}"}, "dsn", "rest_paths")
                assert "password" in errors_of(worker, {**config, "dsn": dsn})["dsn"]
            worker.rest.create("db 1", {**source, "dsn": f"{dsn} password={PASSWORD}"})
            wait_for(lambda: server.slot("one"), SECONDS, "the slot exists")
            refused(worker, {**source, "dsn": server.dsn() + "?application_name=a"},
                    "slot.name", "source.db 1 also uses")
            shown = worker.rest.get(connector_path("db 1", "/config"))
            assert shown["dsn"] == f"{dsn} password=****", shown
            worker.rest.ok("PUT", connector_path("db 1", "/config"),
                           {**shown, "dsn": shown["dsn"] + " application_name=b"})
            query = "SELECT 1 FROM pg_stat_replication WHERE application_name = 'b'"
            wait_for(lambda: server.value(query), SECONDS, "the stored password is used")


def export_continues_without_secrets():
    name = '../é "a"] \\ ${env:B} {c}'
    body = ("[transform.copy]\nsql = '''\nSELECT *\nFROM \"a.b\"'''\nto = \"${env:TO:-c}\"\n"
            '[[test]]\nname = "t"\ninput = [{ value = { a = 1.0 } }]\n'
            'expect = [{ value = { a = 1.0 } }]\n')
    with closed_port() as address, Worker(body) as worker:
        lines, out = f"{worker.files}/in[1].txt", f"{worker.files}/out.txt"
        write_text(lines, "one\n")
        worker.rest.create(name,
                           {"connector.class": "FileStreamSource", "file": lines, "topic": "t"})
        worker.rest.create(name + "2",
                           {"connector.class": "FileStreamSink", "file": out, "topics": "t"})
        hook = {"connector.class": "io.confluent.connect.http.HttpSinkConnector", "topics": "none",
                "http.api.url": f"http://{address}/?token={SECRET}", "auth.type": "BASIC",
                "connection.user": "u", "connection.password": SECRET, "leftover.secret": SECRET,
                "headers": f"A:b|X-Api-Key:{SECRET}", "sensitive.headers": f"X-Team:{SECRET}",
                "request.body.format": "json", "name": "hook"}
        shown = worker.rest.create("hook", hook)["config"]
        assert shown == {**{key: value.replace(SECRET, "****") for key, value in hook.items()},
                         "sensitive.headers": "****"}, shown
        refused(worker, {**shown, "name": "x"}, "connection.password", "send the secret itself")
        await_lines(out, ["one"])
        done = weir("export", "--file", worker.file)
        assert done.returncode == 0 and "${env:TO:-c}" in done.stdout, done
        pages = map(worker.page, ("/connectors?expand=info&expand=status",
                                  "/connectors/hook/tasks", "/metrics"))
        assert SECRET not in "".join((done.stdout, worker.log(), *pages)), done.stdout
        variables = dict.fromkeys(re.findall(r"^note: set (\w+) ", done.stderr, re.M), SECRET)
        assert len(variables) == 4, done.stderr
        write_text(worker.file, done.stdout)
        for verb in ("check", "test"):
            checked = weir(verb, worker.file, **variables)
            assert checked.returncode == 0, (checked, done.stdout)
        worker.stop()
        with open(lines, "a", encoding="ascii") as file:
            file.write("two\n")
        worker.environment.update(variables)
        worker.start()
        await_lines(out, ["one", "two"])
        again = weir("export", "--file", worker.file).stdout
        assert set(again.split("\n\n")[1:-1]) <= set(done.stdout.rstrip().split("\n\n")), again


def logins_of_the_node_stay_secret():
    worker = Worker(node=f'http_users = {{ user = "{SECRET}", b = "${{env:B:-{SECRET}}}" }}\n'
                         'http_viewers.eve = "${file:files/eve}"')
    write_text(f"{worker.files}/eve", SECRET)
    with worker:
        done = weir("export", "--file", worker.file)
        assert '{ user = "${env:WEIR_NODE_HTTP_USERS_USER_SECRET}", b = "${env:B}" }' in done.stdout
        assert SECRET not in done.stdout + done.stderr, done
        done = weir("export", "--http", worker.worker_id, "--user", "eve",
                    WEIR_HTTP_PASSWORD=SECRET)
        assert done.returncode == 1 and not done.stdout, done
        login = {"Authorization": basic_login(f"b:{SECRET}")}
        config = reader(f"{worker.files}/eve")
        answer = worker.rest.call("PUT", "/connectors/x/config", config, login)
        assert answer.status == 400 and "Weir's own files" in answer.body["message"], answer


def each_worker_applies_its_own_limits():
    with Workers(count=2, on="weir") as group:
        group[1].reload_with("", "rest_paths = []")
        group[0].rest.create("in", reader(f"{group.files}/a"))
        group[0].stop()
        assert "rest_paths" in json.dumps(group[1].rest.await_state("in", "FAILED"))
        group[1].reload_with("")
        group[1].rest.await_state("in")


def sql_warns_of_a_source_without_types():
    needs_postgres()
    with Postgres() as server, Worker() as worker:
        server.sql("CREATE TABLE t (id int PRIMARY KEY, price numeric(6, 2))")
        worker.rest.create("db", {"connector.class": "postgres", "dsn": server.dsn(),
                                  "converter": "json"}, initial_state="STOPPED")
        for name in ("other", "db"):
            config = sql(f'SELECT price FROM "{name}.public.t"', "prices")
            answer = worker.rest.call("PUT", f"/connectors/of-{name}/config", config)
            assert ("types_header" in answer.headers.get("Warning", "")) == (name == "db"), answer
        server.sql("INSERT INTO t VALUES (1, 12.5)")
        worker.rest.ok("PATCH", "/connectors/db/config", {"types_header": "true"})
        worker.rest.ok("PUT", "/connectors/db/resume")
        worker.rest.create("out", writer(f"{worker.files}/out", "prices"))
        await_lines(f"{worker.files}/out", ['{"price":12.50}'])


if __name__ == "__main__":
    run_scenarios([names_outside_the_limits, limits_hold_while_it_runs,
                   no_route_leads_to_the_registry, conflicts_with_other_components,
                   export_continues_without_secrets, logins_of_the_node_stay_secret,
                   postgres_gets_no_credentials_of_the_node],
                  [each_worker_applies_its_own_limits, sql_warns_of_a_source_without_types])
