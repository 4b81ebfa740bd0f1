"""An HTTP/2 server and a proxy on 127.0.0.1, for tests of the HTTP client. Both run until the
test ends."""
import collections
import contextlib
import select
import socket
import ssl
import threading

import h2.config
import h2.connection
import h2.events


def listen(serve):
    """Calls `serve(connection)` in a thread for each connection. Returns the port."""
    listener = socket.create_server(("127.0.0.1", 0))

    def run(connection):
        with connection, contextlib.suppress(OSError):
            serve(connection)

    def accept():
        while True:
            threading.Thread(target=run, args=(listener.accept()[0],), daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    return listener.getsockname()[1]


class Http2Server:
    """Speaks only HTTP/2. Passes each request to `take` and responds with 200. The connection of
    request number `hangs_at` stays open but never responds again."""

    def __init__(self, take, pair, hangs_at):
        self.take = take
        self.hangs_at = hangs_at
        self.connections = self.requests = 0
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(*pair)
        self.tls.set_alpn_protocols(["h2"])
        self.port = listen(self.serve)

    def serve(self, plain):
        self.connections += 1
        connection = self.tls.wrap_socket(plain, server_side=True)
        session = h2.connection.H2Connection(h2.config.H2Configuration(client_side=False))
        session.initiate_connection()
        bodies = collections.defaultdict(bytes)
        while data := connection.recv(65536):
            for event in session.receive_data(data):
                if isinstance(event, h2.events.DataReceived):
                    bodies[event.stream_id] += event.data
                    session.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
                elif isinstance(event, h2.events.StreamEnded):
                    self.requests += 1
                    if self.requests == self.hangs_at:
                        threading.Event().wait()
                    self.take({"body": bodies.pop(event.stream_id)})
                    session.send_headers(event.stream_id, [(":status", "200")], end_stream=True)
            connection.sendall(session.data_to_send())


class Tunnel:
    """A proxy that connects `CONNECT name` to a port of 127.0.0.1, and refuses other names."""

    def __init__(self, name, target_port):
        self.name = name
        self.target_port = target_port
        self.port = listen(self.serve)

    def serve(self, client):
        if not client.recv(65536).startswith(f"CONNECT {self.name} ".encode()):
            client.sendall(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n")
            return
        with socket.create_connection(("127.0.0.1", self.target_port)) as server:
            client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
            while True:
                ready = select.select([client, server], [], [])[0][0]
                if not (data := ready.recv(65536)):
                    return
                (server if ready is client else client).sendall(data)
