"""A reverse proxy that serves a worker's HTTP port below a sub-path, and nothing outside it.
With WEIR_CONSOLE_SOURCE=1 it serves the console's files from the source tree, so that a change to
them needs no build."""
import contextlib
import http.client
import mimetypes
import os
import pathlib
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PREFIX = "/tools/weir"
SOURCE = pathlib.Path(__file__).resolve().parents[2] / "cli/console/page"
SERVES_SOURCE = os.environ.get("WEIR_CONSOLE_SOURCE") == "1"
HOP_HEADERS = {"connection", "content-length", "transfer-encoding"}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_arguments):
        pass

    def forward(self, path, body):
        link = http.client.HTTPConnection("127.0.0.1", self.server.upstream_port, 120)
        with contextlib.closing(link):
            link.request(self.command, path, body, dict(self.headers))
            response = link.getresponse()
            return response.status, response.getheaders(), response.read()

    def source_file(self, file):
        """The file, with the program's content security policy."""
        headers = self.forward("/console/", None)[1] if file.suffix == ".html" else []
        policy = [each for each in headers if each[0].lower() == "content-security-policy"]
        return 200, [("Content-Type", mimetypes.guess_type(file)[0]), *policy], file.read_bytes()

    def answer(self, body):
        if not self.path.startswith(PREFIX + "/"):
            return 404, [], b"outside of the sub-path"
        if self.server.is_cut:
            return 502, [], b"Bad Gateway"
        path = self.path.removeprefix(PREFIX)
        self.server.requests.append((self.command, path))
        if (held := self.server.held) and f"{self.command} {path}".startswith(held):
            self.server.released.wait()
        if SERVES_SOURCE and path.startswith("/console/"):
            file = (SOURCE / (path.removeprefix("/console/") or "index.html")).resolve()
            if file.is_relative_to(SOURCE) and file.is_file():
                return self.source_file(file)
        return self.forward(path, body)

    def do_GET(self):
        request = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        try:
            status, headers, body = self.answer(request or None)
        except (OSError, http.client.HTTPException):
            status, headers, body = 502, [], b"Bad Gateway"
        self.send_response_only(status)
        for name, value in headers:
            if name.lower() not in HOP_HEADERS:
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_PUT = do_PATCH = do_DELETE = do_GET

    def handle(self):
        with contextlib.suppress(ConnectionError):  # the browser has left the page
            super().handle()


class PathProxy(ThreadingHTTPServer):
    """`url` is the console's address. `requests` has the method and path of each request. While
    `is_cut` is set, the proxy answers 502."""
    request_queue_size = 128

    def __init__(self, upstream_port):
        super().__init__(("127.0.0.1", 0), Handler)
        self.upstream_port, self.is_cut, self.requests = upstream_port, False, []
        self.url = f"http://127.0.0.1:{self.server_port}{PREFIX}/console/"
        self.held, self.released = None, threading.Event()

    @contextlib.contextmanager
    def holding(self, beginning):
        """Delays the requests that begin with a text such as "GET /jobs/"."""
        self.released.clear()
        self.held = beginning
        try:
            yield
        finally:
            self.held = None
            self.released.set()

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, kind, value, trace):
        self.shutdown()
        self.server_close()
