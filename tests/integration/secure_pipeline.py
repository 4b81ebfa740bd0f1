"""A pipeline with each kind of component, as a client of a secured cluster."""
import glob
import json

from node import read_text, wait_for
from pipeline_process import Pipeline

COMPONENTS = """
[source.lines]
type = "file"
paths = ["{directory}/in.jsonl"]
topic = "shop.lines"

[transform.copy]
sql = 'SELECT n, text FROM "shop.lines"'
to = "shop.copy"

[transform.total]
sql = 'SELECT count(*) AS lines FROM "shop.lines"'
to = "shop.total"

[sink.out]
type = "file"
from = ["shop.copy"]
path = "{directory}/out/{partition}-{offset}.jsonl"
roll = { every = "100ms" }
"""

# The rights of docs/SECURITY.md, as arguments of kafka-acls.sh.
PREFIXED = ("--resource-pattern-type", "prefixed")
WRITING = ("--operation", "Create", "--operation", "Write", "--operation", "DescribeConfigs")
OWN_TOPICS = ("--topic", "connect-offsets", "--topic", "weir-cuts", "--topic", "weir-state.")
RIGHTS = {
    "own": (*WRITING, "--operation", "Read", *OWN_TOPICS, *PREFIXED),
    "history": (*WRITING, "--topic", "__weir-history"),
    "write": (*WRITING, "--topic", "shop.", *PREFIXED),
    "read": ("--operation", "Read", "--topic", "shop.", *PREFIXED),
    "group": ("--operation", "Read", "--group", "connect-", *PREFIXED),
    "transaction": ("--operation", "Write", "--transactional-id", "connect-", *PREFIXED),
}
# Only for a group, and for changes by REST.
WORKER_RIGHTS = (*WRITING, "--operation", "Read", "--topic", "__weir-", *PREFIXED)


def kafka_lines(settings):
    return "".join(f'"{key}" = {json.dumps(value)}\n' for key, value in settings.items()
                   if key != "bootstrap.servers")


class SecurePipeline(Pipeline):
    """`settings` are those of [kafka]; `client` is own or librdkafka."""

    def __init__(self, settings, client="own"):
        super().__init__("", bootstrap=settings["bootstrap.servers"])
        self.write(kafka_lines(settings) + COMPONENTS,
                   f'producer = "{client}"\nconsumer = "{client}"\n')
        self.count = 0

    def add(self, count, size=10):
        with open(self.path("in.jsonl"), "a", encoding="utf-8") as out:
            out.writelines(json.dumps({"n": self.count + n, "text": "x" * size}) + "\n"
                           for n in range(count))
        self.count += count

    def delivered(self):
        return [json.loads(line)["n"] for path in glob.glob(self.path("out/*.jsonl"))
                for line in read_text(path).splitlines()]

    def expect_all(self):
        wait_for(lambda: self.alive() and len(self.delivered()) >= self.count, 100, "all records")
        assert sorted(self.delivered()) == list(range(self.count))

    def expect_trouble(self, text):
        wait_for(lambda: text in self.page("/health"), 100, f"/health says: {text}")

    def expect_health(self):
        def is_healthy():
            connectors = json.loads(self.page("/connectors?expand=status")).values()
            tasks = [task for each in connectors for task in each["status"]["tasks"]]
            return all(task["state"] == "RUNNING" and not task.get("trace") for task in tasks)

        wait_for(is_healthy, 100, "no task has trouble")
