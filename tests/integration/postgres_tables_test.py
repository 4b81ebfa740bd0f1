"""Goal: a table that is added to the file is back-filled at its reload, in chunks, while the others
go on, and what is read is never older than what was streamed; an idle table holds no WAL; a busy
table that is not captured, or another database, does not either. Method: a private Postgres with a
writer on both tables all the time; the file is changed and SIGHUP sent; the added table is rebuilt
from its topic. Then nothing captured is written, and the slot's confirmed_flush_lsn is watched.
Last, a table that the role may not read is added to the publication."""
import json
import random
import threading

from node import wait_for
from postgres_capture import WRITTEN, Capture, debezium_access
from postgres_server import Postgres, lsn, needs_postgres

ROWS = 20000
TABLES = f"""create table first(id int primary key, v int);
create table added(id int primary key, v int);
insert into first select g, 0 from generate_series(1, 100) g;
insert into added select g, 0 from generate_series(1, {ROWS}) g;
create table other(v text)"""


class Writer(threading.Thread):
    """Changes both tables: inserts, updates and deletes, each a transaction."""

    def __init__(self, server):
        super().__init__(daemon=True)
        self.session = server.connect("tables")
        self.chance = random.Random(7)
        self.ending = threading.Event()
        self.count = 0

    def run(self):
        with self.session.cursor() as cursor:
            while not self.ending.is_set():
                self.count += 1
                number = self.chance.randrange(1, ROWS)
                cursor.execute(self.chance.choice([
                    f"update added set v = {self.count} where id = {number}",
                    f"delete from added where id = {number}",
                    f"insert into added values ({ROWS + self.count}, {self.count})",
                    f"insert into first values ({1000 + self.count}, {self.count})",
                    f"update first set v = {self.count} where id = {number % 100 + 1}"]))
                self.ending.wait(0.001)

    def end(self):
        self.ending.set()
        self.join()
        self.session.close()


class Table:
    """Rebuilt from its topic. A row may be read that was changed before, but is then as it was."""

    def __init__(self):
        self.rows, self.operations = {}, {}

    def take(self, message):
        if message.value() is None:
            return
        event = json.loads(message.value())
        operation = event["op"]
        self.operations[operation] = self.operations.get(operation, 0) + 1
        if operation == "d":
            self.rows.pop(event["before"]["id"], None)
            return
        row = event["after"]
        there = self.rows.get(row["id"])
        assert operation != "r" or there in (None, row["v"]), f"{row} is read, and was {there}"
        self.rows[row["id"]] = row["v"]


def back_fill(server):
    options = {"dsn": server.dsn("tables"), "tables": ["public.first"], "topic.prefix": "t",
               "slot.name": "tables", "snapshot.chunk_rows": 1000}
    tables = {"t.public.first": Table(), "t.public.added": Table()}
    with Capture(options) as capture, capture.reader(topics=set(tables), keep=False) as reader:
        def read():
            assert capture.alive()
            assert capture.state() != "FAILED", capture.trace()
            for message in reader.poll():
                tables[message.topic()].take(message)
        capture.wait_streaming(server, "tables")
        writer = Writer(server)
        writer.start()

        def streams(topic, operation, wanted):
            read()
            return tables[topic].operations.get(operation, 0) >= wanted
        wait_for(lambda: streams("t.public.first", "u", 50), 30, "the first table streams")
        assert not tables["t.public.added"].rows
        seen = tables["t.public.first"].operations.get("u", 0)
        capture.options({**options, "tables": ["public.first", "public.added"]})
        said = capture.reload()
        assert "~ source.pg" in said and "done" in said, said
        wait_for(lambda: streams("t.public.added", "u", 200), 60, "the added table streams")
        wait_for(lambda: streams("t.public.first", "u", seen + 50), 60, "the first goes on")
        writer.end()
        wanted = {name: dict(server.sql(f"select id, v from {name}", "tables"))
                  for name in ("first", "added")}

        def same():
            read()
            return all(tables[f"t.public.{name}"].rows == rows for name, rows in wanted.items())
        try:
            wait_for(same, 60, "the tables are rebuilt")
        except AssertionError:
            for name, rows in wanted.items():
                got = tables[f"t.public.{name}"].rows
                print(name, len(rows), len(got), sorted(set(rows.items()) ^ set(got.items()))[:10])
            raise
        print(f"back-filled beside {writer.count} transactions: "
              f"{ {name: each.operations for name, each in tables.items()} }")
        capture.stop()


def forbidden_table(server):
    """Rows that wait for a GRANT are a problem in the task's status until they are read."""
    server.sql("create database rights")
    server.sql("""create role limited login replication password 'limited-secret';
        create table granted(id int primary key); grant select on granted to limited;
        create publication limited for table granted""", "rights")
    options = {**debezium_access(server, "rights"), "database.user": "limited",
               "database.password": "limited-secret", "topic.prefix": "r", "slot.name": "rights",
               "publication": {"mode": "existing", "name": "limited"}}
    with Capture(options) as capture:
        capture.wait_streaming(server, "rights")
        server.sql("create table later(id int primary key); insert into later values (1)", "rights")
        server.sql("alter publication limited add table later", "rights")
        wait_for(lambda: "existing rows of public.later" in capture.trace(), 60, "the problem")
        assert capture.state() == "RUNNING"
        server.sql("grant select on later to limited", "rights")
        wait_for(lambda: capture.metric(WRITTEN) == 1 and not capture.trace(), 60, "the row")
        capture.stop()


def idle_tables(server):
    """WAL of what is not captured does not stay because of the slot."""
    server.sql("create database elsewhere")
    server.sql("create table noise(v text)", "elsewhere")
    options = {"dsn": server.dsn("tables"), "tables": ["public.first"], "topic.prefix": "i",
               "slot.name": "idle", "heartbeat.every": "1s"}
    with Capture(options) as capture:
        capture.wait_streaming(server, "idle")
        for database, table in (("tables", "other"), ("elsewhere", "noise")):
            before = lsn(server.slot("idle")["confirmed_flush_lsn"])
            server.sql(f"insert into {table} select repeat(md5(g::text), 50) from "
                       "generate_series(1, 20000) g", database)
            wanted = lsn(server.value("select pg_current_wal_lsn()"))
            assert wanted - before > 10 << 20

            def advanced(wanted=wanted):
                assert capture.state() != "FAILED", capture.trace()
                return lsn(server.slot("idle")["confirmed_flush_lsn"]) >= wanted
            wait_for(advanced, 30, f"the slot is past the writes to {database}.{table}")
            print(f"idle: the slot has passed {(wanted - before) >> 20} MiB of {database}.{table}")
        # And its restart_lsn: what the server removes.

        def restarts():
            server.sql("checkpoint")
            return lsn(server.slot("idle")["restart_lsn"]) >= wanted
        wait_for(restarts, 60, "no WAL is held")
        capture.stop()


def main():
    needs_postgres()
    with Postgres() as server:
        server.sql("create database tables")
        server.sql(TABLES, "tables")
        back_fill(server)
        idle_tables(server)
        forbidden_table(server)


main()
