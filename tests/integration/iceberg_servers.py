"""The servers behind the gateway of iceberg_catalog.py: a small one over pyiceberg's rules for
table metadata, or Apache's Java catalog with WEIR_CATALOG=apache."""
import contextlib
import functools
import json
import os
import re
import tempfile
import threading
import urllib.parse
import uuid

from iceberg_peers import file_io, java_peer, java_properties, require_endpoint

# isort: split
import pydantic
from pyiceberg.exceptions import CommitFailedException, ValidationError
from pyiceberg.partitioning import UNPARTITIONED_PARTITION_SPEC
from pyiceberg.table.metadata import new_table_metadata
from pyiceberg.table.sorting import UNSORTED_SORT_ORDER
from pyiceberg.table.update import update_table_metadata

from http_stub import Reply
from iceberg_requests import model_of, parsed
from object_store import forward


def answer(body, status=200):
    return Reply(status, body, {"Content-Type": "application/json"})


def error(status, kind, message="It is so."):
    return answer({"error": {"message": message, "type": kind, "code": status}}, status)


class Refusal(Exception):
    """Has the arguments of error()."""


def key_of(identifier):
    return tuple(identifier.namespace.root), identifier.name


class Table:
    """One version of a table's metadata."""

    def __init__(self, metadata, version=0):
        self.metadata, self.version = metadata, version
        self.location = f"{metadata.location}/metadata/{version:05}-{uuid.uuid4()}.metadata.json"
        # pyiceberg's own method refuses format version 3.
        self.text = pydantic.BaseModel.model_dump_json(metadata, by_alias=True, exclude_none=True)

    def reply(self):
        location = json.dumps(self.location)
        return answer(f'{{"metadata-location": {location}, "metadata": {self.text}}}'.encode())


class PythonCatalog:
    """Has a method for each step of iceberg_requests.ROUTES."""

    def __init__(self, warehouse, s3):
        self.warehouse, self.s3, self.io = warehouse.rstrip("/"), s3, file_io(s3)
        self.namespaces, self.tables = {}, {}
        self.lock = threading.Lock()

    def perform(self, request):
        try:
            request = parsed(request)
            if not hasattr(self, request["step"] or ""):
                return error(404, "NotFoundException", "No such route")
            with self.lock:
                return getattr(self, request["step"])(request)
        except Refusal as refusal:
            return error(*refusal.args)
        except CommitFailedException as failure:
            return error(409, "CommitFailedException", str(failure))
        except (ValueError, ValidationError) as failure:
            return error(400, "BadRequestException", str(failure))

    def require_namespace(self, namespace):
        if namespace not in self.namespaces:
            raise Refusal(404, "NoSuchNamespaceException", f"Namespace does not exist: {namespace}")

    def require_free(self, key):
        self.require_namespace(key[0])
        if key in self.tables:
            raise Refusal(409, "AlreadyExistsException", f"Table already exists: {key}")

    def find(self, key):
        if key not in self.tables:
            raise Refusal(404, "NoSuchTableException", f"Table does not exist: {key}")
        return self.tables[key]

    def write(self, table):
        require_endpoint(table.location, self.s3)
        if not table.location.startswith("s3"):
            os.makedirs(os.path.dirname(urllib.parse.urlsplit(table.location).path), exist_ok=True)
        with self.io.new_output(table.location).create(overwrite=True) as file:
            file.write(table.text.encode())

    def config(self, _request):
        return answer({"defaults": {}, "overrides": {}})

    def list_namespaces(self, request):
        parent = request["query"].get("parent")
        parent = tuple(parent.split("\x1f")) if parent else ()
        return answer({"namespaces": sorted({each[:len(parent) + 1] for each in self.namespaces
                                             if each[:len(parent)] == parent != each})})

    def create_namespace(self, request):
        wanted = model_of(request)
        if wanted.namespace in self.namespaces:
            raise Refusal(409, "AlreadyExistsException", "Namespace already exists")
        self.namespaces[wanted.namespace] = wanted.model_dump()
        return answer(wanted.model_dump())

    def load_namespace(self, request):
        self.require_namespace(request["namespace"])
        return answer(self.namespaces[request["namespace"]])

    def namespace_exists(self, request):
        return Reply(204 if request["namespace"] in self.namespaces else 404)

    def list_tables(self, request):
        self.require_namespace(request["namespace"])
        return answer({"identifiers": [{"namespace": namespace, "name": name}
                                       for namespace, name in self.tables
                                       if namespace == request["namespace"]]})

    def create_table(self, request):
        wanted = model_of(request)
        key = request["namespace"], wanted.name
        self.require_free(key)
        if wanted.stage_create:
            raise Refusal(406, "UnsupportedOperationException", "stage-create is not served")
        folders = [re.sub(r"[^\w.-]", "_", each) for each in (*key[0], key[1])]
        table = Table(new_table_metadata(
            wanted.table_schema, wanted.partition_spec or UNPARTITIONED_PARTITION_SPEC,
            wanted.write_order or UNSORTED_SORT_ORDER,
            (wanted.location or "/".join([self.warehouse, *folders])).rstrip("/"),
            dict(wanted.properties)))
        if table.metadata.format_version == 3:
            table = Table(table.metadata.model_copy(update={"next_row_id": 0}))
        self.write(table)
        self.tables[key] = table
        return table.reply()

    def load_table(self, request):
        return self.find((request["namespace"], request["table"])).reply()

    def table_exists(self, request):
        return Reply(204 if (request["namespace"], request["table"]) in self.tables else 404)

    def drop_table(self, request):
        key = request["namespace"], request["table"]
        self.find(key)
        del self.tables[key]
        return Reply(204)

    def rename_table(self, request):
        wanted = model_of(request)
        self.find(key_of(wanted.source))
        self.require_free(key_of(wanted.destination))
        self.tables[key_of(wanted.destination)] = self.tables.pop(key_of(wanted.source))
        return Reply(204)

    def commit(self, request):
        self.transaction(request)
        return self.load_table(request)

    def transaction(self, request):
        changed = {}
        for change in model_of(request):
            key = key_of(change.identifier)
            old = changed.get(key) or self.find(key)
            for requirement in change.requirements:
                requirement.validate(old.metadata)
            metadata = update_table_metadata(old.metadata, change.updates, False, old.location)
            changed[key] = Table(metadata, old.version + 1)
        for table in changed.values():
            self.write(table)
        for key, table in changed.items():
            self.delete_old_metadata(self.tables[key].metadata, table.metadata)
        self.tables.update(changed)
        return Reply(204)

    def delete_old_metadata(self, old, new):
        if new.properties.get("write.metadata.delete-after-commit.enabled") == "true":
            kept = {each.metadata_file for each in new.metadata_log}
            for location in {each.metadata_file for each in old.metadata_log} - kept:
                with contextlib.suppress(FileNotFoundError):
                    self.io.delete(location)


@contextlib.contextmanager
def server(warehouse, s3):
    """Yields the function that performs a request, whose path has no prefix."""
    require_endpoint(warehouse, s3)
    if os.environ.get("WEIR_CATALOG") != "apache":
        yield PythonCatalog(warehouse, s3).perform
        return
    with tempfile.TemporaryDirectory(prefix="weir-catalog.") as directory, java_peer() as java:
        port = java(properties={
            "uri": f"jdbc:sqlite:{directory}/catalog.db", "clients": "1", "warehouse": warehouse,
            "jdbc.schema-version": "V1", "jdbc.strict-mode": "true", **java_properties(s3)})
        yield functools.partial(forward, f"127.0.0.1:{port}")
