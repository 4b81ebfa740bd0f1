"""Goal: examples/quickstart.sh captures the logs of this machine, each line once in the topics, the
files and at the HTTP endpoint, and the changes of a shop's database, in topics, files and a view.
Its output fits on two screens and ends with the console's address. It runs until Ctrl-C, and then
leaves no process and no data behind.
Method: the script runs as at a terminal, in a session of its own, on this machine's logs, on logs
of our own and on none. Outside clients query what it has started; then it gets the signal that
Ctrl-C sends. A copy of the script with a failing stand-in for cmake shows what a build prints."""
import contextlib
import glob
import json
import os
import pty
import re
import shutil
import signal
import subprocess
import tempfile
import urllib.request
from decimal import Decimal

import psycopg2
from confluent_kafka.admin import AdminClient

from node import read_text, wait_for, write_text
from postgres_capture import TopicReader
from reading import read_to_end

BUILD_SECONDS = 900
STOP_SECONDS = 30
LINES_MAX = 48
COLUMNS_MAX = 100
SPENT = """SELECT name, count(DISTINCT o.id), sum(quantity * price) FROM customers c
           JOIN orders o ON customer_id = c.id JOIN order_items ON order_id = o.id GROUP BY c.id"""


def processes_of(session):
    """The processes of a session, without those that have ended."""
    found = []
    for name in os.listdir("/proc"):
        if not name.isdigit():
            continue
        try:
            with open(f"/proc/{name}/stat", encoding="utf-8", errors="replace") as text:
                state, _, _, owner = text.read().rsplit(")", 1)[1].split()[:4]
        except OSError:
            continue
        if int(owner) == session and state != "Z":
            found.append(int(name))
    return found


def servers_in(place):
    """Postgres takes a session of its own."""
    found = []
    for name in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{name}/cmdline", "rb") as text:
                command = text.read()
            if place.encode() in command and b"/postgres" in command.split(b"\0")[0]:
                found.append(int(name))
        except OSError:
            continue
    return found


def number(said, what):
    found = re.search(rf"^{what}: (\d+)$", said, re.M)
    assert found, f"{what!r} is not in {said}"
    return int(found.group(1))


def printed_view(said):
    rows = re.findall(r"^ +(Customer \d+) +\| +(\d+) \| +([\d.]+)$", said, re.M)
    assert len({row[0] for row in rows}) == len(rows) == 3, said
    return [(name, int(orders), Decimal(total)) for name, orders, total in rows]


def check_size(said, directories):
    """The test's `directories` have longer names than a user's."""
    for directory in filter(None, directories):
        said = said.replace(directory, "/var/log")
    lines = said.splitlines()
    assert len(lines) <= LINES_MAX and max(map(len, lines)) <= COLUMNS_MAX, said


def check_output(said):
    printed_view(said)
    for wanted in ("key customer-101: {\"order_id\": 1, \"amount\": 29.99}",
                   "offset 1 key customer-102", "weir run exited with 0"):
        assert wanted in said, f"{wanted!r} is not in {said}"
    assert re.search(r"original +copy\n +order \d+ .* order \d+ ", said), said
    counts = {number(said, "records in topics"), number(said, "lines in files"),
              number(said, "records at http://[^ ]+")}
    assert len(counts) == 1 and counts.pop() > 0, said


def page(url):
    with urllib.request.urlopen(url, timeout=20) as answer:
        return answer.read().decode()


def values(broker, topic):
    """Of a topic that nobody had a record for: none."""
    if topic not in AdminClient({"bootstrap.servers": broker}).list_topics(timeout=20).topics:
        return []
    return [message.value() and json.loads(message.value()) for message in read_to_end(
        broker, topic, 1, isolation_level="read_committed")]


def check_running(said, logs):
    """Asks the topics, the files, the endpoint and the pages, each by itself."""
    broker = re.search(r"--bootstrap (\S+)", said).group(1)
    place = re.search(r"everything is below (.+)\)", said).group(1)
    in_topics = {topic: values(broker, topic) for topic in ("logs.system", "logs.packages")}
    in_files = {topic: [] for topic in in_topics}
    for topic, rows in in_files.items():
        for path in glob.glob(f"{place}/files/{topic}/*/*.jsonl"):
            with open(path, encoding="utf-8") as lines:
                rows.extend(json.loads(line) for line in lines)
    for topic, rows in in_topics.items():
        assert all(row.pop("site") == "example" for row in in_files[topic])
        assert all(row.pop("captured_at") > 0 for row in in_files[topic])
        assert in_files[topic] == rows, f"{topic}: the files have other records"
    posted = json.loads(page(re.search(r"http://[\d.:]+(?=: )", said).group()))
    for topic, rows in in_topics.items():
        assert posted.get(topic.replace("logs.", "/"), 0) == len(rows), posted
    metrics = page(re.search(r"http://\S+/metrics", said).group())
    written = re.findall(r"^kafka_connect_source_task_source_record_write_total"
                         r".*connector=\"(?:system|packages)\".* (\d+)$", metrics, re.M)
    assert sum(map(int, written)) == sum(map(len, in_topics.values())), metrics
    if logs:
        assert [row["message"] for row in in_topics["logs.system"]] == ["one", "", "three"]
        assert [row["event"] for row in in_topics["logs.packages"]] == [
            "Start-Date: 1\nInstall: a", "Start-Date: 2\nInstall: b"]
    check_shop(said, broker, place)
    check_view(said, broker, place)
    check_console(said)
    query = re.search(r"^.*shop_copy.*\|\n.*server.sh.*$", said, re.M).group()
    assert "(20 rows)" in subprocess.check_output(["bash", "-c", query], text=True, timeout=60)
    assert re.search(r'^  /system \{"message"', said, re.M), said


def check_console(said):
    address = re.search(r"(http://\S+)/console/\n\Z", said)
    assert address, f"the console's address is not at the end of {said}"
    assert "<title>Weir" in page(f"{address.group(1)}/console/")
    pipeline = json.loads(page(f"{address.group(1)}/pipeline"))
    states = {component["name"]: component["state"] for component in pipeline["components"]}
    assert "spent" in states and set(states.values()) == {"RUNNING"}, pipeline


def check_view(said, broker, place):
    """The view equals the result in Postgres, and the printed rows were once its top three."""
    def states(reader):
        rows = {}
        for message in reader.of("spent"):
            rows.pop(message.key(), None)
            if message.value():
                row = json.loads(message.value(), parse_float=Decimal)
                rows[message.key()] = row["name"], row["orders"], Decimal(row["total"])
            yield set(rows.values())

    database = psycopg2.connect(host=f"{place}/postgres", user="postgres", dbname="shop",
                                port=read_text(f"{place}/postgres/port").strip())
    with contextlib.closing(database), TopicReader(broker, topics={"spent"}) as reader:
        cursor = database.cursor()
        cursor.execute("LOCK orders IN SHARE MODE")  # The trader waits until the connection closes.
        cursor.execute(SPENT)
        wanted = set(cursor.fetchall())
        reader.until(lambda: list(states(reader))[-1:] == [wanted], 30, f"the view is {wanted}")
        printed = printed_view(said)
        totals = [row[2] for row in printed]
        assert any(set(printed) <= rows and
                   sorted((row[2] for row in rows), reverse=True)[:3] == totals
                   for rows in states(reader)), said


def check_shop(said, broker, place):
    """Inserts, updates and deletes are in the topics, and what was there by now comes to files."""
    found = re.search(r"in files: (\d+) snapshot rows, (\d+) inserts, (\d+) updates, "
                      r"(\d+) deletes", said)
    assert found and int(found.group(1)) >= 20 and "0" not in found.groups(), said
    assert not re.search(r"(customer|moved)-\d+@", said), "an address is not masked"

    def in_files(table):
        rows = []
        for path in sorted(glob.glob(f"{place}/changes/{table}/*.jsonl"),
                           key=lambda path: int(re.search(r"-(\d+)\.jsonl", path).group(1))):
            with open(path, encoding="utf-8") as lines:
                rows.extend(json.loads(line) for line in lines)
        return rows

    for table in ("customers", "orders", "order_items"):
        topic = f"shop.public.{table}"
        # The trader goes on: there is no end to read to.
        with TopicReader(broker, topics={topic}) as reader:
            reader.until(lambda reader=reader: reader.count >= 20, 30, f"changes of {table}")
            wanted = [value for value in reader.values(topic) if value]
        wait_for(lambda table=table, wanted=wanted: len(in_files(table)) >= len(wanted), 30,
                 f"the changes of {table} are in files")
        rows = in_files(table)[:len(wanted)]
        assert "@shop.example" not in json.dumps([wanted, rows]), "an address is not masked"
        assert [(row["op"], row["source_lsn"]) for row in rows] == [
            (value["op"], value["source"]["lsn"]) for value in wanted], table
        for row, value in zip(rows, wanted):
            assert row["site"] == "example" and "source_version" not in row, row
            for name, cell in (value["after"] or {}).items():
                assert row[f"after_{name}"] == cell, (row, value)


def run(once, logs=None):
    place = tempfile.mkdtemp(prefix="weir-quickstart-test.")
    os.chmod(place, 0o711)  # Postgres runs as another user than root
    environment = {**os.environ, "TMPDIR": place}
    environment.pop("QUICKSTART_ONCE", None)
    environment.pop("WEIR_LOGS", None)
    if once:
        environment["QUICKSTART_ONCE"] = "1"
    if logs:
        environment["WEIR_LOGS"] = logs
    out = os.path.join(place, "out")
    with open(out, "wb") as said:
        shell = subprocess.Popen(["bash", "examples/quickstart.sh"], stdout=said,
                                 stderr=subprocess.STDOUT, env=environment, start_new_session=True)

    def output():
        return read_text(out, errors="replace")

    try:
        if not once:
            wait_for(lambda: "/console/" in output() or shell.poll() is not None, BUILD_SECONDS,
                     "everything has arrived")
            assert shell.poll() is None and "until Ctrl-C" in output(), output()
            check_running(output(), logs)
            os.killpg(shell.pid, signal.SIGINT)
        code = shell.wait(timeout=BUILD_SECONDS if once else STOP_SECONDS)
        assert code == 0, f"ended with {code}: {output()}"
        check_output(output())
        check_size(output(), (place, logs))
        wait_for(lambda: not processes_of(shell.pid), STOP_SECONDS, "no process is left")
        assert os.listdir(place) == ["out"], f"files are left: {os.listdir(place)}"
        assert not servers_in(place), "Postgres is left"
        return output()
    finally:
        for process in processes_of(shell.pid) + servers_in(place):
            os.kill(process, signal.SIGKILL)
        shutil.rmtree(place, ignore_errors=True)


def run_on_logs():
    """Logs whose content is known; then a directory without any."""
    logs = tempfile.mkdtemp(prefix="weir-quickstart-logs.")
    try:
        said = run(once=True, logs=logs)
        assert f"no log in {logs} can be read" in said and "installation.log" in said, said
        os.mkdir(os.path.join(logs, "apt"))
        for name, text in (("a.log", "one\n\nthree\n"), ("apt/history.log",
                           "Start-Date: 1\nInstall: a\nStart-Date: 2\nInstall: b\n")):
            write_text(os.path.join(logs, name), text)
        run(once=False, logs=logs)
    finally:
        shutil.rmtree(logs, ignore_errors=True)


def failed_build(tree, terminal):
    """The output of the script in `tree`, on a terminal or in a pipe."""
    ours, theirs = pty.openpty() if terminal else os.pipe()
    environment = {**os.environ, "TMPDIR": f"{tree}/tmp",
                   "PATH": f"{tree}/bin:{os.environ['PATH']}"}
    said = b""
    with subprocess.Popen(["bash", f"{tree}/examples/quickstart.sh"], stdout=theirs, stderr=theirs,
                          env=environment, start_new_session=True) as shell:
        os.close(theirs)
        with contextlib.suppress(OSError):  # A closed terminal gives EIO.
            while chunk := os.read(ours, 65536):
                said += chunk
        os.close(ours)
    assert shell.returncode == 1 and not os.listdir(f"{tree}/tmp"), said
    return said.decode()


def check_build_output():
    """The log has all of it, a terminal one line of progress, and a failure prints its end."""
    with tempfile.TemporaryDirectory(prefix="weir-quickstart-tree.") as tree:
        for folder in ("examples", "tests", "bin", "tmp"):
            os.mkdir(f"{tree}/{folder}")
        shutil.copy("examples/quickstart.sh", f"{tree}/examples")
        for name, commands in (("tests/setup.sh", "seq -f 'package %g' 100"),
                               ("bin/cmake", "[ $1 = --build ] || exit 0\n"
                                "seq -f '[%g/500] object' 400; echo planted error >&2; exit 1")):
            write_text(f"{tree}/{name}", f"#!/bin/sh\n{commands}\n")
            os.chmod(f"{tree}/{name}", 0o755)
        for terminal in (False, True):
            said = failed_build(tree, terminal)
            assert said.count("\n") <= LINES_MAX, said
            assert re.search(r"planted error\s+.* failed; .* build/installation.log", said), said
            assert ("\r\033[K[7/500] object\r" in said) == ("\033" in said) == terminal, said
            assert len(read_text(f"{tree}/build/installation.log").splitlines()) == 501


def main():
    check_build_output()
    built = os.stat(os.environ["WEIR_BIN"]).st_mtime_ns
    run(once=False)
    run_on_logs()
    assert os.stat(os.environ["WEIR_BIN"]).st_mtime_ns == built, \
        "the program was built again, under the feet of other tests: was the build complete?"
    print("each line once in topics, files and at the endpoint; stopped by Ctrl-C, nothing is left")


main()
