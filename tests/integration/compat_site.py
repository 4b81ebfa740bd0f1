"""The node and the Postgres server of compat/96351ac.tar.xz, with the clients that read and change
their data."""
import decimal
import json
import os
import subprocess
import sys
import time
from pathlib import Path

import psycopg2
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient

from node import WEIR, free_port, wait_for
from reading import read_to_end
from schema_registry import Registry
from workers import Rest

SECONDS = 120
FIRST_CLICK = 1_767_225_600


def parse(text):
    """Equal numbers get equal texts, whatever their scale."""
    return json.loads(text, parse_float=lambda digits: decimal.Decimal(digits).normalize() + 0)


def in_order(rows):
    return sorted(json.dumps(row, sort_keys=True, default=str) for row in rows)


def door_lines(last):
    return [f"door {n} ".ljust(200, ".") for n in range(1, last + 1)]


class Site:
    def __init__(self, folder, server):
        self.folder, self.server = Path(folder), server
        self.rest, self.registry = Rest(free_port()), Registry()
        self.port = free_port()
        self.address = f"127.0.0.1:{self.port}"
        self.process = self.admin = None

    def log(self):
        return (self.folder / "run.log").read_text(errors="replace")

    def __enter__(self):
        ports = {"PORT": self.port, "HTTP": self.rest.port, "REGISTRY": self.registry.port,
                 "PGPORT": self.server.port}
        with (self.folder / "run.log").open("wb") as log:
            self.process = subprocess.Popen(
                [os.path.abspath(WEIR), "run", "weir.toml"], cwd=self.folder, stdout=log,
                stderr=log, env={**os.environ, **{name: str(n) for name, n in ports.items()}})
        try:
            self.await_value("the start", lambda: " I ready: " in self.log(), True)
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        self.admin = AdminClient(self.login())
        return self

    def __exit__(self, kind, value, trace):
        self.admin = None
        self.process.kill()
        self.process.wait()
        if kind is not None:
            print("--- the end of the log:\n" + self.log()[-6000:], file=sys.stderr)

    def await_value(self, what, find, expected):
        found = []

        def is_reached():
            assert self.process.poll() is None, "the node has ended"
            found[:] = [find()]
            return found[0] == expected

        try:
            wait_for(is_reached, SECONDS, what)
        except AssertionError as error:
            raise AssertionError(f"{error}: {found!r:.600} instead of {expected!r:.600}") from None

    def rows(self, query, database="postgres"):
        """An error is a result too, because a sink may not have created its table yet."""
        try:
            found = self.server.sql(f"SELECT to_jsonb(q)::text FROM ({query}) q", database,
                                    options="-c TimeZone=UTC")
        except psycopg2.ProgrammingError as error:
            return [str(error)]
        return in_order(parse(text) for text, in found)

    def login(self, user="admin", mechanism="PLAIN", **more):
        return {"bootstrap.servers": self.address, "security.protocol": "SASL_PLAINTEXT",
                "sasl.mechanism": mechanism, "sasl.username": user,
                "sasl.password": f"{user}-password", "log_level": 0, **more}

    def tool(self, name, *arguments):
        """The lines that the tool prints, sorted."""
        printed = subprocess.check_output(
            [os.path.abspath(WEIR), "tool", name, "--bootstrap-server", self.address,
             "--command-config", "admin.properties", *arguments], cwd=self.folder, text=True)
        return sorted(line.strip() for line in printed.splitlines() if line.strip())

    def read(self, topic):
        """The committed records, partition by partition."""
        known = self.admin.list_topics(timeout=SECONDS).topics
        if topic not in known:
            return []
        options = {key: value for key, value in self.login().items() if key != "log_level"}
        found = read_to_end(self.address, topic, len(known[topic].partitions),
                            fetch_wait_max_ms=20, auto_offset_reset="earliest", **options)
        return sorted(found, key=lambda each: (each.partition(), each.offset()))

    def view(self, name):
        rows = {}
        for each in self.read(name):
            assert rows.get(each.key(), False) != each.value(), f"{name} repeats {each.offset()}"
            rows[each.key()] = each.value()
        return in_order(parse(value) for value in rows.values() if value)

    def states(self):
        listed = self.rest.get("/connectors?expand=status")
        return {name: {part["state"] for part in (each["status"]["connector"],
                                                  *each["status"]["tasks"])}
                for name, each in listed.items()}

    def doors(self):
        return [each.value().decode() for each in self.read("doors")]

    def filed_items(self):
        events = [parse(line) for path in self.folder.glob("out/*.jsonl")
                  for line in path.read_text().splitlines()]
        return sorted([each["after"]["id"], each["op"], str(each["after"]["price"])]
                      for each in events)

    def change(self, first, last):
        """Adds rows, and changes and deletes older ones. The updates leave TOAST values alone."""
        numbers = f"FROM generate_series({first}, {last}) n"
        self.server.sql(f"""
            INSERT INTO orders SELECT n, n % 10 + 1, n * 37 % 101 + 0.25,
                CASE WHEN n % 13 = 0 THEN repeat('x', 3000 + n) END {numbers};
            INSERT INTO journal SELECT n {numbers};
            INSERT INTO items (id, price) SELECT n, n + 0.25 {numbers}""")
        self.server.sql(f"""
            UPDATE orders SET amount = amount + 1, customer_id = customer_id % 11 + 1
                WHERE id % 13 = 0;
            DELETE FROM orders WHERE id IN
                (SELECT id FROM orders WHERE note IS NULL ORDER BY amount DESC, id LIMIT 3);
            DELETE FROM orders WHERE id IN
                (SELECT id FROM orders WHERE note IS NULL ORDER BY amount, id LIMIT 2);
            UPDATE customers SET name = name || '+' WHERE id = {last} % 12 + 1""")

    def send(self, topic, events, counts=True):
        """Sends each (n, second, page). Postgres, the referee, gets the events that count."""
        rows = [{"n": n, "page": page,
                 "ts": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(FIRST_CLICK + second))}
                for n, second, page in events]
        if counts:
            self.server.sql(f"INSERT INTO {topic} SELECT * FROM "
                            f"json_populate_recordset(NULL::{topic}, '{json.dumps(rows)}')")
        producer, errors = Producer(self.login(**{"enable.idempotence": True})), []
        for row in rows:
            producer.produce(topic, json.dumps(row), partition=row["n"] % 2,
                             on_delivery=lambda error, _: errors.append(error))
        assert producer.flush(SECONDS) == 0 and not any(errors), errors
