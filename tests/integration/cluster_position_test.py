"""Goal: an exactly-once source waits for its newest position while a new leader of connect-offsets
does not know the high watermark. Method: a worker outside the cluster reads a file; the brokers of
that topic are killed, and one returns with an old checkpoint."""
import os
import re

from cluster import Cluster, Member, write_file
from node import WEIR, wait_for
from raw_client import RawClient
from reading import read_to_end

RARELY_MS = 600_000
PIPELINE = """
[node]
data_dir = "{0.directory}/worker"
http = ""
[kafka]
bootstrap = "{0.address}"
[source.log]
type = "file"
paths = ["{0.directory}/in.txt"]
topic = "lines"
"""


class Worker(Member):
    """Has a directory and a log like a node, but no broker."""

    def __init__(self, broker):
        super().__init__(0)
        self.port = broker.port
        self.command = [WEIR, "run", write_file(self, "weir.toml", PIPELINE.format(self))]
        self.count = 0

    def __enter__(self):
        return self

    def add_lines(self, count):
        with open(os.path.join(self.directory, "in.txt"), "a", encoding="ascii") as file:
            file.writelines(f"line{self.count + each}\n" for each in range(count))
        self.count += count

    def lines(self):
        return [each.value() for each in read_to_end(self.address, "lines", 1)]

    def await_lines(self):
        wait_for(lambda: len(set(self.lines())) == self.count, 60, "all lines are in the topic")


def await_isr(cluster, members):
    def has_them():
        return [sorted(each.isrs) for each in cluster.partitions("connect-offsets")] == [members]

    wait_for(has_them, 60, f"the ISR of connect-offsets is {members}")


def count_list_offsets(node):
    found = re.search(r'_requests_total{request="ListOffsets"} (\d+)', node.page("/metrics")[1])
    return int(found[1]) if found else 0


def high_watermark(node):
    return RawClient(node.port).list_offset("lines", 0, -1)


def waits_for_the_newest_position(cluster, worker):
    cluster.create("connect-offsets", 1, replica_assignment=[[2, 3]],
                   config={"cleanup.policy": "compact"})
    cluster.create("lines", 1, replica_assignment=[[1]])
    worker.add_lines(100)
    worker.launch()
    worker.await_lines()
    worker.stop()
    cluster[3].kill()
    await_isr(cluster, [2])
    cluster[2].kill()
    cluster[2].start()
    written = high_watermark(cluster[1])
    worker.launch()
    wait_for(lambda: count_list_offsets(cluster[2]) >= 3 or high_watermark(cluster[1]) > written,
             60, "the source asks again, or writes")
    cluster[3].start()
    worker.add_lines(1)
    worker.await_lines()
    assert len(worker.lines()) == worker.count


members = [Member(1), Member(2, "broker"), Member(3, "broker")]
with Cluster(members, transaction_state_log_num_partitions=1, transaction_state_log_min_isr=1,
             log_flush_offset_checkpoint_interval_ms=RARELY_MS,
             replica_high_watermark_checkpoint_interval_ms=RARELY_MS) as nodes:
    with Worker(nodes[1]) as outside:
        waits_for_the_newest_position(nodes, outside)
