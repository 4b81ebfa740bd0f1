"""Goal: three nodes that release a8c0fae has written open whole, and their capture, transform and
sink continue exactly once, without a new snapshot. Method: run the archive's nodes and Postgres
server, compare every record with the archive's list, and then insert more rows."""
import contextlib
import json
import os
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient

from node import WEIR, free_port, wait_for
from postgres_server import Postgres, needs_postgres
from reading import read_to_end

ARCHIVE = Path(__file__).resolve().parents[1] / "compat/a8c0fae.tar.xz"
TRUST = "host all all 127.0.0.1/32 trust\nhost replication all 127.0.0.1/32 trust\n"
SNAPSHOT_ROWS, ARCHIVED_ROWS, ALL_ROWS = 100, 200, 300


@contextlib.contextmanager
def running_nodes(folder, postgres_port):
    """Yields the bootstrap address. The nodes must stop cleanly at the end."""
    port = free_port()
    shared = {**os.environ, "PORT": str(port), "QUORUM": str(free_port()),
              "PGPORT": str(postgres_port)}
    logs = {number: folder / f"node-{number}.log" for number in "123"}
    processes = []

    def are_ready():
        assert all(each.poll() is None for each in processes), "a node does not start"
        return all(" I ready: " in log.read_text() for log in logs.values())

    try:
        for number, log in logs.items():
            with log.open("wb") as out:
                processes.append(subprocess.Popen(
                    [os.path.abspath(WEIR), "run", "weir.toml"], cwd=folder, stdout=out, stderr=out,
                    env={**shared, "NODE": number}))
        wait_for(are_ready, 90, "the nodes are ready")
        yield ",".join(f"127.0.0.{number}:{port}" for number in logs)
        for each in processes:
            each.terminate()
        assert [each.wait(90) for each in processes] == [0, 0, 0]
    except BaseException:
        for log in logs.values():
            print(f"--- the end of {log.name}:\n{log.read_text()[-3000:]}", file=sys.stderr)
        raise
    finally:
        for each in processes:
            each.kill()
            each.wait()


def committed_offsets(address):
    group = Consumer({"bootstrap.servers": address, "group.id": "readers"})
    found = []

    def is_answered():
        # The coordinator moves when the preferred leaders return.
        with contextlib.suppress(KafkaException):
            found.extend(group.committed([TopicPartition("plain", n) for n in range(3)], 20))
        return found

    wait_for(is_answered, 60, "the group's offsets")
    group.close()
    return [each.offset for each in found]


def contents(address):
    """In the form of records.json."""
    admin = AdminClient({"bootstrap.servers": address})
    topics = admin.list_topics(timeout=20).topics
    found = {"committed": committed_offsets(address)}
    for topic in ("plain", "shop.public.orders", "even"):
        for index, partition in topics[topic].partitions.items():
            found[f"{topic}-{index}"] = [partition.replicas, []]
        for each in read_to_end(address, topic, len(topics[topic].partitions)):
            found[f"{topic}-{each.partition()}"][1].append(
                [each.offset(), repr(each.key()), repr(each.value()), each.timestamp()[1],
                 repr(each.headers())])
    return found


def delivered(folder):
    rows = (json.loads(line) for path in folder.glob("out/*.jsonl")
            for line in path.read_text().splitlines())
    return sorted((row["id"], row["op"]) for row in rows)


def check(folder):
    expected = json.loads((folder / "records.json").read_text())
    even_rows = [(n, "r" if n <= SNAPSHOT_ROWS else "c") for n in range(2, ALL_ROWS + 1, 2)]
    with Postgres(rules=TRUST, copy_of=folder / "pg") as server, \
            running_nodes(folder, server.port) as address:
        found = contents(address)
        assert found.keys() == expected.keys(), found.keys()
        for key, wanted in expected.items():
            assert found[key] == wanted, f"{key} differs"
        server.sql("INSERT INTO orders SELECT n, n / 4.0 "
                   f"FROM generate_series({ARCHIVED_ROWS + 1}, {ALL_ROWS}) n")
        wait_for(lambda: set(delivered(folder)) >= set(even_rows), 90, "the new rows are in files")
    assert delivered(folder) == even_rows, delivered(folder)


needs_postgres()
with tempfile.TemporaryDirectory(prefix="weir-compat.") as top:
    with tarfile.open(ARCHIVE) as files:
        files.extractall(top)
    for kind in ("clean", "crashed"):
        check(Path(top, kind))
        print(f"{ARCHIVE.name}, {kind}: opens whole and continues")
