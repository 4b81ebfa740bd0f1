"""Scenarios of stateful SQL. Each gets a `Views`: a database, a pipeline, and a reader that checks
every output record. Topics are named like their tables, so Postgres runs the same SQL text."""
import collections
import datetime
import decimal
import json
import re
import time

import confluent_kafka
from confluent_kafka.admin import AdminClient, ConfigResource, NewTopic

import sync_pair
from node import wait_for
from postgres_capture import component
from sync_pair import SECONDS, Sync

ORIGIN = datetime.datetime(2024, 3, 30, tzinfo=datetime.UTC)
WINDOWS = """
create function hop(t timestamptz, size interval, every interval)
returns table(window_start timestamptz, window_end timestamptz) language sql strict as $$
    select s, s + size from generate_series(date_bin(every, t, '2001-01-01'), t - size, -every) s
    where s + size > t $$;
create function tumble(t timestamptz, size interval, zone text default 'UTC')
returns table(window_start timestamptz, window_end timestamptz) language sql strict as $$
    select s at time zone zone, (s + size) at time zone zone
    from date_bin(size, t at time zone zone, '2001-01-01') s $$"""


def at(seconds):
    return (ORIGIN + datetime.timedelta(seconds=seconds)).isoformat()


def parse(text):
    return json.loads(text, parse_float=decimal.Decimal)


def frozen(value):
    if isinstance(value, dict):
        return tuple(sorted((name, frozen(each)) for name, each in value.items()))
    return tuple(map(frozen, value)) if isinstance(value, list) else value


def bag(rows):
    return collections.Counter(map(frozen, rows))


class View:
    """A transform and its output topic, which has the same name. `key` lists the key columns; a
    result without it is a stream, and `_key` means any key. `oracle` replaces `sql` in Postgres."""

    def __init__(self, name, key, sql, oracle=None, **options):
        self.name, self.key, self.sql, self.oracle, self.options = name, key, sql, oracle, options
        self.records, self.rows, self.steps = [], {}, []
        self.following = None

    def text(self):
        return component("transform", self.name, {
            "sql": self.sql, "to": self.name, "retry.backoff": "20ms..200ms", **self.options}, None)

    def take(self, record):
        # A commit marker takes an offset, so in one partition a gap is the end of a step.
        if (record.partition(), record.offset()) != self.following:
            self.steps.append({})
        self.following = record.partition(), record.offset() + 1
        self.records.append(record)
        key = len(self.records) if self.key is None else record.key()
        row = record.value() and parse(record.value())
        where = f"{self.name}@{record.offset()}, key {record.key()}, row {row}"
        assert key not in self.steps[-1], f"{where}: a step writes the key twice"
        self.steps[-1][key] = row
        if row is None:
            assert self.rows.pop(key, None) is not None, f"{where}: needless tombstone"
            return
        assert repr(self.rows.get(key)) != repr(row), f"{where}: repeats the published row"
        self.rows[key] = row
        if self.key not in (None, "_key"):
            assert parse(key) == {each: row[each] for each in self.key.split()}, where
            assert "__weir.types" in dict(record.headers()), where

    def values(self):
        return [each.value() and parse(each.value()) for each in self.records]

    def states(self):
        """The rows after each step. The topic must have one partition."""
        rows = {}
        for step in self.steps:
            rows.update(step)
            yield [each for each in rows.values() if each is not None]


class Views(Sync):
    """`capture` has the options of the source, or is None for a pipeline without one."""
    has_one_server = True

    def __init__(self, servers, name):
        super().__init__(servers, name)
        self.source(WINDOWS)
        self.views, self.capture, self.more, self.node = {}, {}, "", ""
        self.may_fail = set()
        self.reader = self.producer = self.admin = None

    def add(self, name, *arguments, **options):
        self.views[name] = View(name, *arguments, **options)
        return self.views[name]

    def text(self):
        source = "" if self.capture is None else component("source", "shop", {
            "dsn": self.source.dsn, "slot.name": self.name, "topic": "{table}", **self.capture})
        return source + "".join(each.text() for each in self.views.values()) + self.more

    def run(self):
        """Starts the pipeline, or reloads it."""
        self.weir.write(self.text(), self.node)
        if self.weir.process and self.weir.process.poll() is None:
            logged = self.weir.reload()
            assert "reload: done" in logged, logged
        else:
            self.weir.start()
        self.connect()

    def connect(self):
        if self.reader is None:
            client = {"bootstrap.servers": self.weir.address, "log_level": 0,
                      "reconnect.backoff.max.ms": 100}
            self.reader = self.weir.reader(fetch_error_backoff_ms=50)
            self.reader.wanted = self.views
            self.producer = confluent_kafka.Producer({**client, "enable.idempotence": True})
            self.admin = AdminClient(client)

    def create(self, topic, partitions=1, columns=None, **settings):
        """With `columns`, a table that the source cannot see gets the events of `send` too."""
        settings = {key.replace("_", "."): value for key, value in settings.items()}
        self.admin.create_topics([NewTopic(topic, partitions, config=settings)])[topic].result()
        if columns:
            self.source(f"create temp table {topic}({columns})")

    def settings(self, topic):
        found, = self.admin.describe_configs([ConfigResource("topic", topic)]).values()
        return {name: each.value for name, each in found.result().items()}

    def send(self, topic, *events, partition=0, counts=True):
        """An event's key is its `id`. Postgres gets the events unless `counts` is false."""
        for each in events:
            self.producer.produce(topic, json.dumps(each), str(each.get("id")), partition)
        self.producer.list_topics(topic, timeout=SECONDS)
        assert self.producer.flush(SECONDS) == 0
        if counts:
            self.source(f"insert into {topic} select * from "
                        f"json_populate_recordset(null::{topic}, $${json.dumps(events)}$$)")

    def poll(self):
        for record in self.reader.poll(0.02):
            if record.topic() in self.views:
                self.views[record.topic()].take(record)

    def check_running(self):
        super().check_running(self.may_fail)

    def until(self, condition, what, seconds=SECONDS):
        return super().until(lambda: condition() or self.poll(), what, seconds)

    def answer(self, view, where="true"):
        return [parse(row) for row, in self.source(
            "select (to_jsonb(answer) - '_key' - '_timestamp')::text "
            f"from ({view.oracle or view.sql}) answer where {where}")]

    def shows(self, view, rows):
        wanted = bag(rows)
        try:
            self.until(lambda: len(view.rows) == len(rows) and bag(view.rows.values()) == wanted,
                       f"the rows of {view.name}")
        except AssertionError as error:
            found = bag(view.rows.values())
            raise AssertionError(f"{error}\n{view.sql}\n{self.weir.trace(view.name)}\n"
                                 f"missing: {list(wanted - found)[:3]!s:.900}\n"
                                 f"unexpected: {list(found - wanted)[:3]!s:.900}") from None

    def agree(self, *views, where="true"):
        """Waits until these views, or all, equal Postgres's answer."""
        for each in views or self.views.values():
            self.shows(each, self.answer(each, where))

    def commit(self, *transactions):
        for each in transactions:
            self.source(each)
            self.agree()

    def silent(self, *views, seconds=0.5):
        """Checks that no record appears. A slow machine can only make this pass."""
        counts = {each: len(each.records) for each in views or self.views.values()}
        end = time.monotonic() + seconds
        self.until(lambda: time.monotonic() > end, "time passes")
        for each, count in counts.items():
            assert len(each.records) == count, f"{each.name} wrote {each.values()[count:][:3]}"

    def metric(self, view, name, **labels):
        return self.weir.metric("weir_transform_" + name, connector=view.name, **labels)

    def reaches(self, view, name, value, **labels):
        try:
            self.until(lambda: self.metric(view, name, **labels) == value, f"{name} is {value}")
        except AssertionError as error:
            raise AssertionError(f"{error}; it is {self.metric(view, name, **labels)}") from None

    def problems(self, view):
        found = json.loads(self.weir.page("/health")).get("problems", [])
        return "".join(each for each in found if f"transform.{view.name}-" in each)

    def blocked(self, view, pattern):
        """Waits for a problem in /health, and returns its text."""
        return self.until(lambda: re.search(pattern, self.problems(view)), pattern).string

    def fails(self, view, *words):
        self.may_fail.add(view.name)
        wait_for(lambda: self.weir.alive() and self.weir.state(view.name) == "FAILED", SECONDS,
                 f"{view.name} fails")
        trace = self.weir.trace(view.name)
        assert all(each in trace for each in words), trace

    def turn(self, view, action, state):
        self.weir.ask("PUT", f"/connectors/{view.name}/{action}")
        self.until(lambda: self.weir.state(view.name) == state, f"{view.name} is {state}")

    def expire(self, topic):
        """Removes the records of partition 0, as retention would."""
        with self.client() as client:
            assert client.delete_records(topic, 0, -1)[0] == 0

    def __exit__(self, kind, value, trace):
        if self.reader:
            self.reader.close()
        self.producer = self.admin = None
        super().__exit__(kind, value, trace)


def main():
    sync_pair.main(Views)
