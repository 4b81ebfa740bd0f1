"""Goal: other programs agree with Weir about the registry's API and topic. Method: the clients of
confluent-kafka and franz-go use the embedded registry. Karapace serves as an external registry, and
writes `_schemas` before and after Weir. Arguments select scenarios."""
import contextlib
import importlib
import json
import os
import subprocess
import sys

from connector_data import await_equal, produce
from herder_clients_test import use_clients_environment
from node import Node, wait_for, write_text
from registry_client_test import LINES, SINK, read_references, rows_of
from schema_registry import Registry, RegistryWorker, record_of
from workers import SECONDS, Worker, run_scenarios


def peer(script, *arguments):
    done = subprocess.run([f"tests/peers/{script}", *arguments], stdout=subprocess.PIPE, text=True,
                          check=False)
    if done.returncode != 0:
        sys.exit(done.returncode)
    return done.stdout.strip()


def confluent_kafka():
    api = importlib.import_module("confluent_kafka.schema_registry")
    first, second = (api.Schema(json.dumps(record_of(each)), "AVRO") for each in "ab")
    with RegistryWorker() as worker:
        client = api.SchemaRegistryClient({"url": worker.registry.url})
        made = client.register_schema_full_response("a/b", first)
        client.clear_caches()
        assert json.loads(client.get_schema_by_guid(made.guid).schema_str) == record_of("a")
        assert client.lookup_schema("a/b", first).schema_id == made.schema_id == 1
        assert not client.test_compatibility("a/b", second)
        with contextlib.suppress(api.SchemaRegistryError):
            client.register_schema("a/b", second)
        assert client.get_versions("a/b") == [1]
        client.set_compatibility("a/b", "NONE")
        assert client.get_compatibility("a/b") == "NONE"
        assert client.register_schema("a/b", second, normalize_schemas=True) == 2
        assert client.get_latest_version("a/b").version == 2
        assert client.delete_version("a/b", 2) == 2 and client.delete_subject("a/b") == [1]
        assert client.get_subjects() == []


def franz_go():
    program = peer("go.sh", "tests/clients/go", "registry")
    with RegistryWorker() as worker:
        subprocess.run([program, worker.registry.url], check=True, timeout=SECONDS)


@contextlib.contextmanager
def running_karapace(broker):
    registry = Registry()
    # Its defaults name other hosts.
    settings = {"BOOTSTRAP_URI": broker.address, "HOST": "127.0.0.1", "PORT": registry.port,
                "REGISTRY_HOST": "127.0.0.1", "REGISTRY_PORT": registry.port, "LOG_LEVEL": "ERROR",
                "KARAPACE_REGISTRY": "true", "WAITING_TIME_BEFORE_ACTING_AS_MASTER_MS": 200}
    environment = {f"KARAPACE_{key}": str(value) for key, value in settings.items()}

    def is_ready():
        assert process.poll() is None
        with contextlib.suppress(OSError):
            return registry.call("GET", "/master_available").body.get("master_available")

    with subprocess.Popen([peer("karapace.sh"), "-m", "karapace"], env=environment,
                          cwd=broker.directory) as process:
        try:
            wait_for(is_ready, 3 * SECONDS, "Karapace is ready")
            yield registry
        finally:
            process.kill()


def contents(registry):
    """Karapace also lists the schemas of deleted subjects."""
    subjects = registry.get("/subjects")
    return sorted((each["subject"], each["version"], each["id"], json.loads(each["schema"]))
                  for each in registry.get("/schemas") if each["subject"] in subjects)


def karapace():
    with Node() as broker:
        with running_karapace(broker) as registry, \
                Worker(SINK + LINES + registry.external_table, broker.address) as worker:
            await_equal(lambda: rows_of(worker), read_references(registry, worker))
            registry.register("lines-value", "int")
            write_text(os.path.join(worker.files, "a.txt"), "a line\n")
            worker.await_problem("PUT /config/lines-value")
            registry.ok("PUT", "/config/lines-value", {"compatibility": "NONE"})
            await_equal(lambda: registry.versions("lines-value"), [1, 2])
            highest = registry.register("gone", "double")
            registry.ok("DELETE", "/subjects/gone")
            before = contents(registry)
        with RegistryWorker(bootstrap=broker.address) as worker:
            registry = worker.registry
            assert contents(registry) == before, (contents(registry), before)
            assert not worker.metric("weir_registry_problems")
            assert registry.register("inner row", record_of("a")) == 1
            assert registry.register("lines-value", "float") == highest + 1
            registry.ok("DELETE", "/subjects/gone?permanent=true")
            before = contents(registry)
        # Karapace waits for a record at the last offset, which is a transaction marker.
        produce(broker.address, {"_schemas": [('{"keytype":"NOOP","magic":0}', "{}")]})
        with running_karapace(broker) as registry:
            assert contents(registry) == before


if __name__ == "__main__":
    use_clients_environment()
    run_scenarios([confluent_kafka, franz_go, karapace])
