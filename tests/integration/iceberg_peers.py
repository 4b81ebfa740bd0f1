"""What the catalogs and readers of Iceberg tables share: their access to S3, and Apache's Java
library (tests/peers/IcebergPeer.java) in a process of its own."""
import contextlib
import functools
import json
import logging
import os
import subprocess
import threading
from typing import NamedTuple

from lake_python import peer

# isort: split
from pyiceberg.io.pyarrow import PyArrowFileIO

import object_store

REGION = "us-east-1"


class S3(NamedTuple):
    endpoint: str
    key: str = object_store.KEY
    secret: str = object_store.SECRET


@functools.cache
def s3_of(perform):
    """Direct access to the server of `object_store.server()`. The gateways of a Store do not suit
    outside programs, which need the length in the answer to HEAD and upload in chunks."""
    if os.environ.get("WEIR_STORE") == "minio":
        return S3(f"http://{perform.args[0]}")
    from werkzeug.serving import make_server
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server = make_server("127.0.0.1", 0, object_store.moto_application(), threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return S3(f"http://127.0.0.1:{server.port}")


def io_properties(s3):
    """For pyiceberg and Java. Without a region, they would ask AWS for it."""
    if not s3:
        return {}
    return {"s3.endpoint": s3.endpoint, "s3.access-key-id": s3.key,
            "s3.secret-access-key": s3.secret, "s3.path-style-access": "true",
            "s3.region": REGION, "client.region": REGION}


def java_properties(s3):
    kind = "aws.s3.S3FileIO" if s3 else "hadoop.HadoopFileIO"
    return {"io-impl": f"org.apache.iceberg.{kind}", **io_properties(s3)}


def require_endpoint(location, s3):
    assert s3 or not location.startswith("s3"), f"{location} needs the argument s3"


@functools.cache
def file_io(s3):
    return PyArrowFileIO(io_properties(s3))


@contextlib.contextmanager
def java_peer():
    """Yields the function that performs a command."""
    java = ["java", "-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
            "-Dfile.encoding=UTF-8", "-cp", peer("iceberg.sh"), "IcebergPeer"]
    with subprocess.Popen(java, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          encoding="utf-8") as process:
        def perform(**command):
            print(json.dumps(command), file=process.stdin, flush=True)
            answer = json.loads(process.stdout.readline() or '{"error": "Java has exited"}')
            assert "error" not in answer, answer["error"]
            return answer["result"]
        yield perform
