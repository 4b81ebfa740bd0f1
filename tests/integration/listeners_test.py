"""Goal: max.connections, max.connections.per.ip and queued.max.request.bytes bound the node,
however many listeners it has. Method: raw connections from several loopback addresses to a node
with two listeners for clients."""
import struct

from node import Node, free_port, wait_for
from wire import Connection, is_served, metadata_request

MIB = 1024 * 1024
CONNECTIONS = "kafka_server_socket_server_metrics_connection_"


def two_listeners(**options):
    first, second = free_port(), free_port()
    node = Node(listeners=f"FIRST://127.0.0.1:{first},SECOND://127.0.0.1:{second}",
                listener_security_protocol_map="FIRST:PLAINTEXT,SECOND:PLAINTEXT",
                weir_shards="1", **options)
    return node, first, second


def served(port, source):
    """A connection from that address whose question was answered; None when it was refused."""
    client = Connection(port, source=source)
    try:
        client.send(metadata_request())
        if client.receive() is not None:
            return client
    except ConnectionError:
        pass  # closed while we were still asking
    client.close()
    return None


def count(node, what, listener):
    return node.metric(f'{CONNECTIONS}{what}{{listener="{listener}"}}')


def connections_are_counted_over_all_listeners():
    node, first, second = two_listeners(max_connections="5", max_connections_per_ip="3")
    with node:
        held = [served(first, "127.0.0.2"), served(second, "127.0.0.2"), served(first, "127.0.0.2")]
        assert all(held)
        assert not served(first, "127.0.0.2"), "the fourth from one address"
        assert not served(second, "127.0.0.2"), "another listener is no way around"
        held += [served(second, "127.0.0.3"), served(second, "127.0.0.4")]
        assert all(held)
        assert not served(first, "127.0.0.5"), "the sixth in all"
        assert "max.connections.per.ip is reached" in node.log()
        assert [count(node, "refused_total", each) for each in ("FIRST", "SECOND")] == [2, 1]
        assert [count(node, "count", each) for each in ("FIRST", "SECOND")] == [2, 3]
        held.pop(0).close()
        wait_for(lambda: count(node, "count", "FIRST") == 1, 10, "a place is free")
        held.append(served(second, "127.0.0.2"))
        assert held[-1], "who leaves makes room"
        for each in held:
            each.close()
        node.stop()


def brokers_connect_when_clients_hold_every_connection():
    node, first, second = two_listeners(max_connections="1", inter_broker_listener_name="SECOND")
    with node:
        held = served(first, "127.0.0.2")
        assert held and not served(first, "127.0.0.3")
        assert served(second, "127.0.0.3")


def half_sent(port, sent):
    """A request of 16 MiB of which `sent` bytes are sent."""
    client = Connection(port, 20)
    client.socket.sendall(struct.pack(">ihhi", 16 * MIB, 0, 9, 1) + bytes(sent - 12))
    return client


def memory_is_shared_by_all_listeners():
    """Two large requests do not fit together: who holds the memory without getting on has to go,
    whichever listener the other came through."""
    node, first, second = two_listeners(queued_max_request_bytes=str(24 * MIB))
    with node:
        stalled = half_sent(first, 15 * MIB)
        wait_for(lambda: node.metric("kafka_server_request_memory_bytes") >= 15 * MIB, 10,
                 "the first is received")
        other = half_sent(second, 15 * MIB)
        assert stalled.is_closed()
        assert node.metric("weir_server_connections_evicted_total") == 1
        assert node.metric("kafka_server_request_memory_bytes") <= 24 * MIB
        assert is_served(first) and is_served(second)
        other.close()
        node.stop()


connections_are_counted_over_all_listeners()
brokers_connect_when_clients_hold_every_connection()
memory_is_shared_by_all_listeners()
