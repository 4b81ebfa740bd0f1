"""Goal: the embedded registry serves every route on every node, keeps its schemas, and has the HTTP
port's security. Method: real processes and plain HTTP requests. The rules of registering and
deleting are tested in unit/connect/registry. Arguments select scenarios."""
import concurrent.futures
import json
import tempfile

from certificates import Authority
from connector_data import await_equal, produce
from node import Node, wait_for, write_text
from pipeline_process import weir
from schema_registry import Registry, RegistryWorker, record_of, subject_path
from secure_node import SecureNode
from secure_pipeline import WRITING, kafka_lines
from security_http_test import ADMIN, GUEST, USERS, VARIABLES, Port, expect
from tier import FULL, by_tier
from workers import SECONDS, Workers, run_scenarios

EVERYTHING = '[sink.all]\ntype = "blackhole"\nfrom = ["*"]\n'
SUBJECT = "shop/é ?%-value"
BODY = {"schema": json.dumps(record_of("a"), separators=(",", ":"))}


def schemas_topic(broker, tool, *arguments):
    expect(weir("tool", tool, "--bootstrap-server", broker.address, "--topic", "_schemas",
                *arguments), 0)


def stored(subject, schema_id):
    """A record of the topic."""
    version = {"subject": subject, "version": 1}
    return (json.dumps({"keytype": "SCHEMA", **version, "magic": 1}),
            json.dumps({**version, "id": schema_id, "schema": json.dumps(record_of(subject))}))


def check_routes(registry):
    subject = subject_path(SUBJECT)
    name = subject.removeprefix("/subjects")
    assert registry.register(SUBJECT, record_of("a")) == 1
    guid = registry.get(f"{subject}/versions/latest")["guid"]
    other = {"schema": json.dumps(record_of("b"))}
    cases = [
        ("GET /", None, {}),
        ("GET /contexts", None, ["."]),
        ("GET /subjects?subjectPrefix=shop%2F&unknown=1", None, [SUBJECT]),
        (f"POST {subject}", BODY, {"id": 1, "version": 1}),
        (f"GET {subject}/versions", None, [1]),
        (f"GET {subject}/versions/1/schema", None, record_of("a")),
        (f"GET {subject}/versions/-1/referencedby", None, []),
        ("GET /schemas?offset=1", None, []),
        ("GET /schemas/types", None, ["AVRO", "JSON"]),
        ("GET /schemas/ids/1", None, BODY),
        ("GET /schemas/ids/1/schema", None, record_of("a")),
        ("GET /schemas/ids/1/subjects", None, [SUBJECT]),
        ("GET /schemas/ids/1/versions", None, [{"subject": SUBJECT, "version": 1}]),
        (f"GET /schemas/guids/{guid}", None, BODY),
        ("GET /schemas/ids/0", None, {"error_code": 40403}),
        ("GET /associations/resources/-/t", None, {"error_code": 404}),
        (f"POST /compatibility{subject}/versions", BODY, {"is_compatible": True}),
        (f"POST /compatibility{subject}/versions/1", other, {"is_compatible": False}),
        (f"POST {subject}/versions", other, {"error_code": 409})]
    for scope in name, "":
        cases += [
            (f"PUT /config{scope}", {"compatibility": "NONE"}, {"compatibility": "NONE"}),
            (f"GET /config{scope}", None, {"compatibilityLevel": "NONE"}),
            (f"DELETE /config{scope}", None, {}),
            (f"PUT /mode{scope}", {"mode": "READONLY"}, {"mode": "READONLY"}),
            (f"GET /mode{scope}", None, {"mode": "READONLY"}),
            (f"DELETE /mode{scope}", None, {})]
    cases += [
        ("GET /config", None, {"compatibilityLevel": "FULL"}),
        (f"DELETE {subject}/versions/1", None, 1),
        (f"DELETE {subject}?permanent=true", None, [1])]
    for request, body, expected in cases:
        status, found, _ = registry.call(*request.split(), body)
        code = 200
        if isinstance(expected, dict):
            found = {key: found.get(key) for key in expected}
            code = expected.get("error_code", 200)
        assert found == expected and str(code).startswith(str(status)), (request, status, found)


def one_node():
    with RegistryWorker(EVERYTHING, 'compatibility = "FULL"\n') as worker:
        registry = worker.registry
        assert f"schema registry: {registry.url}" in worker.log()
        check_routes(registry)
        assert registry.get("/v1/metadata/id")["id"] == worker.rest.get("/")["kafka_cluster_id"]
        for header, value, status in (("Host", "other.example", 403), ("Origin", "null", 403),
                                      ("Content-Type", "text/plain", 415)):
            assert registry.call("POST", "/subjects/s/versions", BODY, {header: value})[0] == status
        assert registry.register("s", record_of("a")) == 2
        assert f'listen = "127.0.0.1:{registry.port}"' in worker.page("/export")
        worker.options = ""
        assert "[registry] needs a restart" in worker.reload_with(EVERYTHING)
        produce(worker.address, {"plain": ["x"]})
        worker.kill()
        worker.start()
        assert registry.schema(2) == record_of("a") and registry.register("t", "int") == 3
        assert worker.rest.get("/registry/schemas/ids/3")["schema"] == '"int"'
        assert worker.metric("weir_registry_schemas") == 2
        await_equal(lambda: worker.rest.get("/connectors/all/topics")["all"]["topics"], ["plain"])
        worker.stop()


def existing_topic():
    key, _ = stored("broken", 1)
    with Node() as broker:
        schemas_topic(broker, "kafka-topics", "--create", "--config", "cleanup.policy=delete")
        produce(broker.address, {"_schemas": [(key, "{"), stored("a", 7)]})
        with RegistryWorker(bootstrap=broker.address) as worker:
            registry = worker.registry
            assert registry.schema(7) == record_of("a")
            worker.await_problem("invalid records (1), the first at offset 0")
            expect(weir("check", worker.file, "--connect"), 2, "cleanup.policy")
            refused = registry.call("POST", "/subjects/t/versions", BODY)
            assert refused.body["error_code"] == 50001 and "compact" in refused.body["message"]
            schemas_topic(broker, "kafka-configs", "--alter", "--add-config",
                          "cleanup.policy=compact")
            produce(broker.address, {"_schemas": [(key, None)]})
            assert registry.register("t", "int") == 8
            assert "invalid records" not in worker.page("/health")
            if FULL:
                schemas_topic(broker, "kafka-topics", "--delete")
                worker.await_log("has its records again")
                await_equal(lambda: worker.metric("weir_registry_problems"), 0)
            worker.kill()
            worker.start()
            assert registry.get("/subjects") == ["a", "t"] and registry.register("u", "long") == 9
            broker.kill()
            assert registry.schema(8) == "int"


def replaced_topic():
    """A large topic is restored, but not over the schemas of another registry."""
    count = 50_000
    with Node() as broker, RegistryWorker(bootstrap=broker.address) as worker:
        worker.registry.register("first", "int")
        produce(broker.address, {"_schemas": [stored(f"s{n}", n) for n in range(2, count + 1)]})
        await_equal(lambda: worker.metric("weir_registry_schemas"), count)
        schemas_topic(broker, "kafka-topics", "--delete")
        worker.await_log("has its records again")
        assert len(worker.registry.get("/subjects")) == count
        worker.freeze()
        schemas_topic(broker, "kafka-topics", "--delete")
        schemas_topic(broker, "kafka-topics", "--create", "--config", "cleanup.policy=compact")
        produce(broker.address, {"_schemas": [stored("other", 1)]})
        worker.thaw()
        worker.await_problem("its ids now mean other schemas")
        assert worker.registry.get("/subjects") == ["other"]


def deleted_subject():
    source = '[source.g]\ntype = "generator"\nrate = 20\ntopic = "g"\nconverter = "avro"\n'
    with RegistryWorker(source) as worker:
        wait_for(lambda: worker.metric("kafka_connect_source_task_source_record_write_total"),
                 SECONDS, "the source writes")
        for query in "", "?permanent=true":
            worker.registry.ok("DELETE", "/subjects/g-value" + query)
        worker.await_log("has lost id 1")
        await_equal(lambda: [each["id"] for each in worker.registry.get("/schemas")], [2])


def register_everywhere(registries, prefix):
    """All nodes write at once, and another node must know each schema at once."""
    def register(number):
        name = f"{prefix}{number}"
        writer, reader = (registries[(number + step) % len(registries)] for step in (0, 1))
        versions, body = f"/subjects/{name}/versions", {"schema": json.dumps(record_of(name))}
        made = wait_for(lambda: writer.call("POST", versions, body).body.get("id"),
                        SECONDS, f"{name} is registered")
        # Status 500 means that the topic has no leader yet.
        for path in f"{versions}/1", f"/schemas/ids/{made}":
            assert reader.call("GET", path).status in (200, 500)
        return made

    with concurrent.futures.ThreadPoolExecutor(len(registries)) as pool:
        return sorted(pool.map(register, range(12)))


def two_workers():
    clients = by_tier("", 'producer = "librdkafka"\nconsumer = "librdkafka"')
    with Node() as broker, RegistryWorker(bootstrap=broker.address) as first, \
            RegistryWorker(bootstrap=broker.address, node=clients) as second:
        assert register_everywhere([first.registry, second.registry], "a") == [*range(1, 13)]


def cluster():
    nodes = Workers('[registry]\nlisten = "127.0.0.1:${env:PORT}"\n')
    registries = [Registry() for _ in nodes.members]
    for node, registry in zip(nodes.members, registries, strict=True):
        node.environment["PORT"] = str(registry.port)
    with nodes:
        ids = register_everywhere(registries, "a")
        schemas_topic(nodes, "kafka-topics", "--delete")
        for node in nodes.members:
            node.await_log("has its records again")
        for index, node in enumerate(nodes.members):
            nodes.await_in_sync()
            node.kill()
            ids += register_everywhere(registries[:index] + registries[index + 1:], f"b{index}_")
            node.start()
        assert ids == [*range(1, 49)], ids


def secured():
    with tempfile.TemporaryDirectory() as directory:
        authority = Authority(directory)
        own = authority.issue("server")
        node = f'http_tls = {{ cert = "{own.cert}", key = "{own.key}" }}\n{USERS}'
        with RegistryWorker(node=node, **VARIABLES) as worker:
            assert worker.registry.call("GET", "/subjects").status == 400
            port, body = Port(worker.registry.port, authority), json.dumps(BODY)
            assert port.status("GET", "/") == 200 and port.status("GET", "/subjects") == 401
            assert port.status("POST", "/subjects/s/versions", ADMIN, body) == 200
            assert "POST /subjects/s/versions by HTTP user admin" in worker.log()
            for path in "/subjects/s", "/compatibility/subjects/s/versions":
                assert port.status("POST", path, GUEST, body) == 200
            for change in ("POST /subjects/s/versions", "DELETE /subjects/s", "PUT /config",
                           "DELETE /subjects/s/versions/1", "PUT /mode/s", "DELETE /config/s"):
                assert port.status(*change.split(), GUEST, body) == 403
            # A converter reaches the embedded registry without a login, also by its URL.
            write_text(f"{worker.files}/a.txt", "a line\n")
            source = {"connector.class": "weir.FileSource", "paths": f"{worker.files}/a.txt",
                      "topic": "lines", "converter": "avro",
                      "value.converter.schema.registry.url": f"https://localhost:{port.number}"}
            made = Port(worker.http_port, authority).ask("PUT", "/connectors/a/config", ADMIN,
                                                         json.dumps(source))
            assert made[0] == 201, made
            await_equal(lambda: port.status("GET", "/subjects/lines-value/versions", GUEST), 200)


def rights():
    with SecureNode("SASL_PLAINTEXT", acls=True) as broker, \
            RegistryWorker(bootstrap=broker.address,
                           settings=kafka_lines(broker.client("alice"))) as worker:
        def answer():
            return str(worker.registry.call("POST", "/subjects/s/versions", BODY).body)

        expect(weir("check", worker.file, "--connect"), 2, "_schemas: access is denied")
        for problem, right in (
                ("Read on this topic", (*WRITING, "--operation", "Read", "--topic", "_schemas")),
                ("id weir-registry",
                 ("--operation", "Write", "--transactional-id", "weir-registry"))):
            wait_for(lambda problem=problem: problem in answer(), SECONDS, problem)
            worker.await_problem(problem)
            expect(broker.tool("kafka-acls", "--add", "--allow-principal", "User:alice", *right), 0)
        wait_for(lambda: "'id': 1" in answer(), SECONDS, "the schema is registered")
        await_equal(lambda: worker.metric("weir_registry_problems"), 0)


def options():
    url = 'url = "http://127.0.0.1:1"\n'
    for text, error in (
            ('listen = "8081"', "registry.listen: must be host:port"),
            ('listen = "127.0.0.1:8083"', "also the address of node.http"),
            ('lisen = ""', "did you mean listen?"),
            ('compatibility = "SOME"', "BACKWARD"),
            ('topic = "connect-offsets"', "internal topic"),
            (f'topic = "s"\n{EVERYTHING}', "the pattern * matches s"),
            ('[source.a]\ntype = "generator"\ntopic = "_schemas"', "the topic of [registry]"),
            ('tls.ca = "ca.pem"', "only to an external registry"),
            ("url = []", "at least one"),
            ('url = "registry:8081"', "registry.url"),
            (url + 'topic = "s"', "only to the embedded registry"),
            (url + 'auth.user = "u"', "auth.type: is required"),
            (url + 'auth.type = "bearer"', "auth.token: is required")):
        with tempfile.NamedTemporaryFile("w", suffix=".toml") as file:
            print(f"[registry]\n{text}", file=file, flush=True)
            expect(weir("check", file.name), 2, error)


if __name__ == "__main__":
    run_scenarios([options, one_node, existing_topic, two_workers, secured],
                  [cluster, deleted_subject, replaced_topic, rights])
