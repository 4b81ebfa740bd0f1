"""A client of a schema registry for tests, and a worker with the embedded registry."""
import json
import struct
import urllib.parse

from node import free_port
from workers import Rest, Worker


def subject_path(subject, tail=""):
    return "/subjects/" + urllib.parse.quote(subject, safe="") + tail


def framed(schema_id, value):
    """Confluent's wire format."""
    return struct.pack(">bi", 0, schema_id) + value


class Registry(Rest):
    """In a pipeline file, `table` starts the embedded registry on this port, and `external_table`
    uses it from another process. Schemas are Python values."""

    def __init__(self, port=None):
        super().__init__(port or free_port())
        self.url = f"http://127.0.0.1:{self.port}"
        self.table = f'\n[registry]\nlisten = "127.0.0.1:{self.port}"\n'
        self.external_table = f'\n[registry]\nurl = ["{self.url}"]\n'

    def register(self, subject, schema, **more):
        body = {"schema": json.dumps(schema), **more}
        return self.ok("POST", subject_path(subject, "/versions"), body)["id"]

    def versions(self, subject):
        answer = self.call("GET", subject_path(subject, "/versions"))
        return answer.body if answer.status == 200 else []

    def latest(self, subject):
        return json.loads(self.get(subject_path(subject, "/versions/latest"))["schema"])

    def schema(self, schema_id):
        return json.loads(self.get(f"/schemas/ids/{schema_id}")["schema"])


class RegistryWorker(Worker):
    """`options` has further lines of [registry]."""

    def __init__(self, body="", options="", **more):
        self.registry, self.options = Registry(), options
        super().__init__(body, **more)

    def write(self, body, node=""):
        super().write(body + self.registry.table + self.options, node)


def record_of(*fields):
    """A record schema with required fields of type long."""
    return {"type": "record", "name": "row",
            "fields": [{"name": each, "type": "long"} for each in fields]}
