"""Goal: `weir import` prints a file that `weir check` accepts, shows no secret, and omits nothing
silently. Method: imports files, and the answers of a stub that stands in for Connect."""
import json
import os
import re
import subprocess
import tempfile
import tomllib

import connect_configs as names
from http_stub import Reply, Stub, self_signed
from node import WEIR, free_port, write_text
from pipeline_process import weir
from workers import basic_login, run_scenarios

SECRET = "planted 'pass\"word ${x"
PORT = free_port()
USUAL = names.usual_configs(PORT, SECRET, f"http://127.0.0.1:{PORT}", "logs")
SHOP = {**USUAL["library"], "plugin.name": "pgoutput"}
LINES = {"connector.class": "FileStreamSource", "file": "in.txt", "topic": "lines"}


def run_import(*arguments, status=0, needs=None, **environment):
    """Returns the text and its tables. `weir check` must accept it with the variables `needs`."""
    done = weir("import", *arguments, "--secrets", "secrets.env", cwd=DIRECTORY, **environment)
    assert done.returncode == status and "planted" not in done.stdout + done.stderr, done
    assert ("\n# error: " in done.stdout) == (status == 1), done
    if status == 2:
        assert not done.stdout, done
        return done.stderr, None
    saved("weir.toml", done.stdout)
    checked = with_secrets('"$0" check', **(needs or {}), **environment)
    assert checked.returncode == 0 and "no effect" not in checked.stderr, (done.stdout, checked)
    return done.stdout, tomllib.loads(done.stdout)


def with_secrets(command, **environment):
    return subprocess.run(["sh", "-ac", ". ./secrets.env; " + command, os.path.abspath(WEIR)],
                          capture_output=True, text=True, check=False, cwd=DIRECTORY,
                          env={**os.environ, **environment})


def saved(name, content):
    path = os.path.join(DIRECTORY, name)
    write_text(path, content if isinstance(content, str) else json.dumps(content, indent=1))
    return path


def properties(keys):
    return "".join(f"{key}={value}\r\n" for key, value in keys.items())


def usual_configurations():
    os.mkdir(os.path.join(DIRECTORY, "files"))
    saved("files/ledger.properties", "password=planted-in-file\n")
    registry = {f"{side}.converter.schema.registry.url": f"http://127.0.0.1:{PORT}"
                for side in ("key", "value")}
    registry["value.converter.ignore.default.for.nullables"] = "true"
    configs = {**USUAL, "ledger": {**USUAL["ledger"], **registry}}
    text, tables = run_import(saved("all.json", configs), needs={"APP_PASSWORD": "secret"})
    assert {*tables["source"], *tables["sink"]} == set(USUAL) and "change-me" not in text, text
    assert tables["source"]["library"].items() >= {
        "slot.name": "debezium", "publication.name": "dbz_publication", "heartbeat.every": "0s",
        "publication.autocreate.mode": "all_tables", "include.unknown.datatypes": False,
        "value.converter": names.JSON, "value.converter.replace.null.with.default": True,
        "key.converter.replace.null.with.default": True,
        "snapshot.generated_columns": "true", "debezium.values": "true"}.items()
    masked = {**USUAL["library"], "column.mask.with.4.chars": "public.readers.mail"}
    _, with_mask = run_import(saved("masked.json", {"library": masked}))
    assert with_mask["source"]["library"]["columns.plain_keys"] == "true"
    assert tables["source"]["ledger"]["value.converter.replace.null.with.default"] is False
    escapes = "key.converter.escape.surrogates"
    assert tables["source"]["library"][escapes] is True
    assert not any(escapes in each
                   for each in (tables["source"]["ledger"], *tables["sink"].values()))
    assert tables["source"]["bakery-rows"]["smt"][0]["replace.null.with.default"] == "true"
    for each in ("# dropped: database.server.name", "assumed JsonConverter", "embedded broker",
                 "${env:APP_PASSWORD} has no value", "assumed Debezium before 3.2"):
        assert each in text, (each, text)
    run_import(saved("another.json", SHOP))
    assert with_secrets('printf %s "$WEIR_LIBRARY_DATABASE_PASSWORD"').stdout == SECRET
    assert os.stat(os.path.join(DIRECTORY, "secrets.env")).st_mode & 0o077 == 0
    assert weir("import", "all.json", "--secrets", "all.json", cwd=DIRECTORY).returncode == 2


def forms_of_files():
    name = 'a.b "é" ${c}'
    wrapped, bare = {"name": name, "config": LINES}, {"name": name, **LINES}
    _, expected = run_import(saved("a.json", wrapped))
    assert list(expected["source"]) == [name]
    for form in (bare, [wrapped], {name: {"info": wrapped}}, "\ufeff" + properties(bare)):
        assert run_import(saved("a.json", form))[1] == expected, form
    _, tables = run_import(saved("b.json", json.dumps(wrapped) + json.dumps(LINES)))
    assert list(tables["source"]) == [name, "b"]
    for content, error in (('{\n"a": "planted",\n}', "line 3"), ("", "no connector.class"),
                           ([wrapped, {"name": "x", "config": {}}], "no connector.class"),
                           (properties(LINES) * 2, "occurs twice"),
                           ({**LINES, "topic": ["a"]}, "topic must be a string")):
        assert error in run_import(saved("bad.json", content), status=2)[0], content


def without_counterpart():
    text, tables = run_import(saved("a.json", {
        "masked": {**SHOP, **names.steps(mask=("com.example.Mask", {"cipher": "planted"}))},
        "other": {"connector.class": "com.example.S3\n[sink.x]", "key": "planted"},
        "wrong": {**SHOP, "slot.name": "b", "decimal.handling.mode": "${env:MODE}"},
        "many": {**LINES, "a": "".join(f"${{A{each}}}" for each in range(100_000))},
        "lines": {**LINES, "a\n[sink.y]": "planted"}}), saved("lines.json", LINES),
        status=1, MODE="planted-mode")
    assert list(tables["source"]) == ["lines"] and "sink" not in tables, text
    for each in ("#> [source.masked]", "# error: transforms.mask.type", "com.example.S3",
                 "up to 200 references",
                 "# error: decimal.handling.mode", "# error: another connector has this name"):
        assert each in text, (each, text)


def worker_and_references():
    keys = {"bootstrap.servers": f"127.0.0.1:{PORT}", "key.converter": names.STRING,
            "value.converter": names.JSON, "value.converter.schemas.enable": "false",
            "security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN",
            "producer.sasl.jaas.config": "org.apache.kafka.common.security.plain.PlainLoginModule "
                                         'required username="ann" password="planted";',
            "producer.compression.type": "lz4", "offset.storage.topic": "connect-offsets",
            "config.providers.vars.class": "org.apache.kafka.EnvVarConfigProvider"}
    file = saved("shop.json", {**SHOP, "topic.prefix": None, "table.whitelist": "a.b",
                               "database.port": "${DB_PORT}", "database.user": "${vars:DB_USER}",
                               "database.password": "${vault:db:password}",
                               "value.converter.schemas.enable": "true"})
    variables = {"export CONNECT_" + key.upper().replace(".", "_"): f"'{each}' # a comment"
                 for key, each in keys.items()}
    for worker in (keys, variables):
        text, tables = run_import(file, "--worker", saved("worker", properties(worker)), needs={
            "DB_PORT": str(PORT), "DB_USER": "ann", "WEIR_VAULT_DB_PASSWORD": "secret"})
        assert "assumed" not in text and 'password="${env:' in tables["kafka"]["sasl.jaas.config"]
        assert tables["source"]["shop"].items() >= {
            "topic.prefix": "library", "table.include.list": "a.b", "key.converter": names.STRING,
            "value.converter.schemas.enable": False, "producer.override.compression.type": "lz4",
            "start_offsets": '[{"partition":{"server":"library"}}]'}.items(), text


def substitutes():
    search = {"connector.class": names.ELASTICSEARCH, "connection.url": f"http://127.0.0.1:{PORT}",
              "topics": "A", "topic.index.map": "A:b",
              "consumer.override.bootstrap.servers": f"127.0.0.1:{PORT}"}
    _, tables = run_import(saved("search.json", search))
    assert tables["sink"]["search"]["index"] == "b"
    assert tables["kafka"] == {"bootstrap": f"127.0.0.1:{PORT}"}
    dated = {**LINES, **names.steps(
        report=("io.debezium.transforms.openlineage.OpenLineage", {}),
        month=("TimestampRouter", {"timestamp.format": "YYYY-MM"}))}
    text, tables = run_import(saved("a.json", {"a": dated, "b": {**search, "topics": "A,B"}}),
                              status=1)
    assert [each["timestamp.format"] for each in tables["source"]["a"]["smt"]] == ["yyyy-MM"]
    assert "# error: topic.index.map" in text and "connector alone" in text, text
    outbox = {**SHOP, **names.steps(box=(
        "io.debezium.transforms.outbox.EventRouter",
        {"table.field.event.payload.id": "a", "route.topic.replacement": "${STAGE}"})),
        "value.converter": "io.debezium.converters.ByteBufferConverter"}
    source = run_import(saved("a.json", outbox), STAGE="b")[1]["source"]["a"]
    assert source["header_format"] == "connect"
    assert source["smt"] == [
        {"type": outbox["transforms.box.type"], "route.topic.replacement": "${env:STAGE}"}]
    for converter, is_noted in (("json.JsonConverter", True), ("storage.StringConverter", False)):
        headers = {**SHOP, "header.converter": "org.apache.kafka.connect." + converter}
        text = run_import(saved("a.json", headers))[0]
        assert bool(re.search("# note: header.converter.*without quotes", text)) == is_noted, text


def running_connect():
    current = {"partition": {"server": "library"}, "offset": {"lsn": 2**60 + 1}}
    offsets = {"a%2F%20b": [{"partition": {"server": "earlier"}, "offset": {"lsn": 1}}, current],
               "paused": [current], "decoderbufs": [current], "empty": [],
               "loading": [{**current, "offset": {"lsn": 5, "snapshot": True}}],
               "chunk": [{**current, "offset": {"lsn": 5, "incremental_snapshot_collections": ""}}]}
    listing = {name: {"info": {"name": name, "config": {**SHOP, "slot.name": f"s{index}"}},
                      "status": {"connector": {"state": "RUNNING"}}}
               for index, name in enumerate(("a/ b", "old", *list(offsets)[1:]))}
    listing["a/ b"]["info"]["config"] |= names.steps(a=(names.UNWRAP, {"drop.tombstones": "true"}))
    listing["paused"]["status"]["connector"]["state"] = "PAUSED"
    listing["chunk"]["info"]["config"]["read.only"] = "true"
    del listing["decoderbufs"]["info"]["config"]["plugin.name"]

    def answer(request):
        if request["headers"].get("authorization") != basic_login("ann:planted"):
            return Reply(401)
        if request["path"].startswith("/proxy/connectors?"):
            return Reply(body=json.dumps(listing).encode())
        if request["path"] == "/proxy/connector-plugins":
            plugin = {"class": names.DEBEZIUM, "version": "3.7.0.Final"}
            return Reply(body=json.dumps([plugin]).encode())
        found = offsets.get(request["path"].split("/")[3])
        return Reply(404 if found is None else 200, json.dumps({"offsets": found}).encode())

    stub = Stub(answer, tls=self_signed(DIRECTORY)).start()
    url, trust = stub.url + "/proxy/", ("--ca", "cert.pem")
    for arguments, remedy in (((), "--ca"), (trust, "--user")):
        text, _ = run_import(url, *arguments, status=2)
        assert remedy in text, text
    text, tables = run_import(url, *trust, "--user", "ann", status=1, WEIR_HTTP_PASSWORD="planted")
    assert list(tables["source"]) == ["a/ b"], text
    assert json.loads(tables["source"]["a/ b"]["start_offsets"]) == [current]
    assert tables["source"]["a/ b"]["smt"][0]["delete.tombstone.handling.mode"] == "tombstone"
    for each in ("is not stopped", "is paused", "# error: plugin.name", "first snapshot", "3.5",
                 "# error: start_offsets: with read.only"):
        assert each in text, (each, text)
    one = url.replace("//", "//ann:planted@") + "connectors/a%2F%20b/config"
    assert run_import(one, *trust)[1] == tables
    assert {each["method"] for each in stub.requests} == {"GET"}
    stub.stop()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="weir-import.") as DIRECTORY:
        run_scenarios([forms_of_files, without_counterpart, worker_and_references, substitutes,
                       running_connect, usual_configurations])
