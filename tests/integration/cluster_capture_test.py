"""Goal: a Postgres source moves with its slot when its node freezes or no longer has it in its
file, and the slot is dropped only when no node has the source. Method: three nodes with a file
each, and a private Postgres."""
import json
import signal


from cluster import Cluster, write_file
from node import WEIR, wait_for
from reading import read_to_end
from postgres_server import Postgres, needs_postgres


IDLE = """
[node]
http = "{0.host}:{0.metrics_port}"
[broker]
[source.idle]
type = "generator"
topic = "idle"
rate = 1
"""
CAPTURE = """
[source.pg]
type = "postgres"
dsn = "{}"
"topic.prefix" = "shop"
"slot.name" = "moving"
"slot.drop_on_delete" = true
"status.update.interval.ms" = 500
"""
TOPIC = "shop.public.orders"


def holders(nodes):
    return [each for each in nodes if 'connector="pg"' in each.page("/metrics")[1]]


def holder_of(nodes):
    found = []

    def has_one():
        found[:] = holders(nodes)
        return len(found) == 1

    wait_for(has_one, 60, "one node runs the source")
    return found[0]


def adds_row(server, cluster, number):
    server.sql(f"insert into orders values ({number})")

    def ids():
        found = read_to_end(cluster.address, TOPIC, len(cluster.known_partitions(TOPIC)))
        return sorted(json.loads(each.key())["id"] for each in found)

    wait_for(lambda: cluster.partitions(TOPIC) and number in ids(), 60, f"row {number} arrives")
    assert ids() == list(range(number + 1))


def removes_source(node):
    write_file(node, "weir.toml", IDLE.format(node))
    node.process.send_signal(signal.SIGHUP)
    wait_for(lambda: "reload: done" in node.log(), 60, "the reload")


def main():
    needs_postgres()
    with Postgres() as server:
        server.sql("create table orders (id int primary key)")
        cluster = Cluster()
        for each in cluster.members:
            text = IDLE.format(each) + CAPTURE.format(server.dsn())
            each.command = [WEIR, "run", write_file(each, "weir.toml", text)]
            del each.environment["KAFKA_WEIR_METRICS_LISTENER"]
        with cluster:
            adds_row(server, cluster, 0)
            frozen = holder_of(cluster.members)
            frozen.process.send_signal(signal.SIGSTOP)
            wait_for(lambda: any("terminated process" in each.log() for each in cluster.members),
                     60, "the slot is taken over")
            frozen.process.send_signal(signal.SIGCONT)
            cluster.await_in_sync()
            adds_row(server, cluster, 1)
            left = list(cluster.members)
            for number in (2, 3):
                leaving = holder_of(left)
                left.remove(leaving)
                removes_source(leaving)
                adds_row(server, cluster, number)
            removes_source(left[0])
            wait_for(lambda: server.slot("moving") is None, 60, "the slot is dropped")


main()
