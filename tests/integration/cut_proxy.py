"""A TCP proxy on a free port that can be cut: all connections are reset at once, or they stay open
and nothing passes, as when a cable is pulled."""
import socket
import struct
import threading

from node import free_port

PIECE = 1 << 16


class CutProxy:
    def __init__(self, target_port):
        self.target = ("127.0.0.1", target_port)
        self.port = free_port()
        self.passing = threading.Event()
        self.passing.set()
        self.changing = threading.Lock()
        self.pairs = set()
        self.refusing = False
        self.accepted = 0
        self.client_bytes = 0
        self.on_request = lambda piece: None  # called before a client's bytes are passed on
        self.listener = socket.create_server(("127.0.0.1", self.port))
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            try:
                client, _ = self.listener.accept()
            except OSError:
                return
            self.accepted += 1
            try:
                if self.refusing:
                    raise ConnectionRefusedError
                server = socket.create_connection(self.target, 5)
                server.settimeout(None)
            except OSError:
                reset(client)
                continue
            pair = (client, server)
            with self.changing:
                self.pairs.add(pair)
            for source, sink in (pair, pair[::-1]):
                threading.Thread(target=self.pump, args=(source, sink, pair), daemon=True).start()

    def pump(self, source, sink, pair):
        try:
            while piece := source.recv(PIECE):
                if source is pair[0]:
                    self.client_bytes += len(piece)
                    self.on_request(piece)
                self.passing.wait()
                sink.sendall(piece)
        except OSError:
            pass
        self.drop(pair)

    def drop(self, pair):
        with self.changing:
            self.pairs.discard(pair)
        for each in pair:
            reset(each)

    def cut(self):
        """Resets what is open; what comes later is let through."""
        with self.changing:
            pairs = list(self.pairs)
        for pair in pairs:
            self.drop(pair)
        return len(pairs)

    def stall(self):
        """Nothing passes any more, and nobody is told."""
        self.passing.clear()

    def resume(self):
        self.passing.set()

    def refuse(self, refusing=True):
        self.refusing = refusing
        if refusing:
            self.cut()

    def close(self):
        self.refusing = True
        self.passing.set()
        # A thread in accept() holds the listener open; shutdown wakes it.
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
        self.cut()


def reset(end):
    """Closes with RST, so that the other side does not take it for an orderly end."""
    try:
        end.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        end.shutdown(socket.SHUT_RDWR)
    except OSError:
        pass
    end.close()
