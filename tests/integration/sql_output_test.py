"""Goal: `weir sql` prints every column, and no text from a record becomes a spreadsheet formula or
steers the terminal. Method: queries of one node, into a pipe and onto a pseudo-terminal."""
import csv
import io
import json
import os
import pty
import subprocess

import confluent_kafka
from node import WEIR, Node
from pipeline_process import weir

ESCAPES = {"name\x1b[2J": "a\x9b31m\x1b]0;title\x07\u202e", "n": "\x1b[H"}


def produce(node, topic, rows):
    producer = confluent_kafka.Producer({"bootstrap.servers": node.address})
    for row in rows:
        producer.produce(topic, json.dumps(row))
    assert producer.flush(30) == 0


def ask(node, *arguments):
    done = weir("sql", "--bootstrap", node.address, *arguments)
    assert done.returncode == 0, done
    return done.stdout


def cells(node, *arguments):
    return list(csv.reader(io.StringIO(ask(node, "--csv", *arguments))))


def on_terminal(node, *arguments):
    ours, theirs = pty.openpty()
    subprocess.run([WEIR, "sql", "-q", "--bootstrap", node.address, *arguments], stdout=theirs,
                   stderr=theirs, timeout=120, check=False)
    os.write(theirs, b"END")
    shown = b""
    while not shown.endswith(b"END"):
        shown += os.read(ours, 65536)
    os.close(theirs)
    os.close(ours)
    return shown.decode()


def prints_late_members(node):
    produce(node, "late", [{"id": n, "text": 'a,"b"\nc'} for n in range(1500)] + [{"why": "full"}])
    rows = cells(node, "SELECT * FROM late")
    assert rows[:2] == [["id", "text", "why"], ["0", 'a,"b"\nc', ""]], rows[:2]
    assert rows[-1] == ["", "", "full"] and {len(row) for row in rows} == {3}
    heading, _, last, _ = ask(node, "SELECT * FROM late").splitlines()[-4:]
    assert "why" in heading and last.endswith("full"), (heading, last)
    assert cells(node, "SELECT *, -id::int AS id FROM late WHERE id = 7")[1][::2] == ["7", "-7"]


def guards_formulas(node):
    row = {"=a": "=1+2", "b": "+1 555", "c": -5, "d": "-5.5", "e": "\t@x", "f": "-2+3"}
    produce(node, "formulas", [row])
    assert cells(node, "SELECT * FROM formulas") == [
        ["'=a", "b", "c", "d", "e", "f"], ["'=1+2", "'+1 555", "-5", "-5.5", "'\t@x", "'-2+3"]]
    assert cells(node, "--no-escape-formulas", "SELECT * FROM formulas") == [
        list(row), [str(each) for each in row.values()]]


def escapes_control_characters(node):
    produce(node, "escapes", [ESCAPES])
    everything = "SELECT * FROM escapes"
    for shown in (ask(node, everything), on_terminal(node, "SELECT n::int FROM escapes"),
                  *(on_terminal(node, "--format", each, everything) for each in ("csv", "json"))):
        assert "[H" in shown and not set(shown) & set("\x1b\x9b\x07\u202e"), shown
    assert json.loads(on_terminal(node, "--json", everything).removesuffix("END")) == ESCAPES
    assert cells(node, everything) == [list(ESCAPES), list(ESCAPES.values())]


def shows_a_part_of_a_long_query(node):
    said = weir("sql", "--bootstrap", node.address, f"SELECT {'é,' * 9000} FROM t, {'é,' * 9000}")
    _, line, mark = said.stderr.splitlines()
    assert len(line) < 250 and line[len(mark) - 1:].startswith("FROM t"), said.stderr


def main():
    with Node() as node:
        prints_late_members(node)
        guards_formulas(node)
        escapes_control_characters(node)
        shows_a_part_of_a_long_query(node)


main()
