"""Goal: a node that release 920d972 has written opens whole, and its pipeline continues without a
line lost or repeated. Method: run the archive's node, and compare every record, group offset and
setting with the archive's list."""
import glob
import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile

import confluent_kafka
from confluent_kafka.admin import AdminClient, ConfigResource
from node import WEIR, free_port, read_text, wait_for, write_text
from reading import read_to_end

ARCHIVE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../compat/920d972.tar.xz")
LINES = 70  # that the source had read; one more comes


def read_all(address, topics):
    """As the archive has them: by isolation level, topic and partition."""
    found = {}
    for isolation in ("read_committed", "read_uncommitted"):
        for topic, partitions in topics.items():
            for index in range(partitions):
                found[f"{isolation} {topic}-{index}"] = []
            for each in read_to_end(address, topic, partitions, isolation_level=isolation):
                found[f"{isolation} {topic}-{each.partition()}"].append(
                    [each.offset(), (each.key() or b"").decode(), (each.value() or b"").decode(),
                     each.timestamp()[1], [[k, v.decode()] for k, v in each.headers() or []]])
    return found


def look(address):
    admin = AdminClient({"bootstrap.servers": address})
    topics = {name: len(of.partitions) for name, of in admin.list_topics(timeout=10).topics.items()
              if not name.startswith(("__", "connect-", "weir-cuts"))}
    resource = ConfigResource("topic", "latest")
    configs = admin.describe_configs([resource])[resource].result()
    group = confluent_kafka.Consumer({"bootstrap.servers": address, "group.id": "readers"})
    asked = [confluent_kafka.TopicPartition("orders", index) for index in range(3)]
    committed = [each.offset for each in group.committed(asked, timeout=10)]
    group.close()
    return {"records": read_all(address, topics), "committed": committed,
            "latest": {key: configs[key].value for key in ("cleanup.policy", "retention.ms")}}


def numbers_in_files(folder):
    lines = []
    for path in glob.glob(f"{folder}/out/logs.raw/*.jsonl"):
        with open(path, encoding="utf-8") as rows:
            lines += [json.loads(row)["message"] for row in rows]
    return sorted(int(line.split()[1]) for line in lines)


def check(folder, expected):
    address = f"127.0.0.1:{free_port()}"
    text = re.sub(r'listen = ".*"', f'listen = "{address}"', read_text(f"{folder}/weir.toml"))
    write_text(f"{folder}/weir.toml", text)
    log_path = f"{folder}/run.log"

    def log():
        return read_text(log_path, errors="replace")

    with open(log_path, "wb") as out:
        process = subprocess.Popen([os.path.abspath(WEIR), "run", "weir.toml"], cwd=folder,
                                   stdout=out, stderr=out)
    try:
        def ready():
            assert process.poll() is None, "it does not start:\n" + log()
            return " I ready: " in log()

        wait_for(ready, 30, "it is ready")
        found = look(address)
        assert found["records"].keys() == expected["records"].keys(), found["records"].keys()
        for key, wanted in expected["records"].items():
            assert found["records"][key] == wanted, f"{key} differs"
        for key in ("committed", "latest"):
            assert found[key] == expected[key], f"{key}: {found[key]}, not {expected[key]}"
        with open(f"{folder}/logs/a.log", "a", encoding="utf-8") as file:
            file.write(f"line {LINES + 1} of the second run\n")
        wait_for(lambda: len(numbers_in_files(folder)) > LINES, 30, "the pipeline goes on")
        assert numbers_in_files(folder) == list(range(1, LINES + 2)), numbers_in_files(folder)
        process.terminate()
        assert process.wait(30) == 0
    except AssertionError:
        print("--- the end of the log:\n" + log()[-4000:], file=sys.stderr)
        raise
    finally:
        if process.poll() is None:
            process.kill()
            process.wait()


def main():
    with tempfile.TemporaryDirectory(prefix="weir-compat.") as top:
        with tarfile.open(ARCHIVE) as files:
            files.extractall(top)
        for kind in ("clean", "crashed"):
            with open(f"{top}/{kind}.json", encoding="utf-8") as file:
                check(f"{top}/{kind}", json.load(file))
            print(f"{os.path.basename(ARCHIVE)}, {kind}: opens whole and continues")


main()
