"""Goal: plain pipelines deliver to servers as they really are. Method: the program with a log and a
topic, sinks with few options, and servers of this process: one takes bodies of a mebibyte and
records with a name, one is an index that takes objects only, one checks what it gets as Loki does.
The sink of Loki is the example of docs/CONNECTORS.md."""
import json
import os
import re
import subprocess

import confluent_kafka

from http_stub import Reply, Stub
from node import WEIR, read_text, wait_for
from pipeline_process import Pipeline
from reading import read_to_end

DOCUMENT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../docs/CONNECTORS.md")
LINES = ["a line", '{"level": "warn", "text": "an object"}', "[1, 2]", "42", '"quoted"', "täil",
         "damaged \ufffd line"]
BODY = """
[sink.hook]
type = "http"
from = ["names"]
url = "HOOK"
dlq = "names.bad"

[sink.index]
type = "elasticsearch"
from = ["logs.app"]
url = "INDEX"
"""


class Hook:
    """Takes at most a mebibyte, and only records with a name."""

    def __init__(self):
        self.taken = []
        self.stub = Stub(self.answer).start()

    def answer(self, request):
        if len(request["body"]) > 1 << 20:
            return Reply(413)
        records = json.loads(request["body"])
        if any("name" not in each for each in records):
            return Reply(422, b"name is missing")
        self.taken += [each["name"] for each in records]
        return Reply()


class Index:
    """_bulk of an index whose documents are objects."""

    def __init__(self):
        self.documents = []
        self.stub = Stub(self.answer).start()

    def answer(self, request):
        items = []
        for line in request["body"].splitlines()[1::2]:
            document = json.loads(line)
            fits = isinstance(document, dict)
            items.append({"index": {"status": 201 if fits else 400}})
            if fits:
                self.documents.append(document)
        errors = any(each["index"]["status"] != 201 for each in items)
        return Reply(200, {"errors": errors, "items": items})


class Loki:
    """Its push API: streams with labels, entries of a time in nanoseconds and a line."""

    def __init__(self):
        self.lines = []
        self.wrong = []
        self.stub = Stub(self.answer).start()

    def answer(self, request):
        try:
            assert request["path"] == "/loki/api/v1/push", request["path"]
            assert request["headers"]["content-type"] == "application/json"
            (streams,) = json.loads(request["body"]).values()
            for each in streams:
                self.take(**each)
        except (AssertionError, ValueError, TypeError) as error:
            self.wrong.append(repr(error))
            return Reply(400)
        return Reply(204)

    def take(self, stream, values):
        level = {"level": "warn"} if values[0][1] == LINES[1] else {}
        assert stream == {"job": "app", "topic": "logs.app", **level}, stream
        assert values == sorted(values, key=lambda each: int(each[0])), "out of order"
        for time, line in values:
            assert re.fullmatch(r"1\d{18}", time), time
            self.lines.append(line)


def example_of_loki():
    """The pipeline of the section, without comments."""
    section = read_text(DOCUMENT).split("\n## Sink loki\n")[1]
    return re.search(r"```pipeline\n(.*?)```", section, re.DOTALL).group(1)


def replay(pipeline):
    done = subprocess.run([os.path.abspath(WEIR), "dlq", "replay", "names.bad", "--json",
                           "--bootstrap", pipeline.address], capture_output=True, text=True,
                          timeout=60, check=True)
    return json.loads(done.stdout)["replayed"]


def letters(pipeline):
    return [json.loads(each.value()) for each in read_to_end(pipeline.address, "names.bad", 1)]


def one_bad_record_is_alone(pipeline, hook):
    producer = confluent_kafka.Producer({"bootstrap.servers": pipeline.address})
    for number in range(1500):
        value = {"nam": "typo"} if number == 700 else {"name": number, "text": "x" * 2000}
        producer.produce("names", json.dumps(value))
    assert producer.flush(30) == 0
    good = [each for each in range(1500) if each != 700]
    wait_for(lambda: len(hook.taken) >= len(good), 30, "the good records arrive")
    assert sorted(hook.taken) == good
    # It goes back to its topic once, and is a dead letter again, alone.
    for count in (1, 2):
        wait_for(lambda count=count: len(letters(pipeline)) == count, 30, f"{count} dead letters")
        assert count == 2 or replay(pipeline) == 1
    assert all(each == {"nam": "typo"} for each in letters(pipeline))
    assert sorted(hook.taken) == good


def lines_are_documents(index):
    wait_for(lambda: len(index.documents) == len(LINES), 30, "all lines are indexed")
    for line, document in zip(LINES, index.documents):
        if line.startswith("{"):
            assert document == json.loads(line), document
            continue
        assert document["message"] == line, document
        assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z", document["@timestamp"])


def main():
    hook, index, loki = Hook(), Index(), Loki()
    body = BODY.replace("HOOK", hook.stub.url).replace("INDEX", index.stub.url)
    body += example_of_loki().replace("http://127.0.0.1:3100", loki.stub.url).replace(
        "logs/app/", "{directory}/logs/app/")
    pipeline = Pipeline(body)
    os.makedirs(pipeline.path("logs/app"))
    with open(pipeline.path("logs/app/one.log"), "wb") as log:
        log.write(("\n".join(LINES) + "\n").encode().replace("\ufffd".encode(), b"\xe9"))
    with pipeline:
        one_bad_record_is_alone(pipeline, hook)
        lines_are_documents(index)
        wait_for(lambda: loki.wrong or len(loki.lines) == len(LINES), 30, "Loki has all lines")
        assert not loki.wrong and LINES[1] in loki.lines, (loki.wrong, loki.lines)
        loki.lines.remove(LINES[1])  # the only line of its stream
        assert loki.lines == LINES[:1] + LINES[2:], loki.lines
        pipeline.stop()


main()
