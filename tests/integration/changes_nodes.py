"""The nodes of changes_test.py, and how definitions reach them: a file that is rolled out one node
at a time, and requests to the REST API. At most one node is down."""
import contextlib
import json
import shutil

from node import wait_for
from pipeline_process import weir
from workers import SECONDS, Worker, Workers, connector_path

BROKER = '"log.cleaner.backoff.ms" = 200\n'
CLUSTER = '"default.replication.factor" = 3\n"min.insync.replicas" = 2\n'


class Rejected(Exception):
    """Weir has not accepted a definition, and has told the operator at once."""


class Nodes(contextlib.ExitStack):
    def __init__(self, count):
        super().__init__()
        self.group = count > 1 and self.push(Workers(count=count, settings=BROKER + CLUSTER))
        self.all = self.group.members if self.group else [self.push(Worker(settings=BROKER))]
        self.files = self.all[0].files
        self.down = list(self.all)
        self.text = None  # of the newest file
        self.stale = []  # the nodes that do not have the newest file, in the order of the rollout
        self.configs = {}  # of the connectors created by REST

    def running(self):
        """A single node that is down is started, because the caller needs it."""
        if len(self.down) == len(self.all):
            self.start()
        return [each for each in self.all if each not in self.down]

    def address(self):
        return ",".join(each.address for each in self.running())

    def owner(self, name):
        """The node that runs a component's task, or the first one."""
        running = self.running()
        ids = [each["worker_id"] for each in running[0].rest.tasks(name)] if name else []
        return next((each for each in running if each.worker_id in ids), running[0])

    def start(self):
        starting, self.down = self.down, []
        for each in starting:
            each.launch()
        for each in starting:
            each.await_ready()

    def take_down(self, name, is_killed):
        """Ends the node that runs a component, and returns it once the others have noticed."""
        self.start()
        if self.group:
            self.group.await_joined()
            self.group.await_in_sync()
        node = self.owner(name)
        (node.kill if is_killed else node.stop)()
        self.down = [node]
        others = [each for each in self.all if each is not node]
        wait_for(lambda: all(each.metric("weir_worker_members") == len(others) for each in others),
                 SECONDS, "the others take over")
        return node

    def wipe(self, name):
        """The node that runs a component loses its data directory."""
        shutil.rmtree(self.take_down(name, is_killed=True).path("data"))
        if not self.group:
            self.configs = {}
        self.start()

    def problems(self):
        assert all(each.alive() for each in self.running())
        pages = [json.loads(each.page("/health")) for each in self.running()]
        return sorted({problem for page in pages for problem in page.get("problems", [])})

    def log(self):
        return "".join(each.log() for each in self.all)

    def request(self, method, name, tail="", body=None):
        """Repeats the request while the group is changing, as a client of Connect must."""
        answers = []

        def is_answered():
            answers[:] = [self.running()[0].rest.call(method, connector_path(name, tail), body)]
            if answers[0].status == 400 and tail == "/config":
                raise Rejected(answers[0].body["message"])
            return answers[0].status < 300

        try:
            wait_for(is_answered, SECONDS, f"{method} {name}{tail} is accepted")
        except AssertionError as error:
            raise AssertionError(f"{error}: {answers[0].body}") from None
        return answers[0].body

    def suspend(self, name, verb):
        """`verb` is "pause" or "stop". A task that has failed stays FAILED."""
        self.finish_rollout()
        self.request("PUT", name, f"/{verb}")
        wait_for(lambda: all(task["state"] not in ("RUNNING", "RESTARTING")
                             for node in self.running() for task in node.rest.tasks(name)),
                 SECONDS, f"{name} no longer runs")

    def deploy(self, text, configs, first, plans):
        """Applies what differs. `plans` hears of each change before it is made."""
        for name in [each for each in self.configs if each not in configs]:
            plans.before_request(name, None)
            self.request("DELETE", name)
            del self.configs[name]
        if text != self.text:
            self.begin_rollout(text, first, plans)
        for name, config in configs.items():
            if name not in self.configs:
                self.finish_rollout()  # an older file may have the name
            if config != self.configs.get(name):
                plans.before_request(name, config)
                self.request("PUT", name, "/config", config)
                self.configs[name] = config

    def begin_rollout(self, text, first, plans):
        self.text = text
        if len(self.down) == len(self.all):
            self.stale = list(self.all)
            self.finish_rollout()
            return
        owner = self.owner(first)
        self.stale = [owner, *(each for each in self.all if each is not owner)]
        plans.before_reload(owner, text)
        self.reload_next()

    def reload_next(self):
        """A node that is down gets the file for its next start."""
        if not self.stale:
            return
        node = self.stale.pop(0)
        node.write(self.text)
        if node in self.down:
            checked = weir("check", node.file)
            if checked.returncode != 0:
                raise Rejected(checked.stdout + checked.stderr)
        elif "reload: refused" in (logged := node.reload()):
            raise Rejected(" ".join(line for line in logged.splitlines() if " E " in line))

    def finish_rollout(self):
        while self.stale:
            self.reload_next()
