"""An S3 server for tests, behind a gateway that compares each signature with botocore's and can
lose, refuse or observe requests. The server is moto, or MinIO with WEIR_STORE=minio."""
import base64
import contextlib
import functools
import hashlib
import http.client
import itertools
import logging
import os
import re
import subprocess
import tempfile
import threading
import urllib.parse

import boto3
import botocore.auth
import botocore.awsrequest
import botocore.config
import botocore.credentials

from http_stub import Reply, Stub
from lake_python import peer
from node import free_port, wait_for

KEY, SECRET = "weir", "hush/hush+hush"
MOTO_LOCK = threading.Lock()
BUCKETS = (f"lake{number}" for number in itertools.count())


def error(status, code, more="", **headers):
    body = f"<Error><Code>{code}</Code><Message>It is so.</Message>{more}</Error>"
    return Reply(status, body.encode(), {k.replace("_", "-"): v for k, v in headers.items()})


def signer_of(request, secrets, service="s3"):
    """The access key, if botocore computes the same signature with its secret and token."""
    headers = request["headers"]
    found = re.fullmatch(r"AWS4-HMAC-SHA256 Credential=([^/]+)/\d+/([^/]+)/(\w+)/aws4_request, ?"
                         r"SignedHeaders=([^,]+), ?Signature=(\w+)",
                         headers.get("authorization", ""))
    if not found or found[1] not in secrets or found[3] != service:
        return None
    secret, token = secrets[found[1]]
    names = found[4].split(";")
    needed = {"host"} | {each for each in headers if each.startswith("x-amz-")}
    if headers.get("x-amz-security-token") != token or not needed <= set(names):
        return None
    signed = botocore.awsrequest.AWSRequest(
        request["method"], f"http://{headers['host']}{request['path']}",
        {each: headers[each] for each in names}, request["body"])
    signed.context["timestamp"] = headers["x-amz-date"]
    kind = botocore.auth.S3SigV4Auth if service == "s3" else botocore.auth.SigV4Auth
    auth = kind(botocore.credentials.Credentials(found[1], secret), service, found[2])
    text = auth.string_to_sign(signed, auth.canonical_request(signed))
    return found[1] if auth.signature(text, signed) == found[5] else None


def has_checksum(request):
    headers, body = request["headers"], request["body"]
    if headers["x-amz-content-sha256"] != "UNSIGNED-PAYLOAD":
        return headers["x-amz-content-sha256"] == hashlib.sha256(body).hexdigest()
    return headers.get("content-md5") == base64.b64encode(hashlib.md5(body).digest()).decode()


def step_of(request):
    """One of index, probe, create, part, complete, abort, read and delete."""
    method, url = request["method"], urllib.parse.urlsplit(request["path"])
    if method == "PUT":
        return "part" if url.query else "index" if url.path.endswith(".index") else "probe"
    if method == "POST":
        return "create" if url.query == "uploads" else "complete"
    return "read" if method != "DELETE" else "abort" if url.query else "delete"


@contextlib.contextmanager
def minio():
    """Yields its URL."""
    address = f"127.0.0.1:{free_port()}"
    settings = {"MINIO_ROOT_USER": KEY, "MINIO_ROOT_PASSWORD": SECRET, "MINIO_UPDATE": "off",
                "MINIO_BROWSER": "off", "MINIO_CALLHOME_ENABLE": "off", "CI": "1"}
    program = peer("minio.sh")
    with tempfile.TemporaryDirectory(prefix="weir-minio.") as directory, subprocess.Popen(
            [program, "--quiet", "server", "--address", address, f"{directory}/data"],
            env={**os.environ, **settings, "HOME": directory}, stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL) as process:
        def is_ready():
            with contextlib.suppress(OSError):
                return forward(address, {"method": "GET", "path": "/minio/health/cluster",
                                         "body": b"", "headers": {}}).status == 200
            return False
        try:
            wait_for(is_ready, 60, "MinIO")
            yield f"http://{address}"
        finally:
            process.kill()


def forward(address, request):
    with contextlib.closing(http.client.HTTPConnection(address, timeout=60)) as connection:
        connection.request(request["method"], request["path"], request["body"], request["headers"])
        response = connection.getresponse()
        return reply_of(response.status, response.read(), response.getheaders())


def reply_of(status, body, headers):
    own = ("content-length", "transfer-encoding", "connection", "date", "server")
    return Reply(status, body, {name: value for name, value in headers if name.lower() not in own})


def moto_application():
    """It serves one request at a time: moto closes a replaced object while it is still read."""
    from moto.server import create_backend_app
    application = create_backend_app("s3")
    serve = application.wsgi_app

    def serve_alone(environment, start_response):
        with MOTO_LOCK:
            return serve(environment, start_response)
    application.wsgi_app = serve_alone
    return application


@contextlib.contextmanager
def server():
    """Yields the function that performs a request."""
    if os.environ.get("WEIR_STORE") == "minio":
        with minio() as url:
            yield functools.partial(forward, url.removeprefix("http://"))
        return
    application = moto_application()
    logging.getLogger("moto").setLevel(logging.CRITICAL)

    def perform(request):
        try:
            response = application.test_client().open(
                request["path"], method=request["method"], data=request["body"],
                headers=request["headers"], base_url=f"http://{request['headers']['host']}")
        except KeyError:
            assert "uploadId=" in request["path"]  # moto does not expect an unknown one
            return error(404, "NoSuchUpload")
        return reply_of(response.status_code, response.data, response.headers)
    yield perform


def client_of(url):
    settings = botocore.config.Config(s3={"addressing_style": "path"}, proxies={},
                                      request_checksum_calculation="when_required")
    return boto3.client("s3", endpoint_url=url, aws_access_key_id=KEY, aws_secret_access_key=SECRET,
                        region_name="us-east-1", config=settings)


class Store:
    """A new bucket. `fault(request)` may return a Reply in place of the server's, and can call
    `perform(request)` itself. The test's own `client` bypasses the gateway."""

    def __init__(self, perform, tls=None):
        self.perform = perform
        self.fault = lambda _request: None
        self.secrets = {KEY: (SECRET, None)}
        self.signers, self.steps = [], []
        self.gateway = Stub(self.answer, tls).start()
        self.direct = Stub(perform).start()
        self.client = client_of(self.direct.url)
        self.bucket = next(BUCKETS)
        self.client.create_bucket(Bucket=self.bucket)

    @property
    def options(self):
        return {"s3.endpoint": self.gateway.url, "s3.access_key": KEY, "s3.secret_key": SECRET}

    def answer(self, request):
        self.gateway.requests.clear()
        signer = signer_of(request, self.secrets)
        if signer is None or not has_checksum(request):
            reply = error(403, "SignatureDoesNotMatch")
        else:
            self.signers.append(signer)
            self.steps.append(step_of(request))
            reply = self.fault(request) or self.perform(request)
        if request["method"] == "HEAD":
            reply.body = b""
        return reply

    def keys(self, hidden=False):
        pages = self.client.get_paginator("list_objects").paginate(Bucket=self.bucket)
        return [each["Key"] for page in pages for each in page.get("Contents", [])
                if hidden or ".weir/" not in each["Key"]]

    def read(self, key):
        return self.client.get_object(Bucket=self.bucket, Key=key)["Body"].read()

    def uploads(self, part):
        """The incomplete ones with this text in their key. MinIO also lists other buckets."""
        found = self.client.list_multipart_uploads(Bucket=self.bucket).get("Uploads", [])
        return [each for each in found if part in each["Key"]]

    def close(self):
        self.gateway.stop()
        self.direct.stop()
