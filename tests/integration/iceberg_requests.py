"""Checks requests to an Iceberg REST catalog. No package contains the catalog's OpenAPI document,
so the default is pyiceberg's routes and models. WEIR_ICEBERG_OPENAPI may name a copy of
open-api/rest-catalog-open-api.yaml from Apache Iceberg's sources, which is then applied too."""
import functools
import json
import os
import re
import urllib.parse

import lake_python  # noqa: F401 (it must precede the libraries)

# isort: split
import pydantic
import yaml
from pyiceberg.catalog.rest import CreateTableRequest
from pyiceberg.table import CommitTableRequest, TableIdentifier

NAMESPACES = "/v1/{prefix}/namespaces"
TABLES = NAMESPACES + "/{namespace}/tables"
TABLE = TABLES + "/{table}"
ROUTES = {
    "config": "GET /v1/config",
    "token": "POST /v1/oauth/tokens",
    "list_namespaces": f"GET {NAMESPACES}",
    "create_namespace": f"POST {NAMESPACES}",
    "load_namespace": f"GET {NAMESPACES}/{{namespace}}",
    "namespace_exists": f"HEAD {NAMESPACES}/{{namespace}}",
    "list_tables": f"GET {TABLES}",
    "create_table": f"POST {TABLES}",
    "load_table": f"GET {TABLE}",
    "table_exists": f"HEAD {TABLE}",
    "commit": f"POST {TABLE}",
    "drop_table": f"DELETE {TABLE}",
    "credentials": f"GET {TABLE}/credentials",
    "rename_table": "POST /v1/{prefix}/tables/rename",
    "transaction": "POST /v1/{prefix}/transactions/commit",
}
TYPES = {"string": (str,), "integer": (int,), "number": (int, float), "boolean": (bool,),
         "array": (list,), "object": (dict,), "null": (type(None),)}


def parsed(request, prefix=""):
    """The request with `step` (a key of ROUTES, or None), `query`, `json`, and the `namespace`
    (a tuple) and `table` of its path."""
    url = urllib.parse.urlsplit(request["path"])
    found = {"step": None, "json": None, "namespace": None, "table": None,
             "query": dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))}
    for step, route in ROUTES.items():
        pattern = re.sub(r"{(\w+)}", r"(?P<\1>[^/]+)", route.replace("/{prefix}", "\0"))
        pattern = pattern.replace("\0", re.escape(f"/{prefix}") if prefix else "")
        if match := re.fullmatch(pattern, f"{request['method']} {url.path}"):
            names = {name: urllib.parse.unquote(text) for name, text in match.groupdict().items()}
            found.update(names, step=step)
    if found["namespace"]:
        found["namespace"] = tuple(found["namespace"].split("\x1f"))
    if request["body"] and found["step"] != "token":
        found["json"] = json.loads(request["body"])
    return {**request, **found}


class CreateNamespace(pydantic.BaseModel):
    namespace: tuple[str, ...]
    properties: dict[str, str] = {}


class Rename(pydantic.BaseModel):
    source: TableIdentifier
    destination: TableIdentifier


def model_of(request):
    """The body in pyiceberg's models. A commit, like a transaction, is a list of changes."""
    step, body = request["step"], request["json"]
    if step == "create_table":
        optional = dict.fromkeys(("location", "partition-spec", "write-order"))
        return CreateTableRequest.model_validate({**optional, **body})
    if step == "commit":
        identifier = {"namespace": request["namespace"], "name": request["table"]}
        return [CommitTableRequest.model_validate({**body, "identifier": identifier})]
    if step == "transaction":
        return [CommitTableRequest.model_validate(each) for each in body["table-changes"]]
    model = {"create_namespace": CreateNamespace, "rename_table": Rename}.get(step)
    return model and model.model_validate(body)


def model_faults(sent, kept, place):
    """Finds the members that a model has ignored or converted."""
    if type(sent) is not type(kept):
        return [f"{place} is {sent!r}, but pyiceberg reads {kept!r}"]
    if isinstance(sent, list):
        return [fault for at, pair in enumerate(zip(sent, kept))
                for fault in model_faults(*pair, f"{place}[{at}]")]
    if not isinstance(sent, dict):
        return []
    if place.endswith(".summary"):
        kept = dict.fromkeys(sent, "text")
    return [fault for name in sent if name != "last-column-id"  # deprecated, but allowed
            for fault in model_faults(sent[name], kept.get(name), f"{place}.{name}")]


def body_faults(request):
    model, body = model_of(request), request["json"]
    if model is None:
        return []
    if not isinstance(model, list):
        return model_faults(body, model.model_dump(mode="json", warnings=False), "body")
    changes = body["table-changes"] if request["step"] == "transaction" else [body]
    return [fault for sent, kept in zip(changes, model) for fault in model_faults(
        {"requirements": None, "updates": None, **sent},
        kept.model_dump(mode="json", warnings=False), "change")]


class Document:
    """Stricter than OpenAPI: an object or a query may have only the documented members."""

    def __init__(self, path):
        with open(path, encoding="utf-8") as file:
            self.root = yaml.load(file, yaml.CSafeLoader)

    def resolved(self, node):
        while "$ref" in node:
            node = functools.reduce(dict.get, node["$ref"].split("/")[1:], self.root)
        return node

    def merged(self, schema):
        """One schema with all that `allOf` adds, except a base's discriminator."""
        schema = self.resolved(schema)
        parts = [*map(self.merged, schema.get("allOf", ())), schema]
        whole = {key: value for part in parts for key, value in part.items()}
        whole["discriminator"] = schema.get("discriminator")
        whole["required"] = [name for part in parts for name in part.get("required", ())]
        whole["properties"] = {name: member for part in parts
                               for name, member in part.get("properties", {}).items()}
        return whole

    def faults(self, value, schema, place):
        schema = self.merged(schema)
        if schema["discriminator"] and isinstance(value, dict):
            kind = value.get(schema["discriminator"]["propertyName"])
            if target := schema["discriminator"]["mapping"].get(kind):
                return self.faults(value, {"$ref": target}, place)
            return [f"{place} has the unknown kind {kind!r}"]
        if choices := schema.get("oneOf") or schema.get("anyOf"):
            # The choices of the document's `oneOf` overlap, so one match is enough.
            return min((self.faults(value, each, place) for each in choices),
                       key=lambda found: ("must be one of" in str(found), len(found)))
        if value is None and schema.get("nullable"):
            return []
        if "type" in schema and type(value) not in TYPES[schema["type"]]:
            return [f"{place} must be of type {schema['type']}, not {value!r}"]
        allowed = [schema["const"]] if "const" in schema else schema.get("enum")
        if allowed and value not in allowed:
            return [f"{place} must be one of {allowed}, not {value!r}"]
        if schema.get("format") == "int64" and not -2**63 <= value < 2**63:
            return [f"{place} does not fit 64 bits"]
        if isinstance(value, list):
            return [fault for at, each in enumerate(value)
                    for fault in self.faults(each, schema["items"], f"{place}[{at}]")]
        return self.member_faults(value, schema, place) if isinstance(value, dict) else []

    def member_faults(self, value, schema, place):
        found = [f"{place} lacks {name}" for name in schema["required"] if name not in value]
        for name, member in value.items():
            if rule := schema["properties"].get(name, schema.get("additionalProperties")):
                found += self.faults(member, rule, f"{place}.{name}")
            else:
                found.append(f"{place}.{name} is not documented")
        return found

    def parameter_faults(self, request, parameters):
        found, unknown = [], set(request["query"])
        for parameter in map(self.resolved, parameters):
            name, schema = parameter["name"], self.resolved(parameter["schema"])
            texts = {"query": request["query"], "header": request["headers"]}.get(parameter["in"])
            key = name.lower() if parameter["in"] == "header" else name
            if not texts or key not in texts:
                continue
            unknown.discard(name)
            value = texts[key]
            if schema["type"] == "array":
                value = value.split(",")
            elif schema["type"] != "string":
                value = json.loads(value.lower())
            found += self.faults(value, schema, name)
        return found + [f"the parameter {name} is not documented" for name in sorted(unknown)]

    def request_faults(self, request):
        method, path = ROUTES[request["step"]].split()
        item = self.root["paths"][path]
        operation = item[method.lower()]
        found = self.parameter_faults(
            request, item.get("parameters", []) + operation.get("parameters", []))
        content = operation.get("requestBody", {}).get("content", {})
        if "application/json" in content:
            found += self.faults(request["json"], content["application/json"]["schema"], "body")
        return found


@functools.cache
def document():
    path = os.environ.get("WEIR_ICEBERG_OPENAPI")
    return path and Document(path)


def check(request):
    """Raises an exception if a parsed request breaks the protocol."""
    if request["step"] is None:
        raise ValueError("unknown route")
    kind = request["headers"].get("content-type", "").split(";")[0]
    wanted = "x-www-form-urlencoded" if request["step"] == "token" else "json"
    if request["method"] == "POST" and kind != f"application/{wanted}":
        raise ValueError(f"Content-Type must be application/{wanted}, not {kind!r}")
    if request["method"] != "POST" and request["body"]:
        raise ValueError("unexpected body")
    if faults := (document() and document().request_faults(request)) or body_faults(request):
        raise ValueError("; ".join(faults))
