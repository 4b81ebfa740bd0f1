"""Goal: the options of the Avro converter work in a pipeline file, by REST and as the worker's
default, for every source. Method: `weir check`; workers whose topics Confluent's deserializer
reads."""
import contextlib
import json
import uuid

from avro_capture import AvroReader
from connect_configs import AVRO, JSON
from cut_proxy import CutProxy
from node import free_port, write_text
from pipeline_process import weir
from postgres_capture import source
from schema_registry import Registry, RegistryWorker
from workers import Worker, errors_by_key, run_scenarios

PASSWORD = "pass-4711-word"
FILE_SOURCE = {"connector.class": "FileStreamSource", "topic": "lines"}
KEYED = {"transforms": "wrap,key", "transforms.wrap.field": "k", "transforms.key.fields": "k",
         "transforms.wrap.type": "org.apache.kafka.connect.transforms.HoistField$Value",
         "transforms.key.type": "org.apache.kafka.connect.transforms.ValueToKey"}


def of_values(options):
    return {f"value.converter.{key}": value for key, value in options.items()}


def generator(name, options):
    return source(name, {"topic": name, "count": 3, "rate": 0, "converter": "avro", "dlq": "bad",
                         **of_values(options)}, "generator")


def rejected_files():
    registry = Registry().table
    postgres = {"dsn": f"host=127.0.0.1 port={free_port()} dbname=a", "converter": AVRO}
    json_lines = {"paths": ["a"], "topic": "a", "converter": "avro", "format": "json",
                  "fields": ["path"]}
    cases = {
        "Add [registry]": generator("a", {}),
        "use.latest.version: is not supported": generator("a", {"use.latest.version": True}),
        "must be TopicNameStrategy": generator("a", {"value.subject.name.strategy": "my.Class"}),
        "must be PrefixSchemaId": generator("a", {"value.schema.id.serializer": "my.Class"}),
        "must be USER:PASSWORD": generator("a", {"basic.auth.user.info": PASSWORD}),
        "needs schema.registry.url": generator("a", {"basic.auth.user.info": f"a:{PASSWORD}"}),
        "schema.registry.url: ": generator("a", {"schema.registry.url": "no url"}),
        "omit does not work": source("a", {**postgres, "toast": "omit"}) + registry,
        '"exact" needs converter': source("a", {**postgres, "format": "exact"}) + registry,
        "JSON lines have no schema": source("a", json_lines, "file") + registry}
    with contextlib.ExitStack() as stack:
        worker = stack.push(Worker())
        for expected, body in cases.items():
            worker.write(body)
            done = weir("check", worker.file)
            text = done.stdout + done.stderr
            assert done.returncode == 2 and expected in text and PASSWORD not in text, text


def other_sources():
    strategy = "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"
    lines = {"paths": ["{directory}/in"], "converter": "avro"}
    worker = RegistryWorker()
    write_text(f"{worker.files}/in", 'text\n{"a":1}\n')
    worker.write(
        generator("named", {"value.subject.name.strategy": strategy, "connect.meta.data": False})
        + source("fields", {**lines, "topic": "fields", "fields": ["offset"]}, "file")
        + source("manual", {**lines, "topic": "manual",
                            **of_values({"auto.register.schemas": False})}, "file")
        + source("metrics", {"targets": [f"http://{worker.worker_id}/metrics"], "topic": "metrics",
                             "interval": "1s", "converter": "avro"}, "prometheus"))
    registry = worker.registry
    with worker, AvroReader(worker.address, registry) as reader:
        worker.await_problem("manual-value")
        registry.register("manual-value", "string")
        assert reader.await_values("manual", 2) == ["text", '{"a":1}']
        assert reader.await_values("fields", 2)[1] == {"message": '{"a":1}', "offset": 5}
        assert len(reader.await_values("named", 3)) == 3
        (subject,) = registry.get("/subjects?subjectPrefix=named-")
        assert subject != "named-value" and '"connect.' not in json.dumps(registry.latest(subject))
        assert reader.await_values("metrics", 1)[0]["name"]
        worker.rest.create("by-rest", {**FILE_SOURCE, "file": f"{worker.files}/in",
                                       "value.converter": AVRO})
        assert reader.await_values("lines", 2)[0] == "text"


def written_bytes():
    """Jackson's escapes in keys, and schema GUIDs in headers."""
    text = "é€\x1f😀\U0010ffff"
    header = "io.confluent.kafka.serializers.schema.id.HeaderSchemaIdSerializer"
    plain = {"key.converter": JSON, "key.converter.schemas.enable": "false"}
    escapes = {"key.converter": JSON, "key.converter.escape.surrogates": "true"}
    with RegistryWorker() as worker, AvroReader(worker.address, worker.registry) as reader:
        avro = {"key.converter": AVRO, "key.converter.key.schema.id.serializer": header,
                "value.converter": AVRO, "value.converter.value.schema.id.serializer": header,
                "value.converter.schema.registry.url": worker.registry.url}
        cases = {"plain": plain, "escaped": plain | escapes, "envelope": escapes, "avro": avro}
        write_text(f"{worker.files}/in", f"{text}\n" * 2)
        for name, keys in cases.items():
            worker.rest.create(name, {**FILE_SOURCE, **KEYED, **keys, "topic": name,
                                      "file": f"{worker.files}/in"})
        reader.until(lambda: all(len(reader.of(name)) == 2 for name in cases), 60, "all records")
        escaped = r'{"k":"é€\u001F\uD83D\uDE00\uDBFF\uDFFF"}'
        assert reader.of("escaped")[0].key().decode() == escaped
        assert reader.of("envelope")[0].key().decode().endswith(escaped + "}")
        assert "😀" in reader.of("plain")[0].key().decode()
        assert reader.keys("avro") == reader.values("avro") == [{"k": text}] * 2
        for side in ("key", "value"):
            guid = uuid.UUID(worker.registry.get(f"/subjects/avro-{side}/versions/1")["guid"])
            assert dict(reader.of("avro")[1].headers())[f"__{side}_schema_id"] == b"\1" + guid.bytes


def external_registry():
    with RegistryWorker() as host, contextlib.closing(CutProxy(host.registry.port)) as proxy:
        keys = {"value.converter": AVRO, **of_values({
            "schema.registry.url": f"http://127.0.0.1:{proxy.port}",
            "basic.auth.credentials.source": "USER_INFO",
            "basic.auth.user.info": f"app:{PASSWORD}"})}
        proxy.refuse()
        node = "".join(f'"{key}" = "{value}"\n' for key, value in keys.items())
        with Worker(node=node) as worker, AvroReader(worker.address, host.registry) as reader:
            config = {**FILE_SOURCE, "file": f"{worker.files}/in", "errors.tolerance": "all"}
            write_text(config["file"], "a\nb\n")
            worker.rest.create("default", config)
            worker.rest.create("own", {**config, **keys, "topic": "own"})
            worker.rest.await_trace("own", "registry")
            shown = [worker.page("/connectors?expand=info&expand=status"), worker.page("/health"),
                     weir("export", "--http", worker.worker_id).stdout]
            assert "basic.auth.user.info" in shown[0] and "basic.auth.user.info" in shown[2], shown
            proxy.refuse(False)
            assert reader.await_values("lines", 2) == reader.await_values("own", 2) == ["a", "b"]
            assert PASSWORD not in "".join(shown) + worker.log()
            check_validation(worker, config, keys)


def check_validation(worker, config, keys):
    def errors(more):
        return errors_by_key(worker.rest.validate({**config, "name": "checked", **more}))
    assert "Add [registry]" in errors({"value.converter": AVRO})["value.converter"]
    latest = "value.converter.use.latest.version"
    assert latest in errors({**keys, latest: "true"})
    assert not errors({**keys, latest: "false", "value.converter.schemas.enable": "false"})
    assert not errors({**keys, "value.converter": "StringConverter"})


run_scenarios([rejected_files, other_sources, written_bytes, external_registry])
