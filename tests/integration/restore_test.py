"""Goal: the commands of docs/UPGRADE.md work, and a restore has the effects that the page lists.
Method: a pipeline with a Postgres source, a file source, a transform and a file sink is backed up,
runs on, is killed, and is restored with the page's commands, once for each value of on_gap."""
import json
import os
import re
import shutil
import subprocess
import time
from pathlib import Path

import confluent_kafka

from node import WEIR, wait_for
from postgres_capture import Capture
from postgres_server import Postgres, needs_postgres
from reading import read_to_end

PAGE = Path(__file__).resolve().parents[2] / "docs/UPGRADE.md"
# Unpacking fails if the page gains a command that this test does not run.
CHECK, FEATURES, BACK_UP, RESTORE, REMOVE_INDEX = re.findall(
    r"^```sh\n(.*?)^```$", PAGE.read_text(encoding="utf-8"), re.M | re.S)
# With equal timestamps, the file sink cannot detect by itself that an offset was reused.
ORDER_TIME_MS = int(time.time() * 1000)
# Fewer files to copy and delete.
BROKER = '"offsets.topic.num.partitions" = 1\n"transaction.state.log.num.partitions" = 1\n'
OTHER_COMPONENTS = """
[source.app]
type  = "file"
paths = ["{directory}/app.log"]
topic = "lines"

[transform.upper]
sql = "SELECT upper(message) AS _value FROM lines"
to  = "upper"

[sink.archive]
type = "file"
from = ["orders"]
path = "{directory}/out/{partition}-{offset}.jsonl"
roll = { idle = "100ms" }
"""


def shell(pipeline, commands, status=0):
    path = os.path.dirname(os.path.abspath(WEIR)) + ":" + os.environ["PATH"]
    done = subprocess.run(["bash", "-euc", commands.replace("127.0.0.1:9092", pipeline.address)],
                          cwd=pipeline.directory, env={**os.environ, "PATH": path}, text=True,
                          capture_output=True, timeout=60, check=False)
    assert done.returncode == status, f"{commands}: {done.returncode}: {done.stdout}{done.stderr}"
    return done.stdout


def expect_topic(pipeline, topic, expected, decode=bytes.decode):
    with pipeline.reader(topics=[topic]) as reader:
        reader.until(lambda: len(reader.of(topic)) >= len(expected), 60, f"{expected} in {topic}")
    records = read_to_end(pipeline.address, topic, 1, isolation_level="read_committed",
                          fetch_wait_max_ms=20)
    found = [each.value() and decode(each.value()) for each in records]
    assert found == expected, f"{topic}: {found}, expected {expected}"


def expect_changes(pipeline, *expected):
    """A change is its op and its row's id, such as "c2"; None is a tombstone."""
    def change(value):
        event = json.loads(value)
        return f"{event['op']}{(event['after'] or event['before'])['id']}"
    expect_topic(pipeline, "shop.public.items", list(expected), change)


def archive_order(pipeline, number):
    """Produces an order. The sink's files must then hold the orders 1 to `number`, each once."""
    def archived():
        return sorted(json.loads(line)["order"]
                      for path in Path(pipeline.path("out")).glob("[!.]*.jsonl")
                      for line in path.read_text(encoding="utf-8").splitlines())
    producer = confluent_kafka.Producer({"bootstrap.servers": pipeline.address})
    producer.produce("orders", json.dumps({"order": number}), timestamp=ORDER_TIME_MS)
    assert producer.flush(60) == 0
    wait_for(lambda: number in archived(), 60, f"order {number} is in a file")
    assert archived() == list(range(1, number + 1)), archived()


def restore(pipeline):
    shell(pipeline, RESTORE)
    shutil.rmtree(pipeline.path("before-restore"))


def backs_up_only_when_stopped(pipeline):
    shell(pipeline, "echo a >> app.log")
    archive_order(pipeline, 1)
    expect_changes(pipeline, "r1")
    expect_topic(pipeline, "upper", ["A"])
    shell(pipeline, CHECK)
    listed = re.findall(r"Feature: (\S+)", shell(pipeline, FEATURES))
    documented = re.findall(r"^\| `([\w.]+\.version)`", PAGE.read_text(encoding="utf-8"), re.M)
    assert listed and set(listed) <= set(documented), listed
    shell(pipeline, BACK_UP, status=1)
    assert not os.path.exists(pipeline.path("weir-backup.tar.gz"))
    pipeline.stop()
    shell(pipeline, BACK_UP)


def resumes_from_a_current_backup(pipeline, server):
    restore(pipeline)
    server.sql("insert into items values (2); delete from items where id = 1")
    end = server.value("select pg_current_wal_lsn()::text")
    shell(pipeline, "echo b >> app.log")
    pipeline.start()
    archive_order(pipeline, 2)
    expect_changes(pipeline, "r1", "c2", "d1", None)
    expect_topic(pipeline, "upper", ["A", "B"])
    passed = f"select confirmed_flush_lsn >= '{end}' from pg_replication_slots"
    wait_for(lambda: server.value(passed), 60, "the slot has passed the changes")
    pipeline.kill()


def reports_the_gap_of_an_old_backup(pipeline):
    restore(pipeline)
    shell(pipeline, REMOVE_INDEX)
    pipeline.start()
    wait_for(lambda: pipeline.state() == "FAILED", 60, "the Postgres source fails")
    assert "on_gap" in pipeline.trace(), pipeline.trace()
    expect_changes(pipeline, "r1")
    expect_topic(pipeline, "upper", ["A", "B"])
    archive_order(pipeline, 3)  # It reuses the offset of order 2.
    expect_topic(pipeline, "orders", [1, 3], lambda value: json.loads(value)["order"])
    pipeline.stop()


def recovers(pipeline, server, options, row, expected):
    restore(pipeline)
    pipeline.options(options, OTHER_COMPONENTS)
    pipeline.start().wait_streaming(server, "restored")
    server.sql(f"insert into items values ({row})")
    expect_changes(pipeline, *expected)
    pipeline.stop()


def main():
    needs_postgres()
    with Postgres() as server:
        server.sql("create table items(id int primary key); insert into items values (1)")
        options = {"dsn": server.dsn(), "tables": ["public.items"], "topic.prefix": "shop",
                   "slot.name": "restored"}
        with Capture(options, OTHER_COMPONENTS, broker=BROKER, flush="commit") as pipeline:
            pipeline.wait_streaming(server, "restored")
            backs_up_only_when_stopped(pipeline)
            resumes_from_a_current_backup(pipeline, server)
            reports_the_gap_of_an_old_backup(pipeline)
            # Neither setting brings back the deletion of row 1.
            recovers(pipeline, server, {**options, "on_gap": "accept"}, 3, ["r1", "c3"])
            recovers(pipeline, server, {**options, "on_gap": "resnapshot"}, 4,
                     ["r1", "r2", "r3", "c4"])
    print("backup and restore work as documented")


main()
