"""What an operator of changes_test.py has: two databases, a stream, and one node or three."""
import contextlib
import json
import subprocess

from changes_components import all_components
from node import wait_for
from pipeline_process import weir
from workers import SECONDS, Worker, Workers, connector_path

SCHEMA = """
create table customers(id int primary key, name text, email text);
create table orders(id int primary key, customer_id int, amount int, state text);
insert into customers select id, 'name' || id, 'private-0' from generate_series(1, 3) id;
insert into orders select id, id % 3 + 1, id * 10, 'open' from generate_series(1, 5) id;
create function tumble(t timestamptz, size interval) returns table(window_start timestamptz)
language sql as $$ select date_bin(size, t, '2001-01-01') $$"""
# Postgres's copy of the stream. The capture leaves it out.
EVENTS = "create table sent(id int, page text, ts timestamptz); create view events as table sent"
BROKER = '"log.cleaner.backoff.ms" = 200\n'


class Site(contextlib.ExitStack):
    """`judge` is called with the site whenever a script asks for the referee."""

    def __init__(self, server, name, node_count, judge):
        super().__init__()
        self.judge = judge
        self.server, self.source, self.target = server, name, name + "_copy"
        self.node_count, self.nodes, self.files = node_count, [], None
        self.components = {each.role: each for each in all_components()}
        self.stale = []  # the nodes that have not reloaded the newest file
        self.sent = []  # the events, as text
        self.last_id = 100
        self.is_masked = False
        self.first_hidden_id = None  # of the first e-mail address that must never be seen

    def open(self):
        for each in (self.source, self.target):
            self.server.sql(f"create database {each}")
            self.callback(self.drop_database, each)
        self.sql(SCHEMA + ";" + EVENTS)
        if self.node_count == 1:
            self.nodes = [self.push(Worker(settings=BROKER))]
        else:
            self.nodes = self.push(Workers(count=self.node_count, settings=BROKER)).members
        self.files = self.nodes[0].files
        for each in self.nodes:
            each.write(self.text())
            each.launch()
        for each in self.nodes:
            each.await_ready()
        self.tool("topics", "--create", "--if-not-exists", "--topic", "events")

    def drop_database(self, name):
        slots = f"from pg_replication_slots where database = '{name}'"
        wait_for(lambda: not self.server.sql(f"select 1 {slots} and active"), SECONDS,
                 "the slots are free")
        self.server.sql(f"select pg_drop_replication_slot(slot_name) {slots}")
        self.server.sql(f"drop database {name} with (force)")

    @property
    def address(self):
        return ",".join(each.address for each in self.nodes)

    def next_id(self):
        self.last_id += 1
        return self.last_id

    def sql(self, text):
        return self.server.sql(text, self.source)

    def tool(self, name, *arguments):
        done = weir("tool", f"kafka-{name}.sh", "--bootstrap-server", self.address, *arguments)
        assert done.returncode == 0, done
        return done.stdout

    def kcat(self, *arguments, text=None):
        return subprocess.run(["kcat", "-q", "-b", self.address, *arguments], input=text, text=True,
                              capture_output=True, timeout=SECONDS, check=False)

    def send(self, event):
        text = json.dumps(event)
        done = self.kcat("-P", "-t", "events", "-X", "enable.idempotence=true", text=text + "\n")
        assert done.returncode == 0, done
        self.sent.append(text)
        self.sql(f"insert into events select * from json_populate_record(null::events, '{text}')")

    def records(self, topic):
        """The committed keys and values. A topic that does not exist has none."""
        done = self.kcat("-C", "-e", "-t", topic, "-f", "%k\t%s\n", "-X", "fetch.wait.max.ms=10")
        return [line.split("\t") for line in done.stdout.splitlines()]

    def table(self, topic):
        """The last value of each key."""
        return [json.loads(value) for value in dict(self.records(topic)).values() if value]

    def problems(self):
        pages = [json.loads(each.page("/health")) for each in self.nodes]
        return [problem for page in pages for problem in page.get("problems", [])]

    def text(self):
        return "".join(each.text(self) for each in self.components.values()
                       if each.is_present and not each.is_from_rest)

    def request(self, method, component, tail="", body=None):
        """Repeats the request while the group is changing, as a client of Connect must."""
        answers = []

        def is_accepted():
            answers[:] = [self.nodes[0].rest.call(method, connector_path(component.name, tail),
                                                  body)]
            return answers[0].status < 300

        try:
            wait_for(is_accepted, SECONDS, f"{method} {component.name}{tail} is accepted")
        except AssertionError as error:
            raise AssertionError(f"{error}: {answers[0].body}") from None

    def owner(self, component):
        """The node that runs the component's task, or the first one."""
        running = [each["worker_id"] for each in self.nodes[0].rest.tasks(component.name)]
        return next((each for each in self.nodes if each.worker_id in running), self.nodes[0])

    def publish(self, component):
        """Applies a changed definition. A rollout of the file begins with the component's node."""
        if not component.is_from_rest:
            owner = self.owner(component)
            self.stale = [owner, *(each for each in self.nodes if each is not owner)]
            self.reload_next()
        elif component.is_present:
            self.request("PUT", component, "/config", component.config(self))
        else:
            self.request("DELETE", component)

    def reload_next(self):
        if self.stale:
            logged = self.stale.pop(0).reload_with(self.text())
            assert "reload: done" in logged, logged

    def finish_rollout(self):
        while self.stale:
            self.reload_next()
