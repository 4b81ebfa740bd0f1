"""Goal: a table that is rebuilt from its topic is the table, whatever happens to it. Method: random
DDL (columns added, dropped, renamed, of another type, also within transactions) and DML
(transactions of many rows, savepoints rolled back, large values, changed keys, truncates) against a
private Postgres; at marks the rebuilt rows are compared with those of the database, and the rows
before a change with those that were rebuilt. Arguments: rounds, seed (which is printed)."""
import json
import random
import sys

import psycopg2

from node import wait_for
from postgres_capture import Capture, debezium_access
from postgres_random_changes import TYPES, Table
from postgres_server import Postgres, needs_postgres
from tier import by_tier

PLACEHOLDER = "__debezium_unavailable_value"
SERVER_FAULT = "unexpected duplicate for tablespace"
TRANSACTIONS = 20
SETTINGS = {"record_bytes_max": 8 << 20,  # large values, before and after
            "topic.prefix": "d", "slot.name": "differential", "publication.name": "differential",
            "decimal.handling.mode": "string", "binary.handling.mode": "hex",
            "skipped.operations": "none", "table.include.list": "public\\.t_.*"}


class Changes:
    def __init__(self, server, chance):
        self.chance = chance
        self.session = server.connect("differential")
        self.tables = [Table("t_plain", ["id"], "default", chance),
                       Table("t_whole", ["id"], "full", chance),
                       Table("t_pair", ["id", "part"], "default", chance)]
        self.wanted = {}  # (table, mark): kinds of columns, rows by key
        self.count = 0
        self.execute("create type mood as enum ('sad', 'so so', 'happy')")
        for table in self.tables:
            self.execute(table.create())

    def execute(self, text, rows=False):
        with self.session.cursor() as cursor:
            cursor.execute(text)
            return cursor.fetchall() if rows else None

    def transaction(self):
        self.count += 1
        self.execute("begin")
        columns = {table: dict(table.columns) for table in self.tables}
        for _ in range(self.chance.choice([1, 1, 2, 8])):
            table = self.chance.choice(self.tables)
            what = self.chance.random()
            if what < 0.1:
                self.execute("savepoint here")
                before = dict(table.columns)
                if self.chance.random() < 0.3:
                    self.execute(table.ddl())
                for _ in range(self.chance.randrange(1, 4)):
                    self.execute(table.dml())
                self.execute("rollback to savepoint here")
                table.columns = before
            elif what < 0.15:
                self.execute(table.ddl())
                self.execute(table.touch())
            else:
                self.execute(table.dml())
        if self.chance.random() < 0.1:
            self.execute("rollback")
            for table, kinds in columns.items():
                table.columns = kinds
        else:
            self.execute("commit")

    def round(self, number):
        for table in self.tables:
            if self.chance.random() < 0.7:
                # Two transactions: between them rows of the topic are older than the columns.
                self.execute(table.ddl())
                self.execute(table.touch())
        if number % 4 == 0:
            self.execute("truncate t_plain, t_pair")
        for _ in range(TRANSACTIONS):
            self.transaction()
        for table in self.tables:
            self.execute(table.mark(number))
            names, statement = table.select()
            rows = [dict(zip(names, row)) for row in self.execute(statement, rows=True)]
            kinds = {name.strip('"'): kind for name, kind in table.columns.items()}
            self.wanted[(table.name, number)] = kinds, {
                tuple(row[key] for key in table.keys): row for row in rows}


class Rebuilt:
    """A table as a consumer of its topic has it."""

    def __init__(self, table, wanted):
        self.table, self.wanted = table, wanted
        self.rows, self.moved = {}, {}
        self.events = self.marks = self.filled = 0

    def take(self, message):
        if message.value() is None:
            return
        event = json.loads(message.value())
        self.events += 1
        if event["op"] == "t":
            self.rows.clear()
            return
        identity = tuple(json.loads(message.key()).values())
        headers = dict(message.headers() or [])
        if event["op"] == "d":
            self.check_before(identity, event)
            self.moved = {identity: self.rows.pop(identity)}
            return
        row = event["after"]
        assert identity == tuple(row[key] for key in self.table.keys), (identity, row)
        assert event["op"] == "u" or identity not in self.rows, f"{identity} is inserted twice"
        assert event["op"] != "u" or identity in self.rows, f"{identity} is not there to be changed"
        before = self.rows.get(identity, {})
        if b"__debezium.oldkey" in map(str.encode, headers):
            before = self.moved[tuple(json.loads(headers["__debezium.oldkey"]).values())]
        elif event["op"] == "u":
            self.check_before(identity, event)
        self.rows[identity] = {name: self.filled_in(value, before.get(name))
                               for name, value in row.items()}
        if row["id"] < 0 and event["op"] in "cr" and (self.table.name, -row["id"]) in self.wanted:
            self.compare(-row["id"])

    def filled_in(self, value, before):
        """A value that did not change is not in the log if it is stored out of line."""
        unchanged = value == PLACEHOLDER or value == PLACEHOLDER.encode().hex() or \
            value == [PLACEHOLDER]
        self.filled += unchanged
        return before if unchanged else value

    def check_before(self, identity, event):
        """The whole row before, where the identity is full. Rows that are written anew after DDL
        have other columns than the topic has."""
        before, after = event["before"], event.get("after") or {}
        if self.table.identity != "full":
            return
        if after.get("touched") not in (None, before["touched"]):
            return
        row = self.rows[identity]
        assert set(before) != set(row) or before == row, \
            f"{self.table.name} {identity}: before is {before}, and was {row}"

    def compare(self, number):
        kinds, wanted = self.wanted[(self.table.name, number)]
        place = f"{self.table.name}, mark {number}"
        assert set(self.rows) == set(wanted), \
            f"{place}: keys {sorted(set(self.rows) ^ set(wanted))[:5]} are on one side only"
        for identity, row in wanted.items():
            got = self.rows[identity]
            assert set(got) == set(row), f"{place}: columns {sorted(set(got) ^ set(row))}"
            for name, value in row.items():
                read = TYPES[kinds[name]][2] if name in kinds else None
                seen = read(got[name]) if read and got[name] is not None else got[name]
                assert seen == value, (
                    f"{place}, {identity}, {name} {kinds.get(name)}: the table has "
                    f"{value!r:.200}, the topic {seen!r:.200}")
        self.marks += 1


def server_cannot_decode(server):
    """For a rare seed Postgres fails to decode its own WAL, for any client (docs/POSTGRES.md)."""
    try:
        server.value("select count(*) from pg_logical_slot_peek_binary_changes('differential', "
                     "null, null, 'proto_version', '1', 'publication_names', 'differential')",
                     "differential")
    except psycopg2.InternalError as error:
        return SERVER_FAULT in str(error)
    return False


def run(rounds, seed):
    """False if the server could not decode the changes."""
    print(f"seed {seed}, {rounds} rounds", flush=True)
    chance = random.Random(seed)
    with Postgres() as server:
        server.sql("create database differential")
        changes = Changes(server, chance)
        for _ in range(TRANSACTIONS):
            changes.transaction()  # for the snapshot
        with Capture({**debezium_access(server, "differential"), **SETTINGS,
                      "snapshot.repair": False}) as capture:  # the stream alone must suffice
            capture.wait_streaming(server, "differential")
            rebuilt = {f"d.public.{table.name}": Rebuilt(table, changes.wanted)
                       for table in changes.tables}
            with capture.reader(topics=set(rebuilt), keep=False) as reader:
                for number in range(1, rounds + 1):
                    changes.round(number)
                    if not read_to_mark(capture, reader, rebuilt, number):
                        trace = capture.trace()
                        capture.stop()
                        wait_for(lambda: not server.slot("differential")["active"], 30,
                                 "the slot is free")
                        assert SERVER_FAULT in trace and server_cannot_decode(server), trace
                        return False
                    if number == rounds // 2:
                        capture.stop()
                        capture.start()
            capture.stop()
        for each in rebuilt.values():
            print(f"{each.table.name}: {each.events} events, {len(each.rows)} rows, {each.filled} "
                  f"values not in the log, the same at {each.marks} marks")
        print(f"{changes.count} transactions; each rebuilt table is the table")
    return True


def read_to_mark(capture, reader, rebuilt, number):
    """False if the task has failed."""
    def complete():
        for message in reader.poll():
            rebuilt[message.topic()].take(message)
        assert capture.alive()
        return capture.state() == "FAILED" or all(each.marks >= number for each in rebuilt.values())
    wait_for(complete, 60, f"mark {number} has come to all topics")
    return capture.state() != "FAILED"


def main():
    needs_postgres()
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else by_tier(3, 10)
    seed = int(sys.argv[2]) if len(sys.argv) > 2 else random.randrange(1 << 32)
    assert run(rounds, seed) or run(rounds, seed + 1), "Postgres failed to decode two seeds"


main()
