"""An Iceberg REST catalog for tests, behind a gateway that checks and records each request, asks
for a login, vends credentials, and can lose, refuse or delay answers."""
import base64
import contextlib
import json
import urllib.parse

from iceberg_peers import io_properties

# isort: split
from pyiceberg.catalog.rest import RestCatalog

from http_stub import Reply, Stub
from iceberg_requests import ROUTES, check, parsed
from iceberg_servers import answer, error, server
from object_store import signer_of


class Bearer:
    def __init__(self, token):
        self.tokens = {token}

    def accepts(self, request):
        return request["headers"].get("authorization") in {f"Bearer {t}" for t in self.tokens}


class OAuth2(Bearer):
    """Client credentials, in the form or as Basic. `tokens.clear()` revokes all tokens."""

    def __init__(self, client="weir", secret="hush-hush", expires_in=3600):
        self.client, self.expires_in = (client, secret), expires_in
        self.tokens, self.forms = set(), []

    def issue(self, request):
        form = dict(urllib.parse.parse_qsl(request["body"].decode()))
        client = form.get("client_id"), form.get("client_secret")
        kind, _, basic = request["headers"].get("authorization", "").partition(" ")
        if kind == "Basic":
            client = tuple(map(urllib.parse.unquote_plus,
                               base64.b64decode(basic).decode().split(":", 1)))
        if client != self.client:
            return answer({"error": "invalid_client"}, 401)
        if form.get("grant_type") != "client_credentials":
            return answer({"error": "unsupported_grant_type"}, 400)
        self.forms.append(form)
        self.tokens.add(token := f"secret-token-{len(self.forms)}")
        return answer({"access_token": token, "token_type": "bearer",
                       "expires_in": self.expires_in})


class SigV4:
    """`secrets` maps an access key to its secret and session token, as in a Store."""

    def __init__(self, secrets, service="glue"):
        self.secrets, self.service = secrets, service

    def accepts(self, request):
        return signer_of(request, self.secrets, self.service) is not None


class Catalog:
    """The sink uses `url`. Other programs use `direct.url`, which has no checks, login or prefix.
    A test may change the settings at any time."""

    def __init__(self, backend, s3, tls):
        self.backend, self.s3 = backend, s3
        # May return a Reply in place of the server's, call perform(request) now or later, or wait.
        self.fault = lambda _request: None
        self.auth = None  # Bearer, OAuth2 or SigV4
        self.prefix = ""  # as it appears in a URL
        self.defaults, self.overrides = {}, {}
        self.lists_endpoints = True
        self.has_transactions = True
        self.storage_credentials = None  # properties, such as s3.access-key-id
        self.table_config = {}
        self.requests, self.violations = [], []
        self.gateway = Stub(self.answer, tls).start()
        self.direct = Stub(backend).start()
        self.url = self.gateway.url

    @property
    def steps(self):
        return [each["step"] for each in self.requests]

    def client(self):
        """pyiceberg's client, which bypasses the gateway."""
        return RestCatalog("tests", uri=self.direct.url, **io_properties(self.s3))

    def load(self, name):
        """The JSON with `metadata-location` and `metadata`, or None. The name is "namespace.table"
        or a tuple."""
        *namespace, table = name.split(".") if isinstance(name, str) else name
        parts = [urllib.parse.quote(each, safe="") for each in ("\x1f".join(namespace), table)]
        reply = self.backend({"method": "GET", "headers": {}, "body": b"",
                              "path": "/v1/namespaces/{}/tables/{}".format(*parts)})
        assert reply.status in (200, 404), reply.body
        return json.loads(reply.body) if reply.status == 200 else None

    def location(self, name):
        return (self.load(name) or {}).get("metadata-location")

    def answer(self, request):
        self.gateway.requests.clear()
        # The stub holds its lock, with which a fault that waits would stop all other requests.
        self.gateway.lock.release()
        try:
            reply = self.checked_answer(request)
        except Exception as failure:
            self.violations.append(f"{request['method']} {request['path']}: {failure!r}")
            reply = error(400, "BadRequestException", str(failure))
        finally:
            self.gateway.lock.acquire()
        if request["method"] == "HEAD":
            return Reply(reply.status, b"", reply.headers, reply.action)
        return reply

    def checked_answer(self, request):
        request = parsed(request, self.prefix)
        self.requests.append(request)
        check(request)
        if self.auth and request["step"] != "token" and not self.auth.accepts(request):
            if isinstance(self.auth, SigV4):
                return error(403, "ForbiddenException", "The signature does not match")
            return error(401, "NotAuthorizedException", "Not authorized")
        return self.fault(request) or self.perform(request)

    def perform(self, request):
        step = request["step"]
        if step == "config":
            return answer(self.config())
        if step == "token" and isinstance(self.auth, OAuth2):
            return self.auth.issue(request)
        if step == "token" or (step == "transaction" and not self.has_transactions):
            return error(404, "NotFoundException", "No such route")
        path = request["path"].replace(f"/v1/{self.prefix}/", "/v1/", 1)
        if step == "credentials":
            path = path.partition("?")[0].removesuffix("/credentials")
        reply = self.backend({**request, "path": path,
                              "headers": {"Content-Type": "application/json"}})
        if reply.status == 200 and step in ("create_table", "load_table", "credentials"):
            return answer(self.with_access(request, json.loads(reply.body)))
        return reply

    def config(self):
        prefix = {"prefix": self.prefix} if self.prefix else {}
        config = {"defaults": self.defaults, "overrides": {**prefix, **self.overrides}}
        if self.lists_endpoints:
            hidden = {"config", "token"} | (set() if self.has_transactions else {"transaction"})
            config["endpoints"] = [route for step, route in ROUTES.items() if step not in hidden]
        return config

    def with_access(self, request, table):
        """Adds `config`, and `storage-credentials` if the request asks for them."""
        vended = []
        if self.storage_credentials:
            vended = [{"prefix": table["metadata"]["location"], "config": self.storage_credentials}]
        if request["step"] == "credentials":
            return {"storage-credentials": vended}
        delegation = request["headers"].get("x-iceberg-access-delegation", "")
        if vended and "vended-credentials" in delegation:
            table["storage-credentials"] = vended
        return {**table, "config": self.table_config}


@contextlib.contextmanager
def catalog(warehouse, s3=None, tls=None):
    """Yields an empty Catalog whose tables are below a path, a file:// or an s3:// URL. Fails at
    the end if a request has broken the protocol, or a fault has raised an exception."""
    with server(warehouse, s3) as backend:
        started = Catalog(backend, s3, tls)
        try:
            yield started
        finally:
            started.gateway.stop()
            started.direct.stop()
            assert not started.violations, "\n".join(started.violations[:5])
