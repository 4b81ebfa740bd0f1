"""Goal: /metrics shows what the table of metrics promises, with values that move. Method: a node is
used and the page is read over HTTP."""
import os
import re
import subprocess
import urllib.error
import urllib.request

from node import Node, read_text, wait_for
from raw_client import RawClient, batch
from wire import Connection, metadata_request

LISTENER = '{listener="PLAINTEXT"}'
CONNECTIONS = "kafka_server_socket_server_metrics_connection_count" + LISTENER


def get(node, path):
    with urllib.request.urlopen(f"http://127.0.0.1:{node.metrics_port}{path}", timeout=10) as page:
        return page.read().decode()


def promised_names():
    for name in ("metrics", "exporter_metrics"):
        yield from re.findall(r'X\(\w+, "(\w+)"', read_text(f"broker/server/{name}.tbl"))


def values(page):
    """Each sample of the page, by its name with the labels."""
    samples = (line.rsplit(" ", 1) for line in page.splitlines() if not line.startswith("#"))
    return {name: float(value) for name, value in samples}


def grown(before, after, name):
    return after[name] - before.get(name, 0)


def check_what_moved(before, after):
    """Between two pages three records were written, synced and read."""
    traffic = "kafka_server_broker_topic_metrics_bytes_"
    assert grown(before, after, traffic + "in_total") > 100
    assert grown(before, after, traffic + "out_total") > 100
    for api in ("Produce", "Fetch", "Metadata", "JoinGroup", "OffsetCommit"):
        labels = f'{{request="{api}"}}'
        requests = grown(before, after, "kafka_network_request_metrics_requests_total" + labels)
        times = grown(before, after,
                      "kafka_network_request_metrics_total_time_seconds_count" + labels)
        assert requests == times > 0, (api, requests, times)
    for name in ("rounds_total", "files_total", "seconds_total"):
        assert grown(before, after, "kafka_log_flush_" + name) > 0, name
    accepted = "kafka_server_socket_server_metrics_connection_creation_total" + LISTENER
    assert grown(before, after, accepted) >= 2


def check_open_connections(node):
    """Their number goes up and down with them."""
    wait_for(lambda: node.metric(CONNECTIONS) == 0, 10, "kcat's connections are gone")
    clients = [Connection(node.port) for _ in range(3)]
    for each in clients:
        each.send(metadata_request())
        assert each.receive() is not None
    assert node.metric(CONNECTIONS) == 3
    for each in clients:
        each.close()
    wait_for(lambda: node.metric(CONNECTIONS) == 0, 10, "ours are gone, too")


def traffic_of(node, topic):
    pattern = rf'^kafka_server_brokertopicmetrics_(\w+)_total{{topic="{topic}"}} (.+)$'
    return {name: float(value) for name, value in re.findall(pattern, get(node, "/metrics"), re.M)}


def check_topic_traffic(node):
    """The counts are exact, cover all shards and start again when a topic is recreated."""
    first, second = RawClient(node.port), RawClient(node.port)
    assert first.create_topics({"counted": 2}) == {"counted": 0}
    data = batch([b"a", b"b", b"c"])
    assert first.produce_many("counted", {0: data, 1: data}) == {0: (0, 0), 1: (0, 0)}
    assert second.produce("counted", 0, data) == (0, 3)
    assert second.produce("counted", 0, data[:-1] + b"x")[0] != 0
    first.fetch_many("counted", {0: 3, 1: 0})
    assert second.fetch("counted", 0, 6, wait_ms=20) == (0, 6, b"")  # the broker reads repeatedly
    assert second.fetch("counted", 0, 99)[0] != 0
    assert second.fetch("missing", 0, 0)[0] != 0
    expected = {"messagesin": 9, "bytesin": 3 * len(data), "bytesout": 2 * len(data),
                "totalproducerequests": 4, "failedproducerequests": 1,
                "totalfetchrequests": 4, "failedfetchrequests": 1}
    assert traffic_of(node, "counted") == expected, traffic_of(node, "counted")
    assert first.delete_topics(["counted"]) == {"counted": 0}
    assert traffic_of(node, "counted") == traffic_of(node, "missing") == {}
    assert first.create_topics({"counted": 1}) == {"counted": 0}
    assert traffic_of(node, "counted") == dict.fromkeys(expected, 0)


def check_exporter_values(node):
    client = RawClient(node.port)
    before = values(get(node, "/metrics"))
    strict = [("min.insync.replicas", "2")]
    assert client.create_topics({"strict": 2}, configs=strict) == {"strict": 0}
    assert client.delete_records("orders", 0, 1) == (0, 1)
    assert client.commit("slow", "orders", 0, 2) == 0
    after = values(get(node, "/metrics"))
    orders = 'topic="orders",partition="0"}'
    disk = os.statvfs(node.data)
    for name, value in {
        "kafka_topic_partition_oldest_offset{" + orders: 1,
        "kafka_topic_partition_current_offset{" + orders: 3,
        "kafka_topic_partition_in_sync_replica{" + orders: 1,
        "kafka_cluster_partition_atminisr{" + orders: 1,
        "kafka_cluster_partition_underminisr{" + orders: 0,
        # As in Kafka, the minimum is at most the number of replicas. cluster_test.py goes below it.
        'kafka_cluster_partition_atminisr{topic="strict",partition="0"}': 1,
        'kafka_cluster_partition_underminisr{topic="strict",partition="0"}': 0,
        'kafka_topic_partitions{topic="strict"}': 2,
        'kafka_consumergroup_current_offset{consumergroup="slow",' + orders: 2,
        'kafka_consumergroup_lag{consumergroup="slow",' + orders: 1,
        f'kafka_broker_info{{id="1",address="{node.address}"}}': 1,
        "kafka_server_raftmetrics_current_leader": 1,
        "weir_data_directory_size_bytes": disk.f_blocks * disk.f_frsize,
    }.items():
        assert after[name] == value, (name, after[name])
    assert grown(before, after, "kafka_server_replicamanager_leadercount") == 2
    # The topic, its setting and its two partitions.
    assert grown(before, after, "kafka_server_raftmetrics_log_end_offset") == 4
    assert grown(before, after, 'weir_shard_cpu_seconds_total{shard="0"}') > 0
    assert after["kafka_server_raftmetrics_commit_latency_avg"] > 0


def main():
    with Node(weir_shards="2") as node:
        before = values(get(node, "/metrics"))
        kcat = ["kcat", "-q", "-b", node.address]
        subprocess.run([*kcat, "-P", "-t", "orders"], input="a\nb\nc\n", text=True, check=True)
        subprocess.run([*kcat, "-G", "readers", "-e", "-c", "2", "orders",
                        "-X", "auto.offset.reset=earliest"],
                       check=True, stdout=subprocess.DEVNULL)
        page = get(node, "/metrics")
        missing = [name for name in promised_names() if f"# TYPE {name} " not in page]
        assert not missing, missing
        assert re.search(r'kafka_log_log_end_offset\{topic="orders",partition="0"\} 3', page), page
        lag = 'kafka_consumer_group_lag{group="readers",topic="orders",partition="0"} '
        assert lag in page, page
        check_what_moved(before, values(page))
        check_open_connections(node)
        check_topic_traffic(node)
        check_exporter_values(node)
        assert get(node, "/health") == "ok\n"
        try:
            get(node, "/nothing")
            raise AssertionError("a page that is not there was served")
        except urllib.error.HTTPError as error:
            assert error.code == 404
        node.stop()


main()
