"""Many connectors for one worker. In each pair, a source reads a file into a topic and a sink
writes that topic to another file. All inputs are in one directory, as are all outputs."""
import concurrent.futures
import os
import re

from connect_configs import STRING
from node import read_text
from workers import connector_path

REST_CLIENTS = 4


def memory_mib(worker, field):
    status = read_text(f"/proc/{worker.process.pid}/status")
    return int(re.search(rf"{field}:\s+(\d+)", status)[1]) // 1024


class FilePairs:
    def __init__(self, directory, connectors):
        self.directory, self.numbers = directory, range(connectors // 2)
        self.lines = 0
        self.behind = []  # the pairs whose output lacks lines
        for side in ("in", "out"):
            os.makedirs(os.path.join(directory, side))
        self.append()

    def path(self, side, number):
        return os.path.join(self.directory, side, f"{number}.txt")

    def configs(self):
        """Connect's configuration of each connector, by name."""
        out = {}
        for number in self.numbers:
            for side, kind, key in (("in", "Source", "topic"), ("out", "Sink", "topics")):
                out[f"{side}{number}"] = {
                    "connector.class": f"org.apache.kafka.connect.file.FileStream{kind}Connector",
                    "file": self.path(side, number), key: f"t{number}.lines",
                    "key.converter": STRING, "value.converter": STRING}
        return out

    def create(self, rest, is_late=lambda: False):
        def put(name, config):
            # Kafka Connect answers 409 while it rebalances.
            while not is_late():
                answer = rest.call("PUT", connector_path(name, "/config"), config)
                if answer.status != 409:
                    assert answer.status < 300, answer
                    return

        configs = self.configs()
        with concurrent.futures.ThreadPoolExecutor(REST_CLIENTS) as pool:
            list(pool.map(put, configs, configs.values()))

    def components(self):
        """The same as tables of a pipeline file. Every other sink uses a pattern."""
        return "".join(f"""
[source.in{number}]
type = "file"
paths = ["{self.path('in', number)}"]
topic = "t{number}.lines"
[sink.out{number}]
type = "file"
from = ["t{number}.{'*' if number % 2 else 'lines'}"]
path = "{self.path('out', number)}"
format = "raw"
""" for number in self.numbers)

    def append(self, count=1):
        """Adds lines to every input."""
        added = range(self.lines + 1, self.lines + count + 1)
        self.lines += count
        self.behind = list(self.numbers)
        for number in self.numbers:
            with open(self.path("in", number), "a", encoding="utf-8") as file:
                file.writelines(f"line {line} of file {number}\n" for line in added)

    def output(self, number):
        path = self.path("out", number)
        return read_text(path) if os.path.exists(path) else ""

    def has_last_line(self, number):
        return f"line {self.lines} of file {number}\n" in self.output(number)

    def is_copied(self):
        """Cheap enough to be polled beside the worker."""
        while self.behind and self.has_last_line(self.behind[-1]):
            self.behind.pop()
        return not self.behind
